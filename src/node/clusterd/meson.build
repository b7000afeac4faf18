engine = static_library('engine', 'check_schedule.c', 'delay_meter.c', 'delay_status.c', 'delay_week.c', 'engine.c', 'engine_fence.c', 'engine_log.c', 'engine_members.c',
  'engine_net.c', 'engine_park.c', 'engine_president.c', 'engine_requests.c', 'engine_status.c', 'joining.c', 'message.c', 'methodqueue.c', 'migration.c', 'netview.c', 'output_filter.c', 'quarantine.c', 'readlog.c', 'space.c', 'stale.c', 'status.c', 'tracker.c', include_directories: inc, dependencies: [base_dep, cmm_dep, ccr_dep, rgm_dep, ops_dep, events_dep])
engine_dep = declare_dependency(link_with: engine, dependencies: [base_dep, cmm_dep, ccr_dep, rgm_dep, ops_dep, events_dep])

cluster_varlink = custom_target('cluster_varlink.h',
  input: meson.project_source_root() / 'docs/api/org.parhelion.Cluster.varlink', output: 'cluster_varlink.h',
  command: [embed_text, 'cluster_varlink', '@INPUT@'], capture: true)
source_commit = vcs_tag(command: [find_program('commit-id')], input: 'commit.c.in', output: 'commit.c', fallback: 'unknown')
executable('clusterd', source_commit, 'main.c', 'adapters.c', 'announcer.c', 'api.c', 'boot_mounts.c', 'cfs_links.c', 'child.c', 'corosync_stats.c', 'delay_watch.c', 'devices.c', 'epoch_file.c', 'fence.c', 'fence_watch.c', 'footprints.c', 'journal.c', 'launch.c', 'leaselink.c', 'leftovers.c', 'load.c', 'meshlink.c', 'methods.c', 'netstate.c', 'node.c', 'node_bus.c', 'node_end.c', 'nodelist.c', 'quarantine_file.c', 'rejoin.c', 'remote_devices.c', 'ring_mute.c', 'routes.c', 'scaler.c', 'secrets.c', 'shipped_types.c', 'space_watch.c', 'store.c', 'watch.c', cluster_varlink,
  include_directories: inc, dependencies: [engine_dep, bus_dep, pmf_wire_dep, varlink_dep, line_stream_dep, failfast_client_dep, mesh_dep, node_panic_dep, libcfg, libcmap, nl3, nl_route, publicnet_dep, dispatch_dep, footprint_dep],
  install: true, install_dir: sc_dir)
