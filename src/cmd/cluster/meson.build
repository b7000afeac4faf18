command_sources += files(
  'clinfo.c',
  'cluster.c',
  'cluster_change.c',
  'cluster_manager.c',
  'cluster_timers.c',
  'measured_delays.c',
  'scconf.c',
  'scversions.c',
)
