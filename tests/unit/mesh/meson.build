foreach name : ['choice', 'hearing', 'mesh']
  test('mesh_' + name, executable('test_' + name, 'test_' + name + '.c', include_directories: inc, dependencies: [mesh_dep, cmocka]),
    suite: ['unit', 'mesh'])
endforeach
