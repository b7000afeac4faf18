test('service_clock', executable('test_service_clock', 'test_service_clock.c', include_directories: inc, dependencies: [base_dep, cmocka]),
  suite: ['unit', 'gate'])
test('gate', executable('test_gate', 'test_gate.c', include_directories: inc, dependencies: [gate_dep, cmocka]), suite: ['unit', 'gate'])
