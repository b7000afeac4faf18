# It reads only the source, so a build with sanitizers would repeat the same work.
if not has_sanitizers
  test('tidy', find_program('python3'), args: [files('tidy.py'), meson.project_source_root(), meson.project_build_root()], timeout: 240, suite: 'source')
endif
