# The cores: no disk, no network, no clock.
cfs_core = static_library('cfs_core', 'answers.c', 'callers.c', 'commits.c', 'inflight.c', 'loans.c', 'locks.c', 'map.c', 'message.c', 'server.c', 'settle.c', 'stream.c',
  include_directories: inc, dependencies: [base_dep])
cfs_core_dep = declare_dependency(link_with: cfs_core, dependencies: [base_dep])

# For methods and commands.
cfs_ask = static_library('cfs_ask', 'ask.c', 'ext4.c', 'options.c', 'solaris.c', include_directories: inc, dependencies: [base_dep])
cfs_ask_dep = declare_dependency(link_with: cfs_ask, dependencies: [base_dep])

# The server: libuv and threads.
cfs_link = static_library('cfs_link', 'fileop.c', 'link.c', 'names.c', 'parts.c', 'records.c',
  include_directories: inc, dependencies: [cfs_core_dep, line_stream_dep, pmf_wire_dep, tls_dep, uv, nettle])
cfs_link_dep = declare_dependency(link_with: cfs_link, dependencies: [cfs_core_dep, line_stream_dep, pmf_wire_dep, tls_dep, uv, nettle])
cfs_serve = executable('cfs_serve', 'cfs_serve.c', 'device.c', 'disk.c', 'disk_change.c', 'disk_data.c', 'disk_look.c', 'disk_open.c',
  'pool.c', 'port.c', 'rights.c', 'space.c', 'upkeep.c', include_directories: inc,
  dependencies: [cfs_link_dep, cfs_ask_dep, mount_dep, dependency('threads')], install: true, install_dir: sc_dir)
cfsd = executable('cfsd', 'cfsd.c', 'catalog.c', 'copies.c', 'data_calls.c', 'errand.c', 'extensions.c', 'hub.c', 'listing.c', 'lock_calls.c', 'name_calls.c', 'native.c', 'mount.c', 'operations.c',
  'points.c', 'undertaker.c', include_directories: inc,
  dependencies: [cfs_link_dep, cfs_ask_dep, mount_dep, dependency('fuse3'), dependency('threads')], install: true, install_dir: sc_dir)
configure_file(input: 'cfs_native', output: 'cfs_native', configuration: {'BIN_DIR': prefix / 'bin'}, install: true, install_dir: sc_dir,
  install_mode: 'rwxr-xr-x')
