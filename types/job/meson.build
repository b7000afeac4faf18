dir = types_dir / 'job'
executable('job', 'main.c', 'run.c', 'scheduler.c', include_directories: [inc, types_inc, public_inc],
  link_with: [ops, dsdl_static], dependencies: method_dep, install: true, install_dir: dir)
foreach name : ['start', 'stop', 'validate', 'scheduler']
  install_symlink('job_' + name, install_dir: dir, pointing_to: 'job')
endforeach
