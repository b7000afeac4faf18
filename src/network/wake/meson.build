wake_notify = static_library('wake_notify', 'notify.c', include_directories: inc, dependencies: [base_dep])
wake_notify_dep = declare_dependency(link_with: wake_notify, dependencies: [base_dep])

hints_sources = files('datagram.c', 'hints.c')
hints = static_library('hints', hints_sources, include_directories: inc, dependencies: [base_dep, nettle])
hints_dep = declare_dependency(link_with: hints, dependencies: [base_dep, nettle])

tracker_program = custom_target('tracker_program.h', input: 'tracker.bpf.c', output: 'tracker_program.h', capture: true,
  depend_files: ['event.h', '../gate/maps.h'],
  command: [files('../net/dispatch/compile'), 'tracker_program', bpf_includes, '@INPUT@'])
executable('waked', 'held.c', 'peers.c', 'places.c', 'privileges.c', 'tracker.c', 'waked.c', tracker_program, include_directories: inc,
  dependencies: [hints_dep, wake_notify_dep, dispatch_plan_dep, net_guard_dep, pmf_wire_dep, line_stream_dep, libbpf],
  install: true, install_dir: sc_dir)
