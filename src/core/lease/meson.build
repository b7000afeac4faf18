lease = static_library('lease', 'lease.c', 'silence.c', 'check.c', 'datagram.c', 'turns.c', include_directories: inc, dependencies: [base_dep, nettle])
lease_dep = declare_dependency(link_with: lease, dependencies: [base_dep, nettle])
