bench_scale = executable('bench-scale', 'scale.c', include_directories: inc, dependencies: [engine_dep])
test('bench-scale', bench_scale, args: ['20', '3'], suite: 'unit')      # so that it keeps working
executable('pmf-victim', 'pmf_victim.c')
executable('net-load', 'net_load.c', include_directories: inc, dependencies: [base_dep, dependency('threads')])
executable('gate-switch', 'gate_switch.c', include_directories: inc, dependencies: [gate_dep])
