#include "observe/events/timer_warning.h"

#include "base/buf.h"
#include "observe/events/status.h"

#define SC "/usr/cluster/lib/sc"

static const struct cause {
	const char *name, *before_node, *after_node, *effect, *remedy;
} causes[] = {
	{ "round_trip", "The round trip from", "to another node reaches",
	  "The ring of corosync may break again and again, or stop.", "Make the interconnect faster" },
	{ "scheduling", "Again and again", "stands still for", "A slightly longer pause ends its lease.",
	  "Find out what holds up that machine" },
	{ "renewal", "Again and again the lease of", "is renewed late, by",
	  "A slightly longer delay ends it.",
	  "Look for lost packets on the interconnect and for pauses of the nodes" },
};

/* advice NULL: no command. */
static const struct problem *problem(const char *level, const char *title, const char *detail,
				     const char *cure, const struct timer_advice *advice)
{
	_cleanup_(strlist_done) struct strlist command = { 0 };
	_cleanup_json_ json_t *json = NULL;

	if (advice) {
		strlist_split(&command, "cluster set -p", " ");
		strlist_take(&command, xasprintf("takeover_time=%lld", (long long)advice->takeover_time_ms));
	}
	if (advice && advice->heartbeat_timeout_ms) {
		strlist_add(&command, "-p");
		strlist_take(&command,
			     xasprintf("heartbeat_timeout=%lld", (long long)advice->heartbeat_timeout_ms));
	}
	json = problem_json(&(struct problem){
		.level = level, .title = title, .detail = detail, .cure = cure, .command = command });
	return problem_read(json);
}

/* A change needs a ring.  Members with a lease get one from longer timers in corosync, which do not affect
 * the lease. */
static char *cure_by_corosync(const struct ring_timers *timers)
{
	return xasprintf(
		"Make the interconnect faster. Or run this on all nodes at the same time: "
		"corosync-cmapctl -s totem.consensus u32 %d; corosync-cmapctl -s totem.token u32 %d. "
		"Then raise takeover_time on one node.",
		(int)timers->consensus_ms, (int)timers->token_ms);
}

#define CHANGE_KEY SC "/ccradm changekey -k cluster.properties.%s -v %d infrastructure"

/* Other nodes would get no lease even with a ring.  A parked node cannot stop in order. */
static char *cure_by_table(const struct timer_advice *advice, bool parked)
{
	int heartbeat_ms = (int)advice->heartbeat_timeout_ms;
	struct buf cure = { 0 };

	buf_puts(&cure, "Make the interconnect faster. Or raise takeover_time on a node that has a majority. "
			"If none has: ");
	buf_puts(&cure,
		 parked ? "touch /etc/cluster/off on each node, and reset it. Then run this on each node: "
			: "run this on each node: " SC "/node-service stop; ");
	buf_printf(&cure, CHANGE_KEY, "takeover_time", (int)advice->takeover_time_ms);
	if (heartbeat_ms)
		buf_printf(&cure, "; " CHANGE_KEY, "transport_heartbeat_timeout", heartbeat_ms);
	buf_puts(&cure, ". Then run " SC "/node-service start on each.");
	return buf_take(&cure);
}

static const struct problem *no_ring(const struct status_reply *status, const struct timer_advice *advice)
{
	const struct node_delays *own = FIND(status->delays, node, status->self) ?: &no_node_delays;
	bool parked = status->parked, acts = status->ready && !parked;
	_cleanup_free_ char *cure = acts ? cure_by_corosync(&advice->no_ring) : cure_by_table(advice, parked);
	_cleanup_free_ char *detail = xasprintf("A round trip takes %d ms, too long for takeover_time %d ms. "
						"Corosync cannot form a ring, %s.",
						(int)own->round_trip_now_ms, (int)status->takeover_time_ms,
						acts	 ? "so no change and no failover goes through"
						: parked ? "and this node is parked: its services stand still"
							 : "so this node cannot become a member");

	return problem("down", "The interconnect is too slow for the timers", detail, cure,
		       acts ? advice : NULL);
}

static const struct problem *too_short(const struct status_reply *status, const struct timer_advice *advice,
				       const struct cause *cause)
{
	int present_ms = (int)status->takeover_time_ms, ms = (int)advice->takeover_time_ms;
	_cleanup_free_ char *title =
		xasprintf("takeover_time %d ms is too short for the measured delays", present_ms);
	_cleanup_free_ char *detail =
		xasprintf("%s %s %s %lld ms. %s", cause->before_node, advice->node, cause->after_node,
			  (long long)advice->delay_ms, cause->effect);
	_cleanup_free_ char *cure =
		xasprintf("%s%s.", cause->remedy, ms > present_ms ? ", or raise takeover_time" : "");

	return problem("risk", title, detail, cure, ms > present_ms ? advice : NULL);
}

const struct problem *timer_warning(const struct status_reply *status)
{
	const struct timer_advice *advice = &status->timer_advice;

	if (advice->has.no_ring)
		return no_ring(status, advice);
	if (!advice->has.enough || advice->enough || !status->ready)
		return NULL;
	for (size_t i = 0; i < ARRAY_SIZE(causes); i++)
		if (streq(advice->cause, causes[i].name))
			return too_short(status, advice, &causes[i]);
	return NULL;
}

char *timer_warning_text(const struct status_reply *status)
{
	_cleanup_shape_ const struct problem *p = timer_warning(status);
	_cleanup_free_ char *command = p ? strlist_join(&p->command, " ") : NULL;

	return p ? xasprintf("%s. %s %s%s%s", p->title, p->detail, p->cure, *command ? " The command: " : "",
			     command)
		 : NULL;
}
