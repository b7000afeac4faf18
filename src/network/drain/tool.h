/* The drain tool of a resource type: a program that lets the server finish its requests.  README.md has the
 * protocol. */
#pragma once
#include <sys/types.h>

#include "base/shapes/daemons.h"

struct tool {
	const struct drain_tool *order;
	pid_t pid;	   /* 0: it does not run */
	int input, output; /* pipes; -1: closed */
	bool has_failed;   /* or the type has no tool */
};

void tool_start(struct tool *tool, const struct drain_tool *order);
void tool_await_prepared(struct tool *tool, int64_t end_ms);
void tool_begin(struct tool *tool); /* lets the tool end the requests; a second call does nothing */
bool tool_runs(struct tool *tool);
void tool_kill(struct tool *tool);
