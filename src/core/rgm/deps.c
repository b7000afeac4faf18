/* Dependencies between resources, inside a group and across groups.
 *
 *   NAME[{LOCAL_NODE|ANY_NODE|FROM_RG_AFFINITIES}][@NODE]       (base/dependency.h)
 *
 * in one of four lists; the strongest list wins.  The scope says where NAME has to be online: on the same node, or on any node.
 * @NODE: only the instance of the dependent on that node has the dependency.  Inside a group both resources are on one node, and that
 * node uses its own state, which is ahead of the log (method_order.c).  Across groups only replicated state counts, so every member
 * comes to the same result at the same place of the log.
 *
 * Pointers from a dependency to its target, and back to the users, are made by deps_index() when some table has changed. */
#include "base/dependency.h"
#include "core/rgm/deps.h"
#include "core/rgm/drain.h"
#include "core/rgm/links.h"

static const struct { const char *prop; enum dep_kind kind; } lists[] = {
	{ "Resource_dependencies_offline_restart", DEP_OFFLINE_RESTART }, { "Resource_dependencies_restart", DEP_RESTART },
	{ "Resource_dependencies", DEP_STRONG },                          { "Resource_dependencies_weak", DEP_WEAK },
};
const char *const dep_kind_names[DEP_KIND_COUNT] = {
	[DEP_WEAK] = "weak", [DEP_STRONG] = "strong", [DEP_RESTART] = "restart", [DEP_OFFLINE_RESTART] = "offline-restart",
};
static const char *const scope_names[SCOPE_COUNT] = {
	[SCOPE_FROM_RG_AFFINITIES] = "FROM_RG_AFFINITIES", [SCOPE_LOCAL_NODE] = "LOCAL_NODE", [SCOPE_ANY_NODE] = "ANY_NODE",
};

/* ---- reading ---- */

enum dep_kind dep_list_kind(const char *prop)
{
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		if (strieq(lists[i].prop, prop))
			return lists[i].kind;
	return DEP_NONE;
}

static void dep_done(struct rs_dep *dep)
{
	free(dep->name);
	free(dep->node);
	*dep = (struct rs_dep) { 0 };
}

/* False: the text is not a valid dependency.  props.c refuses such values, so the table was changed on disk. */
static bool dep_parse(const char *text, struct rs_dep *ret)
{
	struct dependency d;
	bool ok = dependency_parse(text, &d);
	int scope = d.scope ? name_index(scope_names, SCOPE_COUNT, d.scope) : 0;

	if (ok && scope >= 0)
		*ret = (struct rs_dep) { .name = TAKE_PTR(d.name), .node = TAKE_PTR(d.node), .scope = (enum dep_scope)scope, .kind = DEP_STRONG };
	dependency_done(&d);
	return ok && scope >= 0;
}

/* Is the same dependency already known from a stronger list? */
static bool is_known(const struct rgm_rs *rs, const struct rs_dep *dep)
{
	for (size_t i = 0; i < rs->dep_count; i++)
		if (streq(rs->deps[i].name, dep->name) && (!rs->deps[i].node || (dep->node && streq(rs->deps[i].node, dep->node))))
			return true;
	return false;
}

void deps_done(struct rgm_rs *rs)
{
	while (rs->dep_count)
		dep_done(&rs->deps[--rs->dep_count]);
	free(rs->deps);
	free(rs->users);
	rs->deps = NULL;
	rs->users = NULL;
	rs->user_count = 0;
}

/* Elements that cannot be parsed are left out. */
static void add_list(struct rgm_rs *rs, const char *value, enum dep_kind kind)
{
	struct strlist parts = { 0 };

	strlist_split(&parts, value, ",");
	for (size_t i = 0; i < parts.n; i++) {
		struct rs_dep dep;

		if (!dep_parse(parts.v[i], &dep))
			continue;
		if (is_known(rs, &dep)) {
			dep_done(&dep);
			continue;
		}
		dep.kind = kind;
		rs->deps = xrealloc(rs->deps, (rs->dep_count + 1) * sizeof *rs->deps);
		rs->deps[rs->dep_count++] = dep;
	}
	strlist_done(&parts);
}

void deps_read(struct rgm_rs *rs)
{
	deps_done(rs);
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
		const char *v = rs_prop(rs, lists[i].prop);

		add_list(rs, v ? v : "", lists[i].kind);
	}
}

/* ---- asking ---- */

bool dep_applies(const struct rgm *rgm, const struct rs_dep *dep, uint32_t node)
{
	return !dep->node || rgm_node_id(rgm, dep->node) == node;
}

enum dep_kind rs_dep_declared(const struct rgm_rs *rs, const struct rgm_rs *other)
{
	for (size_t i = 0; i < rs->dep_count; i++)
		if (rs->deps[i].target == other && dep_applies(rs->rg->rgm, &rs->deps[i], rs->rg->rgm->self))
			return rs->deps[i].kind;
	return DEP_NONE;
}

enum dep_kind rs_dep_kind(const struct rgm_rs *rs, const struct rgm_rs *other)
{
	enum dep_kind kind = rs_dep_declared(rs, other);

	return kind < DEP_STRONG && rs_depends_on_address(rs, other) ? DEP_STRONG : kind;
}

enum dep_kind rs_dep_to_start(const struct rgm_rs *rs, const struct rgm_rs *other)
{
	return rs_enabled(other, rs->rg->rgm->self) ? rs_dep_kind(rs, other) : rs_dep_declared(rs, other);
}

nodeset dep_scope(const struct rgm_rs *rs, const struct rs_dep *dep, uint32_t node)
{
	const struct rgm *rgm = rs->rg->rgm;

	if (!dep_applies(rgm, dep, node))
		return 0;
	if (dep->scope == SCOPE_LOCAL_NODE || (dep->target && dep->target->rg == rs->rg) ||
	    (dep->scope == SCOPE_FROM_RG_AFFINITIES && dep->target && rg_has_link(rs->rg, dep->target->rg, LINK_POSITIVES)))
		return node_bit(link_node(dep->target ? dep->target->rg : NULL, node));
	return rgm->configured | rgm->containers;
}

/* The nodes where the target may be online to satisfy the dependent's instance on `node`. */
nodeset dep_nodes(const struct rgm_rs *rs, const struct rs_dep *dep, uint32_t node)
{
	return dep_scope(rs, dep, node) & rgm_up_nodes(rs->rg->rgm);
}

#define RS_MASK_ONLINE (IN(RS_ONLINE) | IN(RS_ONLINE_NOT_MONITORED) | IN(RS_MONITOR_FAILED))

static nodeset rs_nodes_in(const struct rgm_rs *rs, unsigned states)
{
	nodeset set = 0;

	FOR_EACH_NODE(id, rs->rg->rgm->known)
		if (states & IN(rs->all.on[id].state))
			set |= node_bit(id);
	return set;
}

bool dep_met(const struct rgm_rs *rs, const struct rs_dep *dep, uint32_t node)
{
	if (!dep_applies(rs->rg->rgm, dep, node))
		return true;
	return dep->target && (rs_nodes_in(dep->target, RS_MASK_ONLINE) & dep_nodes(rs, dep, node));
}

/* A target that drains is still online, but holds new connections back. */
static bool dep_allows_start(const struct rgm_rs *rs, const struct rs_dep *dep, uint32_t node)
{
	if (!dep->target || !dep_applies(rs->rg->rgm, dep, node) || !rg_has_drain_timeout(dep->target->rg))
		return dep_met(rs, dep, node);
	return rs_nodes_in(dep->target, RS_MASK_ONLINE) & dep_nodes(rs, dep, node) & ~rg_nodes_in(dep->target->rg, IN(RG_PENDING_OFFLINE));
}

/* Is the resource starting?  A group that waits for others does not count (it is PENDING_ONLINE_BLOCKED), so there are no circular waits. */
static bool is_coming(const struct rgm_rs *rs, uint32_t node)
{
	const struct rg_node *group = &rs->rg->all.on[node];
	bool works = group->state == RG_PENDING_ONLINE || (group->state == RG_ONLINE && group->settled < rs->rg->gen);

	return rs->all.on[node].state == RS_STARTING || (works && rs_enabled(rs, node) && rs->all.on[node].state == RS_OFFLINE);
}

/* Is the resource stopping, or about to?  One commit may disable it together with what it depends on. */
static bool is_going(const struct rgm_rs *rs, uint32_t node)
{
	const struct rg_node *group = &rs->rg->all.on[node];
	bool leaves = group->state == RG_PENDING_OFFLINE || (!rs_enabled(rs, node) && group->settled < rs->rg->gen);

	return rs->all.on[node].state == RS_STOPPING ||
	       (leaves && rs->all.on[node].state != RS_OFFLINE && rs->all.on[node].state != RS_STOP_FAILED);
}

bool deps_hold_start(const struct rgm_rs *rs, uint32_t node, enum dep_kind least)
{
	for (size_t i = 0; i < rs->dep_count; i++) {
		const struct rs_dep *dep = &rs->deps[i];
		nodeset nodes = dep_nodes(rs, dep, node);

		if ((dep->target && dep->target->rg == rs->rg) || dep->kind < least)
			continue;
		if (dep->kind != DEP_WEAK && !dep_allows_start(rs, dep, node))
			return true;
		if (dep->kind != DEP_WEAK || !dep->target || dep_met(rs, dep, node))
			continue;
		for (uint32_t id = nodeset_next(nodes, 0); id; id = nodeset_next(nodes, id))
			if (is_coming(dep->target, id))
				return true;
	}
	return false;
}

/* If the target stops on `node`, does the user's instance on node `at` lose its last one? */
static bool is_last_for(const struct rgm_rs *user, const struct rs_dep *dep, uint32_t at, uint32_t node)
{
	nodeset nodes = dep_nodes(user, dep, at);

	return nodeset_has(nodes, node) && !(rs_nodes_in(dep->target, RS_MASK_ONLINE) & nodes & ~node_bit(node));
}

/* A lost node may run the user until it is dead, even if the user was not reported as starting there. */
static bool may_be_up(const struct rgm_rs *user, uint32_t at)
{
	enum rs_state state = user->all.on[at].state;

	if (state == RS_OFFLINE)
		return rs_enabled(user, at) && nodeset_has(rg_might_run(user->rg), at);
	return state != RS_STOP_FAILED;
}

/* `user` depends on a target.  Must its instance on node `at` stop before the target may stop on `node`? */
static bool user_holds(const struct rgm_rs *user, const struct rs_dep *dep, uint32_t at, uint32_t node, bool restart)
{
	if (dep->kind == DEP_OFFLINE_RESTART)
		return may_be_up(user, at) && is_last_for(user, dep, at, node);
	return !restart && is_going(user, at) && nodeset_has(dep_nodes(user, dep, at), node);
}

const struct rgm_rs *rs_stops_after(const struct rgm_rs *rs, uint32_t node, bool restart, uint32_t *ret_at)
{
	for (size_t i = 0; i < rs->user_count; i++) {
		const struct rgm_rs *user = rs->users[i];

		for (size_t k = 0; k < user->dep_count; k++) {
			if (user->deps[k].target != rs)
				continue;
			FOR_EACH_NODE(at, rs->rg->rgm->known)
				if (user_holds(user, &user->deps[k], at, node, restart)) {
					*ret_at = at;
					return user;
				}
		}
	}
	return NULL;
}

const struct rs_dep *rs_waits_for(const struct rgm_rs *rs, uint32_t node)
{
	for (size_t i = 0; i < rs->dep_count; i++)
		if (rs->deps[i].kind != DEP_WEAK && !dep_allows_start(rs, &rs->deps[i], node))
			return &rs->deps[i];
	return NULL;
}

/* Must the node announce a start, or a stop, before it begins? */
bool rs_announces_start(const struct rgm_rs *rs)
{
	for (size_t i = 0; i < rs->dep_count; i++)
		if (rs->deps[i].kind == DEP_OFFLINE_RESTART && rs->deps[i].target && rs->deps[i].target->rg != rs->rg)
			return true;
	return false;
}

bool rs_announces_stop(const struct rgm_rs *rs)
{
	for (size_t i = 0; i < rs->user_count; i++)
		for (size_t k = 0; k < rs->users[i]->dep_count; k++)
			if (rs->users[i]->deps[k].target == rs && rs->users[i]->deps[k].kind == DEP_OFFLINE_RESTART)
				return true;
	return false;
}
