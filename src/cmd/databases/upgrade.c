/* cluster database upgrade: forward, back, and the confirmation.  Each step is left out if it is done, so a
 * second run finishes one that was interrupted. */
#include "cmd/databases/upgrade.h"

#include <inttypes.h>
#include <signal.h>

#include "base/clock.h"
#include "base/json.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/config/change.h"
#include "cmd/databases/backup.h"

#define VERSION_MAX  999
#define OLD_COPY_MS  5000   /* that clients wait for the old copy, after the conversion */
#define GIVING_UP_MS 120000 /* for going back after a failure, also beyond the deadline */

static void run_done(struct upgrade_run *run)
{
	objects_done(&run->objects);
	free(run->what);
}

static int run_init(struct upgrade_run *run, const struct cmdline *line, const char *verb)
{
	run->line = *line;
	run->what = xasprintf("%s database %s", verb, line->operands.v[0]);
	return upgrade_look(run) ?: upgrade_check_kind(run);
}

static const char *name_of(const struct upgrade_run *run)
{
	return run->line.operands.v[0];
}

static bool only_prints(const struct upgrade_run *run)
{
	return cmdline_has(&run->line, OPT_ONLY_PRINT);
}

static bool commits_always_wait(const struct upgrade_run *run)
{
	return strieq(resource_prop(run->db.config, "Durability")->value, "ALWAYS");
}

static int enter(struct upgrade_run *run, enum upgrade_phase phase)
{
	struct major_upgrade state = run->state;

	state.phase = phase;
	state.term = phase == UPGRADE_BACK ? run->db.role->election.record.term : 0;
	return run->state.phase == phase ? EXIT_OK : upgrade_store(run, &state);
}

static int run_action(const struct upgrade_run *run, const char *node, const char *action)
{
	return upgrade_run_tool(run, node, ju_pack("{ss}", "do", action), NULL);
}

/* Waits for the replicas, and deletes the data that their nodes need no more. */
static int clean_nodes(struct upgrade_run *run)
{
	int r = database_await_replicas(&run->line, NULL) ?: upgrade_look(run);

	return r ?: run_action(run, NULL, "clean");
}

/* Only the property keeps a node with data of the other version out of the elections.  So it stays until no
 * node has any. */
static int end_upgrade(struct upgrade_run *run)
{
	const char *option = run->state.phase == UPGRADE_BACK ? "back" : "confirm";
	int r = clean_nodes(run);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(on, run->db.instances->nodes)
		if (!upgrade_instance(run, on->node)) {
			command_note(&run->line,
				     "%s is down.  When it is back, run: cluster database upgrade --%s %s",
				     on->node, option, name_of(run));
			return EXIT_OK;
		}
	return enter(run, UPGRADE_NONE);
}

/* ---- back ---- */

static int old_data_are_in_place(struct upgrade_run *run)
{
	const char *const nodes[] = { run->state.node, run->state.kept };

	for (size_t i = 0; i < ARRAY_SIZE(nodes) && !run->db.primary; i++)
		if (streq(upgrade_step_on(run, nodes[i]), "working") ||
		    streq(upgrade_step_on(run, nodes[i]), "serving"))
			return UPGRADE_WAITS;
	return EXIT_OK;
}

static int go_back(struct upgrade_run *run)
{
	int r = enter(run, UPGRADE_BACK) ?: upgrade_await_phase_seen(run);

	if (r == EXIT_OK && run->db.primary && streq(upgrade_step_on(run, run->db.primary), "serving"))
		r = upgrade_stop_primary(run);
	r = r ?: upgrade_await(run, old_data_are_in_place) ?: upgrade_start_primary(run);
	if (r != EXIT_OK)
		return r;
	upgrade_say("Database %s runs PostgreSQL %" PRId64 " again, on %s.", name_of(run), run->state.from,
		    run->db.primary);
	return end_upgrade(run);
}

static int check_old_copy(struct upgrade_run *run)
{
	const struct resource_on_node *on = upgrade_instance(run, run->state.kept);

	if (!on || !FIND(run->db.role->nodes, node, on->node))
		return upgrade_refuse(
			run, EXIT_STATE,
			"only %s has the old copy, and it cannot be the primary now; start it first",
			run->state.kept);
	if (!*upgrade_step_on(run, on->node))
		return UPGRADE_WAITS;
	if (!*instance_value(on, "old_copy"))
		return upgrade_refuse(
			run, EXIT_STATE,
			"the old copy in %s.upgrade/data on %s is gone or was changed; only a backup "
			"leads back",
			resource_prop(run->db.config, "Data_dir")->value, on->node);
	return EXIT_OK;
}

static void tell_loss(const struct upgrade_run *run)
{
	_cleanup_free_ char *since = change_time(run->state.began * 1000);

	upgrade_say("Database %s goes back to PostgreSQL %" PRId64 ", with the old copy on %s.\n"
		    "That loses every commit of PostgreSQL %" PRId64
		    " since the upgrade of %s, the rows of unlogged "
		    "tables, and replication slots.\nThe other nodes get new copies.  Until one has it, %s.",
		    name_of(run), run->state.from, run->state.kept, run->state.to, since,
		    commits_always_wait(run) ? "commits wait, because Durability is ALWAYS"
					     : "the database cannot fail over");
}

int cluster_database_upgrade_back(const struct cmdline *line)
{
	_cleanup_(run_done) struct upgrade_run run = { 0 };
	int r = run_init(&run, line, "take back the upgrade of");
	bool loses = run.state.phase == UPGRADE_SWITCHED || run.state.phase == UPGRADE_UNCONFIRMED;

	if (r == EXIT_OK && (!run.state.phase || run.state.phase == UPGRADE_CONFIRMED))
		return upgrade_refuse(
			&run, EXIT_STATE,
			"it has no unconfirmed upgrade, and so no old copy; only a backup leads back");
	r = r ?: loses ? upgrade_await(&run, check_old_copy) : EXIT_OK;
	if (r != EXIT_OK)
		return r;
	if (loses)
		tell_loss(&run);
	else
		upgrade_say("Database %s goes on with PostgreSQL %" PRId64 ".  This loses no commit.",
			    name_of(&run), run.state.from);
	if (only_prints(&run))
		return EXIT_OK;
	if (loses && !cmdline_has(line, 'y')) {
		if (!cluster_ask_to_continue())
			return upgrade_refuse(&run, EXIT_REFUSED,
					      "it was not confirmed; nothing was changed");
		run.line.deadline_ms = (uint64_t)monotonic_ms() + (uint64_t)line->deadline_s * 1000;
		r = upgrade_await(&run, check_old_copy);
	}
	return r ?: go_back(&run);
}

/* ---- forward ---- */

static const char *end_on(const struct upgrade_run *run, const char *node)
{
	return instance_value(upgrade_instance(run, node) ?: &no_resource_on_node, "upgrade_end");
}

static int conversion_has_ended(struct upgrade_run *run)
{
	const struct resource_on_node *on = upgrade_instance(run, run->state.node);
	const char *step = upgrade_step_on(run, run->state.node);

	if (!on || !upgrade_instance(run, run->state.kept))
		return upgrade_refuse(run, EXIT_STATE, "%s has gone down; start it, then repeat the command",
				      on ? run->state.kept : run->state.node);
	if (streq(step, "failed"))
		return upgrade_refuse(run, EXIT_STATE, "%s: %s", on->node, on->message);
	return streq(step, "converted") ? EXIT_OK : UPGRADE_WAITS;
}

static int old_copy_is_final(struct upgrade_run *run)
{
	const char *end = end_on(run, run->state.node);

	if (*end && streq(upgrade_step_on(run, run->state.kept), "stopped") &&
	    streq(end_on(run, run->state.kept), end))
		return EXIT_OK;
	if (monotonic_ms() - run->wait_began_ms < OLD_COPY_MS)
		return UPGRADE_WAITS;
	return upgrade_refuse(
		run, EXIT_STATE,
		"%s has not applied the last commits, so there is no old copy; repeat the command "
		"when it has no lag",
		run->state.kept);
}

static int convert(struct upgrade_run *run)
{
	struct major_upgrade switched = run->state;
	int r = run_action(run, run->state.node, "prepare") ?: upgrade_await_phase_seen(run);

	if (r == EXIT_OK && !streq(run->db.primary ?: "", run->state.node))
		return upgrade_refuse(run, EXIT_STATE, "%s is not the primary any more; repeat the command",
				      run->state.node);
	if (r != EXIT_OK)
		return r;
	backup_flush(&run->line, &run->db);
	upgrade_say("Stopping PostgreSQL %" PRId64 ".  Clients wait from now on.", run->state.from);
	r = upgrade_stop_primary(run) ?: upgrade_await(run, conversion_has_ended);
	r = r ?: upgrade_await(run, old_copy_is_final);
	if (r != EXIT_OK)
		return r;
	switched.phase = UPGRADE_SWITCHED;
	switched.end = strtoll(end_on(run, run->state.node), NULL, 10);
	return upgrade_store(run, &switched);
}

/* Even a commit that has reported a failure may have been made.  So the property decides. */
static int convert_or_go_back(struct upgrade_run *run)
{
	int64_t began = run->state.began;
	int r = convert(run);

	if (r == EXIT_OK)
		return r;
	run->line.deadline_ms = MAX(run->line.deadline_ms, (uint64_t)monotonic_ms() + GIVING_UP_MS);
	if (upgrade_look(run) != EXIT_OK || run->state.began != began)
		return r;
	if (run->state.phase == UPGRADE_CONVERTING)
		(void)go_back(run); /* it prints its own failure */
	return run->state.phase == UPGRADE_SWITCHED ? EXIT_OK : r;
}

static int new_data_are_in_place(struct upgrade_run *run)
{
	const struct resource_on_node *source = upgrade_instance(run, run->state.node);

	FOR_ALL(on, run->db.instances->nodes)
		if (streq(upgrade_step_on(run, on->node), "done") &&
		    streq(instance_value(on, "complete"), "yes"))
			return EXIT_OK;
	if (source && !streq(upgrade_step_on(run, source->node), "failed"))
		return UPGRADE_WAITS;
	return upgrade_refuse(run, EXIT_STATE,
			      "only %s has the new data (%s); mend it and repeat the command, or use --back",
			      run->state.node, source ? source->message : "it is down");
}

/* Ctrl-C and a lost terminal would leave the clients without a database, so they wait until it runs. */
static int convert_and_start(struct upgrade_run *run, const struct major_upgrade *plan)
{
	sigset_t before;
	int r;

	(void)signal(SIGPIPE, SIG_IGN);
	(void)sigprocmask(SIG_BLOCK, NULL, &before);
	client_finish_steps();
	r = plan ? upgrade_store(run, plan) ?: convert_or_go_back(run) : EXIT_OK;
	r = r ?: upgrade_await(run, new_data_are_in_place) ?: upgrade_start_primary(run);
	if (r == EXIT_OK)
		upgrade_say("PostgreSQL %" PRId64 " is the primary, on %s.", run->state.to, run->db.primary);
	(void)sigprocmask(SIG_SETMASK, &before, NULL);
	return r;
}

static int commits_can_go_on(struct upgrade_run *run)
{
	const struct resource_on_node *primary = upgrade_instance(run, run->db.primary ?: "");
	bool has_replica = false, gets_replica = false;

	FOR_ALL(on, run->db.instances->nodes) {
		has_replica |= streq(instance_value(on, "role"), "replica");
		gets_replica |=
			on != primary && upgrade_instance(run, on->node) && !streq(on->status, "FAULTED");
	}
	if (!primary)
		return upgrade_refuse(run, EXIT_STATE,
				      "it has lost its primary; see cluster database status");
	return commits_always_wait(run) && gets_replica && !has_replica ? UPGRADE_WAITS : EXIT_OK;
}

/* They write much log, which would delay the replica that commits wait for. */
static int make_statistics(struct upgrade_run *run)
{
	int r = upgrade_await(run, commits_can_go_on);

	if (r != EXIT_OK)
		return r;
	upgrade_say("Making the statistics for the planner.");
	return run_action(run, run->db.primary, "analyze");
}

static void tell_choice(const struct upgrade_run *run)
{
	upgrade_say("Database %1$s runs PostgreSQL %2$" PRId64
		    ".  The old copy stays on %3$s until you run one of:\n"
		    "  cluster database upgrade --confirm %1$s\n  cluster database upgrade --back %1$s",
		    name_of(run), run->state.to, run->state.kept);
}

/* plan NULL: the switch is made already. */
static int go_forward(struct upgrade_run *run, const struct major_upgrade *plan)
{
	int r = convert_and_start(run, plan) ?: make_statistics(run) ?: clean_nodes(run);

	if (r == EXIT_OK && run->state.phase == UPGRADE_SWITCHED)
		r = enter(run, UPGRADE_UNCONFIRMED) ?: upgrade_await_phase_seen(run);
	if (r == EXIT_OK && run->state.phase == UPGRADE_UNCONFIRMED)
		tell_choice(run);
	else if (run->state.phase == UPGRADE_SWITCHED || run->state.phase == UPGRADE_CONVERTING)
		command_note(&run->line,
			     "The upgrade is not complete.  Remove the cause, then repeat the command");
	return r;
}

static int begin(struct upgrade_run *run, int to)
{
	struct major_upgrade plan;
	int r = upgrade_check_nodes(run, to, &plan);

	if (r != EXIT_OK)
		return r;
	upgrade_say("%s converts its data from PostgreSQL %" PRId64 " to %d, and %s keeps the old copy.",
		    plan.node, plan.from, to, plan.kept);
	if (commits_always_wait(run) && run->db.role->nodes.n == 2)
		command_note(
			&run->line,
			"Warning: commits also wait while %s copies the data on its disk, because it is the "
			"only replica and Durability is ALWAYS",
			plan.kept);
	if (!only_prints(run))
		return go_forward(run, &plan);
	upgrade_say("Nothing was changed.");
	return EXIT_OK;
}

static int resume(struct upgrade_run *run, int to)
{
	if (to != run->state.to)
		return upgrade_refuse(run, EXIT_STATE,
				      "its upgrade to PostgreSQL %" PRId64
				      " is not confirmed; end it with --confirm "
				      "or --back",
				      run->state.to);
	if (run->state.phase == UPGRADE_UNCONFIRMED) {
		tell_choice(run);
		return EXIT_OK;
	}
	upgrade_say("The upgrade was interrupted after the switch, and %s finished.",
		    only_prints(run) ? "would be" : "is now");
	return only_prints(run) ? EXIT_OK : go_forward(run, NULL);
}

int cluster_database_upgrade(const struct cmdline *line)
{
	_cleanup_(run_done) struct upgrade_run run = { 0 };
	int to, r;

	if (number_parse(cmdline_get(line, 't'), 1, VERSION_MAX, &to) < 0)
		return command_usage(line, "--to takes a major version, such as 17, not \"%s\"",
				     cmdline_get(line, 't'));
	r = run_init(&run, line, "upgrade");
	if (r != EXIT_OK || !run.state.phase)
		return r ?: begin(&run, to);
	if (run.state.phase == UPGRADE_SWITCHED || run.state.phase == UPGRADE_UNCONFIRMED)
		return resume(&run, to);
	upgrade_say("The last upgrade has not ended.  It %s ended first, and this one begins anew.",
		    only_prints(&run) ? "would be" : "is");
	if (only_prints(&run))
		return EXIT_OK;
	r = run.state.phase == UPGRADE_CONFIRMED ? end_upgrade(&run) : go_back(&run);
	if (r == EXIT_OK && run.state.phase)
		return upgrade_refuse(&run, EXIT_STATE,
				      "it needs all nodes; start them, then repeat the command");
	return r ?: begin(&run, to);
}

/* ---- the confirmation ---- */

static int check_confirmation(const struct upgrade_run *run)
{
	const struct resource_on_node *primary = upgrade_instance(run, run->db.primary ?: "");

	if (!run->state.phase || run->state.phase == UPGRADE_BACK)
		return upgrade_refuse(run, EXIT_STATE,
				      "it has no unconfirmed upgrade; see cluster database status");
	if (run->state.phase < UPGRADE_UNCONFIRMED)
		return upgrade_refuse(run, EXIT_STATE,
				      "that upgrade is not complete; finish it with --to %" PRId64,
				      run->state.to);
	if (!primary || !streq(instance_value(primary, "protected"), "yes"))
		return upgrade_refuse(
			run, EXIT_STATE,
			"the new data need a primary and a replica before the old copy may go; see "
			"cluster database status");
	return EXIT_OK;
}

int cluster_database_upgrade_confirm(const struct cmdline *line)
{
	_cleanup_(run_done) struct upgrade_run run = { 0 };
	int r = run_init(&run, line, "confirm the upgrade of") ?: check_confirmation(&run);

	if (r != EXIT_OK)
		return r;
	upgrade_say("The copy of PostgreSQL %" PRId64
		    " on %s %s deleted.  Without it, only a backup leads back.",
		    run.state.from, run.state.kept, only_prints(&run) ? "would be" : "is");
	return only_prints(&run) ? EXIT_OK : enter(&run, UPGRADE_CONFIRMED) ?: end_upgrade(&run);
}
