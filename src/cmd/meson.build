command_names = ['cldev', 'cldevice', 'cldevicegroup', 'cldg', 'clinfo', 'clinterconnect', 'clintr', 'cln', 'clnode', 'clq', 'clquorum', 'clreslogicalhostname', 'clresource', 'clresourcegroup', 'clresourcetype',
  'clressharedaddress', 'clrg', 'clrs', 'clrslh', 'clrssa', 'clrt', 'clsetup', 'cluster', 'hactl', 'haget', 'halockrun', 'hareg', 'hastat', 'haswitch', 'hatimerun', 'pmfadm', 'pnmptor', 'pnmrtop', 'pnmset', 'pnmstat', 'scadmin', 'scconf', 'scdidadm', 'scdpm', 'scdsbuilder', 'scdsconfig', 'scdscreate', 'scgdevs', 'scha_cluster_get',
  'scha_control', 'scha_resource_get', 'scha_resource_setstatus', 'scha_resourcegroup_get', 'scha_resourcetype_get', 'scinstall', 'scrgadm',
  'scsetup', 'scshutdown', 'scstat', 'scswitch', 'scversions']
signame = static_library('signame', 'agents/signame.c', 'agents/pmfadm_options.c', include_directories: inc, dependencies: [base_dep])
signame_dep = declare_dependency(link_with: signame, dependencies: [base_dep])
cluster_dtd = custom_target('cluster_dtd.h', input: meson.project_source_root() / 'packaging/xml/cluster.dtd', output: 'cluster_dtd.h',
  command: [embed_text, 'cluster_dtd', '@INPUT@'], capture: true)
commands_deps = [cfs_ask_dep, fence_dep, mirror_dep, foreign_dep, pacemaker_dep, signame_dep, pmf_wire_dep, scha_static_dep, varlink_dep, cmm_dep, ccr_dep, rgm_dep, ops_dep, hads_dep, mount_dep, pnm_dep, net_ip_dep, dependency('libxml-2.0')]
subdir('config')
subdir('install')
commands = static_library('commands', cluster_dtd, config_sources, install_sources, 'commands.c', 'agents/halockrun.c', 'agents/hatimerun.c', 'agents/pmfadm.c',
  'common/options.c', 'common/client.c', 'common/print.c',
  'cluster/cluster.c', 'cluster/cluster_change.c', 'cluster/cluster_show.c', 'groups/service.c', 'groups/steps.c', 'groups/filesystem.c', 'cluster/cluster_simulate.c', 'cluster/simulate.c', 'cluster/cluster_timers.c', 'cluster/cluster_watch.c', 'cluster/infrastructure.c', 'cluster/timeline.c', 'cluster/timeline_interruptions.c', 'cluster/timeline_states.c', 'cluster/timeline_story.c',
  'cluster/cl_blocks.c', 'common/cl_print.c', 'cluster/cable.c', 'cluster/check_removal.c', 'cluster/check_stop.c', 'cluster/cluster_check.c', 'cluster/cldevice.c', 'cluster/cldevicegroup.c', 'cluster/device_groups.c', 'cluster/disk_pair.c', 'cluster/clinterconnect.c', 'cluster/clinfo.c', 'cluster/clnode.c', 'cluster/clquorum.c', 'cluster/device_add.c', 'cluster/did_commands.c', 'cluster/disks.c', 'cluster/global_devices.c', 'common/props.c', 'cluster/quorum_type.c', 'common/view.c',
  'groups/clrg.c', 'groups/clrg_explain.c', 'groups/clrg_config.c', 'groups/clrg_switch.c', 'groups/clrs.c', 'groups/clrs_change.c', 'groups/clrs_list.c', 'groups/clrt.c', 'common/edits.c', 'cluster/fence_test.c', 'cluster/force_quorum.c', 'cluster/force_remove.c', '../node/clusterd/epoch_file.c', 'common/objects.c', 'cluster/overview.c', 'groups/removal.c',
  'groups/node_list.c', 'groups/rgm_blocks.c', 'groups/rtr_file.c', 'cluster/scconf.c', 'cluster/scconf_print.c', 'agents/scds_syslog.c', 'agents/scha.c', 'groups/scrgadm.c', 'groups/scrgadm_print.c', 'cluster/scstat.c', 'cluster/scversions.c', 'groups/scswitch.c',
  'agents/builder.c', 'agents/builder_import.c', 'agents/scdsbuilder.c', 'agents/scdsconfig.c', 'agents/scdscreate.c', 'agents/template.c',
  'hads/hactl.c', 'hads/hads_client.c', 'hads/haget.c', 'hads/hareg.c', 'hads/hastat.c', 'hads/haswitch.c', 'hads/scadmin.c', 'hads/scconf_hads.c', 'network/pnm.c', 'cluster/cluster_manager.c',
  'cluster/measured_delays.c',
  'common/dialogue.c', 'setup/setup.c', 'setup/setup_menus.c', 'setup/setup_values.c',
  include_directories: inc, dependencies: commands_deps)
commands_dep = declare_dependency(link_with: commands, dependencies: commands_deps)
executable('parhelion', 'main.c', include_directories: inc, dependencies: commands_dep, install: true, install_dir: prefix / 'bin')
foreach name : command_names
  install_symlink(name, install_dir: prefix / 'bin', pointing_to: 'parhelion')
endforeach
foreach name : ['ccradm', 'scds_syslog']
  install_symlink(name, install_dir: sc_dir, pointing_to: '../../bin/parhelion')
endforeach
configure_file(input: 'mount', output: 'mount', configuration: {'BIN_DIR': prefix / 'bin'}, install: true, install_dir: prefix / 'bin',
  install_mode: 'rwxr-xr-x')
# mount(8) looks for its helpers only here.
install_symlink('mount.cfs', install_dir: '/usr/sbin', pointing_to: '../..' + prefix / 'bin/mount')
