# Checks that are off:
# - easily-swappable-parameters reports every function with two strings or two numbers.
# - reserved-identifier reports _cleanup_ and its relatives.
# - DeprecatedOrUnsafeBufferHandling asks for memcpy_s() and the like, which glibc does not have.
Checks: >
  -*, bugprone-*, clang-analyzer-*,
  -bugprone-easily-swappable-parameters,
  -bugprone-reserved-identifier,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling
WarningsAsErrors: '*'
