# libscha: the library for agents.  The static variant is for the methods that we ship, because they start faster with it.
scha_sources = files('ask.c', 'optag.c', 'optag_convert.c', 'scha.c', 'scha_act.c', 'scha_election.c')
scha_static = static_library('scha_static', scha_sources,
  include_directories: inc, dependencies: [varlink_dep], pic: true)
scha_static_dep = declare_dependency(link_with: scha_static, dependencies: [varlink_dep])

scha_map = meson.current_source_dir() / 'libscha.map'
libscha = shared_library('scha', objects: scha_static.extract_all_objects(recursive: false),
  dependencies: [varlink_dep], version: '1', soversion: '1',
  link_args: ['-Wl,--version-script=' + scha_map, '-Wl,--as-needed', '-Wl,--no-undefined'], link_depends: scha_map,
  install: true, install_dir: prefix / 'lib')
import('pkgconfig').generate(name: 'libscha', filebase: 'libscha', description: 'resource management API of a cluster',
  libraries: ['-L${libdir}', '-Wl,-rpath,${libdir}', '-lscha'], variables: ['bindir=${prefix}/bin'],
  install_dir: prefix / 'lib/pkgconfig')

# Functions for our own methods, not part of the public interface.
method_lib = static_library('method', 'group_watch.c', 'hosts.c', 'method.c', include_directories: inc, dependencies: [scha_static_dep, known_dep], pic: true)
method_dep = declare_dependency(link_with: method_lib, dependencies: [scha_static_dep, known_dep])

# libhads: the library of the 2.x API.  Old makefiles look for it, and for the libraries that were linked beside it, in /opt/SUNWcluster/lib.
hads_map = meson.current_source_dir() / 'libhads.map'
old_prefix = prefix / 'lib/SUNWcluster'
libhads = shared_library('hads', 'hads.c', include_directories: [public_inc, inc], dependencies: [scha_static_dep, hads_dep], version: '1', soversion: '1',
  link_args: ['-Wl,--version-script=' + hads_map, '-Wl,--as-needed', '-Wl,--no-undefined'], link_depends: hads_map,
  install: true, install_dir: prefix / 'lib')
install_symlink('libhads.so', install_dir: old_prefix / 'lib', pointing_to: '../../libhads.so')
install_symlink('libhads.so.1', install_dir: old_prefix / 'lib', pointing_to: '../../libhads.so.1')
foreach name : ['ccd', 'cdb', 'clustm', 'cluster', 'intl', 'nsl', 'thread']
  custom_target('lib' + name + '.a', output: 'lib' + name + '.a', command: [find_program('ar'), 'rcD', '@OUTPUT@'], install: true,
    install_dir: old_prefix / 'lib')
endforeach
install_symlink('include', install_dir: old_prefix, pointing_to: '../../include')
install_symlink('bin', install_dir: old_prefix, pointing_to: '../../bin')
# These links are relative: meson cannot install an absolute one twice below DESTDIR, and then skips all further links.
install_symlink('SUNWcluster', install_dir: '/opt', pointing_to: '..' + old_prefix)

# Makefiles of agents give no run path, or give it with -R, which gcc ignores on Linux.  The dynamic linker always looks in /usr/lib.
foreach name : ['libscha.so.1', 'libdsdev.so.1', 'libhads.so.1']
  install_symlink(name, install_dir: '/usr/lib', pointing_to: '../..' + prefix / 'lib' / name)
endforeach

# The C library looks for it in /usr/lib.
shared_library('nss_cluster', 'nss_cluster.c', soversion: '2', gnu_symbol_visibility: 'hidden', link_args: ['-Wl,--as-needed', '-Wl,--no-undefined'],
  install: true, install_dir: prefix / 'lib')
install_symlink('libnss_cluster.so.2', install_dir: '/usr/lib', pointing_to: '../..' + prefix / 'lib/libnss_cluster.so.2')
