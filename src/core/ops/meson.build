ops = static_library('ops', 'change.c', 'cluster.c', 'config_enable.c', 'config_groups.c', 'config_resources.c', 'config_types.c', 'control.c', 'devicetable.c', 'disks.c', 'fence_settings.c', 'heartbeat.c', 'limittable.c', 'links.c', 'members.c', 'message.c', 'nodetable.c', 'ops.c', 'policy.c', 'props.c',
  'simulation.c', 'switch.c', 'table.c', 'tables.c', 'upgrade.c', 'votesteps.c', include_directories: inc, dependencies: [base_dep, cmm_dep, ccr_dep, dev_dep, rgm_dep])
ops_dep = declare_dependency(link_with: ops, dependencies: [base_dep, cmm_dep, ccr_dep, dev_dep, rgm_dep])
