# A server for practice, and two agents for it.  docs/agents.md explains them.  The installation does not register these types.
dir = types_dir / 'sample'
executable('glyphd', 'glyphd.c', install: true, install_dir: dir)
install_data('glyphd.cfg', install_dir: dir)
install_data('dsdl/glyph.c', 'dsdl/SAMPLE.glyph', install_dir: dir / 'dsdl')
install_data('rmapi/SAMPLE.glyphsh', install_dir: dir / 'rmapi')
install_data('rmapi/glyphsh', install_dir: dir / 'rmapi', install_mode: 'rwxr-xr-x')
# Built only to check for compiler warnings.  Readers of the guide build it themselves.
executable('glyph', 'dsdl/glyph.c', include_directories: inc, link_with: [libdsdev, libscha])

# Two complete agents for well-known servers, installed as sources.  Each has its own Makefile and README.
bind_programs = ['bind_svc_start', 'bind_svc_stop', 'bind_validate', 'bind_update', 'bind_monitor_start', 'bind_monitor_stop',
                 'bind_monitor_check', 'bind_probe', 'bind_action']
foreach name : bind_programs
  install_data('bind' / name, install_dir: dir / 'bind', install_mode: 'rwxr-xr-x')
endforeach
install_data('bind/bind_common', 'bind/SAMPLE.bind', 'bind/Makefile', 'bind/README.md', install_dir: dir / 'bind')
postgresql_sources = []
foreach name : ['main', 'agent', 'server', 'monitor', 'validate']
  postgresql_sources += 'postgresql' / name + '.c'
endforeach
install_data(postgresql_sources, 'postgresql/agent.h', 'postgresql/SAMPLE.postgresql', 'postgresql/Makefile', 'postgresql/README.md',
             install_dir: dir / 'postgresql')
executable('sample-postgresql', postgresql_sources, include_directories: inc, link_with: libscha)

# The sample of the API guide for the 2.x API.
foreach name : ['start_net', 'stop_net', 'fm_start', 'fm_stop', 'fmprobe']
  install_data('hainnamed/hainnamed_' + name, install_dir: dir / 'hainnamed', install_mode: 'rwxr-xr-x')
endforeach
install_data('hainnamed/hainnamed_common', 'hainnamed/README.md', install_dir: dir / 'hainnamed')

# A replicated counter, for elections and records.
install_data('ticket/ticket', install_dir: dir / 'ticket', install_mode: 'rwxr-xr-x')
install_data('ticket/SAMPLE.ticket', 'ticket/SAMPLE.ticket_primary', install_dir: dir / 'ticket')
foreach name : ['start', 'stop', 'replicate', 'position', 'promote', 'demote']
  install_symlink('ticket_' + name, install_dir: dir / 'ticket', pointing_to: 'ticket')
endforeach
