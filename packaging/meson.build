paths = configuration_data({'SC_DIR': sc_dir, 'BIN_DIR': prefix / 'bin', 'OLD_PREFIX': old_prefix, 'LIB_DIR': prefix / 'lib'})
foreach script : ['apparmor-reload', 'command-links', 'node-boot', 'node-halt', 'node-leave', 'node-service', 'lab-setup', 'report', 'solaris-links', 'zonename']
  configure_file(input: script, output: script, configuration: paths, install: true, install_dir: sc_dir,
    install_mode: 'rwxr-xr-x')
endforeach

# systemd looks for units only here, so this does not depend on the prefix.
foreach unit : ['failfastd', 'pmfd', 'corosync', 'clusterd', 'webd', 'container', 'quorum-server']
  configure_file(input: 'systemd/parhelion-' + unit + '.service.in', output: 'parhelion-' + unit + '.service',
    configuration: paths, install: true, install_dir: get_option('systemd_dir'))
endforeach
install_data('systemd/parhelion.target', install_dir: get_option('systemd_dir'))
install_data('systemd/corosync-on-a-node.conf', install_dir: get_option('systemd_dir') / 'corosync.service.d', rename: 'parhelion.conf')
configure_file(input: 'udev/60-parhelion.rules.in', output: '60-parhelion.rules', configuration: paths, install: true,
  install_dir: get_option('systemd_dir').replace('systemd/system', 'udev/rules.d'))

# The profiles of other programs include these folders.
foreach abstraction, rules : {'nameservice': 'nameservice', 'nameservice-strict': 'nameservice', 'mysql': 'mysql'}
  install_data('apparmor' / rules, install_dir: '/etc/apparmor.d/abstractions' / abstraction + '.d', rename: 'parhelion')
endforeach

install_data('xml/cluster.dtd', install_dir: prefix / 'lib/xml')

# One file for all commands.  bash looks for a file with the name of the command.
completions = prefix / 'share/bash-completion/completions'
install_data('bash-completion', install_dir: completions, rename: 'cluster')
foreach name : ['agentcheck', 'cldevice', 'cldev', 'cldevicegroup', 'cldg', 'clnode', 'cln', 'clquorum', 'clq', 'clreslogicalhostname', 'clresource', 'clresourcegroup', 'clresourcetype',
  'clressharedaddress', 'clrg', 'clrs', 'clrslh', 'clrssa', 'clrt', 'clsetup', 'hactl', 'haget', 'hareg', 'hastat', 'haswitch', 'pnmptor', 'pnmrtop', 'pnmset', 'pnmstat', 'scadmin', 'scconf', 'scdidadm', 'scdpm', 'scdsbuilder', 'scdsconfig', 'scdscreate', 'scgdevs', 'scha_cluster_get', 'scha_control', 'scha_election_get', 'scha_record_set', 'scha_resource_get', 'scha_resource_setstatus',
  'scha_resourcegroup_get', 'scha_resourcetype_get', 'scrgadm', 'scsetup', 'scshutdown', 'scstat', 'scswitch', 'scversions']
  install_symlink(name, install_dir: completions, pointing_to: 'cluster')
endforeach
