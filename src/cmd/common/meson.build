command_sources += files(
  'cl_print.c',
  'client.c',
  'dialogue.c',
  'edits.c',
  'objects.c',
  'options.c',
  'print.c',
  'props.c',
  'view.c',
)
