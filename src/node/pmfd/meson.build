# The interface definition is in docs/api only; this makes a C string of it.
pmf_varlink = custom_target('pmf_varlink.h',
  input: meson.project_source_root() / 'docs/api/org.parhelion.Pmf.varlink', output: 'pmf_varlink.h',
  command: [embed_text, 'pmf_varlink', '@INPUT@'], capture: true)

pmf_retry = static_library('pmf_retry', 'retry.c', 'psets.c', include_directories: inc)
pmf_retry_dep = declare_dependency(link_with: pmf_retry, include_directories: inc)

executable('pmfd', 'main.c', 'caller.c', 'cgroup.c', 'covers.c', 'guard.c', 'keep.c', 'last_output.c', 'limit.c', 'parking.c', 'stale_owner.c',
  'freeze.c', 'output_log.c', 'projects.c', 'reapers.c', 'remote.c', 'run.c', 'spawn.c', 'stuck.c', 'super.c', 'tag.c',
  'tag_adopt.c', 'tag_calls.c', 'tag_status.c', 'tag_waiters.c', 'tree.c', pmf_varlink,
  include_directories: [inc, include_directories('..')],
  dependencies: [pmf_retry_dep, pmf_wire_dep, logout_list_dep, varlink_dep, failfast_client_dep, gate_page_dep, mount_dep, node_panic_dep, dependency('threads')],
  link_args: '-Wl,-z,now',    # else each fork would look up the same symbols again
  install: true, install_dir: sc_dir)
install_symlink('rpc.pmfd', install_dir: sc_dir, pointing_to: 'pmfd')
