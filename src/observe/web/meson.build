logout_list_dep = declare_dependency(dependencies: base_dep,
  link_with: static_library('logout_list', 'logout_list.c', include_directories: inc, dependencies: base_dep))
web_sources = files('channel.c', 'host.c', 'rate.c', 'routes.c')
web_dep = declare_dependency(dependencies: line_stream_dep, link_with: static_library('web', web_sources, dependencies: line_stream_dep))

web_sessions = files('root/sessions.c', 'root/token.c')
manager_varlink = custom_target('manager_varlink.h', output: 'manager_varlink.h', capture: true,
  input: meson.project_source_root() / 'docs/api/org.parhelion.Manager.varlink',
  command: [embed_text, 'manager_varlink', '@INPUT@'])
executable('webd', 'root/broker.c', 'root/certificate.c', 'root/jobs.c', 'root/logouts.c', 'root/main.c', 'root/server.c', 'root/site.c', web_sessions, manager_varlink,
  dependencies: [web_dep, varlink_dep, ccr_dep, pmf_wire_dep, logout_list_dep, p256_key_dep, certificate_dep], install: true, install_dir: sc_dir)

web_http_sources = files('http/sse.c', 'http/gzip.c', 'http/files.c', 'http/http.c', 'http/openapi.c', 'http/request.c', 'http/response.c',
  'http/state_text.c')
web_http_deps = [web_dep, ops_dep, dependency('libmicrohttpd'), dependency('zlib')]
web_http_dep = declare_dependency(dependencies: web_http_deps, link_with: static_library('web_http', web_http_sources, dependencies: web_http_deps))
executable('webd-http', 'http/availability_poll.c', 'http/last_state.c', 'http/main.c', dependencies: [web_http_dep, mirror_dep], install: true, install_dir: sc_dir)

pam_args = []
if not cc.has_header('security/pam_appl.h')
  run_command(meson.project_source_root() / 'packaging/unpack-headers', 'libpam0g-dev', meson.project_build_root() / 'pam', check: true)
  pam_args = ['-isystem', meson.project_build_root() / 'pam/usr/include']
endif
executable('webd-job', 'job/account.c', 'job/builder.c', 'job/calls.c', 'job/commands.c', 'job/main.c', 'job/node.c', 'job/output.c',
  'job/input.c', 'job/logout.c', 'job/peers.c', 'job/root_commands.c',
  dependencies: [web_dep, events_dep, varlink_dep, ccr_dep, pmf_wire_dep, logout_list_dep, dependency('zlib')], c_args: pam_args, link_args: '-l:libpam.so.0',
  install: true, install_dir: sc_dir)

subdir('page')
