patience = static_library('patience', 'loss.c', 'patience.c', 'pauses.c', 'rule.c', include_directories: inc, dependencies: [rgm_dep])
patience_dep = declare_dependency(link_with: patience, dependencies: [rgm_dep])
