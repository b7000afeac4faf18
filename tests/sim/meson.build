sim = executable('sim', 'sim.c', 'world.c', 'ring.c', 'wire.c', 'node.c', 'disk.c', 'edge.c', 'containers.c', 'device_groups.c', 'database.c',
  'database_engine.c', 'database_jobs.c', 'database_keeper.c', 'database_admin.c', 'database_operations.c', 'database_commands.c', 'database_runner.c',
  'database_peer.c', 'database_tools.c', 'faults.c', 'admin.c', 'bindings.c', 'changes.c', 'slow_plans.c', 'drains.c', 'jobs.c', 'ailments.c', 'standbys.c', 'patient.c', 'shape.c', 'hints.c', 'history.c', 'kernel.c', 'pauses.c', 'sides.c', 'stalls.c', 'roll.c', 'services.c', 'tally.c', 'watcher.c', 'observers.c', 'checks.c', include_directories: inc, dependencies: [availability_dep, health_dep, operations_dep, engine_dep, failfast_core_dep])
# With sanitizers a seed takes ten times as long.
test('sim', sim, args: ['-n', '100', '-j', '2'], timeout: 1800, is_parallel: false, suite: ['sim'] + long_with_sanitizers)
if has_sanitizers
  test('sim-short', sim, args: ['-n', '30', '-j', '2'], timeout: 600)
endif
foreach name, seed : {'one-member-remembers-a-pause': '13047', 'parked-during-a-race': '14048', 'two-witnesses-report': '14795',
                      'late-take-removes-a-key': '17029', 'check-beside-fini': '18448', 'loss-during-a-gather': '15298',
                      'loss-after-shorter-timers': '15982', 'roll-awaits-a-boot': '17177', 'ring-breaks-during-a-stall': '6464',
                      'hint-after-shorter-timers': '13285', 'deaf-during-hints': '5774', 'replica-that-drains': '8660',
                      'restored-data-are-no-witness': '2524'}
  test('sim-' + name, sim, args: ['-n', '1', '-s', seed], timeout: 120)
endforeach
test('sim-services', sim, args: ['-c', '-n', '1', '-s', '35'], timeout: 900, suite: ['sim'] + long_with_sanitizers)
