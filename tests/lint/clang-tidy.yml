# Checks that are off:
# - easily-swappable-parameters reports every function with two strings or two numbers.
# - reserved-identifier reports _cleanup_ and its relatives.
# - assignment-in-if-condition, inc-dec-in-conditions, casting-through-void and
#   multi-level-implicit-pointer-conversion report idioms of C, such as free() of a char **.
# - unchecked-string-to-number-conversion reports every sscanf() of a number.
# - ArrayBound concludes from the test in nodeset_has() that a node id may be above 64.
# - EnumCastOutOfRange reports sets of flags.
# - DeprecatedOrUnsafeBufferHandling asks for memcpy_s() and the like, which glibc does not have.
# - InvalidPtr assumes that getenv() reuses a buffer; in glibc it does not.
# - VAList does not know the va_start() of C23.
# - Chroot does not know that chdir() may come first.
# - StdCLibraryFunctions reports each call that may get the descriptor -1, and then fails with EBADF.
Checks: >
  -*, bugprone-*, clang-analyzer-*,
  -bugprone-easily-swappable-parameters,
  -bugprone-reserved-identifier,
  -bugprone-assignment-in-if-condition,
  -bugprone-inc-dec-in-conditions,
  -bugprone-casting-through-void,
  -bugprone-multi-level-implicit-pointer-conversion,
  -bugprone-unchecked-string-to-number-conversion,
  -clang-analyzer-optin.core.EnumCastOutOfRange,
  -clang-analyzer-security.ArrayBound,
  -clang-analyzer-security.cert.env.InvalidPtr,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling,
  -clang-analyzer-security.VAList,
  -clang-analyzer-unix.Chroot,
  -clang-analyzer-unix.StdCLibraryFunctions
WarningsAsErrors: '*'
# A new header is checked as a file of its own.
HeaderFilterRegex: ''
