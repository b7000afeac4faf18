dir = types_dir / 'HAStoragePlus'
# Also for the other types that mount disks.
storage = static_library('storage', 'claims.c', 'devices.c', 'monitor.c', 'probe.c', 'reboot.c', 'storage.c', 'tags.c', include_directories: [inc, types_inc, public_inc],
  dependencies: [method_dep, hads_dep, mount_dep, failfast_client_dep, disk_scan_dep, dependency('blkid')])
storage_dep = declare_dependency(link_with: [storage, dsdl_static], dependencies: [method_dep, hads_dep, mount_dep, failfast_client_dep])

executable('hastorageplus', 'main.c', 'record.c', 'validate.c', include_directories: [inc, types_inc, public_inc],
  link_with: dsdl_static, dependencies: [storage_dep], install: true, install_dir: dir)
foreach name : ['hastorageplus_prenet_start', 'hastorageplus_postnet_stop', 'hastorageplus_validate', 'hastorageplus_update',
                'hastorageplus_monitor_start', 'hastorageplus_monitor_stop', 'hastorageplus_monitor_check', 'hastorageplus_probe']
  install_symlink(name, install_dir: dir, pointing_to: 'hastorageplus')
endforeach
