known = static_library('known', 'directives.c', 'neighbours.c', 'nfs.c', 'twins.c', include_directories: inc, dependencies: base_dep, pic: true)
known_dep = declare_dependency(link_with: known, dependencies: base_dep)
