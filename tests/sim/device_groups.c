/* A device group, in one seed of eight.  The groups "u0" and "u1" mount file systems on it.  By the seed, u0 has fewer nodes than the disks,
 * u1 has AffinityOn=FALSE, and the disks fail back or have no preference.
 *
 * node.c runs their methods like all others, so check_running() finds disks that two nodes have at once. */
#include "core/rgm/model.h"
#include "sim.h"

#define DISKS   "disks"
#define DEVICES "disks-devices"

static const struct { const char *rg, *rs; } groups[] = { { "u0", "u0-fs" }, { "u1", "u1-fs" }, { DISKS, DEVICES } };
enum { USERS = 2 };
enum variant { FEWER_NODES, NO_AFFINITY, NO_PREFERENCE, FAILBACK };

bool has_device_group(void) { return w.seed % 8 == 3; }
static bool has(enum variant variant) { return w.seed / 8 >> variant & 1; }
static bool follows_disks(size_t user) { return user == 0 || !has(NO_AFFINITY); }
static bool is_up(uint32_t id, const char *rs) { return ju_bool(w.node[id].truth, rs, false); }

void put_device_group(json_t *disk)
{
	json_t *first;

	if (!has_device_group())
		return;
	put_table(disk, "rgm_rt_DCS.devicegroup", ju_pack("{ss}", "rtr", "RESOURCE_TYPE = devicegroup; VENDOR_ID = DCS; RT_BASEDIR = /opt/sim;"
		  "FAILOVER = TRUE; PRENET_START = take; POSTNET_STOP = give_up; INIT = init; FINI = fini; BOOT = boot; MONITOR_CHECK = check;"
		  "{ PROPERTY = Failover_mode; DEFAULT = SOFT; } { PROPERTY = Preferenced; EXTENSION; BOOLEAN; DEFAULT = TRUE; }"
		  "{ PROPERTY = Kind; EXTENSION; STRING; DEFAULT = \"rawdisk\"; }"
		  "{ PROPERTY = Devices; EXTENSION; STRINGARRAY; DEFAULT = \"d1\"; }"));
	put_table(disk, "rgm_rt_SIM.storage", ju_pack("{ss}", "rtr", "RESOURCE_TYPE = storage; VENDOR_ID = SIM; RT_BASEDIR = /opt/sim;"
		  "PRENET_START = mount; POSTNET_STOP = unmount;\n#$holds only disks=GlobalDevicePaths\n{ PROPERTY = Failover_mode; DEFAULT = SOFT; }"
		  "{ PROPERTY = GlobalDevicePaths; EXTENSION; STRINGARRAY; DEFAULT = \"" DISKS "\"; }"
		  "{ PROPERTY = AffinityOn; EXTENSION; BOOLEAN; DEFAULT = TRUE; }"));
	put_table(disk, "rgm_rg_" DISKS, ju_pack("{ss,ss,ss,ss,ss,ss}", "rs." DEVICES ".ext.Devices", w.disk == DISK ? "d3" : "d1",
		  "rg.managed", "TRUE", "rg.prop.Failback",
		  has(FAILBACK) && !has(NO_PREFERENCE) ? "TRUE" : "FALSE", "rs." DEVICES ".type", "DCS.devicegroup", "rs." DEVICES ".enabled", "TRUE",
		  "rs." DEVICES ".ext.Preferenced", has(NO_PREFERENCE) ? "FALSE" : "TRUE"));
	first = ju_pack("{ss,ss,ss}", "rg.managed", "TRUE", "rs.u0-fs.type", "SIM.storage", "rs.u0-fs.enabled", "TRUE");
	if (has(FEWER_NODES) && w.nodes > 2)
		ju_set_str(first, "rg.prop.Nodelist", "node3,node1");
	put_table(disk, "rgm_rg_u0", first);
	put_table(disk, "rgm_rg_u1", ju_pack("{ss,ss,ss,ss}", "rg.managed", "TRUE", "rs.u1-fs.type", "SIM.storage", "rs.u1-fs.enabled", "TRUE",
		  "rs.u1-fs.ext.AffinityOn", follows_disks(1) ? "TRUE" : "FALSE"));
}

/* ---- methods ---- */

/* check_dead() has checked that a node that is declared dead is fenced.  A node that has booted again has forgotten the disks. */
static void check_import(uint32_t id)
{
	uint32_t old = w.primary.node;

	if (old && old != id && w.node[old].incarnation == w.primary.incarnation)
		fail("node%u takes the disks, but node%u has not given them up, and is not declared dead", id, old);
	if (!rg_find(engine_rgm(w.node[id].engine), DISKS)->managed)
		fail("node%u takes the disks during their maintenance", id);
	w.primary.node = id;
	w.primary.incarnation = w.node[id].incarnation;
}

/* A parked kernel can write until its key is removed.  A lost SCSI-2 reservation lets it in again: a limit that docs/safety.md names. */
static bool writes_disks(uint32_t id)
{
	if (w.scsi2 && nodeset_has(w.device[DISK].late, id) && !can_act(id))
		return false;
	return ((can_write(id) && is_up(id, DEVICES)) || is_undoing(id, DEVICES)) && (!w.disk || nodeset_has(w.device[w.disk].keys, id));
}

void check_disks_left(uint32_t id)
{
	for (uint32_t k = 1; k <= w.nodes && writes_disks(id); k++)
		if (k != id && writes_disks(k))
			fail("node%u has the disks, but node%u can still write to them", id, k);
}

void release_disks(uint32_t id)
{
	if (w.primary.node == id)
		w.primary.node = 0;
}

void check_storage_method(uint32_t id, const char *rs, const char *method)
{
	bool starts = streq(method, "Prenet_start"), gives_up = streq(rs, DEVICES) && streq(method, "Postnet_stop");

	if (starts && streq(rs, DEVICES))
		check_import(id);
	if (gives_up)
		json_object_del(w.node[id].serving, DEVICES);
	for (size_t i = 0; i < USERS; i++) {
		if (follows_disks(i) && starts && streq(rs, groups[i].rs) && !ju_bool(w.node[id].serving, DEVICES, false))
			fail("node%u mounts %s, but does not have the disks", id, rs);
		if (follows_disks(i) && gives_up && is_up(id, groups[i].rs))
			fail("node%u gives up the disks while %s is mounted", id, groups[i].rs);
	}
}

/* Only one unmount of a run fails.  Otherwise a late request could clear the second failure, which nobody has looked at. */
bool end_storage_method(uint32_t id, const char *rs, const char *method)
{
	bool starts = streq(method, "Prenet_start"), stops = streq(method, "Postnet_stop"), of_disks = streq(rs, DEVICES);

	if (!(of_disks || strstr(rs, "-fs")) || !(starts || stops))
		return true;
	if (!w.calm && chance(8) && (of_disks || starts || !w.unmount_failed)) {
		trace("node%u: %s of %s fails", id, method, rs);
		w.unmount_failed |= stops && !of_disks;
		return false;
	}
	if (of_disks && starts)
		ju_set_bool(w.node[id].serving, DEVICES, true);
	if (of_disks && stops)
		release_disks(id);
	return true;
}

/* ---- administrators ---- */

json_t *storage_repair(uint32_t id)
{
	const struct rgm *rgm = engine_rgm(w.node[id].engine);

	for (size_t i = 0; i < ARRAY_SIZE(groups) && engine_is_ready(w.node[id].engine); i++) {
		if (rg_find(rgm, groups[i].rg)->all.on[id].state != RG_ERROR_STOP_FAILED)
			continue;
		if (i < USERS)                  /* unmounts it by hand */
			json_object_del(w.node[id].truth, groups[i].rs);
		return ju_pack("{ss,ss,s[s]}", "op", "resource_clear", "rs", groups[i].rs, "nodes", rgm_node_name(rgm, id));
	}
	return NULL;
}

/* The next step of "clrg offline" and "cldevicegroup disable", as this node sees it. */
static json_t *maintenance_step(const struct rgm *rgm)
{
	const struct rgm_rs *devices = rg_find(rgm, DISKS)->rs[0];

	for (size_t i = 0; i < ARRAY_SIZE(groups); i++)
		if (rg_nodes_in(rg_find(rgm, groups[i].rg), RG_MASK_ONLINE))
			return ju_pack("{ss,ss}", "op", "group_offline", "rg", groups[i].rg);
	return switch_nodes(devices, &devices->enabled) ? ju_pack("{ss,s[s]}", "op", "resource_disable", "names", DEVICES)
							: ju_pack("{ss,ss}", "op", "group_unmanage", "rg", DISKS);
}

json_t *storage_request(uint32_t id, const char *node)
{
	json_t *repair;
	size_t i;

	if (!engine_is_ready(w.node[id].engine) || !chance(60))
		return NULL;
	repair = storage_repair(id);
	if (repair)
		return repair;
	if (w.seed % 3 == 0 && chance(70))
		return maintenance_step(engine_rgm(w.node[id].engine));
	i = rnd_upto(ARRAY_SIZE(groups));
	if (chance(50))
		return ju_pack("{ss,ss,s[s]}", "op", "group_switch", "rg", groups[i].rg, "nodes", node);
	if (i < USERS && chance(40))
		return ju_pack("{ss,ss,ss,ss}", "op", "control", "tag", "GIVEOVER", "rg", groups[i].rg, "rs", groups[i].rs);
	return ju_pack("{ss,ss}", "op", chance(80) ? "group_bring" : "group_offline", "rg", groups[i].rg);
}

/* ---- after the faults ---- */

/* The nodes where nothing speaks against the group. */
static nodeset good_nodes(const struct rgm *rgm, const struct rgm_rg *rg)
{
	nodeset good = 0;

	if (!rg->managed || rg->all.admin_offline || !switch_nodes(rg->rs[0], &rg->rs[0]->enabled))
		return 0;
	FOR_EACH_NODE(id, rg_nodelist(rg))
		if (!rgm->node[id].standby && !(w.stepped && rg->all.on[id].held_until) && !rg->all.on[id].failures[FAILURES_PER_NODE - 1])
			good |= node_bit(id);
	return good;
}

void check_storage_converged(void)
{
	const struct rgm *rgm = engine_rgm(w.node[1].engine);

	for (size_t i = 0; i < ARRAY_SIZE(groups) && has_device_group(); i++) {
		const struct rgm_rg *rg = rg_find(rgm, groups[i].rg);
		nodeset online = rg_nodes_in(rg, IN(RG_ONLINE)), possible = good_nodes(rgm, rg);

		if (rg_nodes_in(rg, ~IN(RG_ONLINE) & ~IN(RG_OFFLINE)))
			missing("group %s is neither online nor offline", rg->name);
		for (uint32_t id = 1; id <= w.nodes; id++)
			if (is_up(id, groups[i].rs) != nodeset_has(online & switch_nodes(rg->rs[0], &rg->rs[0]->enabled), id))
				missing("group %s is %s on node%u, but its resource is not", rg->name, rg_state_names[rg->all.on[id].state], id);
		if (i < USERS && follows_disks(i))
			possible &= good_nodes(rgm, rg_find(rgm, DISKS));
		if (possible && !online)
			missing("group %s can be online, but is not: %s", rg->name, rg->all.why ? rg->all.why : "");
	}
}
