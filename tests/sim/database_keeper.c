/* The process of each keeper, and the methods that pass their work to it.  Time may pass before each action,
 * and the process may end there. */
#include <errno.h>

#include "database.h"

#define PUBLISH_MS 1000

/* A method that waits for the keeper. */
struct call {
	uint64_t run; /* 0: the place is free */
	enum keeper_event_kind kind;
	bool is_answered, ok;
	char text[200];
};

static struct process {
	struct keeper *keeper;
	struct keeper_setup setup;
	const struct keeper_effects *effects; /* whose action is due; NULL: the keeper waits for an event */
	struct keeper_report pulse;
	uint64_t due, tick_at;
	uint64_t looked_at; /* view_fingerprint() at the last look */
	struct call calls[16];
	uint64_t served; /* the run whose request the keeper has */
	/* Numbers of requests to the cluster: that of the action, and one about the role. */
	uint64_t request, asking;
	uint64_t write; /* the last request about the record, whose answer may come late */
	int request_result, write_result;
	enum keeper_action_kind asked;
	bool restart_is_due, copy_is_due, should_run;
	enum said copy_answer;
	enum keeper_state state;
} processes[NODES_MAX + 1];

char *const db_names[PEER + 1] = {
	[1] = (char[]){ "node1" }, (char[]){ "node2" }, (char[]){ "node3" },
	(char[]){ "node4" },	   (char[]){ "node5" }, [PEER] = (char[]){ "peer" }
};

const struct rgm_rs *db_role(uint32_t id)
{
	const struct sim_node *n = &w.node[id];

	return n->up && engine_is_ready(n->engine) ? rs_find(engine_rgm(n->engine), ROLE) : NULL;
}

bool db_can_ask_cluster(uint32_t id)
{
	const struct sim_node *n = &w.node[id];

	return n->up && !n->frozen && !n->hung && !n->parked && !lease_is_over(n) &&
	       engine_is_ready(n->engine);
}

bool db_keeper_runs(uint32_t id)
{
	return processes[id].should_run;
}

bool db_keeper_has_lock(uint32_t id)
{
	return processes[id].keeper;
}

bool db_ask_for_copy(uint32_t id)
{
	struct process *p = &processes[id];

	p->copy_answer = SAID_UNKNOWN;
	for (p->copy_is_due = true; p->copy_answer == SAID_UNKNOWN && p->keeper && !w.failure[0];)
		run_until(w.now + 10);
	p->copy_is_due = false;
	return p->copy_answer == SAID_YES;
}

void db_order_copy(uint32_t id)
{
	processes[id].copy_is_due = true;
}

static void wake_at(uint32_t id, uint64_t at)
{
	processes[id].due = at;
	schedule(at, EV_DATABASE, 0, id, NULL);
}

/* ---- methods ---- */

static struct call *find_call(struct process *p, uint64_t run)
{
	for (struct call *c = p->calls; c < p->calls + ARRAY_SIZE(p->calls); c++)
		if (c->run == run)
			return c;
	return NULL;
}

static struct call *oldest_call(struct process *p)
{
	struct call *oldest = NULL;

	for (struct call *c = p->calls; c < p->calls + ARRAY_SIZE(p->calls); c++)
		if (c->run && !c->is_answered && (!oldest || c->run < oldest->run))
			oldest = c;
	return oldest;
}

static void answer(uint32_t id, struct call *call, bool ok, const char *text)
{
	if (!call)
		return;
	trace("the keeper of node%u answers %s: %s", id, ok ? "yes" : "no", text);
	call->is_answered = true;
	call->ok = ok;
	text_printf(call->text, sizeof call->text, "%s\n", text);
	schedule(w.now, EV_RAN, id, call->run, NULL);
}

static enum keeper_event_kind kind_of(const char *rs, const char *method)
{
	if (streq(rs, INSTANCE))
		return streq(method, "Start")  ? KEEPER_PING
		       : streq(method, "Stop") ? KEEPER_STOP
					       : KEEPER_DONE;
	if (!streq(rs, ROLE))
		return KEEPER_DONE;
	if (streq(method, "Stop") || streq(method, "Postnet_stop"))
		return KEEPER_DEMOTE;
	return streq(method, "Position")       ? KEEPER_POSITION
	       : streq(method, "Prenet_start") ? KEEPER_PROMOTE
					       : KEEPER_DONE;
}

static void check_question(uint32_t id)
{
	const struct rgm_rs *rs = db_role(id);

	if (db.node[id].server.promoted)
		fail("node%u runs Position while it is the primary", id);
	if (rs && rs->rg->all.term && rs->rg->all.term < db.node[id].answered_term)
		fail("node%u is asked in term %" PRIu64 " after its answer in term %u", id, rs->rg->all.term,
		     db.node[id].answered_term);
}

/* A killed Stop still succeeds, as for the other resources. */
bool database_method_waits(uint32_t id, uint64_t run, const char *rs, const char *method, bool killed)
{
	enum keeper_event_kind kind = kind_of(rs, method);
	struct process *p = &processes[id];
	struct call *call = find_call(p, run);

	if (kind == KEEPER_DONE)
		return false;
	if (!call) {
		call = find_call(p, 0);
		*call = (struct call){ run, kind };
		p->should_run = kind == KEEPER_PING || (p->should_run && kind != KEEPER_STOP);
		if (kind == KEEPER_POSITION)
			check_question(id);
		if (!p->effects)
			wake_at(id, w.now);
	}
	return !call->is_answered && (!killed || kind == KEEPER_DEMOTE || kind == KEEPER_STOP);
}

char *end_database_method(uint32_t id, uint64_t run, int *code)
{
	struct call *call = find_call(&processes[id], run);

	if (!call)
		return NULL;
	call->run = 0;
	*code |= !call->ok;
	return xstrdup(call->text);
}

/* ---- the end of the process ---- */

static void end_process(uint32_t id)
{
	struct process *p = &processes[id];

	p->keeper = keeper_free(p->keeper);
	p->effects = NULL;
	p->request = p->asking = p->looked_at = p->tick_at = 0;
	p->restart_is_due = false;
	db.node[id].job.kind = JOB_NONE;
	db.node[id].stance = (struct stance){ 0 };
}

void db_forget_keeper(uint32_t id)
{
	end_process(id);
	processes[id] = (struct process){ 0 };
}

void db_kill_keeper(uint32_t id)
{
	struct call *call = processes[id].served ? find_call(&processes[id], processes[id].served) : NULL;

	if (!processes[id].keeper)
		return;
	trace("the keeper of node%u ends", id);
	if (call && call->kind == KEEPER_PROMOTE && !call->is_answered)
		answer(id, call, false, "the keeper has ended");
	end_process(id);
	db_end_server(id);
	wake_at(id, w.now + rnd_range(1, 50));
}

/* ---- a step ---- */

static int64_t keeper_clock(uint32_t id)
{
	return (int64_t)node_clock(&w.node[id], w.now);
}

static void step(uint32_t id, struct keeper_event *event)
{
	struct process *p = &processes[id];
	struct db_node *n = &db.node[id];

	event->now_ms = keeper_clock(id);
	event->wall_s = (int64_t)w.now / 1000;
	event->facts =
		(struct node_facts){ n->server.pid, n->memory, .is_asking = p->asking || p->restart_is_due,
				     .can_sound_peer = true,
				     .needs_restart = db_tls(id) == TLS_NEEDS_RESTART };
	p->effects = keeper_step(p->keeper, event);
	n->stance = p->effects->stance;
	if (p->effects->pulse)
		p->pulse = *p->effects->pulse;
	for (size_t i = 0; i < p->effects->note_count; i++)
		trace("the keeper of node%u logs: %s", id, p->effects->notes[i].text);
	if (p->state != p->effects->state)
		trace("the keeper of node%u is %s, with %zu entries", id,
		      keeper_states[p->effects->state].name, n->data.log.len);
	p->state = p->effects->state;
	if (p->effects->action.what == DO_NOTHING)
		p->effects = NULL;
}

static void end_action(uint32_t id, struct keeper_event *event, int result)
{
	if (result < 0)
		(void)err_set(&event->err, result, "%s", strerror(-result));
	step(id, event);
}

/* ---- the cluster ---- */

static const struct get_resource_reply *read_resource(uint32_t id, const char *name)
{
	_cleanup_json_ json_t *reply = rgm_resource_json(engine_rgm(w.node[id].engine), name, NULL, 0);

	return get_resource_reply_read(reply);
}

static void add_fingerprint(void *sum, const char *group, uint64_t fingerprint)
{
	if (streq(group, INSTANCES) || streq(group, ROLES))
		*(uint64_t *)sum += fingerprint;
}

static uint64_t view_fingerprint(uint32_t id)
{
	const struct rgm *rgm = engine_rgm(w.node[id].engine);
	uint64_t sum = rg_find(rgm, INSTANCES)->gen + (db_role(id) ? record_of(db_role(id)).serial : 0);

	(void)rgm_changed_groups(rgm, 0, add_fingerprint, &sum);
	return sum;
}

static void look(uint32_t id, bool at_both)
{
	_cleanup_shape_ const struct get_resource_reply *instances =
		at_both ? read_resource(id, INSTANCE) : NULL;
	_cleanup_shape_ const struct get_resource_reply *role = read_resource(id, ROLE);
	const struct replica_record record =
		db_role(id) ? record_of(db_role(id)) : (struct replica_record){ 0 };

	if (at_both) {
		processes[id].looked_at = view_fingerprint(id);
		db.node[id].seen_tls = tls_state_of_property(
			(FIND(instances->properties, name, "Replication_tls") ?: &no_property)->value);
	}
	db.node[id].seen_term = (uint32_t)role->election.term;
	db_note_record(&record);
	step(id, &(struct keeper_event){ KEEPER_DONE, .cluster = { instances, role } });
}

static json_t *control(const char *tag)
{
	return ju_pack("{ss,ss,ss,ss}", "op", "control", "tag", tag, "rg", ROLES, "rs", ROLE);
}

static void ask_about_role(uint32_t id, enum keeper_action_kind what, json_t *request)
{
	processes[id].asked = what;
	processes[id].asking = w.counter + 1;
	admin_request(id, request, NULL);
}

static void await_request(uint32_t id, json_t *request, uint64_t timeout_ms)
{
	processes[id].request = w.counter + 1;
	processes[id].request_result = -ETIMEDOUT;
	wake_at(id, w.now + (!w.calm && chance(5) ? 1 : timeout_ms));
	admin_request(id, request, NULL);
}

void database_answered(uint32_t id, uint64_t request, int64_t code)
{
	struct process *p = &processes[id];

	if (request && request == p->write) {
		p->write_result = code ? -EIO : 0;
		w.records += code == 0;
	}
	if (request && request == p->asking) {
		p->asking = 0;
		p->restart_is_due = p->asked == (code ? DO_MOVE_ROLE : DO_TAKE_HANDOVER);
	} else if (request && request == p->request) {
		p->request_result = code ? -EIO : 0;
		wake_at(id, w.now);
	}
}

/* A request may end the node, so it comes last. */
static void act_on_cluster(uint32_t id, const struct keeper_action *a)
{
	struct process *p = &processes[id];
	enum keeper_action_kind what = a->what == DO_MOVE_ROLE && a->in_place ? DO_RESTART_ROLE : a->what;
	uint64_t wait_ms = (uint64_t)MAX(a->end_ms - keeper_clock(id), INT64_C(1));

	if (what == DO_WRITE_RECORD) {
		p->write = w.counter + 1;
		p->write_result = -ETIMEDOUT;
		await_request(id, keeper_record_request(&p->setup, a), wait_ms);
	} else if (what == DO_AWAIT_RECORD) {
		p->request = p->write;
		p->request_result = p->write_result;
		wake_at(id, w.now + (p->write_result == -ETIMEDOUT ? wait_ms : 0));
	} else if (what == DO_PUBLISH) {
		await_request(id, keeper_status_request(&p->setup, INSTANCES, a), PUBLISH_MS);
	} else if (what == DO_RECORD_FLOOR) {
		json_t *request = keeper_floor_request(&p->setup, a);

		db.floor_entry[a->from.minor - 1] = db.node[id].data.log.entry[a->from.minor - 1].id;
		step(id, &(struct keeper_event){ KEEPER_DONE });
		admin_request(id, request, NULL);
	} else if (what >= DO_MOVE_ROLE) {
		json_t *request = what == DO_TAKE_HANDOVER
					  ? keeper_handover_request(&p->setup, a)
					  : control(what == DO_MOVE_ROLE ? "GIVEOVER" : "RESTART");

		step(id, &(struct keeper_event){ KEEPER_DONE });
		ask_about_role(id, what, request);
	} else if (what == DO_LOOK_IF_CHANGED && p->looked_at == view_fingerprint(id)) {
		step(id, &(struct keeper_event){ KEEPER_DONE });
	} else {
		look(id, what != DO_LOOK_AT_ROLE);
	}
}

/* ---- the loop ---- */

static void act(uint32_t id)
{
	struct process *p = &processes[id];
	const struct keeper_action *a = &p->effects->action;
	struct keeper_event event;

	memset(&event, 0, sizeof event);
	if (p->request) {
		p->request = 0;
		end_action(id, &event, p->request_result);
	} else if (a->what == DO_EXIT) {
		db_kill_keeper(id);
	} else if (a->what == DO_SLEEP) {
		wake_at(id, w.now + (uint64_t)MAX(a->end_ms - keeper_clock(id), INT64_C(1)));
		step(id, &event);
	} else if (a->what == DO_ANSWER) {
		answer(id, p->served ? find_call(p, p->served) : NULL, a->ok, a->text);
		if (!p->served && !p->copy_is_due && p->copy_answer == SAID_UNKNOWN)
			p->copy_answer = a->ok ? SAID_YES : SAID_NO;
		if (p->tick_at)
			step(id, &event);
		else
			db_kill_keeper(id); /* the method Position has answered by itself */
	} else if (a->what >= DO_INSPECT) {
		end_action(id, &event, db_act(id, p->effects, &event));
	} else if (db_can_ask_cluster(id)) {
		act_on_cluster(id, a);
	} else {
		end_action(id, &event, -EIO);
	}
}

static void tick(uint32_t id)
{
	struct process *p = &processes[id];
	int64_t now_ms = keeper_clock(id);
	struct keeper_event event = { KEEPER_TICK, .probe = { now_ms, p->pulse.since_ms, now_ms } };

	if (w.now < db.node[id].unfit_until)
		finding_add(event.probe.found.obstacle, "it is unfit");
	p->tick_at = w.now + (keeper_hurries(p->keeper, now_ms) ? KEEPER_HURRY_MS : KEEPER_LOOK_MS);
	step(id, &event);
}

static void serve(uint32_t id, uint64_t run, enum keeper_event_kind kind)
{
	processes[id].served = run;
	step(id, &(struct keeper_event){ kind, .end_ms = keeper_clock(id) + 60000 });
}

static void go_without_keeper(uint32_t id, struct call *call)
{
	struct process *p = &processes[id];

	if (p->should_run || (call && call->kind == KEEPER_POSITION)) {
		p->setup = (struct keeper_setup){ id, db_names, INSTANCE, ROLE, "/data", db.traits };
		p->keeper = keeper_new(&p->setup);
		p->tick_at = p->should_run;
		serve(id, p->should_run ? 0 : call->run, p->should_run ? KEEPER_BEGIN : KEEPER_POSITION);
	} else if (call) {
		answer(id, call, call->kind != KEEPER_PROMOTE, "no keeper runs");
	} else {
		p->due = UINT64_MAX;
	}
}

/* tick_at 1: the first tick, which comes before any request. */
static void bring_event(uint32_t id)
{
	struct process *p = &processes[id];
	struct call *call = oldest_call(p);

	if (!p->keeper) {
		go_without_keeper(id, call);
	} else if (call && p->tick_at != 1) {
		serve(id, call->run, call->kind);
	} else if (p->restart_is_due && db_can_ask_cluster(id)) {
		p->restart_is_due = false;
		ask_about_role(id, DO_RESTART_ROLE, control("RESTART"));
	} else if (w.now >= p->tick_at) {
		tick(id);
	} else if (keeper_awaits_winner(p->keeper, keeper_clock(id))) {
		wake_at(id, w.now + rnd_range(10, 100));
		step(id, &(struct keeper_event){ KEEPER_NEWS });
	} else if (p->copy_is_due || (!w.calm && rnd_upto(500) == 0)) {
		p->copy_is_due = false;
		serve(id, 0, KEEPER_RECOPY);
	} else {
		wake_at(id, p->tick_at);
	}
}

void db_wake_keeper(uint32_t id)
{
	struct process *p = &processes[id];
	const struct sim_node *n = &w.node[id];

	while (n->up && w.now >= p->due && !w.failure[0]) {
		bool changes = p->effects && (p->effects->action.what == DO_SAVE_MEMORY ||
					      p->effects->action.what == DO_SWAP_COPIES ||
					      p->effects->action.what == DO_WAIT_FOR);

		if (n->frozen || n->parked)
			wake_at(id, w.now + 20);
		else if (!p->effects)
			bring_event(id);
		else if (!w.calm && changes && chance(2))
			db_kill_keeper(id);
		else if (!w.calm && chance(3))
			wake_at(id, w.now + rnd_range(1, chance(10) ? 800 : 60));
		else
			act(id);
	}
}
