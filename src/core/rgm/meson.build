rgm = static_library('rgm', 'rtr.c', 'rtr_lex.c', 'rtr_prop.c', 'rt.c', 'props.c', 'message.c', 'model.c', 'apply.c', 'decide.c', 'list.c', 'method_exec.c', 'method_order.c', 'deps.c', 'graph.c', 'modes.c', 'boot.c', 'check.c', 'containers.c', 'links.c', 'load.c', 'placement.c', 'simulate.c', 'snapshot.c', 'explain.c', 'stuck.c', 'services.c', 'last_wishes.c', 'scalable.c', 'filesystems.c', 'data.c',
  include_directories: inc, dependencies: [base_dep, cmm_dep, ccr_dep, dev_dep])
rgm_dep = declare_dependency(link_with: rgm, dependencies: [base_dep, cmm_dep, ccr_dep, dev_dep])
