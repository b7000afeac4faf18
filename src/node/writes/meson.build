executable('write_watcher', 'main.c', 'record.c', include_directories: inc,
  dependencies: [dsdl_static_dep, gate_page_dep], install: true, install_dir: sc_dir)
