test('firewall', executable('test_firewall', 'test_firewall.c', meson.project_source_root() / 'src/cmd/install/firewall.c',
  include_directories: inc, dependencies: [base_dep, cmocka]), suite: ['unit', 'cmd'])
test('template', executable('test_template', 'test_template.c', meson.project_source_root() / 'src/cmd/agents/template.c',
  include_directories: inc, dependencies: [base_dep, cmocka]), suite: ['unit', 'cmd'])
test('service-plan', executable('test_service_plan', 'test_service_plan.c', include_directories: inc,
  dependencies: [commands_dep, cmocka]), suite: ['unit', 'cmd'])
test('saved-files', executable('test_saved_files', 'test_saved_files.c', server_parsers, env_file_source,
  include_directories: [inc, types_inc],
  dependencies: [commands_dep, publicnet_dep, quorum_devices_dep, cmocka]), suite: ['unit', 'cmd'])
