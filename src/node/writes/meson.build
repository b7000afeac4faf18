executable('write_watcher', 'main.c', 'mounts.c', 'record.c', include_directories: inc,
  dependencies: [dsdl_static_dep, gate_page_dep, mount_dep], install: true, install_dir: sc_dir)
