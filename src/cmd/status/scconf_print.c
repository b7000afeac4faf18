/* scconf -p: prints the infrastructure table and the device groups with the documented labels, which scripts read. */
#include <stdio.h>

#include "base/infrastructure.h"
#include "base/json.h"
#include "cmd/common/print.h"
#include "cmd/disks/device_groups.h"
#include "cmd/cluster/scconf.h"
#include "cmd/common/view.h"

#define VALUE_COLUMN 51
#define OBJECTS_MAX  64         /* ids of nodes, adapters, devices and so on begin with 1 */

struct printing { const struct view *view; bool verbose; };

/* "  Node ID:          1", with -v "  (alpha) Node ID:  1".  scope "": the object has no parent. */
static void print_row(const struct printing *p, int indent, const char *scope, const char *label, const char *value)
{
	_cleanup_free_ char *head = p->verbose && *scope ? xasprintf("%*s(%s) %s:", indent, "", scope, label)
							  : xasprintf("%*s%s:", indent, "", label);

	if (*value) {
		print_padded(VALUE_COLUMN, head);
		(void)printf("%s\n", value);
	} else {
		(void)printf("%s\n", head);
	}
}

static const char *yes_no(const char *state)
{
	return streq(state, "enabled") ? "yes" : "no";
}

/* Names separated by blanks, "d1 d2".  name_of returns "" for an unused id.  Caller frees. */
static char *names_of(const struct view *view, const char *(*name_of)(const json_t *table, unsigned id))
{
	struct buf b = { 0 };

	for (unsigned id = 1; id <= OBJECTS_MAX; id++) {
		const char *name = name_of(view->table, id);

		if (*name)
			buf_printf(&b, "%s%s", b.len ? " " : "", name);
	}
	return buf_take(&b);
}

static const char *node_name(const json_t *table, unsigned id)   { return infra_node(table, id, NODE_NAME); }
static const char *device_name(const json_t *table, unsigned id) { return infra_device(table, id, DEVICE_NAME); }
static const char *switch_name(const json_t *table, unsigned id) { return infra_switch(table, id, "name", ""); }

/* ---- the cluster ---- */

static const char *join_list(const struct view *view)
{
	const char *list = infra_cluster(view->table, CLUSTER_NEW_NODES);

	return streq(list, ".") ? "<. - Exclude all nodes>" : *list ? list : "<NULL - Allow any node>";
}

static void print_cluster(const struct printing *p)
{
	const struct view *view = p->view;
	_cleanup_free_ char *nodes = names_of(view, node_name);
	const char *auth = infra_cluster_property(view->table, "auth_joinlist_type", "sys");

	print_row(p, 0, "", "Cluster name", or_null(infra_cluster(view->table, CLUSTER_NAME)));
	print_row(p, 0, "", "Cluster ID", or_null(infra_cluster(view->table, CLUSTER_ID)));
	print_row(p, 0, "", "Cluster install mode", infra_cluster(view->table, CLUSTER_INSTALL_MODE));
	print_row(p, 0, "", "Cluster private net", infra_cluster_property(view->table, "private_net_number", "<NULL>"));
	print_row(p, 0, "", "Cluster private netmask", infra_cluster_property(view->table, "private_netmask", "<NULL>"));
	print_row(p, 0, "", "Cluster new node authentication", streq(auth, "sys") ? "unix" : auth);
	print_row(p, 0, "", "Cluster new node list", join_list(view));
	print_row(p, 0, "", "Cluster nodes", or_null(nodes));
}

/* ---- nodes ---- */

static void print_adapter(const struct printing *p, const char *node, unsigned id, unsigned a)
{
	const struct view *view = p->view;
	const char *name = infra_link(view->table, id, a - 1, LINK_ADAPTER), *key;
	_cleanup_free_ char *scope = xasprintf("%s:%s", node, name), *part = xasprintf("adapters.%u.properties", a);
	json_t *properties = infra_below_node(view->table, id, part), *value;

	(void)printf("\n");
	print_row(p, 2, node, "Node transport adapter", name);
	print_row(p, 4, scope, "Adapter enabled", yes_no(infra_link(view->table, id, a - 1, LINK_STATE)));
	print_row(p, 4, scope, "Adapter transport type", infra_link(view->table, id, a - 1, LINK_TRANSPORT));
	json_object_foreach(properties, key, value) {
		_cleanup_free_ char *text = xasprintf("%s=%s", key, json_string_value(value));

		if (!streq(key, "transport_type"))
			print_row(p, 4, scope, "Adapter property", text);
	}
	json_decref(properties);
}

static void print_node(const struct printing *p, unsigned id)
{
	const struct view *view = p->view;
	const char *name = infra_node(view->table, id, NODE_NAME);
	_cleanup_free_ char *id_text = xasprintf("%u", id), *list = NULL;
	struct buf adapters = { 0 };

	for (unsigned a = 1; a <= OBJECTS_MAX; a++)
		if (*infra_link(view->table, id, a - 1, LINK_ADAPTER))
			buf_printf(&adapters, "%s%s", adapters.len ? " " : "", infra_link(view->table, id, a - 1, LINK_ADAPTER));
	list = buf_take(&adapters);
	(void)printf("\n");
	print_row(p, 0, "", "Cluster node name", name);
	print_row(p, 2, name, "Node ID", id_text);
	print_row(p, 2, name, "Node enabled", yes_no(infra_node(view->table, id, NODE_STATE)));
	print_row(p, 2, name, "Node private hostname", or_null(infra_node(view->table, id, NODE_PRIVATE_NAME)));
	print_row(p, 2, name, "Node quorum vote count", infra_node(view->table, id, NODE_VOTES));
	print_row(p, 2, name, "Node reservation key", or_null(infra_node(view->table, id, NODE_RESERVATION_KEY)));
	print_row(p, 2, name, "Node transport adapters", or_null(list));
	for (unsigned a = 1; a <= OBJECTS_MAX; a++)
		if (*infra_link(view->table, id, a - 1, LINK_ADAPTER))
			print_adapter(p, name, id, a);
}

/* ---- junctions and cables ---- */

static void print_junction(const struct printing *p, unsigned id)
{
	const struct view *view = p->view;
	const char *name = infra_switch(view->table, id, "name", "");
	_cleanup_free_ char *list = NULL;
	struct buf ports = { 0 };

	for (unsigned i = 1; i <= OBJECTS_MAX; i++) {
		_cleanup_free_ char *field = xasprintf("ports.%u.name", i);
		const char *port = infra_switch(view->table, id, field, "");

		if (*port)
			buf_printf(&ports, "%s%s", ports.len ? " " : "", port);
	}
	list = buf_take(&ports);
	print_row(p, 0, "", "Cluster transport junction", name);
	print_row(p, 2, name, "Junction enabled", yes_no(infra_switch(view->table, id, "state", "enabled")));
	print_row(p, 2, name, "Junction type", infra_switch(view->table, id, "properties.type", "switch"));
	print_row(p, 2, name, "Junction port names", or_null(list));
}

/* "alpha:hme1@0"; caller frees. */
static char *end_name(const struct view *view, const char *end)
{
	struct infra_end at;

	if (!infra_end(view->table, end, &at))
		return xstrdup(end);
	if (at.box)
		return xasprintf("%s@%s", infra_switch(view->table, at.box, "name", "?"), at.port);
	return xasprintf("%s:%s@%s", infra_node(view->table, at.node, NODE_NAME), infra_link(view->table, at.node, at.link, LINK_ADAPTER), at.port);
}

static void print_cable(const struct printing *p, unsigned id)
{
	const char *end = infra_cable(p->view->table, id, "properties.end1", "");
	_cleanup_free_ char *a = end_name(p->view, end);
	_cleanup_free_ char *b = end_name(p->view, infra_cable(p->view->table, id, "properties.end2", ""));
	_cleanup_free_ char *state = word_capitalised(infra_cable(p->view->table, id, "state", "enabled"));

	if (!*end)
		return;
	(void)printf("  Transport cable:  ");
	print_padded(20, a);
	print_padded(16, b);
	(void)printf("%s\n", state);
}

static void print_transport(const struct printing *p)
{
	_cleanup_free_ char *junctions = names_of(p->view, switch_name);

	(void)printf("\n");
	print_row(p, 0, "", "Cluster transport junctions", or_null(junctions));
	for (unsigned i = 1; i <= OBJECTS_MAX; i++)
		if (*switch_name(p->view->table, i))
			print_junction(p, i);
	(void)printf("Cluster transport cables\n"
		     "                    Endpoint            Endpoint        State\n"
		     "                    --------            --------        -----\n");
	for (unsigned i = 1; i <= OBJECTS_MAX; i++)
		print_cable(p, i);
}

/* ---- quorum devices ---- */

/* The nodes whose path to the device is in this state; caller frees. */
static char *hosts(const struct view *view, unsigned device, const char *state)
{
	struct buf b = { 0 };

	for (unsigned id = 1; id <= OBJECTS_MAX; id++) {
		_cleanup_free_ char *path = xasprintf("path_%u", id);

		if (streq(infra_device_property(view->table, device, path, ""), state))
			buf_printf(&b, "%s%s", b.len ? " " : "", infra_node(view->table, id, NODE_NAME));
	}
	return buf_take(&b);
}

static void print_device(const struct printing *p, unsigned id)
{
	const struct view *view = p->view;
	const char *name = infra_device(view->table, id, DEVICE_NAME);
	_cleanup_free_ char *enabled = hosts(view, id, "enabled"), *disabled = hosts(view, id, "disabled");

	print_row(p, 0, "", "Quorum device name", name);
	print_row(p, 2, name, "Quorum device votes", infra_device(view->table, id, DEVICE_VOTES));
	print_row(p, 2, name, "Quorum device enabled", yes_no(infra_device(view->table, id, DEVICE_STATE)));
	print_row(p, 2, name, "Quorum device name", infra_device_property(view->table, id, "gdevname", "<NULL>"));
	print_row(p, 2, name, "Quorum device hosts (enabled)", enabled);
	print_row(p, 2, name, "Quorum device hosts (disabled)", disabled);
}

static void print_devices(const struct printing *p)
{
	_cleanup_free_ char *names = names_of(p->view, device_name);

	print_row(p, 0, "", "Quorum devices", or_null(names));
	for (unsigned i = infra_next_device(p->view->table, 0); i; i = infra_next_device(p->view->table, i))
		print_device(p, i);
}

/* ---- device groups ---- */

static void print_list(const struct printing *p, const char *scope, const char *label, const char *list)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *text = NULL;

	strlist_split(&names, list, ",");
	text = strlist_join(&names, ", ");
	print_row(p, 2, scope, label, text);
}

static void print_device_groups(const struct printing *p)
{
	FOR_ALL(group, p->view->status->device_groups) {
		const char *name = group->name, *devices = device_group_property(group, "Devices");

		print_row(p, 0, "", "Device group name", name);
		print_row(p, 2, name, "Device group type", device_group_property(group, "Kind"));
		print_row(p, 2, name, "Device group failback enabled", streq(device_group_property(group, "Failback"), "TRUE") ? "yes" : "no");
		print_list(p, name, "Device group node list", device_group_property(group, "Nodelist"));
		print_row(p, 2, name, "Device group ordered node list", device_group_is_preferenced(group) ? "yes" : "no");
		print_row(p, 2, name, "Device group desired number of secondaries", device_group_property(group, "Numsecondaries"));
		print_list(p, name, "Device group device names", *devices ? devices : name);
	}
}

int scconf_print(const struct cmdline *line)
{
	struct view view = { 0 };
	struct printing p = { .view = &view, .verbose = cmdline_has(line, 'v') };
	int r = view_read(line, true, &view);

	if (r != EXIT_OK)
		return r;
	if (cmdline_has(line, OPT_JSON)) {
		print_json(view.table);
	} else {
		print_cluster(&p);
		for (unsigned id = infra_next_node(view.table, 0); id; id = infra_next_node(view.table, id))
			print_node(&p, id);
		print_transport(&p);
		print_devices(&p);
		print_device_groups(&p);
	}
	view_done(&view);
	return r;
}
