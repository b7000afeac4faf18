pacemaker = static_library('pacemaker', 'cib.c', 'constraints.c', 'fencing.c', 'nodes.c', 'pacemaker.c', 'ping.c', 'placement.c', 'primitive.c',
  'promotable.c', 'report.c', 'resources.c', 'rules.c',
  include_directories: inc, dependencies: [foreign_dep])
pacemaker_dep = declare_dependency(link_with: pacemaker, dependencies: [foreign_dep])
