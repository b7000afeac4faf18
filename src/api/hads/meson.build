hads = static_library('hads_model', 'hads.c', include_directories: inc, dependencies: [base_dep], pic: true)
hads_dep = declare_dependency(link_with: hads, dependencies: [base_dep])
