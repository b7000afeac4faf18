/* Requests about nodes, votes, quorum devices and properties of the cluster.  Each computes the new infrastructure table; change.c commits
 * it step by step. */
#include "core/ops/change.h"
#include "core/ops/heartbeat.h"

#include <errno.h>
#include <stdio.h>

#include "base/project.h"
#include "core/ccr/ccr.h"
#include "core/cmm/config.h"
#include "core/ops/devicetable.h"
#include "core/ops/fence_settings.h"
#include "core/ops/limittable.h"
#include "core/ops/new_nodes.h"
#include "core/ops/nodetable.h"
#include "core/ops/ops.h"
#include "core/ops/votesteps.h"
#include "core/rgm/bindings.h"
#include "core/rgm/copies.h"
#include "core/rgm/sites.h"

/* ---- the table ---- */

uint32_t change_need_node(struct change *r, context *c)
{
	const char *name = r->op->args.node;
	uint32_t id = change_find_node(c, name);

	if (!id)
		change_refuse(r, SCHA_ERR_NODE, "node %s is not in the configuration", name);
	return id;
}

static void check_site(struct change *r, context *c, const char *site)
{
	if (*site && !infra_name_ok(site))
		change_refuse(r, SCHA_ERR_INVAL, "\"%s\" is not a valid name of a site: use letters, digits, -, _ and dots, at most %d", site,
			      INFRA_NAME_MAX);
	else if (*site && infra_site_in_other_case(c->table, site))
		text_printf(r->note, sizeof r->note, SITES_DIFFER_IN_CASE, site, infra_site_in_other_case(c->table, site));
}

/* ---- votes ---- */

static uint32_t device_default(const json_t *goal, uint32_t id)
{
	struct cmm_votes votes;

	cmm_votes_read(goal, 0, &votes);
	return cmm_device_default_votes(&votes, id);
}

/* The votes of every device follow from the votes of the nodes.  Devices in maintenance have none. */
static void adjust_devices(json_t *goal)
{
	struct cmm_votes votes;

	cmm_votes_read(goal, 0, &votes);
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		if (*devicetable_name(goal, id) && devicetable_is_enabled(goal, id))
			votesteps_put_device(goal, id, cmm_device_default_votes(&votes, id));
}

/* ---- the requests ---- */

#define TYPES_TEXT "shared_disk, scsi3, iscsi and quorum_server"

/* The device that the request names. */
static uint32_t need_device(struct change *r, context *c)
{
	const char *name = r->op->args.name;
	uint32_t id = infra_find_device(c->table, name);

	if (!id && disktable_find(c->disks, name))
		change_refuse(r, SCHA_ERR_INVAL, "%s is a disk, not a quorum device; see cldevice", name);
	else if (!id)
		change_refuse(r, SCHA_ERR_INVAL, "quorum device %s is not in the configuration", name);
	return id;
}

/* Properties for the quorum device driver, and descriptive ones, are stored unchanged. */
static void put_props(struct change *r, json_t *goal, uint32_t id)
{
	const char *key;
	json_t *v;

	json_object_foreach(r->op->args.props, key, v) {
		if (!devicetable_is_for_quorumd(key) && !streq(key, "gdevname") && !streq(key, "access_mode") && !streq(key, "site"))
			change_refuse(r, SCHA_ERR_PROP, "property %s of a quorum device cannot be set", key);
		infra_set_device_property(goal, id, key, json_string_value(v));
	}
}

static void check_new_device(struct change *r, context *c, const char *name, const char *type)
{
	static const char *const types[] = { "shared_disk", "scsi3", "iscsi", "quorum_server" };
	bool known = false;

	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		known |= streq(types[i], type);
	if (!known)
		change_refuse(r, SCHA_ERR_INVAL, "unknown type of quorum device \"%s\"; use one of " TYPES_TEXT, type);
	change_check_name(r, c, "quorum device", name);
	if (devicetable_free_id(c->table) > CMM_DEVICE_ID_MAX)
		change_refuse(r, SCHA_ERR_INVAL, "there are %d quorum devices already", CMM_DEVICE_ID_MAX);
	if (devicetable_has_place(type, r->op->args.props))
		change_check_place(r, c, false);
}

/* A fenced disk keeps its keys when it becomes a quorum device.  An absent node could mistake its key for one that the members have counted. */
static void check_fenced_disk(struct change *r, context *c, const json_t *goal, const char *name)
{
	unsigned disk = disktable_find(c->disks, name);

	if (disk && disktable_quorum_device(goal, name))
		change_need_all_nodes(r, c, "a node can make a disk with reservations a quorum device only");
	else if (disk && disktable_is_fenced(c->disks, c->table, disk))
		change_refuse(r, SCHA_ERR_INVAL, "the name %s is already used by a disk; see cldevice", name);
}

static void put_new_device(struct change *r, context *c, json_t *goal)
{
	const char *name = r->op->args.name, *type = r->op->args.type ? r->op->args.type : "shared_disk";
	uint32_t id = devicetable_free_id(c->table);

	check_new_device(r, c, name, type);
	check_site(r, c, ju_str(r->op->args.props, "site", ""));
	if (r->error[0])
		return;
	infra_set_device(goal, id, DEVICE_NAME, name);
	infra_set_device(goal, id, DEVICE_STATE, "disabled");
	infra_set_device(goal, id, DEVICE_TYPE, type);
	infra_set_device(goal, id, DEVICE_ADDED_BY, r->op->id);
	put_props(r, goal, id);
	FOR_EACH_NODE(node, change_nodes(r, c, 2))
		infra_set_port(goal, id, node);
	votesteps_put_device(goal, id, 0);
	check_fenced_disk(r, c, goal, name);
}

static void enable_device(json_t *goal, uint32_t id)
{
	infra_set_device(goal, id, DEVICE_STATE, "enabled");
	votesteps_put_device(goal, id, device_default(goal, id));
}

/* The device is added as disabled, then prepared (to_prepare() in change.c), then enabled. */
void aim_quorum_add(struct change *r, context *c, json_t *goal)
{
	uint32_t id = infra_find_device(c->table, r->op->args.name);

	if (id && streq(infra_device(c->table, id, DEVICE_ADDED_BY), r->op->id))
		enable_device(goal, id);
	else
		put_new_device(r, c, goal);
}

void aim_quorum_set(struct change *r, context *c, json_t *goal)
{
	uint32_t id = need_device(r, c);
	const char *site = ju_str(r->op->args.props, "site", NULL);

	if (!site || json_object_size(r->op->args.props) > 1)
		change_refuse(r, SCHA_ERR_PROP, "only the property site of a quorum device can be set; for others, remove it and add it again");
	else
		check_site(r, c, site);
	if (!r->error[0])
		infra_set_device(goal, id, DEVICE_SITE, site);
}

static unsigned voting_nodes(const json_t *table)
{
	struct cmm_votes votes;
	unsigned n = 0;

	cmm_votes_read(table, 0, &votes);
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		n += votes.node[id] > 0;
	return n;
}

static bool another_device(const json_t *table, uint32_t but)
{
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		if (id != but && *devicetable_name(table, id) && devicetable_is_enabled(table, id))
			return true;
	return false;
}

/* A device has no vote if only one of its nodes has one. */
static bool has_vote(const json_t *table, uint32_t id)
{
	struct cmm_votes votes;

	cmm_votes_read(table, 0, &votes);
	return votes.device[id].votes > 0;
}

static bool may_go(struct change *r, context *c, uint32_t id)
{
	if (voting_nodes(c->table) == 2 && has_vote(c->table, id) && !another_device(c->table, id) && devicetable_is_enabled(c->table, id) &&
	    !streq(infra_cluster(c->table, CLUSTER_INSTALL_MODE), "enabled"))
		change_refuse(r, SCHA_ERR_STATE, "quorum device %s is the last one of a cluster of two nodes; without it no node could continue "
		       "alone. Add another device first", devicetable_name(c->table, id));
	return !r->error[0];
}

void aim_quorum_remove(struct change *r, context *c, json_t *goal)
{
	uint32_t id = infra_find_device(c->table, r->op->args.name);

	if (!id && r->progress != CHANGE_NEW)
		return;                 /* it is done */
	id = need_device(r, c);
	if (id && may_go(r, c, id))
		infra_remove_device(goal, id);
}

void aim_quorum_disable(struct change *r, context *c, json_t *goal)
{
	uint32_t id = need_device(r, c);

	if (disktable_quorum_device(c->table, r->op->args.name))
		change_refuse(r, SCHA_ERR_STATE, "a node that joins could not write to disk %s while it is a disabled quorum device; use clquorum "
			      "remove, which keeps the disk fenced", r->op->args.name);
	if (!id || !may_go(r, c, id))
		return;
	votesteps_put_device(goal, id, 0);
	infra_set_device(goal, id, DEVICE_STATE, "disabled");
}

void aim_quorum_enable(struct change *r, context *c, json_t *goal)
{
	uint32_t id = need_device(r, c);

	if (id)
		enable_device(goal, id);
}

void aim_quorum_reset(struct change *r, context *c, json_t *goal)
{
	(void)r;
	infra_set_cluster(goal, CLUSTER_FORCED_EPOCH, "");
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		if (*infra_node(c->table, id, NODE_NAME))
			votesteps_put_node(goal, id, cmm_node_default_vote(c->table, id));
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		if (*devicetable_name(c->table, id))
			enable_device(goal, id);
}

void aim_node_maintain(struct change *r, context *c, json_t *goal)
{
	uint32_t id = change_need_node(r, c);

	if (!id)
		return;
	if (nodeset_has(cmm_view(c->cmm), id))
		change_refuse(r, SCHA_ERR_STATE, "node %s is up; shut it down first, then put it into maintenance from another node",
		       infra_node(c->table, id, NODE_NAME));
	votesteps_put_node(goal, id, 0);
	adjust_devices(goal);
}

void aim_node_confirm_off(struct change *r, context *c, json_t *goal)
{
	uint32_t id = change_need_node(r, c);

	(void)goal;
	if (nodeset_has(cmm_view(c->cmm) | cmm_membership(c->cmm)->members, id))
		change_refuse(r, SCHA_ERR_STATE, "node %s is up; switch it off first", infra_node(c->table, id, NODE_NAME));
	else if (nodeset_has(cmm_membership(c->cmm)->lost | ~cmm_clean(c->cmm), id))
		r->confirms = node_bit(id);
}

void aim_node_reset(struct change *r, context *c, json_t *goal)
{
	uint32_t id = change_need_node(r, c);

	if (!id)
		return;
	votesteps_put_node(goal, id, cmm_node_default_vote(c->table, id));
	adjust_devices(goal);
}

/* All members must be present: a node that comes back with the old node list would not know the new one, and corosync could not form a ring. */
void change_need_all_nodes(struct change *r, context *c, const char *what)
{
	nodeset missing = cmm_config_votes(c->cmm)->configured & ~cmm_membership(c->cmm)->ready;

	if (missing)
		change_refuse(r, SCHA_ERR_STATE, "node %s is not a member now: %s while all others are members; start the missing node first, "
			      "or remove it", infra_node(c->table, nodeset_next(missing, 0), NODE_NAME), what);
}

static uint32_t added_before(struct change *r, context *c)
{
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		if (streq(infra_node(c->table, id, NODE_ADDED_BY), r->op->id))
			return id;
	return 0;
}

/* A new node is added without a vote.  It gets its default vote in a step of its own, but not in install mode. */
void aim_node_add(struct change *r, context *c, json_t *goal)
{
	int64_t asked = r->op->args.node_id;
	const struct node_wanted wanted = {
		.name = r->op->args.name, .links = r->op->args.links, .added_by = r->op->id,
		.id = asked < 0 || asked > CMM_NODE_ID_MAX ? CMM_NODE_ID_MAX + 1 : (uint32_t)asked,
	};
	bool installing = streq(infra_cluster(c->table, CLUSTER_INSTALL_MODE), "enabled");
	uint32_t id = added_before(r, c);
	struct err err = { 0 };
	int got;

	if (!id) {
		if (!new_nodes_allow(c->table, wanted.name))
			change_refuse(r, SCHA_ERR_ACCESS, "%s is not in the list of machines that may join; first: scconf -a -T node=%s", wanted.name,
				      wanted.name);
		change_need_all_nodes(r, c, "a node can be added only");
		got = nodetable_add(goal, &wanted, &err);
		if (got < 0)
			change_refuse(r, got == -EEXIST ? SCHA_ERR_NODE : SCHA_ERR_INVAL, "%s", err.text);
		id = (uint32_t)MAX(got, 0);
	}
	if (r->error[0] || installing)
		return;
	votesteps_put_node(goal, id, cmm_node_default_vote(goal, id));
	adjust_devices(goal);
}

void aim_new_nodes(struct change *r, context *c, json_t *goal)
{
	struct err err = { 0 };

	(void)c;
	if (new_nodes_change(goal, r->op->args.name ?: "", r->op->args.enabled, &err) < 0 && r->progress == CHANGE_NEW)
		change_refuse(r, SCHA_ERR_INVAL, "%s", err.text);
}

struct need { const char *name; uint32_t id; struct err err; };

static void look_for_need(const char *table, const json_t *data, void *ctx)
{
	struct need *need = ctx;

	if (!need->err.text[0])
		(void)nodetable_needed(table, data, need->name, need->id, &need->err);
}

static void look_for_database(const char *table, const json_t *data, void *ctx)
{
	struct need *need = ctx;

	if (!need->err.text[0])
		(void)nodetable_has_database(table, data, need->name, need->id, &need->err);
}

/* only_running: for a standby.  Otherwise the node is removed, and its id may be given to a new one. */
static void need_no_bound_group(struct change *r, uint32_t id, bool only_running)
{
	const struct rgm_rg *rg = r->progress == CHANGE_NEW && r->op->ops ? rg_bound_to(r->op->ops->rgm, id, only_running) : NULL;
	_cleanup_free_ char *text = rg ? binding_text(rg) : NULL;

	if (text && only_running)
		change_refuse(r, SCHA_ERR_STATE, BOUND_TO_NODE_TEXT, text, "standby");
	else if (text)
		change_refuse(r, SCHA_ERR_STATE, "%s", text);
}

static void need_no_loss(struct change *r, uint32_t id)
{
	_cleanup_free_ char *why = id && r->progress == CHANGE_NEW && r->op->ops ? rgm_why_primary_stays(r->op->ops->rgm, node_bit(id)) : NULL;

	if (why)
		change_refuse(r, SCHA_ERR_STATE, "%s", why);
}

void aim_node_remove(struct change *r, context *c, json_t *goal)
{
	uint32_t id = change_find_node(c, r->op->args.node);
	struct need need = { .id = id };

	if (!id && r->progress != CHANGE_NEW)
		return;                 /* it is done */
	if (!change_need_node(r, c))
		return;
	need.name = infra_node(c->table, id, NODE_NAME);
	if (nodeset_has(cmm_view(c->cmm) | cmm_membership(c->cmm)->members, id))
		change_refuse(r, SCHA_ERR_STATE, "node %s is up; shut it down first, then remove it from another node", need.name);
	if (nodeset_has(cmm_membership(c->cmm)->lost | cmm_membership(c->cmm)->parked, id))
		change_refuse(r, SCHA_ERR_STATE, "node %s is lost, but it is not certain yet that it is dead; if it is off, use -F", need.name);
	need_no_bound_group(r, id, false);
	if (c->ccr)
		ccr_each(c->ccr, look_for_database, &need);
	look_for_need("infrastructure", c->table, &need);
	if (c->ccr)
		ccr_each(c->ccr, look_for_need, &need);
	if (need.err.text[0])
		change_refuse(r, SCHA_ERR_STATE, "%s", need.err.text);
	infra_remove_node(goal, id);
	adjust_devices(goal);
}

void aim_container_add(struct change *r, context *c, json_t *goal)
{
	const struct rgm *rgm = r->op->ops->rgm;
	struct err err = { 0 };

	if (!nodeset_has(rgm->containers, rgm_node_id(rgm, r->op->args.name)) && nodetable_add_container(goal, r->op->args.name, &err) < 0)
		change_refuse(r, err.code == -ENOENT ? SCHA_ERR_NODE : SCHA_ERR_INVAL, "%s", err.text);
}

void aim_container_remove(struct change *r, context *c, json_t *goal)
{
	const struct rgm *rgm = r->op->ops->rgm;
	struct need need = { .name = r->op->args.name, .id = rgm_node_id(rgm, r->op->args.name) };

	if (!nodeset_has(rgm->containers, need.id)) {
		if (r->progress == CHANGE_NEW)
			change_refuse(r, SCHA_ERR_NODE, "container %s is not in the configuration", need.name);
		return;
	}
	ccr_each(c->ccr, look_for_need, &need);
	for (const struct op *op = r->op->ops->first; op; op = op->next)
		if (op->phase == OP_COMMITTING && op->table)
			look_for_need(op->table, op->data, &need);
	if (need.err.text[0])
		change_refuse(r, SCHA_ERR_STATE, "%s", need.err.text);
	infra_set_container(goal, need.id, 0, "");
}

void aim_installmode(struct change *r, context *c, json_t *goal)
{
	bool enabled = r->op->args.enabled;

	infra_set_cluster(goal, CLUSTER_INSTALL_MODE, enabled ? "enabled" : "disabled");
	if (!enabled)
		aim_quorum_reset(r, c, goal);
}

static void check_takeover(struct change *r, const char *value)
{
	struct cmm_timers timers;
	struct err err = { 0 };
	char *end;
	unsigned long ms = strtoul(value, &end, 10);

	if (*end || value[0] < '0' || value[0] > '9')
		change_refuse(r, SCHA_ERR_INVAL, "takeover_time \"%s\" is not a number of milliseconds", value);
	else if (cmm_timers_derive((uint32_t)MIN(ms, UINT32_MAX), false, &timers, &err) < 0)
		change_refuse(r, SCHA_ERR_INVAL, "%s", err.text);
}

/* Keeps the highest takeover_time ever set: a node that was lost long ago may still have a lease of that length. */
static void put_highest_takeover(context *c, json_t *goal)
{
	const json_t *const tables[] = { c->table, goal };
	uint32_t highest = 0;
	char text[12];

	for (size_t i = 0; i < ARRAY_SIZE(tables); i++) {
		highest = MAX(highest, infra_cluster_number(tables[i], CLUSTER_TAKEOVER_MS));
		highest = MAX(highest, infra_cluster_number(tables[i], CLUSTER_TAKEOVER_HIGHEST_MS));
	}
	(void)snprintf(text, sizeof text, "%u", highest);
	infra_set_cluster(goal, CLUSTER_TAKEOVER_HIGHEST_MS, text);
}

static void check_fencing_policy(struct change *r, const char *value)
{
	struct err err = { 0 };

	if (fence_settings_check_policy(value, &err) < 0)
		change_refuse(r, SCHA_ERR_INVAL, "%s", err.text);
}

static void check_fencing_action(struct change *r, const char *value)
{
	if (!streq(value, "off") && !streq(value, "reboot"))
		change_refuse(r, SCHA_ERR_INVAL, "fencing_action is off or reboot, not \"%s\"", value);
}

static void check_restrict_output(struct change *r, const char *value)
{
	if (!streq(value, "enabled") && !streq(value, "disabled"))
		change_refuse(r, SCHA_ERR_INVAL, "restrict_output is enabled or disabled, not \"%s\"", value);
}

static void check_calm_ring(struct change *r, const char *value)
{
	if (!streq(value, "enabled") && !streq(value, "disabled"))
		change_refuse(r, SCHA_ERR_INVAL, "calm_ring is enabled or disabled, not \"%s\"", value);
}

static void check_acceptance(struct change *r, const char *value)
{
	if (!streq(value, "yes") && !streq(value, "no"))
		change_refuse(r, SCHA_ERR_INVAL, "a risk is accepted by yes, or refused by no, not \"%s\"", value);
}

static void check_machines_pause(struct change *r, const char *value)
{
	if (!streq(value, "auto") && !streq(value, "yes") && !streq(value, "no"))
		change_refuse(r, SCHA_ERR_INVAL, "machines_pause is auto, yes or no, not \"%s\"", value);
}

static void check_global_fencing(struct change *r, const char *value)
{
	static const char *const values[] = { "pathcount", "prefer3", "nofencing", "nofencing-noscrub" };

	if (!IS_ONE_OF(value, values))
		change_refuse(r, SCHA_ERR_INVAL, "global_fencing is pathcount, prefer3, nofencing or nofencing-noscrub, not \"%s\"", value);
}

static void check_cluster_name(struct change *r, const char *value)
{
	if (!devicetable_name_fits(value))
		change_refuse(r, SCHA_ERR_INVAL, "\"%.200s\" is not a valid name for a cluster: %s", value, devicetable_name_cure(value));
}

static void check_number(struct change *r, const char *name, const char *value, unsigned long min, unsigned long max)
{
	char *end;
	unsigned long n = strtoul(value, &end, 10);

	if (*end || value[0] < '0' || value[0] > '9' || n < min || n > max)
		change_refuse(r, SCHA_ERR_INVAL, "%s is a number from %lu to %lu, not \"%s\"", name, min, max, value);
}

static void check_quarantine_deaths(struct change *r, const char *value)
{
	check_number(r, "quarantine_deaths", value, 0, QUARANTINE_DEATHS_MAX);
}

static void check_quarantine_minutes(struct change *r, const char *value)
{
	check_number(r, "quarantine_minutes", value, 1, QUARANTINE_MINUTES_MAX);
}

static void check_startup_delay(struct change *r, const char *value)      { check_number(r, "fencing_startup_delay", value, 0, 86400); }
static void check_max_patience(struct change *r, const char *value)       { check_number(r, "max_patience", value, 0, MAX_PATIENCE_MAX_MS); }
static void check_loghost_timeout(struct change *r, const char *value)    { check_number(r, "loghost_timeout", value, 2, 86400); }
static void check_transition_timeout(struct change *r, const char *value) { check_number(r, "transition_timeout", value, 2, 86400); }
static void check_min_probe_timeout(struct change *r, const char *value)  { check_number(r, "min_probe_timeout", value, 1, 86400); }

/* The last two numbers are free for the addresses (net/private.h). */
static void check_private_net(struct change *r, const char *value)
{
	unsigned a, b;
	int end = 0;

	if (sscanf(value, "%3u.%3u.0.0%n", &a, &b, &end) != 2 || !end || value[end] || a < 1 || a > 223 || a == 127 || b > 255)
		change_refuse(r, SCHA_ERR_INVAL, "private_netaddr is a network such as 172.16.0.0, with 0 in the last two places, not \"%s\"", value);
}

void aim_cluster_set(struct change *r, context *c, json_t *goal)
{
	static const struct { const char *name; enum infra_cluster_field field; void (*check)(struct change *r, const char *value); } props[] = {
		{ "takeover_time",      CLUSTER_TAKEOVER_MS,        check_takeover },
		{ "heartbeat_timeout",  CLUSTER_HEARTBEAT_MS,       NULL },     /* below, with the new takeover_time */
		{ "fencing_policy",     CLUSTER_FENCING_POLICY,     check_fencing_policy },
		{ "fencing_action",     CLUSTER_FENCING_ACTION,     check_fencing_action },
		{ "fencing_startup_delay", CLUSTER_FENCING_STARTUP_DELAY, check_startup_delay },
		{ "global_fencing",     CLUSTER_GLOBAL_FENCING,     check_global_fencing },
		{ "name",               CLUSTER_NAME,               check_cluster_name },
		{ "quarantine_deaths",  CLUSTER_QUARANTINE_DEATHS,  check_quarantine_deaths },
		{ "quarantine_minutes", CLUSTER_QUARANTINE_MINUTES, check_quarantine_minutes },
		{ "loghost_timeout",    CLUSTER_LOGHOST_TIMEOUT,    check_loghost_timeout },
		{ "transition_timeout", CLUSTER_TRANSITION_TIMEOUT, check_transition_timeout },
		{ "min_probe_timeout",  CLUSTER_MIN_PROBE_TIMEOUT,  check_min_probe_timeout },
		{ "private_netaddr",    CLUSTER_PRIVATE_NET,        check_private_net },
		{ "restrict_output",    CLUSTER_RESTRICT_OUTPUT,    check_restrict_output },
		{ "calm_ring",          CLUSTER_CALM_RING,          check_calm_ring },
		{ "max_patience",       CLUSTER_MAX_PATIENCE_MS,    check_max_patience },
		{ "machines_pause",     CLUSTER_MACHINES_PAUSE,     check_machines_pause },
		{ "accept_unencrypted_drbd", CLUSTER_ACCEPTS_CLEAR_DRBD, check_acceptance },
		{ "accept_unfenced_data", CLUSTER_ACCEPTS_UNFENCED, check_acceptance },
	};
	const char *name, *heartbeat = ju_str(r->op->args.props, "heartbeat_timeout", NULL);
	struct err err = { 0 };
	json_t *v;

	json_object_foreach(r->op->args.props, name, v) {
		size_t i = 0;

		while (i < ARRAY_SIZE(props) && !streq(props[i].name, name))
			i++;
		if (i == ARRAY_SIZE(props)) {
			change_refuse(r, SCHA_ERR_PROP, "the cluster has no property %s that can be set", name);
			return;
		}
		if (props[i].check)
			props[i].check(r, json_string_value(v));
		infra_set_cluster(goal, props[i].field, json_string_value(v));
		if (streq(name, "takeover_time"))
			put_highest_takeover(c, goal);
	}
	if (heartbeat && !r->error[0] && heartbeat_check(goal, heartbeat, &err) < 0)
		change_refuse(r, SCHA_ERR_INVAL, "%s", err.text);
	if (!heartbeat)
		heartbeat_follow_takeover(c->table, goal);
	heartbeat_keep_highest(c->table, goal);
	if (strtol(infra_cluster(goal, CLUSTER_TRANSITION_TIMEOUT), NULL, 10) < strtol(infra_cluster(goal, CLUSTER_LOGHOST_TIMEOUT), NULL, 10))
		change_refuse(r, SCHA_ERR_INVAL, "transition_timeout (%s s) must not be shorter than loghost_timeout (%s s)",
			      infra_cluster(goal, CLUSTER_TRANSITION_TIMEOUT), infra_cluster(goal, CLUSTER_LOGHOST_TIMEOUT));
}

#define PRIVATE_NAME "properties.private_hostname"

/* Finds a property of nodes by its name in the commands, and returns its key in the table.  NULL: there is no such property. */
static const char *node_property(const char *name)
{
	static const char *const props[][2] = {
		{ "privatehostname",        PRIVATE_NAME },
		{ "private_hostname",       PRIVATE_NAME },
		{ "reboot_on_path_failure", "properties.reboot_on_path_failure" },
		{ "standby",                "properties.standby" },
		{ "site",                   "properties.site" },
		{ "globalzoneshares",       "properties.globalzoneshares" },
		{ "defaultpsetmin",         "properties.defaultpsetmin" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(props); i++)
		if (streq(props[i][0], name))
			return props[i][1];
	return NULL;
}

/* A name that every node can resolve, and that means one node only. */
static void check_private_name(struct change *r, context *c, uint32_t node, const char *name)
{
	size_t len = strlen(name);
	bool valid = len <= 63 && strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-") == len && name[0] != '-' &&
		     name[strspn(name, "0123456789")] != '\0' && !strieq(name, "localhost");

	if (!valid)
		change_refuse(r, SCHA_ERR_INVAL, "\"%s\" is not a valid private host name: use letters, digits and -, at most 63, and not only "
			      "digits", name);
	for (uint32_t id = infra_next_node(c->table, 0); id; id = infra_next_node(c->table, id))
		if (id != node && (strieq(infra_node(c->table, id, NODE_PRIVATE_NAME), name) || strieq(infra_node(c->table, id, NODE_NAME), name)))
			change_refuse(r, SCHA_ERR_INVAL, "the name %s belongs to node %s already", name, infra_node(c->table, id, NODE_NAME));
}

void aim_node_set(struct change *r, context *c, json_t *goal)
{
	uint32_t id = change_need_node(r, c);
	const char *name;
	json_t *v;

	json_object_foreach(r->op->args.props, name, v) {
		bool fence = strncmp(name, "fence.", 6) == 0;
		_cleanup_free_ char *dflt = xasprintf("clusternode%u-priv", id);
		const char *property = node_property(name), *value = json_string_value(v);
		struct err err = { 0 };

		if (fence && fence_settings_check_key(name, value, &err) < 0)
			change_refuse(r, SCHA_ERR_PROP, "%s", err.text);
		if (!fence && !property) {
			change_refuse(r, SCHA_ERR_PROP, "nodes have no property %s that can be set", name);
			return;
		}
		if (!fence && streq(property, PRIVATE_NAME) && *value)
			check_private_name(r, c, id, value);
		if (streq(name, "standby") && streq(value, "yes"))
			need_no_bound_group(r, id, true);
		if (streq(name, "standby") && *value)
			need_no_loss(r, id);
		if (streq(name, "site"))
			check_site(r, c, value);
		if ((streq(name, "globalzoneshares") || streq(name, "defaultpsetmin")) && *value)
			check_number(r, name, value, 1, PROJECT_SHARES_MAX);
		infra_set_node_at(goal, id, fence ? name : property, !*value && !fence && streq(property, PRIVATE_NAME) ? dflt : value);
		if (streq(name, "standby"))
			infra_set_node(goal, id, NODE_STANDBY_BY, "");
		if (streq(name, "site") && !r->error[0] && site_check_nodes(r->op->ops->rgm, goal, &err) < 0)
			change_refuse(r, SCHA_ERR_STATE, "%s", err.text);
	}
}

/* The standby of an administrator is neither replaced nor ended, even if it began during the roll. */
void aim_roll_standby(struct change *r, context *c, json_t *goal)
{
	uint32_t id = change_need_node(r, c);
	bool enabled = r->op->args.enabled;

	if (!id || (*infra_node(goal, id, NODE_STANDBY) && !*infra_node(goal, id, NODE_STANDBY_BY)))
		return;
	infra_set_node(goal, id, NODE_STANDBY, !enabled ? "" : r->op->args.strict ? "strict" : "yes");
	infra_set_node(goal, id, NODE_STANDBY_BY, enabled ? STANDBY_BY_ROLL : "");
}

static void put_limit(struct change *r, context *c, json_t *goal,
		      int (*put)(json_t *table, uint32_t node, const struct limit_wanted *wanted, struct err *err))
{
	const struct limit_wanted wanted = {
		.name = r->op->args.limit, .soft = r->op->args.soft, .hard = r->op->args.hard,
	};
	uint32_t id = change_need_node(r, c);
	struct err err = { 0 };

	if (id && put(goal, id, &wanted, &err) < 0)
		change_refuse(r, SCHA_ERR_INVAL, "%s", err.text);
}

void aim_limit_create(struct change *r, context *c, json_t *goal) { put_limit(r, c, goal, limittable_create); }
void aim_limit_set(struct change *r, context *c, json_t *goal)    { put_limit(r, c, goal, limittable_set); }

void aim_limit_delete(struct change *r, context *c, json_t *goal)
{
	uint32_t id = change_need_node(r, c);
	struct err err = { 0 };

	if (id && limittable_delete(goal, id, r->op->args.limit, &err) < 0 && r->progress == CHANGE_NEW)
		change_refuse(r, SCHA_ERR_INVAL, "%s", err.text);
}
