foreach name : ['alert_queue', 'checks', 'feed', 'last_panic', 'lasting', 'reasons', 'shapes', 'takeover', 'texts']
  test('events-' + name, executable('test_' + name, 'test_' + name + '.c', include_directories: inc, dependencies: [events_dep, migration_dep, cmocka]),
    args: name == 'reasons' ? [meson.project_source_root() / 'docs/api/README.md'] : [], suite: ['unit', 'events'])
endforeach
