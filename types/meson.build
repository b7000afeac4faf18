# Resource types.  RTR files are installed where the registration command looks for them, and methods where the RTR files expect them.
types_inc = include_directories('.')
foreach type, vendor : {'HAStoragePlus': 'SUNW', 'HAStorage': 'SUNW', 'LogicalHostname': 'SUNW', 'SharedAddress': 'SUNW', 'devicegroup': 'DCS', 'filesystem': 'DCS', 'gds': 'SUNW', 'loghost': 'HADS',
                       'health_check': 'PARHELION', 'job': 'PARHELION', 'public_network': 'PARHELION'}
  configure_file(input: type / vendor + '.' + type + '.in', output: vendor + '.' + type,
    configuration: {'TYPES_DIR': types_dir}, install: true, install_dir: rtreg_dir)
  if fs.exists(type / 'meson.build')
    subdir(type)
  endif
endforeach
install_data('postgresql/postgresql-server', install_dir: sc_dir, install_mode: 'rwxr-xr-x')
executable('flush', 'flush.c', include_directories: inc, install: true, install_dir: sc_dir)
install_symlink('flush', install_dir: replicas_dir, pointing_to: '../../../sc/flush')
subdir('databases')
subdir('sample')
subdir('servers')
subdir('hads')
subdir('service')
