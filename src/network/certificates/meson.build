certificate_dep = declare_dependency(dependencies: [base_dep, gnutls],
  link_with: static_library('certificate', 'certificate.c', include_directories: inc, dependencies: [base_dep, gnutls]))

p256_key_deps = [gnutls, dependency('hogweed'), dependency('gmp')]
p256_key_dep = declare_dependency(dependencies: p256_key_deps,
  link_with: static_library('p256_key', 'p256_key.c', include_directories: inc, dependencies: p256_key_deps))
