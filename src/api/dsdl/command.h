/* Runs a command line with a time limit.  Also has the clock for such limits. */
#pragma once
#include "base/macros.h"

struct command {
	const char *line;               /* for /bin/sh -c */
	int         timeout_ms;
	int         signal;             /* sent to all its processes after the timeout; only after SIGKILL command_run() waits for the end */
	bool        from_exec;          /* measure the time from the start of the shell, not from the fork */
	int64_t    *ret_took_ms;        /* may be NULL */
	int         output;             /* descriptor for its stdout; 0: inherit ours */
};

/* Runs the command in its own process group, with /dev/null as stdin.  0: it has ended, *ret_status as of wait(2); -ETIMEDOUT: timeout, and the
 * signal was sent; other errors: it could not be run. */
int command_run(const struct command *command, int *ret_status);
/* Is the line only a program with its arguments and redirections, so that "exec" may stand before it? */
bool command_is_one_program(const char *line);
int64_t clock_ms(void);                 /* stands still while the node is parked: base/service_clock.h */
