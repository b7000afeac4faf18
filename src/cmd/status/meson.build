command_sources += files(
  'cl_blocks.c',
  'cluster_check.c',
  'cluster_show.c',
  'cluster_watch.c',
  'overview.c',
  'scconf_print.c',
)
