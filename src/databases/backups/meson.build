replicas_backup_pure = files('backlog.c', 'catalog.c', 'lineage.c')
database_backups = static_library('database_backups', replicas_backup_pure, 'archiver.c', 'ledger.c', 'owner.c', 'place.c', 'plan.c', 'recover.c',
  'properties.c', 'repository.c', 'reserve.c', 'restore.c', 'schedule.c', 'task.c', 'tool.c', 'trial.c', 'trial_schedule.c',
  include_directories: inc, link_with: database_instance, dependencies: [method_dep, pmf_wire_dep, operation_driver_dep, gnutls])
install_data('backup_ledger', install_dir: replicas_dir, install_mode: 'rwxr-xr-x')
