disk_scan = static_library('disk_scan', 'scan.c', include_directories: inc, dependencies: [dev_dep])
disk_scan_dep = declare_dependency(link_with: disk_scan, dependencies: [dev_dep])

executable('devd', 'devd.c', 'links.c', 'monitor.c', 'names.c', 'node_names.c', 'rescan.c', 'volumes.c',
  include_directories: inc, dependencies: [disk_scan_dep, dependency('threads')],
  install: true, install_dir: sc_dir)
