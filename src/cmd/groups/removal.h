/* Deletes objects by force: first removes everything that prevents it. */
#pragma once
#include "cmd/common/objects.h"

/* Removes the resources from the dependencies of others, disables and deletes them, dependents first.  Stops at the first failure and returns its
 * exit code. */
int resources_remove_forced(const struct cmdline *line, const struct objects *objects, struct strlist *names);
/* The same for a group: removes it from dependencies and affinities of others, deletes its resources, then the group. */
int group_remove_forced(const struct cmdline *line, const struct objects *objects, const struct group_config *group);
/* Goes on with the next group after a failure. */
int groups_remove_forced(const struct cmdline *line, const struct objects *objects, const struct group_config_list *groups);
