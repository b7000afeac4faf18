dir = types_dir / 'servers'
server_parsers = files('dfstab.c', 'protocol.c')
sources = ['agent.c', 'listeners.c', 'monitor.c', 'nfs_addresses.c', 'output.c', 'probe.c', 'service.c', 'validate.c']

foreach name, row : {
  #              vendor       version  Port_list   web    description
  'apache':     ['SUNW',      '4.1',   '80/tcp',   true,  'Apache HTTP server'],
  'dns':        ['SUNW',      '3.2',   '53/udp',   false, 'Domain name server (BIND)'],
  'mariadb':    ['PARHELION', '1',     '3306/tcp', false, 'MariaDB database server'],
  'nfs':        ['SUNW',      '3.2',   '2049/tcp', false, 'NFS server'],
  'nginx':      ['PARHELION', '1',     '80/tcp',   true,  'Reverse proxy and web server (nginx)'],
  'postgresql': ['PARHELION', '1',     '5432/tcp', false, 'PostgreSQL database server'],
  'samba':      ['PARHELION', '1',     '445/tcp',  false, 'SMB file server (Samba)'],
}
  sources += name + '.c'
  configure_file(input: 'rtr/common.in', output: row[0] + '.' + name, install: true, install_dir: rtreg_dir, configuration: {
    'NAME': name, 'VENDOR': row[0], 'VERSION': row[1], 'PORTS': row[2], 'FAILOVER': row[3] ? 'FALSE' : 'TRUE', 'DESCRIPTION': row[4], 'DIR': dir,
    'HOLDS': name == 'nfs' ? 'only server' : 'nothing',
    'PROPERTIES': fs.read('rtr' / name) + (row[3] ? fs.read('rtr/web') : ''),
  })
  foreach method : ['svc_start', 'svc_stop', 'validate', 'update', 'monitor_start', 'monitor_stop', 'monitor_check', 'probe']
    install_symlink(name + '_' + method, install_dir: dir, pointing_to: 'server_agent')
  endforeach
endforeach
install_symlink('nginx_drain', install_dir: dir, pointing_to: 'server_agent')

servers = static_library('servers', sources, server_parsers, include_directories: [inc, types_inc, public_inc], dependencies: [monitor_dep])
servers_dep = declare_dependency(link_with: servers, include_directories: [inc, types_inc, public_inc], dependencies: [monitor_dep])
executable('server_agent', 'main.c', dependencies: servers_dep, install: true, install_dir: dir)
nfs_steer_program = custom_target('nfs_steer_program.h', input: 'nfs_steer.bpf.c', output: 'nfs_steer_program.h', capture: true,
  command: [files('../../src/network/net/dispatch/compile'), 'nfs_steer_program', bpf_includes, '@INPUT@'])
executable('nfs_steer', 'nfs_steer.c', nfs_steer_program, include_directories: inc, dependencies: [base_dep, net_ip_dep, libbpf],
  install: true, install_dir: dir)
install_data('nfs_kernel', 'nfs_locks', install_dir: dir, install_mode: 'rwxr-xr-x')
