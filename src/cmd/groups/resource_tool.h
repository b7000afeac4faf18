/* The request resource_tool. */
#pragma once
#include "cmd/common/client.h"

struct tool_call {
	const char *resource, *tool, *input; /* input: may be NULL */
	const struct strlist *nodes;
	const char *what; /* for the message of a refusal */
};
/* The tool gets the time that the command has left.  EXIT_OK, or the exit code after an error message.  The
 * reply has a result for each of the nodes that is a member. */
int resource_tool_run(const struct cmdline *line, const struct tool_call *call,
		      const struct request_reply **ret);

/* Its output as one line.  result: may be NULL.  Caller frees. */
char *tool_result_text(const struct tool_result *result);

/* The argument of --lines.  EXIT_OK, or the exit code after an error message. */
int log_lines_wanted(const struct cmdline *line, int *ret);
