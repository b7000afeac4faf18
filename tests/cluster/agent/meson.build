# Built here for the sake of warnings: test_dsdl.py builds it as the documents say.
executable('echo_agent', 'echo.c', include_directories: inc, link_with: [libdsdev, libscha])
executable('calls_agent', 'calls.c', include_directories: inc, link_with: [libdsdev, libscha])
