dir = types_dir / 'public_network'
executable('public_network', 'main.c', include_directories: [inc, public_inc], link_with: dsdl_static, dependencies: method_dep,
  install: true, install_dir: dir)
foreach name : ['start', 'stop', 'validate', 'monitor_start', 'monitor_stop', 'monitor_check', 'monitor_loop']
  install_symlink('public_network_' + name, install_dir: dir, pointing_to: 'public_network')
endforeach
