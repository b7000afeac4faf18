install_sources = files(
  'cluster_create.c',
  'firewall.c',
  'join.c',
  'machine.c',
)
