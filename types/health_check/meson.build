dir = types_dir / 'health_check'
health_check_pure = files('verdict.c')
executable('health_check', 'facts.c', 'http.c', 'main.c', 'monitor.c', health_check_pure,
  include_directories: [inc, types_inc, public_inc], link_with: [database_instance, dsdl_static], dependencies: [method_dep, dependency('libmicrohttpd')],
  install: true, install_dir: dir)
foreach name : ['start', 'stop', 'validate', 'server', 'monitor']
  install_symlink('health_check_' + name, install_dir: dir, pointing_to: 'health_check')
endforeach
