database_core = static_library('database_core', 'anchor.c', 'answer.c', 'checks.c', 'findings.c', 'floor.c', 'health.c', 'holder.c', 'jobs.c',
  'keeper.c', 'lag_clock.c', 'major_upgrade.c', 'peer.c', 'replica.c', 'report.c', 'requests.c', 'restored.c', 'role.c', 'routines.c', 'server.c',
  'settings.c', 'standing.c', 'states.c', 'status.c', 'tls.c', 'upgrade.c', 'upstream.c', 'view.c', 'waited_set.c',
  include_directories: inc, dependencies: base_dep)
database_core_dep = declare_dependency(link_with: database_core, dependencies: base_dep)
