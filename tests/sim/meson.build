sim = executable('sim', 'sim.c', 'world.c', 'ring.c', 'wire.c', 'node.c', 'disk.c', 'edge.c', 'containers.c', 'device_groups.c', 'database.c',
  'database_agent.c', 'database_admin.c', 'faults.c', 'admin.c', 'changes.c', 'slow_plans.c', 'shape.c', 'hints.c', 'history.c', 'kernel.c', 'pauses.c', 'tally.c', 'watcher.c', 'checks.c', include_directories: inc, dependencies: [engine_dep, failfast_core_dep])
# With sanitizers a seed takes ten times as long.
test('sim', sim, args: ['-n', '100', '-j', '2'], timeout: 1800, is_parallel: false, suite: ['sim'] + long_with_sanitizers)
if has_sanitizers
  test('sim-short', sim, args: ['-n', '30', '-j', '2'], timeout: 600)
endif
# Only one member knows of an earlier pause.
test('sim-13047', sim, args: ['-n', '1', '-s', '13047'], timeout: 120)
