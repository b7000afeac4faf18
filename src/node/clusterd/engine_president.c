/* What only the president does: it lets the cores decide, and sends one commit after the other. */
#include "node/clusterd/engine.h"

#include "base/json.h"
#include "core/cmm/config.h"
#include "node/clusterd/engine_state.h"

#define DIGEST_INTERVAL_MS 10000 /* the members compare their states this often */

static void tell_committed(struct engine *e, const struct core_commit *commit)
{
	for (size_t i = 0; i < e->core_count; i++)
		CORE_TELL(&e->core[i], committed, &e->context, commit);
}

void engine_commit_ended(struct engine *e, const json_t *ended)
{
	const struct core_commit commit = { .tx = ju_str(ended, "tx", ""),
					    .n = (uint64_t)ju_int(ended, "n", 0),
					    .error = ju_str(ended, "error", NULL),
					    .stale = ju_bool(ended, "stale", false) };

	if (json_array_size(e->commits) &&
	    streq(ju_str(json_array_get(e->commits, 0), "tx", ""), commit.tx)) {
		e->commit_sent = false;
		if (ju_bool(ended, "busy", false))
			return; /* the log had a change of the previous president first; ours is sent again */
		json_array_remove(e->commits, 0);
	}
	tell_committed(e, &commit);
}

/* How many votes the commit changes; see cmm_configure().  0 for a change that was made from an old copy of
 * the table: the CCR refuses it, and it is made again from the new copy. */
static uint32_t votes_changed(const struct engine *e, const json_t *commit)
{
	struct cmm_votes votes;

	if (!streq(ju_str(commit, "table", ""), "infrastructure") ||
	    (uint64_t)ju_int(commit, "base", 0) != ccr_table_gen(e->ccr, "infrastructure"))
		return 0;
	cmm_votes_read(json_object_get(commit, "data"), 0, &votes);
	return cmm_votes_distance(cmm_config_votes(e->cmm), &votes);
}

/* The votes may change again only when the leases of all nodes are counted with the current votes. */
static bool votes_may_change(const struct engine *e, struct engine_time now, struct engine_update *u)
{
	uint64_t settled_ms = cmm_votes_settled_ms(e->cmm);

	if (settled_ms > now.mono_ms)
		engine_wake_at(u, settled_ms);
	return settled_ms && settled_ms <= now.mono_ms;
}

static void start_next_commit(struct engine *e, struct engine_time now, struct engine_update *u)
{
	json_t *first = json_array_get(e->commits, 0), *data;
	const struct ccr_origin origin = { .by = ju_str(first, "by", ""),
					   .cmd = ju_str(first, "cmd", ""),
					   .run = ju_int(first, "run", 0),
					   .message = ju_str(first, "message", NULL),
					   .wall_ms = now.wall_ms,
					   .among = nodeset_from_json(ju_arr(first, "among")) };
	uint32_t votes;

	if (!first || e->commit_sent || ccr_busy(e->ccr))
		return;
	data = json_object_get(first, "data");
	votes = votes_changed(e, first);
	if (votes == 1 && !votes_may_change(e, now, u))
		return;
	if (votes > 1) {
		const char *tx = ju_str(first, "tx", ""),
			   *why = "it would change more than one vote at once; see clquorum";

		tell_committed(e, &(struct core_commit){ .tx = tx, .error = why });
		json_array_remove(e->commits, 0);
		return;
	}
	engine_say_in_order(e,
			    ccr_prepare_message(e->ccr, ju_str(first, "tx", ""), ju_str(first, "table", ""),
						(uint64_t)ju_int(first, "base", 0),
						json_is_object(data) ? data : NULL, &origin));
	e->commit_sent = true;
}

void engine_preside(struct engine *e, struct engine_time now, struct engine_update *u)
{
	bool president = engine_is_ready(e) && cmm_is_president(e->cmm);

	if (president && !cmm_in_force(e->cmm))
		return; /* the nodes are still agreeing on the members */
	if (!president) {
		json_array_clear(e->commits);
		e->commit_sent = false;
	}
	TELL_CORES(e, now, u, preside, president);
	if (!president)
		return;
	start_next_commit(e, now, u);
	if (now.mono_ms >= e->digest_due_ms) {
		e->digest_due_ms = now.mono_ms + DIGEST_INTERVAL_MS;
		engine_say_in_order(e, message_write(&engine_messages[ENGINE_MARK],
						     &(struct engine_mark){ .mark = now.mono_ms,
									    .clock = engine_clock(e, now) }));
	}
	engine_wake_at(u, e->digest_due_ms);
}
