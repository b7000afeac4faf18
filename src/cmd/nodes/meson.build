command_sources += files(
  'clnode.c',
  'clquorum.c',
  'fence_test.c',
  'force_quorum.c',
  'force_remove.c',
  'quorum_type.c',
)
