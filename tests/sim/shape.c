/* Dependencies and affinities between the groups of this seed, and the checks for them.
 *
 * Half of the seeds have none.  In the others each application may depend on the application of an earlier group.  The checks use the real
 * state of the machines, not the state that the engines know. */
#include "sim.h"

static const char *const dep_lists[] = {
	"Resource_dependencies", "Resource_dependencies_weak", "Resource_dependencies_restart", "Resource_dependencies_offline_restart",
};
enum { STRONG, WEAK, RESTART, OFFLINE_RESTART };

static const char *const link_prefixes[] = { "", "+", "-", "++", "+++", "--" };
enum { DEPENDENCY, LIKES, DISLIKES, FOLLOWS, DELEGATES, AVOIDS };

void choose_shape(void)
{
	bool plain = chance(50);

	w.boots = chance(40);
	w.services = w.seed % 4 == 2;
	for (int g = 0; g < GROUPS; g++)
		w.shape[g] = (struct shape) { .dep_on = -1, .link_to = -1, .primaries = 1 };
	if (!plain && chance(40))
		w.shape[GROUPS - 1].primaries = 2;
	for (int g = 1; g < GROUPS && !plain; g++)
		if (chance(60)) {
			w.shape[g].dep_on = (int)rnd_upto((uint64_t)g);
			w.shape[g].dep_kind = rnd_upto(ARRAY_SIZE(dep_lists));
			w.shape[g].dep_local = chance(20);
		}
	w.load_limit = w.shape[GROUPS - 1].primaries == 1 && chance(30) ? (unsigned)rnd_range(2, 4) : 0;
	for (int g = 0; g < GROUPS && w.load_limit; g++) {
		w.shape[g].load = (unsigned)rnd_range(0, 3);
		w.shape[g].priority = (unsigned)rnd_range(498, 502);
	}
	for (int g = 1; g < GROUPS && !plain; g++)
		if (chance(60)) {
			w.shape[g].link_to = (int)rnd_upto((uint64_t)g);
			w.shape[g].link_kind = rnd_upto(w.shape[g].primaries > 1 ? FOLLOWS : ARRAY_SIZE(link_prefixes));
		}
}

/* In some runs with load limits, the groups with a load also have an NFS server that needs a node of its own. */
bool shape_has_nfs(int g)
{
	return w.load_limit && w.seed % 2 && w.shape[g].load && w.shape[g].primaries == 1 && !w.services && !w.mixed_levels;
}

void put_shape(json_t *table, int g)
{
	const struct shape *s = &w.shape[g];
	_cleanup_free_ char *key = xasprintf("rs.g%d-app.prop.%s", g, dep_lists[s->dep_kind]);
	_cleanup_free_ char *value = xasprintf("g%d-app%s", s->dep_on, s->dep_local ? "{LOCAL_NODE}" : "");
	_cleanup_free_ char *link = xasprintf("%sg%d", link_prefixes[s->link_kind], s->link_to);

	if (w.load_limit && s->load) {
		_cleanup_free_ char *load = xasprintf("mem@%u", s->load), *priority = xasprintf("%u", s->priority);

		ju_set_str(table, "rg.prop.Load_factors", load);
		ju_set_str(table, "rg.prop.Priority", priority);
	}
	if (s->primaries > 1) {
		ju_set_str(table, "rg.prop.RG_mode", "SCALABLE");
		ju_set_str(table, "rg.prop.Maximum_primaries", "2");
		ju_set_str(table, "rg.prop.Desired_primaries", "2");
	}
	if (s->dep_on >= 0)
		ju_set_str(table, key, value);
	if (s->link_to >= 0)
		ju_set_str(table, s->link_kind == DEPENDENCY ? "rg.prop.RG_dependencies" : "rg.prop.RG_affinities", link);
}

/* A dependency without a scope is local if the group has a positive affinity for the other group. */
static bool is_local(const struct shape *s)
{
	return s->dep_local || (s->dep_on == s->link_to && s->link_kind != DEPENDENCY && s->link_kind != DISLIKES && s->link_kind != AVOIDS);
}

/* "g2-app" -> 2; -1: another resource. */
static int app_of(const char *rs)
{
	int g = -1, end = 0;

	return sscanf(rs, "g%d-app%n", &g, &end) == 1 && end && !rs[end] ? g : -1;
}

static bool serves(uint32_t id, int g)
{
	_cleanup_free_ char *app = xasprintf("g%d-app", g);

	return ju_bool(w.node[id].serving, app, false);
}

/* Returns the time when the node last served the application of the group: now, if it still does. */
static uint64_t served_at(uint32_t id, int g)
{
	return serves(id, g) ? w.now : w.node[id].served[g];
}

void note_served(uint32_t id, const char *rs)
{
	int g = app_of(rs);

	if (g >= 0)
		w.node[id].served[g] = w.now;
}

/* Returns how old a node's knowledge of the others may be.  Deliveries are late there, a frozen node acts on old knowledge until its lease
 * ends, and so does a clusterd that continues after it hung. */
static uint64_t patience(uint32_t id)
{
	uint32_t set_ms = cmm_config_votes(engine_cmm(w.node[id].engine))->takeover_ms;     /* an administrator may have raised takeover_time */

	return MAX(w.takeover_ms, set_ms) + 500 + (w.now < w.node[id].late_until ? w.node[id].late_ms : 0);
}

static bool has_quorum_alone(uint32_t id)
{
	const struct cmm_votes *votes = cmm_config_votes(engine_cmm(w.node[id].engine));

	return 2 * votes_of(votes, node_bit(id), w.node[id].held) > votes_of(votes, votes->configured, UINT64_MAX);
}

/* A node that has quorum with its devices alone goes on after a freeze of any length.  Until the next view, it knows only what was before. */
static uint64_t known_at(uint32_t id, uint32_t other)
{
	const struct sim_node *n = &w.node[id];
	bool just_thawed = n->thawed_at && w.now < n->thawed_at + patience(id);

	return just_thawed && has_quorum_alone(id) && other != id && nodeset_has(n->shown, other) ? n->frozen_at : w.now;
}

/* A node never exceeds its load limit, not even while groups move. */
void check_load(uint32_t id)
{
	unsigned sum = 0;

	for (int g = 0; g < GROUPS && w.load_limit; g++) {
		_cleanup_free_ char *ip = xasprintf("g%d-ip", g), *app = xasprintf("g%d-app", g), *extra = xasprintf("g%d-x", g);
		const json_t *truth = w.node[id].truth;

		if (ju_bool(truth, ip, false) || ju_bool(truth, app, false) || ju_bool(truth, extra, false))
			sum += w.shape[g].load;
	}
	if (sum > w.load_limit)
		fail("node%u has a load of %u, but its load limit is %u", id, sum, w.load_limit);
}

void check_dep_start(uint32_t id, const char *rs)
{
	int g = app_of(rs);
	const struct shape *s = g >= 0 ? &w.shape[g] : NULL;

	if (!s || s->dep_on < 0 || s->dep_kind == WEAK)
		return;
	for (uint32_t k = 1; k <= w.nodes; k++)
		if ((k == id || !is_local(s)) && served_at(k, s->dep_on) + patience(id) >= known_at(id, k) && served_at(k, s->dep_on))
			return;
	fail("node%u starts %s, but g%d-app, on which it depends, does not run", id, rs, s->dep_on);
}

/* A resource with an offline-restart dependency must stop before the resource it depends on stops. */
void check_dep_stop(uint32_t id, const char *rs)
{
	int on = app_of(rs);

	for (int g = 0; g < GROUPS && on >= 0; g++)
		for (uint32_t k = 1; k <= w.nodes; k++) {
			_cleanup_free_ char *app = xasprintf("g%d-app", g);

			if (w.shape[g].dep_on == on && w.shape[g].dep_kind == OFFLINE_RESTART && (k == id || !is_local(&w.shape[g])) &&
			    can_act(k) && ju_bool(w.node[k].truth, app, false))
				fail("node%u stops %s, but %s on node%u depends on it and still runs", id, rs, app, k);
		}
}

/* Strong negative affinity ("--"): never both on one node. */
void check_apart(uint32_t id, const char *rs)
{
	int own = app_of(rs);

	for (int g = 0; g < GROUPS && own >= 0; g++) {
		int other = w.shape[g].link_to == own ? g : own == g ? w.shape[g].link_to : -1;
		_cleanup_free_ char *app = xasprintf("g%d-app", other);

		if (other >= 0 && w.shape[g].link_kind == AVOIDS && ju_bool(w.node[id].truth, app, false))
			fail("node%u starts %s, but %s runs there and must be on another node", id, rs, app);
	}
	for (int g = 0; g < GROUPS && own >= 0 && shape_has_nfs(own); g++) {
		_cleanup_free_ char *app = xasprintf("g%d-app", g);

		if (g != own && shape_has_nfs(g) && ju_bool(w.node[id].truth, app, false))
			fail("node%u starts the NFS server %s beside %s", id, rs, app);
	}
}

/* May the group stay offline because of standby nodes?  Normally a standby node takes a group that no other node can run.  It does not if a node
 * is on strict standby, or if an affinity or a load limit forbids the group on a normal node. */
static bool rests_for_standby(const json_t *rg)
{
	uint32_t id = 1;
	int g = 0;

	while (id < w.nodes && !w.node[id].up)
		id++;
	if (!w.node[id].up || sscanf(ju_str(rg, "name", ""), "g%d", &g) != 1 || g < 0 || g >= GROUPS)
		return false;
	if (w.load_limit || w.shape[g].link_to >= 0)
		return true;
	for (uint32_t k = 1; k <= w.nodes; k++)
		if (streq(ju_strf(ccr_table(engine_ccr(w.node[id].engine), "infrastructure"), "", "cluster.nodes.%u.properties.standby", k),
			  "strict"))
			return true;
	return false;
}

/* May the group stay offline?  Yes, if no node is left for it (failed starts, standby, load limits), or if it is suspended or quiesced.  An
 * evacuation is a reason only after a clock step; otherwise it has ended by now. */
bool rests(const json_t *rg)
{
	const char *why = ju_str(rg, "why", "");

	return strstr(why, "stays offline: ") && (strstr(why, "failed starts within") || strstr(why, "the group was quiesced") ||
						  strstr(why, "Suspend_automatic_recovery is TRUE") ||
						  (strstr(why, "node is on standby") && rests_for_standby(rg)) ||
						  (w.stepped && strstr(why, "after an evacuation")) ||
						  (w.load_limit && (strstr(why, "load limit") || strstr(why, "NFS servers") ||
								    strstr(why, "displacement"))));
}

static bool is_there(const json_t *rg, uint32_t node)
{
	return !streq(group_state_on(rg, node), "OFFLINE");
}

/* Returns on how many nodes a resource may run. */
unsigned shape_most(const char *rs)
{
	int g = 0;

	if (is_database_instance(rs) || (has_standbys() && text_has_word("patient guest", " ", rs)))
		return w.nodes;
	return sscanf(rs, "g%d", &g) == 1 && g >= 0 && g < GROUPS ? w.shape[g].primaries : 1;
}

/* Returns on how many nodes the group must be online at least, given the state of the other groups.  Also checks its affinities. */
unsigned shape_primaries(const json_t *groups, int g)
{
	const struct shape *s = &w.shape[g];
	const json_t *rg = json_array_get(groups, (size_t)g), *target = s->link_to < 0 ? NULL : json_array_get(groups, (size_t)s->link_to);
	bool follows = target && (s->link_kind == FOLLOWS || s->link_kind == DELEGATES), somewhere = !follows;

	for (uint32_t id = 1; target && id <= w.nodes; id++) {
		somewhere |= is_there(target, id);
		if (follows && is_there(rg, id) && !is_there(target, id))
			missing("g%d is on node%u, where g%d is not", g, id, s->link_to);
		if (s->link_kind == AVOIDS && is_there(rg, id) && is_there(target, id))
			missing("g%d is on node%u beside g%d", g, id, s->link_to);
	}
	return somewhere;
}

/* Once no group moves any more: may the application of the group run on that node? */
bool shape_lets_run(uint32_t id, int g)
{
	const struct shape *s = &w.shape[g];

	if (s->dep_on < 0 || s->dep_kind == WEAK)
		return true;
	for (uint32_t k = 1; k <= w.nodes; k++)
		if ((k == id || !is_local(s)) && serves(k, s->dep_on))
			return true;
	/* Other dependencies do not stop an application that already runs. */
	return s->dep_kind != OFFLINE_RESTART && serves(id, g);
}
