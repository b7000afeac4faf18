container_varlink = custom_target('container_varlink.h',
  input: meson.project_source_root() / 'docs/api/org.parhelion.Container.varlink', output: 'container_varlink.h',
  command: [embed_text, 'container_varlink', '@INPUT@'], capture: true)
executable('sc_zonesd', 'sc_zonesd.c', 'inspect.c', 'relay.c', container_varlink, include_directories: inc,
  dependencies: [varlink_dep, line_stream_dep, gate_cover_dep, net_guard_dep], install: true, install_dir: sc_dir)
executable('sc_ng_zones', 'sc_ng_zones.c', include_directories: inc, dependencies: [varlink_dep], install: true, install_dir: sc_dir)
