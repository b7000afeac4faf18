engine = static_library('engine',
  'api/output_filter.c', 'api/private_values.c', 'api/stale.c', 'api/tracker.c',
  'disk/quarantine.c', 'disk/space.c',
  'engine/engine.c', 'engine/engine_fence.c', 'engine/engine_log.c', 'engine/engine_members.c', 'engine/engine_net.c',
  'engine/engine_disk.c', 'engine/engine_park.c', 'engine/engine_patience.c', 'engine/writes.c',
  'engine/engine_president.c', 'engine/engine_requests.c', 'engine/engine_status.c', 'engine/joining.c',
  'engine/message.c', 'engine/netview.c', 'engine/readlog.c', 'engine/status.c',
  'ring/delay_meter.c', 'ring/delay_status.c', 'ring/delay_week.c',
  'jobs/check_schedule.c', 'jobs/methodqueue.c',
  'self_test/rules.c',
  include_directories: inc, dependencies: [base_dep, cmm_dep, ccr_dep, rgm_dep, patience_dep, ops_dep, events_dep])
engine_dep = declare_dependency(link_with: engine, dependencies: [base_dep, cmm_dep, ccr_dep, rgm_dep, patience_dep, ops_dep, events_dep])

cluster_varlink = custom_target('cluster_varlink.h',
  input: meson.project_source_root() / 'docs/api/org.parhelion.Cluster.varlink', output: 'cluster_varlink.h',
  command: [embed_text, 'cluster_varlink', '@INPUT@'], capture: true)
source_commit = vcs_tag(command: [find_program('commit-id')], input: 'commit.c.in', output: 'commit.c', fallback: 'unknown')
executable('clusterd', source_commit,
  'leaselink.c', 'leftovers.c', 'main.c', 'node.c', 'node_bus.c', 'node_end.c', 'rejoin.c', 'sweep.c', 'waiting_room.c',
  'api/api.c', 'api/availability.c', 'api/group_watchers.c', 'api/own_values.c', 'api/public_networks.c', 'api/requests.c', 'api/watch.c',
  'disk/bundles.c', 'disk/epoch_file.c', 'disk/journal.c', 'disk/load.c', 'disk/quarantine_file.c', 'disk/secrets.c', 'disk/space_watch.c',
  'disk/availability_file.c', 'disk/store.c',
  'network/adapters.c', 'network/announcer.c', 'network/arrivals.c', 'network/cfs_links.c', 'network/netstate.c', 'network/routes.c', 'network/scaler.c',
  'network/knocker.c', 'network/waker.c',
  'ring/corosync_stats.c', 'ring/delay_watch.c', 'ring/hinter.c', 'ring/key_watch.c', 'ring/meshlink.c', 'ring/nodelist.c', 'ring/ring_mute.c',
  'jobs/boot_mounts.c', 'jobs/child.c', 'jobs/devices.c', 'jobs/fence.c', 'jobs/fence_watch.c', 'jobs/files.c', 'jobs/footprints.c', 'jobs/launch.c',
  'jobs/methods.c', 'jobs/projects.c', 'jobs/remote_devices.c', 'jobs/runners.c', 'jobs/shipped_types.c',
  'api/sequels.c',
  'jobs/copies.c', 'jobs/upkeep.c', 'jobs/writers.c',
  'self_test/freeze.c',
  'self_test/gauges.c',
  cluster_varlink,
  include_directories: inc, dependencies: [engine_dep, availability_dep, bus_dep, pmf_wire_dep, varlink_dep, line_stream_dep, failfast_client_dep, mesh_dep, node_panic_dep, libcfg, libcmap, nl3, nl_route, publicnet_dep, dispatch_dep, footprint_dep],
  install: true, install_dir: sc_dir)
