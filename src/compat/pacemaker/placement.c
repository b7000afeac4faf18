/* Turns scores into node lists.  Pacemaker weighs scores at each decision; a node list is the order that they give when all nodes are up. */
#include "compat/pacemaker/translation.h"

#define PRIORITY_DEFAULT 500

struct ranking {
	struct edges waits;                             /* a group is placed after another one; no circle */
	size_t order[CIB_OBJECTS_MAX], count;        /* the groups, sorted by that */
	bool   seen[CIB_OBJECTS_MAX];
	bool   runs[CIB_OBJECTS_MAX];                /* it has an enabled resource */
	size_t load[CIB_NODES_MAX];                     /* resources that prefer the node */
};

static void add_wait(struct ranking *r, size_t from, size_t to)
{
	if (!edges_lead(&r->waits, to, from))
		edges_add(&r->waits, from, to, 0);
}

/* Where they contradict each other, strong affinities win over weak ones, and those over dependencies. */
static void collect_waits(const struct translation *t, struct ranking *r)
{
	for (size_t i = 0; i < t->strong.n; i++)
		add_wait(r, t->strong.v[i].from, t->strong.v[i].to);
	for (size_t i = 0; i < t->weak.n; i++)
		add_wait(r, t->weak.v[i].from, t->weak.v[i].to);
	for (size_t i = 0; i < t->after.n; i++)
		add_wait(r, t->resources[t->after.v[i].from].group, t->resources[t->after.v[i].to].group);
}

static void sort_group(const struct translation *t, struct ranking *r, size_t group)
{
	if (r->seen[group] || !t->groups[group].size)
		return;
	r->seen[group] = true;
	for (size_t i = 0; i < r->waits.n; i++)
		if (r->waits.v[i].from == group)
			sort_group(t, r, r->waits.v[i].to);
	r->order[r->count++] = group;
}

/* Pacemaker never uses a node with a negative score. */
static int count_allowed(const struct translation *t, const struct cib_group *group)
{
	int count = 0;

	for (size_t n = 0; n < t->node_count; n++)
		count += group->score[n] >= 0;
	return count;
}

static void ban_unnamed_nodes(struct translation *t)
{
	for (size_t g = 0; g < t->group_count; g++)
		for (size_t n = 0; n < t->node_count; n++)
			if (!t->groups[g].located[n] && !t->groups[g].is_role)
				t->groups[g].score[n] = -SCORE_INFINITY;
}

static void disable_unrunnable(struct translation *t)
{
	for (size_t i = 0; i < t->resource_count; i++) {
		const struct cib_group *group = &t->groups[t->resources[i].group];

		if (!count_allowed(t, group) || group->instances <= 0)
			resource_disable(t, &t->resources[i], "no node may run it");
	}
	for (bool changed = true; changed;) {
		changed = false;
		for (size_t i = 0; i < t->needs.n; i++) {
			struct cib_resource *rs = &t->resources[t->needs.v[i].from], *needed = &t->resources[t->needs.v[i].to];

			if (!rs->enabled || needed->enabled)
				continue;
			_cleanup_free_ char *why = xasprintf("it needs %s, which is %s", cib_peek(needed->xml, "id", ""),
							     needed->name ? "disabled" : "left out");

			resource_disable(t, rs, why);
			changed = true;
		}
	}
}

static int preference(const struct cib_group *group, size_t node) { return score_add(group->score[node], group->wish[node]); }

/* A group prefers the nodes that its followers prefer, and leaves the only node of a group that must avoid it. */
static void pass_wishes(struct translation *t, size_t from)
{
	const struct cib_group *group = &t->groups[from];

	for (size_t i = 0; i < t->strong.n; i++) {
		const struct edge *edge = &t->strong.v[i];
		struct cib_group *target = &t->groups[edge->to];

		if (edge->from != from || (group->is_role && edge->to == from - 1))
			continue;
		for (size_t n = 0; n < t->node_count; n++)
			if (edge->score > 0)
				target->wish[n] = score_add(target->wish[n], preference(group, n));
			else if (group->score[n] >= 0 && count_allowed(t, group) == 1)
				target->wish[n] = score_add(target->wish[n], -1);
		if (edge->score > 0)
			target->stickiness = score_add(target->stickiness, group->stickiness);
	}
}

static bool is_follower(const struct translation *t, size_t group)
{
	for (size_t i = 0; i < t->strong.n; i++)
		if (t->strong.v[i].from == group && t->strong.v[i].score > 0 && !t->groups[t->strong.v[i].to].clone)
			return true;
	return false;
}

/* Among equal nodes, the one with fewer resources is better, as in Pacemaker. */
static bool is_better(const struct cib_group *group, const struct ranking *r, size_t a, size_t b)
{
	if (preference(group, a) != preference(group, b))
		return preference(group, a) > preference(group, b);
	if (group->beside[a] != group->beside[b])
		return group->beside[a];
	return group->score[a] != group->score[b] ? group->score[a] > group->score[b] : r->load[a] < r->load[b];
}

/* A group that must run with several others needs them on one node. */
static void draw_partners(struct translation *t, size_t group, size_t node)
{
	for (size_t i = 0; i < t->strong.n; i++) {
		if (t->strong.v[i].to != group || t->strong.v[i].score < 0)
			continue;
		for (size_t j = 0; j < t->strong.n; j++)
			if (t->strong.v[j].from == t->strong.v[i].from && t->strong.v[j].score > 0)
				t->groups[t->strong.v[j].to].beside[node] = true;
	}
}

static void set_number(struct cib_group *group, const char *property, int value)
{
	_cleanup_free_ char *text = xasprintf("%d", value);

	ju_set_strf(group->table, text, "rg.prop.%s", property);
}

static void write_group(struct translation *t, struct ranking *r, size_t index)
{
	struct cib_group *group = &t->groups[index];
	_cleanup_(buf_done) struct buf list = { 0 };
	_cleanup_free_ char *table = xasprintf("rgm_rg_%s", group->name);
	size_t nodes[CIB_NODES_MAX] = { 0 }, count = 0, placed = 0, primaries = (size_t)MAX(group->instances, 1);

	for (size_t n = 0; n < t->node_count; n++) {
		if (group->score[n] < 0 && count_allowed(t, group))
			continue;
		size_t at = count++;

		for (; at > 0 && is_better(group, r, n, nodes[at - 1]); at--)
			nodes[at] = nodes[at - 1];
		nodes[at] = n;
	}
	primaries = MIN(primaries, count);
	for (size_t i = 0; i < count; i++) {
		buf_printf(&list, "%s%s", i ? "," : "", t->nodes[nodes[i]].name);
		if (!t->nodes[nodes[i]].standby && placed++ < primaries && r->runs[index] && !is_follower(t, index))
			r->load[nodes[i]] += group->size;
	}
	if (!group->clone)
		draw_partners(t, index, nodes[0]);
	ju_set_str(group->table, "rg.prop.Nodelist", list.s);
	if (count > primaries && !is_follower(t, index) && !group->is_role &&
	    preference(group, nodes[0]) > score_add(preference(group, nodes[primaries]), group->stickiness))
		ju_set_str(group->table, "rg.prop.Failback", "TRUE");
	if (group->priority)
		set_number(group, "Priority", MAX(PRIORITY_DEFAULT + group->priority, 0));
	if (group->clone) {
		ju_set_str(group->table, "rg.prop.RG_mode", "SCALABLE");
		set_number(group, "Maximum_primaries", (int)primaries);
		set_number(group, "Desired_primaries", (int)primaries);
	}
	json_object_set(t->tables, table, group->table);
}

json_t *translate_placement(struct translation *t)
{
	_cleanup_free_ struct ranking *r = xcalloc(1, sizeof *r);
	json_t *start = json_array();

	if (!pairs_bool(&t->options, "symmetric-cluster", true))
		ban_unnamed_nodes(t);
	promotable_limit_nodes(t);
	disable_unrunnable(t);
	collect_waits(t, r);
	for (size_t i = 0; i < t->resource_count; i++) {
		const struct cib_resource *rs = &t->resources[i];

		if (rs->name)
			ju_set_strf(t->groups[rs->group].table, rs->enabled ? "TRUE" : "FALSE", "rs.%s.enabled", rs->name);
		r->runs[rs->group] |= rs->enabled;
		sort_group(t, r, rs->group);
	}
	for (size_t i = r->count; i-- > 0;)
		if (r->runs[r->order[i]])
			pass_wishes(t, r->order[i]);
	for (size_t i = 0; i < r->count; i++) {
		write_group(t, r, r->order[i]);
		if (r->runs[r->order[i]])
			ju_push(start, ju_string(t->groups[r->order[i]].name));
	}
	free(r->waits.v);
	return start;
}
