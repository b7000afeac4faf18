pmf_tests = {
  'names': [['test_names.c'], [varlink_dep]],
  'varlink': [['test_varlink.c'], [varlink_dep, dependency('threads')]],
  'pmf_retry': [['test_pmf_retry.c'], [base_dep, pmf_retry_dep]],
  'output_log': [['test_output_log.c', '../../../src/node/pmfd/output_log.c'], [base_dep, dependency('threads')]],
  'projects': [['test_projects.c'], [base_dep, pmf_retry_dep]],
  'failfast_core': [['test_failfast_core.c'], [base_dep, failfast_core_dep]],
  'feeding': [['test_feeding.c'], [base_dep, failfast_core_dep]],
  'pmf_wire': [['test_pmf_wire.c'], [pmf_wire_dep]],
  'pmfadm_options': [['test_pmfadm_options.c'], [base_dep, signame_dep]],
}
foreach name, t : pmf_tests
  test(name, executable('test_' + name, t[0], include_directories: inc, dependencies: [t[1], cmocka]),
    suite: ['unit', 'pmf'])
endforeach
