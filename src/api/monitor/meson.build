witness = static_library('witness', 'witness.c', 'words.c', include_directories: inc, dependencies: [dsdl_static_dep, tcp_sockets_dep])
witness_dep = declare_dependency(link_with: witness, dependencies: [dsdl_static_dep, tcp_sockets_dep])
monitor = static_library('monitor', 'judge.c', 'monitor.c', 'prober.c', 'surroundings.c', include_directories: inc, dependencies: witness_dep)
monitor_dep = declare_dependency(link_with: monitor, dependencies: [witness_dep, url_probe_dep])

# A program of its own, because loading libcurl takes longer than a method runs.
executable('service_probe', 'service_probe.c', include_directories: inc, dependencies: [base_dep, dependency('libcurl')],
  install: true, install_dir: sc_dir)
