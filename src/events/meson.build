events = static_library('events', 'changes.c', 'feed.c', 'metrics.c', 'problems.c', 'replica.c', 'status.c',
  include_directories: inc, dependencies: base_dep)
events_dep = declare_dependency(link_with: events, dependencies: base_dep)

mirror = static_library('mirror', 'mirror.c', include_directories: inc, dependencies: [events_dep, varlink_dep])
mirror_dep = declare_dependency(link_with: mirror, dependencies: [events_dep, varlink_dep])
