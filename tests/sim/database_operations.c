/* Operations on a database that has recovered: three in a row, most with a fault just after one of their
 * effects. The steps are those of src/databases/operations.  This file is their driver, the commands, and
 * what must hold. */
#include "database.h"
#include "databases/operations/operation.h"
#include "scha_err.h"

#define OPERATIONS   3
#define OPERATION_MS 150000 /* with its faults */
#define LOOK_MS	     250

enum mishap {
	POWER_CUT,
	RUNNER_CRASHES,
	NODE_CRASHES,
	RUNNER_ENDS,
	CANCELLATION,
	TOOLS_FAIL,
	RIVAL,
	MISHAP_COUNT
};

static struct trial {
	uint32_t host; /* the president, which has the runner */
	uint64_t life;
	struct operation_scene scene;
	struct database_view view;
	const struct operation_status *operation;
	struct operation_memory memory;
	uint64_t request;
	json_t *answer;
	unsigned failing_tools;
} t;

/* ---- the driver ---- */

static void forget_scene(void)
{
	shape_free(TAKE_PTR(t.scene.config));
	shape_free(TAKE_PTR(t.scene.status));
	shape_free(TAKE_PTR(t.operation));
}

static void end_runner(void)
{
	operation_memory_done(&t.memory);
	t.memory = (struct operation_memory){ 0 };
}

static bool presides(uint32_t id)
{
	return db_can_ask_cluster(id) && cmm_is_president(engine_cmm(w.node[id].engine));
}

static bool runner_lives(void)
{
	return t.host && w.node[t.host].up && w.node[t.host].life == t.life && !w.failure[0];
}

static json_t *with_groups(json_t *head, json_t *(*of)(const struct rgm *rgm, const char *name))
{
	const struct rgm *rgm = engine_rgm(w.node[t.host].engine);

	ju_set_new(head, "groups", ju_pack("[oo]", of(rgm, INSTANCES), of(rgm, ROLES)));
	return head;
}

/* False: there is no president now. */
static bool look(void)
{
	_cleanup_json_ json_t *config = NULL, *status = NULL;
	uint32_t id = 1;

	while (id <= w.nodes && !presides(id))
		id++;
	if (id > w.nodes)
		return false;
	if (id != t.host || !runner_lives())
		end_runner();
	t.host = id;
	t.life = w.node[id].life;
	config = with_groups(json_object(), rgm_group_config);
	status = with_groups(engine_status_head(w.node[id].engine), rgm_group_status);
	forget_scene();
	t.scene =
		(struct operation_scene){ INSTANCE, ccr_table(engine_ccr(w.node[id].engine), OPERATION_TABLE),
					  config_reply_read(config), status_reply_read(status),
					  (int64_t)w.now };
	t.operation = operation_table_get(t.scene.table, INSTANCE);
	return database_view_find(t.scene.config, t.scene.status, INSTANCE, &t.view);
}

void operation_request_answered(const json_t *answer)
{
	if (t.request && (uint64_t)ju_int(answer, "client", 0) == t.request && !t.answer)
		t.answer = json_deep_copy(answer);
}

static void send_request(json_t *request)
{
	json_decref(TAKE_PTR(t.answer));
	t.request = w.counter + 1;
	admin_request(t.host, request, NULL);
}

/* Its code; SCHA_ERR_RECONF: there is none. */
static int64_t await_answer(void)
{
	for (uint64_t end = w.now + OPERATION_MS; !t.answer && runner_lives() && w.now < end;)
		run_until(w.now + 5);
	t.request = 0;
	return ju_int(t.answer, "code", SCHA_ERR_RECONF);
}

/* A tool on a lost node ends when that node is dead. */
static void run_tool(const struct operation_effect *effect)
{
	const char *node = json_string_value(json_array_get(ju_arr(effect->request, "nodes"), 0));
	const struct node_status *status = status_machine(t.scene.status, node);
	_cleanup_json_ json_t *output = NULL, *reply = NULL;
	_cleanup_free_ char *text = NULL;
	uint32_t id = (uint32_t)status->id;

	run_until(w.now + rnd_range(5, 100));
	if (status->member && !db_can_ask_cluster(id))
		return;
	if (status->member) {
		output = db_run_tool(id, ju_str(effect->request, "tool", ""),
				     ju_str(effect->request, "tool_input", ""));
		text = output ? ju_dump(output) : xstrdup("it is refused");
		reply = ju_pack("{s[{ss,sb,ss}]}", "tool_output", "node", node, "ok",
				output && !t.failing_tools, "output", text);
		t.failing_tools -= t.failing_tools > 0;
	}
	operation_answered(&t.memory, effect, 0, "", reply);
}

/* ---- faults ---- */

static void cause(enum mishap mishap)
{
	_cleanup_shape_ const struct operation_work *work = NULL;

	run_until(w.now + rnd_upto(chance(50) ? 10 : 300));
	if (!runner_lives())
		return;
	trace("mishap %d of the operation", (int)mishap);
	work = operation_work_get(ccr_table(engine_ccr(w.node[t.host].engine), OPERATION_TABLE), INSTANCE);
	for (uint32_t id = 1; id <= w.nodes && mishap == POWER_CUT; id++)
		crash(id, "power cut");
	if (mishap == RUNNER_CRASHES)
		crash(t.host, "power cut");
	if (mishap == NODE_CRASHES)
		crash((uint32_t)(status_machine(t.scene.status, work->facts.node)->id
					 ?: (int64_t)rnd_range(1, w.nodes)),
		      "power cut");
	if (mishap == RUNNER_ENDS)
		t.life = 0;
	if (mishap == CANCELLATION)
		admin_request(t.host,
			      ju_pack("{ss,ss,sI}", "op", "operation_cancel", "rs", INSTANCE, "base",
				      (json_int_t)t.operation->id),
			      NULL);
	if (mishap == TOOLS_FAIL)
		t.failing_tools = streq(t.operation->step, "exchange") ? 6 : 1; /* that step insists */
	if (mishap == RIVAL)
		admin_request(t.host,
			      operation_begin_request(&operation_restart, INSTANCE, work, t.operation),
			      ju_pack("{sb}", "forbidden", true));
}

static void trace_effect(const struct operation_effect *effect)
{
	_cleanup_free_ char *text = w.verbose ? ju_dump(effect->request) : NULL;

	trace("the operation on node%u: %s", t.host, text ?: "");
}

/* False: it only waits. */
static bool take_turn(bool has_mishap)
{
	_cleanup_(operation_effect_done) struct operation_effect effect;
	bool is_sent = false;
	int64_t code;

	operation_next(&t.memory, &t.scene, &effect);
	if (!effect.request)
		return false;
	trace_effect(&effect);
	if (effect.kind == OPERATION_EXPLAIN) {
		_cleanup_json_ json_t *told = rgm_explain(engine_rgm(w.node[t.host].engine), ROLES);

		operation_answered(&t.memory, &effect, 0, "", told);
	} else if (json_object_get(effect.request, "tool")) {
		run_tool(&effect);
	} else {
		send_request(json_deep_copy(effect.request));
		is_sent = true;
	}
	if (has_mishap)
		cause(chance(30) ? POWER_CUT : (enum mishap)rnd_upto(MISHAP_COUNT));
	code = is_sent ? await_answer() : SCHA_ERR_RECONF;
	if (code != SCHA_ERR_RECONF && effect.kind == OPERATION_REQUEST)
		operation_answered(&t.memory, &effect, code, ju_str(t.answer, "text", ""), NULL);
	run_until(w.now + 1);
	return true;
}

/* ---- the commands ---- */

static struct db_node *node_of(const char *name)
{
	return &db.node[status_machine(t.scene.status, name)->id];
}

static bool is_whole(void)
{
	const struct database_view *v = &t.view;

	FOR_ALL(node, v->cluster->nodes)
		if (!node->member || *node->standby || !db_can_ask_cluster((uint32_t)node->id))
			return false;
	FOR_ALL(on, v->instances->nodes)
		if (!database_is_in_record(v, on->node) ||
		    (!database_is_primary(v, on->node) && !node_of(on->node)->server.streams))
			return false;
	return v->primary && node_of(v->primary)->server.promoted &&
	       database_other_replicas(v, NULL) + 1 == v->instances->nodes.n;
}

static bool await_whole(uint64_t ms)
{
	for (uint64_t end = w.now + ms; w.now < end && !w.failure[0]; run_until(w.now + LOOK_MS))
		if (look() && is_whole())
			return true;
	return false;
}

static char *plan_upgrade(void)
{
	const struct db_copy *data = &node_of(t.view.primary)->data;
	struct major_upgrade plan = { UPGRADE_CONVERTING, data->version, data->version + 1, (int64_t)w.now };

	db_identity(data, plan.identity);
	text_printf(plan.node, sizeof plan.node, "%s", t.view.primary);
	text_printf(plan.kept, sizeof plan.kept, "%s", database_best_replica(&t.view, &no_explain_reply));
	return upgrade_format(&plan);
}

static const struct choice {
	const struct operation_kind *kind;
	unsigned effects; /* about so many it has */
	bool loses;
} choices[] = {
	{ &operation_restore, 34, true },      { &operation_restart, 12 },	  { &operation_recopy, 3 },
	{ &operation_remove_node, 10 },	       { &operation_add_node, 9 },	  { &operation_upgrade, 20 },
	{ &operation_upgrade_back, 12, true }, { &operation_upgrade_confirm, 7 },
};

/* As the checks of its command. */
static bool is_allowed(const struct operation_kind *kind, const char *node)
{
	const struct major_upgrade u = database_upgrade(&t.view);
	bool has_node = FIND(t.view.instances->nodes, node, node);

	if (kind == &operation_upgrade_back)
		return u.phase == UPGRADE_UNCONFIRMED && FIND(t.view.role->nodes, node, u.kept);
	if (kind == &operation_upgrade_confirm)
		return u.phase == UPGRADE_UNCONFIRMED;
	if (kind == &operation_upgrade)
		return !u.phase && !db.traits.asks_for_position && t.view.instances->nodes.n == w.nodes;
	if (kind == &operation_add_node)
		return !has_node && node_of(node)->data.identity == node_of(t.view.primary)->data.identity;
	if (kind == &operation_remove_node)
		return has_node && t.view.instances->nodes.n > 2;
	if (kind == &operation_recopy)
		return has_node && !database_is_primary(&t.view, node);
	return has_node && (kind != &operation_restore || !u.phase);
}

static const struct choice *begin(void)
{
	_cleanup_free_ char *id = xasprintf("%" PRIu64, w.now), *plan = plan_upgrade();
	struct operation_work work = {
		.goal = id, .facts = { .id = id, .is_reusable = true, .is_new = true, .may_lose = true }
	};
	const struct choice *choice;

	do {
		choice = &choices[rnd_upto(ARRAY_SIZE(choices))];
		work.facts.node = t.scene.status->nodes.v[rnd_upto(w.nodes)]->name;
	} while (!is_allowed(choice->kind, work.facts.node));
	work.facts.node = choice->kind == &operation_restart ? NULL : work.facts.node;
	work.facts.plan = choice->kind == &operation_upgrade ? plan : database_value(&t.view, "Upgrade");
	db.backup = node_of(t.view.primary)->data;
	db.backup.log.len = rnd_range(1, db.backup.log.len);
	db.loss_asked = db.takes_back = choice->loses;
	trace("the operation %s begins", choice->kind->name);
	send_request(operation_begin_request(choice->kind, INSTANCE, &work, t.operation));
	return await_answer() == 0 ? choice : NULL;
}

/* ---- what must hold ---- */

static void check_outcome(const struct choice *choice, bool had_mishap, uint64_t losses)
{
	const char *kind = choice->kind->name, *state = t.operation->state;
	bool is_done = streq(state, OPERATION_DONE);
	const struct db_log *log = &node_of(t.view.primary)->data.log;

	if (!is_done && !(had_mishap && streq(state, OPERATION_UNDONE)))
		fail("the operation %s has ended as %s in the step %s", kind, state, t.operation->step);
	if (db_common_length(&db.acked, log) < db.acked.len ||
	    (w.losses != losses && !(is_done && choice->loses)))
		fail("the operation %s is %s, and has lost commits", kind, state);
	if (choice->kind == &operation_restore &&
	    is_done != (log->entry[db.backup.log.len].major == db.restored_major))
		fail("the restore is %s, but the primary has the other data", state);
	if (choice->kind == &operation_upgrade &&
	    is_done != (node_of(t.view.primary)->data.version > db.backup.version))
		fail("the upgrade is %s, but the primary has the other version", state);
	w.operations_done += is_done;
	w.operations_undone += !is_done;
}

static void try_one(void)
{
	uint64_t losses = w.losses, deaths = w.deaths + w.rejoins, end = w.now + OPERATION_MS;
	const struct choice *choice = begin();
	uint64_t effects = 0, first, second;

	if (!choice)
		return;
	first = rnd_upto(choice->effects * 5 / 4);
	second = chance(25) ? first + rnd_range(1, 10) : first;
	while (!w.failure[0]) {
		bool sees = look();

		if (sees && !operation_is_open(t.operation))
			break;
		if (sees && take_turn(effects == first || effects == second))
			effects++;
		else
			run_until(w.now + LOOK_MS);
		if (w.now > end)
			fail("the operation %s is still %s in the step %s", choice->kind->name,
			     t.operation->state, t.operation->step);
	}
	t.failing_tools = 0;
	end_runner();
	if (await_whole(CALM_MS))
		check_outcome(choice, effects > first || deaths != w.deaths + w.rejoins, losses);
	else
		fail("the operation %s is %s, but the database does not become whole", choice->kind->name,
		     t.operation->state);
	db.takes_back = false;
	db.restored_major = UINT64_MAX;
}

/* Nobody repairs anything from here on. */
void try_operations(void)
{
	if (!has_database() || db.peer.server.promoted || db.is_async || w.stepped || !plug_in_cables())
		return;
	db.next_repair = db.restored_major = UINT64_MAX;
	db_tools_begin();
	for (int i = 0; i < OPERATIONS && await_whole(1000); i++)
		try_one();
	forget_scene();
	json_decref(t.answer);
	t = (struct trial){ 0 };
}
