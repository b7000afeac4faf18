# Services of the 2.x API that come with the product: hareg -s -r NAME.
dir = prefix / 'lib/hads'
executable('server', 'server.c', 'supplied.c', dependencies: servers_dep, install: true, install_dir: dir)
install_data('give_up', install_dir: dir, install_mode: 'rwxr-xr-x')
foreach service : ['dns', 'nfs', 'nginx', 'postgresql']
  configure_file(input: service + '.conf.in', output: service + '.conf', configuration: {'HADS_DIR': dir}, install: true, install_dir: prefix / 'lib/hads.d')
  foreach method : ['start_net', 'stop_net', 'abort_net', 'fm_check', 'probe']
    install_symlink(service + '_' + method, install_dir: dir, pointing_to: 'server')
  endforeach
endforeach
install_data('oracle', install_dir: dir, install_mode: 'rwxr-xr-x')
configure_file(input: 'oracle.conf.in', output: 'oracle.conf', configuration: {'HADS_DIR': dir}, install: true, install_dir: prefix / 'lib/hads.d')
foreach method : ['start_net', 'stop_net', 'abort_net', 'fm_check', 'watch']
  install_symlink('oracle_' + method, install_dir: dir, pointing_to: 'oracle')
endforeach
