#include "cmd/config/submit.h"

#include <stdio.h>

#include "base/infrastructure.h"
#include "base/secret.h"
#include "cmd/common/print.h"
#include "cmd/common/props.h"
#include "cmd/config/change.h"
#include "cmd/config/tables.h"
#include "core/ccr/bundle.h"
#include "core/ccr/ccr.h"
#include "core/ccr/history.h"
#include "core/dev/unclaimed.h"
#include "core/ops/ops.h"
#include "core/rgm/rgm.h"

#define UNCHANGED "Nothing was changed."
#define UNDONE	  "The earlier steps were undone."
#define PARTIAL	  "Not all earlier steps could be undone: see \"cluster history\" and \"cluster undo\"."

json_t *change_of_tables(const json_t *tables, const json_t *bases, const json_t *present, bool may_stop)
{
	json_t *start = json_array(), *own_bases = json_object(), *data;
	const char *table;

	json_object_foreach((json_t *)tables, table, data) {
		const json_t *is = ju_obj(present, table);

		ju_set_int(own_bases, table, is ? ju_int(bases, table, 0) : 0);
		if (rgm_table_is_managed(data) && (may_stop ? !rgm_table_is_managed(is) : !is) &&
		    strieq(group_setting(data, "Auto_start_on_new_cluster"), "TRUE"))
			ju_push(start, ju_string(text_after(table, GROUP_TABLE) ?: table));
	}
	return ju_pack("{ss,sO,so,so,sb}", "op", "config_change", "tables", tables, "bases", own_bases,
		       "start", start, "stop", may_stop);
}

/* ---- a plan that is made here ---- */

/* Adds the keys that the plan changes, as "changes". */
static void add_changes(json_t *plan, const struct ccr *ccr)
{
	json_t *changes = json_object(), *v;
	const char *name;

	json_object_foreach(ju_obj(plan, "tables"), name, v)
		ju_set_new(changes, name, json_is_null(v) ? v : history_difference(ccr_table(ccr, name), v));
	secret_hide(ju_obj(changes, INFRASTRUCTURE));
	ju_set_new(plan, "changes", changes);
}

/* A snapshot has the tables of the RGM, and only an excerpt of the others.  A change must be compared with
 * the whole table. */
static int load_tables(const struct cmdline *line, const struct snapshot_reply *snapshot, struct ccr *ccr)
{
	static const char *const others[] = { INFRASTRUCTURE, DISKTABLE, UNCLAIMED_TABLE };

	FOR_ALL(entry, snapshot->tables)
		if (!IS_ONE_OF(entry->table, others))
			ccr_load(ccr, entry->table, (uint64_t)entry->generation, entry->data);
	for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
		_cleanup_shape_ const struct get_table_reply *whole = NULL;
		int r = change_table(line, others[i], &whole);

		if (r != EXIT_OK)
			return r;
		if (whole->data)
			ccr_load(ccr, others[i], (uint64_t)whole->generation, whole->data);
	}
	return EXIT_OK;
}

const struct change_plan *change_plan(const struct cmdline *line, const json_t *request, int *ret_code)
{
	_cleanup_shape_ const struct snapshot_reply *snapshot = NULL;
	struct core_update notes = { 0 };
	struct err err = { 0 };
	_cleanup_json_ json_t *plan = NULL;

	*ret_code = CLIENT_READ(line, "read the state of the cluster", "Snapshot", NULL, snapshot_reply,
				&snapshot);
	if (*ret_code != EXIT_OK)
		return NULL;
	struct ccr *ccr = ccr_new(0);
	struct rgm *rgm = rgm_new(1);

	*ret_code = load_tables(line, snapshot, ccr);
	if (*ret_code == EXIT_OK &&
	    rgm_core.restore(rgm, &(struct core_context){ .ccr = ccr }, snapshot->state, &notes, &err) < 0)
		*ret_code = command_failed(line, EXIT_STATE, "read the state of the cluster", err.text);
	if (*ret_code == EXIT_OK)
		add_changes(plan = ops_plan(rgm, request), ccr);
	core_update_done(&notes);
	rgm_free(rgm);
	ccr_free(ccr);
	return plan ? change_plan_read(plan) : NULL;
}

/* ---- results ---- */

static char *describe(const struct submission *s, const struct part_result *part)
{
	const char *group = text_after(part->table, GROUP_TABLE);

	if (part->has.step && s->steps && (size_t)part->step < s->steps->n)
		return xstrdup(s->steps->v[part->step].what);
	for (size_t i = s->steps && group && !s->changed ? s->steps->n : 0; i-- > 0;)
		if (streq(ju_str(s->steps->v[i].body, "rg", ""), group))
			return xstrdup(s->steps->v[i].what);
	if (s->changed && group)
		return xasprintf("bring online resource group %s", group);
	return *part->table ? xasprintf("apply table %s", part->table) : NULL;
}

/* Returns the exit code of the first part that has failed. */
static int report_parts(const struct cmdline *line, struct submission *s,
			const struct part_result_list *parts)
{
	int first = EXIT_OK;

	FOR_ALL(part, *parts) {
		_cleanup_free_ char *what = describe(s, part);
		int code = part->code && what
				   ? command_failed(line, refusal_code(part->code), what, part->message)
				   : EXIT_OK;

		if (!part->code)
			command_note(line, "%s", part->message);
		if (code && *part->table)
			strlist_add(&s->refused, part->table);
		first = first ?: code;
	}
	return first;
}

static const char *describe_all(const struct submission *s)
{
	return s->steps && s->steps->n ? s->steps->v[s->steps->n - 1].what : "change the configuration";
}

/* ---- sending ---- */

/* The checks that need no right. */
static int check_here(const struct cmdline *line, struct submission *s)
{
	int r;
	_cleanup_shape_ const struct change_plan *plan = change_plan(line, s->request, &r);

	if (!plan)
		return r;
	if (plan->code)
		return report_parts(line, s, &plan->results)
			       ?: command_failed(line, refusal_code(plan->code), describe_all(s),
						 plan->message);
	command_note(line, "Validate has not run; that needs root or the group cluster-admin.");
	return EXIT_OK;
}

int change_submit(const struct cmdline *line, struct submission *s)
{
	_cleanup_(requests_done) struct requests one = { 0 };
	bool only_checks = ju_bool(s->request, "check", false);
	_cleanup_shape_ const struct refused_error *answer = NULL;
	const struct request *q;
	int r;

	s->outcome = UNCHANGED;
	requests_add(&one, json_incref(s->request), "%s", describe_all(s));
	r = requests_send(line, &one);
	q = one.v;
	if (r == EXIT_OK && q->code == EXIT_PERMISSION && only_checks && s->steps)
		return check_here(line, s);
	s->changed = r == EXIT_OK && q->code == EXIT_OK && !only_checks;
	answer = refused_error_read(q->answer); /* a reply has the same results */
	if (q->undecided || answer->has.outcome)
		s->outcome = q->undecided ? NULL : streq(answer->outcome, "undone") ? UNDONE : PARTIAL;
	return r ?: report_parts(line, s, &answer->results) ?: q->code ? requests_report(line, &one) : EXIT_OK;
}

static int print_plan_json(const struct cmdline *line, const json_t *request)
{
	int r;
	_cleanup_shape_ const struct change_plan *plan = change_plan(line, request, &r);
	_cleanup_json_ json_t *out = NULL;

	if (!plan)
		return r;
	out = ju_pack("{sb,sO?,so?}", "changed", json_object_size(plan->changes) > 0, "tables", plan->changes,
		      "steps", plan->has.steps ? strings_json(&plan->steps) : NULL);
	print_json(out);
	return r;
}

json_t *change_of_batch(const struct batch *batch)
{
	json_t *request = batch_request(&batch->steps);

	ju_set_new(request, "start", strings_json(&batch->start));
	if (batch->may_stop)
		ju_set_bool(request, "stop", true);
	return request;
}

int change_submit_batch(const struct cmdline *line)
{
	struct batch *batch = line->batch;
	_cleanup_json_ json_t *request = change_of_batch(batch);
	struct submission s = { .request = request, .steps = &batch->steps };
	bool only_checks = cmdline_has(line, OPT_SHOW_ONLY);
	int r;

	batch->is_open = false;
	ju_set_bool(request, "check", only_checks);
	r = batch->steps.n ? change_submit(line, &s) : EXIT_OK;
	batch->changed = s.changed;
	if (r != EXIT_OK && !s.changed && !only_checks && s.outcome && !exit_is_hopeless(r) &&
	    (batch->is_printed || !streq(s.outcome, UNCHANGED)))
		(void)fprintf(stderr, "%s\n", s.outcome);
	if (r == EXIT_OK && only_checks && cmdline_has(line, OPT_JSON))
		r = print_plan_json(line, request);
	else if (r == EXIT_OK && cmdline_has(line, 'v'))
		r = requests_report(line, &batch->steps);
	batch_done(batch);
	batch->refused = s.refused;
	return r;
}

int change_end(const struct cmdline *line, int code)
{
	if (code == EXIT_OK)
		return change_submit_batch(line);
	batch_done(line->batch);
	line->batch->changed = false;
	return code;
}
