gate_programs = []
foreach name, sources : {'gate': ['gate.bpf.c', 'maps.h'], 'syn_hold': ['syn_hold.bpf.c', ['syn_maps.h', 'vlan.bpf.h']]}
  gate_programs += custom_target(name + '_program.h', input: sources[0], output: name + '_program.h', capture: true, depend_files: sources[1],
    command: [files('../net/dispatch/compile'), name + '_program', bpf_includes, '@INPUT@'])
endforeach

# This part needs no other library.
gate_page = static_library('gate_page', 'cgroup.c', 'cgroup_owner.c', 'page.c', include_directories: inc, dependencies: [base_dep])
gate_page_dep = declare_dependency(link_with: gate_page, dependencies: [base_dep])

gate = static_library('gate', 'adapters.c', 'gate.c', gate_programs, include_directories: inc, dependencies: [gate_page_dep, libbpf, nl3, nl_route])
gate_dep = declare_dependency(link_with: gate, dependencies: [gate_page_dep, libbpf, nl3, nl_route])

gate_cover = static_library('gate_cover', 'cover.c', include_directories: inc, dependencies: [gate_page_dep, varlink_dep])
gate_cover_dep = declare_dependency(link_with: gate_cover, dependencies: [gate_page_dep, varlink_dep])
