command_sources += files(
  'device_add.c',
  'device_groups.c',
  'disk_pair.c',
  'disks.c',
  'global_devices.c',
)
