replicas_dir = types_dir / 'replicas'
replicas_dirs = files('dirs.c')
database_instance = static_library('database_instance', replicas_dirs, 'certificate.c', 'control.c', 'health.c', 'instance.c', 'memory.c', 'peer.c', 'secrets.c',
  'server.c', 'settings.c', 'tls.c', 'upgrade.c', include_directories: inc, dependencies: [method_dep, pmf_wire_dep, database_core_dep])
