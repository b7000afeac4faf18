command_sources += files(
  'cluster_manager.c',
  'cluster_timers.c',
  'measured_delays.c',
)
