executable('devd', 'devd.c', 'links.c', 'monitor.c', 'names.c', 'node_names.c', 'rescan.c', 'scan.c', 'volumes.c',
  include_directories: inc, dependencies: [dev_dep, dependency('threads')],
  install: true, install_dir: sc_dir)
