foreign_methods = static_library('foreign_methods', 'methods.c', 'offline.c', 'ocf_agent.c', 'clone_state.c', 'clone_attributes.c',
  include_directories: inc, dependencies: [dsdl_static_dep])

# For commands.  The methods do not load libxml2, because that takes longer than they run.
foreign_deps = [rgm_dep, dependency('libxml-2.0')]
foreign = static_library('foreign', 'ocf_rtr.c', 'rtr_text.c', include_directories: inc, link_with: foreign_methods, dependencies: foreign_deps)
foreign_dep = declare_dependency(link_with: foreign, dependencies: foreign_deps)

dir = types_dir / 'foreign'
executable('ocf', 'ocf_main.c', 'ocf_address.c', 'ocf_probe.c', 'ocf_resource.c', 'clone_instance.c', 'clone_notify.c', 'promoted.c',
  include_directories: inc, link_with: foreign_methods, dependencies: [monitor_dep, net_guard_dep, wake_notify_dep],
  install: true, install_dir: dir)
executable('crm', 'crm_main.c', 'crm_attribute.c', 'crm_status.c', include_directories: inc, link_with: foreign_methods,
  dependencies: [dsdl_static_dep], install: true, install_dir: dir)
# The second line only refuses, so that the status shows the call.
foreach name : ['attrd_updater', 'cibadmin', 'crm_attribute', 'crm_master', 'crm_mon', 'crm_node', 'pacemakerd',
                'crm_failcount', 'crm_resource', 'crm_standby', 'crm_ticket', 'crmadmin', 'stonith_admin']
  install_symlink(name, install_dir: dir / 'pacemaker', pointing_to: '../crm')
endforeach
executable('unit', 'packages.c', 'unit.c', 'unit_daemon.c', 'unit_guard.c', 'unit_health.c', 'unit_main.c', 'unit_monitor.c', 'unit_parking.c',
  include_directories: inc, link_with: foreign_methods,
  dependencies: [monitor_dep, gate_cover_dep, dependency('libsystemd')], install: true, install_dir: dir)
foreach program, own : {'ocf': ['boot', 'launch', 'listen', 'fini', 'promote', 'demote', 'position', 'check_role'],
                        'unit': ['boot', 'fini', 'guard']}
  foreach name : own + ['start', 'stop', 'validate', 'update', 'monitor_start', 'monitor_stop', 'probe']
    install_symlink(program + '_' + name, install_dir: dir, pointing_to: program)
  endforeach
endforeach
