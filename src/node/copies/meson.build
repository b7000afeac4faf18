executable('old_copies', 'main.c', 'seal.c', 'databases.c', include_directories: inc,
  dependencies: [dsdl_static_dep, mount_dep], install: true, install_dir: sc_dir)
