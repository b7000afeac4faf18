/* Starts a program without waiting for the disk that it is on.  Private to src/node/clusterd.
 *
 * uv_spawn() returns when the kernel has opened and read the program, so a slow disk would block the loop.  That holds also for a program
 * that is in memory, whose attributes may not be.  Therefore the child lets its parent go on before it executes the program. */
#pragma once
#include <uv.h>

#define LAUNCH_FAILED 127               /* exit code when the program cannot be executed; its output says why */

/* As uv_spawn().  options.file: an absolute path.  stderr of the program goes to its stdout, because its text must never get into the log of
 * clusterd unfiltered. */
int launch(uv_loop_t *loop, uv_process_t *process, const uv_process_options_t *options);

/* Launches argv[0] without real-time priority.  The program writes to the pipe `output`, which the caller must read.
 * on_end runs once, and must close `process`.  If the launch fails, on_end runs at once, with LAUNCH_FAILED. */
void launch_with_output(uv_loop_t *loop, uv_process_t *process, uv_pipe_t *output, char **argv, uv_exit_cb on_end);
