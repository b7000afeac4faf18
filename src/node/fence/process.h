/* Runs a fence agent once, and waits for it. */
#pragma once
#include "base/buf.h"

struct process_result {
	int code; /* its exit code; negative: it could not start, was killed or took too long */
	bool timed_out;
	struct buf out, all; /* its standard output; both outputs in the order of their arrival */
};

/* input: its standard input.  At the time-out it is killed with all processes of its group. */
struct process_result process_run(const char *path, const char *input, unsigned timeout_s);
void process_result_done(struct process_result *result);
/* Kills the agent that runs, if there is one.  For signal handlers. */
void process_abort(void);
