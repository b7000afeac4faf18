command_sources += files(
  'builder.c',
  'builder_import.c',
  'halockrun.c',
  'hatimerun.c',
  'pmfadm.c',
  'scds_syslog.c',
  'scdsbuilder.c',
  'scdsconfig.c',
  'scdscreate.c',
  'scha.c',
  'template.c',
)
