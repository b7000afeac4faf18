/* cluster database upgrade, with --back and --confirm: what each says and asks before its operation. */
#include "cmd/databases/upgrade.h"

#include <inttypes.h>
#include <stdio.h>

#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/config/change.h"

#define VERSION_MAX 999

static void run_done(struct upgrade_run *run)
{
	objects_done(&run->objects);
	free(run->what);
}

static int look(struct upgrade_run *run)
{
	struct database_view db;
	int r = database_read(&run->line, "upgrade", &run->objects, &db);

	if (r != EXIT_OK)
		return r;
	run->db = db;
	run->state = database_upgrade(&run->db);
	run->title = database_engine(&run->db)->title;
	return upgrade_check_kind(run);
}

static int run_init(struct upgrade_run *run, const struct cmdline *line, const struct operation_kind *kind)
{
	run->line = cmdline_without_deadline(line);
	run->what = xasprintf("%s database %s", kind->verb, line->operands.v[0]);
	return look(run);
}

static bool only_prints(const struct upgrade_run *run)
{
	return cmdline_has(&run->line, OPT_ONLY_PRINT);
}

static bool is_switched(const struct upgrade_run *run)
{
	return run->state.phase == UPGRADE_SWITCHED || run->state.phase == UPGRADE_UNCONFIRMED;
}

static int carry_out(const struct upgrade_run *run, struct operation_order order,
		     const struct major_upgrade *plan, bool may_lose)
{
	_cleanup_free_ char *text = upgrade_format(plan);
	const struct upgrade_facts facts = {
		.plan = text,
		.title = run->title,
		.term = run->db.role->election.record.term,
		.limit_s =
			cmdline_has(&run->line, OPT_DEADLINE) ? client_time_left(&run->line) / 1000 + 1 : 0,
		.may_lose = may_lose,
	};

	order.facts = ORDER_FACTS(upgrade_facts, &facts);
	return only_prints(run) ? EXIT_OK : operation_run(&run->line, &run->db, &order);
}

/* ---- back ---- */

/* The operation looks again, when that node has reported. */
static int check_old_copy(const struct upgrade_run *run)
{
	const char *kept = run->state.kept;

	if (!instance_is_up(&run->db, kept) || !FIND(run->db.role->nodes, node, kept))
		return upgrade_refuse(
			run, EXIT_STATE,
			"only %s has the old copy, and it cannot be the primary now; start it first", kept);
	if (instance_upgrade_step(&run->db, kept) && !database_report(&run->db, kept).old_copy)
		return upgrade_refuse(run, EXIT_STATE,
				      "the old copy in %s.upgrade/data on %s is gone or was changed; to go "
				      "back, restore a backup",
				      database_value(&run->db, "Data_dir"), kept);
	return EXIT_OK;
}

static int ask_for_loss(const struct upgrade_run *run)
{
	_cleanup_free_ char *since = change_time(run->state.began * 1000);

	(void)printf(
		"Database %s goes back to %s %" PRId64 ", with the old copy on %s.\n"
		"That loses every commit of %s %" PRId64 " since the upgrade of %s, the rows of unlogged "
		"tables, and replication slots.\nThe other nodes get new copies.  Until one has it, %s.\n",
		run->db.config->name, run->title, run->state.from, run->state.kept, run->title, run->state.to,
		since,
		database_always_waits(&run->db) ? "commits wait, because Durability is ALWAYS"
						: "the database cannot fail over");
	if (only_prints(run) || cmdline_has(&run->line, 'y') || cluster_ask_to_continue())
		return EXIT_OK;
	return upgrade_refuse(run, EXIT_REFUSED, "it was not confirmed; nothing was changed");
}

int cluster_database_upgrade_back(const struct cmdline *line)
{
	_cleanup_(run_done) struct upgrade_run run = { 0 };
	struct operation_order order = { &operation_upgrade_back };
	int r = run_init(&run, line, order.kind);

	if (r != EXIT_OK)
		return r;
	if (!run.state.phase || run.state.phase == UPGRADE_CONFIRMED)
		return upgrade_refuse(
			&run, EXIT_STATE,
			"it has no unconfirmed upgrade, and so no old copy; to go back, restore a backup");
	order.replaces = streq(database_operation(&run.db)->kind, operation_upgrade.name);
	if (operation_preempts(&run.line, &run.db, &order, &r))
		return r;
	if (is_switched(&run))
		r = check_old_copy(&run) ?: ask_for_loss(&run);
	else
		(void)printf("Database %s goes on with %s %" PRId64 ".  This loses no commit.\n",
			     run.db.config->name, run.title, run.state.from);
	return r ?: carry_out(&run, order, &run.state, is_switched(&run));
}

/* ---- forward ---- */

static int begin(const struct upgrade_run *run, const struct operation_order *order, int to)
{
	struct major_upgrade plan;
	int r = upgrade_check_nodes(run, to, &plan);

	if (r != EXIT_OK)
		return r;
	(void)printf("%s converts its data from %s %" PRId64 " to %d, and %s keeps the old copy.\n",
		     plan.node, run->title, plan.from, to, plan.kept);
	(void)fflush(stdout);
	if (database_always_waits(&run->db) && run->db.role->nodes.n == 2)
		command_note(
			&run->line,
			"Warning: commits also wait while %s copies the data on its disk, because it is the "
			"only replica and Durability is ALWAYS",
			plan.kept);
	if (only_prints(run))
		(void)puts("Nothing was changed.");
	return carry_out(run, *order, &plan, false);
}

/* The property Upgrade is set, but no operation is open: it has failed, or has left no record. */
static int resume(const struct upgrade_run *run, const struct operation_order *order, int to)
{
	if (to != run->state.to)
		return upgrade_refuse(run, EXIT_STATE,
				      "its upgrade to %s %" PRId64
				      " is not confirmed; end it with --confirm or --back",
				      run->title, run->state.to);
	if (run->state.phase == UPGRADE_UNCONFIRMED) {
		(void)printf(UPGRADE_CHOICE_TEXT "\n", run->db.config->name, run->title, run->state.to,
			     run->state.kept);
		return EXIT_OK;
	}
	(void)printf("The upgrade was interrupted after the switch, and %s finished.\n",
		     only_prints(run) ? "would be" : "is now");
	return carry_out(run, *order, &run->state, false);
}

static int end_last(struct upgrade_run *run)
{
	const struct operation_order order = { run->state.phase == UPGRADE_CONFIRMED
						       ? &operation_upgrade_confirm
						       : &operation_upgrade_back };
	int r = carry_out(run, order, &run->state, false) ?: look(run);

	if (r == EXIT_OK && run->state.phase)
		return upgrade_refuse(run, EXIT_STATE,
				      "it needs all nodes; start them, then repeat the command");
	return r;
}

int cluster_database_upgrade(const struct cmdline *line)
{
	_cleanup_(run_done) struct upgrade_run run = { 0 };
	const struct operation_order order = { &operation_upgrade, cmdline_get(line, 't') };
	int to, r;

	if (number_parse(order.goal, 1, VERSION_MAX, &to) < 0)
		return command_usage(line, "--to takes a major version, such as 17, not \"%s\"", order.goal);
	r = run_init(&run, line, order.kind);
	if (r != EXIT_OK || operation_preempts(&run.line, &run.db, &order, &r))
		return r;
	if (!run.state.phase)
		return begin(&run, &order, to);
	if (is_switched(&run))
		return resume(&run, &order, to);
	(void)printf("The last upgrade has not ended.  It %s ended first, and this one begins anew.\n",
		     only_prints(&run) ? "would be" : "is");
	return only_prints(&run) ? EXIT_OK : end_last(&run) ?: begin(&run, &order, to);
}

/* ---- the confirmation ---- */

static int check_confirmation(const struct upgrade_run *run)
{
	if (!run->state.phase || run->state.phase == UPGRADE_BACK)
		return upgrade_refuse(run, EXIT_STATE,
				      "it has no unconfirmed upgrade; see cluster database status");
	if (run->state.phase < UPGRADE_UNCONFIRMED)
		return upgrade_refuse(run, EXIT_STATE,
				      "that upgrade is not complete; finish it with --to %" PRId64,
				      run->state.to);
	if (!instance_is_up(&run->db, run->db.primary) ||
	    database_report(&run->db, run->db.primary).protected != SAID_YES)
		return upgrade_refuse(
			run, EXIT_STATE,
			"the new data need a primary and a replica before the old copy may go; see "
			"cluster database status");
	return EXIT_OK;
}

int cluster_database_upgrade_confirm(const struct cmdline *line)
{
	_cleanup_(run_done) struct upgrade_run run = { 0 };
	const struct operation_order order = { &operation_upgrade_confirm };
	int r = run_init(&run, line, order.kind);

	if (r != EXIT_OK || operation_preempts(&run.line, &run.db, &order, &r))
		return r;
	r = check_confirmation(&run);
	if (r != EXIT_OK)
		return r;
	(void)printf("The copy of %s %" PRId64
		     " on %s %s deleted.  Without it, the only way back is to restore a backup.\n",
		     run.title, run.state.from, run.state.kept, only_prints(&run) ? "would be" : "is");
	return carry_out(&run, order, &run.state, false);
}
