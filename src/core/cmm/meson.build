cmm = static_library('cmm', 'advice.c', 'check.c', 'clean.c', 'cmm.c', 'config.c', 'corosync_conf.c', 'lease.c', 'dead_nodes.c', 'fence_orders.c', 'greeting.c', 'hint.c', 'meet.c', 'parking.c', 'message.c', 'quorum.c', 'race.c', 'split.c', 'timers.c', include_directories: inc, dependencies: [base_dep, lease_dep])
cmm_dep = declare_dependency(link_with: cmm, dependencies: [base_dep, lease_dep])
