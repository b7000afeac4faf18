test('replicas', executable('test_replicas', 'test_replicas.c', include_directories: [inc, types_inc],
  dependencies: [engine_profiles_dep, cmocka]), suite: ['unit', 'replicas'])
test('wal', executable('test_wal', 'test_wal.c', replicas_wal, include_directories: [inc, types_inc],
  dependencies: [database_core_dep, cmocka]), suite: ['unit', 'replicas'])
test('slot', executable('test_slot', 'test_slot.c', replicas_slot, include_directories: [inc, types_inc],
  dependencies: [database_core_dep, cmocka]), suite: ['unit', 'replicas'])
test('backup', executable('test_backup', 'test_backup.c', replicas_backup_pure, meson.project_source_root() / 'src/cmd/databases/moment.c',
  include_directories: [inc, types_inc], dependencies: [database_core_dep, cmocka]), suite: ['unit', 'replicas'])
test('hba', executable('test_hba', 'test_hba.c', dependencies: [engine_profiles_dep, cmocka]), suite: ['unit', 'replicas'])
test('major_upgrade', executable('test_major_upgrade', 'test_major_upgrade.c', dependencies: [database_core_dep, cmocka]), suite: ['unit', 'replicas'])
test('gtid', executable('test_gtid', 'test_gtid.c', replicas_gtid, include_directories: inc,
  dependencies: [method_dep, cmocka]), suite: ['unit', 'replicas'])
test('verdict', executable('test_verdict', 'test_verdict.c', health_check_pure, include_directories: [inc, types_inc],
  dependencies: [database_core_dep, cmocka]), suite: ['unit', 'replicas'])
test('keeper_states', executable('test_states', 'test_states.c', dependencies: [database_core_dep, cmocka]),
  args: meson.project_source_root() / 'src/databases/core/README.md', suite: ['unit', 'replicas'])
test('dirs', executable('test_dirs', 'test_dirs.c', replicas_dirs, dependencies: [database_core_dep, cmocka]), suite: ['unit', 'replicas'])
test('event_status', executable('test_event_status', 'test_event_status.c', replicas_event_status,
  dependencies: [database_core_dep, cmocka]), suite: ['unit', 'replicas'])
test('conf_file', executable('test_conf_file', 'test_conf_file.c', replicas_conf_file,
  dependencies: [database_core_dep, cmocka]), suite: ['unit', 'replicas'])
test('pooler_rules', executable('test_pooler_rules', 'test_pooler_rules.c', replicas_pooler_rules,
  dependencies: [engine_profiles_dep, cmocka]), suite: ['unit', 'replicas'])
test('backlog', executable('test_backlog', 'test_backlog.c', replicas_backup_pure, dependencies: [database_core_dep, cmocka]), suite: ['unit', 'replicas'])
