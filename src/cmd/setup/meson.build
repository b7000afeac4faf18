command_sources += files(
  'setup.c',
  'setup_menus.c',
  'setup_values.c',
)
