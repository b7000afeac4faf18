drain_activity = files('activity.c')
executable('drain', drain_activity, 'drain.c', 'tool.c', include_directories: inc, dependencies: [net_guard_dep], install: true, install_dir: sc_dir)
