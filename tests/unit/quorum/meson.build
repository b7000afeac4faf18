quorum_tests = {
  'paxos': [[quorum_core_dep], []],
  'block': [[quorum_core_dep], []],
  'shared_disk': [[quorum_devices_dep], []],
  'iscsi': [[quorum_devices_dep], []],
  'pr': [[quorum_devices_dep], []],
  'reserve': [[quorum_devices_dep], []],
  'quorumd': [[base_dep], [quorumd]],
  'scqsd': [[quorum_devices_dep], [scqsd]],
}
foreach name, t : quorum_tests
  test('quorum-' + name.replace('_', '-'), executable('test_quorum_' + name, 'test_' + name + '.c',
    include_directories: inc, dependencies: t[0] + [base_dep, cmocka]), args: t[1], suite: ['unit', 'quorum'], timeout: 240)
endforeach
