#include "core/ops/members.h"

#include "base/buf.h"
#include "base/json.h"
#include "core/ccr/ccr.h"
#include "core/ops/message.h"
#include "core/rgm/message.h"

enum { CORES = 2 };

/* The cores of a node, in the same order as in the engine. */
static struct core core_at(const struct members *m, uint32_t node, size_t i)
{
	return i ? (struct core) { &rgm_core, m->rgm[node] } : (struct core) { &ops_core, m->ops[node] };
}

static struct core_context context_of(const struct members *m, uint32_t node)
{
	return (struct core_context) { .self = node, .now_ms = (uint64_t)m->clock_ms, .clock_ms = m->clock_ms, .ccr = m->ccr,
				      .cut_off = m->cut_off, .impairments = m->impairments };
}

#define TELL(m, node, event, ...) \
	for (size_t i_ = 0; i_ < CORES && nodeset_has((m)->live, node); i_++) { \
		const struct core_context context_ = context_of(m, node); \
		const struct core core_ = core_at(m, node, i_); \
		struct core_update u_ = { 0 }; \
		rgm_set_parked((m)->rgm[node], (m)->membership.parked, (m)->membership.exposed); \
		rgm_set_unconfirmed((m)->rgm[node], (m)->unconfirmed); \
		CORE_TELL(&core_, event, &context_, ##__VA_ARGS__, &u_); \
		(m)->take((m)->ctx, node, &u_); \
	}

void members_init(struct members *m, void (*take)(void *ctx, uint32_t node, struct core_update *u), void *ctx)
{
	*m = (struct members) { .ccr = ccr_new(0), .take = take, .ctx = ctx };
}

static void free_node(struct members *m, uint32_t node)
{
	m->ops[node] = ops_free(m->ops[node]);
	m->rgm[node] = rgm_free(m->rgm[node]);
}

void members_done(struct members *m)
{
	FOR_EACH_NODE(id, m->live)
		free_node(m, id);
	ccr_free(m->ccr);
	*m = (struct members) { 0 };
}

int members_add(struct members *m, nodeset nodes, const json_t *snapshot, struct err *err)
{
	int r = 0;

	FOR_EACH_NODE(id, nodes) {
		const struct core_context context = context_of(m, id);
		struct core_update u = { 0 };

		m->rgm[id] = rgm_new(id);
		m->ops[id] = ops_new(m->rgm[id], NULL, NULL);
		m->live |= node_bit(id);
		if (r == 0)
			r = rgm_core.restore(m->rgm[id], &context, snapshot, &u, err);
		m->cut_off |= rgm_cut_off(m->rgm[id]);
		core_update_done(&u);
	}
	m->membership.members |= nodes;
	m->membership.lost &= ~nodes;
	return r;
}

void members_remove(struct members *m, nodeset nodes)
{
	FOR_EACH_NODE(id, nodes & m->live)
		free_node(m, id);
	m->live &= ~nodes;
	m->membership.members &= ~nodes;
	m->membership.ready &= ~nodes;
	if (!nodeset_has(m->membership.ready, m->president))
		m->president = nodeset_next(m->membership.ready, 0);
}

void members_tell(struct members *m)
{
	m->membership.epoch++;
	FOR_EACH_NODE(id, m->live)
		TELL(m, id, members, &m->membership);
	m->membership.formed = false;
}

void members_ready(struct members *m, uint32_t node)
{
	m->membership.ready |= node_bit(node);
	if (!m->president)
		m->president = node;
	FOR_EACH_NODE(id, m->live)
		TELL(m, id, ready, node, m->membership.members, m->membership.ready);
}

void members_dead(struct members *m, uint32_t node)
{
	m->membership.lost &= ~node_bit(node);
	FOR_EACH_NODE(id, m->live)
		TELL(m, id, dead, node, "lease");
}

void members_ended(struct members *m, uint32_t node)
{
	m->membership.parked &= ~node_bit(node);
	m->membership.exposed &= ~node_bit(node);
	FOR_EACH_NODE(id, m->live)
		TELL(m, id, ended, node);
}

void members_tables(struct members *m, const json_t *commit)
{
	struct core_change change = { .tables = ju_obj(commit, "tables"), .online = ju_obj(commit, "online") };
	uint64_t n = ccr_last_commit(m->ccr) + 1;
	const char *name;
	json_t *data;

	text_printf(change.tx, sizeof change.tx, "%s", ju_str(commit, "tx", ""));
	text_printf(change.by, sizeof change.by, "%s", ju_str(commit, "by", ""));
	json_object_foreach(change.tables, name, data)
		ccr_load(m->ccr, name, n, json_is_object(data) ? data : NULL);
	FOR_EACH_NODE(id, m->live)
		TELL(m, id, tables, &change);
}

void members_committed(struct members *m, const struct core_commit *commit)
{
	FOR_EACH_NODE(id, m->live) {
		const struct core_context context = context_of(m, id);

		ops_core.committed(m->ops[id], &context, commit);
		rgm_core.committed(m->rgm[id], &context, commit);
		ops_core.check(m->ops[id], true);
	}
}

void members_preside(struct members *m)
{
	FOR_EACH_NODE(id, m->live) {
		TELL(m, id, work);
		TELL(m, id, preside, id == m->president);
	}
}

int members_read(uint32_t from, const json_t *json, struct message *ret, struct err *err)
{
	int r = 0;

	for (size_t i = 0; i < CORES && r == 0; i++)
		r = message_read(core_at(&(struct members) { 0 }, 0, i).ops->messages, from, json, ret, err);
	return r;
}

void members_message(struct members *m, uint32_t node, const struct message *message)
{
	TELL(m, node, message, message);
}

void members_ran(struct members *m, uint32_t node, uint64_t run, const json_t *result)
{
	TELL(m, node, ran, run, result);
}

void members_worked(struct members *m, uint32_t node, const struct core_worked *worked)
{
	const struct core_context context = context_of(m, node);
	struct core_update u = { 0 };

	rgm_core.worked(m->rgm[node], &context, worked, &u);
	m->take(m->ctx, node, &u);
}
