bus_frame = static_library('bus_frame', 'frame.c', 'packing.c', include_directories: inc, dependencies: [base_dep, dependency('zlib')])
bus_frame_dep = declare_dependency(link_with: bus_frame, dependencies: [base_dep])
bus = static_library('bus', 'bus.c', 'bus_cpg.c', 'bus_local.c', include_directories: inc,
  dependencies: [base_dep, bus_frame_dep, uv, libcpg, dependency('libqb')])
bus_dep = declare_dependency(link_with: bus, dependencies: [bus_frame_dep, uv, libcpg, dependency('libqb')])
# corosync has no sanitizers.  Tools for packages expect that a library needs the C library.
shared_module('corosync_timers', 'corosync_timers.c', 'corosync_disk.c', '../../base/resident.c', name_prefix: '', include_directories: inc,
  dependencies: [dependency('libqb').partial_dependency(compile_args: true), dependency('threads')],
  override_options: ['b_sanitize=none', 'b_asneeded=false'], link_args: '-Wl,--no-as-needed', install: true, install_dir: sc_dir)
