#include "node/clusterd/engine/status.h"

#include <stdio.h>

#include "base/infrastructure.h"
#include "base/json.h"
#include "core/cmm/config.h"
#include "core/dev/disktable.h"
#include "core/dev/unclaimed.h"

void status_add_votes(json_t *node, const struct cmm *cmm, const json_t *infrastructure, uint32_t id)
{
	const struct cmm_membership *ms = cmm_membership(cmm);
	bool reachable = nodeset_has(cmm_view(cmm), id);

	ju_set_bool(node, "member", nodeset_has(ms->ready & cmm_view(cmm), id));
	ju_set_bool(node, "reachable", reachable);
	ju_set_int(node, "votes", cmm_votes(cmm, id));
	ju_set_int(node, "default_votes", cmm_node_default_vote(infrastructure, id));
	ju_set_int(node, "votes_present", reachable ? cmm_votes(cmm, id) : 0);
	ju_set_int(node, "incarnation", nodeset_has(ms->members, id) ? (int64_t)ms->member[id].incarnation : 0);
	ju_set_bool(node, "quarantined", false);
	if (*infra_node(infrastructure, id, NODE_STANDBY) && *infra_node(infrastructure, id, NODE_STANDBY_BY))
		ju_set_bool(node, "standby_by_roll", true);
}

void status_add_release(json_t *node, const struct cmm *cmm, uint32_t id)
{
	_cleanup_free_ char *why = nodeset_has(cmm_excluded(cmm), id) ? cmm_why_excluded(cmm, id) : NULL;
	struct cmm_greeting g = { 0 };

	(void)cmm_greeting(cmm, id, &g);        /* empty for a node that has not been heard */
	ju_set_str(node, "release", g.release);
	ju_set_str(node, "commit", g.commit);
	ju_set_int(node, "highest_level", g.level_max);
	ju_set_str(node, "excluded", why ? why : "");
}

/* The location of a device: its path, host, or portal of an iSCSI target. */
static const char *place(const json_t *table, uint32_t id)
{
	static const char *const properties[] = { "path", "host", "portal" };
	const char *value = "";

	for (size_t i = 0; i < ARRAY_SIZE(properties) && !*value; i++)
		value = infra_device_property(table, id, properties[i], "");
	return value;
}

static json_t *device_json(const struct cmm *cmm, const json_t *table, const struct rgm *rgm, uint32_t id)
{
	const struct cmm_votes *votes = cmm_config_votes(cmm);
	const struct cmm_device_config *config = &votes->device[id];
	struct cmm_device_view d = cmm_device(cmm, id);
	const char *type = infra_device(table, id, DEVICE_TYPE);
	const char *mode = infra_device(table, id, DEVICE_ACCESS_MODE), *site = infra_device(table, id, DEVICE_SITE);
	bool online = config->enabled && d.held && !*d.why;

	return ju_pack("{ss,ss,ss,ss,sI,sI,sI,ss,sb,so,so,sb,sI,ss,so,ss*}", "name", config->name, "type", *type ? type : "shared_disk",
		       "access_mode", *mode ? mode : streq(type, "scsi3") ? "scsi3" : "sq_disk", "path", place(table, id), "votes",
		       (json_int_t)config->votes, "default_votes", (json_int_t)cmm_device_default_votes(votes, id), "votes_present",
		       (json_int_t)(d.held ? config->votes : 0), "status", online ? "Online" : "Offline", "enabled", config->enabled,
		       "nodes", rgm_node_names(rgm, config->ports), "keys", rgm_node_names(rgm, d.good), "held", d.held, "proved_ms",
		       (json_int_t)d.proved_ms, "message", d.why, "failing", rgm_node_names(rgm, d.failing), "site", *site ? site : NULL);
}

json_t *status_quorum(const struct cmm *cmm, const json_t *infrastructure, const struct rgm *rgm)
{
	const struct cmm_votes *votes = cmm_config_votes(cmm);
	json_t *devices = json_array();

	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		if (votes->device[id].name[0])
			ju_push(devices, device_json(cmm, infrastructure, rgm, id));
	return ju_pack("{sI,sI,sI,sb,so}", "possible", (json_int_t)cmm_votes_possible(cmm), "needed",
		       (json_int_t)cmm_votes_needed(cmm), "present", (json_int_t)cmm_votes_present(cmm), "installmode",
		       streq(infra_cluster(infrastructure, CLUSTER_INSTALL_MODE), "enabled"), "devices", devices);
}

/* ---- for "cluster simulate" and --dry-run ---- */

struct snapshot_tables { json_t *list; const struct ccr *ccr; };

static void copy_load_limits(json_t *to, const json_t *from, unsigned node)
{
	_cleanup_json_ json_t *limits = infra_below_node(from, node, "loadlimits");
	const char *key;
	json_t *value;

	json_object_foreach(limits, key, value) {
		_cleanup_free_ char *rest = xasprintf("loadlimits.%s", key);

		infra_set_node_at(to, node, rest, json_string_value(value));
	}
}

/* Copies the part of the infrastructure table that decides where groups run.  Ordinary users may not read the rest. */
static json_t *placement_facts(const json_t *infrastructure)
{
	json_t *ret = json_object();

	infra_set_cluster(ret, CLUSTER_NAME, infra_cluster(infrastructure, CLUSTER_NAME));
	for (unsigned id = infra_next_node(infrastructure, 0); id; id = infra_next_node(infrastructure, id)) {
		infra_set_node(ret, id, NODE_NAME, infra_node(infrastructure, id, NODE_NAME));
		infra_set_node(ret, id, NODE_STANDBY, infra_node(infrastructure, id, NODE_STANDBY));
		infra_set_node(ret, id, NODE_SITE, infra_node(infrastructure, id, NODE_SITE));
		copy_load_limits(ret, infrastructure, id);
	}
	for (unsigned id = 1; id <= NODE_ID_MAX; id++)
		infra_set_container(ret, id, infra_container_node(infrastructure, id), infra_container_name(infrastructure, id));
	return ret;
}

static void add_table(const char *table, const json_t *data, void *ctx)
{
	struct snapshot_tables *t = ctx;
	bool infrastructure = streq(table, "infrastructure");

	if (infrastructure || text_after(table, "rgm_") || streq(table, SERVICE_TABLE))
		ju_push(t->list, ju_pack("{ss,sI,so}", "table", table, "generation", (json_int_t)ccr_table_gen(t->ccr, table), "data",
					 infrastructure ? placement_facts(data) : json_incref((json_t *)(uintptr_t)data)));
}

/* Only which disks are shared and fenced: the table also says how to reach them. */
static json_t *disk_facts(const struct ccr *ccr)
{
	const json_t *disks = ccr_table(ccr, DISKTABLE), *infrastructure = ccr_table(ccr, "infrastructure");
	json_t *facts = json_object();

	for (unsigned id = 0; (id = disktable_next(disks, id));) {
		_cleanup_(buf_done) struct buf nodes = { 0 };

		FOR_EACH_NODE(node, disktable_nodes(disks, infrastructure, id))
			buf_printf(&nodes, "%s%s", nodes.len ? "," : "", infra_node(infrastructure, node, NODE_NAME));
		disktable_set(facts, id, DISK_NAME, disktable_get(disks, id, DISK_NAME));
		disktable_set(facts, id, DISK_TYPE, disktable_get(disks, id, DISK_TYPE));
		disktable_set(facts, id, DISK_NODES, nodes.len ? nodes.s : "");
		disktable_set(facts, id, DISK_FENCING, disktable_is_fenced(disks, infrastructure, id) ? "prefer3" : "nofencing");
	}
	return facts;
}

json_t *status_snapshot(const struct cmm *cmm, const struct ccr *ccr, const struct rgm *rgm, uint32_t self, int64_t wall_ms)
{
	struct snapshot_tables t = { json_array(), ccr };
	const struct cmm_timers *timers = cmm_timers(cmm);

	ccr_each(ccr, add_table, &t);
	if (ccr_table(ccr, DISKTABLE))
		ju_push(t.list, ju_pack("{ss,sI,so}", "table", DISKTABLE, "generation", (json_int_t)ccr_table_gen(ccr, DISKTABLE), "data",
					disk_facts(ccr)));
	return ju_pack("{so,so,sI,so,so,so,ss,sI,sI,sI,so,so}", "unguarded", nodeset_to_json(rgm_unguarded(rgm)), "unconfirmed",
		       nodeset_to_json(cmm_unconfirmed(cmm, rgm_unguarded(rgm))), "heartbeat_ms", (json_int_t)cmm_heartbeat_ms(cmm), "fenced",
		       nodeset_to_json(cmm_config_votes(cmm)->fence), "parked", nodeset_to_json(cmm_membership(cmm)->parked), "exposed",
		       nodeset_to_json(cmm_membership(cmm)->exposed), "self", rgm_node_name(rgm, self), "at", (json_int_t)wall_ms, "detect_ms",
		       (json_int_t)(timers->token_ms + timers->consensus_ms),
		       "takeover_ms", (json_int_t)timers->takeover_ms, "state", rgm_snapshot(rgm), "tables", t.list);
}

json_t *status_split(const struct cmm *cmm, struct cmm_stakes stakes, nodeset side, nodeset others, const struct strlist *lost)
{
	json_t *devices = json_array();
	uint64_t lost_devices = 0;
	struct cmm_side s;

	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		lost_devices |= (uint64_t)strlist_has(lost, cmm_config_votes(cmm)->device[id].name) << id;
	s = cmm_side_without(cmm, &stakes, side, others, lost_devices);
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		if (s.decided_by & ((uint64_t)1 << id))
			ju_push(devices, ju_string(cmm_config_votes(cmm)->device[id].name));
	return ju_pack("{ss,sb,sI,sI,sI,sI,so}", "fate", cmm_fate_names[s.fate], "favoured", s.favoured, "node_votes",
		       (json_int_t)s.node_votes, "device_votes", (json_int_t)s.device_votes, "reachable_votes",
		       (json_int_t)s.reachable_votes, "needed", (json_int_t)s.needed, "devices", devices);
}

/* ---- shared disks ---- */

/* The path of a disk, or its URL for iSCSI. */
static json_t *disk_path(const json_t *table, unsigned id)
{
	_cleanup_free_ char *url = NULL;

	if (!streq(disktable_get(table, id, DISK_TYPE), "iscsi"))
		return ju_string(disktable_place(table, id, "path", ""));
	url = xasprintf("iscsi://%s/%s/%s", disktable_place(table, id, "portal", ""), disktable_place(table, id, "target", ""),
			disktable_place(table, id, "lun", "0"));
	return ju_string(url);
}

struct disk_view {
	const json_t *table;
	unsigned id;
	struct disk_state keys;
	nodeset nodes;
};

/* The disk as the node reports it; empty: it has none, or the disk was added by hand, without a path for each node. */
static const struct reported_disk *found_disk(const struct disk_view *d, const struct inventory *inventory, uint32_t node, const char *name)
{
	return numbering_at_path(d->table, inventory, d->id, node, name) ?: &no_reported_disk;
}

/* *ret_why: the reason of "Fail". */
static const char *path_status(const struct disk_view *d, const struct cmm *cmm, const struct inventory *inventory, uint32_t node,
			       const char *name, const char **ret_why)
{
	const struct reported_disk *found = found_disk(d, inventory, node, name);
	bool by_hand = !*disktable_path(d->table, d->id, name);

	*ret_why = "";
	if (d->keys.fenced || !by_hand)
		if (!nodeset_has(cmm_membership(cmm)->ready & cmm_view(cmm), node) || (!by_hand && !inventory_report(inventory, node)))
			return "Unknown";
	if (!by_hand && !found->json)
		*ret_why = "this disk is gone";
	else if (!by_hand && !streq(found->id, disktable_get(d->table, d->id, DISK_IDENTITY)))
		*ret_why = "this is another disk";
	else if (d->keys.fenced && !nodeset_has(d->keys.good, node))
		*ret_why = "the key of the node is not on it";
	else
		*ret_why = found->fault;
	if (**ret_why)
		return "Fail";
	return d->keys.fenced || (!by_hand && disktable_is_monitored(d->table, d->id, name)) ? "Ok" : "Unmonitored";
}

/* The path of today; a node that has not reported one has that of the table. */
static char *path_text(const struct disk_view *d, const struct inventory *inventory, uint32_t node, const char *name)
{
	const char *device = found_disk(d, inventory, node, name)->name;

	return *device ? xasprintf("/dev/%s", device) : xstrdup(disktable_path(d->table, d->id, name));
}

static json_t *paths_json(const struct disk_view *d, const struct cmm *cmm, const struct inventory *inventory, const struct rgm *rgm,
			  const char **ret_worst)
{
	static const char *const order[] = { "Fail", "Unmonitored", "Ok", "Unknown" };
	size_t worst = ARRAY_SIZE(order) - 1;
	json_t *paths = json_array();

	FOR_EACH_NODE(node, d->nodes) {
		const char *name = rgm_node_name(rgm, node), *why, *status = path_status(d, cmm, inventory, node, name, &why);
		_cleanup_free_ char *path = path_text(d, inventory, node, name);
		json_int_t size = strtoll(found_disk(d, inventory, node, name)->size, NULL, 10);

		ju_push(paths, ju_pack("{ss,ss,ss*,ss*,so*}", "node", name, "status", status, "path", *path ? path : NULL, "fault", *why ? why : NULL,
				       "size", size ? json_integer(size) : NULL));
		for (size_t i = 0; i < worst; i++)
			if (streq(order[i], status))
				worst = i;
	}
	*ret_worst = order[worst];
	return paths;
}

static json_t *present_disks(const struct ccr *ccr, const struct inventory *inventory)
{
	json_t *table = unclaimed_merge(disk_tables_of(ccr));

	unclaimed_drop_gone(table, &(struct numbering) { inventory, ccr_table(ccr, "infrastructure") });
	return table;
}

json_t *status_disks(const struct cmm *cmm, const struct ccr *ccr, const struct fencing *fencing, const struct inventory *inventory,
		     const struct rgm *rgm, uint32_t self)
{
	_cleanup_json_ json_t *table = present_disks(ccr, inventory);
	json_t *disks = json_array();

	for (unsigned id = disktable_next(table, 0); id; id = disktable_next(table, id)) {
		const char *name = disktable_get(table, id, DISK_NAME), *status;
		const struct disk_view d = { table, id, fencing_disk(fencing, name), disktable_nodes(table, ccr_table(ccr, "infrastructure"), id) };
		json_t *paths = paths_json(&d, cmm, inventory, rgm, &status);

		ju_push(disks, ju_pack("{ss,ss,so,ss,ss,ss,ss,so,so,ss,so,sI,ss,so*}", "name", name, "type", disktable_get(table, id, DISK_TYPE),
				       "path", disk_path(table, id), "identity", disktable_get(table, id, DISK_IDENTITY), "size",
				       disktable_get(table, id, DISK_SIZE), "default_fencing", disktable_get(table, id, DISK_FENCING), "fencing",
				       !d.keys.fenced ? "nofencing" : disktable_is_scsi2(table, id) ? "scsi2" : "scsi3",
				       "nodes", rgm_node_names(rgm, d.nodes), "keys",
				       rgm_node_names(rgm, nodeset_has(d.nodes, self) ? d.keys.keys : d.keys.good), "status", status, "paths", paths,
				       "proved_ms", (json_int_t)d.keys.proved_ms, "message", d.keys.why,
				       "unclaimed", disktable_is_unclaimed(table, id) ? json_true() : NULL));
	}
	return disks;
}

json_t *status_disk_notes(const struct ccr *ccr, const struct inventory *inventory, nodeset nodes)
{
	const struct numbering n = { inventory, ccr_table(ccr, "infrastructure"), nodes };
	_cleanup_(strlist_done) struct strlist notes = { 0 };
	_cleanup_json_ json_t *table = present_disks(ccr, inventory);
	json_t *list = json_array();

	numbering_check(table, &n, &notes);
	for (size_t i = 0; i < notes.n; i++)
		ju_push(list, ju_string(notes.v[i]));
	return ju_pack("{so}", "notes", list);
}
