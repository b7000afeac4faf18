/* Changes of the service "patient", to good and to bad versions, mostly with a fault just after one of their
 * effects.  A sweep forks instead: for each change, and for a power cut after each effect.  The steps are
 * those of src/operations/services; this file plays the command, the program and its monitor. */
#include "core/ops/service_state.h"
#include "database_operations.h"
#include "operations/services/kinds.h"
#include "scha_err.h"

#define GROUP		 "patient-rg"
#define HOST		 "patient"
#define GUEST		 "guest"
#define CRASH_MS	 2000
#define START_TIMEOUT_MS 100000
#define CHANGE_MS	 400000 /* with its faults */
#define EFFECTS		 20	/* about so many it has */

/* The sum of the properties Version and Fixed, and of the name of the bundle after its "v". */
enum version { OLD, GOOD, FAILS_TO_START, HANGS_IN_START, CRASHES };

static const struct change {
	enum { SETS, SETS_SHARED, SETS_DISABLED, JOINS, SYNCS, MENDS, REMOVES } what;
	enum version version;
} changes[] = {
	{ SETS, GOOD },
	{ SETS, FAILS_TO_START },
	{ SETS, HANGS_IN_START },
	{ SETS, CRASHES },
	{ SETS_SHARED, GOOD },
	{ SETS_SHARED, FAILS_TO_START },
	{ SETS_SHARED, HANGS_IN_START },
	{ SETS_SHARED, CRASHES },
	{ SETS_DISABLED, GOOD },
	{ SETS_DISABLED, HANGS_IN_START },
	{ SETS_DISABLED, CRASHES },
	{ JOINS, GOOD },
	{ JOINS, FAILS_TO_START },
	{ SYNCS, GOOD },
	{ SYNCS, CRASHES },
	{ MENDS, GOOD },
	{ REMOVES, GOOD },
};

static struct trial {
	const struct change *change; /* NULL: there is no trial */
	const char *name;
	struct {
		enum version version;
		uint64_t since; /* 0: it does not run, or its monitor has reported the crash */
	} on[NODES_MAX + 1];
	bool forks, had_mishap, is_cancelled, has_standby;
	uint64_t effects, mishap_at, upsets;
} t;

/* ---- the program ---- */

static enum version configured(uint32_t id)
{
	const struct rgm *rgm = engine_rgm(w.node[id].engine);
	const struct rgm_rs *rs = rs_find(rgm, t.name);
	const char *bundle = text_after(synced_bundle(ccr_table(rgm->ccr, SERVICE_TABLE), GROUP), "v");

	if (!rs)
		return OLD;
	return (enum version)(strtol(rs_prop(rs, "Version"), NULL, 10) +
			      strtol(rs_prop(rs, "Fixed"), NULL, 10) + strtol(bundle ?: "0", NULL, 10));
}

static void load(uint32_t id)
{
	t.on[id].version = configured(id);
	t.on[id].since = w.now;
	trace("node%u: %s has the version %d", id, t.name, t.on[id].version);
}

void service_method_begins(uint32_t id, const char *rs, const char *method)
{
	if (t.change && streq(rs, t.name) && streq(method, "Start"))
		load(id);
}

bool service_method_waits(uint32_t id, uint64_t run, const char *rs, const char *method, bool is_killed)
{
	if (!t.change || !streq(rs, t.name) || !streq(method, "Start") || is_killed ||
	    t.on[id].version != HANGS_IN_START || w.now > t.on[id].since + START_TIMEOUT_MS)
		return false;
	schedule(w.now + 500, EV_RAN, id, run, NULL);
	return true;
}

bool service_start_fails(uint32_t id, const char *rs)
{
	return t.change && streq(rs, t.name) && t.on[id].version >= FAILS_TO_START &&
	       t.on[id].version != CRASHES;
}

static bool serves_on(uint32_t id)
{
	return w.node[id].up && ju_bool(w.node[id].serving, t.name, false);
}

static void monitor(void)
{
	for (uint32_t id = 1; id <= w.nodes; id++) {
		if (!serves_on(id) || !db_can_ask_cluster(id) || t.on[id].version != CRASHES ||
		    !t.on[id].since || w.now < t.on[id].since + CRASH_MS)
			continue;
		t.on[id].since = 0;
		admin_request(id,
			      ju_pack("{ss,ss,ss,ss,ss}", "op", "status", "rg", GROUP, "rs", t.name, "status",
				      "FAULTED", "msg", "crashed"),
			      NULL);
		admin_request(id,
			      ju_pack("{ss,ss,ss,ss}", "op", "control", "tag", "GIVEOVER", "rg", GROUP, "rs",
				      t.name),
			      NULL);
	}
}

/* The files are always those of the last sync, because a node installs them by itself. */
json_t *service_tool_answer(const struct operation_effect *effect)
{
	const char *node = json_string_value(json_array_get(ju_arr(effect->request, "nodes"), 0));
	uint32_t id = (uint32_t)status_machine(seen.scene.status, node)->id;

	run_until(w.now + rnd_range(100, 200));
	if (!db_can_ask_cluster(id))
		return NULL;
	if (streq(ju_str(effect->request, "tool", ""), "reload") && serves_on(id) && t.on[id].since)
		load(id);
	return ju_pack("{s[{ss,sb,ss}]}", "tool_output", "node", node, "ok", true, "output", "");
}

/* ---- the command ---- */

static json_t *edit(json_t *step, bool starts)
{
	return ju_pack("{s{ss,s[o],sb},sb}", "request", "op", "config_change", "steps", step, "stop",
		       text_ends_with(ju_str(step, "op", ""), "_remove"), "starts", starts);
}

static json_t *set_property(const char *name, enum version version)
{
	return ju_pack("{ss,ss,s{so}}", "op", "resource_change", "rs", HOST, "any", name,
		       json_sprintf("%d", version));
}

static json_t *add_guest(enum version version, const char *mode)
{
	return ju_pack("{ss,ss,ss,ss,sb,s{so,ss}}", "op", "resource_add", "rs", GUEST, "rg", GROUP, "type",
		       "SIM.patient", "enabled", true, "any", "Version", json_sprintf("%d", version),
		       "Failover_mode", mode);
}

static json_t *switch_host(const char *op)
{
	return ju_pack("{ss,s[s]}", "op", op, "names", HOST);
}

static void order_edits(struct change_facts *f)
{
	enum version version = t.change->version;

	f->edits = json_array();
	if (t.change->what == SETS_DISABLED) {
		ju_push(f->edits, edit(switch_host("resource_disable"), false));
		ju_push(f->edits, edit(set_property("Fixed", version), false));
		ju_push(f->edits, edit(switch_host("resource_enable"), true));
	} else if (t.change->what == JOINS) {
		ju_push(f->edits, edit(add_guest(version, "LOG_ONLY"), true));
	} else if (t.change->what == REMOVES) {
		ju_push(f->edits, edit(ju_pack("{ss,ss}", "op", "resource_remove", "rs", HOST), false));
	} else if (t.change->what != SYNCS) {
		ju_push(f->edits, edit(set_property("Version", version), false));
	}
	if (t.change->what == MENDS)
		ju_push(f->edits, ju_pack("{s{ss,ss,sb},sb}", "request", "op", "group_switch", "rg", GROUP,
					  "preferred", true, "starts", true));
}

static const char *front(void)
{
	return FIND(seen.scene.status->groups, name, "patient-sa-rg") ? "patient-sa-rg" : NULL;
}

static void begin(void)
{
	static const struct operation_kind *const kinds[] = {
		[SETS] = &operation_service_set,  [SETS_SHARED] = &operation_service_set,
		[JOINS] = &operation_service_add, [SETS_DISABLED] = &operation_service_set,
		[MENDS] = &operation_service_set, [REMOVES] = &operation_service_remove,
		[SYNCS] = &operation_service_sync
	};
	const struct change *c = t.change;
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_free_ char *bundle = xasprintf("v%d", c->version);
	struct change_facts f = { .group = GROUP,
				  .front = front(),
				  .restarts = c->what <= SETS_SHARED,
				  .is_alone = c->what != SETS_SHARED,
				  .ends_start = c->what >= MENDS,
				  .watch_ms = c->what == JOINS || c->what == REMOVES ? 0 : SERVICE_WATCH_MS,
				  .goes_back = true,
				  .mode = c->what == JOINS ? "SOFT" : NULL,
				  .has.sync = c->what == SYNCS };
	_cleanup_json_ json_t *facts = NULL;

	FOR_ALL(node, seen.scene.status->nodes)
		strlist_add(&nodes, node->name);
	if (c->what == SYNCS)
		f.sync =
			(struct service_sync){ .bundle = bundle, .last = "", .before = "v0", .nodes = nodes };
	order_edits(&f);
	facts = change_facts_json(&f);
	json_decref(f.edits);
	if (db_ask(operation_begin_request(kinds[c->what], db_record,
					   &(struct operation_work){ .facts = facts }, seen.operation)))
		fail("the change of the service is refused");
}

/* ---- what must hold ---- */

static const struct group_status *group(void)
{
	return FIND(seen.scene.status->groups, name, GROUP) ?: &no_group_status;
}

static const struct resource_config *config_of(const char *name)
{
	const struct group_config *config = FIND(seen.scene.config->groups, name, GROUP) ?: &no_group_config;

	return FIND(config->resources, name, name) ?: &no_resource_config;
}

static bool is_online(void)
{
	FOR_ALL(node, seen.scene.status->nodes)
		if (!node->member || !db_can_ask_cluster((uint32_t)node->id))
			return false;
	return FIND(group()->nodes, state, "ONLINE");
}

static bool is_starting(void)
{
	return FIND((FIND(group()->resources, name, HOST) ?: &no_resource_status)->nodes, state, "STARTING");
}

static bool serves_as_configured(void)
{
	for (uint32_t id = 1; id <= w.nodes && is_online(); id++)
		if (serves_on(id))
			return t.on[id].version == configured(id);
	return false;
}

/* A property that needs disabling stops all instances. */
static void check_clients(void)
{
	uint32_t id = has_standbys() ? node_with_clients() : 0;
	enum version version = t.on[id].version;

	if (id && !t.had_mishap && t.upsets == w.deaths + w.rejoins && t.has_standby &&
	    (t.change->what <= SETS_SHARED || t.change->what == SYNCS) && (version > GOOD || !serves_on(id)))
		fail("the clients are on node%u, whose instance is bad or does not run", id);
}

static void check_outcome(void)
{
	const struct change *c = t.change;
	const struct resource_config *config = config_of(t.name);
	bool is_done = streq(seen.operation->state, OPERATION_DONE);
	bool is_absent = is_done ? c->what == REMOVES : c->what == JOINS;
	enum version wanted = is_done ? c->version : c->what >= MENDS ? HANGS_IN_START : OLD;

	count_operation(is_done);
	if (!is_done && !streq(seen.operation->state, OPERATION_UNDONE))
		fail("the change has ended as %s in the step %s", seen.operation->state,
		     seen.operation->step);
	else if (is_done ? c->version != GOOD : c->version == GOOD && !t.is_cancelled)
		fail("the change to the version %d is %s", c->version, seen.operation->state);
	else if (is_absent != !config->json)
		fail("the change is %s, but the service is %s", seen.operation->state,
		     is_absent ? "there" : "gone");
	else if (!is_absent && (!config->enabled || !streq(stored_property(config, "Failover_mode"), "SOFT")))
		fail("the change is %s, and has left the service disabled or on trial",
		     seen.operation->state);
	else if (!is_absent && configured(runner_node()) != wanted)
		fail("the change is %s, but the configuration has another version", seen.operation->state);
	else if (wanted == HANGS_IN_START ? !db_await(is_starting, CALM_MS)
		 : !is_absent		  ? !db_await(serves_as_configured, CALM_MS)
					  : c->what == JOINS && !db_await(is_online, CALM_MS))
		fail("the change is %s, but the service does not run as it is configured",
		     seen.operation->state);
}

/* ---- one change ---- */

static void cause(enum mishap mishap)
{
	t.had_mishap = true;
	t.forks = false;
	t.is_cancelled = mishap == CANCELLATION;
	db_cause(mishap);
}

static void after_effect(void)
{
	if (t.forks && sweep_branch())
		cause(POWER_CUT);
	if (t.effects++ == t.mishap_at)
		cause((enum mishap)rnd_upto(TOOLS_FAIL));
}

static bool set_scene(void)
{
	if (t.change->what == SETS_SHARED)
		return db_ask(add_guest(OLD, "SOFT")) == 0 && db_await(is_online, CALM_MS);
	if (t.change->what < MENDS)
		return true;
	if (db_ask(ju_pack("{ss,ss}", "op", "group_offline", "rg", GROUP)) ||
	    db_ask(set_property("Version", HANGS_IN_START)))
		return false;
	admin_request(runner_node(),
		      ju_pack("{ss,ss,sb}", "op", "group_switch", "rg", GROUP, "preferred", true), NULL);
	return db_await(is_starting, CALM_MS);
}

static void run_change(const struct change *change, bool forks)
{
	uint64_t end = w.now + CHANGE_MS;
	_cleanup_free_ char *holder = NULL;

	t = (struct trial){ change, change->what == JOINS ? GUEST : HOST, .forks = forks,
			    .mishap_at = forks || chance(20) ? UINT64_MAX : rnd_upto(EFFECTS) };
	db_record = change->what == JOINS ? SERVICE_SUBJECT GUEST : SERVICE_SUBJECT HOST;
	for (uint32_t id = 1; id <= w.nodes; id++)
		t.on[id].since = w.now;
	trace("the change %d to the version %d", change->what, change->version);
	if (!db_look() || !set_scene() || !db_look()) {
		fail("the service cannot be prepared for its change");
		return;
	}
	t.upsets = w.deaths + w.rejoins;
	FOR_ALL(on, group()->nodes)
		t.has_standby =
			front() && (on == group()->nodes.v[0] || t.has_standby) && streq(on->state, "ONLINE");
	holder = xstrdup((FIND(group()->nodes, state, "ONLINE") ?: &no_group_on_node)->node);
	for (begin(); !w.failure[0]; monitor()) {
		bool sees;

		mend_cables();
		sees = db_look();
		if (sees && !operation_is_open(seen.operation))
			break;
		if (!sees || !db_take_turn(after_effect))
			run_until(w.now + LOOK_MS);
		check_clients();
		if (w.now > end)
			fail("the change of the service is still %s", seen.operation->doing);
	}
	db_end_runner();
	if (!w.failure[0])
		check_outcome();
	if (!w.failure[0] && !t.had_mishap && *holder && !streq(group_on(group(), holder)->state, "ONLINE"))
		fail("the change has taken the group away from %s", holder);
}

static void sweep_changes(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(changes); i++)
		if (sweep_branch()) {
			run_change(&changes[i], true);
			sweep_end_branch();
		}
}

/* A patient that try_ailment() has treated may still count as ill. */
static bool is_ready(void)
{
	if (!is_online() || group()->suspended)
		return false;
	FOR_ALL(node, seen.scene.status->nodes)
		if (*node->standby)
			return false;
	return !FIND(group()->resources.v[0]->nodes, status, "FAULTED");
}

void try_service_change(bool sweeps)
{
	bool is_fit;

	db_record = SERVICE_SUBJECT HOST;
	is_fit = has_patient() && !w.stepped && plug_in_cables() && db_await(is_ready, 1000);
	if (is_fit && sweeps)
		sweep_run(sweep_changes);
	else if (is_fit)
		run_change(&changes[rnd_upto(ARRAY_SIZE(changes))], false);
	else if (sweeps)
		fail("the service of this seed is not ready for a sweep");
	t.change = NULL;
	db_runner_done();
	db_record = INSTANCE;
}
