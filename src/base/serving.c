#include "base/serving.h"

#include "base/macros.h"
#include "base/shapes/cluster.h"

const char *const serving_names[SERVING_COUNT] = {
	[SERVING_NO] = "no",
	[SERVING_YES] = "yes",
	[SERVING_UNKNOWN] = "unknown",
};

bool state_is_online(const char *state)
{
	return streq(state, "ONLINE") || streq(state, "ONLINE_NOT_MONITORED") ||
	       streq(state, "MONITOR_FAILED");
}

enum serving serving_of(const char *state, const char *status)
{
	if (!state_is_online(state) || streq(status, "FAULTED"))
		return SERVING_NO;
	return streq(state, "ONLINE") && !streq(status, "UNKNOWN") ? SERVING_YES : SERVING_UNKNOWN;
}

const char *group_state_keyword(const struct group_on_node *on)
{
	return on->faulted ? "ONLINE_FAULTED" : on->state;
}
