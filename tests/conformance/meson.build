# A helper program of conformance.py, not a test.
executable('conformance-facts', 'facts.c', '../unit/core/rgm_world.c',
  include_directories: [inc, include_directories('../unit/core')], dependencies: [ops_dep, scha_static_dep, base_dep, cmocka])
# Built only to check for compiler warnings.  test_hads_commands.py compiles it with the options of the manual page.
executable('hads-program', 'hads_program.c', include_directories: public_inc, link_with: libhads)
# Helpers of tests/cluster/test_killed_commands.py.
executable('changing-forms', 'forms.c', include_directories: inc, dependencies: commands_dep)
shared_module('kill_after', 'kill_after.c', name_prefix: '', override_options: ['b_sanitize=none'])
