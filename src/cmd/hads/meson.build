command_sources += files(
  'hads_client.c',
  'scconf_hads.c',
)
