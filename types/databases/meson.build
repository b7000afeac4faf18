dir = types_dir / 'databases'
install_data('database_agent', install_dir: dir, install_mode: 'rwxr-xr-x')
foreach name, row : {
  #                   properties   description
  'oracle':          ['oracle',   'Oracle database'],
  'oracle_server':   ['oracle',   'Oracle database'],
  'oracle_listener': ['listener', 'Oracle listener'],
  'sybase':          ['sybase',   'Sybase ASE database server'],
  'informix':        ['informix', 'Informix database server'],
}
  configure_file(input: 'rtr/common.in', output: 'SUNW.' + name, install: true, install_dir: rtreg_dir, configuration: {
    'NAME': name, 'DESCRIPTION': row[1], 'TYPES_DIR': types_dir,
    'PROPERTIES': fs.read('rtr' / row[0]) + (row[0] in ['oracle', 'sybase'] ? fs.read('rtr/login') : ''),
  })
  install_symlink(name, install_dir: dir, pointing_to: 'database_agent')
endforeach
