fence = static_library('fence', 'agent.c', 'metadata.c', 'process.c', 'sequence.c', include_directories: inc,
  dependencies: [pmf_wire_dep, dependency('libxml-2.0')])
fence_dep = declare_dependency(link_with: fence, dependencies: [pmf_wire_dep, dependency('libxml-2.0')])
executable('fencer', 'fencer.c', include_directories: inc, dependencies: fence_dep, install: true, install_dir: sc_dir)
