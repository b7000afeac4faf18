gate_program = custom_target('gate_program.h', input: 'gate.bpf.c', output: 'gate_program.h', capture: true, depend_files: 'maps.h',
  command: [files('../net/dispatch/compile'), 'gate_program', '-I' + meson.project_source_root() / 'src', '-idirafter',
            '/usr/include/' + run_command(cc.cmd_array(), '-print-multiarch', check: true).stdout().strip(), '@INPUT@'])

# This part needs no other library.
gate_page = static_library('gate_page', 'cgroup.c', 'cgroup_owner.c', 'page.c', include_directories: inc, dependencies: [base_dep])
gate_page_dep = declare_dependency(link_with: gate_page, dependencies: [base_dep])

gate = static_library('gate', 'adapters.c', 'gate.c', gate_program, include_directories: inc, dependencies: [gate_page_dep, libbpf, nl3, nl_route])
gate_dep = declare_dependency(link_with: gate, dependencies: [gate_page_dep, libbpf, nl3, nl_route])

gate_cover = static_library('gate_cover', 'cover.c', include_directories: inc, dependencies: [gate_page_dep, varlink_dep])
gate_cover_dep = declare_dependency(link_with: gate_cover, dependencies: [gate_page_dep, varlink_dep])
