/*   devd ──> worked("watch") ──> mine ──> disk.report ──> report[node] on all members
 *     ^                            │
 *     └──────── the next "watch" ──┘
 *
 * A "watch" is a request to devd that is answered when the disks have changed since the last answer.  The first one is answered at once. */
#include "core/dev/inventory.h"

#include <errno.h>
#include <stdio.h>

#include "base/infrastructure.h"
#include "base/json.h"
#include "core/ccr/ccr.h"
#include "core/cmm/cmm.h"
#include "core/dev/discovery.h"
#include "core/dev/disktable.h"
#include "core/dev/message.h"
#include "core/dev/unclaimed.h"

#define RETRY_MS     1000u              /* after devd has failed */
#define LOST_WAIT_MS 15000u             /* devd reads each disk every 10 s, and waits 3 s for an answer */

struct inventory {
	const struct reported_disk_list *disks[NODE_ID_MAX + 1];        /* read from report */
	json_t *report[NODE_ID_MAX + 1];        /* the same on all members; the fields below differ from node to node */
	json_t *mine;                           /* the newest from devd; NULL: none yet */
	bool    watching, saying;               /* saying: a report was sent, but is not delivered yet */
	uint64_t retry_ms;
	uint64_t losses, gains;
	uint64_t lost_ms;                       /* since when this node has lost its disks; 0: it has not */
	bool     had_disks;                     /* a path has worked since the node booted */
	struct discovery discovery;
};

const struct reported_disk_list *inventory_report(const struct inventory *inventory, uint32_t node) { return inventory->disks[node]; }

const struct reported_disk *inventory_find(const struct inventory *inventory, uint32_t node, const char *path)
{
	return *path && inventory->disks[node] ? FIND(*inventory->disks[node], path, path) : NULL;
}

uint64_t inventory_losses(const struct inventory *inventory) { return inventory->losses; }
uint64_t inventory_gains(const struct inventory *inventory)  { return inventory->gains; }

static size_t count_working(const struct inventory *inventory, uint32_t node)
{
	size_t n = 0;

	if (inventory->disks[node])
		FOR_ALL(disk, *inventory->disks[node])
			n += !*disk->fault;
	return n;
}

static void set_report(struct inventory *inventory, uint32_t node, const json_t *report)
{
	json_decref(inventory->report[node]);
	shape_free(inventory->disks[node]);
	inventory->report[node] = report ? json_deep_copy(report) : NULL;
	inventory->disks[node] = report ? reported_disk_list_read(inventory->report[node]) : NULL;
}

/* ---- events ---- */

static void on_message(void *core, const struct core_context *c, const struct message *message, struct core_update *u)
{
	struct inventory *inventory = core;
	size_t before;

	(void)u;
	if (message->kind != &inventory_messages[DISK_REPORT])
		return;
	before = count_working(inventory, message->from);
	set_report(inventory, message->from, ((const struct disk_report *)message_body(message))->disks);
	inventory->losses += count_working(inventory, message->from) < before;
	inventory->gains += count_working(inventory, message->from) > before;
	inventory->saying &= message->from != c->self;
	discovery_touch(&inventory->discovery, c->now_ms);
}

static void on_members(void *core, const struct core_context *c, const struct cmm_membership *members, struct core_update *u)
{
	struct inventory *inventory = core;

	(void)u;
	for (uint32_t node = 1; node <= NODE_ID_MAX; node++)
		if (!nodeset_has(members->members, node))
			set_report(inventory, node, NULL);
	discovery_touch(&inventory->discovery, c->now_ms);
}

static void on_tables(void *core, const struct core_context *c, const struct core_change *change, struct core_update *u)
{
	struct inventory *inventory = core;

	(void)u;
	if (json_object_get(change->tables, "infrastructure") || json_object_get(change->tables, DISKTABLE) ||
	    json_object_get(change->tables, UNCLAIMED_TABLE))
		discovery_touch(&inventory->discovery, c->now_ms);
}

static void on_preside(void *core, const struct core_context *c, bool president, struct core_update *u)
{
	struct inventory *inventory = core;

	discovery_preside(&inventory->discovery, inventory, c, president, u);
}

static void on_committed(void *core, const struct core_context *c, const struct core_commit *commit)
{
	struct inventory *inventory = core;

	discovery_committed(&inventory->discovery, c, commit);
}

static void on_worked(void *core, const struct core_context *c, const struct core_worked *worked, struct core_update *u)
{
	struct inventory *inventory = core;

	(void)u;
	inventory->watching = false;
	if (worked->error || !worked->disks) {
		inventory->retry_ms = c->now_ms + RETRY_MS;
		return;
	}
	json_decref(inventory->mine);
	inventory->mine = json_deep_copy(worked->disks);
}

static void send_report(struct inventory *inventory, struct core_update *u)
{
	inventory->saying = true;
	core_send(u, &inventory_messages[DISK_REPORT], &(struct disk_report) { .disks = inventory->mine });
}

void inventory_scanned(struct inventory *inventory, const json_t *report, struct core_update *u)
{
	json_decref(inventory->mine);
	inventory->mine = json_deep_copy(report);
	send_report(inventory, u);
}

/* ---- reboot_on_path_failure ---- */

static bool reboots(const struct core_context *c, uint32_t node)
{
	return streq(infra_node_property(ccr_table(c->ccr, "infrastructure"), node, "reboot_on_path_failure", "disabled"), "enabled");
}

/* Does the node read from this disk without an error? */
static bool path_works(const struct inventory *inventory, const json_t *table, unsigned id, uint32_t node, const char *name)
{
	const struct reported_disk *disk = inventory_find(inventory, node, disktable_path(table, id, name));

	return disk && !*disk->fault;
}

enum disks { DISKS_NONE, DISKS_WORK, DISKS_LOST };

/* The monitored paths of a node to shared disks.  LOST: none of them works, and another member can read one of these disks. */
static enum disks look_at_disks(const struct inventory *inventory, const struct core_context *c, uint32_t node)
{
	const json_t *table = ccr_table(c->ccr, DISKTABLE), *infrastructure = ccr_table(c->ccr, "infrastructure");
	const char *name = infra_node(infrastructure, node, NODE_NAME);
	enum disks disks = DISKS_NONE;

	for (unsigned id = disktable_next(table, 0); id; id = disktable_next(table, id)) {
		nodeset others = disktable_nodes(table, infrastructure, id) & ~node_bit(node);

		if (!*disktable_path(table, id, name) || !others || !disktable_is_monitored(table, id, name))
			continue;
		if (path_works(inventory, table, id, node, name))
			return DISKS_WORK;
		FOR_EACH_NODE(other, others & cmm_membership(c->cmm)->ready)
			if (path_works(inventory, table, id, other, infra_node(infrastructure, other, NODE_NAME)))
				disks = DISKS_LOST;
	}
	return disks;
}

/* Nodes reboot one after the other, so that the rest keeps its quorum. */
static bool is_its_turn(const struct inventory *inventory, const struct core_context *c)
{
	FOR_EACH_NODE(node, cmm_membership(c->cmm)->ready & (node_bit(c->self) - 1))
		if (reboots(c, node) && look_at_disks(inventory, c, node) == DISKS_LOST)
			return false;
	return cmm_can_spare(c->cmm, c->self);
}

/* If the storage itself has failed, the other nodes notice that a little later.  So this node waits until each of them must have read its disks
 * again.  A node that has not seen its disks since it booted does not reboot again, because that did not help. */
static void look_after_paths(struct inventory *inventory, const struct core_context *c, struct core_update *u)
{
	enum disks disks = cmm_in_force(c->cmm) && reboots(c, c->self) ? look_at_disks(inventory, c, c->self) : DISKS_NONE;

	inventory->had_disks |= disks == DISKS_WORK;
	if (disks != DISKS_LOST || !inventory->had_disks) {
		inventory->lost_ms = 0;
		return;
	}
	if (!inventory->lost_ms)
		inventory->lost_ms = c->now_ms;
	if (c->now_ms < inventory->lost_ms + LOST_WAIT_MS)
		core_wake(u, inventory->lost_ms + LOST_WAIT_MS);
	else if (is_its_turn(inventory, c))
		(void)snprintf(u->panic, sizeof u->panic, "All monitored disk paths of this node have failed, and another node can use the disks; "
			       "rebooting, because reboot_on_path_failure is enabled.");
}

static void on_work(void *core, const struct core_context *c, struct core_update *u)
{
	struct inventory *inventory = core;

	if (!inventory->watching && c->now_ms < inventory->retry_ms) {
		core_wake(u, inventory->retry_ms);
	} else if (!inventory->watching) {
		inventory->watching = true;
		core_push(&u->device, device_work_json(&(struct device_work) { .core = inventory_core.name, .op = "watch" }));
	}
	if (inventory->mine && !inventory->saying && cmm_in_force(c->cmm) && !json_equal(inventory->mine, inventory->report[c->self]))
		send_report(inventory, u);
	look_after_paths(inventory, c, u);
}

/* ---- the whole state ---- */

static json_t *snapshot(const void *core)
{
	const struct inventory *inventory = core;
	json_t *reports = json_object();

	for (uint32_t node = 1; node <= NODE_ID_MAX; node++)
		if (inventory->report[node]) {
			_cleanup_free_ char *key = xasprintf("%u", node);

			json_object_set(reports, key, inventory->report[node]);
		}
	return reports;
}

static int restore(void *core, const struct core_context *c, const json_t *snapshot, struct core_update *u, struct err *err)
{
	struct inventory *inventory = core;

	(void)c;
	(void)u;
	if (snapshot && !json_is_object(snapshot))
		return err_set(err, -EBADMSG, "it is not an object");
	for (uint32_t node = 1; node <= NODE_ID_MAX; node++) {
		_cleanup_free_ char *key = xasprintf("%u", node);

		set_report(inventory, node, ju_arr(snapshot, key));
	}
	inventory->saying = false;
	return 0;
}

static uint64_t digest(const void *core)
{
	const struct inventory *inventory = core;
	uint64_t hash = HASH_START;

	for (uint32_t node = 1; node <= NODE_ID_MAX; node++)
		if (inventory->disks[node])
			FOR_ALL(disk, *inventory->disks[node])
				hash = hash_text(hash_text(hash * 31 + node, disk->path), disk->id);
	return hash;
}

const struct core_ops inventory_core = {
	.name = "inventory", .tag = "Cluster.devices", .messages = inventory_messages, .message = on_message, .members = on_members,
	.tables = on_tables, .preside = on_preside, .committed = on_committed,
	.worked = on_worked, .work = on_work, .snapshot = snapshot, .restore = restore, .digest = digest,
};

struct inventory *inventory_new(void) { return xcalloc(1, sizeof(struct inventory)); }

struct inventory *inventory_free(struct inventory *inventory)
{
	for (uint32_t node = 1; inventory && node <= NODE_ID_MAX; node++)
		set_report(inventory, node, NULL);
	if (inventory)
		json_decref(inventory->mine);
	free(inventory);
	return NULL;
}
