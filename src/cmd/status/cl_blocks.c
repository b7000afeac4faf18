#include "cmd/status/cl_blocks.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/infrastructure.h"
#include "base/json.h"
#include "base/serving.h"
#include "cmd/common/cl_print.h"
#include "cmd/disks/device_groups.h"
#include "cmd/disks/disks.h"
#include "cmd/common/print.h"
#include "cmd/nodes/quorum_type.h"
#include "core/cmm/timers.h"

#define NODES_MAX "64"          /* ids are 1 to 64 */

#define TABLE(name, ...) \
	static const struct cl_column name##_columns[] = { __VA_ARGS__ }; \
	struct cl_table name = { .columns = name##_columns, .n = ARRAY_SIZE(name##_columns) }

/* ---- status: nodes and paths ---- */

void block_node_status(const struct node_status_list *nodes, bool verbose)
{
	TABLE(table, { "Node Name", 48 }, { "Status", 0 });

	cl_title("Cluster Nodes");
	cl_subtitle("Node Status");
	FOR_ALL(node, *nodes) {
		cl_cell(&table, node->name);
		cl_cell(&table, node_status(node));
		if (verbose) {
			_cleanup_free_ char *story = node_story(node), *text = xasprintf("  %s", story);

			cl_cell(&table, text);
			cl_cell(&table, "");
		}
	}
	cl_table_print(&table);
}

void block_ipmp_status(const struct view *view, const struct node_status_list *nodes)
{
	TABLE(table, { "Node Name", 20 }, { "Group Name", 14 }, { "Status", 10 }, { "Adapter", 11 }, { "Status", 0 });

	cl_subtitle("Node IPMP Group Status");
	FOR_ALL(a, view->status->ipmp) {
		const char *cells[] = { a->node, a->group, a->status, a->adapter, a->adapter_status };

		for (size_t k = 0; node_find(nodes, a->node) && k < ARRAY_SIZE(cells); k++)
			cl_cell(&table, cells[k]);
	}
	cl_table_print(&table);
}

static bool is_of(const struct strlist *nodes, const char *end)
{
	_cleanup_free_ char *node = xstrndup(end, strcspn(end, ":"));

	return !nodes->n || strlist_has(nodes, node);
}

void block_path_status(const struct view *view, const struct strlist *nodes)
{
	TABLE(table, { "Endpoint1", 24 }, { "Endpoint2", 24 }, { "Status", 0 });

	cl_title("Cluster Transport Paths");
	FOR_ALL(path, view->status->paths) {
		if (!is_of(nodes, path->a) && !is_of(nodes, path->b))
			continue;
		cl_cell(&table, path->a);
		cl_cell(&table, path->b);
		cl_cell(&table, streq(path->status, "Path online") ? path->status : text_after(path->status, "Path ") ?: path->status);
	}
	cl_table_print(&table);
}

void block_cables(const struct view *view, const struct strlist *nodes)
{
	cl_title("Transport Cables");
	for (unsigned id = infra_next_node(view->table, 0); id; id = infra_next_node(view->table, id))
		for (size_t link = 0; link < LINKS_MAX; link++) {
			const char *adapter = infra_link(view->table, id, link, LINK_ADAPTER);
			_cleanup_free_ char *end = xasprintf("%s:%s", infra_node(view->table, id, NODE_NAME), adapter);
			_cleanup_free_ char *box = xasprintf("switch%zu", link + 1), *cable = xasprintf("%s,%s", end, box);
			_cleanup_free_ char *state = word_capitalised(infra_link(view->table, id, link, LINK_STATE));

			if (!*adapter || !is_of(nodes, end))
				continue;
			cl_object(0, "Transport Cable", cable);
			cl_row(2, "Cable Endpoint1", end);
			cl_row(2, "Cable Endpoint2", box);
			cl_row(2, "Cable State", state);
			if (infra_link_is_public(view->table, link))
				cl_row(2, "Cable Network", "Public");
			(void)printf("\n");
		}
}

/* ---- status: quorum ---- */

static void quorum_summary(const struct quorum_status *quorum)
{
	TABLE(table, { "Needed", 9 }, { "Present", 10 }, { "Possible", 0 });

	table.indent = 12;
	cl_subtitle("Quorum Votes Summary");
	cl_cell_int(&table, quorum->needed);
	cl_cell_int(&table, quorum->present);
	cl_cell_int(&table, quorum->possible);
	cl_table_print(&table);
}

static void add_votes(struct cl_table *table, const char *name, int64_t present, int64_t possible, const char *status)
{
	cl_cell(table, name);
	cl_cell_int(table, present);
	cl_cell_int(table, possible);
	cl_cell(table, status);
}

static void quorum_by_node(const struct node_status_list *nodes)
{
	TABLE(table, { "Node Name", 17 }, { "Present", 14 }, { "Possible", 15 }, { "Status", 0 });

	cl_subtitle("Quorum Votes by Node");
	FOR_ALL(node, *nodes)
		add_votes(&table, node->name, node->votes_present, node->votes, node_status(node));
	cl_table_print(&table);
}

static void quorum_by_device(const struct device_status_list *devices, bool verbose)
{
	TABLE(table, { "Device Name", 17 }, { "Present", 14 }, { "Possible", 15 }, { "Status", 0 });

	cl_subtitle("Quorum Votes by Device");
	FOR_ALL(device, *devices)
		add_votes(&table, device->name, device->votes_present, device->votes, device->status);
	cl_table_print(&table);
	for (size_t i = 0; verbose && i < devices->n; i++) {
		_cleanup_free_ char *story = device_story(devices->v[i]);

		(void)printf("%s: %s\n%s", devices->v[i]->name, story, i + 1 < devices->n ? "" : "\n");
	}
}

void block_quorum_status(const struct view *view, const struct node_status_list *nodes, const struct device_status_list *devices, bool verbose)
{
	cl_title("Cluster Quorum");
	quorum_summary(&view->status->quorum);
	if (nodes)
		quorum_by_node(nodes);
	if (devices)
		quorum_by_device(devices, verbose);
}

/* ---- device groups ---- */

void block_devicegroups(const struct group_status_list *groups, bool verbose)
{
	cl_title("Device Groups");
	FOR_ALL(group, *groups) {
		_cleanup_free_ char *devices = xstrdup(device_group_property(group, "Devices"));

		for (char *comma = devices; (comma = strchr(comma, ',')); )
			*comma = ' ';
		cl_object(0, "Device Group Name", group->name);
		cl_row(2, "Type", device_group_property(group, "Kind"));
		cl_row(2, "failback", streq(device_group_property(group, "Failback"), "TRUE") ? "true" : "false");
		cl_row(2, "Node List", device_group_property(group, "Nodelist"));
		cl_row(2, "preferenced", device_group_is_preferenced(group) ? "true" : "false");
		cl_row(2, "numsecondaries", device_group_property(group, "Numsecondaries"));
		cl_row(2, "device names", *devices ? devices : group->name);
		if (verbose)
			cl_row(2, "Status", group->why);
		(void)printf("\n");
	}
}

/* The last table is for disks that several nodes use at a time, as parallel databases do; there are none. */
void block_devicegroup_status(const struct view *view, const struct group_status_list *all, bool verbose)
{
	TABLE(groups, { "Device Group Name", 22 }, { "Primary", 12 }, { "Secondary", 14 }, { "Status", 0 });
	TABLE(spares, { "Device Group Name", 20 }, { "Spare Nodes", 14 }, { "Inactive Nodes", 17 }, { "In Transition Nodes", 0 });
	TABLE(owners, { "Device Group Name", 28 }, { "Node Name", 20 }, { "Status", 0 });

	FOR_ALL(group, *all) {
		struct device_group_roles roles = device_group_roles(view, group);

		cl_cell(&groups, group->name);
		cl_cell(&groups, roles.primary);
		cl_cell(&groups, roles.secondary);
		cl_cell(&groups, roles.status);
		cl_cell(&spares, group->name);
		cl_cell(&spares, roles.spare);
		cl_cell(&spares, roles.inactive);
		cl_cell(&spares, roles.moving);
		device_group_roles_done(&roles);
	}
	cl_title("Cluster Device Groups");
	cl_subtitle("Device Group Status");
	cl_table_print(&groups);
	cl_subtitle("Spare, Inactive, and In Transition Nodes");
	cl_table_print(&spares);
	cl_subtitle("Multi-owner Device Group Status");
	cl_table_print(&owners);
	for (size_t i = 0; verbose && i < all->n; i++)
		if (*all->v[i]->why)
			(void)printf("%s: %s\n%s", all->v[i]->name, all->v[i]->why, i + 1 < all->n ? "" : "\n");
}

/* ---- status: groups and resources ---- */

/* "PENDING_ONLINE" -> "Pending online"; caller frees. */
static char *state_words(const char *state)
{
	char *s = word_capitalised(state);

	for (char *p = s; *p; p++)
		*p = *p == '_' ? ' ' : *p;
	return s;
}

void block_group_status(const struct group_status_list *groups)
{
	TABLE(table, { "Group Name", 17 }, { "Node Name", 16 }, { "Suspended", 15 }, { "Status", 0 });

	cl_title("Cluster Resource Groups");
	for (size_t i = 0; i < groups->n; i++) {
		const struct group_status *group = groups->v[i];

		FOR_ALL(on, group->nodes) {
			_cleanup_free_ char *state = state_words(group_state_keyword(on));

			cl_cell(&table, on == group->nodes.v[0] ? group->name : "");
			cl_cell(&table, on->node);
			cl_cell(&table, group->suspended ? "Yes" : "No");
			cl_cell(&table, state);
		}
		if (i + 1 < groups->n)
			cl_gap(&table);
	}
	cl_table_print(&table);
}

static void add_resource(struct cl_table *table, const struct resource_status *rs)
{
	FOR_ALL(on, rs->nodes) {
		_cleanup_free_ char *state = word_capitalised(on->state);       /* one word: scripts split the line at blanks */
		_cleanup_free_ char *keyword = streq(on->status, "OK") ? xstrdup("Online") : word_capitalised(on->status);
		_cleanup_free_ char *text = xasprintf("%s%s%s", keyword, *on->message ? " - " : "", on->message);

		cl_cell(table, on == rs->nodes.v[0] ? rs->name : "");
		cl_cell(table, on->node);
		cl_cell(table, state);
		cl_cell(table, text);
	}
}

void block_resource_status(const struct resource_status_list *resources)
{
	TABLE(table, { "Resource Name", 20 }, { "Node Name", 15 }, { "State", 13 }, { "Status Message", 0 });

	cl_title("Cluster Resources");
	FOR_ALL(rs, *resources) {
		if (table.cells.n)
			cl_gap(&table);
		add_resource(&table, rs);
	}
	cl_table_print(&table);
}

/* ---- status: disks ---- */

/* Caller frees. */
static char *disk_story(const struct disk_status *disk)
{
	_cleanup_free_ char *keys = strlist_join(&disk->keys, " ");
	struct buf b = { 0 };

	buf_printf(&b, "%s, %s, fencing: %s; keys: %s%s%s", disk->type, *disk->identity ? disk->identity : disk->path,
		   disk->fencing, *keys ? keys : "none", *disk->message ? "; " : "", disk->message);
	FOR_ALL(path, disk->paths)
		if (*path->fault)
			buf_printf(&b, "; %s: %s", path->node, path->fault);
	return buf_take(&b);
}

void block_disk_status(const struct disk_status_list *disks, const struct strlist *states, bool verbose)
{
	TABLE(table, { "Device Instance", 28 }, { "Node", 20 }, { "Status", 0 });

	cl_title("Cluster DID Devices");
	FOR_ALL(disk, *disks) {
		const char *name = disk->name;

		FOR_ALL(path, disk->paths) {
			if (states->n && !strlist_has(states, path->status))
				continue;
			cl_cell(&table, name);
			cl_cell(&table, path->node);
			cl_cell(&table, path->status);
			name = "";
		}
	}
	cl_table_print(&table);
	for (size_t i = 0; verbose && i < disks->n; i++) {
		_cleanup_free_ char *story = disk_story(disks->v[i]);

		(void)printf("%s: %s\n%s", disks->v[i]->name, story, i + 1 < disks->n ? "" : "\n");
	}
}

/* ---- show: the cluster ---- */

static char *number_text(uint32_t value)
{
	return xasprintf("%" PRIu32, value);
}

/* The value in the table, else derived from takeover_time: a node is lost after token and consensus. */
static char *heartbeat(const struct view *view, const char *name)
{
	_cleanup_free_ char *property = xasprintf("transport_%s", name);
	const char *set = infra_cluster_property(view->table, property, "");
	struct cmm_timers t;

	if (*set)
		return xstrdup(set);
	if (cmm_timers_derive((uint32_t)view->status->takeover_time_ms, view->status->device_race, &t, NULL) < 0)
		return xstrdup("<NULL>");
	return number_text(streq(name, "heartbeat_quantum") ? t.beat_ms : t.token_ms + t.consensus_ms);
}

static const struct property_row { const char *label, *key, *dflt; } net_rows[] = {
	{ "private_netaddr",  "private_net_number",  "172.16.0.0" },
	{ "private_netmask",  "cluster_netmask",     "255.255.0.0" },
	{ "max_nodes",        "private_maxnodes",    NODES_MAX },
	{ "max_privatenets",  "private_maxprivnets", "8" },          /* number of links that the transport supports */
}, own_rows[] = {
	{ "global_fencing",   "global_fencing", "<NULL>" },
	{ "fencing_policy",   "fencing_policy", "<NULL>" },
	{ "takeover_time",    "takeover_time", "<NULL>" },
	{ "fencing_action",   "fencing_action", NULL },
	{ "fencing_startup_delay", "fencing_startup_delay", NULL },
	{ "restrict_output",  "restrict_output", NULL },
	{ "calm_ring",        "calm_ring", NULL },
	{ "max_patience",     "max_patience", NULL },
	{ "machines_pause",   "machines_pause", NULL },
	{ "accept_unfenced_data", "accept_unfenced_data", NULL },
	{ "accept_unencrypted_drbd", "accept_unencrypted_drbd", NULL },
};

static void print_property_rows(const struct view *view, const struct property_row *rows, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (infra_cluster_property(view->table, rows[i].key, rows[i].dflt))     /* no default: only shown if it is set */
			cl_row(2, rows[i].label, infra_cluster_property(view->table, rows[i].key, rows[i].dflt));
}

void block_cluster(const struct view *view)
{
	_cleanup_free_ char *timeout = heartbeat(view, "heartbeat_timeout"), *quantum = heartbeat(view, "heartbeat_quantum");
	_cleanup_free_ char *nodes = NAMES_JOINED(view->status->nodes, ", ");

	cl_title("Cluster");
	cl_object(0, "Cluster Name", infra_cluster(view->table, CLUSTER_NAME));
	cl_row(2, "clusterid", or_null(infra_cluster(view->table, CLUSTER_ID)));
	cl_row(2, "installmode", infra_cluster(view->table, CLUSTER_INSTALL_MODE));
	cl_row(2, "heartbeat_timeout", timeout);
	cl_row(2, "heartbeat_quantum", quantum);
	print_property_rows(view, net_rows, ARRAY_SIZE(net_rows));
	print_property_rows(view, own_rows, ARRAY_SIZE(own_rows));
	cl_row(2, "Node List", nodes);
	(void)printf("\n");
}

void block_netprops(const struct view *view)
{
	cl_title("Private Network");
	cl_object(0, net_rows[0].label, infra_cluster_property(view->table, net_rows[0].key, net_rows[0].dflt));
	print_property_rows(view, net_rows + 1, ARRAY_SIZE(net_rows) - 1);
	(void)printf("\n");
}

/* ---- show: nodes ---- */

static const struct property_row node_rows[] = {
	{ "privatehostname",        "private_hostname",       "<NULL>" },
	{ "reboot_on_path_failure", "reboot_on_path_failure", "disabled" },
	{ "globalzoneshares",       "globalzoneshares",       "1" },
	{ "defaultpsetmin",         "defaultpsetmin",         "1" },
	{ "quorum_vote",            "quorum_vote",            "1" },
	{ "quorum_defaultvote",     "quorum_defaultvote",     "1" },
	{ "quorum_resv_key",        "quorum_resv_key",        "<NULL>" },
};

static void print_adapter_properties(const struct view *view, unsigned id, unsigned a)
{
	_cleanup_free_ char *part = xasprintf("adapters.%u.properties", a);
	json_t *properties = infra_below_node(view->table, id, part), *value;
	const char *name;
	void *tmp;

	json_object_del(properties, "transport_type");
	json_object_foreach_safe(properties, tmp, name, value) {
		_cleanup_free_ char *label = xasprintf("Adapter Property(%s)", name);

		cl_row(4, label, json_string_value(value));
	}
	json_decref(properties);
}

static void print_adapter(const struct view *view, unsigned id, unsigned a)
{
	_cleanup_free_ char *state = word_capitalised(infra_link(view->table, id, a - 1, LINK_STATE));
	struct buf ports = { 0 };
	const char *port;

	cl_object(2, "Transport Adapter", infra_link(view->table, id, a - 1, LINK_ADAPTER));
	cl_row(4, "Adapter State", state);
	cl_row(4, "Adapter Transport Type", infra_link(view->table, id, a - 1, LINK_TRANSPORT));
	print_adapter_properties(view, id, a);
	for (unsigned p = 1; *(port = infra_adapter_port(view->table, id, a - 1, p, "name", "")); p++)
		buf_printf(&ports, "%s%s", p > 1 ? " " : "", port);
	cl_row(4, "Adapter Port Names", ports.s ? ports.s : "<NULL>");
	for (unsigned p = 1; *(port = infra_adapter_port(view->table, id, a - 1, p, "name", "")); p++) {
		_cleanup_free_ char *label = xasprintf("Adapter Port State(%s)", port);
		_cleanup_free_ char *port_state = word_capitalised(infra_adapter_port(view->table, id, a - 1, p, "state", "enabled"));

		cl_row(4, label, port_state);
	}
	buf_done(&ports);
	(void)printf("\n");
}

static void print_limits(const struct view *view, const char *node, unsigned id)
{
	json_t *limits = infra_below_node(view->table, id, "loadlimits"), *v;
	_cleanup_free_ char *last = xstrdup("");
	const char *key;

	if (json_object_size(limits))
		(void)printf("  --- Load Limits for %s ---\n\n", node);
	json_object_foreach(limits, key, v) {           /* sorted by name */
		char *name = xstrndup(key, strcspn(key, "."));

		if (!streq(name, last)) {
			cl_object(2, "Load Limit", name);
			cl_row(4, "Soft Limit", ju_strf(limits, "0", "%s.soft", name));
			cl_row(4, "Hard Limit", ju_strf(limits, "<NULL>", "%s.hard", name));
			(void)printf("\n");
		}
		free(last);
		last = name;
	}
	json_decref(limits);
}

static void print_fencing(const struct view *view, const char *node, unsigned id)
{
	json_t *settings = infra_below_node(view->table, id, "fence"), *v;
	const char *key;

	if (json_object_size(settings))
		(void)printf("  --- Fencing of %s ---\n\n", node);
	json_object_foreach(settings, key, v) {
		_cleanup_free_ char *label = xasprintf("fence.%s", key);

		cl_row(2, label, json_string_value(v));
	}
	if (json_object_size(settings))
		(void)printf("\n");
	json_decref(settings);
}

static void print_node(const struct view *view, const struct node_status *node, bool verbose)
{
	const char *name = node->name;
	unsigned id = (unsigned)node->id;
	_cleanup_free_ char *id_text = number_text(id);
	struct buf adapters = { 0 };

	for (unsigned a = 1; a <= LINKS_MAX; a++)
		if (*infra_link(view->table, id, a - 1, LINK_ADAPTER))
			buf_printf(&adapters, "%s%s", adapters.len ? ", " : "", infra_link(view->table, id, a - 1, LINK_ADAPTER));
	cl_object(0, "Node Name", name);
	cl_row(2, "Node ID", id_text);
	cl_row(2, "Enabled", streq(infra_node(view->table, id, NODE_STATE), "enabled") ? "yes" : "no");
	for (size_t i = 0; i < ARRAY_SIZE(node_rows); i++)
		cl_row(2, node_rows[i].label, infra_node_property(view->table, id, node_rows[i].key, node_rows[i].dflt));
	if (node->has.site)
		cl_row(2, "site", node->site);
	cl_row(2, "Transport Adapter List", adapters.s ? adapters.s : "<NULL>");
	if (verbose) {
		_cleanup_free_ char *story = node_story(node);

		cl_row(2, "Status", story);
	}
	(void)printf("\n");
	if (adapters.len)
		(void)printf("  --- Transport Adapters for %s ---\n\n", name);
	for (unsigned k = 1; k <= LINKS_MAX; k++)
		if (*infra_link(view->table, id, k - 1, LINK_ADAPTER))
			print_adapter(view, id, k);
	buf_done(&adapters);
	print_limits(view, name, id);
	print_fencing(view, name, id);
}

void block_nodes(const struct view *view, const struct node_status_list *nodes, bool verbose)
{
	cl_title("Cluster Nodes");
	FOR_ALL(node, *nodes)
		print_node(view, node, verbose);
}

/* ---- show: quorum ---- */

void block_quorum_nodes(const struct view *view, const struct node_status_list *nodes)
{
	cl_title("Cluster Nodes");
	FOR_ALL(node, *nodes) {
		unsigned id = (unsigned)node->id;
		_cleanup_free_ char *id_text = number_text(id), *votes = number_text((uint32_t)node->votes);

		cl_object(0, "Node Name", node->name);
		cl_row(2, "Node ID", id_text);
		cl_row(2, "Quorum Vote Count", votes);
		cl_row(2, "Reservation Key", or_null(infra_node(view->table, id, NODE_RESERVATION_KEY)));
		(void)printf("\n");
	}
}

void block_quorum_devices(const struct device_status_list *devices, bool verbose)
{
	cl_title("Quorum Devices");
	FOR_ALL(device, *devices) {
		_cleanup_free_ char *votes = number_text((uint32_t)device->votes);
		_cleanup_free_ char *hosts = strlist_join(&device->nodes, ", ");

		cl_object(0, "Quorum Device Name", device->name);
		cl_row(2, "Enabled", device->enabled ? "yes" : "no");
		cl_row(2, "Votes", votes);
		cl_row(2, "Global Name", device->path);
		cl_row(2, "Type", quorum_type_documented(device->type));
		cl_row(2, "Access Mode", device->access_mode);
		cl_row(2, "Hosts (enabled)", hosts);
		if (device->has.site)
			cl_row(2, "site", device->site);
		if (verbose) {
			_cleanup_free_ char *story = device_story(device);

			cl_row(2, "Status", story);
		}
		(void)printf("\n");
	}
}

/* ---- show: disks ---- */

void block_disks(const struct disk_status_list *disks, bool verbose)
{
	cl_title("DID Device Instances");
	FOR_ALL(disk, *disks) {
		cl_object(0, "DID Device Name", disk->name);
		FOR_ALL(path, disk->paths) {
			_cleanup_free_ char *text = disk_path_text(disk, path);

			cl_row(2, "Full Device Path", text);
		}
		cl_row(2, "Replication", "none");
		cl_row(2, "default_fencing", disk->has.default_fencing ? disk->default_fencing : "global");
		cl_row(2, "Type", disk->type);
		if (disk->unclaimed)
			cl_row(2, "Claimed", "no");
		if (verbose) {
			_cleanup_free_ char *story = disk_story(disk);

			cl_row(2, "Status", story);
		}
		(void)printf("\n");
	}
}
