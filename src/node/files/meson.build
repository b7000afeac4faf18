executable('service_files', 'attributes.c', 'bundle.c', 'changes.c', 'implied.c', 'install.c', 'large.c', 'look.c', 'main.c', 'peers.c',
  'receive.c', 'roots.c', 'share.c', 'tree.c', 'web.c',
  include_directories: inc,
  dependencies: [dsdl_static_dep, pmf_wire_dep, mount_dep], install: true, install_dir: sc_dir)
