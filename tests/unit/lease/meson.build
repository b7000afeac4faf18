test('lease', executable('test_lease', 'test_lease.c', include_directories: inc, dependencies: [lease_dep, cmocka]),
  suite: ['unit', 'lease'])
test('lease-turns', executable('test_turns', 'test_turns.c', include_directories: inc, dependencies: [lease_dep, cmocka]),
  suite: ['unit', 'lease'])
test('lease-silence', executable('test_silence', 'test_silence.c', include_directories: inc, dependencies: [lease_dep, cmocka]),
  suite: ['unit', 'lease'])
