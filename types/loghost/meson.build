dir = types_dir / 'loghost'
executable('loghost', 'main.c', '../HAStoragePlus/record.c', include_directories: [inc, types_inc, public_inc], dependencies: storage_dep, install: true,
  install_dir: dir)
foreach name : ['loghost_prenet_start', 'loghost_postnet_stop', 'loghost_validate', 'loghost_update', 'loghost_monitor_check', 'loghost_init',
                'loghost_monitor_start', 'loghost_monitor_stop', 'loghost_probe', 'loghost_fini', 'service_validate']
  install_symlink(name, install_dir: dir, pointing_to: 'loghost')
endforeach
