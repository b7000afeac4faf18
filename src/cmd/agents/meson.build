command_sources += files(
  'builder.c',
  'builder_import.c',
  'template.c',
)
