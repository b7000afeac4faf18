foreach name : ['crontab', 'job_record']
  test(name.replace('_', '-'), executable('test_' + name, f'test_@name@.c', include_directories: inc, dependencies: [ops_dep, cmocka]),
    suite: ['unit', 'jobs'])
endforeach
