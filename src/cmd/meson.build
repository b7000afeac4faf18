# name: [kind of its row, the second word of the row]
command_rows = {}
command_files = []
foreach row : fs.read('commands.inc').split('*/')[1].strip().split('\n')
  words = row.replace('(', ' ').replace(',', '').replace(')', ' ').split() + ['']
  command_rows += {words[1]: [words[0], words[2]]}
  if words[0] != 'SHORT' and row.split('"')[1] not in command_files
    command_files += row.split('"')[1]
  endif
endforeach
signame = static_library('signame', 'agents/signame.c', 'agents/pmfadm_options.c', include_directories: inc, dependencies: [base_dep])
signame_dep = declare_dependency(link_with: signame, dependencies: [base_dep])
cluster_dtd = custom_target('cluster_dtd.h', input: meson.project_source_root() / 'packaging/xml/cluster.dtd', output: 'cluster_dtd.h',
  command: [embed_text, 'cluster_dtd', '@INPUT@'], capture: true)
commands_deps = [url_probe_dep, engine_profiles_dep, operation_driver_dep, cfs_ask_dep, fence_dep, mirror_dep, foreign_dep, pacemaker_dep, signame_dep, pmf_wire_dep, scha_static_dep, varlink_dep, cmm_dep, ccr_dep, rgm_dep, ops_dep, hads_dep, mount_dep, pnm_dep, net_ip_dep, dependency('libxml-2.0')]
command_sources = files(command_files, 'commands.c', '../node/clusterd/disk/bundles.c', '../node/clusterd/disk/epoch_file.c')
# The files that commands.inc does not name.
foreach room, names : {
  'agents': ['builder', 'builder_import', 'shell_line', 'template'],
  'cluster': ['cluster_manager', 'cluster_timers', 'measured_delays', 'patience_table'],
  'common': ['by_name', 'cl_print', 'client', 'dialogue', 'edits', 'objects', 'options', 'output', 'print', 'props', 'view'],
  'config': ['apply', 'change', 'config_text', 'converge', 'converge_cluster', 'converge_devices', 'converge_groups', 'converge_operation',
    'converge_wanted', 'export_file', 'history', 'import', 'show_schema', 'submit', 'tables', 'xml_devices',
    'xml_export', 'xml_input', 'xml_tables'],
  'databases': ['database', 'database_backup', 'database_recover', 'database_settings', 'database_tls', 'database_verify', 'moment',
    'database_change', 'database_compare', 'database_connect', 'database_nodes', 'database_tool', 'database_create', 'database_restore',
    'operation', 'upgrade', 'upgrade_check', 'upgrade_status',
    'database_from_backups', 'database_peer', 'database_secret', 'database_slots', 'database_status', 'pooler'],
  'disks': ['automatic_groups', 'device_add', 'device_groups', 'disk_pair', 'disks', 'global_devices'],
  'forecast': ['check_removal', 'check_stop', 'cluster_simulate', 'foretell', 'remove_device', 'simulate', 'site_loss'],
  'groups': ['address_check', 'client_steps', 'clrg_config', 'clrg_explain', 'clrg_switch', 'clrs_accept_loss', 'clrs_change', 'clrs_list', 'filesystem', 'filesystem_space', 'filesystem_tables',
    'node_list', 'removal', 'rgm_blocks', 'rtr_file', 'scrgadm_print', 'resource_tool', 'steps'],
  'hads': ['disk_sets', 'hads_client', 'scconf_hads'],
  'install': ['add_machine', 'cluster_create', 'create_nodes', 'difference', 'firewall', 'firewall_check', 'infrastructure', 'join',
    'machine', 'networks', 'probe', 'remote', 'rollout', 'rotate_key', 'scinstall', 'serve'],
  'jobs': ['job', 'list', 'run'],
  'network': ['cable'],
  'nodes': ['fence_test', 'force_quorum', 'force_remove', 'node_address', 'node_rename', 'quorum_disk', 'quorum_type', 'roll'],
  'services': ['add', 'add_run', 'choice', 'container', 'copy', 'data', 'find', 'health', 'list', 'move', 'order', 'plan', 'plan_program',
    'program', 'recipe', 'set', 'set_run', 'standby', 'sync',
    'tools', 'trial', 'volume'],
  'operations': ['begin', 'commands', 'watch'],
  'setup': ['setup_menus', 'setup_values'],
  'status': ['cl_blocks', 'cluster_check', 'cluster_show', 'cluster_watch', 'overview', 'scconf_print'],
  'timeline': ['availability', 'availability_figures', 'since', 'timeline', 'timeline_interruptions', 'timeline_record', 'timeline_states', 'timeline_story'],
}
  foreach name : names
    command_sources += files(room / name + '.c')
  endforeach
endforeach
commands = static_library('commands', cluster_dtd, command_sources,
  include_directories: inc, dependencies: commands_deps)
commands_dep = declare_dependency(link_with: commands, dependencies: commands_deps)
executable('parhelion', 'main.c', include_directories: inc, dependencies: commands_dep, install: true, install_dir: prefix / 'bin')
foreach name, row : command_rows
  if name in ['ccradm', 'scds_syslog']
    install_symlink(name, install_dir: sc_dir, pointing_to: '../../bin/parhelion')
  else
    install_symlink(name, install_dir: prefix / 'bin', pointing_to: 'parhelion')
  endif
endforeach
configure_file(input: 'mount', output: 'mount', configuration: {'BIN_DIR': prefix / 'bin'}, install: true, install_dir: prefix / 'bin',
  install_mode: 'rwxr-xr-x')
install_data('not_built', install_dir: sc_dir, install_mode: 'rwxr-xr-x')
foreach name : ['claccess', 'clnas', 'clnasdevice', 'clsnmphost', 'clsnmpmib', 'clsnmpuser', 'cltelemetryattribute', 'clzc', 'clzonecluster']
  install_symlink(name, install_dir: prefix / 'bin', pointing_to: '../lib/sc/not_built')
endforeach
# mount(8) looks for its helpers only here.
install_symlink('mount.cfs', install_dir: '/usr/sbin', pointing_to: '../..' + prefix / 'bin/mount')
