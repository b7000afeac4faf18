/* Hands a plan to the cluster as an operation (src/operations/cluster/apply.c), and runs its passes. */
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>

#include "base/infrastructure.h"
#include "base/paths.h"
#include "base/secret.h"
#include "cmd/cmd.h"
#include "cmd/common/view.h"
#include "cmd/config/change.h"
#include "cmd/config/converge.h"
#include "cmd/operations/order.h"
#include "operations/cluster/apply.h"

#define LOOK_MS	       200
#define SECRET_STANDIN "(given)"

/* ---- in the command ---- */

static bool is_under_way(const struct cmdline *line)
{
	_cleanup_(view_done) struct view view = { 0 };
	struct cmdline quiet = *line;

	quiet.quiet = true;
	return view_read(&quiet, false, &view) == EXIT_OK && status_is_current(view.status) &&
	       operation_is_open(operation_last(view.status, APPLY_RECORD));
}

int converge_await_earlier(const struct cmdline *line)
{
	for (bool is_first = true; is_under_way(line); is_first = false) {
		if (is_first)
			command_note(line, "Waiting for the end of an earlier apply or restore");
		if (client_time_left(line) < 2 * LOOK_MS)
			return command_failed(
				line, EXIT_TIMEOUT, "change the configuration",
				"an earlier apply or restore still runs; see cluster operation wait");
		(void)poll(NULL, 0, LOOK_MS);
	}
	return EXIT_OK;
}

/* No secret gets into the record.  Fence passwords are stored before the operation begins.  Any other secret
 * becomes a stand-in, which the cluster refuses as it would refuse the secret.  Caller decrefs. */
static json_t *without_secrets(const char *table, json_t *data)
{
	json_t *copy = export_data(table, data), *v;
	const char *key;

	json_object_foreach(data, key, v)
		if (!secret_is_of_fence(key) && json_string_length(v) &&
		    !json_equal(v, json_object_get(copy, key)))
			ju_set_str(copy, key, SECRET_STANDIN);
	return copy;
}

/* With the types that the plan has found among the files of this node.  Caller decrefs. */
static json_t *tables_to_reach(const struct converge *c)
{
	json_t *tables = json_object(), *data;
	const char *table;

	json_object_foreach(c->file->tables, table, data)
		ju_set_new(tables, table, without_secrets(table, data));
	json_object_foreach(c->wanted, table, data)
		if (!json_object_get(tables, table) && !json_object_get(c->now, table))
			json_object_set(tables, table, data);
	return tables;
}

/* The present tables, for an undo.  Types and groups that the plan does not change are left out.
 * Caller decrefs. */
static json_t *tables_to_return_to(const struct converge *c)
{
	json_t *tables = json_object(), *data;
	const char *table;

	json_object_foreach(c->exact ? c->now : NULL, table, data)
		if (!text_after(table, "rgm_") || json_object_get(c->changes, table))
			ju_set_new(tables, table, export_data(table, data));
	return tables;
}

/* A quarter of the record is left for the names of the tables, and for error messages. */
static bool fits_record(const struct converge *c)
{
	_cleanup_json_ json_t *both = ju_pack("[o,o]", tables_to_reach(c), tables_to_return_to(c));
	_cleanup_free_ char *text = ju_dump(both);

	return strlen(text) <= APPLY_MAX_BYTES - APPLY_MAX_BYTES / 4;
}

bool converge_needs_operation(const struct converge *c)
{
	return c->changes_cluster && fits_record(c);
}

static void take_outcome(struct converge *c, const struct pass_outcome *outcome)
{
	c->code = (int)outcome->code;
	FOR_ALL(what, outcome->failed)
		if (!strlist_has(&c->failures, what))
			strlist_add(&c->failures, what);
	FOR_ALL(table, outcome->restart)
		strlist_add(&c->restart, table);
}

static struct pass_outcome outcome_of(const struct converge *c, bool changed)
{
	return (struct pass_outcome){
		.code = c->code, .changed = changed, .failed = c->failures, .restart = c->restart
	};
}

/* *ret_facts: the final facts of the operation, or NULL if the wait ends before the operation does. */
static int carry_out(const struct converge *c, json_t **ret_facts)
{
	const struct pass_outcome planned = outcome_of(c, false);
	_cleanup_json_ json_t *tables = tables_to_reach(c), *before = tables_to_return_to(c),
			      *first = converge_new_passwords(c), *outcome = pass_outcome_json(&planned);
	_cleanup_(strlist_done) struct strlist differing = { 0 };
	_cleanup_(view_done) struct view view = { 0 };
	struct cmdline line = *c->line;
	const char *table;
	json_t *data;

	json_object_foreach(c->changes, table, data)
		strlist_add(&differing, table);
	const struct apply_facts facts = { .tables = tables,
					   .version = c->file->version,
					   .is_xml = c->file->is_xml,
					   .is_old_text = c->file->is_old_text,
					   .force = cmdline_has(&line, OPT_FORCE),
					   .before = before,
					   .generations = c->generations,
					   .differing = differing,
					   .outcome = outcome };
	const struct operation_order order = { c->exact ? &operation_apply : &operation_restore_export,
					       .facts = ORDER_FACTS(apply_facts, &facts), .first = first,
					       .ret_facts = ret_facts };

	line.count[OPT_DEADLINE] = 1; /* also the default one ends the watching */
	return view_read(&line, false, &view)
		       ?: operation_carry_out(&line,
					      &(struct operation_target){ view.status, APPLY_RECORD,
									  view.status->cluster },
					      &order, false);
}

bool converge_by_operation(struct converge *c, bool *ret_changed)
{
	_cleanup_json_ json_t *json = NULL;
	int r = carry_out(c, &json);
	_cleanup_shape_ const struct apply_facts *facts = apply_facts_read(json);
	_cleanup_shape_ const struct pass_outcome *outcome = pass_outcome_read(facts->outcome);

	take_outcome(c, outcome);
	*ret_changed = outcome->changed;
	if (r != EXIT_OK && r != EXIT_NUMBER + 1) /* else a pass has failed, and has the code */
		converge_failed(c, r, "configure the cluster");
	if (json)
		converge_refresh(c);
	return json;
}

/* ---- on the president ---- */

/* An earlier pass may have ended with its node, so only the history knows what it has done. */
static void take_over(struct converge *c, const json_t *generations)
{
	_cleanup_shape_ const struct history_reply *history = NULL;
	_cleanup_json_ json_t *earlier = json_object();
	const char *table;
	int64_t newest = 0;
	json_t *v;
	int r;

	json_object_foreach((json_t *)generations, table, v)
		newest = MAX(newest, (int64_t)json_integer_value(v));
	r = change_history(c->line, NULL, newest, 0, &history);
	if (r != EXIT_OK) {
		converge_failed(c, r, "read the history");
		return;
	}
	FOR_ALL(commit, history->entries) {
		if (commit->run != c->line->run)
			continue;
		if (!json_object_get(earlier, commit->table))
			ju_set_new(earlier, commit->table, json_object());
		json_object_update(json_object_get(earlier, commit->table), commit->set);
		c->changed_groups |= text_after(commit->table, "rgm_") != NULL;
	}
	converge_leftovers(c, earlier);
}

/* Sets all members of the answer but `errors`.  Caller decrefs; NULL: the cluster does not answer now. */
static json_t *run_pass(const struct cmdline *line, const struct operation_status *operation,
			const struct apply_facts *facts)
{
	const struct export_file file = { .tables = facts->tables,
					  .version = (int)facts->version,
					  .is_xml = facts->is_xml,
					  .is_old_text = facts->is_old_text };
	bool exact = streq(operation->kind, OPERATION_APPLY), changed = false;
	bool undoes = streq(operation->state, OPERATION_UNDOING);
	_cleanup_shape_ const struct pass_outcome *so_far = pass_outcome_read(facts->outcome);
	_cleanup_(converge_done) struct converge c = { .line = line,
						       .file = &file,
						       .exact = exact,
						       .keeps_maintenance = exact,
						       .changes = json_object(),
						       .took_steps = true };

	take_outcome(&c, so_far);
	FOR_ALL(table, facts->differing)
		ju_set_bool(c.changes, table, true);
	converge_refresh(&c);
	if (!c.now)
		return NULL;
	c.code = undoes ? EXIT_OK : c.code;
	take_over(&c, facts->generations);
	if (undoes) {
		c.code = converge_go_back(&c, facts->before);
	} else {
		converge_run(&c, false);
		changed = !json_equal(facts->generations, c.generations);
		if (exact && c.code != EXIT_OK && !changed)
			converge_tell_unchanged(&c);
	}
	const struct pass_outcome outcome = outcome_of(&c, changed);

	if (exit_is_hopeless(c.code))
		return NULL;
	return pass_answer_json(&(struct pass_answer){ .outcome = outcome,
						       .goes_back = exact && c.code != EXIT_OK && changed });
}

/* The line of the command that has begun the operation, as far as its requests need it. */
static int pass_as_command(const struct operation_driver *d)
{
	_cleanup_shape_ const struct apply_facts *facts = apply_facts_read(d->work->facts);
	struct cmdline line = { .family = &cluster_family,
				.command = family_find(&cluster_family, 2,
						       (char *[]){ NULL, (char *)"restore" }),
				.text = (char *)d->work->cmd,
				.run = d->work->run };
	_cleanup_free_ char *errors = NULL;
	_cleanup_json_ json_t *answer = NULL;
	FILE *own_errors = stderr;
	size_t len = 0;

	line = cmdline_without_deadline(&line);
	line.form = line.command->forms;
	line.count[OPT_FORCE] = facts->force;
	line.count[OPT_MESSAGE] = *d->work->message != '\0';
	strlist_add(&line.values[OPT_MESSAGE], d->work->message);
	if (!text_after(d->operation->by, "root@"))
		(void)setenv("SUDO_USER", d->operation->by, 1);
	stderr = open_memstream(&errors, &len);
	assert(stderr);
	answer = run_pass(&line, d->operation, facts);
	(void)fclose(stderr);
	stderr = own_errors;
	strlist_done(&line.values[OPT_MESSAGE]);
	if (!answer)
		return PASS_AGAIN;
	ju_set_str(answer, "errors", errors);
	return json_dumpf(answer, stdout, JSON_COMPACT) < 0 || fflush(stdout) != 0;
}

int converge_pass(const char *serial)
{
	_cleanup_(driver_done) struct operation_driver driver = { .scene.subject = APPLY_RECORD };

	(void)prctl(PR_SET_PDEATHSIG, SIGKILL); /* operationd ends when another one takes its place */
	if (driver_look(&driver, &(struct err){ 0 }) < 0 || !driver.work->json ||
	    !operation_is_open(driver.operation) || driver.operation->serial != strtoll(serial, NULL, 10))
		return PASS_AGAIN;
	return pass_as_command(&driver);
}
