test('netview', executable('test_netview', 'test_netview.c', include_directories: inc, dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('delays', executable('test_delays', 'test_delays.c', include_directories: inc, dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('engine', executable('test_engine', ['test_engine.c', 'engine_world.c', '../core/unit_wire.c'], include_directories: [inc, include_directories('../core')], dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('fencing', executable('test_fencing', ['test_fencing.c', 'engine_world.c', '../core/unit_wire.c'], include_directories: [inc, include_directories('../core')], dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('inventory', executable('test_inventory', ['test_inventory.c', 'engine_world.c', '../core/unit_wire.c'], include_directories: [inc, include_directories('../core')], dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('quarantine', executable('test_quarantine', 'test_quarantine.c', include_directories: inc, dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('methodqueue', executable('test_methodqueue', 'test_methodqueue.c', include_directories: inc, dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('journal', executable('test_journal', 'test_journal.c', '../../../src/node/clusterd/disk/journal.c', include_directories: inc,
  dependencies: [base_dep, uv, cmocka]), suite: ['unit', 'clusterd'])
test('epoch-file', executable('test_epoch_file', 'test_epoch_file.c', '../../../src/node/clusterd/disk/epoch_file.c', include_directories: inc,
  dependencies: [base_dep, cmocka]), suite: ['unit', 'clusterd'])
test('upgrade', executable('test_upgrade', ['test_upgrade.c', '../../../src/node/clusterd/jobs/shipped_types.c',
  'engine_world.c', '../core/unit_wire.c'], include_directories: [inc, include_directories('../core')], dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('parking', executable('test_parking', ['test_parking.c', 'engine_world.c', '../core/unit_wire.c'], include_directories: [inc, include_directories('../core')], dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('checks', executable('test_checks', 'test_checks.c', include_directories: inc, dependencies: [engine_dep, ruleset_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('output-filter', executable('test_output_filter', 'test_output_filter.c', include_directories: inc, dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('self-test', executable('test_self_test', 'test_self_test.c', include_directories: inc, dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('space', executable('test_space', 'test_space.c', include_directories: inc, dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('stale', executable('test_stale', 'test_stale.c', include_directories: inc, dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
test('failfast-client', executable('test_failfast_client', 'test_failfast_client.c', include_directories: inc,
  dependencies: [failfast_client_dep, cmocka]), suite: ['unit', 'clusterd'])
test('breaks', executable('test_breaks', 'test_breaks.c', include_directories: inc, dependencies: [base_dep, cmocka]), suite: ['unit', 'clusterd'])
test('devices', executable('test_devices', 'test_devices.c', '../../../src/node/clusterd/jobs/devices.c',
  '../../../src/node/clusterd/jobs/remote_devices.c', '../../../src/node/clusterd/network/cfs_links.c', include_directories: inc,
  link_args: '-Wl,--wrap=ccr_table', dependencies: [engine_dep, uv, cmocka]), suite: ['unit', 'clusterd'])
test('writes', executable('test_writes', 'test_writes.c', include_directories: inc, dependencies: [engine_dep, cmocka]),
  suite: ['unit', 'clusterd'])
