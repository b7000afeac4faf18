operations_deps = [database_core_dep, events_dep, ops_dep]
operations = static_library('operations', 'backup_steps.c', 'busy.c', 'create.c',
  'encrypt.c', 'groups.c', 'nodes.c', 'operation.c', 'peer.c', 'peer_checks.c', 'restart.c', 'restore.c',
  'roll.c', 'roll_waits.c', 'runner.c', 'upgrade.c', 'verify.c', 'view.c', 'waits.c', include_directories: inc, dependencies: operations_deps)
operations_dep = declare_dependency(link_with: operations, dependencies: operations_deps)

operation_driver = static_library('operation_driver', 'driver.c', include_directories: inc, dependencies: [operations_dep, varlink_dep])
operation_driver_dep = declare_dependency(link_with: operation_driver, dependencies: [operations_dep, varlink_dep])
executable('operationd', 'operationd.c', include_directories: inc, dependencies: operation_driver_dep, install: true, install_dir: sc_dir)
executable('roll_task', 'roll_task.c', include_directories: inc, dependencies: base_dep, install: true, install_dir: sc_dir)
