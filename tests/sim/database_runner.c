/* The runner of an operation, on the president, and the faults that hit it. */
#include "database_operations.h"
#include "scha_err.h"

struct db_sight seen;
const char *db_record = INSTANCE;

static struct driver {
	uint32_t host;
	uint64_t life;
	struct operation_memory memory;
	uint64_t request;
	json_t *answer;
	unsigned failing_tools;
} t;

static void forget_scene(void)
{
	shape_free(TAKE_PTR(seen.scene.config));
	shape_free(TAKE_PTR(seen.scene.status));
	shape_free(TAKE_PTR(seen.operation));
}

static void end_runner(void)
{
	operation_memory_done(&t.memory);
	t.memory = (struct operation_memory){ 0 };
}

void db_end_runner(void)
{
	end_runner();
	t.failing_tools = 0;
}

void db_runner_done(void)
{
	forget_scene();
	json_decref(t.answer);
	t = (struct driver){ 0 };
}

static bool presides(uint32_t id)
{
	return db_can_ask_cluster(id) && cmm_is_president(engine_cmm(w.node[id].engine));
}

static bool runner_lives(void)
{
	return t.host && w.node[t.host].up && w.node[t.host].life == t.life && !w.failure[0];
}

uint32_t runner_node(void)
{
	return t.host;
}

static bool sees_all(void)
{
	return subject_of(db_record).sort != SUBJECT_DATABASE;
}

static json_t *with_groups(json_t *head, json_t *(*of)(const struct rgm *rgm, const char *name))
{
	const struct rgm *rgm = engine_rgm(w.node[t.host].engine);

	ju_set_new(head, "groups", json_array());
	for (size_t i = 0; i < rgm->rg_count; i++) {
		const char *name = rgm->rgs[i]->name;

		if (sees_all() || streq(name, INSTANCES) || streq(name, ROLES))
			ju_push(ju_arr(head, "groups"), of(rgm, name));
	}
	return head;
}

bool db_look(void)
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
	status = sees_all() ? engine_status(w.node[id].engine)
			    : with_groups(engine_status_head(w.node[id].engine), rgm_group_status);
	forget_scene();
	seen.scene = (struct operation_scene){ db_record,
					       ccr_table(engine_ccr(w.node[id].engine), OPERATION_TABLE),
					       config_reply_read(config), status_reply_read(status),
					       (int64_t)w.now };
	seen.operation = operation_table_get(seen.scene.table, db_record);
	(void)database_view_find(seen.scene.config, seen.scene.status, INSTANCE, &seen.view);
	return true;
}

bool db_await(bool (*holds)(void), uint64_t ms)
{
	for (uint64_t end = w.now + ms; w.now < end && !w.failure[0]; run_until(w.now + LOOK_MS))
		if (db_look() && holds())
			return true;
	return false;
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
static int64_t await_answer(int64_t limit_ms)
{
	for (uint64_t end = w.now + ((uint64_t)limit_ms ?: OPERATION_MS);
	     !t.answer && runner_lives() && w.now < end;)
		run_until(w.now + 5);
	t.request = 0;
	return ju_int(t.answer, "code", limit_ms && runner_lives() ? SCHA_ERR_TIMEOUT : SCHA_ERR_RECONF);
}

int64_t db_ask(json_t *request)
{
	send_request(request);
	return await_answer(0);
}

/* The answer of a tool comes through the ordered log, behind what its node has reported.  So does this
 * refusal. */
static void await_reports(uint32_t id)
{
	json_decref(TAKE_PTR(t.answer));
	t.request = w.counter + 1;
	admin_request(id, ju_pack("{ss,ss,si}", "op", "operation_cancel", "rs", INSTANCE, "base", 0), NULL);
	while (!t.answer && runner_lives() && db_can_ask_cluster(id))
		run_until(w.now + 5);
	t.request = 0;
}

/* A tool on a lost node ends when that node is dead. */
static void run_tool(const struct operation_effect *effect)
{
	const char *node = json_string_value(json_array_get(ju_arr(effect->request, "nodes"), 0));
	const struct node_status *status = status_machine(seen.scene.status, node);
	_cleanup_json_ json_t *output = NULL, *reply = NULL;
	_cleanup_free_ char *text = NULL;
	uint32_t id = (uint32_t)status->id;

	run_until(w.now + rnd_range(5, 100));
	if (status->member && !db_can_ask_cluster(id))
		return;
	if (status->member) {
		output = db_run_tool(id, ju_str(effect->request, "tool", ""),
				     ju_str(effect->request, "tool_input", ""));
		if (streq(ju_str(effect->request, "tool", ""), "recopy") && db_can_ask_cluster(id))
			await_reports(id);
		text = output ? ju_dump(output) : xstrdup("it is refused");
		reply = ju_pack("{s[{ss,sb,ss}]}", "tool_output", "node", node, "ok",
				output && !t.failing_tools, "output", text);
		t.failing_tools =
			t.failing_tools && streq(seen.operation->step, "exchange") ? t.failing_tools - 1 : 0;
	}
	operation_answered(&t.memory, effect, 0, "", reply);
}

/* ---- faults ---- */

void db_cause(enum mishap mishap)
{
	_cleanup_shape_ const struct operation_work *work = NULL;

	run_until(w.now + rnd_upto(chance(50) ? 10 : 300));
	if (!runner_lives())
		return;
	trace("mishap %d of the operation", (int)mishap);
	work = operation_work_get(ccr_table(engine_ccr(w.node[t.host].engine), OPERATION_TABLE), db_record);
	for (uint32_t id = 1; id <= w.nodes && mishap == POWER_CUT; id++)
		crash(id, "power cut");
	if (mishap == RUNNER_CRASHES)
		crash(t.host, "power cut");
	if (mishap == NODE_CRASHES)
		crash((uint32_t)(status_machine(seen.scene.status, ju_str(work->facts, "node", ""))->id
					 ?: (int64_t)rnd_range(1, w.nodes)),
		      "power cut");
	if (mishap == RUNNER_ENDS)
		t.life = 0;
	if (mishap == CANCELLATION)
		admin_request(t.host,
			      ju_pack("{ss,ss,sI}", "op", "operation_cancel", "rs", db_record, "base",
				      (json_int_t)seen.operation->id),
			      NULL);
	if (mishap == TOOLS_FAIL)
		t.failing_tools = 6; /* outlasts the retries of "exchange"; other steps fail once */
	for (size_t i = 0; i < DB_COMMANDS && mishap == RIVALS && runner_lives(); i++)
		admin_request(t.host,
			      operation_begin_request(db_commands[i].kind, INSTANCE, work, seen.operation),
			      ju_pack("{sb}", "forbidden", true));
}

static void trace_effect(const struct operation_effect *effect)
{
	_cleanup_free_ char *text = w.verbose ? ju_dump(effect->request) : NULL;

	trace("the operation on node%u: %s", t.host, text ?: "");
}

bool db_take_turn(void (*meanwhile)(void))
{
	_cleanup_(operation_effect_done) struct operation_effect effect;
	bool is_sent = false;
	int64_t code;

	operation_next(&t.memory, &seen.scene, &effect);
	if (!effect.request)
		return false;
	trace_effect(&effect);
	if (effect.kind == OPERATION_CHECK_STOP || streq(ju_str(effect.request, "op", ""), "roll_task")) {
		_cleanup_json_ json_t *reply = roll_answer(&effect, meanwhile);

		if (reply)
			operation_answered(&t.memory, &effect, 0, "", reply);
		return true;
	}
	if (effect.kind == OPERATION_EXPLAIN) {
		_cleanup_json_ json_t *told = rgm_explain(engine_rgm(w.node[t.host].engine), ROLES);

		operation_answered(&t.memory, &effect, 0, "", told);
	} else if (json_object_get(effect.request, "tool") && sees_all()) {
		_cleanup_json_ json_t *reply = service_tool_answer(&effect);

		if (reply)
			operation_answered(&t.memory, &effect, 0, "", reply);
	} else if (json_object_get(effect.request, "tool")) {
		run_tool(&effect);
	} else {
		send_request(json_deep_copy(effect.request));
		is_sent = true;
	}
	meanwhile();
	code = is_sent ? await_answer(effect.limit_ms) : SCHA_ERR_RECONF;
	if (code != SCHA_ERR_RECONF && effect.kind == OPERATION_REQUEST)
		operation_answered(&t.memory, &effect, code, ju_str(t.answer, "text", ""), t.answer);
	run_until(w.now + 1);
	return true;
}
