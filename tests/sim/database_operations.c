/* Trials of operations, and what must hold after each.  A seed runs three in a row, most with a fault just
 * after one of their effects.  A sweep forks instead: for each kind that may follow, and for each fault after
 * each effect. */
#include "database_operations.h"

#include <sys/mman.h>
#include <sys/wait.h>

#define OPERATIONS  3
#define SWEEP_DEPTH 5

static struct trial {
	const struct db_command *command;
	const char *node;
	uint64_t effects, first, second; /* its faults come after these effects */
	bool forks, had_mishap;
} t;

/* Shared by all processes of a sweep. */
static struct sweep {
	bool has_pair[DB_COMMANDS][DB_COMMANDS], has_kind[DB_COMMANDS];
	uint64_t done, undone, pairs, kinds;
	pid_t trunk;
	char failure[sizeof w.failure];
} * sweep;

/* ---- what must hold ---- */

static bool is_whole(void)
{
	const struct database_view *v = &seen.view;
	const struct db_server *holder = &db_node_named(v->primary)->server;

	FOR_ALL(node, v->cluster->nodes)
		if (!node->member || *node->standby || !db_can_ask_cluster((uint32_t)node->id))
			return false;
	FOR_ALL(on, v->instances->nodes)
		if (!database_is_in_record(v, on->node) ||
		    (!database_is_primary(v, on->node) && !db_node_named(on->node)->server.streams))
			return false;
	return v->primary && (database_follows(v) ? holder->streams : holder->promoted && !holder->quiet) &&
	       database_other_replicas(v, NULL) + 1 == v->instances->nodes.n;
}

static void check_data(uint64_t losses, bool is_done)
{
	const char *kind = t.command->kind->name, *state = seen.operation->state;
	const struct db_log *log = &db_node_named(seen.view.primary)->data.log;

	if (db_common_length(&db.acked, log) < db.acked.len ||
	    (w.losses != losses && !(is_done && db.takes_back)))
		fail("the operation %s is %s, and has lost commits", kind, state);
	if (t.command->shows && t.command->shows(t.node) != is_done)
		fail("the operation %s is %s, but the database does not show that", kind, state);
}

void count_operation(bool is_done)
{
	*(sweep ? &sweep->done : &w.operations_done) += is_done;
	*(sweep ? &sweep->undone : &w.operations_undone) += !is_done;
}

/* False: there is no database that takes commits, as there was none before. */
static bool check_outcome(uint64_t losses)
{
	const struct operation_kind *kind = t.command->kind;
	bool is_done = streq(seen.operation->state, OPERATION_DONE);

	count_operation(is_done);
	if (!is_done && !(t.had_mishap && streq(seen.operation->state, OPERATION_UNDONE)))
		fail("the operation %s has ended as %s in the step %s", kind->name, seen.operation->state,
		     seen.operation->step);
	if (!is_done && kind->creates && seen.scene.config->groups.n)
		fail("the creation is undone, but has left a group");
	if (!is_done && kind == &operation_follow && database_follows(&seen.view))
		fail("the operation follow is undone, but the database follows");
	db.is_gone = !is_done && t.command->set_scene && kind != &operation_promote;
	if (db.is_gone)
		return false;
	db.peer.lags_until = 0;
	db.peer.server.promoted &= database_follows(&seen.view); /* the old site follows when it returns */
	if (db_await(is_whole, CALM_MS))
		check_data(losses, is_done);
	else
		fail("the operation %s is %s, but the database does not become whole", kind->name,
		     seen.operation->state);
	return !w.failure[0];
}

/* ---- branches of a sweep ---- */

bool sweep_branch(void)
{
	pid_t pid = w.failure[0] ? 1 : fork();
	int status = 0;

	if (pid == 0 || w.failure[0])
		return pid == 0;
	if (pid < 0 || waitpid(pid, &status, 0) < 0 || status)
		fail("%s", *sweep->failure ? sweep->failure : "a branch of the sweep has crashed");
	trace("back from a branch");
	return false;
}

bool sweep_is_branch(void)
{
	return sweep && sweep->trunk != getpid();
}

[[noreturn]] void sweep_end_branch(void)
{
	memcpy(sweep->failure, w.failure, sizeof w.failure);
	_exit(w.failure[0] != '\0');
}

/* ---- one operation ---- */

static void cause(enum mishap mishap)
{
	t.had_mishap = true;
	t.forks = false;
	db_cause(mishap);
}

static void after_effect(void)
{
	for (enum mishap mishap = 0; mishap < MISHAP_COUNT && t.forks; mishap++)
		if (sweep_branch())
			cause(mishap);
	if (t.effects == t.first || t.effects == t.second)
		cause(chance(30) ? POWER_CUT : (enum mishap)rnd_upto(MISHAP_COUNT));
	t.effects++;
}

static void try_replacement(void)
{
	const struct db_command *other = t.forks ? db_replacement() : NULL;

	if (!other || !sweep_branch())
		return;
	t = (struct trial){ other, t.node, .first = UINT64_MAX, .second = UINT64_MAX, .had_mishap = true };
	db_end_runner();
	if (!db_begin(other, t.node) || !db_look())
		fail("the operation %s cannot replace the open one", other->kind->name);
}

/* False: no other can follow. */
static bool run_trial(void)
{
	uint64_t losses = w.losses, deaths = w.deaths + w.rejoins, end = w.now + OPERATION_MS;
	bool goes_on;

	db.takes_back = false;
	db.restored_major = UINT64_MAX;
	if (!db_begin(t.command, t.node))
		return false;
	while (!w.failure[0]) {
		bool sees = db_look();

		if (sees && !operation_is_open(seen.operation))
			break;
		if (sees)
			try_replacement();
		if (!sees || !db_take_turn(after_effect))
			run_until(w.now + LOOK_MS);
		if (w.now > end)
			fail("the operation %s is still %s in the step %s", t.command->kind->name,
			     seen.operation->state, seen.operation->step);
	}
	db_end_runner();
	t.had_mishap |= deaths != w.deaths + w.rejoins;
	goes_on = check_outcome(losses);
	db.goes_back = false;
	return goes_on;
}

static bool try_at_random(void)
{
	for (t = (struct trial){ 0 }; !t.node; t.node = db_choose_node(t.command))
		t.command = &db_commands[rnd_upto(DB_COMMANDS)];
	t.first = rnd_upto(t.command->effects * 5 / 4);
	t.second = chance(25) ? t.first + rnd_range(1, 10) : t.first;
	return run_trial();
}

/* ---- the sweep ---- */

static bool claim(bool *is_taken, uint64_t *count)
{
	bool is_new = !*is_taken;

	*is_taken = true;
	*count += is_new;
	return is_new;
}

/* All sequences of two, and longer ones as long as they end with a new pair.  Each kind gets its faults once.
 */
static void sweep_after(size_t last, unsigned depth)
{
	const char *nodes[DB_COMMANDS];

	for (size_t i = 0; i < DB_COMMANDS; i++) {
		nodes[i] = db_choose_node(&db_commands[i]);
		if (nodes[i] && depth && !claim(&sweep->has_pair[last][i], &sweep->pairs) && depth > 1)
			nodes[i] = NULL;
	}
	for (size_t i = 0; i < DB_COMMANDS; i++) {
		if (!nodes[i] || !sweep_branch())
			continue;
		t = (struct trial){ &db_commands[i], nodes[i], .first = UINT64_MAX, .second = UINT64_MAX,
				    .forks = claim(&sweep->has_kind[i], &sweep->kinds) };
		if (run_trial() && !t.had_mishap && depth + 1 < SWEEP_DEPTH)
			sweep_after(i, depth + 1);
		sweep_end_branch();
	}
}

static void sweep_all(void)
{
	sweep_after(0, 0);
	(void)printf("sweep of seed %" PRIu64 ": %" PRIu64 " of %d kinds, %" PRIu64 " pairs\n", w.seed,
		     sweep->kinds, DB_COMMANDS, sweep->pairs);
}

void sweep_run(void (*trials)(void))
{
	sweep = mmap(NULL, sizeof *sweep, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	assert(sweep != MAP_FAILED);
	sweep->trunk = getpid();
	trials();
	w.operations_done = sweep->done;
	w.operations_undone = sweep->undone;
	(void)munmap(TAKE_PTR(sweep), sizeof *sweep);
}

/* Nobody repairs anything from here on. */
static void end_repairs(void)
{
	db.next_repair = db.restored_major = UINT64_MAX;
	for (uint32_t id = 1; id <= w.nodes; id++)
		db.node[id].lags_until = 0; /* an upgrade would rightly go back */
}

bool db_prepare_roll(void)
{
	end_repairs();
	return !db.peer.server.promoted && !db.is_async &&
	       database_upgrade(&seen.view).phase == UPGRADE_NONE && db_await(is_whole, 1000);
}

void try_operations(bool sweeps)
{
	bool goes_on;

	if (!has_database() || db.peer.server.promoted || db.is_async || w.stepped || !plug_in_cables())
		return;
	end_repairs();
	db_promise_again();
	db_tools_begin();
	db_make_peer_follow();
	goes_on = db_await(is_whole, 1000);
	if (goes_on && sweeps)
		sweep_run(sweep_all);
	for (int i = 0; i < OPERATIONS && goes_on && !sweeps; i++)
		goes_on = try_at_random();
	db_runner_done();
}
