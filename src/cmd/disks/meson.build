command_sources += files(
  'cldevice.c',
  'cldevicegroup.c',
  'device_add.c',
  'device_groups.c',
  'did_commands.c',
  'disk_pair.c',
  'disks.c',
  'global_devices.c',
)
