command_sources += files(
  'setup_menus.c',
  'setup_values.c',
)
