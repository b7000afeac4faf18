mesh = static_library('mesh', 'choice.c', 'hearing.c', 'mesh.c', include_directories: inc, dependencies: [base_dep, lease_dep])
mesh_dep = declare_dependency(link_with: mesh, dependencies: [base_dep, lease_dep])
