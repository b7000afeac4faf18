footprint_blame = static_library('footprint_blame', 'blame.c', include_directories: inc, dependencies: [base_dep])
footprint_blame_dep = declare_dependency(link_with: footprint_blame, dependencies: [base_dep])

witness_programs = []
foreach name, flags : {'witness_by_helper': [], 'witness_by_btf': ['-DBY_BTF']}
  witness_programs += custom_target(name + '.h', input: 'witness.bpf.c', output: name + '.h', capture: true, depend_files: 'witness_event.h',
    command: [files('../../network/net/dispatch/compile'), name, flags, bpf_includes, '@INPUT@'])
endforeach

footprint_deps = [footprint_blame_dep, disk_scan_dep, gate_page_dep, mount_dep, net_guard_dep, libbpf, uv]
footprint = static_library('footprint', 'look.c', 'undo.c', 'watch.c', 'witness.c', witness_programs, include_directories: inc,
  dependencies: footprint_deps)
footprint_dep = declare_dependency(link_with: footprint, dependencies: footprint_deps)

executable('let_go', 'let_go.c', include_directories: inc, dependencies: [footprint_dep], install: true, install_dir: sc_dir)
