config_sources = files(
  'apply.c',
  'ccradm.c',
  'change.c',
  'config_text.c',
  'history.c',
  'import.c',
  'show_schema.c',
  'stages.c',
  'xml_export.c',
  'xml_input.c',
)
