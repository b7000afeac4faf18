#include "observe/events/patience_text.h"

#include "base/buf.h"
#include "core/cmm/timers.h"

bool patience_delays(const struct status_reply *status, const struct node_status *node)
{
	return node->patience.ms > status->takeover_time_ms;
}

char *patience_reason(const struct node_patience *patience)
{
	static const struct {
		const char *cause, *before_group, *after_group;
	} rows[] = {
		{ "start", "a takeover would cost a start of ", "" },
		{ "sessions", "a takeover would break the sessions of ", ", and these machines pause" },
		{ "deadline", "", " would wait for heartbeat_timeout anyway" },
		{ "holds_up", "its silence holds up ", " on other nodes" },
		{ "limit", "that is the Max_patience of ", "" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (streq(patience->cause, rows[i].cause))
			return xasprintf("%s%s%s", rows[i].before_group, patience->group,
					 rows[i].after_group);
	if (streq(patience->cause, "reboot"))
		return xstrdup("a false alarm would cost a reboot");
	return xstrdup(patience->ms ? "no group would move, and these machines pause"
				    : "no group would move");
}

char *patience_advice(const struct status_reply *status)
{
	if (status->patience.max_ms || status->nodes.n < 2 || !status->ready)
		return NULL;
	return xasprintf(
		"A node that pauses for %g s loses its groups. To wait as long as their takeover would "
		"cost: cluster set -p max_patience=%u",
		(double)status->takeover_time_ms / 1000, MAX_PATIENCE_DEFAULT_MS);
}
