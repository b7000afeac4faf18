# Each row has a fuzz_NAME.c and a folder NAME-corpus; see README.md.
keeper_headers = method_dep.partial_dependency(compile_args: true, includes: true, sources: true)
foreach name, row : {
  #               more sources, and libraries beside base
  'access_rules': [['scratch.c', replicas_rules, replicas_wal], [keeper_headers, engine_profiles_dep]],
  'availability': [[], availability_dep],
  'binlog':       [['scratch.c', replicas_binlog, replicas_event_status, replicas_gtid], [keeper_headers, dependency('zlib')]],
  'cfs':          [[], cfs_link_dep],
  'cib':          [[], [pacemaker_dep, ccr_dep]],
  'config':       ['../../src/cmd/config/config_text.c', []],
  'env_file':     [env_file_source, []],
  'health_check': [health_check_pure, []],
  'http':         [web_sessions, [web_http_dep, nettle]],
  'lease':        [[], lease_dep],
  'lineage':      [[replicas_backup_pure, replicas_wal], []],
  'quorum':       [[], quorum_devices_dep],
  'rtr':          [[], rgm_dep],
  'servers':      [server_parsers, []],
  'varlink':      [[], varlink_dep],
  'wake':         [hints_sources, [nettle, declare_dependency(compile_args: '-DHINTS_MAX=32')]],
  'wal':          [['scratch.c', 'wal_writer.c', replicas_wal], []],
}
  parts = {'sources': [f'fuzz_@name@.c', row[0]], 'dependencies': [row[1], base_dep], 'include_directories': [inc, types_inc]}
  if get_option('fuzz')
    executable(f'fuzz_@name@', link_args: '-fsanitize=fuzzer', kwargs: parts)
  else
    test(f'fuzz-@name@-corpus', executable(f'corpus_@name@', 'corpus_main.c', kwargs: parts), args: meson.current_source_dir() / f'@name@-corpus')
  endif
endforeach
