# base depends on no other folder.  varlink is a separate library, because it needs the event loop.
subdir('shapes')
base = static_library('base', shapes,
  'breaks.c', 'buf.c', 'core.c', 'dependency.c', 'disk_names.c', 'err.c', 'fence_agent.c', 'infrastructure.c', 'json.c', 'lines.c', 'log.c', 'mem.c', 'message.c', 'paths.c', 'plain.c', 'hidden_line.c', 'program.c', 'project.c', 'quota.c', 'reason.c', 'record.c',
  'crontab.c', 'denial.c', 'disk_trial.c', 'expiry.c', 'feature.c', 'impairment.c',
  'file.c', 'reaper.c', 'resident.c', 'scan.c', 'stamp.c', 'secret.c', 'service_clock.c', 'serving.c', 'shape.c', 'slow_timer.c', 'text.c', 'type_name.c',
  include_directories: inc, dependencies: [jansson, dependency('threads')], pic: true)
base_dep = declare_dependency(link_with: base, sources: shape_headers, include_directories: inc,
  dependencies: [jansson, dependency('threads')])

varlink = static_library('varlink', 'door.c', 'names.c', 'varlink_sync.c',
  'varlink/client.c', 'varlink/dispatch.c', 'varlink/link.c', 'varlink/quotas.c', 'varlink/replies.c', 'varlink/roles.c', 'varlink/server.c',
  include_directories: inc, dependencies: [base_dep, uv], pic: true)
varlink_dep = declare_dependency(link_with: varlink, dependencies: [base_dep, uv])

# The same for lines of JSON over its streams.
line_stream = static_library('line_stream', 'control.c', 'line_stream.c', include_directories: inc, dependencies: [base_dep, uv])
line_stream_dep = declare_dependency(link_with: line_stream, dependencies: [base_dep, uv])

# A separate library, because it needs nettle, and the libraries for agents do not.
pmf_wire = static_library('pmf_wire', 'cluster_keys.c', 'pmf_ask.c', 'pmf_wire.c', 'psk.c', 'secret_store.c',
  'tunnel.c', include_directories: inc, dependencies: [base_dep, nettle])
pmf_wire_dep = declare_dependency(link_with: pmf_wire, dependencies: [base_dep, nettle])

tls = static_library('tls', 'tls.c', include_directories: inc, dependencies: [base_dep, gnutls])
tls_dep = declare_dependency(link_with: tls, dependencies: [base_dep, gnutls])
executable('tls_tunnel', 'tls_tunnel.c', dependencies: tls_dep, install: true, install_dir: sc_dir)
