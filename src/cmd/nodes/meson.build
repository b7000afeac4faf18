command_sources += files(
  'fence_test.c',
  'force_quorum.c',
  'force_remove.c',
  'quorum_type.c',
)
