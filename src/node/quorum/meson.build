# The cores use no disk, no network and no clock.  The rest is for the two daemons.
iscsi = dependency('libiscsi')
quorum_core = static_library('quorum_core', 'block.c', 'paxos.c', include_directories: inc, dependencies: [base_dep, cmm_dep])
quorum_core_dep = declare_dependency(link_with: quorum_core, dependencies: [base_dep, cmm_dep])

quorum_devices = static_library('quorum_devices', 'device.c', 'disk_io.c', 'iscsi.c', 'pr.c', 'qs_client.c', 'qs_message.c', 'qs_state.c',
  'qs_tls.c', 'request.c', 'reserve.c', 'scsi3.c', 'scsi_paths.c', 'shared_disk.c', 'worker.c',
  include_directories: inc, dependencies: [quorum_core_dep, tls_dep, iscsi, dependency('threads')])
quorum_devices_dep = declare_dependency(link_with: quorum_devices,
  dependencies: [quorum_core_dep, tls_dep, iscsi, dependency('threads')])

quorumd = executable('quorumd', 'quorumd.c', include_directories: inc, dependencies: [quorum_devices_dep],
  install: true, install_dir: sc_dir)
scqsd = executable('scqsd', 'scqsd.c', 'qs_server.c', 'qs_store.c',
  include_directories: inc, dependencies: [quorum_devices_dep, uv], install: true, install_dir: sc_dir)
