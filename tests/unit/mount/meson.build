foreach name : ['table', 'mountinfo', 'on_error', 'program', 'unmount', 'watch']
  test('mount_' + name, executable('test_mount_' + name, 'test_' + name + '.c', include_directories: inc, dependencies: [mount_dep, cmocka, dependency('threads')]),
    suite: ['unit', 'mount'], timeout: 120)
endforeach
test('storage', executable('test_storage', 'test_storage.c', include_directories: [inc, types_inc, public_inc], dependencies: [storage_dep, cmocka]),
  suite: ['unit', 'mount'])
