dir = types_dir / 'devicegroup'
executable('devicegroup', 'main.c', 'rawdisk.c', 'lvm.c', 'lvm_raid.c', 'md.c', 'drbd.c', 'drbd_connect.c', 'pair.c', 'pair_config.c', 'blank.c', 'fstab.c',
  'new_filesystem.c', 'further.c', 'space.c',
  include_directories: [inc, types_inc, public_inc], dependencies: [method_dep, mount_dep, net_dep, pmf_wire_dep, storage_dep],
  link_with: dsdl_static, install: true, install_dir: dir)
foreach name : ['devicegroup_prenet_start', 'devicegroup_postnet_stop', 'devicegroup_validate', 'devicegroup_init', 'devicegroup_fini',
                'devicegroup_boot', 'devicegroup_monitor_check', 'devicegroup_monitor_start', 'devicegroup_monitor_stop', 'devicegroup_probe',
                'devicegroup_data']
  install_symlink(name, install_dir: dir, pointing_to: 'devicegroup')
endforeach
executable('drbd_fence', 'drbd_fence.c', include_directories: [inc, public_inc], dependencies: [method_dep], install: true, install_dir: sc_dir)
executable('drbd_rekey', 'rekey.c', 'drbd_connect.c', 'pair_config.c', include_directories: [inc, types_inc, public_inc],
  dependencies: [method_dep, net_dep, pmf_wire_dep], install: true, install_dir: dir)
