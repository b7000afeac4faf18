footprint_blame = static_library('footprint_blame', 'blame.c', include_directories: inc, dependencies: [base_dep])
footprint_blame_dep = declare_dependency(link_with: footprint_blame, dependencies: [base_dep])

footprint = static_library('footprint', 'look.c', 'undo.c', 'watch.c', include_directories: inc,
  dependencies: [footprint_blame_dep, disk_scan_dep, mount_dep, net_guard_dep, uv])
footprint_dep = declare_dependency(link_with: footprint, dependencies: [footprint_blame_dep, disk_scan_dep, mount_dep, net_guard_dep, uv])
