#include "observe/events/takeover.h"

#include "base/buf.h"
#include "observe/events/status.h"

#define HEARTBEAT_ADVISED_MS 10000

/* The kinds of data for which a group waits until the second deadline. */
static const struct {
	const char *kind, *data, *or_else;
} waiting_kinds[] = {
	{ "unfenced_disk", "has a disk without reservations", "" },
	{ "unknown_disk", "has a disk that is not known to be fenced",
	  "; or use a device group of fenced disks in GlobalDevicePaths" },
	{ "drbd", "is on DRBD", "" },
	{ "network_filesystem", "uses a network file system", "" },
	{ "kernel_state", "keeps state in the kernel", "" },
	{ "declared", "has Takeover_after=Heartbeat_timeout", "" },
};

static int64_t takeover_ms(const json_t *status)
{
	return ju_int(status, "takeover_time_ms", 0);
}

static char *parking_command(const json_t *status)
{
	return xasprintf("%scluster set -p heartbeat_timeout=%lld",
			 ju_int(status, "level", 1) < 2 ? "scversions -c, then " : "",
			 (long long)MAX(2 * takeover_ms(status), (int64_t)HEARTBEAT_ADVISED_MS));
}

char *takeover_parking_advice(const json_t *status)
{
	_cleanup_free_ char *command = parking_command(status);

	if (status_nodes_park(status) || json_array_size(ju_arr(status, "nodes")) < 2)
		return NULL;
	return xasprintf("A node reboots when no majority confirms it for %g s. To let it pause instead: %s",
			 (double)takeover_ms(status) / 1000, command);
}

/* The first machine of the Nodelist for which `lacks` is true; NULL: none. */
static const char *first_machine(const json_t *status, const json_t *group, bool (*lacks)(const json_t *))
{
	const json_t *on;

	FOR_EACH_IN(on, group, "nodes") {
		const json_t *machine = status_machine(status, node_of(on));

		if (machine && lacks(machine))
			return name_of(machine);
	}
	return NULL;
}

static bool lacks_agent(const json_t *node)
{
	return !ju_arr(node, "fence_devices");
}

static bool lacks_watchdog(const json_t *node)
{
	return ju_int(node, "watchdog_s", -1) == 0;
}

static json_t *answer(int64_t after_ms, const char *when, const char *protection, const char *cure)
{
	_cleanup_free_ char *text = after_ms ? xasprintf("%s %g s", when, (double)after_ms / 1000) : NULL;

	return ju_pack("{sI, ss, ss, ss}", "after_ms", (json_int_t)after_ms, "when", text ? text : when,
		       "protection", protection, "cure", cure);
}

static json_t *of_waiting(const json_t *status, const json_t *group, const char *resource, size_t row)
{
	const char *unfenced = first_machine(status, group, lacks_agent);
	const char *unwatched = first_machine(status, group, lacks_watchdog);
	int64_t heartbeat_ms = ju_int(status, "heartbeat_timeout_ms", 0);
	_cleanup_(buf_done) struct buf protection = { 0 };
	_cleanup_free_ char *cure = NULL;

	buf_printf(&protection, "%s%s %s, ", *resource ? "resource " : "it", resource,
		   waiting_kinds[row].data);
	if (!status_nodes_park(status)) {
		buf_puts(&protection, "and a node that stands still and goes on can lose writes");
		cure = parking_command(status);
		return answer(takeover_ms(status), "after", protection.s, cure);
	}
	buf_puts(&protection, "so a lost node must end first");
	if (unwatched)
		buf_printf(&protection, " (%s has no watchdog that ends a hung kernel)", unwatched);
	if (!unfenced)
		return answer(heartbeat_ms, "when the node is fenced, or after", protection.s, "");
	cure = xasprintf("clnode set -p fence.1.agent=AGENT ... %s%s", unfenced, waiting_kinds[row].or_else);
	return answer(heartbeat_ms, "after", protection.s, cure);
}

char *takeover_why_unparkable(const json_t *status)
{
	const char *why = ju_str(status, "cannot_park", NULL);

	if (!why || !status_nodes_park(status) || json_array_size(ju_arr(status, "nodes")) < 2)
		return NULL;
	return xasprintf("%s cannot pause, and reboots when no majority confirms it for %g s: %s.",
			 ju_str(status, "self", ""), (double)takeover_ms(status) / 1000, why);
}

json_t *takeover_of(const json_t *status, const json_t *group)
{
	const json_t *data = ju_obj(ju_obj(status, "group_data"), name_of(group));
	const char *owner = ju_str(data, "group", "");
	_cleanup_free_ char *cure = NULL;

	if (ju_bool(status, "fencing_required", false))
		return answer(0, "when the node is fenced", "fencing_policy is required", "");
	for (size_t i = 0; i < ARRAY_SIZE(waiting_kinds); i++)
		if (field_is(data, "kind", waiting_kinds[i].kind))
			return of_waiting(status, group, ju_str(data, "resource", ""), i);
	if (field_is(data, "kind", "fenced_disk"))
		return answer(takeover_ms(status), "after", "reservations protect its disks", "");
	if (!data)
		return answer(takeover_ms(status), "after", "no shared data", "");
	cure = xasprintf(find_in(status, "device_groups", "name", owner)
				 ? "cldevicegroup set -p takeover_after=Auto %s"
				 : "clresourcegroup set -p Takeover_after=Auto %s",
			 owner);
	return answer(takeover_ms(status), "after", "nothing protects its data, by Takeover_after=Lease",
		      cure);
}

char *takeover_text(const json_t *takeover)
{
	return xasprintf("%s; %s", ju_str(takeover, "when", ""), ju_str(takeover, "protection", ""));
}
