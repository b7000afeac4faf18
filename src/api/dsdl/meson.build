url_probe_dep = declare_dependency(dependencies: base_dep,
  link_with: static_library('url_probe', 'url_probe.c', include_directories: inc, dependencies: base_dep))
dsdl_deps = [method_dep, health_dep, url_probe_dep, net_ip_dep]

# libdsdev: the library for agents in C.  It contains the parts of libscha that it needs, so agents can link with -ldsdev alone.
dsdl_static = static_library('dsdl_static', 'command.c', 'election.c', 'fault_monitor.c', 'fm.c', 'handle.c', 'hasp.c', 'inspect.c',
  'hung_node.c', 'local_files.c', 'mount_alias.c',
  'message.c', 'net.c', 'outage.c', 'pmf.c', 'pmf_client.c', 'program.c', 'props.c', 'standby.c', 'svc_check.c', 'tcp.c', 'trees.c', 'work.c',
  include_directories: inc, dependencies: dsdl_deps, pic: true)
dsdl_static_dep = declare_dependency(link_with: dsdl_static, dependencies: dsdl_deps)

dsdl_map = meson.current_source_dir() / 'libdsdev.map'
libdsdev = shared_library('dsdev', objects: dsdl_static.extract_all_objects(recursive: false),
  dependencies: dsdl_deps, version: '1', soversion: '1',
  link_args: ['-Wl,--version-script=' + dsdl_map, '-Wl,--as-needed', '-Wl,--no-undefined'], link_depends: dsdl_map,
  install: true, install_dir: prefix / 'lib')
import('pkgconfig').generate(name: 'libdsdev', filebase: 'libdsdev', description: 'data service development library of a cluster',
  libraries: ['-L${libdir}', '-Wl,-rpath,${libdir}', '-ldsdev', '-lscha'], variables: ['bindir=${prefix}/bin'],
  install_dir: prefix / 'lib/pkgconfig')
# Makefiles of Sun Cluster agents link with these libraries.  On Linux their functions are in libc, so these are empty.
foreach name : ['libsocket.a', 'libnsl.a']
  custom_target(name, output: name, command: [find_program('ar'), 'rcD', '@OUTPUT@'], install: true, install_dir: prefix / 'lib')
endforeach
