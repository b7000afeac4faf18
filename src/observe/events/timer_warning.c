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

/* "takeover_time=700" */
static json_t *setting(const json_t *advice, const char *name)
{
	_cleanup_free_ char *key = xasprintf("%s_ms", name);
	_cleanup_free_ char *text = xasprintf("%s=%lld", name, (long long)ju_int(advice, key, 0));

	return ju_string(text);
}

/* advice NULL: no command. */
static json_t *problem(const char *level, const char *title, const char *detail, const char *cure,
		       const json_t *advice)
{
	json_t *command =
		advice ? ju_pack("[ssso]", "cluster", "set", "-p", setting(advice, "takeover_time")) : NULL;

	if (ju_int(advice, "heartbeat_timeout_ms", 0)) {
		ju_push(command, ju_string("-p"));
		ju_push(command, setting(advice, "heartbeat_timeout"));
	}
	return ju_pack("{ss, ss, ss, ss, so*}", "level", level, "title", title, "detail", detail, "cure",
		       cure, "command", command);
}

/* A change needs a ring.  Members with a lease get one from longer timers in corosync, which do not affect
 * the lease. */
static char *cure_by_corosync(const json_t *timers)
{
	return xasprintf(
		"Make the interconnect faster. Or run this on all nodes at the same time: "
		"corosync-cmapctl -s totem.consensus u32 %d; corosync-cmapctl -s totem.token u32 %d. "
		"Then raise takeover_time on one node.",
		(int)ju_int(timers, "consensus_ms", 0), (int)ju_int(timers, "token_ms", 0));
}

#define CHANGE_KEY SC "/ccradm changekey -k cluster.properties.%s -v %d infrastructure"

/* Other nodes would get no lease even with a ring.  A parked node cannot stop in order. */
static char *cure_by_table(const json_t *advice, bool parked)
{
	int heartbeat_ms = (int)ju_int(advice, "heartbeat_timeout_ms", 0);
	struct buf cure = { 0 };

	buf_puts(&cure, "Make the interconnect faster. Or raise takeover_time on a node that has a majority. "
			"If none has: ");
	buf_puts(&cure,
		 parked ? "touch /etc/cluster/off on each node, and reset it. Then run this on each node: "
			: "run this on each node: " SC "/node-service stop; ");
	buf_printf(&cure, CHANGE_KEY, "takeover_time", (int)ju_int(advice, "takeover_time_ms", 0));
	if (heartbeat_ms)
		buf_printf(&cure, "; " CHANGE_KEY, "transport_heartbeat_timeout", heartbeat_ms);
	buf_puts(&cure, ". Then run " SC "/node-service start on each.");
	return buf_take(&cure);
}

static json_t *no_ring(const json_t *status, const json_t *advice)
{
	const json_t *own = find_in(status, "delays", "node", ju_str(status, "self", ""));
	bool parked = ju_bool(status, "parked", false), acts = ju_bool(status, "ready", false) && !parked;
	_cleanup_free_ char *cure =
		acts ? cure_by_corosync(ju_obj(advice, "no_ring")) : cure_by_table(advice, parked);
	_cleanup_free_ char *detail = xasprintf("A round trip takes %d ms, too long for takeover_time %d ms. "
						"Corosync cannot form a ring, %s.",
						(int)ju_int(own, "round_trip_now_ms", 0),
						(int)ju_int(status, "takeover_time_ms", 0),
						acts	 ? "so no change and no failover goes through"
						: parked ? "and this node is parked: its services stand still"
							 : "so this node cannot become a member");

	return problem("down", "The interconnect is too slow for the timers", detail, cure,
		       acts ? advice : NULL);
}

static json_t *too_short(const json_t *status, const json_t *advice, const struct cause *cause)
{
	int present_ms = (int)ju_int(status, "takeover_time_ms", 0),
	    ms = (int)ju_int(advice, "takeover_time_ms", 0);
	_cleanup_free_ char *title =
		xasprintf("takeover_time %d ms is too short for the measured delays", present_ms);
	_cleanup_free_ char *detail =
		xasprintf("%s %s %s %lld ms. %s", cause->before_node, node_of(advice), cause->after_node,
			  (long long)ju_int(advice, "delay_ms", 0), cause->effect);
	_cleanup_free_ char *cure = xasprintf("%s%s. cluster timers shows the measurements.", cause->remedy,
					      ms > present_ms ? ", or raise takeover_time" : "");

	return problem("risk", title, detail, cure, ms > present_ms ? advice : NULL);
}

json_t *timer_warning(const json_t *status)
{
	const json_t *advice = ju_obj(status, "timer_advice");

	if (ju_obj(advice, "no_ring"))
		return no_ring(status, advice);
	if (ju_bool(advice, "enough", true) || !ju_bool(status, "ready", false))
		return NULL;
	for (size_t i = 0; i < ARRAY_SIZE(causes); i++)
		if (field_is(advice, "cause", causes[i].name))
			return too_short(status, advice, &causes[i]);
	return NULL;
}

char *timer_warning_text(const json_t *status)
{
	_cleanup_json_ json_t *p = timer_warning(status);
	struct buf text = { 0 };
	const json_t *word;

	if (!p)
		return NULL;
	buf_printf(&text, "%s. %s %s%s", ju_str(p, "title", ""), ju_str(p, "detail", ""),
		   ju_str(p, "cure", ""), ju_arr(p, "command") ? " The command:" : "");
	FOR_EACH_IN(word, p, "command")
		buf_printf(&text, " %s", json_string_value(word));
	return buf_take(&text);
}
