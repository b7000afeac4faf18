#include "core/patience/pauses.h"

#include <inttypes.h>

#include "core/cmm/cmm.h"

#define MEMORY_MS (PAUSE_MEMORY_DAYS * INT64_C(86400000))

static const struct record_field pause_fields[] = { NODE_FIELD(struct pause_message, node),
						    FIELD(struct pause_message, ms),
						    { 0 } };
struct earlier_pause {
	int64_t at_ms;
};
static const struct record_field earlier_fields[] = { FIELD(struct earlier_pause, at_ms), { 0 } };
struct expected_pause {
	uint32_t within_ms;
};
static const struct record_field expected_fields[] = { FIELD(struct expected_pause, within_ms), { 0 } };
enum { PAUSE, EARLIER, EXPECTED };
static const struct message_kind messages[] = {
	[PAUSE] = MESSAGE_KIND("pause", struct pause_message, pause_fields),
	[EARLIER] = MESSAGE_KIND("pause.earlier", struct earlier_pause, earlier_fields),
	[EXPECTED] = MESSAGE_KIND("pause.expected", struct expected_pause, expected_fields),
	{ 0 }
};

/* The clock may have been wrong when the pause was noted. */
bool pauses_are_recent(const struct pauses *p, int64_t clock_ms)
{
	return p->last_ms && p->last_ms > clock_ms - MEMORY_MS && p->last_ms < clock_ms + MEMORY_MS;
}

nodeset pauses_expected(const struct pauses *p, uint64_t now_ms)
{
	nodeset nodes = 0;

	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (now_ms < p->expected_until_ms[id])
			nodes |= node_bit(id);
	return nodes;
}

json_t *pauses_freeze_message(void)
{
	return message_write(&messages[EXPECTED], &(struct expected_pause){ FREEZE_HOLDS_MS });
}

static uint64_t silence_ms(const struct core_context *c)
{
	return (uint64_t)LEASE_SILENT_BEATS * cmm_timers(c->cmm)->beat_ms;
}

/* Several nodes hear the end of a pause.  These witnesses take turns by id until one has reported the pause.
 * Returns the number of witnesses before this node; a node that was silent itself does not count. */
static unsigned earlier_witnesses(const struct core_context *c, uint32_t paused)
{
	const struct cmm_lease *shown = cmm_shown_lease(c->cmm);
	const struct cmm_pause *pause = &shown->pause[paused];
	unsigned n = 0;

	FOR_EACH_NODE(id, cmm_membership(c->cmm)->ready & (node_bit(c->self) - 1) & ~node_bit(paused))
		if (shown->heard_ms[id] + silence_ms(c) > pause->back_ms &&
		    shown->pause[id].back_ms + pause->ms < pause->back_ms)
			n++;
	return n;
}

static void note_pause(struct pauses *p, const struct core_context *c, uint32_t id)
{
	const struct cmm_pause *pause = &cmm_shown_lease(c->cmm)->pause[id];
	struct witnessed *seen = &p->seen[id];

	if (pause->id == seen->id)
		return;
	seen->id = pause->id;
	if (!cmm_is_ready(c->cmm))
		return;
	p->last_ms = p->shared_ms = c->clock_ms; /* the next pause may come before the next epoch */
	seen->turn = earlier_witnesses(c, id);
	seen->due_ms = 0;
	if (!seen->turn || seen->reported_ms + silence_ms(c) < pause->back_ms)
		seen->unreported_ms = pause->ms;
}

/* The report of another witness can only arrive while an epoch is in force. */
static bool is_our_turn(struct witnessed *seen, const struct core_context *c, struct core_update *u)
{
	if (!seen->turn)
		return true;
	if (!cmm_in_force(c->cmm)) {
		seen->due_ms = 0;
		return false;
	}
	if (!seen->due_ms)
		seen->due_ms = c->now_ms + (uint64_t)seen->turn * cmm_timers(c->cmm)->takeover_ms;
	if (c->now_ms < seen->due_ms)
		core_wake(u, seen->due_ms);
	return c->now_ms >= seen->due_ms;
}

/* Otherwise the members would have different patience, and the shortest one would end the wait. */
static void share_earlier_pause(struct pauses *p, const struct core_context *c, struct core_update *u)
{
	if (p->last_ms <= p->shared_ms || !pauses_are_recent(p, c->clock_ms) || !cmm_is_ready(c->cmm))
		return;
	p->shared_ms = p->last_ms;
	core_send(u, &messages[EARLIER], &(struct earlier_pause){ p->last_ms });
}

static void on_work(void *core, const struct core_context *c, struct core_update *u)
{
	struct pauses *p = core;

	share_earlier_pause(p, c, u);
	FOR_EACH_NODE(id, cmm_config_votes(c->cmm)->configured) {
		struct witnessed *seen = &p->seen[id];

		note_pause(p, c, id);
		if (seen->unreported_ms && is_our_turn(seen, c, u)) {
			core_send(u, &messages[PAUSE], &(struct pause_message){ id, seen->unreported_ms });
			seen->unreported_ms = 0;
		}
	}
}

/* While the log stands still, the next witness takes its turn although the first one has sent its report. */
static bool is_second_report(const struct pauses *p, const struct core_context *c,
			     const struct message *message)
{
	const struct pause_message *pause = message_body(message);
	const struct witnessed *seen = &p->seen[pause->node];

	return seen->reporter && seen->reporter != message->from && c->now_ms < seen->reported_ms + pause->ms;
}

static void expect_pause(struct pauses *p, const struct core_context *c, const struct message *message,
			 struct core_update *u)
{
	const struct expected_pause *pause = message_body(message);

	if (c->now_ms >= p->expected_until_ms[message->from])
		core_note(u, "notice", "CMM: The file system of node %u is frozen, so a pause is expected.",
			  message->from);
	p->expected_until_ms[message->from] = c->now_ms + pause->within_ms;
}

static void on_message(void *core, const struct core_context *c, const struct message *message,
		       struct core_update *u)
{
	const struct pause_message *pause = message_body(message);
	struct pauses *p = core;
	struct node_pauses *of;

	if (message->kind == &messages[EXPECTED])
		expect_pause(p, c, message, u);
	if (message->kind == &messages[EARLIER]) {
		p->shared_ms =
			MAX(p->shared_ms, ((const struct earlier_pause *)message_body(message))->at_ms);
		p->last_ms = MAX(p->last_ms, p->shared_ms);
	}
	if (message->kind != &messages[PAUSE] || is_second_report(p, c, message))
		return;
	p->seen[pause->node].reporter = message->from;
	p->seen[pause->node].unreported_ms = 0;
	p->seen[pause->node].reported_ms = c->now_ms;
	of = &p->of[pause->node];
	*of = (struct node_pauses){ pause->node, of->count + 1, of->total_ms + pause->ms,
				    MAX(of->longest_ms, pause->ms) };
	p->last_ms = p->shared_ms = c->clock_ms;
	core_note(u, "notice", "CMM: Node %u was silent for %" PRIu64 " ms.", pause->node, pause->ms);
}

/* ---- snapshot ---- */

struct snapshot {
	int64_t last_ms;
	struct node_pauses nodes[NODE_ID_MAX];
	size_t nodes_count;
};
static const struct record_field node_fields[] = { NODE_FIELD(struct node_pauses, node),
						   FIELD(struct node_pauses, count),
						   FIELD(struct node_pauses, total_ms),
						   FIELD(struct node_pauses, longest_ms),
						   { 0 } };
static const struct record_field snapshot_fields[] = { FIELD(struct snapshot, last_ms),
						       LIST_FIELD(struct snapshot, nodes, node_fields),
						       { 0 } };

static json_t *snapshot(const void *core)
{
	const struct pauses *p = core;
	struct snapshot s = { .last_ms = p->last_ms };
	json_t *json = json_object();

	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (p->of[id].count)
			s.nodes[s.nodes_count++] = p->of[id];
	record_write(snapshot_fields, &s, json);
	return json;
}

static int restore(void *core, const struct core_context *c, const json_t *json, struct core_update *u,
		   struct err *err)
{
	struct pauses *p = core;
	struct snapshot s = { 0 };
	int r = json ? record_read(snapshot_fields, MESSAGE_VERSION, json, &s, err) : 0;

	if (r < 0)
		return r;
	p->shared_ms = s.last_ms;
	p->last_ms = MAX(p->last_ms, s.last_ms);
	for (size_t i = 0; i < s.nodes_count; i++)
		p->of[s.nodes[i].node] = s.nodes[i];
	return 0;
}

const struct core_ops pauses_core = {
	.name = "pauses",
	.tag = "Cluster.CMM",
	.messages = messages,
	.message = on_message,
	.work = on_work,
	.snapshot = snapshot,
	.restore = restore,
};
