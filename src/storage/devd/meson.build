executable('devd', 'devd.c', 'monitor.c', 'names.c', 'scan.c', include_directories: inc, dependencies: [dev_dep, dependency('threads')],
  install: true, install_dir: sc_dir)
