#include "observe/events/checks.h"

#include "base/buf.h"
#include "observe/events/status.h"
#include "observe/events/takeover.h"

#define NOT_GUARANTEED \
	"If its kernel hangs and goes on, it may write to shared data after another node has taken over."

/* Takes title and cure. */
static void add(json_t *found, const json_t *node, char *title, const char *detail, char *cure)
{
	ju_push(found, ju_pack("{ss,ss,ss,ss}", "node", name_of(node), "title", title, "detail", detail,
			       "cure", cure));
	free(title);
	free(cure);
}

/* The time-out has to fit between the two deadlines, with a second for the margins of
 * src/node/failfastd/feeding.h, and one per cent for the drift of the clocks. */
static int64_t needed_heartbeat_ms(const json_t *status, int64_t watchdog_s)
{
	return ju_int(status, "takeover_time_ms", 0) + (watchdog_s + 1) * 1010;
}

static void check_watchdog(json_t *found, const json_t *status, const json_t *node)
{
	int64_t watchdog_s = ju_int(node, "watchdog_s", -1),
		needed_ms = needed_heartbeat_ms(status, watchdog_s);
	const char *name = name_of(node);

	if (watchdog_s < 0)
		add(found, node, xasprintf("The watchdog of %s was not checked", name),
		    "The node does not answer, or runs an older release.",
		    xasprintf("Start or upgrade %s.", name));
	else if (watchdog_s == 0)
		add(found, node, xasprintf("%s has no watchdog", name), NOT_GUARANTEED,
		    xasprintf("Give %s a /dev/watchdog and boot it; if it has one, see the log of failfastd. "
			      "Disks with reservations, and fencing_policy=required, need no watchdog.",
			      name));
	else if (ju_int(status, "heartbeat_timeout_ms", 0) < needed_ms)
		add(found, node,
		    xasprintf("The watchdog of %s needs %lld s, too long for heartbeat_timeout", name,
			      (long long)watchdog_s),
		    NOT_GUARANTEED,
		    xasprintf("Run cluster set -p heartbeat_timeout=%lld, or shorten the time-out of the "
			      "watchdog.",
			      (long long)needed_ms));
}

/* Only the node that gave the status knows this. */
static void check_parking(json_t *found, const json_t *status)
{
	const json_t *self = status_machine(status, ju_str(status, "self", ""));
	_cleanup_free_ char *why = takeover_why_unparkable(status);

	if (self && why)
		add(found, self, xasprintf("%s cannot park", name_of(self)), why,
		    xasprintf("Remove the cause. If this finding stays, boot %s.", name_of(self)));
}

json_t *checks_find(const json_t *status)
{
	json_t *found = json_array();
	const json_t *node;

	if (json_array_size(ju_arr(status, "nodes")) < 2)
		return found; /* no other node can take over */
	FOR_EACH_IN(node, status, "nodes")
		if (!ju_bool(status, "fencing_required", false))
			check_watchdog(found, status, node);
	check_parking(found, status);
	return found;
}
