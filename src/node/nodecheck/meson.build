ruleset = static_library('ruleset', 'ruleset.c', include_directories: inc, dependencies: base_dep)
ruleset_dep = declare_dependency(link_with: ruleset, dependencies: base_dep)
executable('nodecheck', 'main.c', 'listener.c', include_directories: inc, dependencies: [knock_dep, known_dep, ruleset_dep, scha_static_dep], install: true,
  install_dir: sc_dir)
