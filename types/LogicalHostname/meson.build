dir = types_dir / 'LogicalHostname'
executable('logical_hostname', 'late_route.c', 'lookup.c', 'main.c', 'monitor.c', 'network.c', 'record.c', 'remains.c', 'reminder.c', 'resolve.c', 'route.c', 'subnet.c',
  include_directories: [inc, types_inc, public_inc], link_with: dsdl_static, dependencies: [method_dep, net_guard_dep, wake_notify_dep], install: true, install_dir: dir)
foreach name : ['lh_prenet_start', 'lh_start', 'lh_stop', 'lh_postnet_stop', 'lh_validate', 'lh_update', 'lh_monitor_start', 'lh_monitor_stop',
                'lh_monitor_check', 'lh_probe']
  install_symlink(name, install_dir: dir, pointing_to: 'logical_hostname')
endforeach
install_data('announce-bird', install_dir: dir, install_mode: 'rwxr-xr-x')
