# gcc warns about paths that only its sanitizers add.  They check the same bounds when the program runs.
bounds = get_option('b_sanitize') == 'none' ? [] : cc.get_supported_arguments('-Wno-array-bounds', '-Wno-stringop-overflow')
# Without optimization a search takes five times as long.
lease_model = executable('lease-model', 'main.c', 'rules.c', 'lease.c', 'epochs.c', 'counts.c', 'check.c', 'state.c', 'search.c',
  include_directories: inc, dependencies: base_dep, c_args: bounds, override_options: ['optimization=3'])
# It takes two minutes, and runs no code of the daemons.  So sanitizers would add nothing.
if not has_sanitizers
  test('lease-model', lease_model, timeout: 300, suite: 'long')
endif
test('clean-model', executable('clean-model', 'clean.c', include_directories: inc, dependencies: base_dep, override_options: ['optimization=3']))
test('replicas-model', executable('replicas-model', 'replicas.c', include_directories: inc, dependencies: base_dep, c_args: bounds,
  override_options: ['optimization=3']))
test('holdings-model', executable('holdings-model', 'holdings.c', include_directories: inc, dependencies: base_dep))
test('race-model', executable('race-model', 'race.c', include_directories: inc, dependencies: [base_dep, cmm_dep]))
test('commits-model', executable('commits-model', 'commits.c', include_directories: inc, dependencies: base_dep, c_args: bounds,
  override_options: ['optimization=3']))
test('records-model', executable('records-model', 'records.c', include_directories: inc, dependencies: availability_dep,
  override_options: ['optimization=3']))
