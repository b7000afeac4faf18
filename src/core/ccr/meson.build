ccr = static_library('ccr', 'ccr.c', 'format.c', 'history.c', 'message.c', 'schema.c', include_directories: inc, dependencies: [base_dep, nettle, cmm_dep])
ccr_dep = declare_dependency(link_with: ccr, dependencies: [base_dep, cmm_dep, nettle])
