availability = static_library('availability', 'exchange.c', 'observer.c', 'totals.c', 'transitions.c',
  include_directories: inc, dependencies: [base_dep, rgm_dep])
availability_dep = declare_dependency(link_with: availability, dependencies: [base_dep, rgm_dep])
