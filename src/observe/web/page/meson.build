page_dir = get_option('prefix') / 'lib' / 'web'
install_data('icon.svg', 'index.html', 'main.js', install_dir: page_dir)
foreach dir : ['core', 'parts', 'style', 'vendor', 'views']
  install_subdir(dir, install_dir: page_dir)
endforeach
