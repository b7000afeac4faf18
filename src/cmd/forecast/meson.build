command_sources += files(
  'check_removal.c',
  'check_stop.c',
  'cluster_simulate.c',
  'simulate.c',
)
