executable('service_files', 'attributes.c', 'bundle.c', 'changes.c', 'implied.c', 'install.c', 'look.c', 'main.c', 'roots.c', 'tree.c',
  include_directories: inc,
  dependencies: [dsdl_static_dep, pmf_wire_dep, mount_dep], install: true, install_dir: sc_dir)
