executable('write_watcher', 'main.c', 'findings.c', 'names.c', include_directories: inc,
  dependencies: [dsdl_static_dep, gate_page_dep], install: true, install_dir: sc_dir)
