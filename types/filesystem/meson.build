dir = types_dir / 'filesystem'
executable('filesystem', 'check.c', 'main.c', 'monitor.c', include_directories: [inc, types_inc, public_inc], link_with: dsdl_static,
  dependencies: [method_dep, cfs_ask_dep, mount_dep, storage_dep],
  install: true, install_dir: dir)
foreach name : ['filesystem_start', 'filesystem_stop', 'filesystem_validate', 'filesystem_monitor_start', 'filesystem_monitor_stop', 'filesystem_probe',
                'filesystem_monitor_check']
  install_symlink(name, install_dir: dir, pointing_to: 'filesystem')
endforeach
