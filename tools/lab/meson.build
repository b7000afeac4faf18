# Simulated machines, made with namespaces.  The Python files are copied, so that the lab can run from the build directory.
labnode = executable('labnode', 'labnode.c', 'boot.c', 'devices.c', 'disk.c', 'distance.c', 'enter.c', 'ports.c',
  include_directories: inc, install: true, install_dir: sc_dir)
labprobe = executable('labprobe', 'probe.c',
  include_directories: inc, dependencies: [jansson], install: true, install_dir: sc_dir)
executable('labfence', 'fence.c', include_directories: inc, install: true, install_dir: sc_dir)

fs.copyfile('clusterlab', install: true, install_dir: prefix / 'bin', install_mode: 'rwxr-xr-x')
fs.copyfile('conda-tree', install: true, install_dir: sc_dir, install_mode: 'rwxr-xr-x')
foreach module : ['bgp_lab.py', 'demo.py', 'cluster_lab.py', 'availability_lab.py', 'database_lab.py', 'database_upgrade_lab.py', 'database_writer.py', 'demo_database.py',
    'peer_lab.py', 'pooler_lab.py', 'backup_lab.py', 'operation_lab.py', 'reboot_lab.py',
    'polling.py', 'waiting_clients.py', 'visitors.py', 'visitors_lab.py',
    'database_clients.py', 'database_disks.py', 'database_images.py', 'streams_lab.py',
    'clusterlab_delay.py', 'clusterlab_disks.py', 'clusterlab_lib.py', 'clusterlab_power.py',
    'clusterlab_sites.py', 'clusterlab_switch.py', 'clusterlab_system_disk.py',
    'manager_lab.py', 'mariadb_lab.py', 'mariadb_writer.py', 'proving_lab.py', 'snapshot_lab.py']
  custom_target(input: module, output: module, command: ['cp', '@INPUT@', '@OUTPUT@'], install: true, install_dir: sc_dir)
endforeach
install_data('lab-container', install_dir: sc_dir, install_mode: 'rwxr-xr-x')
