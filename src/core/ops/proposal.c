/* Checks a request config_change on a draft.  Each part first passes the checks of its own object, as the
 * request that it is.  What involves other objects is checked when all parts are in the draft, so their order
 * and references in both directions do not matter. */
#include <errno.h>

#include "core/ccr/ccr.h"
#include "core/ops/plan.h"
#include "core/rgm/deps.h"
#include "core/rgm/draft.h"
#include "core/rgm/file_users.h"

struct checking {
	struct rgm *rgm, *draft;
	struct op *op;
	struct proposal *p;
	json_t *leaving;
	bool refused;
};

struct op *proposal_add(struct proposal *p, const struct op *op, json_t *request)
{
	struct op *part = xcalloc(1, sizeof *part);

	*part = (struct op){ .ops = op->ops,
			     .id = xasprintf("%s/%zu", op->id, p->part_count),
			     .by = xstrdup(op->by),
			     .request = request,
			     .from = op->from,
			     .machine = op->machine,
			     .kind = op_kind_find(ju_str(request, "op", "")),
			     .whole = op };
	op_read_args(part);
	p->parts = xrealloc((void *)p->parts, (p->part_count + 1) * sizeof(struct op *));
	return p->parts[p->part_count++] = part;
}

void proposal_done(struct proposal *p)
{
	while (p->part_count)
		op_free(p->parts[--p->part_count]);
	free((void *)p->parts);
	json_decref(p->tables);
	json_decref(p->plan);
	*p = (struct proposal){ 0 };
}

static json_t *table_of(const struct op *part)
{
	return part->args.table ? ju_string(part->args.table)
				: json_sprintf("%s%s", part->rg[0] ? TABLE_RG : "", part->rg);
}

const struct op *proposal_report(const struct proposal *p, struct op *op)
{
	json_t *results = json_array();
	const struct op *first = NULL;

	for (size_t i = 0; i < p->part_count; i++) {
		const struct op *part = p->parts[i];

		first = first || !part->code ? first : part;
		if (part->text)
			ju_push(results, ju_pack("{so,sO*,sI,ss}", "table", table_of(part), "step",
						 json_object_get(part->request, "step"), "code",
						 (json_int_t)part->code, "message", part->text));
	}
	json_decref(op->results);
	op->results = results;
	return first;
}

/* ---- each part by itself ---- */

static int take_part(struct checking *c, json_t *request /* taken */)
{
	struct op *part = proposal_add(c->p, c->op, request);
	const struct rgm_rg *rg;
	int r;

	part->leaving = c->leaving;
	r = part->kind->start(c->draft, part, NULL);
	part->leaving = NULL;
	c->refused |= r < 0;
	if (r == OP_LATER)
		text_printf(c->op->rg, sizeof c->op->rg, "%s",
			    part->rg[0] ? part->rg : text_after(part->args.table, TABLE_RG));
	if (r != 0 || !part->data)
		return r;
	if (op_is_emergency(part) || c->op->args.force)
		op_runs_free(&part->validate);
	rg = rg_find(c->rgm, part->rg);
	part->was_online = rg && rg_nodes_in(rg, RG_MASK_ONLINE);
	json_object_set(c->p->tables, part->table, part->data);
	(void)rgm_load_table(c->draft, part->table, ccr_table_gen(c->rgm->ccr, part->table),
			     json_is_object(part->data) ? part->data : NULL, NULL, NULL);
	return 0;
}

/* A table that is refused does not hide the faults of the others. */
static int take_tables(struct checking *c)
{
	_cleanup_json_ json_t *tables = json_copy(c->op->args.tables) ?: json_object();
	const char *name;
	json_t *v;

	c->leaving = c->op->args.stop ? plan_leaving(c->rgm, tables) : NULL;
	json_object_foreach(c->leaving, name, v) { /* its type may be all that changes */
		_cleanup_free_ char *table = xasprintf(TABLE_RG "%s", rs_find(c->rgm, name)->rg->name);

		if (!json_object_get(tables, table))
			json_object_set(tables, table, (json_t *)ccr_table(c->rgm->ccr, table));
	}
	for (int rank = 0; rank < TABLE_RANKS; rank++)
		json_object_foreach(tables, name, v) {
			int64_t base =
				ju_int(c->op->args.bases, name, (int64_t)ccr_table_gen(c->rgm->ccr, name));

			if (table_rank(name, v) == rank &&
			    take_part(c, ju_pack("{ss,ss,sI,sO}", "op", "table_change", "table", name, "base",
						 (json_int_t)base, "data", v)) == OP_LATER)
				return OP_LATER;
		}
	return 0;
}

static int take_steps(struct checking *c)
{
	int r = 0;

	for (size_t i = 0; i < json_array_size(c->op->args.steps) && r == 0 && !c->refused; i++) {
		json_t *step = json_deep_copy(json_array_get(c->op->args.steps, i));

		ju_set_int(step, "step", (int64_t)i);
		deps_index(c->draft);
		r = take_part(c, step);
	}
	return r;
}

/* ---- the whole ---- */

/* Refuses the last part that has changed this group. */
static void _printf_(4, 5)
	blame(struct checking *c, const struct rgm_rg *rg, scha_err_t code, const char *fmt, ...)
{
	_cleanup_free_ char *table = xasprintf(TABLE_RG "%s", rg->name), *text = XFORMAT(fmt);
	size_t i = c->p->part_count;

	while (i > 1 && !streq(c->p->parts[i - 1]->table ?: "", table))
		i--;
	if (!c->p->parts[i - 1]->code)
		op_fail(c->p->parts[i - 1], code, "%s", text);
	c->refused = true;
}

/* What stays must not need what goes. */
static void check_needs(struct checking *c, const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->link_count; i++) {
		const struct rgm_rg *gone = rg->links[i].target ? NULL : rg_find(c->rgm, rg->links[i].name);

		if (gone)
			blame(c, gone, SCHA_ERR_DEPEND,
			      "resource group %s names %s in its RG_dependencies or RG_affinities", rg->name,
			      gone->name);
	}
	for (size_t i = 0; i < rg->rs_count; i++) {
		_cleanup_(strlist_done) struct strlist names = { 0 };

		strlist_split(&names, rs_prop(rg->rs[i], "Network_resources_used") ?: "", ",");
		for (size_t k = 0; k < rg->rs[i]->dep_count; k++)
			strlist_add(&names, rg->rs[i]->deps[k].name);
		FOR_ALL(name, names)
			if (!rs_find(c->draft, name) && rs_find(c->rgm, name))
				blame(c, rs_find(c->rgm, name)->rg, SCHA_ERR_DEPEND,
				      "resource %s of group %s depends on %s", rg->rs[i]->name, rg->name,
				      name);
	}
}

static void check_resources(struct checking *c)
{
	struct rgm_rs *const *all = c->draft->resources;

	for (size_t i = 1; i < c->draft->resource_count; i++)
		if (streq(all[i - 1]->name, all[i]->name) && json_object_get(c->leaving, all[i]->name))
			blame(c, all[i]->rg, SCHA_ERR_RSRC, "resource %s is in two groups, %s and %s",
			      all[i]->name, all[i - 1]->rg->name, all[i]->rg->name);
	for (size_t i = 0; c->op->args.stop && i < c->rgm->resource_count; i++) {
		const struct rgm_rs *files = c->rgm->resources[i];
		const struct rgm_rs *user =
			rs_find(c->draft, files->name) ? NULL : rs_file_user(c->draft, files);

		if (user)
			blame(c, files->rg, SCHA_ERR_DEPEND, FILE_USER_TEXT, user->rg->name,
			      rs_prop(files, "MountPoint"));
	}
}

static void check_whole(struct checking *c)
{
	deps_index(c->draft);
	for (size_t i = 0; i < c->p->part_count; i++) {
		struct op *part = c->p->parts[i];
		struct rgm_rg *rg = rg_find(c->draft, text_after(part->table ?: "", TABLE_RG) ?: "");
		const struct rgm_rg *old = rg ? rg_find(c->rgm, rg->name) : NULL;
		struct err err = { 0 };

		if (old && c->op->args.stop && group_is_replaced(old, group_in(c->p->tables, old->name)))
			old = NULL;
		if (rg && part->checks_graph)
			c->refused |= op_graph_result(part, graph_check_draft(old, rg, &err), &err) < 0;
		if (rg && !part->code && part->args.table)
			c->refused |= check_table_needs(c->draft, part, rg, old) < 0;
		if (part->kind->start == start_resource_enable)
			c->refused |= check_enabled_needs(c->draft, part) < 0;
	}
	for (size_t g = 0; g < c->draft->rg_count && c->p->part_count; g++)
		check_needs(c, c->draft->rgs[g]);
	check_resources(c);
}

/* ---- the result ---- */

void tables_drop_present(json_t *tables, const struct ccr *ccr)
{
	const char *table;
	json_t *data;
	void *tmp;

	json_object_foreach_safe(tables, tmp, table, data)
		if (json_equal(data, ccr_table(ccr, table) ?: json_null()))
			json_object_del(tables, table);
}

static int plan(struct checking *c)
{
	_cleanup_json_ json_t *online = json_object();
	json_t *v;
	size_t i;

	json_array_foreach(c->op->args.start, i, v) {
		const struct rgm_rg *rg = rg_find(c->draft, json_string_value(v));

		if (!rg || !rg->managed)
			return op_fail(c->op, rg ? SCHA_ERR_STATE : SCHA_ERR_RG,
				       "resource group %s cannot start: it would %s", json_string_value(v),
				       rg ? "be unmanaged" : "not exist");
		if (c->op->args.check && c->op->args.steps && !(rg_nodelist(rg) & rgm_up_nodes(c->rgm)))
			return op_fail(c->op, SCHA_ERR_FAIL,
				       "resource group %s would not come online: each of its nodes is down",
				       rg->name);
		ju_set_bool(online, rg->name, true);
	}
	tables_drop_present(c->p->tables, c->rgm->ccr);
	c->p->plan = plan_make(c->rgm, c->p->tables, online, c->op->args.stop, c->draft);
	return 0;
}

int proposal_make(struct rgm *rgm, struct op *op, struct proposal *ret)
{
	struct checking c = { .rgm = rgm, .draft = draft_new(rgm), .op = op, .p = ret };
	const struct op *first;
	int r;

	*ret = (struct proposal){ .tables = json_object() };
	r = take_tables(&c) ?: take_steps(&c);
	if (r != OP_LATER && !c.refused)
		check_whole(&c);
	first = c.refused ? proposal_report(ret, op) : NULL;
	r = first ? op_fail(op, first->code, "%s", first->text) : r ?: plan(&c);
	json_decref(c.leaving);
	rgm_free(c.draft);
	return r;
}

json_t *ops_plan(struct rgm *rgm, const json_t *request)
{
	struct ops ops = { .rgm = rgm };
	struct op op = { .ops = &ops, .id = (char *)"", .by = (char *)"", .request = (json_t *)request };
	_cleanup_(proposal_done) struct proposal p = { 0 };
	json_t *answer;
	int r;

	op_read_args(&op);
	r = proposal_make(rgm, &op, &p);
	if (r == OP_LATER)
		op_fail(&op, SCHA_ERR_STATE, "resource group %s is still stopping a resource; try again",
			op.rg);
	answer = r == 0 ? json_incref(p.plan)
			: ju_pack("{sI,ss,so*}", "code", (json_int_t)op.code, "message", op.text, "results",
				  op.results);
	if (r == 0)
		json_object_set(answer, "tables", p.tables);
	free(op.text);
	return answer;
}
