executable('globald', 'globald.c', 'files.c', 'first_use.c', 'tape_client.c', 'tape_server.c', 'tape_wire.c',
  include_directories: inc, dependencies: [base_dep, mount_dep, pmf_wire_dep, dependency('fuse3'), dependency('threads')],
  install: true, install_dir: sc_dir)
