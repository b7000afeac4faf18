test('server-parsers', executable('test_parsers', 'test_parsers.c', server_parsers, include_directories: [inc, types_inc],
  dependencies: [base_dep, cmocka]), suite: ['unit', 'servers'])
