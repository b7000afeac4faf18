migration = static_library('migration', 'groups.c', 'infrastructure.c', 'journal.c', 'migration.c', 'types.c', include_directories: inc, dependencies: rgm_dep)
migration_dep = declare_dependency(link_with: migration, dependencies: rgm_dep)
