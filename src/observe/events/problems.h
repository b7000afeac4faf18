/* What is wrong with the cluster, and what to do about it: the list at the top of the page and of the terminal overview.  Pure.
 *
 *   [{"level","title","detail","cure", "output"?, "command"?:[argv], "node"?, "group"?, "groups"?}]
 *
 * level   "down": a service does not run, and a person is needed.  "risk": the next fault would cost more than it should.
 *         "motion": the cluster is handling it.  The list is in this order.
 * title   the answer in a few words.  detail, cure: whole sentences.  output: the words of the application or the device.
 * command the last step of the cure, if that is a cluster command.
 * groups  all groups of the title, if there are several.
 * A cause gives one problem.  Its consequences, such as the links of a dead node, give none. */
#pragma once
#include <jansson.h>

/* status: the reply of Status.  explain: {GROUP: reply of Explain}; without it (NULL), every member in a Nodelist counts as able to take the
 * group.  Caller decrefs. */
json_t *problems_find(const json_t *status, const json_t *explain);
/* The one problem of a node that is not a member.  status NULL: its clusterd does not answer. */
json_t *problems_of_outsider(const json_t *status, const char *why);
