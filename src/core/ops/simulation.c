/* The log, the clock and the machines of a simulation; see simulation.h.
 *
 * pump() delivers the log to every member in the same order, commits, and lets the president decide, until nothing is left to do at this
 * moment.  `due` has later events, ordered by time: methods that end, and nodes that are detected as lost and declared dead.  From the crash
 * of a node to its detection the log stands still, as the real ring does. */
#include "core/ops/simulation.h"

#include "base/infrastructure.h"
#include "base/shapes/effects.h"
#include "base/shapes/forecast.h"
#include "core/ccr/ccr.h"
#include "core/ops/members.h"
#include "core/ops/message.h"
#include "core/rgm/copies.h"
#include "core/rgm/election.h"
#include "core/rgm/links.h"
#include "core/rgm/obstacles.h"
#include "core/rgm/placement.h"
#include "core/rgm/waits.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#define STEPS_MAX 1000000       /* limit of simulation_settle(): more steps mean an endless loop */
#define TARGET_DEPTH 16         /* ends the search if a table has a circle of affinities */

enum due_kind { DUE_METHOD, DUE_MISSED, DUE_DEAD, DUE_ENDED };
struct due {
	struct due *next;
	int64_t     at_ms;
	enum due_kind kind;
	uint32_t    node;               /* METHOD, DEAD */
	nodeset     nodes;              /* MISSED */
	uint64_t    run;
	struct simulation_end end;      /* METHOD */
	json_t     *fact;               /* METHOD: the fact to add when it ends */
	int64_t     limit_ms;           /* METHOD: a start waits for its cluster file systems until then; 0: it is no start */
};

struct simulation {
	struct simulation_config config;
	struct members members;
	int64_t  now_ms;
	int64_t  requests, answers;
	json_t  *log;                   /* [from, message] */
	size_t   log_at;
	json_t  *commits;
	json_t  *facts;
	uint64_t moves;                 /* rgm.moves in the snapshot */
	json_t  *copies;                /* group -> rg_awaited_copies() in the snapshot, because a simulated instance reports nothing */
	struct due *due;
	unsigned frozen;                /* crashes that are not detected yet, and stalls */
	uint32_t awaited_ms[CMM_NODE_ID_MAX + 1];       /* the patience at the last crash of each node */
	nodeset  aborting;              /* nodes that panic after the present event */
	nodeset  departing;             /* nodes that leave after the present event, because their request was granted */
	int64_t  leave_request[CMM_NODE_ID_MAX + 1];
	nodeset  containers;            /* those that run */
	const struct device_work *awaits[CMM_NODE_ID_MAX + 1];  /* for a container: the request of its machine that has no answer yet */
	bool     pumping;
};

static void take_update(void *ctx, uint32_t id, struct core_update *u);

struct simulation *simulation_new(const struct simulation_config *config)
{
	struct simulation *r = xcalloc(1, sizeof *r);

	r->config = *config;
	members_init(&r->members, take_update, r);
	r->members.clock_ms = config->wall_ms;
	r->log = json_array();
	r->commits = json_array();
	r->facts = json_array();
	r->copies = json_object();
	return r;
}

static void due_free(struct due *due)
{
	json_decref(due->fact);
	free(due);
}

struct simulation *simulation_free(struct simulation *r)
{
	if (!r)
		return NULL;
	members_done(&r->members);
	while (r->due) {
		struct due *due = r->due;

		r->due = due->next;
		due_free(due);
	}
	for (size_t i = 0; i < ARRAY_SIZE(r->awaits); i++)
		shape_free(r->awaits[i]);
	json_decref(r->log);
	json_decref(r->commits);
	json_decref(r->facts);
	json_decref(r->copies);
	free(r);
	return NULL;
}

const json_t *simulation_facts(const struct simulation *r) { return r->facts; }
nodeset simulation_members(const struct simulation *r) { return r->members.live; }

const struct rgm *simulation_rgm(const struct simulation *r)
{
	const struct members *m = &r->members;

	return m->live ? m->rgm[nodeset_has(m->live, m->president) ? m->president : nodeset_next(m->live, 0)] : NULL;
}

/* The obstacle of a group that has come along, such as a device group, counts as well. */
static enum reason_kind obstacle_after_move(const struct simulation *r, const struct rgm_rg *rg, uint32_t id, unsigned depth, char *why)
{
	enum reason_kind kind = rg_obstacle(rg, id, 0, why);

	for (size_t i = 0; i < rg->link_count && depth && !kind; i++) {
		const struct rgm_rg *target = rg->links[i].target;

		if (target && (IN(rg->links[i].kind) & LINK_STRONG & LINK_POSITIVES) && !rg_is_scalable(target) && target->all.moved > r->moves &&
		    obstacle_after_move(r, target, link_node(target, id), depth - 1, why))
			kind = why_not(why, REASON_TARGET_UNABLE, FIELDS(.group = target->name));
	}
	return kind;
}

char *simulation_obstacle(const struct simulation *r, const char *group, const char *node)
{
	const struct rgm_rg *rg = simulation_rgm(r) ? rg_find(simulation_rgm(r), group) : NULL;
	uint32_t id = rg ? rgm_node_id(rg->rgm, node) : 0;
	char why[WHY_NOT_SIZE];

	return rg && (obstacle_after_move(r, rg, id, TARGET_DEPTH, why) || node_is_impaired(rg->rgm, id, why)) ? xstrdup(why) : NULL;
}

static void note_copies(struct simulation *r)
{
	const struct rgm *rgm = simulation_rgm(r);

	for (size_t g = 0; rgm && g < rgm->rg_count; g++)
		ju_set_int(r->copies, rgm->rgs[g]->name, (int64_t)rg_awaited_copies(rgm->rgs[g]));
}

bool simulation_stalls_commits(const struct simulation *r, const char *group)
{
	const struct rgm_rg *rg = simulation_rgm(r) ? rg_find(simulation_rgm(r), group) : NULL;

	return rg && rg_loses_last_replica(rg, (nodeset)ju_int(r->copies, group, 0), 0);
}

/* ---- facts ---- */

#define FACT(r, kind, ...) forecast_step_json(&(struct forecast_step) { .e = kind, .at = (r)->now_ms, __VA_ARGS__ })

static const char *name_of(const struct simulation *r, uint32_t id)
{
	const struct rgm *rgm = simulation_rgm(r);

	return rgm ? rgm_node_name(rgm, id) : "?";
}

static void node_fact(struct simulation *r, uint32_t id, const char *state, const char *text)
{
	ju_push(r->facts, FACT(r, "node", .node = name_of(r, id), .state = state, .text = text));
}

/* Inserts the decision at `place`, before the facts that followed from it. */
static void decision_fact(struct simulation *r, size_t place, const struct message *message)
{
	const struct rgm_decision *d = message_body(message);
	_cleanup_(strlist_done) struct strlist names = { 0 };

	FOR_EACH_NODE(id, d->nodes)
		strlist_add(&names, name_of(r, id));
	json_array_insert_new(r->facts, place, FACT(r, "decision", .rg = d->rg, .do_ = ju_str(message->json, "do", ""), .rs = d->rs, .why = d->why,
						    .node = d->node ? name_of(r, d->node) : NULL, .nodes = names, .has.nodes = true));
}

/* The states of the group that a message is about, before and after it. */
struct seen { enum rg_state rg[CMM_NODE_ID_MAX + 1]; enum rs_state *rs; };

static struct rgm_rg *subject(const struct simulation *r, const json_t *m)
{
	const char *name = ju_str(m, "rg", NULL);

	return name && simulation_rgm(r) ? rg_find(simulation_rgm(r), name) : NULL;
}

static void look_at_group(const struct rgm_rg *rg, struct seen *seen)
{
	if (!rg)
		return;
	seen->rs = xcalloc(rg->rs_count * (CMM_NODE_ID_MAX + 1), sizeof *seen->rs);
	FOR_EACH_NODE(id, rg->rgm->known) {
		seen->rg[id] = rg->all.on[id].state;
		for (size_t i = 0; i < rg->rs_count; i++)
			seen->rs[i * (CMM_NODE_ID_MAX + 1) + id] = rg->rs[i]->all.on[id].state;
	}
}

static void tell_states(struct simulation *r, const struct rgm_rg *rg, const struct seen *seen)
{
	FOR_EACH_NODE(id, rg->rgm->known) {
		for (size_t i = 0; i < rg->rs_count; i++)
			if (rg->rs[i]->all.on[id].state != seen->rs[i * (CMM_NODE_ID_MAX + 1) + id])
				ju_push(r->facts, FACT(r, "resource", .rg = rg->name, .rs = rg->rs[i]->name, .node = name_of(r, id),
						       .state = rs_state_names[rg->rs[i]->all.on[id].state]));
		if (rg->all.on[id].state != seen->rg[id])
			ju_push(r->facts, FACT(r, "group", .rg = rg->name, .node = name_of(r, id), .state = rg_state_names[rg->all.on[id].state]));
	}
}

/* ---- what takes time ---- */

static void due_insert(struct simulation *r, struct due *due)
{
	struct due **at = &r->due;

	while (*at && (*at)->at_ms <= due->at_ms)
		at = &(*at)->next;
	due->next = *at;
	*at = due;
}

static struct due *due_add(struct simulation *r, enum due_kind kind, int64_t in_ms)
{
	struct due *due = xcalloc(1, sizeof *due);

	due->kind = kind;
	due->at_ms = r->now_ms + in_ms;
	due_insert(r, due);
	return due;
}

/* The methods of a dead node never end. */
static void due_forget(struct simulation *r, uint32_t node)
{
	for (struct due **at = &r->due; *at;) {
		struct due *due = *at;

		if (due->kind != DUE_METHOD || due->node != node) {
			at = &due->next;
			continue;
		}
		*at = due->next;
		due_free(due);
	}
}

/* The one failure that is known in advance: an address does not start without a public network.  Its first method may be
 * Start (core/rgm/plumbing.h). */
static bool lacks_network(const struct rgm *rgm, const struct simulation_run *run)
{
	const struct rgm_rs *rs = rgm->node[run->node].cut_off ? rs_find(rgm, run->rs) : NULL;

	return rs && rs_is_address(rs) &&
	       (streq(run->method, rt_method_names[METHOD_PRENET_START]) ||
		streq(run->method, rt_method_names[METHOD_START]));
}

static void launch_method(struct simulation *r, uint32_t id, const json_t *json)
{
	_cleanup_shape_ const struct method_run *run = method_run_read(json);
	const struct rgm *place = rgm_for_caller(r->members.rgm[id], run->has.container ? run->container : NULL, NULL);
	const struct rgm_rg *rg = rg_find(place, run->rg);
	struct simulation_run what = { .node = place->self, .node_name = name_of(r, place->self),
				      .rg = run->rg, .rs = run->rs, .method = run->method, .timeout_s = run->timeout, .argv = &run->argv,
				      .rgm = place, .lacks_replica = rg && rg_lacks_replica(rg, place->self) };
	struct simulation_end end = { 0 };
	struct due *due;
	json_t *f;

	r->config.method(r->config.ctx, &what, &end);
	f = FACT(r, "run", .node = what.node_name, .rg = what.rg, .rs = what.rs, .method = what.method, .ms = end.ms, .measured = end.measured,
		 .has = { .ms = true, .measured = true });
	ju_push(r->facts, f);
	if (lacks_network(place, &what)) {
		end.exit = 1;
		ju_set_str(f, "fails", "the node has no public network");
	}
	due = due_add(r, DUE_METHOD, end.ms);
	due->node = id;
	due->run = (uint64_t)run->run;
	due->end = end;
	if (streq(what.method, rt_method_names[METHOD_START]))
		due->limit_ms = r->now_ms + what.timeout_s * 1000;
	due->fact = json_deep_copy(f);
	ju_set_str(due->fact, "e", "ran");
	ju_set_int(due->fact, "at", due->at_ms);
	ju_set_int(due->fact, "exit", end.exit);
	ju_set_bool(due->fact, "timed_out", end.timed_out);
	ju_set_bool(due->fact, "ok", !end.exit && !end.timed_out);
}

/* ---- containers ---- */

/* Returns the machine that runs this container, or 0 if `id` is a machine. */
static uint32_t machine_of(const struct simulation *r, uint32_t id) { return infra_container_node(ccr_table(r->members.ccr, "infrastructure"), id); }

static void take_container_request(struct simulation *r, const json_t *request)
{
	_cleanup_shape_ const struct device_work *work = device_work_read(request);
	uint32_t id = (uint32_t)work->container;

	if (streq(work->op, "kill")) {
		node_fact(r, id, "panics", NULL);
		r->aborting |= node_bit(id);
	} else if (id) {
		shape_free(r->awaits[id]);
		r->awaits[id] = TAKE_PTR(work);
	}
}

/* Tells one machine that a container has started or ended; false: all machines know the truth. */
static bool answer_machine(struct simulation *r)
{
	for (uint32_t id = CMM_NODE_ID_MAX; id; id--)
		if (r->awaits[id] && nodeset_has(r->containers, id) == streq(r->awaits[id]->op, "await_start")) {
			_cleanup_shape_ const struct device_work *work = TAKE_PTR(r->awaits[id]);

			if (nodeset_has(r->members.live, machine_of(r, id)))
				members_worked(&r->members, machine_of(r, id), &(struct core_worked) { .request = work });
			return true;
		}
	return false;
}

/* Ends the containers among the nodes, and those of the machines among them. */
static void end_containers(struct simulation *r, nodeset nodes, const char *state)
{
	FOR_EACH_NODE(id, r->containers) {
		if (nodeset_has(nodes, id))
			node_fact(r, id, state, NULL);
		if (nodeset_has(nodes, id) || nodeset_has(nodes, machine_of(r, id)))
			r->containers &= ~node_bit(id);
	}
}

/* ---- updates ---- */

static void on_answer(struct simulation *r, uint32_t id, const json_t *json);

static void take_update(void *ctx, uint32_t id, struct core_update *u)
{
	struct simulation *r = ctx;
	json_t *v;
	size_t i;

	json_array_foreach(u->send, i, v)
		ju_push(r->log, ju_pack("[I,O]", (json_int_t)id, v));
	json_array_foreach(u->run, i, v)
		launch_method(r, id, v);
	json_array_foreach(u->answer, i, v)
		on_answer(r, id, v);
	json_array_foreach(u->device, i, v)
		take_container_request(r, v);
	json_array_extend(r->commits, u->commit);
	if (u->panic[0]) {
		node_fact(r, id, "panics", u->panic);
		r->aborting |= node_bit(id);
	}
	core_update_done(u);
}

void simulation_table(struct simulation *r, const char *table, uint64_t gen, const json_t *data)
{
	_cleanup_json_ json_t *with_level = r->config.level && streq(table, "infrastructure") ? json_deep_copy(data) : NULL;
	_cleanup_free_ char *level = xasprintf("%u", r->config.level);

	if (with_level)
		infra_set_cluster(with_level, CLUSTER_LEVEL, level);
	ccr_load(r->members.ccr, table, gen, with_level ?: data);
}

static void commit_table(struct simulation *r, const struct table_commit *c)
{
	members_tables(&r->members, c->json);
	members_committed(&r->members, &(struct core_commit) { .tx = c->tx, .n = ccr_last_commit(r->members.ccr) });
}

void simulation_commit(struct simulation *r, const char *table, const json_t *data)
{
	ju_push(r->commits, ju_pack("{ss,s{sO}}", "tx", "", "tables", table, (json_t *)data));
}

static void deliver(struct simulation *r, uint32_t from, const json_t *m)
{
	_cleanup_free_ struct seen *seen = xcalloc(1, sizeof *seen);
	uint32_t first = nodeset_next(r->members.live, 0);
	size_t place = json_array_size(r->facts);
	struct rgm_rg *rg = subject(r, m);
	uint64_t before = rg ? rg->all.ver : 0;
	struct message message;
	int known = members_read(from, m, &message, NULL);

	assert(known == 1);
	look_at_group(rg, seen);
	FOR_EACH_NODE(id, r->members.live) {
		members_message(&r->members, id, &message);
		/* A stale decision changes nothing. */
		if (id == first && rg && rg_find(r->members.rgm[id], rg->name)->all.ver != before && message.kind == &rgm_messages[RGM_DECISION])
			decision_fact(r, place, &message);
	}
	if (rg)
		tell_states(r, rg, seen);
	free(seen->rs);
}

static void die(struct simulation *r, nodeset nodes, uint32_t patience_ms)
{
	uint32_t missed_ms = patience_ms > r->config.takeover_ms ? patience_ms : r->config.detect_ms;
	nodeset members = r->members.membership.members;

	end_containers(r, nodes, "dead");
	nodes &= r->members.live;
	if (!nodes)
		return;
	FOR_EACH_NODE(id, nodes)
		node_fact(r, id, "dies", NULL);
	FOR_EACH_NODE(id, nodes)
		due_forget(r, id);
	members_remove(&r->members, nodes);
	r->members.membership.members = members;        /* the other nodes have not noticed the crash yet */
	r->frozen++;
	due_add(r, DUE_MISSED, missed_ms)->nodes = nodes;
	FOR_EACH_NODE(id, nodes) {
		r->awaited_ms[id] = patience_ms;
		due_add(r, DUE_DEAD, MAX(r->config.takeover_ms, missed_ms))->node = id;
	}
}

/* The nodes leave cleanly, so there is no need to wait until they are dead. */
static void depart(struct simulation *r, nodeset nodes)
{
	FOR_EACH_NODE(id, nodes) {
		node_fact(r, id, "left", NULL);
		due_forget(r, id);
	}
	members_remove(&r->members, nodes);
	members_tell(&r->members);
}

/* Runs until nothing is left to do at this moment. */
static void pump(struct simulation *r)
{
	if (r->pumping)
		return;
	r->pumping = true;
	while (r->members.live) {
		if (r->aborting) {
			die(r, r->aborting, 0);
			r->aborting = 0;
		}
		if (r->departing) {
			nodeset nodes = r->departing & r->members.live;

			end_containers(r, r->departing, "left");
			r->departing = 0;
			if (nodes)
				depart(r, nodes);
			continue;
		}
		if (r->frozen)
			break;
		members_preside(&r->members);
		if (json_array_size(r->commits)) {
			_cleanup_shape_ const struct table_commit *c = table_commit_read(json_array_get(r->commits, 0));

			json_array_remove(r->commits, 0);
			commit_table(r, c);
		} else if (r->log_at < json_array_size(r->log)) {
			json_t *e = json_array_get(r->log, r->log_at++);

			deliver(r, (uint32_t)json_integer_value(json_array_get(e, 0)), json_array_get(e, 1));
		} else if (!answer_machine(r)) {
			break;
		}
	}
	if (r->log_at == json_array_size(r->log)) {
		json_array_clear(r->log);
		r->log_at = 0;
	}
	r->pumping = false;
}

/* ---- nodes ---- */

int simulation_form(struct simulation *r, nodeset members, struct err *err)
{
	int ret;

	FOR_EACH_NODE(id, members)
		r->containers |= machine_of(r, id) ? node_bit(id) : 0;
	members &= ~r->containers;
	ret = members_add(&r->members, members, NULL, err);
	if (ret < 0)
		return ret;
	FOR_EACH_NODE(id, members)
		r->members.membership.member[id].incarnation = ++r->members.incarnation;
	r->members.membership.formed = true;
	members_tell(&r->members);
	FOR_EACH_NODE(id, members)
		members_ready(&r->members, id);
	pump(r);
	return 0;
}

int simulation_continue(struct simulation *r, const json_t *snapshot, struct err *err)
{
	struct cmm_membership *membership = &r->members.membership;
	struct rgm_node nodes[CMM_NODE_ID_MAX + 1] = { 0 };
	nodeset ready = 0, lost = 0;
	int ret = snapshot_nodes(snapshot, nodes, err);

	if (ret < 0)
		return ret;
	if (ju_bool(snapshot, "forming", false))
		return err_set(err, -EAGAIN, "the cluster is forming; ask again when its members have joined");
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++) {
		if (machine_of(r, id)) {
			r->containers |= nodes[id].state == NODE_UP && !nodes[id].stopped ? node_bit(id) : 0;
			continue;
		}
		ready |= nodes[id].state == NODE_UP ? node_bit(id) : 0;
		lost |= nodes[id].state == NODE_LOST ? node_bit(id) : 0;
		membership->member[id].incarnation = nodes[id].incarnation;
		r->members.incarnation = MAX(r->members.incarnation, nodes[id].incarnation);
	}
	ret = members_add(&r->members, ready, snapshot, err);
	if (ret < 0)
		return ret;
	membership->epoch = (uint64_t)ju_int(snapshot, "epoch", 0);
	membership->ready = ready;
	membership->lost = lost;
	r->members.president = nodeset_next(ready, 0);
	FOR_EACH_NODE(id, ready) {
		r->members.rgm[id]->is_forecast = r->config.level != 0;
		r->moves = r->members.rgm[id]->moves;
		rgm_simulate(r->members.rgm[id]);
	}
	note_copies(r);
	FOR_EACH_NODE(id, lost)
		due_add(r, DUE_DEAD, r->config.takeover_ms)->node = id;
	membership->parked = r->config.parked;
	membership->exposed = r->config.exposed;
	r->members.unconfirmed = r->config.unconfirmed;
	FOR_EACH_NODE(id, membership->parked)
		due_add(r, DUE_ENDED, r->config.heartbeat_ms)->node = id;
	FOR_EACH_NODE(id, ready) {
		struct core_update u = { 0 };

		rgm_go_on(r->members.rgm[id], &u);
		take_update(r, id, &u);
	}
	pump(r);
	return 0;
}

void simulation_lose(struct simulation *r, nodeset nodes)
{
	uint32_t patience_ms = UINT32_MAX;

	FOR_EACH_NODE(id, nodes & r->members.live)
		patience_ms = MIN(patience_ms, r->config.patience_ms[id]);
	die(r, nodes, patience_ms);
	pump(r);
}

void simulation_stall(struct simulation *r) { r->frozen++; }

static void missed(struct simulation *r, nodeset nodes)
{
	r->frozen--;
	FOR_EACH_NODE(id, nodes)
		if (r->members.live)
			node_fact(r, id, "lost", NULL);
	r->members.membership.members &= ~nodes;
	r->members.membership.lost |= nodes;
	members_tell(&r->members);
}

static void dead(struct simulation *r, uint32_t node)
{
	uint32_t silent_ms = MAX(r->config.takeover_ms, r->awaited_ms[node]);

	if (!nodeset_has(r->members.membership.lost, node))
		return;         /* the node is back */
	if (r->members.live)
		node_fact(r, node, "dead", NULL);
	if (r->config.heartbeat_ms > silent_ms && !nodeset_has(r->config.fenced, node)) {
		r->members.membership.parked |= node_bit(node);
		due_add(r, DUE_ENDED, r->config.heartbeat_ms - silent_ms)->node = node;
	}
	r->members.unconfirmed |= node_bit(node) & r->config.unguarded & ~r->config.fenced;
	members_dead(&r->members, node);
}

void simulation_join(struct simulation *r, uint32_t node)
{
	json_t *snapshot;

	if (!r->members.live || nodeset_has(r->members.live, node))
		return;
	node_fact(r, node, "joins", NULL);
	if (machine_of(r, node)) {
		r->containers |= node_bit(node);
		pump(r);
		return;
	}
	r->members.membership.members |= node_bit(node);
	r->members.membership.lost &= ~node_bit(node);
	r->members.membership.parked &= ~node_bit(node);
	r->members.membership.exposed &= ~node_bit(node);
	r->members.unconfirmed &= ~node_bit(node);
	r->members.membership.member[node] = (struct cmm_member) { .incarnation = ++r->members.incarnation };
	members_tell(&r->members);
	snapshot = rgm_snapshot(simulation_rgm(r));
	(void)members_add(&r->members, node_bit(node), snapshot, NULL);         /* cannot fail: the other members have the same tables */
	json_decref(snapshot);
	members_ready(&r->members, node);
	pump(r);
}

/* ---- requests ---- */

int64_t simulation_request(struct simulation *r, uint32_t from, const json_t *request, const char *by)
{
	uint32_t machine = machine_of(r, from) ? machine_of(r, from) : from;
	json_t *message;
	char id[32];

	if (!nodeset_has(r->members.live, machine))
		return 0;
	(void)snprintf(id, sizeof id, "%" PRId64, ++r->requests);
	message = ops_request_message(request, id, by, 0);
	if (from != machine)
		ju_set_int(message, "as", from);
	ju_push(r->log, ju_pack("[I,o]", (json_int_t)machine, message));
	pump(r);
	return r->requests;
}

static void on_answer(struct simulation *r, uint32_t id, const json_t *json)
{
	_cleanup_shape_ const struct core_answer *answer = core_answer_read(json);
	int64_t request = strtoll(answer->id, NULL, 10);

	ju_push(r->facts, FACT(r, "answer", .request = request, .code = answer->code, .text = answer->text, .has.request = true, .has.code = true));
	r->answers += request != 0;
	FOR_EACH_NODE(container, r->containers)
		id = request == r->leave_request[container] ? container : id;
	if (!request || request != r->leave_request[id])
		return;
	if (answer->code == 0)
		r->departing |= node_bit(id);
	else
		node_fact(r, id, "stays", NULL);
	r->leave_request[id] = 0;
}

void simulation_leave(struct simulation *r, uint32_t node)
{
	json_t *request = ju_pack("{ss,ss}", "op", "node_leave", "node", name_of(r, node));

	r->leave_request[node] = r->requests + 1;
	(void)simulation_request(r, node, request, name_of(r, node));
	json_decref(request);
}

/* ---- time ---- */

static void pass(struct simulation *r, int64_t until_ms)
{
	r->now_ms = until_ms;
	r->members.clock_ms = r->config.wall_ms + until_ms;
}

static void end_method(struct simulation *r, struct due *due)
{
	_cleanup_free_ char *position = xasprintf(POSITION_LINE "0 %" PRIu64 " (assumed)", due->end.position);
	const char *output = !due->end.exit && streq(ju_str(due->fact, "method", ""), rt_method_names[METHOD_POSITION]) ? position : "";
	_cleanup_json_ json_t *result = ju_pack("{si,sb,ss,sf}", "exit", due->end.exit, "timed_out", due->end.timed_out, "output", output,
						"ms", (double)due->end.ms);

	ju_push(r->facts, TAKE_PTR(due->fact));
	members_ran(&r->members, due->node, due->run, result);
}

static bool lacks_files(const struct simulation *r, const struct due *due)
{
	const struct rgm_rs *rs = due->limit_ms && simulation_rgm(r) ? rs_find(simulation_rgm(r), ju_str(due->fact, "rs", "")) : NULL;

	return rs && rs_missing_server(rs);
}

/* A start does not end while its cluster file system has no server.  True: it is due again after the next event that could change that. */
static bool put_off(struct simulation *r, struct due *due)
{
	const struct due *next = r->due;

	if (!lacks_files(r, due))
		return false;
	while (next && lacks_files(r, next))
		next = next->next;
	if (!next && r->now_ms >= due->limit_ms) {
		due->end.timed_out = true;
		ju_set_bool(due->fact, "timed_out", true);
		ju_set_bool(due->fact, "ok", false);
		return false;
	}
	due->at_ms = next ? next->at_ms : due->limit_ms;
	ju_set_int(due->fact, "at", due->at_ms);
	due_insert(r, due);
	return true;
}

/* Runs the next event, and all events that follow from it at the same moment.  False: no event is left. */
static bool simulation_step(struct simulation *r)
{
	int64_t wakes_ms = simulation_rgm(r) ? simulation_rgm(r)->retry_ms - r->config.wall_ms : 0;
	struct due *due = r->due;

	if (!due)
		return false;
	if (wakes_ms > r->now_ms && wakes_ms < due->at_ms) {    /* the timer of the president runs only while something else is under way */
		pass(r, wakes_ms);
		pump(r);
		return true;
	}
	r->due = due->next;
	pass(r, MAX(r->now_ms, due->at_ms));
	if (put_off(r, due))
		return true;
	if (due->kind == DUE_METHOD)
		end_method(r, due);
	else if (due->kind == DUE_MISSED)
		missed(r, due->nodes);
	else if (due->kind == DUE_DEAD)
		dead(r, due->node);
	else if (nodeset_has(r->members.membership.parked, due->node))
		members_ended(&r->members, due->node);
	due_free(due);
	pump(r);
	return true;
}

void simulation_wait(struct simulation *r, int64_t ms)
{
	int64_t until = r->now_ms + ms;

	while (r->due && r->due->at_ms <= until)
		(void)simulation_step(r);
	pass(r, until);
	pump(r);
}

static bool has_work(const struct simulation *r)
{
	for (const struct due *due = r->due; due; due = due->next)
		if (due->kind != DUE_ENDED)
			return true;
	return r->answers < r->requests;
}

static int run_events(struct simulation *r, bool all, struct err *err)
{
	unsigned n = 0;

	pump(r);
	while ((all || has_work(r)) && simulation_step(r))
		if (++n > STEPS_MAX)
			return err_set(err, -ELOOP, "the simulation does not end within %u steps", STEPS_MAX);
	return 0;
}

int simulation_settle(struct simulation *r, struct err *err) { return run_events(r, true, err); }
int simulation_await(struct simulation *r, struct err *err)  { return run_events(r, false, err); }
