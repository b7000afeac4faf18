/* export: objects as XML. */
#include "base/secret.h"
#include "cmd/config/xml.h"

#include <libxml/tree.h>
#include <stdio.h>
#include <strings.h>

#include "base/file.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "cmd/common/view.h"
#include "cmd/config/export_file.h"
#include "cmd/config/xml_devices.h"
#include "cmd/config/xml_read.h"
#include "cmd/groups/clrs.h"
#include "core/rgm/rt.h"
#include "core/rgm/service_parts.h"

const struct option_info xml_export_options[2] = {
	{ 'o', "output", "FILE", "output file (default and \"-\": standard output)" },
	{ 'v', "verbose", NULL, "print more details" },
};

/* ---- building ---- */

static xmlNode *add(xmlNode *parent, const char *name)
{
	return xmlNewChild(parent, NULL, BAD_CAST name, NULL);
}

/* XML has no way to write most control characters. */
static void set(xmlNode *node, const char *name, const char *value)
{
	_cleanup_free_ char *text = xstrdup(value);

	for (char *s = text; *s; s++)
		if ((unsigned char)*s < ' ' && !strchr("\n\r\t", *s))
			*s = ' ';
		else if (text_after(s, "\uFFFE") || text_after(s, "\uFFFF"))
			memcpy(s, "\uFFFD", strlen("\uFFFD"));
	xmlSetProp(node, BAD_CAST name, BAD_CAST text);
}

static xmlNode *add_with(xmlNode *parent, const char *name, const char *attribute, const char *value)
{
	xmlNode *node = add(parent, name);

	set(node, attribute, value);
	return node;
}

static xmlNode *add_property(xmlNode *list, const char *name, const char *value)
{
	xmlNode *property = add_with(list, "property", "name", name);

	set(property, "value", value);
	return property;
}

/* ---- nodes ---- */

static void add_adapters(xmlNode *transport, const struct view *view, const struct node_status *node)
{
	unsigned id = (unsigned)node->id;
	xmlNode *own = add_with(transport, "transportNode", "nodeRef", node->name);

	for (size_t k = 0; k < LINKS_MAX; k++) {
		if (!*infra_link(view->table, id, k, LINK_ADAPTER))
			continue;
		xmlNode *adapter = add_with(own, "transportAdapter", "name", infra_link(view->table, id, k, LINK_ADAPTER));
		const char *state = infra_link(view->table, id, k, LINK_STATE);

		add_with(adapter, "state", "value", streq(state, "disabled") ? state : "enabled");
		add_with(adapter, "transportType", "value", "dlpi");
		add_property(add(adapter, "propertyList"), "ip_address", infra_link(view->table, id, k, LINK_ADDRESS));
	}
}

static int export_nodes(const struct cmdline *line, xmlNode *root)
{
	struct view view = { 0 };
	_cleanup_list_ struct node_status_list picked = { 0 };
	xmlNode *list, *transport;
	int code, r = view_read(line, true, &view);

	if (r != EXIT_OK)
		return r;
	set(root, "name", view.status->cluster);
	picked = VIEW_PICK(line, view.status->nodes, "node", &code);
	list = add(root, "nodeList");
	transport = add(add(root, "clusterTransport"), "transportNodeList");
	FOR_ALL(node, picked) {
		_cleanup_free_ char *id = xasprintf("%d", (int)node->id);
		xmlNode *one = add_with(list, "node", "name", node->name);

		set(one, "id", id);
		add_adapters(transport, &view, node);
	}
	view_done(&view);
	return code;
}

/* ---- the interconnect ---- */

static void add_cables(xmlNode *switches, xmlNode *cables, const struct view *view, const struct node_status_list *nodes, size_t link)
{
	_cleanup_free_ char *box = xasprintf("switch%zu", link + 1);
	bool is_first = true;

	FOR_ALL(node, *nodes) {
		const char *adapter = infra_link(view->table, (unsigned)node->id, link, LINK_ADAPTER);
		const char *state = infra_link(view->table, (unsigned)node->id, link, LINK_STATE);
		xmlNode *cable, *end;

		if (!*adapter)
			continue;
		if (is_first)
			add_with(switches, "transportSwitch", "name", box);
		is_first = false;
		cable = add(cables, "transportCable");
		add_with(cable, "state", "value", streq(state, "disabled") ? state : "enabled");
		end = add_with(cable, "endpoint", "name", adapter);
		set(end, "nodeRef", node->name);
		set(end, "type", "adapter");
		set(add_with(cable, "endpoint", "name", box), "type", "switch");
	}
}

static int export_interconnect(const struct cmdline *line, xmlNode *root)
{
	xmlNode *transport = add(root, "clusterTransport"), *nodes = add(transport, "transportNodeList");
	xmlNode *switches = add(transport, "transportSwitchList"), *cables = add(transport, "transportCableList");
	_cleanup_(view_done) struct view view = { 0 };
	_cleanup_list_ struct node_status_list picked = { 0 };
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int r = cmdline_list(line, 'n', &names) < 0 ? EXIT_USAGE : view_read(line, true, &view);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(wanted, names)
		if (!FIND(view.status->nodes, name, wanted))
			return command_failed(line, EXIT_NO_OBJECT, "export the interconnect", "there is no node of this name");
	set(root, "name", view.status->cluster);
	FOR_ALL(node, view.status->nodes)
		if (!names.n || strlist_has(&names, node->name))
			LIST_ADD(picked, node);
	FOR_ALL(node, picked)
		add_adapters(nodes, &view, node);
	for (size_t link = 0; link < LINKS_MAX; link++)
		add_cables(switches, cables, &view, &picked, link);
	return EXIT_OK;
}

/* ---- quorum ---- */

/* Properties that have an element or attribute of their own, or concern the cluster alone. */
static bool is_own_property(const char *key)
{
	static const char *const elsewhere[] = { "type", "votecount", "gdevname", "access_mode" };

	return !IS_ONE_OF(key, elsewhere) && strncmp(key, "path_", 5) != 0;
}

static void add_device(xmlNode *list, const struct view *view, const struct device_status *device)
{
	xmlNode *one = add_with(list, "quorumDevice", "name", device->name), *paths, *props;
	const char *key;
	json_t *v;

	set(one, "type", device->type);
	add_with(one, "state", "value", device->enabled ? "enabled" : "disabled");
	paths = add(one, "quorumDevicePathList");
	FOR_ALL(node, device->nodes)
		add_with(add_with(paths, "quorumDevicePath", "nodeRef", node), "state", "value", "enabled");
	props = add(one, "propertyList");
	json_t *below = infra_below_device(view->table, infra_find_device(view->table, device->name), "properties");

	json_object_foreach(below, key, v)
		if (is_own_property(key))
			add_property(props, key, json_string_value(v));
	json_decref(below);
}

static int export_quorum(const struct cmdline *line, xmlNode *root)
{
	xmlNode *quorum = add(root, "clusterQuorum"), *nodes, *devices;
	struct view view = { 0 };
	_cleanup_list_ struct device_status_list picked = { 0 };
	int code, r = view_read(line, true, &view);

	if (r != EXIT_OK)
		return r;
	set(root, "name", view.status->cluster);
	nodes = add(quorum, "quorumNodeList");
	devices = add(quorum, "quorumDeviceList");
	FOR_ALL(v, view.status->nodes) {
		_cleanup_free_ char *votes = xasprintf("%d", (int)v->votes);
		xmlNode *node = cmdline_all(line) ? add_with(nodes, "quorumNode", "nodeRef", v->name) : NULL;

		if (node)
			set(add_property(add(node, "propertyList"), "votecount", votes), "readonly", "true");
	}
	picked = VIEW_PICK(line, view.status->quorum.devices, "quorum device", &code);
	FOR_ALL(v, picked)
		add_device(devices, &view, v);
	view_done(&view);
	return code;
}

/* ---- types, groups, resources ---- */

static void add_type(xmlNode *list, const struct type_config *type)
{
	xmlNode *one = add_with(list, "resourcetype", "name", type->name), *nodes, *methods, *props;
	const char *name;
	json_t *v;

	add_with(one, "resourcetypeRTRFile", "name", type->path);
	nodes = add(one, type->installed_nodes.n ? "resourcetypeNodeList" : "allNodes");
	FOR_ALL(node, type->installed_nodes)
		add_with(nodes, "resourcetypeNode", "nodeRef", node);
	methods = add(one, "methodList");
	json_object_foreach(type->methods, name, v) {
		xmlNode *method = add_with(methods, "method", "name", json_string_value(v));

		set(method, "type", name);
	}
	props = add(one, "propertyList");
	json_object_foreach(type->properties, name, v)
		if (streq(name, "RT_system"))
			add_property(props, name, json_string_value(v));
		else
			set(add_property(props, name, json_string_value(v)), "readonly", "true");
}

static void add_group(xmlNode *list, const struct group_config *group)
{
	static const char *const elsewhere[] = { "RG_name", "RG_mode", "Nodelist", "RG_state", "Resource_list" };
	static const char *const told_only[] = { "RG_is_frozen", "Suspend_automatic_recovery" };   /* the cluster sets them */
	xmlNode *one = add_with(list, "resourcegroup", "name", group->name), *nodes, *resources, *props;
	_cleanup_(strlist_done) struct strlist names = { 0 };
	const char *key;
	json_t *v;

	add_with(one, "failoverMode", "value", strieq(group_prop(group, "RG_mode"), "SCALABLE") ? "scalable" : "failover");
	add_with(one, "managedState", "value", group->managed ? "true" : "false");
	nodes = add(one, "resourcegroupNodeList");
	strlist_split(&names, group_prop(group, "Nodelist"), ",");
	FOR_ALL(node, names)
		add_with(nodes, "resourcegroupNode", "nodeRef", node);
	resources = add(one, "resourcegroupResourceList");
	FOR_ALL(rs, group->resources)
		add_with(resources, "resourcegroupResource", "resourceRef", rs->name);
	props = add(one, "propertyList");
	json_object_foreach(group->properties, key, v)
		/* The defaults of properties that Sun Cluster does not have are left out. */
		if (!IS_ONE_OF(key, elsewhere) &&
		    !(group_prop_is_new(key) &&
		      streq(json_string_value(v), group_prop_find(key)->dflt))) {
			xmlNode *property = add_property(props, key, json_string_value(v));

			if (IS_ONE_OF(key, told_only))
				set(property, "readonly", "true");
		}
}

static void add_resource_properties(xmlNode *one, const struct resource_config *resource, bool extension)
{
	xmlNode *list = add_with(one, "propertyList", "extension", extension ? "true" : "false");
	const char *node;
	json_t *v;

	FOR_ALL(p, resource->properties) {
		const char *name = p->name;
		xmlNode *property;

		if (p->extension != extension)
			continue;
		property = add_property(list, name, p->value);
		set(property, "type", p->type);
		if (strieq(p->tunable, "NONE") || streq(name, "Type_version"))
			set(property, "readonly", "true");
		json_object_foreach(p->values, node, v) {
			_cleanup_free_ char *there = xasprintf("%s{%s}", name, node);

			add_property(list, there, json_string_value(v));
		}
	}
}

static void add_resource(xmlNode *list, const struct objects *objects, const struct resource_config *resource)
{
	xmlNode *one = add_with(list, "resource", "name", resource->name), *nodes;
	_cleanup_(strlist_done) struct strlist names = { 0 };

	set(one, "resourcegroupRef", resource->group);
	set(one, "resourcetypeRef", resource->type);
	nodes = add(one, "resourceNodeList");
	strlist_split(&names, group_prop(group_config(objects, resource->group), "Nodelist"), ",");
	for (size_t i = 0; i < names.n; i++) {
		xmlNode *node = add_with(nodes, "resourceNode", "nodeRef", names.v[i]);

		add_with(node, "state", "value", resource_is_on(resource, false, names.v[i]) ? "enabled" : "disabled");
		add_with(node, "monitoredState", "value", resource_is_on(resource, true, names.v[i]) ? "true" : "false");
	}
	add_resource_properties(one, resource, false);
	add_resource_properties(one, resource, true);
}

static int compare_types(const void *a, const void *b)
{
	return strcmp((*(const struct type_config *const *)a)->name, (*(const struct type_config *const *)b)->name);
}

/* By name, so that the same configuration has the same export. */
static void export_types(const struct cmdline *line, const struct objects *objects, xmlNode *root, int *ret_code)
{
	xmlNode *list = add(root, "resourcetypeList");
	_cleanup_list_ struct type_config_list picked = VIEW_PICK(line, objects->config->types, "resource type", ret_code);

	if (picked.n)
		qsort((void *)picked.v, picked.n, sizeof(const struct type_config *), compare_types);
	FOR_ALL(v, picked)
		add_type(list, v);
}

static void add_linked(const void *objects, const char *group, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist links = { 0 };

	strlist_split(&links, group_prop(group_config(objects, group), "RG_dependencies"), ",");
	strlist_split(&links, group_prop(group_config(objects, group), "RG_affinities"), ",");
	FOR_ALL(link, links)
		strlist_add(ret, link + strspn(link, "+-"));
}

/* Dependencies come first, so the file can be read from top to bottom. */
static void export_groups(const struct cmdline *line, const struct objects *objects, xmlNode *root, int *ret_code)
{
	xmlNode *list = add(root, "resourcegroupList");
	_cleanup_(strlist_done) struct strlist names = { 0 };

	*ret_code = VIEW_PICK_NAMES(line, objects->config->groups, "resource group", &names);
	names_sort_by_needs(&names, add_linked, objects, false);
	FOR_ALL(name, names)
		add_group(list, group_config(objects, name));
}

static void export_resources(const struct cmdline *line, const struct objects *objects, xmlNode *root, int *ret_code)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	xmlNode *list = add(root, "resourceList");
	_cleanup_list_ struct resource_config_list picked = resources_picked(line, objects, ret_code), all = objects_resources(objects);

	FOR_ALL(v, picked)
		strlist_add(&names, v->name);
	resources_sort(&all, false, &names);
	FOR_ALL(name, names)
		add_resource(list, objects, resource_config(objects, name));
}

static const struct kind {
	const char *family, *type, *alias;      /* type, alias: arguments of -t of "cluster export"; NULL: another row has them */
	int  (*of_cluster)(const struct cmdline *line, xmlNode *root);
	void (*of_rgm)(const struct cmdline *line, const struct objects *objects, xmlNode *root, int *ret_code);
	bool only_named;        /* by -t; the whole cluster has these objects as tables */
} kinds[] = {
	{ "clnode",               "node",          NULL, export_nodes, NULL },
	{ "cldevice",             "device",        "dev", xml_export_devices, NULL, true },
	{ "clquorum",             "quorum",        NULL, export_quorum, NULL },
	{ "clinterconnect",       NULL,            NULL, export_interconnect, NULL },
	{ "cldevicegroup",        "devicegroup",   "dg", xml_export_device_groups, NULL, true },
	{ "clresourcetype",       "resourcetype",  "rt", NULL, export_types },
	{ "clresourcegroup",      "resourcegroup", "rg", NULL, export_groups },
	{ "clresource",           "resource",      "rs", NULL, export_resources },
	{ "clreslogicalhostname", NULL,            NULL, NULL, export_resources },
	{ "clressharedaddress",   NULL,            NULL, NULL, export_resources },
};

/* ---- the file ---- */

static int write_out(const struct cmdline *line, xmlDoc *doc)
{
	const char *path = cmdline_get(line, 'o');
	struct err err = { 0 };
	xmlChar *text = NULL;
	int len = 0, r;

	xmlDocDumpFormatMemoryEnc(doc, &text, &len, "UTF-8", 1);
	if (strstr((const char *)text, OUTPUT_HIDDEN)) {
		xmlFree(text);
		return command_failed(line, EXIT_ACCESS, "export the configuration",
				      "properties may contain passwords; run the command as root or in the group cluster-read");
	}
	if (!path || streq(path, "-")) {
		r = export_print(line, text, (size_t)len);
		xmlFree(text);
		return r;
	}
	_cleanup_free_ char *what = xasprintf("write %s", path);

	r = file_write_given(path, text, (size_t)len, 0600, &err); /* commands may have passwords */
	xmlFree(text);
	return r < 0 ? command_failed(line, EXIT_IO, what, err.text) : EXIT_OK;
}

/* The objects are read once, so that types, groups and resources fit together. */
static int fill(const struct cmdline *line, const struct kind *kind, struct objects *objects, xmlNode *root)
{
	int code = EXIT_OK, r;

	if (kind->of_cluster)
		return kind->of_cluster(line, root);
	r = objects->config ? EXIT_OK : objects_read(line, objects);
	if (r != EXIT_OK)
		return r;
	set(root, "name", objects->config->cluster);
	kind->of_rgm(line, objects, root, &code);
	return code;
}

static int fill_family(const struct cmdline *line, xmlNode *root)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	size_t i = 0;

	while (i < ARRAY_SIZE(kinds) && !streq(kinds[i].family, line->family->name))
		i++;
	assert(i < ARRAY_SIZE(kinds));
	return fill(line, &kinds[i], &objects, root);
}

static void add_service_parts(xmlNode *list, const char *group, const json_t *data)
{
	_cleanup_(strlist_done) struct strlist resources = { 0 };

	group_resources(data, &resources);
	FOR_ALL(rs, resources) {
		_cleanup_(service_member_done) struct service_member member = service_member_of(group, data, rs);
		_cleanup_free_ char *name = xasprintf(XML_SERVICE "%s", rs);
		_cleanup_free_ char *value = xasprintf("%s%s%s", service_part_names[member.part], member.service ? " " : "", member.service ?: "");

		if (member.is_stored)
			add_property(list, name, value);
	}
}

/* What the documented elements cannot say, as properties of the cluster.  whole: no kind is left out. */
static int add_cluster_properties(const struct cmdline *line, xmlNode *root, bool whole)
{
	_cleanup_json_ json_t *tables = NULL, *generations = NULL;
	_cleanup_free_ char *version = xasprintf("%d", EXPORT_VERSION);
	xmlNode *list = add_with(root, "propertyList", "readonly", "true");
	int r = whole ? tables_read(line, &tables, &generations) : EXIT_OK;
	const char *table, *key;
	json_t *data, *v;

	add_property(list, XML_VERSION, version);
	json_object_foreach(tables, table, data) {
		_cleanup_free_ char *name = xasprintf(XML_GENERATION "%s", table);
		_cleanup_free_ char *number = xasprintf("%lld", (long long)ju_int(generations, table, 0));
		bool has_element = text_after(table, GROUP_TABLE) && !group_has_type(data, DEVICE_GROUP_TYPE);
		_cleanup_json_ json_t *shown = has_element ? NULL : export_data(table, data);

		add_property(list, name, number);
		if (has_element && !*group_setting(data, "Nodelist")) {
			_cleanup_free_ char *mark = xasprintf(XML_ALL_NODES "%s", text_after(table, GROUP_TABLE));

			add_property(list, mark, "true");
		}
		if (has_element)
			add_service_parts(list, text_after(table, GROUP_TABLE), data);
		json_object_foreach(shown, key, v) {
			_cleanup_free_ char *full = xasprintf(XML_KEY "%s/%s", table, key);

			if (!text_after(table, TYPE_TABLE) || streq(key, "rtr"))
				add_property(list, full, json_string_value(v));
		}
	}
	return r;
}

static int fill_cluster(const struct cmdline *line, xmlNode *root)
{
	_cleanup_(strlist_done) struct strlist types = { 0 };
	_cleanup_(objects_done) struct objects objects = { 0 };
	struct cmdline all = *line;
	size_t found = 0;
	int r = EXIT_OK;

	all.operands = (struct strlist) { 0 };
	if (cmdline_list(line, 't', &types) < 0)
		return EXIT_USAGE;
	r = add_cluster_properties(line, root, !types.n);
	for (size_t i = 0; r == EXIT_OK && i < ARRAY_SIZE(kinds); i++) {
		bool chosen = kinds[i].type && (strlist_has(&types, kinds[i].type) || (kinds[i].alias && strlist_has(&types, kinds[i].alias)));

		found += chosen;
		if (chosen || (kinds[i].type && !types.n && !kinds[i].only_named))
			r = fill(&all, &kinds[i], &objects, root);
	}
	return r != EXIT_OK || found == types.n ? r :
	       command_failed(line, EXIT_TYPE, "export the configuration",
			      "-t takes node, device (dev), quorum, devicegroup (dg), resourcetype (rt), resourcegroup (rg) and resource (rs)");
}

static int export(const struct cmdline *line, int (*fill_root)(const struct cmdline *line, xmlNode *root))
{
	xmlDoc *doc = xmlNewDoc(BAD_CAST "1.0");
	xmlNode *root = xmlNewNode(NULL, BAD_CAST "cluster");
	int r;

	doc->dict = xmlDictCreate();            /* one copy of each name */
	xmlDocSetRootElement(doc, root);
	xmlCreateIntSubset(doc, BAD_CAST "cluster", NULL, BAD_CAST XML_DTD);
	r = fill_root(line, root);
	if (r == EXIT_OK)
		r = write_out(line, doc);
	xmlFreeDoc(doc);
	return r;
}

int xml_export(const struct cmdline *line)         { return export(line, fill_family); }
int xml_export_cluster(const struct cmdline *line) { return export(line, fill_cluster); }
