install_sources = files(
  'cluster_create.c',
  'firewall.c',
  'firewall_check.c',
  'join.c',
  'machine.c',
)
