foreach name : ['alert_queue', 'checks', 'feed', 'last_panic', 'takeover', 'texts']
  test('events-' + name, executable('test_' + name, 'test_' + name + '.c', include_directories: inc, dependencies: [events_dep, cmocka]),
    suite: ['unit', 'events'])
endforeach
