page_dir = get_option('prefix') / 'lib' / 'web'
install_data('icon.svg', 'index.html', install_dir: page_dir)
# esbuild writes no list of dependencies, and needs only milliseconds.  So it runs in each build.
custom_target('page', input: ['main.js', 'main.css'], output: ['main.js', 'main.css'], build_always_stale: true, install: true, install_dir: page_dir,
  command: [find_program('esbuild'), '@INPUT@', '--bundle', '--format=esm', '--charset=utf8', '--log-level=warning', '--outdir=@OUTDIR@'])
