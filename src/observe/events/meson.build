events = static_library('events', 'alert_queue.c', 'changes.c', 'checks.c', 'databases.c', 'feed.c', 'group_problems.c', 'last_panic.c', 'lasting.c', 'metrics.c', 'problems.c', 'replica.c', 'status.c', 'patience_text.c', 'takeover.c', 'timer_warning.c', 'undeclared.c',
  include_directories: inc, dependencies: base_dep)
events_dep = declare_dependency(link_with: events, dependencies: [mount_dep, database_core_dep])

mirror = static_library('mirror', 'mirror.c', include_directories: inc, dependencies: [events_dep, varlink_dep])
mirror_dep = declare_dependency(link_with: mirror, dependencies: [events_dep, varlink_dep])

executable('alertd', 'alertd.c', 'alert_run.c', include_directories: inc, dependencies: [mirror_dep, line_stream_dep], install: true, install_dir: sc_dir)
install_data('samples/mail', 'samples/snmptrap', 'samples/webhook', install_dir: prefix / 'lib/alerts', install_mode: 'rwxr-xr-x')
install_data('monitoring/grafana-dashboard.json', 'monitoring/prometheus-rules.yml', install_dir: prefix / 'lib/monitoring')
