test('web', executable('test_web', 'test_web.c', web_sessions, dependencies: [web_http_dep, nettle, cmocka]), suite: ['unit', 'web'])
