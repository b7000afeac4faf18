command_sources += files(
  'hactl.c',
  'hads_client.c',
  'haget.c',
  'hareg.c',
  'hastat.c',
  'haswitch.c',
  'scadmin.c',
  'scconf_hads.c',
)
