# Templates of Agent Builder.  src/cmd/agents/builder.c finds them in PREFIX/lib/builder.
foreach dir : ['c', 'ksh', 'common']
  install_subdir(dir, install_dir: get_option('prefix') / 'lib' / 'builder')
endforeach
