project('parhelion', 'c',
  version: '0.5.0',
  license: 'Apache-2.0',
  meson_version: '>=1.0',
  default_options: ['warning_level=2', 'buildtype=debugoptimized', 'prefix=/usr/cluster', 'libdir=lib', 'b_ndebug=false'])

cc = meson.get_compiler('c')
fs = import('fs')
prefix = get_option('prefix')

# Clang builds the fuzzers and measures the coverage.
least = {'gcc': '16', 'clang': '22'}.get(cc.get_id(), '')
if least == '' or cc.version().version_compare('<' + least)
  error('Parhelion needs GCC 16 or later, but the compiler is @0@ @1@; name another one in CC, or see docs/systems.md'.format(
    cc.get_id(), cc.version()))
endif

add_project_arguments(
  '-std=gnu23',        # c_std=gnu23 would need meson 1.4
  '-D_GNU_SOURCE',
  '-DPARHELION_PREFIX="' + prefix + '"',
  '-DPARHELION_VERSION="' + meson.project_version() + '"',
  '-Wno-unused-parameter', '-Wno-missing-field-initializers', '-Wno-override-init',
  cc.get_supported_arguments('-Wno-format-truncation', '-Wno-initializer-overrides', '-Wno-gnu-statement-expression'),
  '-Wstrict-prototypes', '-Wmissing-prototypes', '-Wshadow', '-Wwrite-strings', '-Wformat=2', '-Wvla',
  '-fno-common', '-fstack-protector-strong',
  language: 'c')

# The least versions; docs/systems.md lists them.  "make check-oldest" compiles with them.
foreach name, least : {
  'blkid': '2.36', 'cmocka': '1.1.5', 'fuse3': '3.10', 'gmp': '6.2', 'gnutls': '3.7', 'hogweed': '3.7', 'jansson': '2.14', 'libbpf': '1.1',
  'libcpg': '3.1', 'libcurl': '7.74', 'libiscsi': '1.19', 'libmariadb': '3.1', 'libmicrohttpd': '0.9.72', 'libnl-3.0': '3.7', 'libpq': '13', 'libqb': '2.0',
  'libsystemd': '247', 'libuv': '1.40', 'libxml-2.0': '2.9.10', 'mount': '2.36', 'nettle': '3.7', 'zlib': '1.2.11',
}
  dependency(name, version: '>=' + least, method: 'pkg-config')
endforeach
foreach what, condition : {'glibc 2.34': '__GLIBC_PREREQ(2, 34)', 'Linux 5.14': 'LINUX_VERSION_CODE >= KERNEL_VERSION(5, 14, 0)'}
  if not cc.compiles('#include <features.h>\n#include <linux/version.h>\n_Static_assert(@0@, "");'.format(condition), name: what)
    error('Parhelion needs the headers of ' + what + ' or later; build it on a newer system')
  endif
endforeach

uv = dependency('libuv')
jansson = dependency('jansson')
nettle = dependency('nettle')
libcpg = [dependency('libcpg'), dependency('libcorosync_common')]
libcfg = dependency('libcfg')
libcmap = dependency('libcmap')
nl3 = dependency('libnl-3.0')
nl_route = dependency('libnl-route-3.0')
libbpf = dependency('libbpf')
gnutls = dependency('gnutls')
# cmocka 2 deprecates assert_in_range(), but cmocka 1 lacks its successors.
cmocka = declare_dependency(dependencies: dependency('cmocka'), compile_args: '-DCMOCKA_DISABLE_DEPRECATION_WARNINGS')

inc = include_directories('include', 'src')
embed_text = files('src/base/embed-text')
public_inc = include_directories('include')          # for agents
# Clang has no -print-multiarch.
multiarch_dir = '/usr/include/' + run_command(cc.get_id() == 'gcc' ? cc.cmd_array() : 'gcc', '-print-multiarch', check: true).stdout().strip()
bpf_includes = ['-I' + meson.project_source_root() / 'src', '-idirafter', multiarch_dir]
sc_dir = prefix / 'lib/sc'
rtreg_dir = prefix / 'lib/rgm/rtreg'
types_dir = prefix / 'lib/rgm/types'

# The layers: a folder may include only from those before it.  tests/tidy/tidy.py checks that.
layers = [
  'base', 'core/health', 'databases/core', 'compat/known',
  'core/lease', 'core/mesh', 'core/cmm', 'core/ccr', 'core/dev', 'core/rgm', 'core/patience', 'core/migration', 'core/ops',
  'storage/mount', 'storage/devd', 'storage/cfs', 'storage/globald',
  'network/gate', 'network/net', 'network/pnm', 'network/wake', 'network/drain', 'network/certificates',
  'api/hads', 'api/lib', 'api/dsdl', 'api/monitor',
  'compat/foreign', 'compat/pacemaker',
  'observe/availability', 'observe/events', 'observe/web',
  'operations', 'databases/instance', 'databases/backups', 'databases/shell', 'databases/engines',
  'node/fence', 'node/bus', 'node/quorum', 'node/container', 'node/nodecheck', 'node/copies', 'node/files', 'node/footprint', 'node/writes',
  'node/failfastd', 'node/pmfd', 'node/clusterd',
  'cmd',
]
foreach layer : layers
  subdir('src' / layer)
endforeach
foreach dir : ['include', 'types', 'tools/agentcheck', 'tools/lab', 'tools/builder', 'tests', 'bench', 'docs', 'packaging']
  subdir(dir)
endforeach
