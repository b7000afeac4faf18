/* What is wrong with the cluster, and what to do about it: the list at the top of the page and of the terminal overview.  Pure.
 * A cause gives one problem.  Its consequences, such as the links of a dead node, give none. */
#pragma once
#include "base/shapes/events.h"

/* An array of struct problem, by level; caller decrefs.  explain: {GROUP: reply of Explain}; without it (NULL), every member in a Nodelist counts
 * as able to take the group. */
json_t *problems_find(const struct status_reply *status, const json_t *explain);
/* The one problem of a node whose state is not current.  status is empty if its clusterd does not answer. */
json_t *problems_of_outsider(const struct status_reply *status, const char *why);
