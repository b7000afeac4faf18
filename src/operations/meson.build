operations_deps = [database_core_dep, events_dep, ops_dep]
operations = static_library('operations', 'operation.c', 'runner.c',
  'cluster/apply.c', 'cluster/busy.c', 'cluster/node_removal.c', 'cluster/roll.c', 'cluster/roll_waits.c',
  'databases/backup_steps.c', 'databases/create.c', 'databases/encrypt.c', 'databases/from_backups.c',
  'databases/groups.c', 'databases/nodes.c', 'databases/peer.c',
  'databases/peer_checks.c', 'databases/restart.c', 'databases/restore.c', 'databases/subject.c', 'databases/upgrade.c', 'databases/verify.c',
  'databases/view.c', 'databases/waits.c',
  'services/change.c', 'services/edits.c', 'services/files.c', 'services/instances.c', 'services/proof.c', 'services/standbys.c',
  include_directories: inc, dependencies: operations_deps)
operations_dep = declare_dependency(link_with: operations, dependencies: operations_deps)

operation_driver = static_library('operation_driver', 'driver.c', include_directories: inc, dependencies: [operations_dep, varlink_dep])
operation_driver_dep = declare_dependency(link_with: operation_driver, dependencies: [operations_dep, varlink_dep])
executable('operationd', 'operationd.c', include_directories: inc, dependencies: operation_driver_dep, install: true, install_dir: sc_dir)
executable('roll_task', 'cluster/roll_task.c', include_directories: inc, dependencies: base_dep, install: true, install_dir: sc_dir)
