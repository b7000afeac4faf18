database_core = static_library('database_core', 'anchor.c', 'hba.c', 'lag_clock.c', 'major_upgrade.c', 'report.c', 'settings.c', 'waited_set.c',
  include_directories: inc, dependencies: base_dep)
database_core_dep = declare_dependency(link_with: database_core, dependencies: base_dep)
