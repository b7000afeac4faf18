test('firewall', executable('test_firewall', 'test_firewall.c', meson.project_source_root() / 'src/cmd/install/firewall.c',
  include_directories: inc, dependencies: [base_dep, cmocka]), suite: ['unit', 'cmd'])
test('template', executable('test_template', 'test_template.c', meson.project_source_root() / 'src/cmd/agents/template.c',
  include_directories: inc, dependencies: [base_dep, cmocka]), suite: ['unit', 'cmd'])
