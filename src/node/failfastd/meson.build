failfast_client = static_library('failfast_client', 'failfast_client.c',
  include_directories: inc, dependencies: [base_dep, lease_dep], pic: true)
failfast_client_dep = declare_dependency(link_with: failfast_client, dependencies: [base_dep, lease_dep])

failfast_core = static_library('failfast_core', 'core.c', 'feeding.c', include_directories: inc, dependencies: [base_dep, lease_dep])
failfast_core_dep = declare_dependency(link_with: failfast_core, dependencies: [base_dep, lease_dep])

node_panic = static_library('node_panic', 'panic.c', include_directories: inc, dependencies: [base_dep, dependency('threads')])
node_panic_dep = declare_dependency(link_with: node_panic, dependencies: [base_dep, dependency('threads')])

executable('failfastd', 'main.c', 'parking.c', 'say.c', 'watchdog.c', 'wire.c',
  include_directories: inc, dependencies: [failfast_core_dep, gate_dep, lease_dep, mesh_dep, node_panic_dep],
  install: true, install_dir: sc_dir)
