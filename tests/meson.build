has_sanitizers = get_option('b_sanitize') != 'none'
# The suite of a test that takes a minute or more with sanitizers.  run.py runs the suite "long" only with LONG=1.
long_with_sanitizers = has_sanitizers ? ['long'] : []

foreach d : ['unit/pmf', 'unit/rgm', 'unit/core', 'unit/dev', 'unit/ops', 'unit/lease', 'unit/mesh', 'unit/gate', 'unit/clusterd', 'unit/availability', 'unit/events', 'unit/lib', 'unit/quorum', 'unit/net', 'unit/mount', 'unit/cmd', 'unit/cfs', 'unit/servers', 'unit/replicas', 'unit/web', 'unit/jobs', 'scenarios', 'sim', 'sim-cfs', 'model', 'mutants', 'fuzz', 'tidy', 'chaos', 'conformance',
             'cluster/agent']
  if fs.exists(d / 'meson.build')
    subdir(d)
  endif
endforeach
