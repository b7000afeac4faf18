test('availability-record', executable('test_availability', 'test_record.c', include_directories: inc,
  dependencies: [availability_dep, cmocka]), suite: ['unit'])
