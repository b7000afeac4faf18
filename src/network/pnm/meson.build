pnm = static_library('pnm', 'pnm.c', 'config.c', include_directories: inc, dependencies: [base_dep])
pnm_dep = declare_dependency(link_with: pnm, dependencies: [base_dep])
publicnet = static_library('publicnet', 'files.c', 'publicnet.c', 'probe.c', include_directories: inc, dependencies: [pnm_dep, net_guard_dep, uv])
publicnet_dep = declare_dependency(link_with: publicnet, dependencies: [pnm_dep, net_guard_dep, uv])
