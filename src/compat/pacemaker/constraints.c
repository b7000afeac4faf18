/* Colocations become affinities, orders become dependencies, locations become scores for placement.c.
 * If a mandatory constraint is left out, the resource that it restricts is disabled: it must not start without its disk or on a wrong node. */
#include <regex.h>

#include "compat/pacemaker/translation.h"

/* The primitives that an id names: resources[first] to resources[last].  They are all in one group. */
struct span { size_t first, last, group; bool found, device; };
/* One side of a constraint.  detail: its role or action. */
struct side { const char *id, *detail; };
typedef void pair_fn(struct translation *t, xmlNode *e, struct side earlier, struct side later);

void edges_add(struct edges *edges, size_t from, size_t to, int score)
{
	edges->v = xrealloc(edges->v, (edges->n + 1) * sizeof *edges->v);
	edges->v[edges->n++] = (struct edge) { from, to, score };
}

/* 0: there is no such edge. */
static int edges_score(const struct edges *edges, size_t from, size_t to)
{
	for (size_t i = 0; i < edges->n; i++)
		if (edges->v[i].from == from && edges->v[i].to == to)
			return edges->v[i].score;
	return 0;
}

bool edges_lead(const struct edges *edges, size_t from, size_t to)
{
	bool reached[CIB_OBJECTS_MAX] = { false }, grown = true;

	reached[from] = true;
	while (grown) {
		grown = false;
		for (size_t i = edges->n; i-- > 0;)
			if (reached[edges->v[i].from] && !reached[edges->v[i].to])
				grown = reached[edges->v[i].to] = true;
	}
	return reached[to];
}

static bool is_within(const xmlNode *e, const xmlNode *ancestor)
{
	while (e && e != ancestor)
		e = e->parent;
	return e;
}

static struct span find_span(const struct translation *t, const char *id)
{
	const xmlNode *named = cib_find(&t->cib, id);
	struct span span = { 0 };

	for (size_t i = 0; i < t->resource_count; i++)
		if (is_within(t->resources[i].xml, named) && !t->groups[t->resources[i].group].is_role)
			span = (struct span) { span.found ? span.first : i, i, t->resources[i].group, true };
	for (size_t i = 0; i < t->device_count; i++)
		span.device |= !span.found && is_within(t->devices[i], named);
	return span;
}

/* If the span is a promotable clone, makes it that of its promoted role. */
static bool to_role(const struct translation *t, struct span *span)
{
	if (!span->found || span->group + 1 >= t->group_count || !t->groups[span->group + 1].is_role)
		return false;
	*span = (struct span) { span->last + 1, span->last + 1, span->group + 1, true };
	return true;
}

/* False: there is no group for this role of the resources. */
static bool choose_role(const struct translation *t, struct span *span, const char *role)
{
	return strieq(role, "Started") || (role_is_promoted(role) && to_role(t, span));
}

/* To promote a clone is to start its role, and to demote it is to stop that. */
static const char *choose_action(const struct translation *t, struct span *span, const char *action)
{
	if (streq(action, "promote") && to_role(t, span))
		return "start";
	return streq(action, "demote") && to_role(t, span) ? "stop" : action;
}

static bool is_imported(const struct translation *t, struct span span) { return span.found && t->groups[span.group].size; }

/* id: a resource, a template or a tag. */
static bool is_named_by(const struct translation *t, const xmlNode *primitive, const char *id)
{
	CIB_EACH(ref, cib_find(&t->cib, id), "obj_ref")
		if (is_within(primitive, cib_find(&t->cib, cib_peek(ref, "id", ""))))
			return true;
	return is_within(primitive, cib_find(&t->cib, id)) || (*id && streq(cib_peek(primitive, "template", ""), id));
}

static void lose_constraint(struct translation *t, xmlNode *e, const char *restricted, bool mandatory, const char *why)
{
	_cleanup_free_ char *because = xasprintf("the constraint in line %ld is left out", xmlGetLineNo(e));

	cib_lose(&t->cib, e, "%s", why);
	for (size_t i = 0; mandatory && i < t->resource_count; i++)
		if (is_named_by(t, t->resources[i].xml, restricted))
			resource_disable(t, &t->resources[i], because);
}

/* False: the constraint cannot be translated because of this id, and the report says so. */
static bool check_id(struct translation *t, xmlNode *e, const char *id, const char *restricted, bool mandatory)
{
	struct span span = find_span(t, id);
	_cleanup_free_ char *why = xasprintf("\"%s\" is %s", id, span.found ? "left out" : "not an imported primitive, group or clone");

	if (span.device) {
		cib_note(&t->cib, e, "not needed for the fence device %s, which is not a resource here", id);
		cib_take_all(e);
	} else if (!is_imported(t, span)) {
		lose_constraint(t, e, restricted, mandatory, why);
	}
	return is_imported(t, span);
}

static void append_item(json_t *table, const char *key, const char *head, const char *tail)
{
	const char *list = ju_str(table, key, "");
	_cleanup_free_ char *longer = xasprintf("%s%s%s%s", list, *list ? "," : "", head, tail);

	ju_set_str(table, key, longer);
}

/* ---- colocation ---- */

/* Returns why it cannot be added, or NULL. */
static const char *add_affinity(struct translation *t, xmlNode *e, size_t from, size_t to, int score)
{
	bool strong = abs(score) == SCORE_INFINITY, influence = cib_truth(cib_take(e, "influence", "true")) != 0;
	int before = edges_score(&t->strong, from, to) + edges_score(&t->weak, from, to);
	const char *sign = score < 0 ? (strong ? "--" : "-") : (strong ? "++" : "+");

	if (from == to)
		return score < 0 ? "the resources of a group always run together" : NULL;
	if (before)
		return before == score ? NULL : "a group can have only one affinity for another group";
	if (strong && edges_score(&t->strong, to, from) == score) {
		cib_note(&t->cib, e, "the affinity of %s for %s has this effect already", t->groups[to].name, t->groups[from].name);
		return NULL;
	}
	if (strong && edges_lead(&t->strong, to, from))
		return "strong affinities must not form a circle";
	if (score == SCORE_INFINITY && influence && !t->groups[from].clone && !t->groups[to].clone)
		sign = "+++";
	if (strong && t->groups[from].is_role)
		cib_note(&t->cib, e, "the promotion score does not move %s; it is better to place that group with the promoted role",
			 t->groups[to].name);
	if (!strong)
		cib_note(&t->cib, e, "becomes a weak affinity, which has no score and counts more than the order of Nodelist");
	edges_add(strong ? &t->strong : &t->weak, from, to, score);
	append_item(t->groups[from].table, "rg.prop.RG_affinities", sign, t->groups[to].name);
	return NULL;
}

static void colocate(struct translation *t, xmlNode *e, struct side with, struct side rsc)
{
	struct span from = find_span(t, rsc.id), to = find_span(t, with.id);
	int score = SCORE_INFINITY;
	bool has_score = cib_score(cib_take(e, "score", ""), &score), mandatory = abs(score) == SCORE_INFINITY;
	const char *why = NULL;

	if (!check_id(t, e, rsc.id, rsc.id, mandatory) || !check_id(t, e, with.id, rsc.id, score == SCORE_INFINITY))
		return;
	if (!has_score)
		why = "it has no score";
	else if (!choose_role(t, &from, rsc.detail) || !choose_role(t, &to, with.detail))
		why = "the only role that a constraint can name is Promoted, of a promotable clone";
	else if (!streq(cib_take(e, "node-attribute", "#uname"), "#uname"))
		why = "nodes have no attributes";
	else if (score)
		why = add_affinity(t, e, from.group, to.group, score);
	if (why)
		lose_constraint(t, e, rsc.id, mandatory, why);
	else if (score == SCORE_INFINITY)
		edges_add(&t->needs, from.first, to.first, 0);
	for (size_t i = to.first; score == SCORE_INFINITY && i <= to.last; i++)
		if (!t->resources[i].name)
			edges_add(&t->needs, from.first, i, 0);
}

/* ---- order ---- */

void resource_add_dependency(struct translation *t, xmlNode *source, size_t then, size_t first, const char *list)
{
	const struct cib_resource *rs = &t->resources[then], *target = &t->resources[first];
	struct cib_group *group = &t->groups[rs->group];
	const char *scope = "{ANY_NODE}";

	if (!rs->name || !target->name || edges_score(&t->after, then, first))
		return;
	if (edges_lead(&t->after, first, then)) {
		lose_constraint(t, source, cib_peek(rs->xml, "id", ""), streq(list, OFFLINE_RESTART), "dependencies must not form a circle");
		return;
	}
	if (rs->group == target->group || edges_score(&t->strong, rs->group, target->group) > 0)
		scope = "";
	else if (group->interleave && t->groups[target->group].clone)
		scope = "{LOCAL_NODE}";
	_cleanup_free_ char *key = xasprintf("rs.%s.prop.%s", rs->name, list);

	edges_add(&t->after, then, first, 1);
	append_item(group->table, key, target->name, scope);
}

static const char *order_kind(xmlNode *e) { return cib_take(e, "kind", streq(cib_take(e, "score", ""), "0") ? "Optional" : "Mandatory"); }

static void order(struct translation *t, xmlNode *e, struct side first, struct side then)
{
	bool mandatory = streq(order_kind(e), "Mandatory"), symmetrical = cib_truth(cib_take(e, "symmetrical", "true")) != 0;
	struct span from = find_span(t, then.id), to = find_span(t, first.id);
	const char *first_action = choose_action(t, &to, first.detail), *then_action = choose_action(t, &from, then.detail);
	bool restricts = mandatory && streq(then_action, "start");

	if (symmetrical && streq(first_action, "stop") && streq(then_action, "stop")) {
		order(t, e, (struct side) { then.id, streq(then.detail, "stop") ? "start" : "promote" },
		      (struct side) { first.id, streq(first.detail, "stop") ? "start" : "promote" });
		return;
	}
	if (!check_id(t, e, then.id, then.id, restricts) || !check_id(t, e, first.id, then.id, restricts))
		return;
	if (!streq(first_action, "start") || !streq(then_action, "start") || (!mandatory && !streq(order_kind(e), "Optional"))) {
		lose_constraint(t, e, then.id, restricts, "a dependency can only start one resource after another, and stop them in reverse");
		return;
	}
	if (!symmetrical)
		cib_note(&t->cib, e, "if both resources stop, the dependency also orders that");
	if (!t->resources[from.first].name || !t->resources[to.last].name)
		cib_lose(&t->cib, e, "one of its resources is left out");
	if (mandatory)
		edges_add(&t->needs, from.first, to.last, 0);
	resource_add_dependency(t, e, from.first, to.last,
				!mandatory ? "Resource_dependencies_weak" : symmetrical ? OFFLINE_RESTART : "Resource_dependencies");
}

/* ---- sets: the same as several pairs ---- */

static struct side side_in_set(xmlNode *ref)
{
	xmlNode *set = ref->parent;

	return (struct side) { cib_take(ref, "id", ""),
			       cib_is(set->parent, "rsc_order") ? cib_take(set, "action", "start") : cib_take(set, "role", "Started") };
}

static bool is_sequential(xmlNode *set) { return cib_truth(cib_take(set, "sequential", "true")) != 0; }

/* Only the last member of a sequential set faces the later set, and only the first one faces the earlier set. */
static void join_sets(struct translation *t, xmlNode *earlier, xmlNode *later, pair_fn *pair)
{
	CIB_EACH(a, earlier, "resource_ref")
		CIB_EACH(b, later, "resource_ref")
			if ((!is_sequential(earlier) || !cib_next(a->next, "resource_ref")) &&
			    (!is_sequential(later) || b == cib_child(later, "resource_ref")))
				pair(t, earlier->parent, side_in_set(a), side_in_set(b));
}

static void expand_sets(struct translation *t, xmlNode *e, pair_fn *pair)
{
	bool apart = pair == colocate && *cib_peek(e, "score", "") == '-';      /* each member avoids all others */

	CIB_EACH(set, e, "resource_set") {
		xmlNode *next = cib_next(set->next, "resource_set");

		if (cib_truth(cib_peek(set, "require-all", "")) == 1)
			(void)cib_take(set, "require-all", NULL);
		CIB_EACH(a, set, "resource_ref")
			for (xmlNode *b = cib_next(a->next, "resource_ref"); b && is_sequential(set);
			     b = apart ? cib_next(b->next, "resource_ref") : NULL)
				pair(t, e, side_in_set(a), side_in_set(b));
		if (pair == colocate)   /* a set is placed with the next one, but starts before it */
			join_sets(t, next, set, pair);
		else
			join_sets(t, set, next, pair);
	}
}

/* ---- location ---- */

/* 1 or 0; -1: the rule depends on more than the name of the node. */
static int evaluate_rule(xmlNode *e, const char *uname)
{
	if (cib_is(e, "expression")) {
		const char *operation = cib_peek(e, "operation", "");

		if (!streq(cib_peek(e, "attribute", ""), "#uname") || (!streq(operation, "eq") && !streq(operation, "ne")) ||
		    !streq(cib_peek(e, "value-source", "literal"), "literal"))
			return -1;
		cib_take_all(e);
		return strieq(cib_peek(e, "value", ""), uname) == streq(operation, "eq");
	}
	bool any = streq(cib_take(e, "boolean-op", "and"), "or"), result = !any;

	if (!cib_is(e, "rule") || !cib_child(e, NULL))
		return -1;
	CIB_EACH(part, e, NULL) {
		int r = evaluate_rule(part, uname);

		if (r < 0)
			return r;
		result = any ? result || r : result && r;
	}
	return result;
}

/* scored: the constraint itself, or one of its rules. */
static void add_scores(struct translation *t, xmlNode *e, xmlNode *scored, const char *id)
{
	struct span span = find_span(t, id);
	int score = 0;
	bool has_score = cib_score(cib_take(scored, "score", ""), &score), matched = false;

	if (!check_id(t, e, id, id, score < 0))
		return;
	if (!has_score || (scored != e && evaluate_rule(scored, "") < 0) ||
	    !choose_role(t, &span, cib_take(scored, "role", cib_take(e, "role", "Started")))) {
		lose_constraint(t, scored, id, score == -SCORE_INFINITY,
				"a node list cannot depend on attributes, the time, or another role than Promoted");
		return;
	}
	struct cib_group *group = &t->groups[span.group];

	if (group->is_role && score > -SCORE_INFINITY)
		cib_note(&t->cib, scored, "is not added to the promotion score: %s",
			 score < 0 ? "the node is never promoted" : "it only decides between equal scores");
	for (size_t i = 0; i < t->node_count; i++)
		if (scored == e ? strieq(cib_take(e, "node", ""), t->nodes[i].uname) : evaluate_rule(scored, t->nodes[i].uname) == 1) {
			group->score[i] = score_add(group->score[i], score);
			matched = group->located[i] = true;
		}
	if (!matched)
		cib_note(&t->cib, scored, "has no effect, because it matches no node of the cluster");
}

static void locate(struct translation *t, xmlNode *e, const char *id)
{
	if (!cib_child(e, "rule"))
		add_scores(t, e, e, id);
	CIB_EACH(rule, e, "rule")
		add_scores(t, e, rule, id);
}

static void locate_by_pattern(struct translation *t, xmlNode *e, const char *text)
{
	bool inverted = *text == '!';
	regex_t pattern;

	if (regcomp(&pattern, text + inverted, REG_EXTENDED | REG_NOSUB) != 0) {
		cib_lose(&t->cib, e, "rsc-pattern is not a regular expression");
		return;
	}
	for (size_t i = 0; i < t->group_count; i++) {
		const char *id = cib_peek(t->groups[i].xml, "id", "");

		if (!t->groups[i].is_role && (regexec(&pattern, id, 0, NULL, 0) == 0) != inverted)
			locate(t, e, id);
	}
	regfree(&pattern);
}

/* ---- all of them ---- */

static void read_location(struct translation *t, xmlNode *e)
{
	if (cib_peek(e, "rsc", NULL))
		locate(t, e, cib_take(e, "rsc", ""));
	else if (cib_peek(e, "rsc-pattern", NULL))
		locate_by_pattern(t, e, cib_take(e, "rsc-pattern", ""));
	CIB_EACH(set, e, "resource_set")
		CIB_EACH(ref, set, "resource_ref") {
			(void)is_sequential(set);       /* means nothing for a location */
			locate(t, e, cib_take(ref, "id", ""));
		}
}

static void read_colocation(struct translation *t, xmlNode *e)
{
	if (cib_child(e, "resource_set"))
		expand_sets(t, e, colocate);
	else
		colocate(t, e, (struct side) { cib_take(e, "with-rsc", ""), cib_take(e, "with-rsc-role", "Started") },
			 (struct side) { cib_take(e, "rsc", ""), cib_take(e, "rsc-role", "Started") });
}

static void read_order(struct translation *t, xmlNode *e)
{
	const char *action = cib_take(e, "first-action", "start");

	if (cib_child(e, "resource_set"))
		expand_sets(t, e, order);
	else
		order(t, e, (struct side) { cib_take(e, "first", ""), action },
		      (struct side) { cib_take(e, "then", ""), cib_take(e, "then-action", action) });
}

static void read_ticket(struct translation *t, xmlNode *e)
{
	lose_constraint(t, e, cib_peek(e, "rsc", ""), true, "there are no tickets");
	CIB_EACH(set, e, "resource_set")
		CIB_EACH(ref, set, "resource_ref")
			lose_constraint(t, e, cib_peek(ref, "id", ""), true, "there are no tickets");
}

static bool is_strict(xmlNode *e)
{
	int score;

	if (cib_is(e, "rsc_order"))
		return streq(order_kind(e), "Mandatory") && cib_truth(cib_peek(e, "symmetrical", "true")) != 0;
	return cib_score(cib_peek(e, "score", ""), &score) && abs(score) == SCORE_INFINITY;
}

void translate_constraints(struct translation *t)
{
	/* The scope of a dependency follows from the affinities.  Of two constraints for one pair the first wins, so strict ones come first. */
	static const struct { const char *name; void (*read)(struct translation *t, xmlNode *e); } kinds[] = {
		{ "rsc_location", read_location }, { "rsc_colocation", read_colocation }, { "rsc_order", read_order }, { "rsc_ticket", read_ticket },
	};

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		for (int strict = 1; strict >= 0; strict--)
			CIB_EACH(e, cib_child(t->cib.configuration, "constraints"), kinds[i].name)
				if (is_strict(e) == strict)
					kinds[i].read(t, e);
}
