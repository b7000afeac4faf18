/* Does a resource serve its clients on a node?  The one answer for problems, metrics and health checks. Pure.
 */
#pragma once

enum serving { SERVING_NO, SERVING_YES, SERVING_UNKNOWN, SERVING_COUNT };
extern const char *const serving_names[SERVING_COUNT];

/* Does a resource in this state run, with or without its fault monitor? */
bool state_is_online(const char *state);
/* state, status: the keywords of the RMAPI. */
enum serving serving_of(const char *state, const char *status);

struct group_on_node;
/* The state of a group as the RMAPI and Sun's commands show it. */
const char *group_state_keyword(const struct group_on_node *on);
