/* The commands that begin an operation: their checks, and what the servers show when it is done. */
#include "database_operations.h"
#include "databases/core/anchor.h"

static uint64_t began;
static json_t *change; /* that the next operation is to send */

struct db_node *db_node_named(const char *name)
{
	return &db.node[status_machine(seen.scene.status, name ?: "")->id];
}

static const struct db_copy *primary_data(void)
{
	return &db_node_named(seen.view.primary)->data;
}

static enum upgrade_phase phase(void)
{
	return database_upgrade(&seen.view).phase;
}

/* ---- the checks ---- */

static bool has_instance(const char *node)
{
	return FIND(seen.view.instances->nodes, node, node);
}

static bool has_none(const char *node)
{
	return !has_instance(node);
}

static bool follows(const char *node)
{
	return database_follows(&seen.view);
}

static bool writes(const char *node)
{
	return !follows(node);
}

static bool is_ordinary(const char *node)
{
	return has_instance(node) && !phase() && writes(node);
}

static bool is_replica(const char *node)
{
	return has_instance(node) && !database_is_primary(&seen.view, node);
}

static bool has_tls(const char *node)
{
	return tls_state_of_property(database_value(&seen.view, "Replication_tls")) != TLS_OFF;
}

static bool lacks_tls(const char *node)
{
	return !has_tls(node);
}

static bool may_leave(const char *node)
{
	return has_instance(node) && seen.view.instances->nodes.n > 2;
}

static bool may_join(const char *node)
{
	const struct db_copy *data = &db_node_named(node)->data;

	return has_none(node) && (!data->version || data->identity == primary_data()->identity);
}

static bool may_follow(const char *node)
{
	return is_ordinary(node) && !db.traits.asks_for_position;
}

static bool may_upgrade(const char *node)
{
	return may_follow(node) && seen.view.instances->nodes.n == w.nodes;
}

static bool may_confirm(const char *node)
{
	return phase() == UPGRADE_UNCONFIRMED;
}

static bool may_go_back(const char *node)
{
	const struct major_upgrade u = database_upgrade(&seen.view);

	return may_confirm(node) && FIND(seen.view.role->nodes, node, u.kept);
}

/* ---- the results ---- */

static bool has_restored_data(const char *node)
{
	return primary_data()->log.len > db.backup.log.len &&
	       primary_data()->log.entry[db.backup.log.len].major == db.restored_major;
}

static bool has_other_version(const char *node)
{
	return primary_data()->version != db.backup.version;
}

static bool has_new_database(const char *node)
{
	return primary_data()->identity > db.backup.identity && !*database_value(&seen.view, "First_node");
}

/* A cancellation does not stop a copy that was asked for. */
static bool has_new_copy(const char *node)
{
	return db_node_named(node)->copied_at >= began && streq(seen.operation->state, OPERATION_DONE);
}

/* ---- what precedes a command ---- */

static void must(json_t *request)
{
	int64_t code = w.failure[0] ? 0 : db_ask(json_incref(request));

	if (code)
		fail("the request %s has the answer %" PRId64, ju_str(request, "op", ""), code);
	json_decref(request);
}

static bool has_no_record(void)
{
	return !seen.view.role->election.record.term;
}

/* The same groups, without data and without a record. */
static void configure_anew(const char *first)
{
	must(ju_pack("{ss,ss}", "op", "group_offline", "rg", ROLES));
	must(ju_pack("{ss,ss}", "op", "group_offline", "rg", INSTANCES));
	must(ju_pack("{ss,s[s]}", "op", "resource_disable", "names", ROLE));
	must(ju_pack("{ss,ss}", "op", "resource_remove", "rs", ROLE));
	must(ju_pack("{ss,ss,s{ss,ss,ss}}", "op", "resource_change", "rs", INSTANCE, "ext", "First_node",
		     first, "Peer", "", "Promotion", ""));
	run_until(w.now + UINT64_C(2) * RECORD_PAUSE_MS);
	memset(db.node, 0, sizeof db.node);
	db.acked.len = db.loss_term = db.last_major = db.last_term = 0;
	db_tools_begin();
	must(db_add_role());
	must(ju_pack("{ss,ss}", "op", "group_bring", "rg", INSTANCES));
	if (!db_await(has_no_record, CALM_MS))
		fail("the record outlives its resource");
}

/* The operation makes the groups. */
static void remove_configuration(const char *first)
{
	static const char *const names[] = { "rgm_rg_" INSTANCES, "rgm_rg_" ROLES };
	json_t *tables = json_object(), *none = json_object();

	configure_anew(first);
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		ju_set_new(tables, names[i],
			   json_deep_copy(ccr_table(engine_ccr(w.node[runner_node()].engine), names[i])));
		ju_set_new(none, names[i], json_null());
	}
	change = ju_pack("{ss,so,s[s]}", "op", "config_change", "tables", tables, "start", INSTANCES);
	must(ju_pack("{ss,so,sb}", "op", "config_change", "tables", none, "stop", true));
}

static void restore_configuration(const char *node)
{
	configure_anew("");
	(void)db_ask(ju_pack("{ss,ss}", "op", "group_bring", "rg", ROLES)); /* its election waits */
}

static void force_peer(const char *node)
{
	db.peer.data = *primary_data();
	db_promote_peer(db.last_major + DB_UNSEEN_MAJORS);
}

static void lose_peer(const char *node)
{
	db.peer.lags_until = UINT64_MAX;
}

const struct db_command db_commands[DB_COMMANDS] = {
	{ &operation_restore, 36, is_ordinary, has_restored_data, .loses = true },
	{ &operation_restart, 12, has_instance },
	{ &operation_recopy, 3, is_replica, has_new_copy },
	{ &operation_remove_node, 10, may_leave, has_none },
	{ &operation_add_node, 9, may_join, has_instance },
	{ &operation_upgrade, 20, may_upgrade, has_other_version },
	{ &operation_upgrade_back, 12, may_go_back, has_other_version, .loses = true },
	{ &operation_upgrade_confirm, 7, may_confirm },
	{ &operation_create, 7, is_ordinary, has_new_database, configure_anew },
	{ &operation_create, 9, is_ordinary, has_new_database, remove_configuration },
	{ &operation_restore_anew, 8, is_ordinary, has_new_database, restore_configuration },
	{ &operation_follow, 6, may_follow, follows, force_peer, .loses = true },
	{ &operation_handover, 8, may_follow, follows },
	{ &operation_promote, 5, follows, writes, lose_peer },
	{ &operation_verify, 4, writes },
	{ &operation_encrypt, 16, lacks_tls, has_tls },
};

/* ---- the beginning ---- */

const char *db_choose_node(const struct db_command *command)
{
	for (uint64_t i = 0, first = rnd_upto(w.nodes); i < w.nodes; i++)
		if (command->is_allowed(db_names[1 + (first + i) % w.nodes]))
			return db_names[1 + (first + i) % w.nodes];
	return NULL;
}

const struct db_command *db_replacement(void)
{
	const struct operation_kind *open = operation_kind_find(seen.operation), *kind = NULL;
	const struct instance_report holder = database_report(&seen.view, seen.view.primary);
	const struct major_upgrade u = database_upgrade(&seen.view);

	if (open == &operation_upgrade &&
	    (u.phase == UPGRADE_CONVERTING || database_report(&seen.view, u.kept).old_copy))
		kind = &operation_upgrade_back;
	if ((open == &operation_follow || open == &operation_handover) && holder.complete == SAID_YES &&
	    holder.role == INSTANCE_STANDBY_LEADER)
		kind = &operation_promote;
	for (size_t i = 0; i < DB_COMMANDS; i++)
		if (db_commands[i].kind == kind)
			return &db_commands[i];
	return NULL;
}

static char *plan_upgrade(void)
{
	const struct db_copy *data = primary_data();
	struct major_upgrade plan = { UPGRADE_CONVERTING, data->version, data->version + 1, (int64_t)w.now };

	db_identity(data, plan.identity);
	text_printf(plan.node, sizeof plan.node, "%s", seen.view.primary);
	text_printf(plan.kept, sizeof plan.kept, "%s", database_best_replica(&seen.view, &no_explain_reply));
	return upgrade_format(&plan);
}

static char *plan_promotion(void)
{
	return anchor_format((struct anchor){ anchor_parse(database_value(&seen.view, "Promotion")).id + 1,
					      MAX(db.last_major, db.peer.server.major) + DB_UNSEEN_MAJORS,
					      seen.view.role->election.record.term });
}

static void note_data(const struct db_command *command)
{
	db.backup = *primary_data();
	db.backup.log.len = rnd_range(MIN(db.backup.log.len, (size_t)1), db.backup.log.len);
	db.goes_back = command->kind == &operation_upgrade_back;
	if (db.goes_back)
		db.backup.version = database_upgrade(&seen.view).to;
	db.takes_back |= command->loses;
	db.loss_asked = db.takes_back;
	began = w.now;
}

bool db_begin(const struct db_command *command, const char *node)
{
	const struct operation_kind *kind = command->kind;
	_cleanup_free_ char *id = xasprintf("%" PRIu64, w.now), *promotion = plan_promotion();
	_cleanup_free_ char *plan =
		kind == &operation_upgrade ? plan_upgrade() : xstrdup(database_value(&seen.view, "Upgrade"));
	bool chooses = kind == &operation_restart || kind == &operation_verify || kind == &operation_encrypt;
	/* By the names that are stored.  Each kind reads its own. */
	_cleanup_json_ json_t *facts =
		ju_pack("{ss*,sb,s[ss],ss,sb,sb,sb,sb,ss,ss,ss,ss}", "node", chooses ? NULL : node, "was_off",
			kind == &operation_encrypt, "groups", ROLES, INSTANCES, "id", id, "is_reusable", true,
			"is_new", true, "elects", true, "may_lose", true, "plan", plan, "hosts", "peer",
			"ticket", id, "promotion", promotion);
	const struct operation_work work = { .goal = id, .facts = facts };
	json_t *request;

	note_data(command);
	if (command->set_scene)
		command->set_scene(node);
	if (change)
		ju_set_new(facts, "change", TAKE_PTR(change));
	trace("the operation %s begins", kind->name);
	request = operation_begin_request(kind, INSTANCE, &work, seen.operation);
	ju_set_bool(request, "force", operation_is_open(seen.operation));
	return db_ask(request) == 0;
}
