net_ip = static_library('net_ip', 'ip.c', 'listener.c', 'plumb.c', include_directories: inc, dependencies: base_dep)
net_ip_dep = declare_dependency(link_with: net_ip, dependencies: [base_dep])
announce_frame = static_library('announce_frame', 'announce_frame.c', include_directories: inc)
announce_frame_dep = declare_dependency(link_with: announce_frame, dependencies: [net_ip_dep])
knock = static_library('knock', 'knock.c', include_directories: inc, dependencies: base_dep)
knock_dep = declare_dependency(link_with: knock)

tcp_sockets = static_library('tcp_sockets', 'tcp_sockets.c', include_directories: inc, dependencies: [net_ip_dep, nl3, nl_route])
tcp_sockets_dep = declare_dependency(link_with: tcp_sockets, dependencies: [net_ip_dep, nl3])

net = static_library('net', 'addr.c', 'announce.c', 'early_probe.c', 'hairpin.c', 'metric.c', 'move.c', 'objects.c', 'private.c', 'route_table.c',
  'segment.c', 'setting.c', 'subnet_route.c', 'tunnel.c', 'tunnel_ping.c',
  include_directories: inc, dependencies: [announce_frame_dep, nl3, nl_route])
net_dep = declare_dependency(link_with: net, dependencies: [knock_dep, tcp_sockets_dep, announce_frame_dep, nl3, nl_route])

net_guard = static_library('net_guard', 'guard.c', 'syn_hold.c', include_directories: inc, dependencies: [net_dep, gate_dep])
net_guard_dep = declare_dependency(link_with: net_guard, dependencies: [net_dep, gate_dep])

dispatch_plan = static_library('dispatch_plan', 'dispatch/plan.c', include_directories: inc, dependencies: [net_ip_dep])
dispatch_plan_dep = declare_dependency(link_with: dispatch_plan, dependencies: [net_ip_dep])

# The kernel program becomes a part of clusterd.  Debian has some headers in a folder of the architecture.
dispatch_program = custom_target('dispatch_program.h', input: 'dispatch/dispatch.bpf.c', output: 'dispatch_program.h', capture: true,
  depend_files: ['dispatch/maps.h', '../gate/vlan.bpf.h'],
  command: [files('dispatch/compile'), 'dispatch_program', bpf_includes, '@INPUT@'])
dispatch = static_library('dispatch', 'dispatch/connections.c', 'dispatch/kernel.c', 'dispatch/probe.c', dispatch_program, include_directories: inc,
  dependencies: [dispatch_plan_dep, net_guard_dep, libbpf])
dispatch_dep = declare_dependency(link_with: dispatch, dependencies: [dispatch_plan_dep, net_guard_dep, libbpf])
