#include "node/clusterd/jobs/launch.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "base/macros.h"

#define SELF   "/proc/self/exe"
#define BECOME "--become"

int launch(uv_loop_t *loop, uv_process_t *process, const uv_process_options_t *options)
{
	uv_process_options_t own = *options;
	_cleanup_free_ char **argv = NULL;
	size_t n = 0;

	while (options->args[n])
		n++;
	argv = xcalloc(n + 4, sizeof *argv);
	argv[0] = (char *)"clusterd";
	argv[1] = (char *)BECOME;
	argv[2] = (char *)(uintptr_t)options->file;
	memcpy(argv + 3, options->args, n * sizeof *argv);
	own.file = SELF;
	own.args = argv;
	return uv_spawn(loop, process, &own);
}

void launch_become(int argc, char **argv)
{
	if (argc < 4 || !streq(argv[1], BECOME))
		return;
	(void)dup2(STDOUT_FILENO, STDERR_FILENO);       /* fails only if the program has no output at all */
	(void)execv(argv[2], argv + 3);
	fprintf(stderr, "cannot run %s: %s\n", argv[2], strerror(errno));
	_exit(LAUNCH_FAILED);
}
