/* What only the president does: it lets the cores decide, and sends one commit after the other. */
#include "node/clusterd/engine/engine.h"

#include "base/json.h"
#include "core/cmm/config.h"
#include "core/cmm/corosync_conf.h"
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

/* A member that is behind could not take part in a change of the votes, or give its corosync a new ring. */
static bool needs_all_disks(const struct engine *e, const struct table_commit *commit, uint32_t votes)
{
	const json_t *table = ju_obj(commit->tables, "infrastructure");
	_cleanup_free_ char *before = NULL, *after = NULL;

	if (votes)
		return true;
	return table && corosync_conf(ccr_table(e->ccr, "infrastructure"), "", &before, NULL) == 0 &&
	       corosync_conf(table, "", &after, NULL) == 0 && !streq(before, after);
}

/* NULL: the commit may begin.  Caller frees. */
static char *refusal(const struct engine *e, const struct table_commit *commit, uint32_t votes)
{
	nodeset behind = cmm_membership(e->cmm)->behind;

	if (votes > 1)
		return xstrdup("it would change more than one vote at once; see clquorum");
	if (!ccr_has_room(e->ccr, commit->tables))
		return xstrdup("it would exceed 48 MiB, and no node could join; remove types or groups");
	if (behind && needs_all_disks(e, commit, votes))
		return xasprintf(
			"it needs the system disk of every member, and that of %s cannot be written; repair "
			"the disk, or switch that node off",
			rgm_node_name(e->rgm, nodeset_next(behind, 0)));
	return NULL;
}

static void send_prepare(struct engine *e, struct table_commit commit, struct engine_time now)
{
	commit.among = NODESET_INTS(nodeset_from_ints(commit.among) & ~cmm_membership(e->cmm)->behind);
	engine_say_in_order(e, ccr_prepare_message(e->ccr, &commit, now.wall_ms));
}

static void start_next_commit(struct engine *e, struct engine_time now, struct engine_update *u)
{
	_cleanup_shape_ const struct table_commit *first = NULL;
	_cleanup_free_ char *why = NULL;
	uint32_t votes;

	if (!json_array_size(e->commits) || e->commit_sent || ccr_busy(e->ccr))
		return;
	first = table_commit_read(json_array_get(e->commits, 0));
	votes = votes_changed(e, first);
	if (votes == 1 && !votes_may_change(e, now, u))
		return;
	why = refusal(e, first, votes);
	if (why) {
		tell_committed(e, &(struct core_commit){ .tx = first->tx, .error = why });
		json_array_remove(e->commits, 0);
		return;
	}
	send_prepare(e, *first, now);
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
