/* Brings back databases whose configuration was restored.  The keepers find the copies, and the first
 * election takes the newest (src/databases/core/restored.c).  This file waits for that, and says what
 * is missing.
 *
 * The caller of databases_await_restored() must keep this true:
 *   - It restores no table rgm_el_*, and has asked to bring all groups of a new database online.
 *   - It calls the function also if such a start has failed: an election may end later than the request. */
#include <stdio.h>

#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/databases/operation.h"

#define LOOK_MS 100

enum { OPT_ADOPT = '8', OPT_EMPTY = 'E' };

struct census {
	char identity[IDENTITY_BYTES]; /* of a copy; "": there is none */
	bool differ, starting;
	size_t silent, unknown; /* nodes without an instance that runs; with data that are no copy */
};

static struct census take_census(const struct database_view *db)
{
	struct census c = { 0 };

	FOR_ALL(on, db->instances->nodes) {
		const struct instance_report report = report_read(on->values);

		if (!report.role) {
			c.starting |= streq(on->state, "STARTING") || text_after(on->state, "ONLINE");
			c.silent++;
		} else if (streq(report.copy, COPY_UNKNOWN)) {
			c.unknown++;
		} else if (report_has_copy(&report)) {
			c.differ |= *c.identity && !streq(c.identity, report.copy);
			text_printf(c.identity, sizeof c.identity, "%s", report.copy);
		}
	}
	return c;
}

/* True: the cluster is still at work, and nobody needs to help it yet. */
static bool goes_on(const struct database_view *db)
{
	const struct election *election = &db->role->election;
	const struct census c = take_census(db);
	bool unread = false;

	if (db->primary || (!election->open && !*election->primary && !c.starting))
		return false;
	FOR_ALL(on, db->instances->nodes) {
		const struct election_answer *answer = FIND(election->answers, node, on->node);
		const struct instance_report report = report_read(on->values);

		unread |= answer && !streq(answer->answer, "given") && *report.copy &&
			  !streq(report.copy, COPY_UNKNOWN);
	}
	return *election->primary || c.starting ||
	       (*c.identity && !c.differ && (unread || c.silent + c.unknown == 0));
}

static void print_copies(FILE *to, const struct database_view *db)
{
	const struct election_answer *newest = NULL;

	FOR_ALL(a, db->role->election.answers)
		if (a->major && (!newest || a->major > newest->major ||
				 (a->major == newest->major && a->minor > newest->minor)))
			newest = a;
	(void)fprintf(to, "The copies of database %s:\n", db->config->name);
	FOR_ALL(a, db->role->election.answers)
		(void)fprintf(to, "  %s: %s%s\n", a->node, streq(a->answer, "none") ? "no answer" : a->text,
			      newest && a->major == newest->major && a->minor == newest->minor ? " (newest)"
											       : "");
}

static char *cure(const struct database_view *db)
{
	const char *name = db->config->name, *dir = resource_prop(db->config, "Data_dir")->value;
	const struct census c = take_census(db);

	if (!db->role->election.open)
		return xasprintf("it does not start; see clresourcegroup explain %s", db->role_config->group);
	if (c.differ)
		return xasprintf(
			"the nodes have different databases in %s; move the wrong ones away, and run: "
			"cluster database restore %s",
			dir, name);
	if (!*c.identity && *resource_prop(db->config, "Backup")->value)
		return xasprintf(
			"no node%s has a copy.  To take it from the backups: cluster database restore "
			"--to latest %s",
			c.silent ? " that answers" : "", name);
	if (*c.identity)
		return xasprintf("a node that has not reported its WAL or binlog position may have the "
				 "newest copy; start it, or move its unknown data away.  To go on "
				 "without it: clresource accept-loss %s",
				 db->role_config->name);
	return xasprintf(
		"no node%s has a copy.  Put a backup into %s on one node, and run: cluster database "
		"restore --adopt NODE %s.  For a dump, begin with: cluster database restore --empty %s",
		c.silent ? " that answers" : "", dir, name, name);
}

static int await_primary(const struct cmdline *line, const char *name)
{
	FILE *to = cmdline_has(line, OPT_JSON) ? stderr : stdout;
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_free_ char *what = xasprintf("start database %s", name), *why = NULL;
	struct database_view db;

	for (;;) {
		int r;

		objects_done(&objects);
		objects = (struct objects){ 0 };
		r = objects_read(line, &objects);
		if (r != EXIT_OK || !database_find(&objects, name, &db))
			return r;
		if (!goes_on(&db) || !database_pause(line, LOOK_MS))
			break;
	}
	if (db.primary || db.role->election.open)
		print_copies(to, &db);
	if (db.primary)
		(void)fprintf(to, "Database %s goes on from the copy on %s.\n", name, db.primary);
	(void)fflush(to);
	if (db.primary)
		return EXIT_OK;
	if (goes_on(&db))
		return command_failed(
			line, EXIT_TIMEOUT, what,
			"it is not ready yet; the cluster goes on, see cluster database status");
	why = cure(&db);
	return command_failed(line, EXIT_STATE, what, why);
}

int databases_await_restored(const struct cmdline *line, const struct strlist *new_groups)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_list_ struct resource_config_list resources = { 0 };
	int r = objects_read(line, &objects);
	struct database_view db;

	if (r != EXIT_OK)
		return r;
	resources = objects_resources(&objects);
	FOR_ALL(rs, resources) {
		const struct election *election;

		if (!database_find(&objects, rs->name, &db))
			continue;
		election = &db.role->election;
		if (election->record.term ? strlist_has(new_groups, db.role_config->group)
					  : election->open || take_census(&db).starting)
			r = await_primary(line, rs->name) ?: r;
	}
	return r;
}

static int carry_out(const struct cmdline *line, const struct database_view *db,
		     const struct operation_order *order)
{
	int r;

	return operation_preempts(line, db, order, &r) ? r : operation_run(line, db, order);
}

/* node: gets the first data; NULL: the nodes have copies. */
static int begin(const struct cmdline *line, const struct database_view *db, const char *node)
{
	const struct restore_anew_facts facts = {
		.node = node,
		.is_new = !cmdline_has(line, OPT_ADOPT),
		.elects = true, /* a runner of 0.5.0 reads it */
	};
	const struct operation_order anew = { &operation_restore_anew, node,
					      .facts = ORDER_FACTS(restore_anew_facts, &facts) };
	const struct operation_order elect = { &operation_elect };

	return carry_out(line, db, node ? &anew : &elect);
}

int cluster_database_restore(const struct cmdline *given)
{
	const struct cmdline patient = cmdline_without_deadline(given), *line = &patient;
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_free_ char *what = xasprintf("restore database %s", line->operands.v[0]);
	const char *first = cmdline_get(line, OPT_ADOPT);
	struct database_view db;
	int r = database_read(line, "restore", &objects, &db);

	if (r != EXIT_OK)
		return r;
	if (db.role->election.record.term)
		return command_failed(
			line, EXIT_STATE, what,
			"it has had a primary in this cluster; see cluster database status.  To go "
			"back to a backup, use --to TIME; or remove the database, and adopt the backup");
	if (first)
		first = (node_find(&objects.status->nodes, first) ?: &no_node_status)->name;
	FOR_ALL(on, db.instances->nodes)
		if (!first && cmdline_has(line, OPT_EMPTY) && report_read(on->values).role)
			first = on->node;
	if ((first || cmdline_has(line, OPT_EMPTY)) && !database_report(&db, first).role)
		return command_failed(
			line, EXIT_STATE, what,
			"that needs a node on which its instance runs; see cluster database status");
	if (first && take_census(&db).identity[0])
		return command_failed(line, EXIT_EXISTS, what,
				      "a node has a copy; leave out the option, or move that copy away");
	return begin(line, &db, first) ?: await_primary(line, db.config->name);
}
