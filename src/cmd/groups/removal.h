/* Deletes objects by force, as one change: the others lose their references to them, and the cluster stops them. */
#pragma once
#include "cmd/common/objects.h"

/* These return the exit code. */
int resources_remove_forced(const struct cmdline *line, const struct objects *objects, struct strlist *names);
int groups_remove_forced(const struct cmdline *line, const struct objects *objects, const struct group_config_list *groups);
/* Only adds the steps of such a removal to the batch. */
void removal_collect(const struct cmdline *line, const struct objects *objects, const struct group_config_list *groups,
		     const struct strlist *resources);
