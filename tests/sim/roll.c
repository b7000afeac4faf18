/* A roll of the cluster that has recovered, mostly with a fault just after one of its effects.  A sweep forks
 * instead, for a power cut after each effect.  The steps are those of src/operations/cluster/roll.c; this
 * file plays roll_task and check-stop. */
#include "operations/cluster/roll.h"
#include "database_operations.h"
#include "scha_err.h"

#define ROLL_MS	 400000 /* with its faults */
#define CRASH_MS 3000	/* at most so long runs an application that the update has broken */
#define EFFECTS	 22	/* about so many it has for each node */

static struct trial {
	struct {
		int64_t run_by;	    /* the id of the roll whose command has begun here last */
		const char *result; /* of that run */
		unsigned successes, reboots;
		uint64_t ran_in, rebooted_in; /* lives */
		uint64_t crashes_at;
		bool gave_over;
	} node[NODES_MAX + 1];
	struct {
		uint32_t first, holder;
		unsigned moves;
	} group[GROUPS];
	bool reboots, forks, had_mishap, may_stop, fails_next;
	bool was_left_out;	/* the node on standby was down */
	int victim;		/* the update makes the application of this group crash; -1: of none */
	uint32_t on_standby;	/* by an administrator */
	nodeset first_nodes;	/* one of each site */
	int64_t id, checked_in; /* an epoch */
	uint64_t effects, mishap_at;
} t;

static uint32_t id_of(const char *node)
{
	return (uint32_t)status_machine(seen.scene.status, node)->id;
}

/* With Durability=ALWAYS the last replica stays on its node, and the real check-stop would refuse. */
static bool needs_each_copy(void)
{
	unsigned copies = 0;

	if (!has_database() || !database_always_waits(&seen.view))
		return false;
	FOR_ALL(on, seen.view.instances->nodes)
		copies += id_of(on->node) != t.on_standby;
	return copies == 2;
}

/* A group does not go to a node where its service is disabled. */
static bool has_partly_disabled_resource(void)
{
	FOR_ALL(group, seen.scene.status->groups)
		FOR_ALL(resource, group->resources)
			if (resource->disabled_on.n && resource->disabled_on.n < group->nodes.n)
				return true;
	return false;
}

/* slow_plans.c takes the last node out of a Nodelist. */
static bool has_group_without_spare(void)
{
	FOR_ALL(group, seen.scene.status->groups)
		if (group->nodes.n < w.nodes && group->nodes.n - (t.on_standby && t.on_standby < w.nodes) < 2)
			return true;
	return false;
}

/* No group needs a certain node, so nothing but a fault may stop the roll. */
static bool is_plain(void)
{
	for (int g = 0; g < GROUPS; g++)
		if (w.shape[g].link_to >= 0 || w.shape[g].dep_on >= 0)
			return false;
	return !w.load_limit && !seen.scene.status->containers.n && !has_device_group() &&
	       !needs_each_copy() && !has_partly_disabled_resource() && !has_group_without_spare();
}

/* ---- an update that makes an application crash ---- */

static bool serves_victim(uint32_t id)
{
	_cleanup_free_ char *app = xasprintf("g%d-app", t.victim);

	return w.node[id].up && ju_bool(w.node[id].serving, app, false);
}

static void choose_victim(void)
{
	t.victim = (int)rnd_upto(GROUPS);
	for (uint32_t id = 1; id <= w.nodes && !t.forks && is_plain(); id++)
		if (serves_victim(id)) {
			t.may_stop = true;
			return;
		}
	t.victim = -1;
}

/* Like a monitor, it asks for a restart if a giveover was refused. */
static void crash_victim(void)
{
	_cleanup_free_ char *rg = xasprintf("g%d", t.victim), *app = xasprintf("%s-app", rg);

	for (uint32_t id = 1; id <= w.nodes; id++) {
		bool is_doomed = t.node[id].successes && serves_victim(id) && db_can_ask_cluster(id);

		if (is_doomed && !t.node[id].crashes_at)
			t.node[id].crashes_at = w.now + rnd_range(LOOK_MS, CRASH_MS);
		if (is_doomed && w.now < t.node[id].crashes_at)
			continue;
		t.node[id].crashes_at = 0;
		if (!is_doomed)
			continue;
		t.node[id].gave_over = !t.node[id].gave_over && chance(30);
		trace("node%u: the update makes %s crash", id, app);
		admin_request(id,
			      ju_pack("{ss,ss,ss,ss}", "op", "control", "tag",
				      t.node[id].gave_over ? "GIVEOVER" : "RESOURCE_RESTART", "rg", rg, "rs",
				      app),
			      NULL);
	}
}

static void check_victim_keeps_node(uint32_t changed)
{
	_cleanup_free_ char *rg = xasprintf("g%d", t.victim);

	FOR_ALL(on, FIND(seen.scene.status->groups, name, rg)->nodes)
		if (id_of(on->node) != changed && !t.node[id_of(on->node)].successes)
			return;
	fail("the command runs on node%u, the last one on which %s does not crash", changed, rg);
}

/* ---- the nodes ---- */

static void note_first_node(uint32_t id)
{
	FOR_ALL(node, seen.scene.status->nodes)
		FOR_ALL(other, seen.scene.status->nodes)
			if (node->id == id && nodeset_has(t.first_nodes, (uint32_t)other->id) &&
			    streq(node->site, other->site))
				return;
	t.first_nodes |= node_bit(id);
}

static const char *run_command(uint32_t id, int64_t roll, void (*meanwhile)(void))
{
	struct sim_node *n = &w.node[id];
	uint64_t life = n->life;

	if (t.node[id].run_by == roll) {
		meanwhile();
		return t.node[id].result;
	}
	if (t.node[id].successes)
		fail("the command runs on node%u again, after a success", id);
	if (json_object_size(n->truth))
		fail("the command runs on node%u beside a service", id);
	if (t.victim >= 0)
		check_victim_keeps_node(id);
	note_first_node(id);
	t.node[id].run_by = roll;
	meanwhile();
	run_until(w.now + rnd_range(50, 2000));
	t.node[id].result = n->life == life && !t.fails_next ? "done" : "failed";
	t.node[id].ran_in = life;
	t.node[id].successes += streq(t.node[id].result, "done");
	t.may_stop |= !streq(t.node[id].result, "done");
	t.fails_next = false;
	return t.node[id].result;
}

static void order_reboot(uint32_t id, const char *boot)
{
	if (strtoull(boot, NULL, 10) != w.node[id].life || t.node[id].rebooted_in == w.node[id].life + 1)
		return;
	if (t.checked_in != seen.scene.status->epoch)
		fail("node%u is rebooted without a verdict for the present members", id);
	if (++t.node[id].reboots > 1)
		fail("node%u is rebooted twice", id);
	t.node[id].rebooted_in = w.node[id].life + 1;
	admin_leave(id);
}

json_t *roll_answer(const struct operation_effect *effect, void (*meanwhile)(void))
{
	const struct node_status *node =
		status_machine(seen.scene.status, ju_str(effect->request, "node", ""));
	_cleanup_json_ json_t *json = json_loads(ju_str(effect->request, "tool_input", ""), 0, NULL);
	_cleanup_shape_ const struct roll_task *task = roll_task_read(json);
	_cleanup_free_ char *output = NULL;
	uint32_t id = (uint32_t)node->id;
	uint64_t life = w.node[id].life;
	const char *state = "done";
	bool is_reached = db_can_ask_cluster(id);

	if (effect->kind == OPERATION_CHECK_STOP) {
		t.checked_in = node->needed_for_quorum ? 0 : seen.scene.status->epoch;
		meanwhile();
		return ju_pack("{sb}", "keeps_quorum", !node->needed_for_quorum);
	}
	if (is_reached && streq(task->task, "reboot"))
		order_reboot(id, task->boot);
	if (is_reached && streq(task->task, "run"))
		state = run_command(id, task->id, meanwhile);
	else
		meanwhile();
	run_until(w.now + rnd_range(5, 100));
	if (!is_reached || life != w.node[id].life || !db_can_ask_cluster(id))
		return NULL;
	output = xasprintf("{\"state\":\"%s\",\"text\":\"%" PRIu64 "\"}", state, life);
	return ju_pack("{s[{ss,sb,ss}]}", "tool_output", "node", node->name, "ok", true, "output", output);
}

/* ---- what must hold ---- */

static void check_always(void)
{
	unsigned emptied = 0;

	FOR_ALL(node, seen.scene.status->nodes) {
		emptied += node->standby_by_roll;
		t.was_left_out |= node->id == t.on_standby && !node->member;
		if (node->id == t.on_standby && (!*node->standby || node->standby_by_roll))
			fail("the roll has taken the standby that an administrator has set");
	}
	if (emptied > 1)
		fail("the roll keeps %u nodes on standby", emptied);
	for (int g = 0; g < GROUPS; g++) {
		_cleanup_free_ char *name = xasprintf("g%d", g);

		FOR_ALL(on, (FIND(seen.scene.status->groups, name, name) ?: &no_group_status)->nodes) {
			if (!streq(on->state, "ONLINE") || id_of(on->node) == t.group[g].holder)
				continue;
			t.group[g].moves += t.group[g].holder != 0;
			t.group[g].holder = id_of(on->node);
			t.group[g].first = t.group[g].first ?: t.group[g].holder;
		}
	}
}

/* The group g0 has Failback.  A group stays in its site, even if only another one has a finished node. */
static void check_moves(void)
{
	for (int g = 1; g < GROUPS && is_plain() && !t.had_mishap && !t.on_standby; g++)
		if (w.shape[g].primaries == 1 &&
		    t.group[g].moves > 1u + nodeset_has(t.first_nodes, t.group[g].first))
			fail("the roll has moved g%d %u times", g, t.group[g].moves);
}

static void check_done(void)
{
	FOR_ALL(node, seen.scene.status->nodes) {
		uint32_t id = (uint32_t)node->id;

		if (id == t.on_standby && t.was_left_out && !t.node[id].successes)
			continue;
		if (t.node[id].successes != 1)
			fail("the roll is done, but the command has not succeeded on node%u", id);
		if (t.reboots ? t.node[id].ran_in == w.node[id].life : t.node[id].reboots)
			fail("the roll is done, and node%u was %srebooted", id, t.reboots ? "not " : "");
		if (*node->standby && id != t.on_standby)
			fail("the roll is done, but node%u is on standby", id);
	}
	check_moves();
}

static void check_stopped(void)
{
	_cleanup_shape_ const struct operation_work *work = operation_work_get(seen.scene.table, ROLL_RECORD);
	_cleanup_shape_ const struct roll_facts *facts = roll_facts_read(work->facts);
	const struct node_status *node = status_machine(seen.scene.status, facts->node);

	FOR_EACH_READ(operation_line, line, work->lines) {
		trace("the roll says: %s", line->text);
		if (streq(line->tone, TONE_ERROR) && !t.may_stop && is_plain())
			fail("the roll has stopped in the step %s: %s", line->step, line->text);
	}
	if (streq(seen.operation->state, OPERATION_UNDONE) && node->standby_by_roll && !facts->was_off)
		fail("the roll is undone, but %s is on standby", node->name);
	if (facts->position == TURN_MAY_HAVE_RUN && !*node->standby)
		fail("the command has failed on %s, but that node may run services", node->name);
}

/* ---- one roll ---- */

static void cause(enum mishap mishap)
{
	t.had_mishap = true;
	t.forks = false;
	t.may_stop |= mishap == CANCELLATION;
	t.fails_next = mishap == TOOLS_FAIL;
	db_cause(mishap);
}

static void after_effect(void)
{
	if (t.forks && sweep_branch())
		cause(POWER_CUT);
	if (t.effects++ == t.mishap_at)
		cause(chance(30) ? POWER_CUT : (enum mishap)rnd_upto(RIVALS));
}

static bool has_all_members(void)
{
	FOR_ALL(node, seen.scene.status->nodes)
		if (!node->member || !db_can_ask_cluster((uint32_t)node->id))
			return false;
	return true;
}

/* A node may boot without its public network, or impaired.  It takes no groups then, and the roll rightly
 * stops. */
void mend_cables(void)
{
	for (uint32_t id = 1; id <= w.nodes; id++)
		while (db_can_ask_cluster(id) && (!has_public_network(id) || reports_impairment(id)))
			say_net(id);
}

static void roll(const struct roll_facts *facts)
{
	_cleanup_json_ json_t *json = roll_facts_json(facts);
	const struct operation_work work = { .goal = OPERATION_ROLL, .run = ++t.id, .facts = json };
	uint64_t end = w.now + ROLL_MS;

	if (db_ask(operation_begin_request(&operation_roll, ROLL_RECORD, &work, seen.operation)))
		fail("the roll is refused");
	while (!w.failure[0]) {
		bool sees;

		mend_cables();
		if (t.victim >= 0)
			crash_victim();
		sees = db_look();
		if (sees)
			check_always();
		if (sees && !operation_is_open(seen.operation))
			break;
		if (!sees || !db_take_turn(after_effect))
			run_until(w.now + LOOK_MS);
		if (w.now > end)
			fail("the roll is still %s", seen.operation->doing);
	}
	db_end_runner();
	if (!w.failure[0])
		(streq(seen.operation->state, OPERATION_DONE) ? check_done : check_stopped)();
}

/* As the command does when it is repeated. */
static void go_on(void)
{
	_cleanup_shape_ const struct operation_work *last = operation_work_get(seen.scene.table, ROLL_RECORD);
	_cleanup_shape_ const struct roll_facts *stored = roll_facts_read(last->facts);
	struct roll_facts facts = *stored;

	facts.is_checked = facts.has.is_checked = false;
	t.may_stop = t.forks = t.fails_next = false;
	t.mishap_at = UINT64_MAX;
	if (db_await(has_all_members, CALM_MS))
		roll(&facts);
}

static void roll_to_the_end(void)
{
	_cleanup_(strlist_done) struct strlist command = { 0 }, names = { 0 };
	_cleanup_free_ char *pending = NULL;

	strlist_add(&command, "patch");
	FOR_ALL(node, seen.scene.status->nodes)
		strlist_add(&names, node->name);
	pending = strlist_join(&names, ",");
	roll(&(struct roll_facts){ .command = command, .reboots = t.reboots, .pending = pending });
	if (!w.failure[0] && t.may_stop && t.victim < 0 && !streq(seen.operation->state, OPERATION_DONE))
		go_on();
	count_operation(streq(seen.operation->state, OPERATION_DONE));
	if (sweep_is_branch())
		sweep_end_branch();
}

static void set_standby(const char *node, const char *value)
{
	if (db_ask(ju_pack("{ss,ss,s{ss}}", "op", "node_set", "node", node, "props", "standby", value)))
		fail("a change of the standby of %s is refused", node);
}

/* A group that is suspended stays on its node, and check-stop would refuse. */
static void set_scene(void)
{
	_cleanup_(strlist_done) struct strlist suspended = { 0 }, on_standby = { 0 };
	_cleanup_free_ char *node = NULL;

	FOR_ALL(group, seen.scene.status->groups)
		if (group->suspended)
			strlist_add(&suspended, group->name);
	FOR_ALL(one, seen.scene.status->nodes)
		if (*one->standby)
			strlist_add(&on_standby, one->name);
	FOR_ALL(name, on_standby)
		set_standby(name, "");
	FOR_ALL(group, suspended)
		(void)db_ask(ju_pack("{ss,ss}", "op", "group_resume", "rg", group));
	t.reboots = true;
	FOR_ALL(one, seen.scene.status->nodes)
		t.reboots &= !one->needed_for_quorum;
	t.reboots &= t.forks || chance(80);
	t.on_standby = w.nodes > 3 || (w.nodes == 3 && !has_database())
			       ? (uint32_t)rnd_upto(3 * (uint64_t)w.nodes)
			       : 0;
	t.on_standby = t.on_standby <= w.nodes && !t.forks ? t.on_standby : 0;
	node = xasprintf("node%u", t.on_standby);
	if (t.on_standby)
		set_standby(node, "yes");
}

void try_roll(bool sweeps)
{
	/* plug_in_cables() waits for a primary.  A database that is gone or follows its peer has none. */
	if ((!sweeps && w.seed % 15 != 2) || w.mixed_levels || w.stepped ||
	    (has_database() && (db.peer.server.promoted || db.is_gone)) || !plug_in_cables())
		return;
	t = (struct trial){ .forks = sweeps,
			    .victim = -1,
			    .mishap_at = sweeps || chance(25) ? UINT64_MAX
							      : rnd_upto((uint64_t)EFFECTS * w.nodes) };
	w.rolls = true;
	db_record = ROLL_RECORD;
	if (db_await(has_all_members, 1000) && (!has_database() || db_prepare_roll())) {
		set_scene();
		if (db_look() && chance(40))
			choose_victim();
		if (db_look() && sweeps)
			sweep_run(roll_to_the_end);
		else if (db_look())
			roll_to_the_end();
	}
	db_runner_done();
	db_record = INSTANCE;
}
