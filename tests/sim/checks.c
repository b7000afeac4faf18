/* Invariants checked after every event, and the final checks once the faults have stopped. */
#include "core/ccr/bundle.h"
#include "core/cmm/state.h"
#include "core/dev/disktable.h"
#include "sim.h"
#include "core/rgm/model.h"

#include <stdarg.h>

#define CLOCK_SLACK_MS 3000     /* delivery time of a snapshot plus the clock drift of a run */

unsigned votes_of(const struct cmm_votes *votes, nodeset nodes, uint64_t devices)
{
	unsigned sum = 0;

	for (uint32_t k = nodeset_next(votes->configured & nodes, 0); k; k = nodeset_next(votes->configured & nodes, k))
		sum += votes->node[k];
	for (uint32_t q = 1; q <= CMM_DEVICE_ID_MAX; q++)
		sum += votes->device[q].name[0] && (devices >> q & 1) ? votes->device[q].votes : 0;
	return sum;
}

/* The devices (bit id) that one of these nodes could take after a reboot. */
static uint64_t open_to(nodeset nodes)
{
	uint64_t devices = 0;

	FOR_EACH_NODE(k, nodes)
		for (uint32_t q = 1; q <= DEVICES_MAX; q++)
			if (nodeset_has(w.device[q].keys & w.node[k].votes.device[q].ports, k))
				devices |= (uint64_t)ju_int(w.node[k].disk, "keys", 0) & (uint64_t)1 << q;
	return devices;
}

/* Each epoch number belongs to one membership, and that membership has quorum.  So two memberships with quorum never exist at the same
 * time: each would have a node that stored the epoch of the other. */
void check_epoch(uint32_t id, const json_t *entry)
{
	nodeset members = nodeset_from_json(ju_arr(entry, "members"));
	const struct cmm_votes *votes = &w.node[id].votes;
	uint64_t held = (uint64_t)ju_int(entry, "held", 0);
	nodeset writers = members & ~nodeset_from_json(ju_arr(entry, "behind"));
	unsigned present, possible;
	char key[24];

	if (!streq(ju_str(entry, "e", ""), "epoch"))
		return;
	w.node[id].agreed_in = w.node[id].ring ? w.node[id].ring->formed : 0;
	(void)snprintf(key, sizeof key, "%" PRIi64, ju_int(entry, "epoch", 0));
	present = votes_of(votes, writers, held & ~open_to(members & ~writers));
	possible = votes_of(votes, ~(nodeset)0, ~(uint64_t)0);
	/* Every writer has this epoch on its disk, so it still knows the epoch after a power cut.
	 * An epoch that was lost because the disk lied (epoch_forgotten) is no failure: other members know it. */
	for (uint32_t k = nodeset_next(writers, 0); k; k = nodeset_next(writers, k))
		if (MAX(ju_int(w.node[k].disk, "epoch", 0), w.node[k].epoch_forgotten) < ju_int(entry, "epoch", 0))
			fail("epoch %s is in force at node%u, but not on the disk of node%u", key, id, k);
	/* A joining node may use the votes of an older configuration until it gets its snapshot. */
	if (nodeset_has(nodeset_from_json(ju_arr(entry, "ready")), id) && present <= possible / 2)
		fail("epoch %s came into force at node%u with %u of %u votes", key, id, present, possible);
	FOR_EACH_NODE(k, ju_int(entry, "epoch", 0) >= w.newest_epoch ? cmm_clean(engine_cmm(w.node[id].engine)) : 0)
		if (k <= w.nodes && can_act(k) && engine_is_ready(w.node[k].engine))
			fail("epoch %s calls node%u clean, which can still act", key, k);
	w.newest_epoch = MAX(w.newest_epoch, ju_int(entry, "epoch", 0));
	w.behind += writers != members && !json_object_get(w.epochs, key);
	if (!json_object_get(w.epochs, key))
		ju_set_new(w.epochs, key, nodeset_to_json(members));
	else if (nodeset_from_json(ju_arr(w.epochs, key)) != members)
		fail("epoch %s has two memberships: %#" PRIx64 " at node%u, %#" PRIx64 " elsewhere", key, members, id,
		     nodeset_from_json(ju_arr(w.epochs, key)));
}

/* Every change of a description sets a unique value, and other changes keep the value.  So a value that was replaced by an acknowledged one
 * must never return.  If it does, a change was based on an old copy of the table and has overwritten another change. */
void check_no_lost_update(uint32_t id)
{
	for (int g = 0; g < GROUPS; g++) {
		const struct ccr *ccr = engine_ccr(w.node[id].engine);
		char table[32], seen[48];
		const char *value;
		uint64_t gen;

		(void)snprintf(table, sizeof table, "rgm_rg_g%d", g);
		gen = ccr_table_gen(ccr, table);
		value = ju_str(ccr_table(ccr, table), "rg.prop.RG_description", "");
		if (gen <= w.described_now[g].gen)
			continue;
		w.described_now[g].gen = gen;
		if (streq(value, w.described_now[g].value))
			continue;
		(void)snprintf(w.described_now[g].value, sizeof w.described_now[g].value, "%s", value);
		(void)snprintf(seen, sizeof seen, "%d:%s", g, value);
		if (ju_int(w.described, seen, INT64_MAX) < w.described_now[g].kept)
			fail("group g%d has description %s again at generation %" PRIu64 ": an update was lost", g, value, gen);
		if (!json_object_get(w.described, seen))
			ju_set_int(w.described, seen, (int64_t)++w.counter);
	}
}

/* A frozen machine whose lease has ended cannot act.  When it thaws, failfastd runs first.  failfastd lets the node continue only if no other
 * node has taken over its services (wake_clusterd() in wire.c checks that). */
bool can_act(uint32_t id)
{
	const struct sim_node *n = &w.node[id];

	return n->up && !((n->frozen || parks(n)) && lease_is_over(n)) && !n->overslept && !(n->parked && lease_is_over(n));
}

/* A machine that stands still beyond its second deadline is ended by its watchdog, or at once when it goes on. */
bool can_write(uint32_t id)
{
	const struct sim_node *n = &w.node[id];

	return n->up && !((n->frozen || n->overdue) && is_past_deadline(n)) && !n->overslept;
}

/* The group g2 has Takeover_after=Heartbeat_timeout. */
bool has_data(const char *rs)
{
	return w.heartbeat_ms && w.seed % 3 && strncmp(rs, "g2-", 3) == 0;
}

/* ---- healthy nodes are never ended ---- */

static bool is_awake(uint32_t id) { return w.node[id].up && !w.node[id].frozen && !w.node[id].hung && !w.node[id].stalled; }

/* Devices whose votes this node surely gets when the other nodes are gone: they never had a fault, and the key of this node is on them. */
static uint64_t sure_devices(uint32_t id)
{
	uint64_t devices = 0;

	if (parks(&w.node[id]) && nodeset_has(engine_cmm(w.node[id].engine)->stakes.unable, id))
		return 0;       /* it lets the other side race first, and parks meanwhile: race_last_turn_ms() */
	for (uint32_t q = 1; q <= w.devices; q++)
		if (!w.device[q].worsened && nodeset_has(w.device[q].keys & cmm_device(engine_cmm(w.node[id].engine), q).good, id))
			devices |= (uint64_t)1 << q;
	return devices;
}

/* Counts members and devices by the votes that this node knows.  A joining node does not count yet, nor does a parked one that the
 * members have dropped: it takes itself for a member, but has to join again. */
static bool hears_majority(uint32_t id)
{
	const struct cmm_votes *votes = &w.node[id].votes;
	nodeset ring = 0, members = 0, agreed = cmm_membership(engine_cmm(w.node[id].engine))->members;

	/* When two machines do not hear each other, only one of them can be in the ring.  Corosync forms the ring, and keeps running while
	 * clusterd or failfastd on the same machine hangs.  So every machine that is up and not frozen counts here. */
	for (uint32_t k = 1; k <= w.nodes; k++) {
		if (w.node[k].up && !w.node[k].frozen)
			ring |= node_bit(k);
		if (is_awake(k) && engine_is_ready(w.node[k].engine) && (!w.node[k].parked || nodeset_has(agreed, k)))
			members |= node_bit(k);
	}
	for (uint32_t k = nodeset_next(ring, 0); k; k = nodeset_next(ring, k))
		if ((w.hears[k] & ring) != ring)
			return false;
	return votes_of(votes, members, sure_devices(id)) > votes_of(votes, ~(nodeset)0, ~(uint64_t)0) / 2;
}

void note_health(void)
{
	for (uint32_t id = 1; id <= w.nodes; id++) {
		struct sim_node *n = &w.node[id];
		bool well = is_awake(id) && hears_majority(id) && !(w.deaf | w.mute);

		if (well && !n->well)
			n->well_since = w.now;
		n->well = well;
	}
}

/* A healthy node must never be ended, however often rings break and form again.  A decision made while the node was not healthy may still end
 * it, so the check waits some seconds. */
void check_end(uint32_t id, const char *why)
{
	struct sim_node *n = &w.node[id];

	note_health();
	if (n->well && w.now - n->well_since > 4000 + 2 * w.takeover_ms && !w.lossy)
		fail("node%u was healthy for %" PRIu64 " ms, and is ended: %s", id, w.now - n->well_since, why);
}

void check_running(const char *rs)
{
	nodeset where = 0;

	for (uint32_t id = 1; id <= w.nodes; id++)
		if ((has_data(rs) ? can_write(id) : can_act(id)) && ju_bool(w.node[id].truth, rs, false))
			where |= node_bit(id);
	FOR_EACH_NODE(id, has_device_group() ? where : 0)
		check_disks_left(id);
	if ((unsigned)__builtin_popcountll(where) > shape_most(rs))
		fail("resource %s runs on several nodes at once: set %#" PRIx64, rs, where);
}

/* "g0,g2": do all these logical hosts have their service up on the node? */
static bool all_serve(uint32_t id, const char *hosts, const char *but)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };
	bool all = true;

	strlist_split(&list, hosts, ",");
	for (size_t i = 0; i < list.n; i++) {
		_cleanup_free_ char *app = xasprintf("%s-app", list.v[i]);

		all &= streq(list.v[i], but) || ju_bool(w.node[id].serving, app, false);
	}
	return all;
}

static bool of_service(const char *rs, const char *method)
{
	return strstr(rs, "-app") && shape_most(rs) == 1 && !streq(method, "Init") && !streq(method, "Boot") && !streq(method, "nodecheck");
}

/* A method of a 2.x service is about to run: only one at a time, and the list of mastered logical hosts must be true. */
void check_service(uint32_t id, const json_t *run)
{
	const char *rs = ju_str(run, "rs", ""), *rg = ju_str(run, "rg", ""), *method = ju_str(run, "method", "");
	const char *mastered = json_string_value(json_array_get(ju_arr(run, "argv"), 1)), *key;
	bool starts = strstr(method, "tart") && !ju_bool(run, "round", false);
	json_t *v;

	if (!w.services || !of_service(rs, method) || ju_bool(run, "last", false))
		return;
	json_object_foreach(w.node[id].running, key, v)
		if (ju_int(v, "run", 0) != ju_int(run, "run", 0) && of_service(ju_str(v, "rs", ""), ju_str(v, "method", "")))
			fail("node%u runs %s of %s while the service runs %s of %s", id, method, rs, ju_str(v, "method", ""), ju_str(v, "rs", ""));
	if (starts != (strstr(mastered, rg) != NULL) && !ju_bool(run, "round", false) && !streq(method, "Monitor_stop"))
		fail("node%u runs %s of %s, but its list of logical hosts is \"%s\"", id, method, rs, mastered);
	if (!all_serve(id, mastered, starts ? rg : ""))
		fail("node%u runs %s of %s with the logical hosts \"%s\", but not all of them serve here", id, method, rs, mastered);
}

/* nodecheck is no method of the agent.  The Validate of a change, which has properties after its eight words, runs at once. */
static bool takes_turns(const json_t *run)
{
	const char *method = ju_str(run, "method", "");

	return !streq(method, "nodecheck") &&
	       (!streq(method, "Validate") || json_array_size(ju_arr(run, "argv")) == 8);
}

/* A method is about to run.  The node must have a lease, no other method of the resource may run, and dependencies must be respected. */
void check_start(uint32_t id, const char *rs, const char *method)
{
	const struct sim_node *n = &w.node[id];
	const char *key;
	json_t *v;
	unsigned running = 0;

	if (strstr(method, "tart") && (!n->acts || lease_is_over(n)))
		fail("node%u starts %s without a lease", id, rs);
	json_object_foreach(n->running, key, v)
		running += streq(ju_str(v, "rs", ""), rs) && takes_turns(v);
	if (running > 1)
		fail("node%u runs %s of %s while another method of this resource runs", id, method, rs);
	if (w.boots && streq(method, "Start") && !strstr(rs, "-ip") && !ju_bool(n->prepared, rs, false))
		fail("node%u starts %s before its Init or Boot has ended", id, rs);
	if (streq(method, "Fini") && ju_bool(n->truth, rs, false))
		fail("node%u runs Fini of %s while it is up", id, rs);
	if (streq(method, "Start"))
		check_apart(id, rs);
	if (streq(method, "Start"))
		check_dep_start(id, rs);
	else if (streq(method, "Stop"))
		check_dep_stop(id, rs);
	if (streq(method, "Start") && strstr(rs, "-app") && shape_most(rs) == 1) {
		_cleanup_free_ char *other = xasprintf("%.*s-ip", (int)(strlen(rs) - 4), rs);

		if (!ju_bool(n->serving, other, false))
			fail("node%u starts %s before its address is up", id, rs);
	} else if (streq(method, "Stop") && strstr(rs, "-ip")) {
		_cleanup_free_ char *app = xasprintf("%.*s-app", (int)(strlen(rs) - 3), rs);

		if (ju_bool(n->truth, app, false))
			fail("node%u stops the address while %s still uses it", id, app);
	}
}

static uint64_t since(uint32_t id) { return cmm_membership(engine_cmm(w.node[id].engine))->member[id].since; }
static uint64_t since_epoch(uint32_t id) { return cmm_membership(engine_cmm(w.node[id].engine))->epoch; }

static struct disk_state shared_disk(uint32_t id)
{
	_cleanup_free_ char *name = xasprintf("d%u", w.disk);

	return fencing_disk(engine_fencing(w.node[id].engine), name);
}

/* A node that is declared dead must not be able to act any more. */
void check_dead(uint32_t id, const json_t *message)
{
	uint32_t target = (uint32_t)ju_int(message, "node", 0);
	uint64_t incarnation = (uint64_t)ju_int(message, "incarnation", 0);
	const struct sim_node *n = &w.node[target];
	const char *how = ju_str(message, "how", "");
	bool required = w.fence_required && !nodeset_has(cmm_clean(engine_cmm(w.node[id].engine)), target);

	/* Incarnation 0 means unknown: the message then means a life of the node that became a member before the current epoch. */
	if (can_act(target) && engine_is_ready(n->engine) && (incarnation ? incarnation == n->incarnation : since(target) < since_epoch(id)))
		fail("node%u declares node%u dead (%s), which can still act", id, target, how);
	if (w.disk && shared_disk(id).fenced && (shared_disk(id).nodes & cmm_membership(engine_cmm(w.node[id].engine))->ready) &&
	    (!w.device[w.disk].worsened || required) &&
	    streq(how, "lease") && (!incarnation || incarnation == n->incarnation) &&
	    nodeset_has(w.device[w.disk].keys & ~w.device[w.disk].late, target))
		fail("node%u declares node%u dead, but the key of that node is still on the shared disk", id, target);
	if (required && streq(how, "lease") && (w.fencing || !*ju_str(message, "by", "")))
		fail("node%u declares node%u dead by lease, but fencing is required", id, target);
	if (!incarnation || incarnation == w.primary.incarnation)
		release_disks(target);
}

/* After the same log entry all members have the same state, once they have agreed on an epoch in this ring. */
/* A disk has one device id, and a path belongs to one disk. */
void check_disks(uint32_t id)
{
	const struct ccr *ccr = engine_ccr(w.node[id].engine);
	const json_t *table = ccr_table(ccr, DISKTABLE), *infra = ccr_table(ccr, "infrastructure");
	unsigned shared = 0, own = 0;

	for (unsigned disk = disktable_next(table, 0); disk; disk = disktable_next(table, disk)) {
		nodeset nodes = disktable_nodes(table, infra, disk);

		shared += streq(disktable_get(table, disk, DISK_IDENTITY), SHARED_DISK);
		own += nodeset_has(nodes, id) && streq(disktable_path(table, disk, infra_node(infra, id, NODE_NAME)), "/dev/nvme0n1");
		if (!nodes)
			fail("node%u: disk %s has no node", id, disktable_get(table, disk, DISK_NAME));
	}
	if (shared > 1 || own > 1)
		fail("node%u: a disk has two device ids", id);
}

void check_same_state(uint32_t id, const struct ring *r, struct entry *e)
{
	const struct engine *engine = w.node[id].engine;
	uint64_t epoch = cmm_membership(engine_cmm(engine))->epoch, digest;

	if (!engine_is_ready(engine) || w.node[id].agreed_in != r->formed || (e->epoch && e->epoch != epoch))
		return;
	check_guests(id);
	digest = engine_digest(engine);
	if (e->epoch && e->digest != digest)
		fail("node%u differs from another member after the same %s", id, ju_str(e->message, "t", ""));
	e->epoch = epoch;
	e->digest = digest;
}

/* An acknowledged change must be on the disks of a majority, so that any cluster that forms later finds it.  A disk that
 * has lied about it counts: others_have() lets it do so only if every majority has another copy. */
void check_acknowledged(uint32_t id, int64_t group, int64_t value)
{
	const struct cmm *cmm = engine_cmm(w.node[id].engine);
	const struct cmm_votes *votes = cmm_config_votes(cmm);
	uint64_t n = history_number(id, group, value);
	_cleanup_free_ char *seen = xasprintf("%" PRId64 ":%" PRId64, group, value);
	_cleanup_free_ char *table = xasprintf("rgm_rg_g%" PRId64, group);
	unsigned present = 0;
	nodeset have = 0;

	w.kept_gen[group] = MAX(w.kept_gen[group], n);
	w.described_now[group].kept = MAX(w.described_now[group].kept, ju_int(w.described, seen, 0));
	for (uint32_t k = 1; k <= w.nodes; k++)
		if (disk_gen(w.node[k].disk, table) >= n) {
			present += votes->node[k];
			have |= node_bit(k);
		} else if ((uint64_t)ju_int(w.node[k].forgotten, table, 0) >= n) {
			present += votes->node[k];
		}
	/* A device counts if this node knows that the membership holds it, or if only nodes that have the change can take it. */
	for (uint32_t q = 1; q <= DEVICES_MAX; q++)
		if (((w.node[id].held & ~open_to(cmm_membership(cmm)->members & ~have)) >> q & 1) ||
		    (w.device[q].keys && !(w.device[q].keys & ~have)))
			present += votes->device[q].votes;
	if (!n)
		fail("change %" PRId64 " of %s is acknowledged at node%u, but not in its history", value, table, id);
	else if (present < cmm_votes_needed(cmm))
		fail("change %" PRId64 " of %s (commit %" PRIu64 ") is acknowledged, but on the disks of %u of %u votes only", value, table, n,
		     present, cmm_votes_possible(cmm));
}

/* A node that reports "ready" has all acknowledged changes on its disk, because the others count on that.  Exception: the message has an old
 * epoch.  Members that are already further see that epoch and do not count on the node.  Nor do they count on one that is behind. */
void check_ready(uint32_t id, const json_t *message)
{
	if (w.fencing && w.node[id].unfenced != w.node[id].incarnation)
		fail("node%u reports that it is ready, but it is not unfenced", id);
	if (ju_int(message, "epoch", 0) < w.newest_epoch || nodeset_has(cmm_membership(engine_cmm(w.node[id].engine))->behind, id))
		return;
	for (int g = 0; g < GROUPS; g++) {
		_cleanup_free_ char *table = xasprintf("rgm_rg_g%d", g);

		if (disk_gen(w.node[id].disk, table) < w.kept_gen[g])
			fail("node%u reports that it is ready, but %s is of generation %" PRIu64 " on its disk, not %" PRIu64, id, table,
			     disk_gen(w.node[id].disk, table), w.kept_gen[g]);
	}
}

static bool is_enabled(const struct ccr *ccr, const char *table, const char *rs, uint32_t node)
{
	const char *own = ju_strf(ccr_table(ccr, table), NULL, "rs.%s.enabled{%u}", rs, node);

	return streq(own ? own : ju_strf(ccr_table(ccr, table), "", "rs.%s.enabled", rs), "TRUE");
}

/* After "disable" is acknowledged, the resource must not run on any node where it is disabled.  The check is skipped if a later request may have
 * enabled it again.  An earlier request to enable it may be committed later, and some nodes may have that commit already. */
void check_disabled(uint32_t id, int64_t group, uint64_t key)
{
	const struct ccr *ccr = engine_ccr(w.node[id].engine);
	nodeset ready = cmm_membership(engine_cmm(w.node[id].engine))->ready;
	_cleanup_free_ char *table = xasprintf("rgm_rg_g%" PRId64, group), *rs = xasprintf("g%" PRId64 "-app", group);

	if (w.asked[group] != key)
		return;
	for (uint32_t k = nodeset_next(ready, 0); k; k = nodeset_next(ready, k)) {
		const struct ccr *there = w.node[k].up ? engine_ccr(w.node[k].engine) : NULL;
		bool enabled_since = there && ccr_table_gen(there, table) > ccr_table_gen(ccr, table) && is_enabled(there, table, rs, k);

		if (there && ju_bool(w.node[k].truth, rs, false) && !is_enabled(ccr, table, rs, k) && !enabled_since)
			fail("%s is disabled according to node%u, but it runs on node%u", rs, id, k);
	}
}

/* ---- final checks ---- */
static bool complain;           /* false: only return the result, do not report a failure */
static bool all_well;

void missing(const char *fmt, ...)
{
	char text[500];
	va_list ap;

	all_well = false;
	if (!complain)
		return;
	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	fail("%s", text);
}

const char *group_state_on(const json_t *rg, uint32_t id)
{
	_cleanup_free_ char *node = xasprintf("node%u", id);
	json_t *v;
	size_t i;

	json_array_foreach(ju_arr(rg, "nodes"), i, v)
		if (streq(ju_str(v, "node", ""), node))
			return ju_str(v, "state", "?");
	return "?";
}

static void check_group(const json_t *groups, const json_t *rg)
{
	unsigned online = 0, running = 0, bad = 0;
	_cleanup_free_ char *app = xasprintf("%s-app", ju_str(rg, "name", "")), *table = xasprintf("rgm_rg_%s", ju_str(rg, "name", ""));
	int g = 0;

	(void)sscanf(ju_str(rg, "name", ""), "g%d", &g);
	for (uint32_t id = 1; id <= w.nodes; id++) {
		const char *state = group_state_on(rg, id);
		bool blocked = streq(state, "PENDING_ONLINE_BLOCKED"), enabled = is_enabled(engine_ccr(w.node[1].engine), table, app, id);

		online += streq(state, "ONLINE") || streq(state, "ONLINE_FAULTED") || blocked;
		bad += strstr(state, "PENDING") != NULL && !blocked;
		if ((streq(state, "ONLINE") || blocked) && enabled && shape_lets_run(id, g) == blocked)
			missing("group %s is %s on node%u, but the resource it depends on is %s", ju_str(rg, "name", ""), state, id,
				blocked ? "online" : "not online");
		running += ju_bool(w.node[id].truth, app, false);
		if (streq(state, "ONLINE") && ju_bool(w.node[id].serving, app, false) != enabled)
			missing("group %s is online on node%u, where its resource %s", ju_str(rg, "name", ""), id,
				enabled ? "does not run" : "runs, though it is disabled");
	}
	if (bad)
		missing("group %s is still pending after the faults stopped", ju_str(rg, "name", ""));
	if (!ju_bool(rg, "admin_offline", false) && (online < shape_primaries(groups, g) || online > shape_most(ju_str(rg, "name", ""))) &&
	    (online || !rests(rg)))
		missing("group %s can be online but is online on %u nodes", ju_str(rg, "name", ""), online);
	if (running > online)
		missing("group %s: its resource runs on %u nodes, but it is online on %u", ju_str(rg, "name", ""), running, online);
}

/* Every node knows the latest network report of each node. */
static void check_net(uint32_t id)
{
	json_t *status = engine_status(w.node[id].engine), *v;
	size_t i;

	if (json_array_size(ju_arr(status, "ipmp")) != w.nodes)
		missing("node%u knows the networks of %zu nodes", id, json_array_size(ju_arr(status, "ipmp")));
	json_array_foreach(ju_arr(status, "ipmp"), i, v) {
		_cleanup_free_ char *name = xasprintf("eth%u", w.node[i + 1].net);

		if (i < w.nodes && !streq(ju_str(v, "adapter", ""), name))
			missing("node%u knows adapter %s of node%zu, but the latest report has %s", id, ju_str(v, "adapter", ""), i + 1, name);
	}
	json_decref(status);
}

static void check_answered(void)
{
	const char *key;
	json_t *v;

	json_object_foreach(w.admin, key, v)
		if (!ju_bool(v, "slow", false) && (uint64_t)ju_int(v, "life", 0) == w.node[ju_int(v, "node", 0)].life)
			missing("request %s at node%d was never answered", key, (int)ju_int(v, "node", 0));
}

/* No unfinished operation is left: no intents, missing keys, old votes or leaving nodes. */
static void check_leftovers(uint32_t id)
{
	const struct cmm *cmm = engine_cmm(w.node[id].engine);
	const struct cmm_votes *votes = cmm_config_votes(cmm);
	const char *name;
	json_t *v;

	json_object_foreach(w.node[id].disk, name, v)
		if (strstr(name, ".intent") && !w.node[id].litter)
			missing("node%u still has %s", id, name);
	for (uint32_t q = 1; q <= DEVICES_MAX; q++)
		if (votes->device[q].name[0] && votes->device[q].enabled && nodeset_has(votes->device[q].ports, id) &&
		    !nodeset_has(cmm_device(cmm, q).good, id))
			missing("node%u has no key on device %u", id, q);
	if (cmm_membership(cmm)->behind)
		missing("node%u sees members that are behind: %#" PRIx64, id, cmm_membership(cmm)->behind);
	if (cmm_votes_present(cmm) != cmm_votes_possible(cmm))
		missing("node%u counts only %u of %u votes", id, cmm_votes_present(cmm), cmm_votes_possible(cmm));
	if (w.disk && shared_disk(id).fenced && nodeset_has(shared_disk(id).nodes & ~shared_disk(id).good, id))
		missing("node%u has no key on the shared disk", id);
	if (w.scsi2 && shared_disk(id).fenced && nodeset_has(SCSI2_NODES, id) &&
	    w.device[DISK].keys != (SCSI2_NODES & cmm_membership(cmm)->members))
		missing("the SCSI-2 disk does not let in exactly the members");
	if (votes->generation != ccr_table_gen(engine_ccr(w.node[id].engine), "infrastructure"))
		missing("node%u counts by the votes of generation %" PRIu64, id, votes->generation);
	if (rgm_draining_nodes(engine_rgm(w.node[id].engine)))
		missing("node%u sees nodes that are about to leave: %#" PRIx64, id, rgm_draining_nodes(engine_rgm(w.node[id].engine)));
}

/* If the other nodes have quorum by the newest votes, they must form a cluster without the absent node, and answer all requests. */
void check_without_absent(void)
{
	const struct cmm *cmm = NULL;
	uint64_t newest = 0;
	unsigned present = 0;
	/* Without an agent and a confirmation there is no fencing.  A crash may then lose the note that the node is clean, which is safe. */
	bool is_fenced = (w.fencing && w.now > w.node[w.absent].next_fencing) || w.confirmed;

	for (uint32_t id = 1; id <= w.nodes; id++)
		if (w.node[id].up && w.node[id].votes.generation >= newest) {
			newest = w.node[id].votes.generation;
			cmm = engine_cmm(w.node[id].engine);
		}
	for (uint32_t id = 1; cmm && id <= w.nodes; id++)       /* a node that was never a member does not count for forming a cluster */
		present += id != w.absent && ju_int(w.node[id].disk, "synced", 0) ? cmm_votes(cmm, id) : 0;
	if (!cmm || present < cmm_votes_needed(cmm))
		return;
	complain = true;
	for (uint32_t id = 1; id <= w.nodes; id++) {
		_cleanup_free_ char *waiting = w.node[id].up ? cmm_waiting_for(engine_cmm(w.node[id].engine)) : xstrdup("it is down");

		if (id != w.absent && waiting)
			missing("node%u is not a member, and only node%u is missing: %s", id, w.absent, waiting);
		else if (id != w.absent && is_fenced && !nodeset_has(cmm_clean(engine_cmm(w.node[id].engine)), w.absent))
			missing("node%u has not seen the end of the fencing of node%u", id, w.absent);
	}
	check_answered();
}

static void check_converged(void)
{
	_cleanup_free_ char *wrong = NULL;
	json_t *status, *rg;
	size_t i;

	for (uint32_t id = 1; id <= w.nodes; id++) {
		if (!w.node[id].up || !engine_is_ready(w.node[id].engine)) {
			_cleanup_free_ char *waiting = w.node[id].up ? cmm_waiting_for(engine_cmm(w.node[id].engine)) : NULL;

			missing("node%u is not a member after the faults stopped: %s", id, waiting ? waiting : "it is down");
			return;
		}
		if (engine_digest(w.node[id].engine) != engine_digest(w.node[1].engine))
			missing("digest of node%u differs", id);
		if (llabs(engine_clock(w.node[id].engine, clock_of(&w.node[id])) - engine_clock(w.node[1].engine,
												clock_of(&w.node[1]))) > CLOCK_SLACK_MS)
			missing("the cluster's clock of node%u differs from node1's", id);
		check_net(id);
		check_leftovers(id);
		if (ccr_table(engine_ccr(w.node[id].engine), PLAN_TABLE))
			missing("node%u still has a plan", id);
		for (const char *name = json_object_iter_key(json_object_iter(w.node[id].disk)); name;
		     name = json_object_iter_key(json_object_iter_next(w.node[id].disk, json_object_key_to_iter(name)))) {
			if (json_is_string(json_object_get(w.node[id].disk, name)) && !strstr(name, ".intent") && !is_history(name) &&
			    !json_equal(json_object_get(w.node[id].disk, name), json_object_get(w.node[1].disk, name)))
				missing("table %s on the disk of node%u differs from node1's", name, id);
		}
	}
	for (int g = 0; g < GROUPS; g++) {
		_cleanup_free_ char *table = xasprintf("rgm_rg_g%d", g);
		uint64_t gen = ccr_table_gen(engine_ccr(w.node[1].engine), table);

		if (gen < w.kept_gen[g])
			missing("acknowledged change %" PRIu64 " of g%d is lost (its table is at %" PRIu64 ")", w.kept_gen[g], g, gen);
	}
	check_answered();
	wrong = check_history();
	if (wrong)
		missing("%s", wrong);
	status = engine_status(w.node[1].engine);
	json_array_foreach(ju_arr(status, "groups"), i, rg)
		if (streq(ju_str(rg, "name", ""), "z"))
			check_containers_converged();
		else if (i < GROUPS)
			check_group(ju_arr(status, "groups"), rg);
	check_storage_converged();
	check_database_converged();
	json_decref(status);
}

bool converged(bool say_what)
{
	complain = say_what;
	all_well = true;
	check_converged();
	return all_well;
}

/* A member supports the level in force, and that level does not fall: no old release gets in after a commit. */
void check_level(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	uint32_t level = cmm_level(engine_cmm(n->engine));

	if (!engine_is_ready(n->engine))
		return;
	if (level > n->level || level < n->level_in_force)
		fail("node%u supports level %u; the level in force was %u and is %u", id, n->level, n->level_in_force, level);
	if (engine_is_ready(n->engine) && infra_cluster_number(ccr_table(engine_ccr(n->engine), "infrastructure"), CLUSTER_LEVEL) < CMM_LEVEL_MIN)
		fail("node%u is a member on tables that are not migrated", id);
	n->level_in_force = level;
}
