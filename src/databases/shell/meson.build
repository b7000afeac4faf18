configure_file(input: 'PARHELION.primary.in', output: 'PARHELION.primary', configuration: {'DIR': replicas_dir}, install: true, install_dir: rtreg_dir)
executable('primary', 'primary_methods.c', include_directories: inc, link_with: [database_instance, dsdl_static], dependencies: method_dep,
  install: true, install_dir: replicas_dir)
foreach method : ['position', 'promote', 'demote', 'validate']
  install_symlink('primary_' + method, install_dir: replicas_dir, pointing_to: 'primary')
endforeach

database_shell = static_library('database_shell', 'actions.c', 'backup_status.c', 'compare.c', 'drain.c', 'instance_methods.c', 'log_tail.c', 'loop.c',
  'probe.c', 'rest.c', 'role.c', 'shared_data.c', 'slots_tool.c', 'watchdog.c',
  include_directories: inc, link_with: database_backups, dependencies: [method_dep, pmf_wire_dep, events_dep, witness_dep])
