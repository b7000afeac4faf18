/* The RGM as a core of the engine: each event goes to the part that handles it, then to the guests of the
 * containers. */
#include "base/infrastructure.h"
#include "core/ccr/ccr.h"
#include "core/dev/message.h"
#include "core/rgm/apply.h"
#include "core/rgm/containers.h"
#include "core/rgm/deps.h"
#include "core/rgm/draft.h"
#include "core/rgm/election.h"
#include "core/rgm/holdings.h"
#include "core/rgm/last_wishes.h"
#include "core/rgm/retry.h"
#include "core/rgm/services.h"
#include "scha_err.h"

static struct rgm *at(void *core, const struct core_context *c)
{
	struct rgm *rgm = core;

	rgm_set_ccr(rgm, c->ccr);
	rgm_set_time(rgm, c->clock_ms);
	rgm->level = c->cmm ? cmm_level(c->cmm)
			    : infra_cluster_number(ccr_table(c->ccr, "infrastructure"), CLUSTER_LEVEL);
	if (c->cmm) {
		rgm_set_spare(rgm, cmm_can_spare(c->cmm, c->self));
		rgm_set_parked(rgm, cmm_membership(c->cmm)->parked, cmm_membership(c->cmm)->exposed);
		rgm_set_unconfirmed(rgm, cmm_unconfirmed(c->cmm, rgm_unguarded(rgm)));
	}
	return rgm;
}

/* only: the name of a group; NULL if the event may change any group. */
static void count_change(struct rgm *rgm, const char *only)
{
	rgm->changes++;
	set_text(&rgm->changed_group, only);
}

/* Gives the event that the machine has just handled to the guests of its containers. */
#define TELL_GUESTS(core, u, event, ...)               \
	FOR_EACH_GUEST(guest, (struct rgm *)(core)) {  \
		struct core_update of_guest = { 0 };   \
		event(guest, __VA_ARGS__, &of_guest);  \
		guest_take(core, guest, &of_guest, u); \
	}

/* A machine has sent the message for a container.  If that is down by now, only a caller that waits gets an
 * answer. */
static void apply_of_container(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	struct message own = *message;

	own.from = message_sender(rgm, message);
	if (rgm->node[own.from].state == NODE_UP)
		rgm_apply(rgm, &own, u);
	else if (message->kind == &rgm_messages[RGM_STATUS] && message->from == rgm->self)
		core_push(&u->answer, ju_pack("{ss,si,ss}", "id", ju_str(message->json, "id", ""), "code",
					      SCHA_ERR_NODE, "text", "the container has stopped"));
}

static void on_message(void *core, const struct core_context *c, const struct message *message,
		       struct core_update *u)
{
	const struct rgm_rg *rg = rg_find(core, ju_str(message->json, "rg", ""));

	if (message->kind == &inventory_messages[DISK_REPORT])
		retry_nodes_changed(at(core, c), node_bit(message->from));
	if (!message_is_of(message, rgm_messages))
		return;
	if (message->kind != &rgm_messages[RGM_RAN] && message->kind != &rgm_messages[RGM_HOLDS] &&
	    message->kind != &rgm_messages[RGM_NOTED])
		count_change(core, rg ? rg->name : NULL);
	if (message_sender(core, message) == message->from)
		rgm_apply(at(core, c), message, u);
	else
		apply_of_container(at(core, c), message, u);
	TELL_GUESTS(core, u, on_message, c, message);
}

static void on_members(void *core, const struct core_context *c, const struct cmm_membership *members,
		       struct core_update *u)
{
	count_change(core, NULL);
	rgm_membership(at(core, c), members, u);
	drafts_drop(core, NULL, members->ready);
	TELL_GUESTS(core, u, on_members, c, members);
}

static void on_ready(void *core, const struct core_context *c, uint32_t node, nodeset members, nodeset ready,
		     struct core_update *u)
{
	count_change(core, NULL);
	rgm_node_ready(at(core, c), node, u);
	TELL_GUESTS(core, u, on_ready, c, node, members, ready);
}

static void on_dead(void *core, const struct core_context *c, uint32_t node, const char *how,
		    struct core_update *u)
{
	count_change(core, NULL);
	rgm_node_dead(at(core, c), node, how, u);
	TELL_GUESTS(core, u, on_dead, c, node, how);
}

static void on_ended(void *core, const struct core_context *c, uint32_t node, struct core_update *u)
{
	count_change(core, NULL);
	raise_all_versions(at(core, c));
	TELL_GUESTS(core, u, on_ended, c, node);
}

static void on_tables(void *core, const struct core_context *c, const struct core_change *change,
		      struct core_update *u)
{
	const char *first = json_object_iter_key(json_object_iter(change->tables)), *name;
	json_t *online;

	rgm_load_tables(at(core, c), change->tables, u);
	json_object_foreach(change->online, name, online)
		if (rg_find(core, name))
			rg_switch_with_commit(rg_find(core, name), json_is_true(online), change->by);
	count_change(core, json_object_size(change->tables) == 1 && !change->online
				   ? text_after(first, TABLE_RG)
				   : NULL);
	TELL_GUESTS(core, u, on_tables, c, change);
}

static void on_committed(void *core, const struct core_context *c, const struct core_commit *commit)
{
	election_committed(at(core, c), commit);
	records_committed(at(core, c), commit);
}

static void on_ran(void *core, const struct core_context *c, uint64_t run, const json_t *result,
		   struct core_update *u)
{
	rgm_ran(at(core, c), run, result, u);
	TELL_GUESTS(core, u, on_ran, c, run, result);
}

static void on_worked(void *core, const struct core_context *c, const struct core_worked *worked,
		      struct core_update *u)
{
	containers_worked(at(core, c), c, worked, u);
}

/* All members must place groups by the same knowledge, so the president tells them which nodes have no public
 * network. */
static void tell_cut_off(struct rgm *rgm, nodeset cut_off, struct core_update *u)
{
	if (rgm->cut_off_epoch != rgm->epoch) { /* what was sent in the last epoch may be lost */
		rgm->cut_off_epoch = rgm->epoch;
		rgm->cut_off_told = rgm_cut_off(rgm);
	}
	if (rgm->cut_off_told == cut_off)
		return;
	rgm->cut_off_told = cut_off;
	u_send(u, RGM_CUT_OFF, &(struct rgm_cut_off){ .nodes = cut_off });
}

static void tell_impairments(struct rgm *rgm, const enum impairment_kind *reported, struct core_update *u)
{
	if (!reported)
		return;
	FOR_EACH_NODE(id, rgm->known & ~rgm->containers) {
		if (rgm->impairments_epoch != rgm->epoch)
			rgm->impairments_told[id] = rgm->node[id].impairment;
		if (rgm->impairments_told[id] != reported[id])
			u_send(u, RGM_IMPAIRED, &(struct rgm_impaired){ .node = id, .kind = reported[id] });
		rgm->impairments_told[id] = reported[id];
	}
	rgm->impairments_epoch = rgm->epoch;
}

static void on_preside(void *core, const struct core_context *c, bool president, struct core_update *u)
{
	struct rgm *rgm = at(core, c);
	uint64_t left_ms;

	if (president) /* first, so that a decision which did not know of them is stale */
		tell_impairments(rgm, c->impairments, u);
	rgm_preside(rgm, president, u);
	if (president)
		tell_cut_off(rgm, c->cut_off, u);
	left_ms = president ? wishes_end_cut_off(rgm, c->cmm, c->cut_off, u) : 0;
	if (president && rgm->retry_ms)
		core_wake(u, c->now_ms + (uint64_t)MAX(rgm->retry_ms - rgm->now_ms, (int64_t)1));
	core_wake(u, left_ms ? c->now_ms + left_ms : 0);
}

static void on_work(void *core, const struct core_context *c, struct core_update *u)
{
	struct rgm *rgm = at(core, c);
	uint64_t left_ms;

	deps_index(rgm);
	if (rgm->self == c->self)
		services_tell(rgm, u);
	TELL_GUESTS(rgm, u, on_work, c);
	containers_work(rgm, c, u);
	holdings_work(rgm, !c->cmm || cmm_is_settled(c->cmm),
		      u); /* after the guests: a machine is known only with its containers */
	left_ms = wishes_left_ms(rgm, u);
	core_wake(u, left_ms ? c->now_ms + left_ms : 0);
}

/* ---- the whole ---- */

struct loading {
	struct rgm *rgm;
	const struct ccr *ccr;
	const char *prefix;
	struct core_update *u;
};

static void load_kind(const char *table, const json_t *data, void *ctx)
{
	struct loading *l = ctx;
	struct err err = { 0 };

	if (strncmp(table, l->prefix, strlen(l->prefix)) == 0 &&
	    rgm_load_table(l->rgm, table, ccr_table_gen(l->ccr, table), data, NULL, &err) < 0)
		core_note(l->u, "error", "%s", err.text);
}

static int restore(void *core, const struct core_context *c, const json_t *snapshot, struct core_update *u,
		   struct err *err)
{
	static const char *const prefixes[] = { "infrastructure", OPERATION_TABLE, "rgm_rt_", "rgm_rg_",
						RECORD_TABLE }; /* types before the groups that use them */
	struct rgm *rgm = at(core, c);

	rgm_reset(rgm);
	for (size_t i = 0; i < ARRAY_SIZE(prefixes); i++)
		ccr_each(c->ccr, load_kind, &(struct loading){ rgm, c->ccr, prefixes[i], u });
	return snapshot ? rgm_restore(rgm, snapshot, err) : 0;
}

static json_t *snapshot_of(const void *core)
{
	return rgm_snapshot(core);
}
static uint64_t digest_of(const void *core)
{
	return rgm_digest(core);
}

static void check(const void *core, bool all)
{
	rgm_check(core, all);
}

const struct core_ops rgm_core = {
	.check = check,
	.name = "rgm",
	.tag = "Cluster.RGM.rgmd",
	.messages = rgm_messages,
	.message = on_message,
	.members = on_members,
	.ready = on_ready,
	.worked = on_worked,
	.committed = on_committed,
	.dead = on_dead,
	.ended = on_ended,
	.tables = on_tables,
	.ran = on_ran,
	.work = on_work,
	.preside = on_preside,
	.snapshot = snapshot_of,
	.restore = restore,
	.digest = digest_of,
};
