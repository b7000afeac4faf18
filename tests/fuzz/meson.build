# Each target also runs over its corpus as an ordinary test.  To search for new inputs (clang only):
#   CC=clang meson setup build-fuzz -Dfuzz=true && ninja -C build-fuzz
#   build-fuzz/tests/fuzz/fuzz_rtr -dict=tests/fuzz/rtr.dict NEW_FOLDER tests/fuzz/rtr-corpus
# To guide fuzz_http through libmicrohttpd, too, build that with -fsanitize=fuzzer-no-link,address, and set LD_LIBRARY_PATH.
test('fuzz-rtr-corpus', executable('corpus_rtr', 'fuzz_rtr.c', 'corpus_main.c',
  include_directories: inc, dependencies: [rgm_dep, base_dep]),
  args: meson.current_source_dir() / 'rtr-corpus')
test('fuzz-quorum-corpus', executable('corpus_quorum', 'fuzz_quorum.c', 'corpus_main.c',
  include_directories: inc, dependencies: [quorum_devices_dep]),
  args: meson.current_source_dir() / 'quorum-corpus')
test('fuzz-config-corpus', executable('corpus_config', 'fuzz_config.c', 'corpus_main.c', '../../src/cmd/config/config_text.c',
  include_directories: inc, dependencies: [base_dep]),
  args: meson.current_source_dir() / 'config-corpus')
test('fuzz-servers-corpus', executable('corpus_servers', 'fuzz_servers.c', 'corpus_main.c', server_parsers,
  include_directories: [inc, types_inc], dependencies: [base_dep]),
  args: meson.current_source_dir() / 'servers-corpus')
test('fuzz-http-corpus', executable('corpus_http', 'fuzz_http.c', 'corpus_main.c', web_sessions, dependencies: [web_http_dep, nettle]),
  args: meson.current_source_dir() / 'http-corpus')

# For a search, these need instrumented libraries: add -Db_sanitize=address,undefined -Db_lundef=false -Dc_args=-fsanitize=fuzzer-no-link.
foreach name, deps : { 'cfs': [cfs_link_dep], 'cib': [pacemaker_dep, ccr_dep], 'lease': [lease_dep], 'varlink': [varlink_dep] }
  test(f'fuzz-@name@-corpus', executable(f'corpus_@name@', f'fuzz_@name@.c', 'corpus_main.c', include_directories: inc, dependencies: deps),
    args: meson.current_source_dir() / f'@name@-corpus')
  if get_option('fuzz')
    executable(f'fuzz_@name@', f'fuzz_@name@.c', link_args: '-fsanitize=fuzzer', include_directories: inc, dependencies: deps)
  endif
endforeach

if get_option('fuzz')
  # Compiled from the sources, because the parser itself must be instrumented.
  fuzz_args = ['-fsanitize=fuzzer,address,undefined', '-fno-sanitize-recover=all']
  executable('fuzz_rtr', 'fuzz_rtr.c',
    files('../../src/core/rgm/props.c', '../../src/core/rgm/rt.c', '../../src/core/rgm/rtr.c', '../../src/core/rgm/rtr_lex.c',
          '../../src/core/rgm/rtr_prop.c'),
    c_args: fuzz_args, link_args: fuzz_args, include_directories: inc, dependencies: [base_dep])
  executable('fuzz_quorum', 'fuzz_quorum.c',
    files('../../src/node/quorum/block.c', '../../src/node/quorum/device.c', '../../src/node/quorum/qs_message.c',
          '../../src/node/quorum/qs_state.c', '../../src/node/quorum/request.c'),
    c_args: fuzz_args, link_args: fuzz_args, include_directories: inc, dependencies: [quorum_devices_dep])
  executable('fuzz_config', 'fuzz_config.c', files('../../src/cmd/config/config_text.c'),
    c_args: fuzz_args, link_args: fuzz_args, include_directories: inc, dependencies: [base_dep])
  executable('fuzz_servers', 'fuzz_servers.c', server_parsers,
    c_args: fuzz_args, link_args: fuzz_args, include_directories: [inc, types_inc], dependencies: [base_dep])
  executable('fuzz_http', 'fuzz_http.c', web_sources, web_http_sources, web_sessions,
    c_args: fuzz_args, link_args: fuzz_args, dependencies: [web_http_deps, nettle])
endif
