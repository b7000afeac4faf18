#include "base/reason.h"

#define BRING_ONLINE "Remove the cause. Then bring the group online.", "online"

/* clang-format off */
const struct reason_row reason_rows[REASON_COUNT] = {
	[REASON_NONE]              = { "", "" },
	[REASON_STARTED]           = { "started", "the cluster started" },
	[REASON_NODE_DIED]         = { "node_died", "{node} died ({detail})", .fault = "node_failure" },
	[REASON_NODE_ENDED]        = { "node_ended", "{node} had to end: {detail}", .fault = "node_failure" },
	[REASON_NODE_LEAVES]       = { "node_leaves", "{node} is leaving the cluster" },
	[REASON_CONTAINER_ENDED]   = { "container_ended", "container {node} had to end: {detail}" },
	[REASON_CONTAINER_STOPPED] = { "container_stopped", "container {node} stopped" },
	[REASON_START_FAILED]      = { "start_failed", "resource {resource} failed to start on {node}{: detail}",
				       .fault = "resource_failure" },
	[REASON_GAVE_OVER]         = { "gave_over", "resource {resource} gave over from {node}{: detail}",
				       .fault = "resource_failure" },
	[REASON_ASKED_RESTART]     = { "asked_restart", "resource {resource} asked for a restart on {node}",
				       .fault = "restart" },
	[REASON_FOLLOWER_FAILED]   = { "follower_failed",
				       "resource group {group} (+++{detail}) failed to start on {node}, so both move",
				       .fault = "resource_failure" },
	[REASON_FOLLOWER_NO_CONTAINER] = { "follower_no_container",
				       "resource group {group} (+++{detail}) has no container left on {node}, so both move" },
	[REASON_FOLLOWER_UNABLE]   = { "follower_unable",
				       "resource group {group} (+++{detail}) cannot run on {node}, so both move" },
	[REASON_FAILBACK]          = { "failback", "Failback: a more preferred node has joined" },
	[REASON_DISPLACED]         = { "displaced",
				       "makes room on {node} for resource group {group}, whose Priority is {count}" },
	[REASON_EVACUATED]         = { "evacuated", "{detail}" },
	[REASON_BY_HAND]           = { "by_hand", "{detail} by {by}" },

	[REASON_NO_NODE]           = { "no_node", "{hindrances}", "error",
				       .cure = "Remove one of these reasons. The group then starts by itself." },
	[REASON_GIVEN_UP]          = { "given_up", "{hindrances}", "error", .cure = BRING_ONLINE },
	[REASON_QUIESCED]          = { "quiesced", "the group was quiesced", "error", .cure = BRING_ONLINE },
	[REASON_SUSPENDED]         = { "suspended", "Suspend_automatic_recovery is TRUE", "error",
				       .cure = "Resume its automatic recovery.", "resume" },
	[REASON_NOT_DESIRED]       = { "not_desired", "Desired_primaries is 0" },

	[REASON_NODE_NOT_UP]       = { "node_not_up", "node is {detail}" },
	[REASON_NO_CONTAINER]      = { "no_container", "the container has stopped" },
	[REASON_LEAVING]           = { "leaving", "node is leaving the cluster" },
	[REASON_STOP_FAILED]       = { "stop_failed", "the group failed to stop there (ERROR_STOP_FAILED)" },
	[REASON_DISKS_DISABLED]    = { "disks_disabled", "the device group is disabled" },
	[REASON_TYPE_MISSING]      = { "type_missing", "resource type {detail} is not installed there" },
	[REASON_STANDBY]           = { "standby", "node is on standby" },
	[REASON_HELD]              = { "held", "kept off the node for a while after an evacuation or displacement" },
	[REASON_MUST_SHARE]        = { "must_share", "{detail}{group}: {group} must run on the same node" },
	[REASON_MUST_NOT_SHARE]    = { "must_not_share", "--{group}: {group} must not run on the same node" },
	[REASON_RIVAL_RUNS]        = { "rival_runs", "{group} runs there, and the two must not share a node" },
	[REASON_RIVAL_STUCK]       = { "rival_stuck", "{group} (--{detail}) failed to stop there (ERROR_STOP_FAILED)" },
	[REASON_TARGET_UNABLE]     = { "target_unable", "it needs {group}, which cannot run there" },
	[REASON_NO_ROOM]           = { "no_room", "{detail}" },
	[REASON_UNPREPARED]        = { "unprepared", "Init or Boot methods of the group are still running there" },
	[REASON_FAILED_STARTS]     = { "failed_starts", "{count} failed starts within Pingpong_interval ({seconds} s)",
				       .cure = "Remove the cause of the failed starts. Then clear their count: switch the group "
					       "to the node where it is. It keeps running.", "switch" },
	[REASON_NO_NETWORK]        = { "no_network", "it has no public network" },
	[REASON_CHECK_REFUSED]     = { "check_refused", "Monitor_check refused the node" },
	[REASON_GAVE_OVER_LATELY]  = { "gave_over_lately", "a giveover moved the group off the node {count} s ago, "
				       "within Pingpong_interval ({seconds} s)" },
};
/* clang-format on */

enum reason_kind reason_kind(const char *code)
{
	for (enum reason_kind kind = 0; kind < REASON_COUNT; kind++)
		if (streq(reason_rows[kind].code, code))
			return kind;
	return REASON_NONE;
}

/* at: after "{".  Returns the place after "}". */
static const char *add_field(struct buf *text, const char *at, const struct reason *fields)
{
	size_t lead = strspn(at, ": "), n = strcspn(at + lead, "}");
	const struct shape_row *row = reason_shape.rows;
	const void *member;

	while (row->key && (strncmp(row->key, at + lead, n) != 0 || row->key[n]))
		row++;
	assert(row->key);
	member = (const char *)fields + row->offset;
	if (row->kind == SHAPE_INT)
		buf_printf(text, "%lld", (long long)*(const int64_t *)member);
	else if (*(const char *const *)member && **(const char *const *)member)
		buf_printf(text, "%.*s%s", (int)lead, at, *(const char *const *)member);
	return at + lead + n + 1;
}

char *reason_sentence(enum reason_kind kind, const struct reason *fields)
{
	struct buf text = { 0 };

	for (const char *at = reason_rows[kind].sentence; *at;) {
		size_t n = strcspn(at, "{");

		buf_add(&text, at, n);
		at = at[n] ? add_field(&text, at + n + 1, fields) : at + n;
	}
	return buf_take(&text);
}

json_t *reason_new(enum reason_kind kind, const struct reason *fields)
{
	struct reason reason = *fields;

	reason.code = reason_rows[kind].code;
	return reason_json(&reason);
}
