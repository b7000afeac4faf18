mount = static_library('mount', 'check.c', 'directories.c', 'disk.c', 'filesystem.c', 'guard.c', 'mountinfo.c', 'namespaces.c', 'on_error.c', 'table.c', 'unmount.c', 'users.c', 'watch.c',
  include_directories: inc, dependencies: [base_dep, dependency('mount')])
mount_dep = declare_dependency(link_with: mount, dependencies: [base_dep])
