test('pnm', executable('test_pnm', 'test_pnm.c', include_directories: inc, dependencies: [pnm_dep, cmocka]), suite: ['unit', 'net'])
test('private', executable('test_private', 'test_private.c', include_directories: inc, dependencies: [net_dep, cmocka]), suite: ['unit', 'net'])
test('dispatch_plan', executable('test_dispatch_plan', 'test_dispatch_plan.c', include_directories: inc, dependencies: [dispatch_plan_dep, cmocka]),
  suite: ['unit', 'net'])
# The kernel program, compiled for a process.
kernel_program = static_library('kernel_program', meson.project_source_root() / 'src/network/net/dispatch/dispatch.bpf.c', c_args: '-Wno-missing-prototypes',
  include_directories: [include_directories('kernel'), inc], dependencies: [base_dep])
test('dispatch_ring', executable('test_dispatch_ring', 'test_dispatch_ring.c', include_directories: [include_directories('kernel'), inc],
  link_with: kernel_program, dependencies: [dispatch_plan_dep]), suite: ['unit', 'net'] + long_with_sanitizers)
test('hints', executable('test_hints', 'test_hints.c', include_directories: inc, dependencies: [hints_dep, cmocka]), suite: ['unit', 'net'])
test('activity', executable('test_activity', 'test_activity.c', drain_activity, include_directories: inc, dependencies: [base_dep, cmocka]),
  suite: ['unit', 'net'])
