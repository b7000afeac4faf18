test('replicas', executable('test_replicas', 'test_replicas.c', replicas_pure, include_directories: [inc, types_inc],
  dependencies: [base_dep, cmocka]), suite: ['unit', 'replicas'])
