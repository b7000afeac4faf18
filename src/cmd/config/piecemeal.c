/* Until the commit of an upgrade, the president may be of a release that takes one table at a time, and only
 * if it fits the present ones.  So the tables of a plan are sent until none is accepted any more. */
#include "cmd/config/change.h"
#include "cmd/config/submit.h"
#include "cmd/config/tables.h"

#define SUSPENDED  "rg.prop." SUSPEND_PROPERTY
#define VALIDATE_S 3600

static json_t *without_links(const json_t *group)
{
	json_t *data = json_copy((json_t *)group), *v;
	const char *key;
	void *tmp;

	json_object_foreach_safe(data, tmp, key, v)
		if (strstr(key, ".prop.Resource_dependencies") || streq(key, "rg.prop.RG_dependencies") ||
		    streq(key, "rg.prop.RG_affinities"))
			json_object_del(data, key);
	return data;
}

/* The requests that would bring a table nearer to `wanted`.  Validate reads the group and the resources that
 * exist, so a group is first made empty, and gets one resource after the other. */
static json_t *next_steps(const char *table, int64_t base, const json_t *now, const json_t *wanted)
{
	_cleanup_(strlist_done) struct strlist resources = { 0 };
	_cleanup_json_ json_t *part = now && wanted ? json_copy((json_t *)now) : without_links(now ?: wanted);
	const char *group = text_after(table, GROUP_TABLE), *suspended = ju_str(wanted, SUSPENDED, NULL);
	json_t *steps = json_array();

	if (group && !now) {
		keys_replace(part, NULL, "rs.");
		keys_replace(part, NULL, "rg.prop.RG_system");
		json_object_del(part, SUSPENDED);
		ju_set_str(part, "rg.managed", "FALSE");
		ju_push(steps, change_request(table, base, part, false));
		return steps;
	}
	if (suspended && !streq(suspended, ju_str(now, SUSPENDED, "")))
		ju_push(steps,
			ju_pack("{ss,ss}", "op", streq(suspended, "TRUE") ? "group_suspend" : "group_resume",
				"rg", group));
	keys_replace(part, wanted, "rg.prop.RG_dependencies");
	group_resources(wanted, &resources);
	FOR_ALL(rs, resources) {
		_cleanup_json_ json_t *more = ju_strf(now, NULL, "rs.%s.type", rs) ? NULL : json_copy(part);

		if (!more)
			continue;
		keys_replace(more, wanted, "rs.%s.", rs);
		ju_push(steps, change_request(table, base, more, false));
	}
	ju_push(steps, change_request(table, base, wanted, false));
	if (group && !wanted && !json_equal(part, now))
		ju_push(steps, change_request(table, base, part, false));
	return steps;
}

struct sending {
	const struct cmdline *line;
	json_t *generations;
	struct requests refusal; /* of this round: the first of Validate, else the first */
	const char *refused;	 /* its table */
};

/* Sends the first step that the cluster accepts.  1: that was the wanted table; 0: another step; -1: none. */
static int send_step(struct sending *s, const char *table, const json_t *steps, const json_t *wanted)
{
	for (size_t i = 0; i < json_array_size(steps); i++) {
		_cleanup_(requests_done) struct requests one = { 0 };
		json_t *step = json_array_get(steps, i);

		requests_add(&one, json_incref(step), "apply table %s", table);
		if (requests_send(s->line, &one) == EXIT_OK && one.v->code == EXIT_OK) {
			if (one.v->reason)
				command_note(s->line, "%s", one.v->reason);
			return json_equal(json_object_get(step, "data"), wanted);
		}
		if (s->refusal.n && (one.v->code != EXIT_METHOD || s->refusal.v->code == EXIT_METHOD))
			continue;
		requests_done(&s->refusal);
		s->refusal = one;
		s->refused = table;
		one = (struct requests){ 0 };
	}
	return -1;
}

/* Goes as far as it can, and removes the table from `left` when it is done.  False: nothing was accepted. */
static bool send_table(struct sending *s, json_t *left, const char *table)
{
	const json_t *wanted = json_object_get(left, table);

	for (int steps_done = 0, is_done = 0;; steps_done++) {
		_cleanup_shape_ const struct get_table_reply *now = NULL;
		_cleanup_json_ json_t *steps = NULL;

		if (change_table(s->line, table, &now) != EXIT_OK)
			return false;
		if (steps_done)
			ju_set_int(s->generations, table, now->generation);
		if (is_done || json_equal(wanted, now->data ?: json_null()))
			return json_object_del(left, table) == 0;
		steps = next_steps(table, ju_int(s->generations, table, 0), now->data, ju_obj(left, table));
		is_done = send_step(s, table, steps, wanted);
		if (is_done < 0)
			return steps_done > 0;
	}
}

static int send_tables(struct sending *s, json_t *tables, struct strlist *refused)
{
	_cleanup_json_ json_t *left = json_copy(tables);
	const char *table;
	json_t *data;
	int r;

	for (bool moves = true; moves && json_object_size(left);) {
		moves = false;
		requests_done(&s->refusal);
		json_object_foreach(tables, table, data)
			moves |= json_object_get(left, table) && send_table(s, left, table);
	}
	r = !json_object_size(left) ? EXIT_OK : requests_report(s->line, &s->refusal) ?: EXIT_NO_DAEMON;
	if (r != EXIT_OK && s->refusal.n)
		strlist_add(refused, s->refused);
	requests_done(&s->refusal);
	return r;
}

static int switch_groups(const struct cmdline *line, const struct plan_stage *stage)
{
	_cleanup_(requests_done) struct requests requests = { 0 };
	const char *group;
	json_t *v;

	json_object_foreach(stage->online, group, v)
		requests_add(&requests,
			     json_is_true(v) ? ju_pack("{ss,ss,sb}", "op", "group_switch", "rg", group,
						       "preferred", true)
					     : ju_pack("{ss,ss}", "op", "group_offline", "rg", group),
			     "%s resource group %s", json_is_true(v) ? "bring online" : "take offline",
			     group);
	json_object_foreach(stage->moves, group, v)
		requests_add(&requests, ju_pack("{ss,ss,sO}", "op", "group_switch", "rg", group, "nodes", v),
			     "switch resource group %s", group);
	return requests_run(line, &requests);
}

int plan_send_piecemeal(const struct cmdline *line, const struct change_plan *plan, json_t *generations,
			struct submission *s)
{
	struct sending sending = { .line = line, .generations = generations };
	int r = EXIT_OK;

	for (size_t i = 0; i < plan->stages.n && r == EXIT_OK; i++) {
		r = send_tables(&sending, plan->stages.v[i]->tables, &s->refused);
		s->changed = r == EXIT_OK && i + 1 == plan->stages.n;
		r = r ?: switch_groups(line, plan->stages.v[i]);
	}
	return r;
}

/* Only the verdict of Validate counts: the president sees each table or step without the others. */
static int validate(const struct cmdline *line, json_t *request /* taken */, const char *what)
{
	_cleanup_(requests_done) struct requests one = { 0 };

	requests_add(&one, request, "%s", what);
	return requests_send(line, &one)
		       ?: one.v->code == EXIT_METHOD ? requests_report(line, &one)
						     : EXIT_OK;
}

int plan_check_piecemeal(const struct cmdline *line, const struct change_plan *plan,
			 const json_t *generations, const struct submission *s)
{
	_cleanup_json_ json_t *so_far = json_array();
	const char *table;
	json_t *data;
	int r = EXIT_OK;

	for (size_t i = 0; s->steps && i < s->steps->n && r == EXIT_OK; i++) {
		json_t *step = s->steps->v[i].body;
		json_t *nodes = ju_arr(plan->validates, ju_str(step, "rs", ""));

		json_array_append(so_far, step);
		if (nodes && streq(ju_str(step, "op", ""), "resource_add"))
			r = validate(line,
				     ju_pack("{ss,sO,sO,si}", "op", "rehearse", "steps", so_far, "nodes",
					     nodes, "seconds", VALIDATE_S),
				     s->steps->v[i].what);
	}
	json_object_foreach(r == EXIT_OK ? plan->tables : NULL, table, data) {
		_cleanup_free_ char *what = xasprintf("apply table %s", table);

		if (json_is_object(data) && ju_int(generations, table, 0))
			r = r
				    ?: validate(line,
						change_request(table, ju_int(generations, table, 0), data,
							       true),
						what);
	}
	return r;
}
