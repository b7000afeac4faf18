dev = static_library('dev', 'discovery.c', 'disktable.c', 'fencing.c', 'identity.c', 'inventory.c', 'message.c', 'numbering.c', 'unclaimed.c',
  include_directories: inc, dependencies: [base_dep, cmm_dep, ccr_dep])
dev_dep = declare_dependency(link_with: dev, dependencies: [base_dep, cmm_dep, ccr_dep])
