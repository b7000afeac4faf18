foreach name : ['rtr', 'props', 'service_parts']
  test('rgm-' + name, executable('test_' + name, 'test_' + name + '.c',
    c_args: '-DTYPES_SOURCE="' + meson.project_source_root() / 'types' + '"',
    include_directories: inc, dependencies: [rgm_dep, base_dep, cmocka]), timeout: 180,
    suite: ['unit'] + (name == 'rtr' ? long_with_sanitizers : []))
endforeach
