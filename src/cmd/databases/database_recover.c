/* cluster database restore --to: the checks and the question before its operation. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <time.h>

#include "base/clock.h"
#include "base/json.h"
#include "cmd/agents/template.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/common/props.h"
#include "cmd/common/view.h"
#include "cmd/databases/backup.h"
#include "cmd/databases/moment.h"
#include "cmd/databases/operation.h"
#include "cmd/groups/address_check.h"
#include "cmd/groups/steps.h"
#include "core/rgm/rt_impl.h"
#include "databases/core/settings.h"

enum { OPT_TO = 'T', OPT_INTO = 'I', OPT_NEW_ADDRESS = '3', OPT_NEW_PORT = '4', OPT_SINGLE = 'N' };

struct restore {
	const struct cmdline *line;
	const char *into; /* NULL: in place */
	char *what;
	struct objects objects;
	struct database_view db;
	json_t *request;  /* for the tool: {id, to_us, into} */
	const char *node; /* that prepares the data */
	struct operation_order order;
	struct restore_facts facts;
	char *shown;
};

static void restore_done(struct restore *p)
{
	free(p->what);
	objects_done(&p->objects);
	json_decref(p->request);
	json_decref(p->facts.change);
	free(p->shown);
}

static int refuse(const struct restore *p, enum command_exit code, const char *fmt, ...) _printf_(3, 4);
static int refuse(const struct restore *p, enum command_exit code, const char *fmt, ...)
{
	_cleanup_free_ char *why = XFORMAT(fmt);

	return command_failed(p->line, code, p->what, why);
}

/* ---- the command line ---- */

static int read_time(struct restore *p)
{
	const char *text = cmdline_get(p->line, OPT_TO), *backup = cmdline_get(p->line, OPT_BACKUP);
	_cleanup_free_ char *id = NULL;
	int64_t to_us = 0;
	int r = streq(text, "latest") ? 0 : moment_parse(text, &to_us);

	if (r == -ENOTUNIQ)
		return refuse(p, EXIT_INVALID,
			      "that local time occurs twice, because daylight saving time ends; add its "
			      "offset, such as +02");
	if (r == -ENOENT)
		return refuse(p, EXIT_INVALID,
			      "that time zone is unknown or ambiguous; use a name such as Europe/Berlin, or "
			      "an offset");
	if (r < 0)
		return refuse(p, EXIT_INVALID,
			      "--to takes a time such as \"2030-01-31 14:05:00\" or 2030-01-31T13:05:00Z, or "
			      "latest");
	if (to_us / 1000 > realtime_ms())
		return refuse(p, EXIT_INVALID,
			      "that time is in the future; check its time zone, or use --to latest");
	if (to_us % 1000000 && database_engine(&p->db)->lacks.fractions_of_seconds) {
		command_note(p->line, "%s", database_engine(&p->db)->lacks.fractions_of_seconds);
		to_us -= to_us % 1000000;
	}
	if (backup && !*backup)
		return refuse(p, EXIT_INVALID, "--backup takes a label; see cluster database backup --list");
	id = xasprintf("%" PRId64 " %s%s%s", to_us, p->into ?: "", backup ? " " : "", backup ?: "");
	p->request = ju_pack("{ss,ss*,ss*}", "id", id, "into", p->into, "backup", backup);
	if (to_us)
		ju_set_int(p->request, "to_us", to_us);
	p->order.goal = ju_str(p->request, "id", "");
	p->facts = (struct restore_facts){
		.id = p->order.goal, .to = text, .to_us = to_us, .into = p->into, .backup = backup
	};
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
	if (!database_has_member(&p->db, node) || !FIND(p->db.role->nodes, node, node))
		return refuse(p, EXIT_STATE, "%s cannot be its primary now; name another node", node);
	p->node = node;
	return EXIT_OK;
}

/* The last primary needs no other answer in the election. */
static int choose_node(struct restore *p)
{
	const char *best = NULL;

	FOR_ALL(on, p->db.role->nodes)
		if (database_has_member(&p->db, on->node) &&
		    (!best || streq(on->node, p->db.role->election.record.holder)))
			best = on->node;
	if (!p->node && !best)
		return refuse(p, EXIT_STATE, "none of its nodes is a member; start one");
	p->facts.node = p->node = p->node ?: best;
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

	if (!object_name_valid(p->into))
		return refuse(p, EXIT_INVALID, "%s",
			      name_cure(p->into, RGM_NAME_MAX,
					"a name has letters, digits, - and _, and begins with a letter"));
	if (*resource_config(&p->objects, p->into)->name || *group_config(&p->objects, group)->name)
		return refuse(p, EXIT_EXISTS,
			      "there is already a resource or a group for %s; choose another name", p->into);
	return check_new_address(p);
}

static void add_option(struct strlist *words, const char *option, const char *value)
{
	strlist_add(words, option);
	strlist_add(words, value);
}

static void add_settings(const struct restore *p, struct strlist *words)
{
	const struct engine_profile *engine = database_engine(&p->db);
	_cleanup_json_ json_t *settings = NULL;
	const char *name;
	json_t *value;

	(void)settings_parse(resource_prop(p->db.config, "Settings")->value, &settings, NULL);
	ju_set_str(settings, engine->idle.name, engine->idle.value);
	json_object_foreach(settings, name, value) {
		strlist_add(words, "-s");
		strlist_take(words, xasprintf("%s=%s", name, json_string_value(value)));
	}
}

/* Lets cluster database create make its change, for the operation to send. */
static int collect_change(struct restore *p, const struct strlist *words)
{
	_cleanup_(batch_done) struct batch batch = { .is_open = true, .is_trial = true };
	struct buf shown = { 0 };
	int code;

	FOR_ALL(word, *words) {
		buf_puts(&shown, shown.len ? " " : "");
		template_shell_argument(&shown, word);
	}
	p->facts.shown = p->shown = buf_take(&shown);
	code = family_collect(p->line->family, (int)words->n, words->v, &batch);
	p->facts.change = batch_request(&batch.steps);
	ju_set_new(p->facts.change, "start", strings_json(&batch.start));
	return code ? EXIT_NUMBER + code : EXIT_OK;
}

static int plan_new_database(struct restore *p)
{
	static const char *const inherited[] = { "Access_rules",    "Bin_dir",	     "Clients", "Network",
						 "Replication_tls", "Setting_files", "User" };
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_free_ char *node_list = NULL;
	_cleanup_(strlist_done) struct strlist words = { 0 };
	const char *dir = database_value(&p->db, "Data_dir");
	_cleanup_free_ char *beside =
		xasprintf("%.*s/%s", (int)((strrchr(dir, '/') ?: dir) - dir), dir, p->into);
	int port = 0, r = check_new_database(p) ?: choose_port(p, &port);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(on, p->db.instances->nodes)
		if (cmdline_has(p->line, OPT_SINGLE) ? streq(on->node, p->node)
						     : database_has_member(&p->db, on->node))
			strlist_add(&nodes, on->node);
	node_list = strlist_join(&nodes, ",");
	step_words(&words, "cluster database create");
	add_option(&words, "-t", database_engine(&p->db)->name);
	add_option(&words, "-n", node_list);
	add_option(&words, "--adopt", p->node);
	add_option(&words, "--data-dir", beside);
	strlist_add(&words, "--port");
	strlist_take(&words, xasprintf("%d", port));
	if (cmdline_has(p->line, OPT_NEW_ADDRESS))
		add_option(&words, "--address", cmdline_get(p->line, OPT_NEW_ADDRESS));
	FOR_ALL(property, p->db.config->properties)
		if (IS_ONE_OF(property->name, inherited) && *property->value)
			step_property(&words, property->name, property->value);
	add_settings(p, &words);
	strlist_add(&words, p->into);
	return collect_change(p, &words);
}

/* ---- a new restore ---- */

static void print_zone(int64_t to_us)
{
	time_t when = (time_t)(to_us / 1000000);
	char local[64] = "", utc[64] = "";
	struct tm tm = { 0 };

	(void)strftime(utc, sizeof utc, "%F %T UTC", gmtime_r(&when, &tm) ?: &tm);
	(void)strftime(local, sizeof local, "%F %T %Z", localtime_r(&when, &tm) ?: &tm);
	(void)printf("That is %s%s%s.\n", local, tm.tm_gmtoff ? ", or " : "", tm.tm_gmtoff ? utc : "");
}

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
	if (p->facts.to_us)
		print_zone(p->facts.to_us);
	if (streq(ju_str(plan, "verdict", ""), "failed"))
		(void)puts("Warning: that backup has failed its trial.");
	if (streq(ju_str(plan, "verdict", ""), "damaged"))
		(void)puts("Warning: that backup has damaged data.");
	if (ju_bool(plan, "restored_since", false))
		(void)puts(p->facts.backup ? "The database was restored after that backup; this is the "
					     "state before that restore."
					   : "A later restore was followed by no backup, so this is the "
					     "state before that restore.");
	if (p->into)
		(void)printf("The result becomes the new database %s; %s stays as it is.\n", p->into,
			     p->db.config->name);
	else
		(void)printf("Then %s stops, and goes on with the result: all later commits are taken back.\n"
			     "The present data of %s are kept.  The other nodes get new copies.\n",
			     p->db.config->name, p->node);
	if (!p->into && database_report(&p->db, p->db.primary).slots.is_known)
		(void)puts("Its replication slots are lost, and their consumers must begin anew.");
	(void)fflush(stdout);
	return EXIT_OK;
}

/* A restore in place has an id of its own on the nodes.  One with --into can be found again by its goal;
 * but the end of the archive moves, so only a recovery to a time can be used again. */
static int begin(struct restore *p)
{
	_cleanup_free_ char *id = xasprintf("%s%" PRId64, p->order.goal, p->line->run);
	bool has_own_id = !p->into;
	int r = (p->into ? plan_new_database(p) : EXIT_OK) ?: print_plan(p);

	if (r != EXIT_OK || cmdline_has(p->line, OPT_ONLY_PRINT))
		return r;
	if (!p->into && !cmdline_has(p->line, 'y') && !cluster_ask_to_continue())
		return refuse(p, EXIT_REFUSED, "it was not confirmed; nothing was changed");
	p->facts.id = has_own_id ? id : p->order.goal;
	p->facts.is_reusable = has_own_id || p->facts.to_us;
	return operation_run(p->line, &p->db, &p->order);
}

/* ---- the same restore as before ---- */

/* No member has usable data, so a restore is all that helps. */
static bool is_stranded(const struct database_view *db)
{
	FOR_ALL(answer, db->role->election.answers)
		if (database_has_member(db, answer->node) && !streq(answer->answer, "refused"))
			return false;
	return db->role->election.open;
}

/* An open restore has not come to the election of its data yet. */
static bool is_recovering(const struct database_view *db)
{
	const struct operation_status *open = database_operation(db);
	const struct operation_step *step = operation_restore.steps;

	while (!step->is_final && step != operation_step_find(open))
		step++;
	return streq(open->state, OPERATION_RUNNING) && !step->is_final;
}

#define ONCE_MORE "to take back the commits since then, too, run the command once more"

static int tell_earlier_end(const struct restore *p)
{
	(void)printf("Database %s has gone back to %s already, after the command was interrupted.\nNothing "
		     "was changed now; " ONCE_MORE ".\n",
		     p->db.config->name, p->facts.to);
	if (!cmdline_has(p->line, OPT_ONLY_PRINT))
		operation_mark_told(p->line, database_operation(&p->db));
	return database_need_primary(p->line, "restore", &p->db);
}

/* Finds a restore that has no open record, but whose file on a node is named by its goal. */
static int find_interrupted(struct restore *p)
{
	const struct election_record *record = &p->db.role->election.record;
	struct restore_facts *facts = &p->facts;

	FOR_ALL(on, p->db.instances->nodes) {
		bool is_asked =
			database_has_member(&p->db, on->node) && (!p->node || streq(p->node, on->node));
		_cleanup_json_ json_t *json = NULL;
		int r = is_asked ? backup_run_step(p->line, p->what, on->node, "state", p->request, &json)
				 : EXIT_OK;
		_cleanup_shape_ const struct restore_state *state = restore_state_read(json);

		if (r != EXIT_OK)
			return r;
		if (state->has.term &&
		    (p->into || record->term == state->term || record->major >= state->major)) {
			facts->is_stopped = true;
			facts->position =
				record->term == state->term ? SOME_MAY_HAVE_YIELDED : ALL_HAVE_YIELDED;
			facts->term = state->term;
			facts->major = state->major;
		}
		if (state->has.major && (facts->is_stopped || !state->has.term))
			p->node = on->node;
	}
	return EXIT_OK;
}

static int resume(struct restore *p)
{
	bool only_prints = cmdline_has(p->line, OPT_ONLY_PRINT);
	int r = EXIT_OK;

	if (!p->into && p->db.role->election.record.major > p->facts.major)
		return (only_prints ? EXIT_OK
				    : backup_run_step(p->line, p->what, p->node, "finish", p->request, NULL))
			       ?: refuse(p, EXIT_STATE,
					 "this restore was interrupted, and the database has run "
					 "since; " ONCE_MORE);
	(void)printf("This restore was interrupted; it goes on with the data that %s has recovered.\n",
		     p->node);
	if (p->into && !*resource_config(&p->objects, p->into)->name)
		r = plan_new_database(p);
	return r ?: only_prints ? EXIT_OK : operation_run(p->line, &p->db, &p->order);
}

int cluster_database_recover(const struct cmdline *given)
{
	const struct cmdline patient = cmdline_without_deadline(given), *line = &patient;
	_cleanup_(restore_done) struct restore p = { .line = line,
						     .into = cmdline_get(line, OPT_INTO),
						     .what = xasprintf("restore database %s",
								       line->operands.v[0]) };
	int r = database_read(line, "restore", &p.objects, &p.db) ?: backup_need_place(line, p.what, &p.db);

	r = r ?: read_time(&p) ?: backup_need_writable(line, p.what, &p.db);
	if (r != EXIT_OK)
		return r;
	p.order.kind = p.into ? &operation_restore_into : &operation_restore;
	p.order.facts = ORDER_FACTS(restore_facts, &p.facts);
	p.facts.idle = database_engine(&p.db)->idle.work;
	p.order.replaces = !p.into && is_stranded(&p.db) && !is_recovering(&p.db);
	if (!p.order.replaces && operation_preempts(line, &p.db, &p.order, &r))
		return r;
	if (!p.order.replaces && streq(database_operation(&p.db)->untold, p.order.goal))
		return tell_earlier_end(&p);
	if (!p.into && *database_value(&p.db, "Upgrade"))
		return refuse(&p, EXIT_STATE,
			      "its upgrade has not ended; confirm it or take it back first, or use --into");
	r = take_named_node(&p) ?: find_interrupted(&p) ?: choose_node(&p);
	return r ?: p.facts.is_stopped ? resume(&p) : begin(&p);
}
