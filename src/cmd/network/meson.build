command_sources += files(
  'cable.c',
  'clinterconnect.c',
  'pnm.c',
)
