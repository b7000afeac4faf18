/* What a fence agent prints for the action "metadata": its actions and parameters. */
#pragma once
#include "base/buf.h"
#include "base/json.h"

struct metadata {
	struct strlist actions;
	struct strlist parameters; /* empty: it declares none, so any may be right */
	struct strlist required;   /* each: the names of one parameter without a default, as "ip ipaddr" */
	bool unfences;		   /* it cuts the node off its storage, and "on" has to undo that */
};

/* Takes what it can from any text: the agent of an administrator may print little. */
void metadata_read(const char *text, struct metadata *ret);
void metadata_done(struct metadata *metadata);
/* As the agents do, this makes no difference between - and _. */
bool metadata_declares(const struct metadata *metadata, const char *parameter);
/* Appends the required parameters that the object lacks. */
void metadata_missing(const struct metadata *metadata, const json_t *params, struct strlist *ret);
