/* Sends a change of the configuration that is made as a whole or not at all: the request config_change. */
#pragma once
#include "base/shapes/commands.h"
#include "cmd/common/client.h"

#define OPT_SHOW_ONLY '5' /* --dry-run, for a change whose effects are not simulated */

/* tables: {TABLE: data, or null}.  Starts the groups that are new, or with may_stop also those that become
 * managed.  Caller decrefs. */
json_t *change_of_tables(const json_t *tables, const json_t *bases, const json_t *present, bool may_stop);
/* What the change would do, worked out here and without Validate.  The caller calls shape_free().  NULL after
 * an error message, and *ret_code says why. */
const struct change_plan *change_plan(const struct cmdline *line, const json_t *request, int *ret_code);

struct submission {
	json_t *request;
	const struct requests *steps; /* their descriptions; NULL: the request has none */
	struct strlist refused; /* set: the tables that were refused, or whose groups have not started */
	bool changed;		/* set: the change is made, even if a start has failed */
	const char *outcome;	/* set after a failure: a sentence on what is left of the change */
};
/* Reports each failure, and returns the exit code of the first.  The caller releases `refused`. */
int change_submit(const struct cmdline *line, struct submission *s);
json_t *change_of_batch(const struct batch *batch); /* caller decrefs */
/* The same for the open batch of the line, which is closed.  With OPT_SHOW_ONLY it only checks. */
int change_submit_batch(const struct cmdline *line);
/* The same, unless code, that of collecting the steps, is a failure: then the batch is dropped. */
int change_end(const struct cmdline *line, int code);
