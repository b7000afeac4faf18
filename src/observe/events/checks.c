#include "observe/events/checks.h"

#include "base/buf.h"
#include "observe/events/status.h"
#include "observe/events/takeover.h"

#define NOT_GUARANTEED \
	"If its kernel hangs and goes on, it may write to shared data after another node has taken over."

/* Takes title and cure. */
static void add(json_t *found, const struct node_status *node, char *title, const char *detail, char *cure)
{
	ju_push(found, finding_json(&(struct finding){
			       .node = node->name, .title = title, .detail = detail, .cure = cure }));
	free(title);
	free(cure);
}

/* The time-out has to fit between the two deadlines, with a second for the margins of
 * src/node/failfastd/feeding.h, and one per cent for the drift of the clocks. */
static int64_t needed_heartbeat_ms(const struct status_reply *status, int64_t watchdog_s)
{
	return status->takeover_time_ms + (watchdog_s + 1) * 1010;
}

static void check_watchdog(json_t *found, const struct status_reply *status, const struct node_status *node)
{
	int64_t watchdog_s = node->watchdog_s, needed_ms = needed_heartbeat_ms(status, watchdog_s);
	const char *name = node->name;

	if (!node->has.watchdog_s)
		add(found, node, xasprintf("The watchdog of %s was not checked", name),
		    "The node does not answer, or runs an older release.",
		    xasprintf("Start or upgrade %s.", name));
	else if (watchdog_s == 0)
		add(found, node, xasprintf("%s has no watchdog", name), NOT_GUARANTEED,
		    xasprintf("Give %s a /dev/watchdog and boot it; if it has one, see the log of failfastd. "
			      "Disks with reservations, and fencing_policy=required, need no watchdog.",
			      name));
	else if (status->heartbeat_timeout_ms < needed_ms)
		add(found, node,
		    xasprintf("The watchdog of %s needs %lld s, too long for heartbeat_timeout", name,
			      (long long)watchdog_s),
		    NOT_GUARANTEED,
		    xasprintf("Run cluster set -p heartbeat_timeout=%lld, or shorten the time-out of the "
			      "watchdog.",
			      (long long)needed_ms));
}

/* Only the node that gave the status knows this. */
static void check_parking(json_t *found, const struct status_reply *status)
{
	const struct node_status *self = status_machine(status, status->self);
	_cleanup_free_ char *why = takeover_why_unparkable(status);

	if (self->json && why)
		add(found, self, xasprintf("%s cannot park", self->name), why,
		    xasprintf("Remove the cause. If this finding stays, boot %s.", self->name));
}

json_t *checks_find(const struct status_reply *status)
{
	json_t *found = json_array();

	if (status->nodes.n < 2)
		return found; /* no other node can take over */
	FOR_ALL(node, status->nodes)
		if (!status->fencing_required)
			check_watchdog(found, status, node);
	check_parking(found, status);
	return found;
}
