/* How methods reach the keeper of their node: one request and one answer, as JSON, on a socket for root. */
#pragma once
#include "base/err.h"
#include "base/json.h"

char *control_dir(const char *role); /* caller frees */

/* what: "ping", "position", "promote", "demote", "recopy" or "stop".  The keeper answers within timeout_s.
 * -ECONNREFUSED: none runs.  -EIO: it has refused.  *ret_text (may be NULL): its answer; caller frees. */
int control_ask(const char *role, const char *what, int64_t timeout_s, char **ret_text, struct err *err);

/* The keeper and all its children hold this lock.  Returns its descriptor; -EWOULDBLOCK: it is taken. */
int control_lock(const char *role, bool wait, struct err *err);
int control_listen(const char *role, struct err *err);
/* For a keeper that is killed, and may not end soon.  Requests, also those that wait, then find none. */
void control_unlink(const char *role);

struct control_request {
	int fd;
	char what[16];
	int64_t end_ms; /* CLOCK_MONOTONIC */
};
bool control_accept(int listener, struct control_request *ret);
void control_answer(struct control_request *request, bool ok, const char *text);
