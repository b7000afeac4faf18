# Only checks that the mutants still fit the sources.  "make mutants" runs them, which takes an hour.
test('mutants-table', find_program('run.py'), args: ['--check'], timeout: 60, suite: 'source')
