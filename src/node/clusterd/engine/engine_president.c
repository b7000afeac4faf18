/* What only the president does: it lets the cores decide, and sends one commit after the other. */
#include "node/clusterd/engine/engine.h"

#include "base/json.h"
#include "core/cmm/config.h"
#include "node/clusterd/engine/engine_state.h"

#define DIGEST_INTERVAL_MS 10000 /* the members compare their states this often */

static void tell_committed(struct engine *e, const struct core_commit *commit)
{
	for (size_t i = 0; i < e->core_count; i++)
		CORE_TELL(&e->core[i], committed, &e->context, commit);
}

void engine_commit_ended(struct engine *e, const struct commit_end *ended)
{
	_cleanup_shape_ const struct table_commit *first = table_commit_read(json_array_get(e->commits, 0));
	const struct core_commit commit = { .tx = ended->tx,
					    .n = (uint64_t)ended->n,
					    .error = ended->has.error ? ended->error : NULL,
					    .stale = ended->stale };

	if (first->json && streq(first->tx, ended->tx)) {
		e->commit_sent = false;
		if (ended->busy)
			return; /* the log had a change of the previous president first; ours is sent again */
		json_array_remove(e->commits, 0);
	}
	tell_committed(e, &commit);
}

/* How many votes the commit changes; see cmm_configure().  0 for a change that was made from an old copy of
 * the table: the CCR refuses it, and it is made again from the new copy. */
static uint32_t votes_changed(const struct engine *e, const struct table_commit *commit)
{
	struct cmm_votes votes;

	if (!ju_obj(commit->tables, "infrastructure") ||
	    (uint64_t)commit->base != ccr_tables_gen(e->ccr, commit->tables))
		return 0;
	cmm_votes_read(ju_obj(commit->tables, "infrastructure"), 0, &votes);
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
	_cleanup_shape_ const struct table_commit *first = NULL;
	uint32_t votes;

	if (!json_array_size(e->commits) || e->commit_sent || ccr_busy(e->ccr))
		return;
	first = table_commit_read(json_array_get(e->commits, 0));
	votes = votes_changed(e, first);
	if (votes == 1 && !votes_may_change(e, now, u))
		return;
	if (votes > 1 || !ccr_has_room(e->ccr, first->tables)) {
		const char *why =
			votes > 1 ? "it would change more than one vote at once; see clquorum"
				  : "it would exceed 48 MiB, and no node could join; remove types or groups";

		tell_committed(e, &(struct core_commit){ .tx = first->tx, .error = why });
		json_array_remove(e->commits, 0);
		return;
	}
	engine_say_in_order(e, ccr_prepare_message(e->ccr, first, now.wall_ms));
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
