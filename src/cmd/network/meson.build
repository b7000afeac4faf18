command_sources += files(
  'cable.c',
)
