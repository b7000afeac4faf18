dir = replicas_dir
replicas_backup_of = {
  'postgresql': files('postgresql/archive.c', 'postgresql/backlog.c', 'postgresql/catch_up.c', 'postgresql/pgbackrest.c',
    'postgresql/recovery.c', 'postgresql/recovery_tail.c', 'postgresql/segments.c'),
  'mariadb': files('mariadb/archive.c', 'mariadb/binlog.c', 'mariadb/event_status.c', 'mariadb/recovery.c', 'mariadb/recovery_server.c',
    'mariadb/store.c'),
}
install_data('postgresql/postgresql_check', 'postgresql/postgresql_pgbackrest', 'mariadb/mariadb_store', install_dir: dir, install_mode: 'rwxr-xr-x')

replicas_slot = files('postgresql/slot.c')
replicas_gtid = files('mariadb/gtid.c')
replicas_wal = files('postgresql/wal.c')
replicas_binlog = files('mariadb/binlog.c')
replicas_event_status = files('mariadb/event_status.c')
replicas_conf_file = files('postgresql/conf_file.c')
replicas_pooler_rules = files('postgresql/pool_share.c', 'postgresql/pooler_rules.c')
replicas_rules = files('postgresql/rules.c')

engine_profiles = static_library('engine_profiles', 'profile.c', 'mariadb/profile.c', 'mariadb/setting_names.c', 'postgresql/hba.c', 'postgresql/profile.c',
  include_directories: inc, dependencies: database_core_dep)
engine_profiles_dep = declare_dependency(link_with: engine_profiles, dependencies: database_core_dep)

foreach name, row : {
  #              title         port    user        library              sources
  'postgresql': ['PostgreSQL', '5432', 'postgres', [dependency('libpq'), gnutls, operations_dep],
    ['access', 'adoption', 'adoption_plan', 'config', 'drain', 'jobs', 'limits', 'main', 'maintain', 'old_server', 'primary', 'probe', 'programs', 'replica',
     'rest', 'rules', 'scram', 'certificate', 'peer_compare', 'peer_fitness', 'peer_hosts', 'peer_link', 'peer_search', 'peer_tool', 'peer_validate',
     'pgbouncer', 'pgbouncer_files', 'pool_share', 'pooler_methods', 'pooler_primary', 'pooler_probe', 'pooler_rules', 'pooler_supervisor',
     'slot', 'slots', 'slots_gate', 'slots_primary', 'slots_replica', 'slots_sql', 'subscriptions', 'superseded',
     'auto_conf', 'conf_file', 'libraries', 'server', 'session', 'sql', 'tls', 'trial', 'unlogged', 'upgrade', 'validate', 'wal', 'wal_hold']],
  'mariadb':    ['MariaDB',    '3306', 'mysql',    [dependency('libmariadb', include_type: 'system'), dependency('zlib'), p256_key_dep],
    ['accounts', 'adopt', 'config', 'copy', 'damage', 'drain', 'events', 'gtid', 'main', 'maintain', 'own_writes', 'position', 'primary', 'probe', 'replica',
     'certificates', 'server', 'sessions', 'sql', 'tls', 'validate']],
}
  configure_file(input: 'instances.in', output: 'PARHELION.' + name + '_replica', install: true, install_dir: rtreg_dir,
    configuration: {'NAME': name, 'TITLE': row[0], 'PORT': row[1], 'USER': row[2], 'DIR': dir, 'PROPERTIES': fs.read(name / 'properties')})
  sources = replicas_backup_of[name]
  foreach source : row[4]
    sources += name / source + '.c'
  endforeach
  sources += name / 'compare.c'
  executable(name + '_replica', sources, include_directories: inc, link_with: [database_shell, engine_profiles, dsdl_static],
    dependencies: [method_dep, pmf_wire_dep, tls_dep, certificate_dep, row[3]], install: true, install_dir: dir)
  foreach method : ['start', 'stop', 'archiver', 'backup', 'validate', 'position', 'keeper', 'probe', 'recopy']
    install_symlink(name + '_replica_' + method, install_dir: dir, pointing_to: name + '_replica')
  endforeach
  foreach tool : ['compare', 'drain', 'slots', 'log']
    install_symlink(name + '_replica_' + tool, install_dir: dir, pointing_to: name + '_replica')
  endforeach
  install_data(name / name + '_data', install_dir: dir, install_mode: 'rwxr-xr-x')
endforeach
install_symlink('postgresql_replica_peer', install_dir: dir, pointing_to: 'postgresql_replica')
install_data('postgresql/postgresql_upgrade', install_dir: dir, install_mode: 'rwxr-xr-x')
install_symlink('postgresql_replica_upgrade', install_dir: dir, pointing_to: 'postgresql_replica')
configure_file(input: 'postgresql/PARHELION.pooler.in', output: 'PARHELION.pooler', configuration: {'DIR': dir}, install: true, install_dir: rtreg_dir)
foreach method : ['start', 'stop', 'validate', 'supervisor']
  install_symlink('pooler_' + method, install_dir: dir, pointing_to: 'postgresql_replica')
endforeach
executable('mariadb_transfer', 'mariadb/transfer.c', include_directories: inc, dependencies: [pmf_wire_dep, tls_dep], install: true, install_dir: dir)
