scdoc = find_program('scdoc', required: false)
pages = {
  '1': ['clusterlab', 'zonename'],
  '1ha': ['agentcheck'],
  '1m': ['alertd', 'clusterd', 'failfastd', 'halockrun', 'hatimerun', 'mount.cfs', 'old_copies', 'pmfadm', 'pmfd', 'quorumd', 'scqsd', 'webd'],
  '3ha': ['hads', 'scds_calls', 'scds_get_ext_property', 'scds_property_functions', 'scha_election_get'],
  '5': ['HADS.loghost', 'SUNW.HAStorage', 'SUNW.HAStoragePlus', 'SUNW.LogicalHostname', 'SUNW.SharedAddress', 'SUNW.gds',
        'SUNW.apache', 'SUNW.dns', 'SUNW.nfs', 'SUNW.oracle', 'PARHELION.mariadb', 'PARHELION.nginx', 'PARHELION.postgresql',
        'PARHELION.health_check', 'PARHELION.job', 'PARHELION.pooler', 'PARHELION.public_network',
        'PARHELION.mariadb_replica', 'PARHELION.postgresql_replica', 'PARHELION.primary', 'PARHELION.samba', 'data_services'],
  '5cl': ['clconfiguration'],
}
# Types that have no registration file.
pages += {'5': pages['5'] + ['OCF', 'systemd_types']}
# These take tables from the software (manual.c): tags, properties, what a command line may be.
filled = {
  '1m': [],
  '1ha': ['scha_cmds'],
  '3ha': ['scha_calls'],
  '5': ['r_properties', 'rg_properties', 'rt_properties'],
}
other_names = {'didadm': 'scdidadm', 'parhelion': 'cluster', 'rpc.pmfd': 'pmfd', 'scsetup': 'clsetup'}
foreach name, row : command_rows
  if row[0] == 'SHORT'
    other_names += {name: row[1]}
  elif row[0] != 'OWN' and name not in other_names
    section = name.startswith('scha_') or name.startswith('scds') ? '1ha' : '1m'
    filled += {section: filled[section] + [name]}
  endif
endforeach
# The options feed and capture would start Python for each page.
filter = ['sh', '-c', '"$2" <"$0" >"$1"', '@INPUT@', '@OUTPUT@']
if scdoc.found()
  # The prologue tells man that the page may have tables, and groff not to justify the text in them.
  to_roff = ['sh', '-c', '{ cat "$3" && "$2" <"$0"; } >"$1"', '@INPUT@', '@OUTPUT@', scdoc, files('prologue')]
  foreach section, names : pages
    foreach name : names
      page = name + '.' + section
      custom_target(page, input: page + '.scd', output: page, command: to_roff,
        install: true, install_dir: get_option('mandir') / 'man' + section)
    endforeach
  endforeach
  manual = executable('manual', 'manual.c', 'manual_commands.c', include_directories: inc, dependencies: [commands_dep, scha_static_dep, rgm_dep])
  foreach name, page : other_names
    install_symlink(name + '.1m', install_dir: get_option('mandir') / 'man1m', pointing_to: page + '.1m')
  endforeach
  foreach name : ['informix', 'oracle_listener', 'oracle_server', 'sybase']
    install_symlink('SUNW.' + name + '.5', install_dir: get_option('mandir') / 'man5', pointing_to: 'SUNW.oracle.5')
  endforeach
  foreach page, names : {
    'hads': ['ha_open', 'ha_close', 'ha_get_calls'],
    'scds_get_ext_property': ['scds_free_ext_property'],
    'scha_election_get': ['scha_election_free', 'scha_record_set'],
    'scha_calls': ['scha_cluster_get', 'scha_control', 'scha_resource_get', 'scha_resource_setstatus', 'scha_resourcegroup_get', 'scha_resourcetype_get'],
  }
    foreach name : names
      install_symlink(name + '.3ha', install_dir: get_option('mandir') / 'man3ha', pointing_to: page + '.3ha')
    endforeach
  endforeach
  foreach section, names : filled
    foreach name : names
      page = name + '.' + section
      scd = custom_target(page + '.scd', input: page + '.scd', output: page + '.scd', command: [filter, manual])
      custom_target(page, input: scd, output: page, command: to_roff,
        install: true, install_dir: get_option('mandir') / 'man' + section)
    endforeach
  endforeach
endif
