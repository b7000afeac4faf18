/* cluster database restore --to.  One node recovers a backup while the database runs.  Only then are its data
 * exchanged, or given to a new database.  src/databases/backups/restore.c has the steps on the nodes.
 *
 * The same command finds an interrupted restore by its id, and goes on with it. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/json.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/databases/backup.h"
#include "cmd/databases/moment.h"
#include "cmd/groups/address_check.h"
#include "cmd/groups/steps.h"
#include "core/rgm/rt_impl.h"
#include "databases/core/settings.h"

#define LOOK_MS	    100
#define ELECTION_MS 60000

enum { OPT_TO = 'T', OPT_INTO = 'I', OPT_NEW_ADDRESS = '3', OPT_NEW_PORT = '4' };

struct restore {
	const struct cmdline *line;
	const char *into; /* NULL: in place */
	char *what;
	struct objects objects;
	struct database db;
	json_t *request; /* {id, to_us, into, used, major, term} */
	char *node;	 /* that prepares the data */
	json_t *state;	 /* of that node */
};

static void restore_done(struct restore *p)
{
	free(p->what);
	objects_done(&p->objects);
	json_decref(p->request);
	free(p->node);
	json_decref(p->state);
}

static int refuse(const struct restore *p, enum command_exit code, const char *fmt, ...) _printf_(3, 4);
static int refuse(const struct restore *p, enum command_exit code, const char *fmt, ...)
{
	_cleanup_free_ char *why = XFORMAT(fmt);

	return command_failed(p->line, code, p->what, why);
}

static int look(struct restore *p)
{
	return database_read(p->line, "restore", &p->objects, &p->db);
}

static bool is_member(const struct restore *p, const char *node)
{
	return (node_find(&p->objects.status->nodes, node) ?: &no_node_status)->member;
}

static int run_step(struct restore *p, const char *step)
{
	json_decref(TAKE_PTR(p->state));
	return backup_run_step(p->line, p->what, p->node, step, p->request, &p->state);
}

static int run_command(const struct restore *p, const char *command, const char *name)
{
	int code = step_on(p->line, command, name);

	return code ? EXIT_NUMBER + code : EXIT_OK;
}

/* ---- the command line ---- */

static int read_time(struct restore *p)
{
	const char *text = cmdline_get(p->line, OPT_TO);
	_cleanup_free_ char *id = NULL;
	int64_t to_us = 0;
	int r = streq(text, "latest") ? 0 : moment_parse(text, &to_us);

	if (r == -ENOTUNIQ)
		return refuse(p, EXIT_INVALID,
			      "the clock has shown that time twice; add its offset, such as +02");
	if (r < 0)
		return refuse(p, EXIT_INVALID,
			      "--to takes a time such as \"2030-01-31 14:05:00\" or 2030-01-31T13:05:00Z, or "
			      "latest");
	if (to_us / 1000 > realtime_ms())
		return refuse(p, EXIT_INVALID,
			      "that time is still to come; check its time zone, or use --to latest");
	if (to_us % 1000000 && database_is_mariadb(&p->db))
		return refuse(p, EXIT_INVALID,
			      "the log of MariaDB has whole seconds; leave out the fraction");
	id = xasprintf("%" PRId64 " %s", to_us, p->into ?: "");
	p->request = ju_pack("{ss,ss*}", "id", id, "into", p->into);
	if (to_us)
		ju_set_int(p->request, "to_us", to_us);
	return EXIT_OK;
}

/* A committed restore is over if other data have been elected since. */
static bool is_committed(const struct restore *p, const json_t *state)
{
	const struct election_record *record = &p->db.role->election.record;

	return json_object_get(state, "term") && (p->into || record->term == ju_int(state, "term", 0) ||
						  record->major == ju_int(state, "major", 0));
}

/* Asks each node which majors it may have used, and whether it has begun this restore. */
static int survey(struct restore *p)
{
	int64_t used = 0;

	FOR_ALL(on, p->db.instances->nodes) {
		_cleanup_json_ json_t *state = NULL;
		int r = is_member(p, on->node)
				? backup_run_step(p->line, p->what, on->node, "state", p->request, &state)
				: EXIT_OK;

		if (r != EXIT_OK)
			return r;
		used = MAX(used, ju_int(state, "used", 0));
		if (p->node ? streq(p->node, on->node)
			    : json_object_get(state, "major") &&
				      (!json_object_get(state, "term") || is_committed(p, state))) {
			p->node = p->node ?: xstrdup(on->node);
			json_decref(p->state);
			p->state = TAKE_PTR(state);
		}
	}
	ju_set_int(p->request, "used", used);
	return EXIT_OK;
}

static int take_named_node(struct restore *p)
{
	const char *node = NULL;
	int r = cmdline_has(p->line, 'n')
			? database_named_node(p->line, "restore", &p->objects, &p->db, &node)
			: EXIT_OK;

	if (r != EXIT_OK || !node)
		return r;
	if (!is_member(p, node) || !FIND(p->db.role->nodes, node, node))
		return refuse(p, EXIT_STATE, "%s cannot be its primary now; name another node", node);
	p->node = xstrdup(node);
	return EXIT_OK;
}

/* The last primary needs no other answer in the election. */
static int choose_node(struct restore *p)
{
	const char *best = NULL;

	FOR_ALL(on, p->db.role->nodes)
		if (is_member(p, on->node) && (!best || streq(on->node, p->db.role->election.record.holder)))
			best = on->node;
	if (!p->node && !best)
		return refuse(p, EXIT_STATE, "none of its nodes is a member; start one");
	p->node = p->node ?: xstrdup(best);
	return EXIT_OK;
}

/* ---- a new database ---- */

static int choose_port(const struct restore *p, int *ret)
{
	_cleanup_list_ struct resource_config_list resources = objects_resources(&p->objects);
	const char *given = cmdline_get(p->line, OPT_NEW_PORT);
	int highest = 0;

	if (given && number_parse(given, 1, UINT16_MAX, ret) < 0)
		return refuse(p, EXIT_INVALID, "--port takes a number from 1 to %d", UINT16_MAX);
	FOR_ALL(rs, resources) {
		int port = (int)strtol(resource_prop(rs, "Port_list")->value, NULL, 10);

		if (given && port == *ret && *resource_prop(rs, "Role")->value)
			return refuse(p, EXIT_EXISTS, "database %s has the port %d; choose another", rs->name,
				      port);
		highest = streq(rs->type, p->db.config->type) ? MAX(highest, port) : highest;
	}
	*ret = given ? *ret : highest + 1;
	return EXIT_OK;
}

/* The recovery may take hours, so this does not wait for Validate. */
static int check_new_address(const struct restore *p)
{
	_cleanup_list_ struct resource_config_list resources = objects_resources(&p->objects);
	const char *host = cmdline_get(p->line, OPT_NEW_ADDRESS);
	struct err err = { 0 };

	if (!host)
		return EXIT_OK;
	FOR_ALL(rs, resources)
		if (text_has_word(resource_prop(rs, "HostnameList")->value, ",", host))
			return refuse(p, EXIT_EXISTS, "resource %s has the address %s; choose another",
				      rs->name, host);
	if (node_find(&p->objects.status->nodes, host))
		return refuse(p, EXIT_INVALID, "%s is a node; --address needs a free address", host);
	return address_check(host, false, &err) < 0 ? refuse(p, EXIT_INVALID, "%s", err.text) : EXIT_OK;
}

static int check_new_database(const struct restore *p)
{
	_cleanup_free_ char *group = xasprintf("%s-rg", p->into);
	int port = 0;

	if (!object_name_valid(p->into))
		return refuse(p, EXIT_INVALID, "%s",
			      name_cure(p->into, RGM_NAME_MAX,
					"a name has letters, digits, - and _, and begins with a letter"));
	if (*resource_config(&p->objects, p->into)->name || *group_config(&p->objects, group)->name)
		return refuse(p, EXIT_EXISTS,
			      "there is already a resource or a group for %s; choose another name", p->into);
	return check_new_address(p) ?: choose_port(p, &port);
}

static void add_option(struct strlist *words, const char *option, const char *value)
{
	strlist_add(words, option);
	strlist_add(words, value);
}

/* Subscriptions and events of the copy would do the work of the original a second time. */
static void add_settings(const struct restore *p, struct strlist *words)
{
	bool is_mariadb = database_is_mariadb(&p->db);
	_cleanup_json_ json_t *settings = NULL;
	const char *name;
	json_t *value;

	(void)settings_parse(resource_prop(p->db.config, "Settings")->value, &settings, NULL);
	ju_set_str(settings, is_mariadb ? "event_scheduler" : "max_logical_replication_workers",
		   is_mariadb ? "OFF" : "0");
	json_object_foreach(settings, name, value) {
		strlist_add(words, "-s");
		strlist_take(words, xasprintf("%s=%s", name, json_string_value(value)));
	}
}

static int create_database(const struct restore *p)
{
	static const char *const inherited[] = { "Access_rules", "Bin_dir", "Clients", "Network", "User" };
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_free_ char *node_list = NULL;
	struct strlist words = { 0 };
	int port = 0, code, r = choose_port(p, &port);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(on, p->db.instances->nodes)
		if (is_member(p, on->node))
			strlist_add(&nodes, on->node);
	node_list = strlist_join(&nodes, ",");
	step_words(&words, "cluster database create --deadline");
	strlist_take(&words, xasprintf("%d", client_time_left(p->line) / 1000 + 1));
	add_option(&words, "-t", database_is_mariadb(&p->db) ? "mariadb" : "postgresql");
	add_option(&words, "-n", node_list);
	add_option(&words, "--adopt", p->node);
	add_option(&words, "--data-dir", ju_str(p->state, "dir", ""));
	strlist_add(&words, "--port");
	strlist_take(&words, xasprintf("%d", port));
	if (cmdline_has(p->line, OPT_NEW_ADDRESS))
		add_option(&words, "--address", cmdline_get(p->line, OPT_NEW_ADDRESS));
	FOR_ALL(property, p->db.config->properties)
		if (IS_ONE_OF(property->name, inherited) && *property->value)
			step_property(&words, property->name, property->value);
	add_settings(p, &words);
	strlist_add(&words, p->into);
	code = step_run(p->line, &words);
	return code ? EXIT_NUMBER + code : EXIT_OK;
}

/* cluster database create was interrupted. */
static int start_database(const struct restore *p, const struct database *made)
{
	struct cmdline line = *p->line;
	int r;

	line.operands = (struct strlist){ .v = (char *[]){ (char *)p->into, NULL }, .n = 1 };
	r = made->primary ? EXIT_OK : database_await_data(&line, p->node);
	r = r ?: run_command(p, "clresourcegroup online -eM", made->role_config->group);
	r = r ?: run_command(p, "clresource set -p First_node= -p Adopt=FALSE", p->into);
	return r ?: database_await_replicas(&line, NULL);
}

static int make_new_database(struct restore *p)
{
	struct database made;
	int r = run_step(p, "commit") ?: run_step(p, "install") ?: look(p);

	if (r != EXIT_OK)
		return r;
	r = database_find(&p->objects, p->into, &made) ? start_database(p, &made) : create_database(p);
	r = r ?: run_step(p, "finish");
	if (r == EXIT_OK)
		(void)printf(
			"Database %s has the data of %s as of %s.  It takes no backups, and runs no %s.\n",
			p->into, p->db.config->name, cmdline_get(p->line, OPT_TO),
			database_is_mariadb(&p->db) ? "events" : "subscriptions");
	return r;
}

/* ---- the preparation ---- */

static int print_plan(struct restore *p)
{
	_cleanup_json_ json_t *plan = NULL;
	_cleanup_free_ char *ended = NULL;
	int r = backup_run_step(p->line, p->what, p->node, "plan", p->request, &plan);

	if (r != EXIT_OK)
		return r;
	ended = backup_time_text(ju_int(plan, "ended", 0));
	(void)printf("%s recovers the backup %s (%" PRId64 " MiB, of %s) to %s.\n", p->node,
		     ju_str(plan, "label", ""), ju_int(plan, "bytes", 0) >> 20, ended,
		     cmdline_get(p->line, OPT_TO));
	if (ju_bool(plan, "restored_since", false))
		(void)puts("A later restore was followed by no backup, so this is the state before that "
			   "restore.");
	if (p->into)
		(void)printf("The result becomes the new database %s; %s stays as it is.\n", p->into,
			     p->db.config->name);
	else
		(void)printf("Then %s stops, and goes on with the result: all later commits are taken back.\n"
			     "The present data of %s are kept.  The other nodes get new copies.\n",
			     p->db.config->name, p->node);
	if (!p->into && *instance_value(resource_on(p->db.instances, p->db.primary ?: ""), "slots"))
		(void)puts("Its replication slots are lost, and their consumers must begin anew.");
	(void)fflush(stdout);
	return EXIT_OK;
}

static bool has_new_major(const struct restore *p)
{
	return p->into || ju_int(p->state, "major", 0) > ju_int(p->request, "used", 0);
}

/* The end of the archive moves, so only a recovery to a time can be used again. */
static int prepare(struct restore *p)
{
	int r = EXIT_OK;

	if (ju_bool(p->state, "is_prepared", false) && json_object_get(p->request, "to_us") &&
	    has_new_major(p))
		return EXIT_OK;
	if (!p->db.primary || !text_after(resource_on(p->db.instances, p->node)->state, "ONLINE"))
		r = run_command(p, "clresourcegroup online -eM", p->db.config->group);
	if (r == EXIT_OK)
		backup_flush(p->line, &p->db); /* the recovery notices if it lacks log */
	r = r ?: backup_run_task(p->line, p->what, p->node, "restore", p->request) ?: look(p) ?: survey(p);
	if (r == EXIT_OK && !has_new_major(p))
		return refuse(p, EXIT_STATE,
			      "the database has had too many elections meanwhile; run the command again");
	return r;
}

/* ---- in place ---- */

/* The other nodes yield first, so that they know the major of the restored data if their node is lost. */
static int exchange_data(struct restore *p)
{
	int r;

	backup_flush(p->line, &p->db); /* the recovery notices if it lacks log */
	r = run_command(p, "clresourcegroup offline", p->db.role_config->group);
	r = r ?: run_command(p, "clresourcegroup offline", p->db.config->group) ?: look(p);
	if (r != EXIT_OK)
		return r;
	ju_set_int(p->request, "term", p->db.role->election.record.term);
	r = run_step(p, "commit");
	ju_set_int(p->request, "major", ju_int(p->state, "major", 0));
	FOR_ALL(on, p->db.instances->nodes)
		if (!is_member(p, on->node))
			command_note(p->line, "%s is not a member; it gets a new copy when it returns",
				     on->node);
		else if (r == EXIT_OK && !streq(on->node, p->node))
			r = backup_run_step(p->line, p->what, on->node, "yield", p->request, NULL);
	return r ?: run_step(p, "install");
}

static bool has_answered(const struct restore *p)
{
	const struct election_answer *answer = FIND(p->db.role->election.answers, node, p->node);

	return p->db.role->election.open && answer && answer->major == ju_int(p->state, "major", 0);
}

/* The election may wait for the nodes that have the commits which this restore takes back. */
static int elect(struct restore *p)
{
	struct cmdline quiet = *p->line;
	const char *group = p->db.role_config->group;
	int r = run_command(p, "clresourcegroup online -eM", p->db.config->group);

	quiet.quiet = true;
	(void)printf("  clresourcegroup online -eM %s\n", group);
	if (r == EXIT_OK)
		(void)request_run(&quiet, ju_pack("{ss,ss}", "op", "group_bring", "rg", group), "start");
	for (int64_t end_ms = monotonic_ms() + ELECTION_MS;
	     (r = r ?: look(p)) == EXIT_OK && !p->db.primary;) {
		const struct election *election = &p->db.role->election;

		if (has_answered(p))
			(void)request_run(&quiet,
					  ju_pack("{ss,ss,sI}", "op", "accept_loss", "rs", p->db.role->name,
						  "term", (json_int_t)election->term),
					  "elect");
		if (!is_member(p, p->node) || (monotonic_ms() > end_ms && !*election->primary) ||
		    !database_pause(p->line, LOOK_MS))
			return refuse(p, EXIT_STATE,
				      "the restored data have not started; see cluster database status");
	}
	if (r == EXIT_OK && p->db.role->election.record.major < ju_int(p->state, "major", 0))
		return refuse(p, EXIT_STATE, "%s was elected with the former data", p->db.primary);
	return r;
}

/* No later time can be restored without it. */
static int take_first_backup(const struct restore *p)
{
	_cleanup_free_ char *id = xasprintf("%" PRId64, p->line->run);
	_cleanup_json_ json_t *request = ju_pack("{ss,sb}", "id", id, "if_needed", true);

	return database_need_primary(p->line, "back up", &p->db)
		       ?: backup_run_task(p->line, "take a backup of the restored data", p->db.primary,
					  "backup", request);
}

static int replace_database(struct restore *p)
{
	bool is_elected = p->db.role->election.record.major == ju_int(p->state, "major", -1);
	int r = is_elected ? run_step(p, "state") : exchange_data(p);

	r = r ?: elect(p);
	if (r != EXIT_OK)
		return r;
	(void)printf("Database %s is back at %s; its primary is %s.\n", p->db.config->name,
		     cmdline_get(p->line, OPT_TO), p->db.primary);
	if (*ju_str(p->state, "dir", ""))
		(void)printf(
			"Its former data are in %s on %s; delete them when you do not need them any more.\n",
			ju_str(p->state, "dir", ""), p->node);
	(void)fflush(stdout);
	return database_await_replicas(p->line, NULL) ?: look(p) ?: take_first_backup(p) ?: run_step(p, "finish");
}

static int begin(struct restore *p)
{
	int r = p->into ? check_new_database(p) : EXIT_OK;

	r = r ?: print_plan(p);
	if (r != EXIT_OK || cmdline_has(p->line, OPT_ONLY_PRINT))
		return r;
	if (!p->into && !cmdline_has(p->line, 'y') && !cluster_ask_to_continue())
		return refuse(p, EXIT_REFUSED, "it was not confirmed; nothing was changed");
	r = prepare(p);
	if (r != EXIT_OK)
		command_note(p->line, "The data of database %s are unchanged", p->line->operands.v[0]);
	return r;
}

int cluster_database_recover(const struct cmdline *line)
{
	_cleanup_(restore_done) struct restore p = { .line = line,
						     .into = cmdline_get(line, OPT_INTO),
						     .what = xasprintf("restore database %s",
								       line->operands.v[0]) };
	int r = look(&p) ?: backup_need_place(line, p.what, &p.objects, &p.db) ?: read_time(&p);

	r = r ?: backup_need_writable(line, p.what, &p.db);
	if (r == EXIT_OK && !p.into && *resource_prop(p.db.config, "Upgrade")->value)
		return refuse(&p, EXIT_STATE,
			      "its upgrade has not ended; confirm it or take it back first, or use --into");
	r = r ?: take_named_node(&p) ?: survey(&p) ?: choose_node(&p);
	if (r == EXIT_OK && is_committed(&p, p.state))
		(void)printf(
			"This restore was interrupted; it goes on with the data that %s has recovered.\n",
			p.node);
	else
		r = r ?: begin(&p);
	if (r != EXIT_OK || cmdline_has(line, OPT_ONLY_PRINT))
		return r;
	r = p.into ? make_new_database(&p) : replace_database(&p);
	if (r != EXIT_OK)
		command_note(line, "The restore is not complete.  Remove the cause, then repeat the command");
	return r;
}
