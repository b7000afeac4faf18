# Linked statically, because a method runs for only 2 ms.
dir = types_dir / 'gds'
executable('gds', 'main.c', 'commands.c', 'log.c', 'monitor.c', 'probe.c', 'run_as.c', 'service.c', 'validate.c',
  include_directories: [inc, types_inc], dependencies: monitor_dep, install: true, install_dir: dir)
foreach name : ['gds_svc_start', 'gds_svc_stop', 'gds_validate', 'gds_update', 'gds_monitor_start', 'gds_monitor_stop',
                'gds_monitor_check', 'gds_probe', 'gds_reload']
  install_symlink(name, install_dir: dir, pointing_to: 'gds')
endforeach
