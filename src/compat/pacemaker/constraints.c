/* Colocations become affinities, orders become dependencies, locations become scores for placement.c.
 * If a mandatory constraint is left out, the resource that it restricts is disabled: it must not start without its disk or on a wrong node. */
#include <regex.h>

#include "compat/pacemaker/translation.h"

#define WRONG_ROLE "the only role that a constraint can name is Promoted, of a promotable clone; remove the role"
#define PING_EVERYWHERE "the hosts of a ping resource are pinged from all nodes; remove the constraint"

/* The primitives that an id names: resources[first] to resources[last].  They are all in one group. */
struct span { size_t first, last, group; bool found, device, ping; };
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
	for (size_t i = 0; i < t->ping_count; i++)
		span.ping |= !span.found && t->pings[i].attribute && is_within(t->pings[i].xml, named);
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

static void lose_constraint(struct translation *t, xmlNode *e, const char *restricted, bool mandatory, const char *why)
{
	_cleanup_free_ char *because = xasprintf("the constraint in line %ld is left out", xmlGetLineNo(e));

	cib_lose(&t->cib, e, "%s", why);
	for (size_t i = 0; mandatory && i < t->resource_count; i++)
		if (is_within(t->resources[i].xml, cib_find(&t->cib, restricted)))
			resource_disable(t, &t->resources[i], because);
}

/* False: the constraint cannot be translated because of this id, and the report says so. */
static bool check_id(struct translation *t, xmlNode *e, const char *id, const char *restricted, bool mandatory)
{
	struct span span = find_span(t, id);
	_cleanup_free_ char *why = xasprintf("\"%s\" is %s, or remove the constraint", id,
					     span.found ? "left out; mend that" : "not an imported primitive, group or clone; correct it");

	if (span.device || span.ping) {
		cib_note(&t->cib, e, "not needed for %s %s, which is not a resource here", span.ping ? "the ping" : "the fence device", id);
		cib_take_all(e);
	} else if (!is_imported(t, span)) {
		lose_constraint(t, e, restricted, mandatory, why);
	}
	return is_imported(t, span);
}

void table_append(json_t *table, const char *key, const char *head, const char *tail)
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
		return score < 0 ? "the resources of a group always run together; take one out of the group" : NULL;
	if (before)
		return before == score ? NULL : "a group can have only one affinity for another group; merge the two constraints";
	if (strong && edges_score(&t->strong, to, from) == score) {
		cib_note(&t->cib, e, "the affinity of %s for %s has this effect already", t->groups[to].name, t->groups[from].name);
		return NULL;
	}
	if (strong && edges_lead(&t->strong, to, from))
		return "strong affinities must not form a circle; remove one, or give it a finite score";
	if (score == SCORE_INFINITY && influence && !t->groups[from].clone && !t->groups[to].clone)
		sign = "+++";
	if (strong && t->groups[from].is_role)
		cib_note(&t->cib, e, "the promotion score does not move %s; it is better to place that group with the promoted role",
			 t->groups[to].name);
	if (!strong)
		cib_note(&t->cib, e, "becomes a weak affinity, which has no score and counts more than the order of Nodelist");
	edges_add(strong ? &t->strong : &t->weak, from, to, score);
	table_append(t->groups[from].table, "rg.prop.RG_affinities", sign, t->groups[to].name);
	return NULL;
}

static void colocate(struct translation *t, xmlNode *e, struct side with, struct side rsc)
{
	struct span from = find_span(t, rsc.id), to = find_span(t, with.id);
	int score = SCORE_INFINITY;
	bool has_score = cib_score(cib_take(e, "score", ""), &score), mandatory = abs(score) == SCORE_INFINITY;
	const char *why = NULL;

	if (score < 0 && (from.ping || to.ping)) {
		lose_constraint(t, e, rsc.id, mandatory, PING_EVERYWHERE);
		return;
	}
	if (!check_id(t, e, rsc.id, rsc.id, mandatory) || !check_id(t, e, with.id, rsc.id, score == SCORE_INFINITY))
		return;
	if (!has_score)
		why = "it has no score; add one";
	else if (!choose_role(t, &from, rsc.detail) || !choose_role(t, &to, with.detail))
		why = WRONG_ROLE;
	else if (!streq(cib_take(e, "node-attribute", "#uname"), "#uname"))
		why = "an affinity is about one node, not about all with some attribute; remove node-attribute, or limit both Nodelists";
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
		lose_constraint(t, source, cib_peek(rs->xml, "id", ""), streq(list, OFFLINE_RESTART),
				"dependencies must not form a circle; remove one of its orders");
		return;
	}
	if (rs->group == target->group || edges_score(&t->strong, rs->group, target->group) > 0)
		scope = "";
	else if (group->interleave && t->groups[target->group].clone)
		scope = "{LOCAL_NODE}";
	_cleanup_free_ char *key = xasprintf("rs.%s.prop.%s", rs->name, list);

	edges_add(&t->after, then, first, 1);
	table_append(group->table, key, target->name, scope);
}

static const char *order_kind(xmlNode *e)
{
	int score;

	return cib_take(e, "kind", cib_score(cib_take(e, "score", ""), &score) && score == 0 ? "Optional" : "Mandatory");
}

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
		lose_constraint(t, e, then.id, restricts,
				"a dependency can only start one resource after another, and stop them in reverse; write the order in that form");
		return;
	}
	if (!symmetrical)
		cib_note(&t->cib, e, "if both resources stop, the dependency also orders that");
	if (!t->resources[from.first].name || !t->resources[to.last].name)
		cib_lose(&t->cib, e, "one of its resources is left out; mend that, or remove the constraint");
	if (mandatory)
		edges_add(&t->needs, from.first, to.last, 0);
	resource_add_dependency(t, e, from.first, to.last,
				!mandatory ? "Resource_dependencies_weak" : symmetrical ? OFFLINE_RESTART : "Resource_dependencies");
}

/* ---- tags and templates: the same as their resources ---- */

static bool has_members(const struct translation *t, const char *id)
{
	return cib_is(cib_find(&t->cib, id), "tag") || cib_is(cib_find(&t->cib, id), "template");
}

/* Appends the id itself if it is neither. */
static void add_members(const struct translation *t, const char *id, struct strlist *ids)
{
	const xmlNode *named = cib_find(&t->cib, id);

	if (cib_is(named, "tag")) {
		CIB_EACH(ref, named, "obj_ref")
			strlist_add(ids, cib_peek(ref, "id", ""));
	} else if (cib_is(named, "template")) {
		for (size_t i = 0; i < t->resource_count; i++)
			if (!t->groups[t->resources[i].group].is_role && streq(cib_peek(t->resources[i].xml, "template", ""), id))
				strlist_add(ids, cib_peek(t->resources[i].xml, "id", ""));
	} else {
		strlist_add(ids, id);
	}
}

static void pair_members(struct translation *t, xmlNode *e, pair_fn *pair, struct side earlier, struct side later)
{
	_cleanup_(strlist_done) struct strlist earlier_ids = { 0 }, later_ids = { 0 };

	if (pair == colocate && has_members(t, earlier.id) && has_members(t, later.id)) {
		cib_note(&t->cib, e, "has no effect in Pacemaker either, because both sides are tags or templates");
		cib_take_all(e);
		return;
	}
	add_members(t, earlier.id, &earlier_ids);
	add_members(t, later.id, &later_ids);
	if (!earlier_ids.n || !later_ids.n) {
		cib_note(&t->cib, e, "has no effect, because its tag or template has no resources");
		cib_take_all(e);
	}
	FOR_ALL(a, earlier_ids)
		FOR_ALL(b, later_ids)
			pair(t, e, (struct side) { a, earlier.detail }, (struct side) { b, later.detail });
}

static void put_members_into_sets(struct translation *t, xmlNode *e)
{
	CIB_EACH(set, e, "resource_set")
		for (xmlNode *ref = cib_child(set, "resource_ref"), *next; ref; ref = next) {
			_cleanup_(strlist_done) struct strlist ids = { 0 };

			next = cib_next(ref->next, "resource_ref");
			if (!has_members(t, cib_peek(ref, "id", "")))
				continue;
			add_members(t, cib_peek(ref, "id", ""), &ids);
			FOR_ALL(id, ids)
				xmlSetProp(xmlAddPrevSibling(ref, xmlDocCopyNode(ref, t->cib.doc, 2)), (const xmlChar *)"id", (const xmlChar *)id);
			xmlUnlinkNode(ref);
			xmlFreeNode(ref);
		}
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

/* 0 where the rule does not hold. */
static int score_with_silent_hosts(struct rule_input input, xmlNode *rule, size_t silent_hosts)
{
	int score;

	input.silent_hosts = silent_hosts;
	return rule_score(&input, rule, &score) ? score : 0;
}

/* A rule on the attribute of a ping resource: the group needs as many hosts as keep the score at its best. */
static const char *follow_ping(struct translation *t, xmlNode *rule, struct cib_group *group, const struct cib_ping *ping)
{
	size_t needed = 0;

	for (size_t n = 0; n < t->node_count; n++)
		for (size_t silent = 1; silent <= ping->hosts.n; silent++) {
			struct rule_input input = { .t = t, .node = &t->nodes[n] };
			int best = score_with_silent_hosts(input, rule, 0), score = score_with_silent_hosts(input, rule, silent);

			if (score > best)
				return "it prefers nodes that reach fewer hosts; turn the comparison around";
			if (score < best)
				needed = MAX(needed, ping->hosts.n - silent + 1);
		}
	return needed ? ping_watch(t, rule, group, ping, needed) : NULL;
}

/* Returns why the constraint or the rule cannot be translated, or NULL. */
static const char *check_scored(struct translation *t, xmlNode *e, xmlNode *scored, struct cib_group *group)
{
	const struct cib_ping *ping = NULL;
	int score;

	if (scored == e)
		return cib_score(cib_take(e, "score", ""), &score) ? NULL : "its score is not a number; correct it";
	for (size_t n = 0; n < t->node_count; n++) {
		struct rule_input input = { .t = t, .node = &t->nodes[n] };

		(void)rule_score(&input, scored, &score);
		if (input.why)
			return input.why;
		ping = input.ping;
	}
	return ping ? follow_ping(t, scored, group, ping) : NULL;
}

/* scored: the constraint itself, or one of its rules. */
static void add_scores(struct translation *t, xmlNode *e, xmlNode *scored, const char *id)
{
	struct span span = find_span(t, id);
	int score = 0;
	bool matched = false, on_ping = false;

	(void)cib_score(cib_peek(scored, "score", ""), &score);
	if (span.ping && score < 0) {
		cib_lose(&t->cib, scored, PING_EVERYWHERE);
		return;
	}
	if (!check_id(t, e, id, id, score < 0))
		return;
	const char *role = cib_take(scored, "role", cib_take(e, "role", "Started"));
	const char *why = choose_role(t, &span, role) ? check_scored(t, e, scored, &t->groups[span.group]) : WRONG_ROLE;
	struct cib_group *group = &t->groups[span.group];

	if (why) {
		lose_constraint(t, scored, id, score == -SCORE_INFINITY, why);
		return;
	}
	if (group->is_role && score > -SCORE_INFINITY)
		cib_note(&t->cib, scored, "is not added to the promotion score: %s",
			 score < 0 ? "the node is never promoted" : "it only decides between equal scores");
	for (size_t i = 0; i < t->node_count; i++) {
		struct rule_input input = { .t = t, .node = &t->nodes[i] };

		if (scored == e ? strieq(cib_take(e, "node", ""), t->nodes[i].uname) : rule_score(&input, scored, &score)) {
			group->score[i] = score_add(group->score[i], score);
			matched = group->located[i] = true;
		}
		on_ping |= input.ping != NULL;
	}
	if (!matched && !on_ping)
		cib_note(&t->cib, scored, "has no effect, because it matches no node of the cluster");
}

static void locate(struct translation *t, xmlNode *e, const char *id)
{
	if (!cib_child(e, "rule"))
		add_scores(t, e, e, id);
	CIB_EACH(rule, e, "rule") {
		xmlNode *shared = cib_find(&t->cib, cib_peek(rule, "id-ref", ""));

		if (cib_is(shared, "rule"))
			cib_take_all(rule);
		add_scores(t, e, cib_is(shared, "rule") ? shared : rule, id);
	}
}

static void locate_by_pattern(struct translation *t, xmlNode *e, const char *text)
{
	bool inverted = *text == '!';
	regex_t pattern;

	if (regcomp(&pattern, text + inverted, REG_EXTENDED | REG_NOSUB) != 0) {
		cib_lose(&t->cib, e, "rsc-pattern is not a regular expression; correct it");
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
	_cleanup_(strlist_done) struct strlist ids = { 0 };

	if (cib_peek(e, "rsc", NULL))
		add_members(t, cib_take(e, "rsc", ""), &ids);
	else if (cib_peek(e, "rsc-pattern", NULL))
		locate_by_pattern(t, e, cib_take(e, "rsc-pattern", ""));
	FOR_ALL(id, ids)
		locate(t, e, id);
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
		pair_members(t, e, colocate, (struct side) { cib_take(e, "with-rsc", ""), cib_take(e, "with-rsc-role", "Started") },
			     (struct side) { cib_take(e, "rsc", ""), cib_take(e, "rsc-role", "Started") });
}

static void read_order(struct translation *t, xmlNode *e)
{
	const char *action = cib_take(e, "first-action", "start");

	if (cib_child(e, "resource_set"))
		expand_sets(t, e, order);
	else
		pair_members(t, e, order, (struct side) { cib_take(e, "first", ""), action },
			     (struct side) { cib_take(e, "then", ""), cib_take(e, "then-action", action) });
}

/* A ticket keeps two sites from running one service.  Nothing here could keep it revoked. */
static void read_ticket(struct translation *t, xmlNode *e)
{
	_cleanup_(strlist_done) struct strlist ids = { 0 };

	if (cib_peek(e, "rsc", NULL))
		add_members(t, cib_take(e, "rsc", ""), &ids);
	CIB_EACH(set, e, "resource_set")
		CIB_EACH(ref, set, "resource_ref")
			strlist_add(&ids, cib_peek(ref, "id", ""));
	FOR_ALL(id, ids)
		lose_constraint(t, e, id, true, "there are no tickets; remove the constraint, and make one cluster of both sites");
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

	CIB_EACH(e, cib_child(t->cib.configuration, "constraints"), NULL)
		put_members_into_sets(t, e);
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		for (int strict = 1; strict >= 0; strict--)
			CIB_EACH(e, cib_child(t->cib.configuration, "constraints"), kinds[i].name)
				if (is_strict(e) == strict)
					kinds[i].read(t, e);
}
