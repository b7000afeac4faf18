#include "observe/events/takeover.h"

#include "base/buf.h"
#include "base/plain.h"
#include "observe/events/patience_text.h"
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
	{ "unseen", "may use a shared disk (the cluster does not know yet)",
	  "; or, if the group has none, clresourcegroup set -p Takeover_after=Lease GROUP" },
	{ "declared", "has Takeover_after=Heartbeat_timeout", "" },
};

static char *parking_command(const struct status_reply *status)
{
	return xasprintf("cluster set -p heartbeat_timeout=%lld",
			 (long long)MAX(2 * status->takeover_time_ms, (int64_t)HEARTBEAT_ADVISED_MS));
}

char *takeover_parking_advice(const struct status_reply *status)
{
	_cleanup_free_ char *command = parking_command(status);

	if (status_nodes_park(status) || status->nodes.n < 2)
		return NULL;
	return xasprintf("A node reboots when no majority confirms it for %g s. To let it pause instead: %s",
			 (double)status->takeover_time_ms / 1000, command);
}

/* The first machine of the Nodelist for which `lacks` is true; NULL: none. */
static const char *first_machine(const struct status_reply *status, const struct group_status *group,
				 bool (*lacks)(const struct node_status *))
{
	FOR_ALL(on, group->nodes) {
		const struct node_status *machine = status_machine(status, on->node);

		if (machine->json && lacks(machine))
			return machine->name;
	}
	return NULL;
}

static bool lacks_agent(const struct node_status *node)
{
	return !node->has.fence_devices;
}

static bool lacks_watchdog(const struct node_status *node)
{
	return node->has.watchdog_s && !node->watchdog_s;
}

static bool is_unguarded(const struct node_status *node)
{
	return node->has.unguarded;
}

static bool nothing_stops(const struct node_status *node)
{
	return is_unguarded(node) && lacks_agent(node);
}

static const struct group_data *data_of(const struct status_reply *status, const struct group_status *group)
{
	return group_data_read(ju_obj(status->group_data, group->name));
}

static bool needs_fencing(const struct group_data *data)
{
	return text_has_word("unfenced_disk unknown_disk network_filesystem", " ", data->kind);
}

const struct node_status *takeover_awaits_person(const struct status_reply *status,
						 const struct group_status *group)
{
	_cleanup_shape_ const struct group_data *data = data_of(status, group);
	const char *name = needs_fencing(data) && streq(data->group, group->name) && group->nodes.n > 1 &&
					   !status->fencing_required
				   ? first_machine(status, group, nothing_stops)
				   : NULL;

	return name ? status_machine(status, name) : NULL;
}

static bool needs_confirmation(const struct node_status *node)
{
	return node->unconfirmed && lacks_agent(node);
}

const char *takeover_unconfirmed_node(const struct status_reply *status, const struct group_status *group)
{
	_cleanup_shape_ const struct group_data *data = data_of(status, group);

	return needs_fencing(data) ? first_machine(status, group, needs_confirmation) : NULL;
}

static const struct takeover *answer(int64_t after_ms, const char *when, const char *protection,
				     const char *cure)
{
	_cleanup_free_ char *text = after_ms ? xasprintf("%s %g s", when, (double)after_ms / 1000) : NULL;
	_cleanup_json_ json_t *json = takeover_json(&(struct takeover){
		.after_ms = after_ms, .when = text ?: when, .protection = protection, .cure = cure });

	return takeover_read(json);
}

static const struct takeover *of_waiting(const struct status_reply *status, const struct group_status *group,
					 const struct group_data *data, size_t row)
{
	const char *unfenced = first_machine(status, group, lacks_agent);
	const char *unwatched = first_machine(status, group, lacks_watchdog);
	const char *unguarded = needs_fencing(data) ? first_machine(status, group, is_unguarded) : NULL;
	int64_t heartbeat_ms = status->heartbeat_timeout_ms;
	_cleanup_(buf_done) struct buf protection = { 0 };
	_cleanup_free_ char *cure = NULL, *thing = plain_text(data->thing);

	buf_printf(&protection, "%s%s %s", *data->resource ? "resource " : "it", data->resource,
		   waiting_kinds[row].data);
	if (streq(data->kind, "kernel_state") && data->has.thing &&
	    !text_ends_with(data->thing, data->resource))
		buf_printf(&protection, " (%s)", thing);
	buf_puts(&protection, ", ");
	if (unguarded) {
		buf_printf(&protection, "and %s %s", unguarded, status_machine(status, unguarded)->unguarded);
		cure = xasprintf("clnode set -p fence.1.agent=AGENT ... %s", unfenced ?: "");
		return answer(0, unfenced ? "after clnode confirm-off" : "when the node is fenced",
			      protection.s, unfenced ? cure : "");
	}
	if (!status_nodes_park(status)) {
		buf_puts(&protection, "and a node that stands still and goes on can lose writes");
		cure = parking_command(status);
		return answer(status->takeover_time_ms, "after", protection.s, cure);
	}
	buf_puts(&protection, "so the failover waits until a lost node cannot write");
	if (unwatched)
		buf_printf(&protection, " (%s has no watchdog that ends a hung kernel)", unwatched);
	if (!unfenced)
		return answer(heartbeat_ms, "when the node is fenced, or after", protection.s, "");
	cure = xasprintf("clnode set -p fence.1.agent=AGENT ... %s%s", unfenced, waiting_kinds[row].or_else);
	return answer(heartbeat_ms, "after", protection.s, cure);
}

char *takeover_why_unparkable(const struct status_reply *status)
{
	if (!status->has.cannot_park || !status_nodes_park(status) || status->nodes.n < 2)
		return NULL;
	return xasprintf("%s cannot pause, and reboots when no majority confirms it for %g s: %s.",
			 status->self, (double)status->takeover_time_ms / 1000, status->cannot_park);
}

const struct takeover *takeover_at_earliest(const struct status_reply *status,
					    const struct group_status *group)
{
	_cleanup_shape_ const struct group_data *data = data_of(status, group);
	_cleanup_free_ char *cure = NULL;

	if (group->has.bound)
		return answer(0, "never", "it is bound to the node of its data", "");
	if (status->fencing_required)
		return answer(0, "when the node is fenced", "fencing_policy is required", "");
	for (size_t i = 0; i < ARRAY_SIZE(waiting_kinds); i++)
		if (streq(data->kind, waiting_kinds[i].kind))
			return of_waiting(status, group, data, i);
	if (streq(data->kind, "fenced_disk"))
		return answer(status->takeover_time_ms, "after", "reservations protect its disks", "");
	if (!data->json)
		return answer(status->takeover_time_ms, "after", "no shared data", "");
	cure = xasprintf(FIND(status->device_groups, name, data->group)
				 ? "cldevicegroup set -p takeover_after=Auto %s"
				 : "clresourcegroup set -p Takeover_after=Auto %s",
			 data->group);
	return answer(status->takeover_time_ms, "after", "nothing protects its data, by Takeover_after=Lease",
		      cure);
}

/* Of the machines that run the group. */
static const struct node_status *longest_awaited(const struct status_reply *status,
						 const struct group_status *group)
{
	const struct node_status *found = &no_node_status;

	FOR_ALL(on, group->nodes) {
		const struct node_status *machine = status_machine(status, on->node);

		if (strstr(on->state, "ONLINE") && machine->patience.ms > found->patience.ms)
			found = machine;
	}
	return found;
}

const struct takeover *takeover_of(const struct status_reply *status, const struct group_status *group)
{
	_cleanup_shape_ const struct takeover *earliest = takeover_at_earliest(status, group);
	const struct node_status *node = longest_awaited(status, group);
	bool is_later = earliest->after_ms && node->patience.ms > earliest->after_ms;
	_cleanup_free_ char *reason = patience_reason(&node->patience);
	_cleanup_json_ json_t *json = json_copy(earliest->json);
	double seconds = (double)node->patience.ms / 1000;

	if (is_later) {
		ju_set_int(json, "after_ms", node->patience.ms);
		ju_set_new(json, "when", json_sprintf("after %g s", seconds));
	}
	if (is_later || (patience_delays(status, node) && !lacks_agent(node)))
		ju_set_new(
			json, "patience",
			json_sprintf("the others wait %g s for %s, because %s", seconds, node->name, reason));
	return takeover_read(json);
}

char *takeover_text(const struct takeover *takeover)
{
	return xasprintf("%s; %s%s%s", takeover->when, takeover->protection,
			 takeover->has.patience ? "; " : "", takeover->patience);
}
