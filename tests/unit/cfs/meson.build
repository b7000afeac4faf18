foreach name : ['locks', 'answers', 'stream', 'commits', 'settle', 'server', 'inflight', 'names', 'loans']
  test('cfs-' + name, executable('test_cfs_' + name, 'test_' + name + '.c', 'output_text.c', include_directories: inc,
    dependencies: [cfs_link_dep, cmocka]), suite: ['unit', 'cfs'])
endforeach
