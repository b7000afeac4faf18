/* Makes tables from XML.  XML has the value of every property, while a table has only those that were set. So
 * each table begins as a copy of the present one, and gets a key only where the XML has another value. */
#include <errno.h>

#include "base/infrastructure.h"
#include "cmd/config/export_file.h"
#include "cmd/config/xml_read.h"
#include "cmd/groups/rtr_file.h"
#include "core/ccr/schema.h"
#include "core/migration/migration.h"
#include "core/rgm/service_parts.h"

struct reading {
	const xmlNode *root;
	const json_t *present;
	const json_t *properties; /* of the element "cluster" */
	json_t *tables;
	json_t *known; /* the present tables and those of the file */
	json_t *said;  /* {TABLE: data} from the properties of the element "cluster" */
	struct err *err;
};

static bool has_value(const xmlNode *node, const char *element, const char *value)
{
	_cleanup_free_ char *is = attribute(child(node, element), "value");

	return streq(is, value);
}

/* {name: value}; caller decrefs. */
static json_t *properties_of(const xmlNode *node, bool also_readonly)
{
	json_t *props = json_object();

	FOR_EACH_CHILD(list, node, "propertyList")
		FOR_EACH_CHILD(p, list, "property") {
			_cleanup_free_ char *name = attribute(p, "name"), *value = attribute(p, "value");
			_cleanup_free_ char *one = attribute(p, "readonly"),
					    *all = attribute(list, "readonly");

			if (also_readonly || (!streq(one, "true") && !streq(all, "true")))
				ju_set_str(props, name, value);
		}
	return props;
}

/* "node1,node2"; caller frees. */
static char *nodes_of(const xmlNode *list, const char *element)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	FOR_EACH_CHILD(c, list, element)
		strlist_take(&names, attribute(c, "nodeRef"));
	return strlist_join(&names, ",");
}

/* Borrowed; the first call makes it. */
static json_t *table_of(struct reading *r, const char *prefix, const char *name)
{
	_cleanup_free_ char *table = xasprintf("%s%s", prefix, name);
	const json_t *from = ju_obj(r->said, table) ?: ju_obj(r->present, table);

	if (!ju_obj(r->tables, table)) {
		ju_set_new(r->tables, table, from ? json_deep_copy(from) : json_object());
		json_object_set(r->known, table, ju_obj(r->tables, table));
	}
	return ju_obj(r->tables, table);
}

static int need_node(struct reading *r, const char *name, unsigned *ret_id)
{
	*ret_id = node_id_of(ju_obj(r->known, INFRASTRUCTURE), name);
	return *ret_id ? 0
		       : err_set(r->err, -EINVAL, "node %s is neither in the file nor in the cluster", name);
}

/* ---- the cluster ---- */

/* Version 1 does not say that it is whole, but only a whole export has every kind of object. */
static bool is_whole(const struct reading *r, int version)
{
	if (version > 1)
		return ju_obj(r->said, INFRASTRUCTURE);
	return child(r->root, "nodeList") && child(r->root, "clusterQuorum") &&
	       child(r->root, "resourcetypeList") && child(r->root, "resourcegroupList") &&
	       child(r->root, "resourceList");
}

static int read_cluster(struct reading *r, struct export_file *file)
{
	json_t *props = (json_t *)r->properties;
	const char *version = ju_str(props, XML_VERSION, "1"), *name;
	json_t *v;

	if (number_parse(version, 1, EXPORT_VERSION, &file->version) < 0)
		return err_set(r->err, -EPROTONOSUPPORT,
			       "the export has version %.20s, and this release reads versions 1 to %d; "
			       "use the release that wrote it",
			       version, EXPORT_VERSION);
	json_object_foreach(props, name, v) {
		const char *rest = text_after(name, XML_KEY), *slash = rest ? strchr(rest, '/') : NULL;
		_cleanup_free_ char *table = slash ? xstrndup(rest, (size_t)(slash - rest)) : NULL;

		if (text_after(name, XML_GENERATION))
			ju_set_int(file->generations, text_after(name, XML_GENERATION),
				   strtoll(json_string_value(v), NULL, 10));
		if (!table || migration_drops(slash + 1))
			continue;
		if (schema_check(table, slash + 1, json_string_value(v), r->err) < 0)
			return -EINVAL;
		if (!ju_obj(r->said, table))
			ju_set_new(r->said, table, json_object());
		json_object_set(ju_obj(r->said, table), slash + 1, v);
	}
	file->is_part = !is_whole(r, file->version);
	/* Disks and device groups have no elements.  Only an export of the whole cluster says that there are
	 * none. */
	json_object_foreach(ju_obj(r->said, INFRASTRUCTURE) ? r->said : (json_t *)r->present, name, v)
		if (streq(name, DISKTABLE) || group_has_type(v, DEVICE_GROUP_TYPE))
			(void)table_of(r, name, "");
	if (ju_obj(r->said, INFRASTRUCTURE))
		(void)table_of(r, INFRASTRUCTURE, "");
	return 0;
}

static int read_nodes(struct reading *r)
{
	FOR_EACH_CHILD(node, child(r->root, "nodeList"), "node") {
		_cleanup_free_ char *name = attribute(node, "name");
		json_t *table = table_of(r, INFRASTRUCTURE, "");
		unsigned id = NODE_ID_MAX;

		while (id && (*infra_node(table, id, NODE_NAME) || infra_container_node(table, id)))
			id--;
		if (!infra_find_node(table, name) && id)
			infra_set_node(table, id, NODE_NAME, name);
	}
	return 0;
}

static int read_device(struct reading *r, json_t *table, const xmlNode *device)
{
	_cleanup_free_ char *name = attribute(device, "name"), *type = attribute(device, "type");
	_cleanup_json_ json_t *props = properties_of(device, false);
	unsigned id = infra_find_device(table, name), node = 0;
	const char *key;
	json_t *v;

	for (unsigned unused = DEVICE_ID_MAX; !infra_find_device(table, name) && unused; unused--)
		id = *infra_device(table, unused, DEVICE_NAME) ? id : unused;
	if (!id)
		return err_set(r->err, -EINVAL, "a cluster has %d quorum devices at most", DEVICE_ID_MAX);
	infra_set_device(table, id, DEVICE_NAME, name);
	infra_set_device(table, id, DEVICE_TYPE, type);
	infra_set_device(table, id, DEVICE_STATE,
			 has_value(device, "state", "disabled") ? "disabled" : "enabled");
	json_object_foreach(props, key, v)
		if (!streq(key, "added_by"))
			ju_set_strf(table, json_string_value(v), "cluster.quorum_devices.%u.properties.%s",
				    id, key);
	FOR_EACH_CHILD(path, child(device, "quorumDevicePathList"), "quorumDevicePath") {
		_cleanup_free_ char *of = attribute(path, "nodeRef");

		if (need_node(r, of, &node) < 0)
			return -EINVAL;
		infra_set_port(table, id, node);
	}
	return 0;
}

/* The export of single devices has no votes of nodes, and says nothing about other devices. */
static int read_quorum(struct reading *r)
{
	const xmlNode *quorum = child(r->root, "clusterQuorum");
	json_t *table = quorum ? table_of(r, INFRASTRUCTURE, "") : NULL;
	_cleanup_(strlist_done) struct strlist names = { 0 };

	FOR_EACH_CHILD(device, child(quorum, "quorumDeviceList"), "quorumDevice") {
		strlist_take(&names, attribute(device, "name"));
		if (read_device(r, table, device) < 0)
			return -EINVAL;
	}
	if (child(child(quorum, "quorumNodeList"), "quorumNode"))
		for (unsigned id = infra_next_device(table, 0); id; id = infra_next_device(table, id))
			if (!strlist_has(&names, infra_device(table, id, DEVICE_NAME)))
				infra_remove_device(table, id);
	return 0;
}

/* ---- types ---- */

/* An export without the text of the type names its file. */
static int find_type_text(struct reading *r, const char *name, const char *path, json_t *data)
{
	_cleanup_free_ char *text = NULL, *table = NULL;
	_cleanup_json_ json_t *installed = NULL;

	if (rtr_file_read(path, &text, r->err) == 0)
		ju_set_str(data, "rtr", text);
	else if (rtr_table(name, &table, &installed, NULL) == 0)
		ju_set_str(data, "rtr", ju_str(installed, "rtr", ""));
	else
		return err_prefix(r->err, -EINVAL, "install resource type %s first", name);
	return 0;
}

static int read_type(struct reading *r, const xmlNode *type)
{
	_cleanup_free_ char *name = attribute(type, "name");
	_cleanup_free_ char *path = attribute(child(type, "resourcetypeRTRFile"), "name");
	_cleanup_free_ char *nodes = nodes_of(child(type, "resourcetypeNodeList"), "resourcetypeNode");
	_cleanup_json_ json_t *props = properties_of(type, false);
	json_t *data = table_of(r, TYPE_TABLE, name);

	if (!json_object_get(data, "rtr") && find_type_text(r, name, path, data) < 0)
		return -EINVAL;
	ju_set_str(data, "path", path);
	ju_set_str(data, "installed_nodes", nodes);
	if (json_object_get(props, "RT_system"))
		type_set_system(data, strieq(ju_str(props, "RT_system", ""), "TRUE"));
	return 0;
}

/* ---- groups and resources ---- */

/* True if the export says that the group had no Nodelist, and nobody has edited its nodes since. */
static bool had_no_node_list(const struct reading *r, const xmlNode *group, const char *nodes)
{
	_cleanup_free_ char *name = attribute(group, "name"), *all = NULL;
	_cleanup_(strlist_done) struct strlist names = { 0 };

	FOR_EACH_CHILD(node, child(r->root, "nodeList"), "node")
		strlist_take(&names, attribute(node, "name"));
	all = strlist_join(&names, ",");
	return ju_strf(r->properties, NULL, XML_ALL_NODES "%s", name) && streq(all, nodes);
}

/* A group without Nodelist has all nodes. */
static void read_node_list(struct reading *r, const xmlNode *group, json_t *data, bool is_new)
{
	_cleanup_free_ char *nodes = nodes_of(child(group, "resourcegroupNodeList"), "resourcegroupNode");
	const json_t *table = ju_obj(r->present, INFRASTRUCTURE);
	_cleanup_(buf_done) struct buf all = { 0 };

	for (unsigned id = infra_next_node(table, 0); id; id = infra_next_node(table, id))
		buf_printf(&all, "%s%s", all.len ? "," : "", infra_node(table, id, NODE_NAME));
	if (had_no_node_list(r, group, nodes)) {
		if (*group_setting(data, "Nodelist"))
			json_object_del(data, "rg.prop.Nodelist");
	} else if (*nodes && (is_new || *group_setting(data, "Nodelist") || !all.s || !streq(all.s, nodes))) {
		ju_set_str(data, "rg.prop.Nodelist", nodes);
	}
}

/* A resource stays if the file lists it in its group. */
static void drop_unlisted(const xmlNode *list, json_t *data)
{
	_cleanup_(strlist_done) struct strlist listed = { 0 }, present = { 0 };

	FOR_EACH_CHILD(c, list, "resourcegroupResource")
		strlist_take(&listed, attribute(c, "resourceRef"));
	group_resources(data, &present);
	for (size_t i = 0; list && i < present.n; i++)
		if (!strlist_has(&listed, present.v[i]))
			keys_replace(data, NULL, "rs.%s.", present.v[i]);
}

static int read_group(struct reading *r, const xmlNode *group)
{
	_cleanup_json_ json_t *props = properties_of(group, false), *all = properties_of(group, true);
	const char *suspended = ju_str(all, "Suspend_automatic_recovery", NULL), *key;
	_cleanup_free_ char *name = attribute(group, "name");
	json_t *data = table_of(r, GROUP_TABLE, name), *v;
	bool is_new = !json_object_size(data);

	read_node_list(r, group, data, is_new);
	if (is_new || child(group, "managedState"))
		ju_set_str(data, "rg.managed", has_value(group, "managedState", "true") ? "TRUE" : "FALSE");
	if (suspended)
		ju_set_str(props, "Suspend_automatic_recovery", suspended);
	if (child(group, "failoverMode"))
		ju_set_str(props, "RG_mode",
			   has_value(group, "failoverMode", "scalable") ? "SCALABLE" : "FAILOVER");
	json_object_foreach(props, key, v) {
		const struct prop_info *info = group_prop_find(key);

		if (migration_drops_property(key))
			continue;
		if (!info)
			return err_set(r->err, -EINVAL, "group %s: resource groups have no property %s", name,
				       key);
		if (!streq(group_setting(data, info->name), json_string_value(v)))
			ju_set_strf(data, json_string_value(v), "rg.prop.%s", info->name);
	}
	drop_unlisted(child(group, "resourcegroupResourceList"), data);
	return 0;
}

/* what: "enabled" or "monitored".  The XML has it for each node; a table has one value, and exceptions. */
static int read_switch(struct reading *r, const xmlNode *resource, json_t *data, const char *what)
{
	bool of_monitor = streq(what, "monitored"), any_on = false, any_off = false, differs;
	_cleanup_free_ char *rs = attribute(resource, "name"), *key = xasprintf("rs.%s.%s", rs, what);
	_cleanup_json_ json_t *off = json_object();
	unsigned id = 0;

	differs = !json_object_get(data, key);
	FOR_EACH_CHILD(node, child(resource, "resourceNodeList"), "resourceNode") {
		bool on = of_monitor ? !has_value(node, "monitoredState", "false")
				     : !has_value(node, "state", "disabled");
		_cleanup_free_ char *name = attribute(node, "nodeRef");

		if (need_node(r, name, &id) < 0)
			return -EINVAL;
		differs |= on != streq(ju_strf(data, ju_str(data, key, ""), "%s{%u}", key, id), "TRUE");
		any_on |= on;
		any_off |= !on;
		if (!on)
			ju_set_strf(off, "FALSE", "%s{%u}", key, id);
	}
	if (differs) {
		keys_replace(data, any_on ? off : NULL, "%s", key);
		ju_set_str(data, key, any_on || !any_off ? "TRUE" : "FALSE");
	}
	return 0;
}

static int read_property(struct reading *r, json_t *data, const char *rs, const struct rt *rt,
			 const char *name, const char *value)
{
	const struct rt_param *param = rt_param_find(rt, name);
	const char *open = strchr(name, '{'), *is;
	_cleanup_free_ char *key = param ? resource_key(rs, param) : NULL;
	_cleanup_free_ char *node = open ? xstrndup(open + 1, strcspn(open + 1, "}")) : NULL;
	unsigned id = 0;

	if (!param)
		return err_set(r->err, -EINVAL, "resource %s: type %s has no property %s", rs, rt->name,
			       name);
	if (node && need_node(r, node, &id) < 0)
		return -EINVAL;
	is = resource_setting(data, rs, param);
	if (!*is && streq(param->name, "Resource_project_name") && *value)
		is = group_setting(data, "RG_project_name");
	if (node)
		ju_set_strf(data, value, "%s{%u}", key, id);
	else if (!streq(is, value))
		ju_set_str(data, key, value);
	return 0;
}

/* The cluster checks the values. */
static void read_service_part(const struct reading *r, json_t *data, const char *rs)
{
	const char *part = ju_strf(r->properties, NULL, XML_SERVICE "%s", rs);
	_cleanup_free_ char *word = part ? xstrndup(part, strcspn(part, " ")) : NULL;

	if (!part)
		return;
	keys_replace(data, NULL, "rs.%s." SERVICE_KEY, rs);
	ju_set_strf(data, word, "rs.%s." SERVICE_PART_KEY, rs);
	if (strchr(part, ' '))
		ju_set_strf(data, strchr(part, ' ') + 1, "rs.%s." SERVICE_KEY, rs);
}

static int read_resource(struct reading *r, const xmlNode *resource)
{
	_cleanup_free_ char *rs = attribute(resource, "name"),
			    *group = attribute(resource, "resourcegroupRef");
	_cleanup_free_ char *type = attribute(resource, "resourcetypeRef"),
			    *table = xasprintf(GROUP_TABLE "%s", group);
	_cleanup_(rt_freep) struct rt *rt = tables_type(r->known, type);
	_cleanup_json_ json_t *props = properties_of(resource, false);
	const char *name;
	json_t *data, *v;

	if (!rt || !ju_obj(r->known, table))
		return err_set(r->err, -EINVAL,
			       "resource %s: %s %s is neither in the file nor in the cluster", rs,
			       rt ? "group" : "type", rt ? group : type);
	data = table_of(r, GROUP_TABLE, group);
	if (!streq(ju_strf(data, "", "rs.%s.type", rs), rt->name))
		keys_replace(data, NULL, "rs.%s.", rs);
	ju_set_strf(data, rt->name, "rs.%s.type", rs);
	read_service_part(r, data, rs);
	for (size_t i = 0; i < rt->param_count; i++)
		if (rt->params[i].per_node && json_object_get(props, rt->params[i].name))
			keys_replace(data, NULL, "rs.%s.ext.%s{", rs, rt->params[i].name);
	json_object_foreach(props, name, v)
		if (read_property(r, data, rs, rt, name, json_string_value(v)) < 0)
			return -EINVAL;
	return read_switch(r, resource, data, "enabled") ?: read_switch(r, resource, data, "monitored");
}

/* A file without this list says nothing about such tables, so they stay as they are. */
static int read_list(struct reading *r, const char *element, const char *prefix,
		     int (*read_one)(struct reading *r, const xmlNode *node))
{
	_cleanup_free_ char *name = xasprintf("%sList", element);
	const xmlNode *list = child(r->root, name);
	const char *table;
	json_t *data;

	FOR_EACH_CHILD(node, list, element)
		if (read_one(r, node) < 0)
			return -EINVAL;
	json_object_foreach(list || !prefix ? NULL : (json_t *)r->present, table, data)
		if (text_after(table, prefix))
			(void)table_of(r, table, "");
	return 0;
}

static bool has_elements(const xmlNode *root)
{
	return xmlChildElementCount((xmlNode *)root) > (child(root, "propertyList") ? 1 : 0);
}

int xml_tables(const char *text, size_t len, const json_t *present, const json_t *generations,
	       struct export_file *ret, struct err *err)
{
	_cleanup_json_ json_t *known = json_copy((json_t *)present), *said = json_object(),
			      *properties = NULL;
	struct reading r = {
		.present = present, .tables = ret->tables, .known = known, .said = said, .err = err
	};
	xmlDoc *doc = xml_parse(text, len, err);
	int result;

	if (!doc)
		return -EINVAL;
	r.root = xmlDocGetRootElement(doc);
	properties = properties_of(r.root, true);
	r.properties = properties;
	json_object_update(ret->generations, (json_t *)generations);
	if (!is_element(r.root, "cluster") || !has_elements(r.root))
		result = err_set(err, -EINVAL, "the XML describes nothing of a cluster");
	else
		result = read_cluster(&r, ret) ?: read_nodes(&r) ?: read_quorum(&r)
			 ?: read_list(&r, "resourcetype", TYPE_TABLE, read_type)
			 ?: read_list(&r, "resourcegroup", GROUP_TABLE, read_group)
			 ?: read_list(&r, "resource", NULL, read_resource);
	xmlFreeDoc(doc);
	return result;
}
