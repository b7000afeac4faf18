env_file_source = files('env_file.c')
executable('service_exec', 'main.c', 'exec.c', 'output.c', 'reload.c', env_file_source,
  include_directories: [inc, types_inc, public_inc], dependencies: [dsdl_static_dep], install: true, install_dir: sc_dir)
foreach name : ['service_output', 'service_reload']
  install_symlink(name, install_dir: sc_dir, pointing_to: 'service_exec')
endforeach
