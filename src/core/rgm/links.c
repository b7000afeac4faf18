/* Links from a group to other groups: RG_dependencies and RG_affinities, read from its properties.
 *
 *   RG_affinities = +T ++T +++T -T --T, ...         one for each target
 *
 * A group whose resource uses a device group has two implicit links to it, +++ and a dependency: so both are on the same node, fail over together,
 * start and stop in the right order.
 *
 * Pointers to the targets, and back, are made by deps_index(). */
#include <errno.h>

#include "core/rgm/links.h"

/* The longest prefix first. */
static const struct { const char *prefix; enum link_kind kind; } prefixes[] = {
	{ "+++", LINK_DELEGATED }, { "++", LINK_POSITIVE }, { "+", LINK_WEAK_POSITIVE },
	{ "--", LINK_NEGATIVE },   { "-", LINK_WEAK_NEGATIVE },
};
const char *const link_prefixes[LINK_COUNT] = {
	[LINK_DEPENDENCY] = "", [LINK_WEAK_POSITIVE] = "+", [LINK_POSITIVE] = "++", [LINK_DELEGATED] = "+++",
	[LINK_WEAK_NEGATIVE] = "-", [LINK_NEGATIVE] = "--",
};

static int affinity_parse(const char *text, enum link_kind *ret_kind, const char **ret_name)
{
	for (size_t i = 0; i < ARRAY_SIZE(prefixes); i++) {
		size_t n = strlen(prefixes[i].prefix);

		if (strncmp(text, prefixes[i].prefix, n) != 0)
			continue;
		*ret_kind = prefixes[i].kind;
		*ret_name = text + n;
		return text[n] ? 0 : -EINVAL;
	}
	return -EINVAL;
}

void links_done(struct rgm_rg *rg)
{
	while (rg->link_count)
		free(rg->links[--rg->link_count].name);
	free(rg->links);
	free(rg->linked_by);
	rg->links = NULL;
	rg->linked_by = NULL;
	rg->linked_by_count = 0;
}

static void add_link(struct rgm_rg *rg, enum link_kind kind, const char *name, bool implicit)
{
	for (size_t i = 0; i < rg->link_count && implicit; i++)
		if (rg->links[i].kind == kind && streq(rg->links[i].name, name))
			return;
	rg->links = xrealloc(rg->links, (rg->link_count + 1) * sizeof *rg->links);
	rg->links[rg->link_count++] = (struct rg_link) { .name = xstrdup(name), .kind = kind, .implicit = implicit };
}

bool rg_is_device_group(const struct rgm_rg *rg) { return rg->rs_count && rg->rs[0]->rt->is_device_group; }

/* A name without a slash is a device group.  With AffinityOn=FALSE the resource can be on another node than the disks. */
static void add_device_groups(struct rgm_rg *rg, const struct rgm_rs *rs)
{
	static const char *const props[] = { "GlobalDevicePaths", "ServicePaths" };
	const char *affinity = rs_prop(rs, "AffinityOn");

	for (size_t i = 0; i < ARRAY_SIZE(props) && affinity && strieq(affinity, "TRUE"); i++) {
		const char *value = rs_prop(rs, props[i]);
		struct strlist names = { 0 };

		strlist_split(&names, value ? value : "", ",");
		for (size_t k = 0; k < names.n; k++)
			if (*names.v[k] && !strchr(names.v[k], '/')) {
				add_link(rg, LINK_DELEGATED, names.v[k], true);
				add_link(rg, LINK_DEPENDENCY, names.v[k], true);
			}
		strlist_done(&names);
	}
}

/* The disk sets of a logical host: all entries that are no paths. */
static void add_disk_sets(struct rgm_rg *rg, const struct rgm_rs *rs)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	strlist_split(&names, rs->rt->is_loghost ? rs_prop(rs, "Disk_groups") ?: "" : "", ",");
	for (size_t i = 0; i < names.n; i++)
		if (*names.v[i] && *names.v[i] != '/') {
			add_link(rg, LINK_DELEGATED, names.v[i], true);
			add_link(rg, LINK_DEPENDENCY, names.v[i], true);
		}
}

void links_read(struct rgm_rg *rg)
{
	struct strlist names = { 0 }, affinities = { 0 };
	enum link_kind kind;
	const char *name;

	links_done(rg);
	strlist_split(&names, rg_prop(rg, "RG_dependencies"), ",");
	for (size_t i = 0; i < names.n; i++)
		add_link(rg, LINK_DEPENDENCY, names.v[i], false);
	strlist_split(&affinities, rg_prop(rg, "RG_affinities"), ",");
	for (size_t i = 0; i < affinities.n; i++)
		if (affinity_parse(affinities.v[i], &kind, &name) == 0)
			add_link(rg, kind, name, false);
	strlist_done(&names);
	strlist_done(&affinities);
	for (size_t i = 0; i < rg->rs_count; i++) {
		add_device_groups(rg, rg->rs[i]);
		add_disk_sets(rg, rg->rs[i]);
	}
}

bool rg_has_link(const struct rgm_rg *rg, const struct rgm_rg *target, unsigned kinds)
{
	for (size_t i = 0; i < rg->link_count; i++)
		if (rg->links[i].target == target && (kinds & IN(rg->links[i].kind)))
			return true;
	return false;
}

#define CHAIN_MAX 16    /* graph.c refuses circles, but a table may have one anyway */

static bool is_strong_positive(const struct rg_link *link) { return link->target && (link->kind == LINK_POSITIVE || link->kind == LINK_DELEGATED); }

static bool follows(const struct rgm_rg *rg, const struct rgm_rg *leader, unsigned depth)
{
	for (size_t i = 0; i < rg->link_count && depth; i++)
		if (is_strong_positive(&rg->links[i]) && follows(rg->links[i].target, leader, depth - 1))
			return true;
	return rg == leader;
}

static bool shares_leader(const struct rgm_rg *rg, const struct rgm_rg *other, unsigned depth)
{
	for (size_t i = 0; i < rg->link_count && depth; i++)
		if (is_strong_positive(&rg->links[i]) && shares_leader(rg->links[i].target, other, depth - 1))
			return true;
	return follows(other, rg, CHAIN_MAX);
}

bool rg_moves_with(const struct rgm_rg *rg, const struct rgm_rg *other) { return shares_leader(rg, other, CHAIN_MAX); }

bool rg_comes_with_disks(const struct rgm_rg *rg, const struct rgm_rg *other)
{
	for (size_t i = 0; i < rg->link_count && other; i++) {
		const struct rgm_rg *disks = rg->links[i].target;

		if (rg->links[i].kind == LINK_DELEGATED && disks && rg_is_device_group(disks) && follows(other, disks, CHAIN_MAX))
			return true;
	}
	return false;
}

const struct rgm_rg *rg_stuck_user(const struct rgm_rg *disks)
{
	for (size_t i = 0; i < disks->linked_by_count && rg_is_device_group(disks); i++)
		if (rg_has_link(disks->linked_by[i], disks, IN(LINK_DELEGATED)) && rg_nodes_in(disks->linked_by[i], IN(RG_ERROR_STOP_FAILED)))
			return disks->linked_by[i];
	return NULL;
}

uint32_t link_node(const struct rgm_rg *target, uint32_t id)
{
	return target && target->rgm->containers && !nodeset_has(rg_nodelist(target), id) ? rgm_machine_of(target->rgm, id) : id;
}

nodeset link_sources(const struct rgm_rg *target, uint32_t id)
{
	return node_bit(id) | (rgm_with_containers(target->rgm, node_bit(id)) & ~rg_nodelist(target));
}

/* Must the start wait for a group in RG_dependencies that is starting on this node? */
bool rg_start_held(const struct rgm_rg *rg)
{
	uint32_t self = rg->rgm->self;

	for (size_t i = 0; i < rg->link_count && rg->all.on[self].state == RG_PENDING_ONLINE; i++)
		if (rg->links[i].kind == LINK_DEPENDENCY && rg->links[i].target &&
		    rg->links[i].target->all.on[link_node(rg->links[i].target, self)].state == RG_PENDING_ONLINE)
			return true;
	return false;
}

/* Must the stop wait for a dependent group that is stopping on this node? */
bool rg_stop_held(const struct rgm_rg *rg)
{
	uint32_t self = rg->rgm->self;

	for (size_t i = 0; i < rg->linked_by_count && rg->here.directive == DIRECTIVE_OFFLINE; i++)
		if (rg_has_link(rg->linked_by[i], rg, IN(LINK_DEPENDENCY)) &&
		    (rg_nodes_in(rg->linked_by[i], IN(RG_PENDING_OFFLINE)) & link_sources(rg, self)))
			return true;
	return false;
}
