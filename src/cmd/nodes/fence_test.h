/* Tests whether the fence agents of a node are installed and answer.  No node is switched off. */
#pragma once
#include "cmd/common/view.h"

/* Asks the agent of each fencing level for the power state, from this machine, and prints the answers and errors.  Returns EXIT_OK, or the exit code
 * of the first failure; also fails if the node has no agent. */
int fence_test(const struct cmdline *line, const struct view *view, const char *node);
/* Before the properties are set: refuses a parameter that its agent does not have, and a password file that cannot be read. */
int fence_test_settings(const struct cmdline *line, const struct view *view, const char *node, const json_t *props);
