executable('rtrdump', 'rtrdump.c', include_directories: inc, dependencies: [rgm_dep, foreign_dep], install: true, install_dir: sc_dir)
configure_file(input: 'agentcheck', output: 'agentcheck', configuration: {'PREFIX': prefix}, install: true, install_dir: prefix / 'bin',
  install_mode: 'rwxr-xr-x')
# The simulated clusterd comes from the conformance tests.
install_data('sandbox.py', 'lint.py', 'checks.py', 'report.py', meson.project_source_root() / 'tests/conformance/clusterd_double.py',
  install_dir: prefix / 'lib/agentcheck')
