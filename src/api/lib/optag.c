/* The table of tags, and the functions that find their values in the answers of the daemon. */
#include "api/lib/optag.h"

#include <syslog.h>

#include "base/dependency.h"
#include "base/serving.h"

static json_t *fail(struct optag_query *q, scha_err_t error)
{
	q->error = error;
	return NULL;
}

/* ---- the answers ---- */

#define REPLACE(member, type, json) do { shape_free(member); (member) = type##_read(json); } while (0)

void optag_replies_set(struct optag_replies *replies, enum optag_object object, const json_t *json)
{
	if (object == OPTAG_CLUSTER)
		REPLACE(replies->cluster, get_cluster_reply, json);
	else if (object == OPTAG_RESOURCE)
		REPLACE(replies->resource, get_resource_reply, json);
	else if (object == OPTAG_GROUP)
		REPLACE(replies->group, get_group_reply, json);
	else
		REPLACE(replies->type, get_type_reply, json);
}

void optag_replies_done(struct optag_replies *replies)
{
	shape_free(replies->cluster);
	shape_free(replies->resource);
	shape_free(replies->group);
	shape_free(replies->type);
}

/* A member of the answer.  Without it the tag counts as unknown. */
static json_t *field(struct optag_query *q)
{
	return json_incref(json_object_get(q->reply, q->key)) ?: fail(q, SCHA_ERR_TAG);
}

static json_t *texts_of(const struct strlist *texts)
{
	json_t *list = json_array();

	FOR_ALL(text, *texts)
		ju_push(list, ju_string(text));
	return list;
}

/* ---- cluster ---- */

typedef json_t *node_value_fn(const struct node_config *node);

static json_t *name_of(const struct node_config *node) { return ju_string(node->name); }
static json_t *id_of(const struct node_config *node)   { return json_integer(node->id); }
static json_t *zone_of(const struct node_config *node) { return json_sprintf("%s:global", node->name); }
static json_t *private_name_of(const struct node_config *node)
{
	return *node->private_name ? ju_string(node->private_name) : json_sprintf("clusternode%d-priv", (int)node->id);
}

static const struct node_config *member_by_id(const struct optag_query *q)
{
	FOR_ALL(node, q->of.cluster->nodes)
		if (node->id == (int64_t)q->nodeid)
			return node;
	return NULL;
}

static json_t *of_member(struct optag_query *q, const char *name, node_value_fn *value)
{
	const struct node_config *node = FIND(q->of.cluster->nodes, name, name);

	return node ? value(node) : fail(q, SCHA_ERR_NODE);
}

static json_t *members_map(struct optag_query *q, node_value_fn *value)
{
	json_t *list = json_array();

	FOR_ALL(node, q->of.cluster->nodes)
		ju_push(list, value(node));
	return list;
}

static json_t *all_nodenames(struct optag_query *q)      { return members_map(q, name_of); }
static json_t *all_nodeids(struct optag_query *q)        { return members_map(q, id_of); }
static json_t *all_private_names(struct optag_query *q)  { return members_map(q, private_name_of); }
static json_t *nodename_of_id(struct optag_query *q)     { return member_by_id(q) ? name_of(member_by_id(q)) : fail(q, SCHA_ERR_NODE); }
static json_t *nodeid_of_name(struct optag_query *q)     { return of_member(q, q->name, id_of); }
static json_t *private_name_node(struct optag_query *q)  { return of_member(q, q->name, private_name_of); }
static json_t *private_name_local(struct optag_query *q) { return of_member(q, q->of.cluster->self, private_name_of); }
static json_t *zone_local(struct optag_query *q)         { return ju_string(q->of.cluster->has.zone ? q->of.cluster->zone : "global"); }
static json_t *syslog_facility(struct optag_query *q)    { return json_integer(LOG_DAEMON); }

/* Appends the names of the containers of one node; 0: of all. */
static json_t *add_containers(struct optag_query *q, json_t *list, int64_t node_id)
{
	FOR_ALL(container, q->of.cluster->containers)
		if (!node_id || container->node_id == node_id)
			ju_push(list, ju_string(container->name));
	return list;
}

static json_t *all_zones(struct optag_query *q)      { return add_containers(q, members_map(q, zone_of), 0); }
static json_t *all_containers(struct optag_query *q) { return add_containers(q, json_array(), 0); }

static json_t *zones_of_id(struct optag_query *q)
{
	const struct node_config *node = member_by_id(q);

	return node ? add_containers(q, ju_pack("[o]", zone_of(node)), q->nodeid) : fail(q, SCHA_ERR_NODE);
}

static json_t *containers_of_id(struct optag_query *q)
{
	return member_by_id(q) ? add_containers(q, json_array(), q->nodeid) : fail(q, SCHA_ERR_NODE);
}

static json_t *nodestate_of(struct optag_query *q, const char *name)
{
	const struct container *container = FIND(q->of.cluster->containers, name, name);
	const struct node_config *node = FIND(q->of.cluster->nodes, name, name);

	if (!container && !node)
		return fail(q, SCHA_ERR_NODE);
	return ju_string(streq(container ? container->state : node->state, "UP") ? "UP" : "DOWN");
}

static json_t *nodestate_node(struct optag_query *q)  { return nodestate_of(q, q->name); }
static json_t *nodestate_local(struct optag_query *q) { return nodestate_of(q, q->of.cluster->self); }

/* Names of limits are compared without regard to case. */
static const struct node_limit *limit_find(const struct node_limit_list *limits, const char *name)
{
	FOR_ALL(limit, *limits)
		if (strieq(limit->name, name))
			return limit;
	return NULL;
}

/* The names of the limits of all nodes, each once. */
static json_t *all_limits(struct optag_query *q)
{
	_cleanup_list_ struct node_limit_list limits = { 0 };
	json_t *names;

	FOR_ALL(node, q->of.cluster->nodes)
		FOR_ALL(limit, node->loadlimits)
			if (!limit_find(&limits, limit->name))
				LIST_ADD(limits, limit);
	names = json_array();
	FOR_ALL(limit, limits)
		ju_push(names, ju_string(limit->name));
	return names;
}

/* "node=VALUE" for each node.  A node without this limit gets the default values. */
static json_t *limit_of_nodes(struct optag_query *q, json_t *(*text)(const char *node, long long soft, long long hard))
{
	json_t *list = json_array();
	bool known = false;

	FOR_ALL(node, q->of.cluster->nodes) {
		const struct node_limit *limit = limit_find(&node->loadlimits, q->name) ?: &no_node_limit;

		known |= limit->json != NULL;
		ju_push(list, text(node->name, limit->soft, limit->has.hard ? limit->hard : -1));
	}
	if (known)
		return list;
	json_decref(list);
	return fail(q, SCHA_ERR_PROP);
}

static json_t *hard_text(const char *node, long long soft, long long hard) { return json_sprintf("%s=%lld", node, hard); }
static json_t *soft_text(const char *node, long long soft, long long hard) { return json_sprintf("%s=%lld", node, soft); }
static json_t *both_text(const char *node, long long soft, long long hard) { return json_sprintf("%s=%lld/%lld", node, soft, hard); }

static json_t *hard_limits(struct optag_query *q)  { return limit_of_nodes(q, hard_text); }
static json_t *soft_limits(struct optag_query *q)  { return limit_of_nodes(q, soft_text); }
static json_t *limit_props(struct optag_query *q)  { return limit_of_nodes(q, both_text); }

/* ---- resource ---- */

const struct property *optag_property(const struct get_resource_reply *resource, const char *name)
{
	FOR_ALL(prop, resource->properties)
		if (strieq(prop->name, name))
			return prop;
	return &no_property;
}

/* A node that is not in the Nodelist has an empty record, and the resource is offline there. */
static const struct resource_instance *on_node(const struct optag_query *q, const char *name)
{
	return FIND(q->of.resource->nodes, node, name) ?: &no_resource_instance;
}

static const struct resource_instance *here(const struct optag_query *q) { return on_node(q, q->of.resource->self); }

static json_t *property(struct optag_query *q)
{
	const struct property *prop = optag_property(q->of.resource, q->key);

	return prop->has.value ? ju_string(prop->value) : fail(q, SCHA_ERR_PROP);
}

/* The names of the resources that this one depends on while it runs on this node.  "db@node1" applies only on node1. */
static json_t *dependencies(struct optag_query *q)
{
	const struct property *prop = optag_property(q->of.resource, q->key);
	_cleanup_(strlist_done) struct strlist names = { 0 };

	if (!prop->has.value)
		return fail(q, SCHA_ERR_PROP);
	dependency_names_on(prop->value, q->of.resource->self, (unsigned)q->of.resource->self_id, &names);
	return texts_of(&names);
}

static json_t *extension_names(struct optag_query *q)
{
	json_t *list = json_array();

	FOR_ALL(prop, q->of.resource->properties)
		if (prop->extension)
			ju_push(list, ju_string(prop->name));
	return list;
}

/* The property.  If it has values per node, "value" is that of the given node. */
static json_t *extension_on(struct optag_query *q, const char *node)
{
	const struct property *prop = optag_property(q->of.resource, q->prop);

	if (!prop->extension)
		return fail(q, SCHA_ERR_PROP);
	if (prop->hidden)
		return fail(q, SCHA_ERR_ACCESS);
	return ju_pack("{ss,ss}", "type", prop->type, "value", ju_str(prop->values, node, prop->value));
}

static json_t *extension(struct optag_query *q)      { return extension_on(q, q->of.resource->self); }
static json_t *extension_node(struct optag_query *q) { return on_node(q, q->name)->json ? extension_on(q, q->name) : fail(q, SCHA_ERR_NODE); }

/* The switch of the node, if it has its own; else the switch of the resource. */
static json_t *switch_of(struct optag_query *q, const struct resource_instance *on)
{
	if (q->of.resource->no_monitor && streq(q->key, "monitored"))
		return json_false();
	return json_incref(json_object_get(on->json, q->key)) ?: field(q);
}

static json_t *local_switch(struct optag_query *q) { return switch_of(q, here(q)); }

static json_t *switch_node(struct optag_query *q)
{
	const struct resource_instance *on = on_node(q, q->name);

	return on->json ? switch_of(q, on) : fail(q, SCHA_ERR_NODE);
}

/* The value computed from the dependencies on address resources, if there is one, even if the type does not declare the property.  Else the
 * property itself. */
static json_t *network_resources(struct optag_query *q)
{
	return q->of.resource->network_resources.n ? texts_of(&q->of.resource->network_resources) : property(q);
}

/* The RGM calls a resource without a monitor ONLINE, because nothing is missing.  Agents expect ONLINE_NOT_MONITORED. */
static json_t *state_on(const struct optag_query *q, const struct resource_instance *on)
{
	if (q->of.resource->no_monitor && streq(on->state, "ONLINE"))
		return ju_string("ONLINE_NOT_MONITORED");
	return ju_string(on->has.state ? on->state : "OFFLINE");
}

static json_t *status_on(const struct resource_instance *on) { return json_incref(on->json) ?: ju_pack("{ss}", "status", "OFFLINE"); }

static bool names_node(const struct optag_query *q)
{
	const struct get_cluster_reply *cluster = q->of.cluster ?: &no_get_cluster_reply;

	return on_node(q, q->name)->json || FIND(cluster->nodes, name, q->name) || FIND(cluster->containers, name, q->name);
}

static json_t *local_state(struct optag_query *q)  { return state_on(q, here(q)); }
static json_t *local_status(struct optag_query *q) { return status_on(here(q)); }
static json_t *status_node(struct optag_query *q)  { return names_node(q) ? status_on(on_node(q, q->name)) : fail(q, SCHA_ERR_NODE); }

static json_t *state_node(struct optag_query *q)
{
	return names_node(q) ? state_on(q, on_node(q, q->name)) : fail(q, SCHA_ERR_NODE);
}

/* Restarts are counted over Retry_interval; a type without it does not count. */
static json_t *restarts_of(struct optag_query *q, const struct resource_instance *on)
{
	if (!optag_property(q->of.resource, "Retry_interval")->json)
		return fail(q, SCHA_ERR_RT);
	return json_integer(ju_int(on->json, q->key, 0));
}

static json_t *restarts(struct optag_query *q) { return restarts_of(q, here(q)); }

static json_t *restarts_zone(struct optag_query *q)
{
	const char *self = q->of.resource->self;
	bool global = streq(q->name, "global");
	_cleanup_free_ char *node = xasprintf("%.*s%s%s", (int)strcspn(self, ":"), self, global ? "" : ":", global ? "" : q->name);
	const struct resource_instance *on = on_node(q, node);

	return on->json || global ? restarts_of(q, on) : fail(q, SCHA_ERR_NODE);
}

/* ---- group ---- */

static json_t *group_property(struct optag_query *q)
{
	return json_incref(ju_get_nocase(q->of.group->properties, q->key)) ?: fail(q, SCHA_ERR_TAG);
}

static json_t *rg_state_of(const struct get_group_reply *group, const struct group_on_node *on)
{
	return ju_string(group->has.managed && !group->managed ? "UNMANAGED" : on->has.state ? group_state_keyword(on) : "OFFLINE");
}

static json_t *rg_state(struct optag_query *q)
{
	return rg_state_of(q->of.group, FIND(q->of.group->nodes, node, q->of.group->self) ?: &no_group_on_node);
}

static json_t *rg_state_node(struct optag_query *q)
{
	const struct group_on_node *on = FIND(q->of.group->nodes, node, q->name) ?: &no_group_on_node;

	return on->has.state ? rg_state_of(q->of.group, on) : fail(q, SCHA_ERR_NODE);
}

/* ---- type ---- */

static json_t *method(struct optag_query *q) { return ju_string(ju_str(q->of.type->methods, q->key, "")); }

/* An empty list means all nodes. */
static json_t *installed_nodes(struct optag_query *q)
{
	return q->of.type->installed_nodes.n ? texts_of(&q->of.type->installed_nodes) : ju_pack("[s]", "*");
}

static const struct optag table[] = {
#define CLUSTER  .object = OPTAG_CLUSTER
#define RESOURCE .object = OPTAG_RESOURCE
#define GROUP    .object = OPTAG_GROUP
#define TYPE     .object = OPTAG_TYPE
#define NAMED    .in = OPTAG_IN_NAME
#define BY_ID    .in = OPTAG_IN_NODEID
	{ "CLUSTERNAME",               CLUSTER, .out = OPTAG_STRING, .value = field, .key = "name" },
	{ "NODENAME_LOCAL",            CLUSTER, .out = OPTAG_STRING, .value = field, .key = "self" },
	{ "NODENAME_NODEID",           CLUSTER, BY_ID, OPTAG_STRING, nodename_of_id },
	{ "NODEID_LOCAL",              CLUSTER, .out = OPTAG_UINT, .value = field, .key = "self_id" },
	{ "NODEID_NODENAME",           CLUSTER, NAMED, OPTAG_UINT, nodeid_of_name },
	{ "ALL_NODENAMES",             CLUSTER, .out = OPTAG_STRARRAY, .value = all_nodenames },
	{ "ALL_NODEIDS",               CLUSTER, .out = OPTAG_UINTARRAY, .value = all_nodeids },
	{ "NODESTATE_LOCAL",           CLUSTER, .out = OPTAG_NODESTATE, .value = nodestate_local, .dynamic = true },
	{ "NODESTATE_NODE",            CLUSTER, NAMED, OPTAG_NODESTATE, nodestate_node, .dynamic = true },
	{ "PRIVATELINK_HOSTNAME_LOCAL", CLUSTER, .out = OPTAG_STRING, .value = private_name_local },
	{ "PRIVATELINK_HOSTNAME_NODE", CLUSTER, NAMED, OPTAG_STRING, private_name_node },
	{ "ALL_PRIVATELINK_HOSTNAMES", CLUSTER, .out = OPTAG_STRARRAY, .value = all_private_names },
	{ "SYSLOG_FACILITY",           CLUSTER, .out = OPTAG_INT, .value = syslog_facility },
	{ "ALL_RESOURCEGROUPS",        CLUSTER, .out = OPTAG_STRARRAY, .value = field, .key = "groups" },
	{ "ALL_RESOURCETYPES",         CLUSTER, .out = OPTAG_STRARRAY, .value = field, .key = "types" },
	{ "ALL_ZONES",                 CLUSTER, .out = OPTAG_STRARRAY, .value = all_zones },
	{ "ALL_ZONES_NODEID",          CLUSTER, BY_ID, OPTAG_STRARRAY, zones_of_id },
	{ "ALL_NONGLOBAL_ZONES",       CLUSTER, .out = OPTAG_STRARRAY, .value = all_containers },
	{ "ALL_NONGLOBAL_ZONES_NODEID", CLUSTER, BY_ID, OPTAG_STRARRAY, containers_of_id },
	{ "ZONE_LOCAL",                CLUSTER, .out = OPTAG_STRING, .value = zone_local },
	{ "ALL_LOADLIMITS",            CLUSTER, .out = OPTAG_STRARRAY, .value = all_limits },
	{ "HARD_LOADLIMIT",            CLUSTER, NAMED, OPTAG_STRARRAY, hard_limits },
	{ "SOFT_LOADLIMIT",            CLUSTER, NAMED, OPTAG_STRARRAY, soft_limits },
	{ "LOADLIMIT_PROPS",           CLUSTER, NAMED, OPTAG_STRARRAY, limit_props },
	{ "ALL_PSTRINGS",              CLUSTER, .out = OPTAG_STRARRAY },

#define PROP(name, type, of) { name, RESOURCE, .out = OPTAG_##type, .value = property, .key = of }
	PROP("R_DESCRIPTION", STRING, "R_description"),
	{ "TYPE",         RESOURCE, .out = OPTAG_STRING, .value = field, .key = "type" },
	{ "TYPE_VERSION", RESOURCE, .out = OPTAG_STRING, .value = field, .key = "type_version" },
	{ "GROUP",        RESOURCE, .out = OPTAG_STRING, .value = field, .key = "group" },
	PROP("RESOURCE_PROJECT_NAME", STRING, "Resource_project_name"),
	PROP("LOAD_BALANCING_POLICY", STRING, "Load_balancing_policy"),
	{ "ON_OFF_SWITCH",         RESOURCE, .out = OPTAG_SWITCH, .value = local_switch, .key = "enabled" },
	{ "MONITORED_SWITCH",      RESOURCE, .out = OPTAG_SWITCH, .value = local_switch, .key = "monitored" },
	{ "ON_OFF_SWITCH_NODE",    RESOURCE, NAMED, OPTAG_SWITCH, switch_node, "enabled" },
	{ "MONITORED_SWITCH_NODE", RESOURCE, NAMED, OPTAG_SWITCH, switch_node, "monitored" },
	{ "RESOURCE_STATE",        RESOURCE, .out = OPTAG_RSSTATE, .value = local_state, .dynamic = true },
	{ "RESOURCE_STATE_NODE",   RESOURCE, NAMED, OPTAG_RSSTATE, state_node, .dynamic = true, .any_node = true },
	{ "STATUS",                RESOURCE, .out = OPTAG_STATUS, .value = local_status, .dynamic = true },
	{ "STATUS_NODE",           RESOURCE, NAMED, OPTAG_STATUS, status_node, .dynamic = true, .any_node = true },
	PROP("FAILOVER_MODE", FOMODE, "Failover_mode"),
	PROP("ELECTION_NEEDS", STRING, "Election_needs"),
	PROP("RETRY_COUNT", INT, "Retry_count"),
	PROP("RETRY_INTERVAL", INT, "Retry_interval"),
	PROP("CHEAP_PROBE_INTERVAL", INT, "Cheap_probe_interval"),
	PROP("THOROUGH_PROBE_INTERVAL", INT, "Thorough_probe_interval"),
	PROP("AFFINITY_TIMEOUT", INT, "Affinity_timeout"),
	PROP("CONN_THRESHOLD", INT, "Conn_threshold"),
#define RESTARTS(name, of) \
	{ name, RESOURCE, .out = OPTAG_INT, .value = restarts, .key = of, .dynamic = true }, \
	{ name "_ZONE", RESOURCE, NAMED, OPTAG_INT, restarts_zone, of, .dynamic = true }
	RESTARTS("NUM_RG_RESTARTS", "num_rg_restarts"),
	RESTARTS("NUM_RESOURCE_RESTARTS", "num_resource_restarts"),
	PROP("BOOT_TIMEOUT", INT, "Boot_timeout"),
	PROP("FINI_TIMEOUT", INT, "Fini_timeout"),
	PROP("INIT_TIMEOUT", INT, "Init_timeout"),
	PROP("MONITOR_CHECK_TIMEOUT", INT, "Monitor_check_timeout"),
	PROP("MONITOR_START_TIMEOUT", INT, "Monitor_start_timeout"),
	PROP("MONITOR_STOP_TIMEOUT", INT, "Monitor_stop_timeout"),
	PROP("POSITION_TIMEOUT", INT, "Position_timeout"),
	PROP("POSTNET_STOP_TIMEOUT", INT, "Postnet_stop_timeout"),
	PROP("PRENET_START_TIMEOUT", INT, "Prenet_start_timeout"),
	PROP("START_TIMEOUT", INT, "Start_timeout"),
	PROP("STOP_TIMEOUT", INT, "Stop_timeout"),
	PROP("UPDATE_TIMEOUT", INT, "Update_timeout"),
	PROP("VALIDATE_TIMEOUT", INT, "Validate_timeout"),
	PROP("SCALABLE", BOOLEAN, "Scalable"),
	PROP("UDP_AFFINITY", BOOLEAN, "UDP_affinity"),
	PROP("WEAK_AFFINITY", BOOLEAN, "Weak_affinity"),
	PROP("GENERIC_AFFINITY", BOOLEAN, "Generic_affinity"),
	PROP("ROUND_ROBIN", BOOLEAN, "Round_robin"),
	PROP("GLOBAL_ZONE_OVERRIDE", BOOLEAN, "Global_zone_override"),
	PROP("PRE_EVICT", BOOLEAN, "Pre_evict"),
	{ "NETWORK_RESOURCES_USED", RESOURCE, .out = OPTAG_STRARRAY, .value = network_resources, .key = "Network_resources_used" },
	PROP("PORT_LIST", STRARRAY, "Port_list"),
	PROP("LOAD_BALANCING_WEIGHTS", STRARRAY, "Load_balancing_weights"),
#define DEPENDENCIES(suffix, of) \
	{ "RESOURCE_DEPENDENCIES" suffix, RESOURCE, .out = OPTAG_STRARRAY, .value = dependencies, .key = of }, \
	PROP("RESOURCE_DEPENDENCIES_Q" suffix, STRARRAY, of)
	DEPENDENCIES("", "Resource_dependencies"),
	DEPENDENCIES("_WEAK", "Resource_dependencies_weak"),
	DEPENDENCIES("_RESTART", "Resource_dependencies_restart"),
	DEPENDENCIES("_OFFLINE_RESTART", "Resource_dependencies_offline_restart"),
	{ "ALL_EXTENSIONS", RESOURCE, .out = OPTAG_STRARRAY, .value = extension_names },
	{ "EXTENSION",      RESOURCE, OPTAG_IN_PROP, OPTAG_EXTPROP, extension },
	{ "EXTENSION_NODE", RESOURCE, OPTAG_IN_PROP_NODE, OPTAG_EXTPROP, extension_node },

#define GPROP(name, type, of) { name, GROUP, .out = OPTAG_##type, .value = group_property, .key = of }
	GPROP("RG_DESCRIPTION", STRING, "RG_description"),
	GPROP("PATHPREFIX", STRING, "Pathprefix"),
	GPROP("RG_PROJECT_NAME", STRING, "RG_project_name"),
	GPROP("RG_SLM_TYPE", STRING, "RG_SLM_type"),
	GPROP("RG_SLM_PSET_TYPE", STRING, "RG_SLM_pset_type"),
	GPROP("PREEMPTION_MODE", STRING, "Preemption_mode"),
	GPROP("TAKEOVER_AFTER", STRING, "Takeover_after"),
	GPROP("SITE", STRING, "Site"),
	GPROP("MAX_PATIENCE", INT, "Max_patience"),
	GPROP("DRAIN_TIMEOUT", INT, "Drain_timeout"),
	GPROP("HOT_STANDBY", BOOLEAN, "Hot_standby"),
	GPROP("COMPARED_FILES", STRARRAY, "Compared_files"),
	GPROP("EXCLUDED_FILES", STRARRAY, "Excluded_files"),
	GPROP("NODELIST", STRARRAY, "Nodelist"),
	{ "RESOURCE_LIST", GROUP, .out = OPTAG_STRARRAY, .value = field, .key = "resources" },
	GPROP("RG_DEPENDENCIES", STRARRAY, "RG_dependencies"),
	GPROP("RG_AFFINITIES", STRARRAY, "RG_affinities"),
	GPROP("GLOBAL_RESOURCES_USED", STRARRAY, "Global_resources_used"),
	GPROP("LOAD_FACTORS", STRARRAY, "Load_factors"),
	GPROP("MAXIMUM_PRIMARIES", INT, "Maximum_primaries"),
	GPROP("DESIRED_PRIMARIES", INT, "Desired_primaries"),
	GPROP("PINGPONG_INTERVAL", INT, "Pingpong_interval"),
	GPROP("PRIORITY", INT, "Priority"),
	GPROP("RG_SLM_CPU_SHARES", INT, "RG_SLM_CPU_SHARES"),
	GPROP("RG_SLM_PSET_MIN", INT, "RG_SLM_PSET_MIN"),
	GPROP("FAILBACK", BOOLEAN, "Failback"),
	GPROP("IMPL_NET_DEPEND", BOOLEAN, "Implicit_network_dependencies"),
	GPROP("IMPLICIT_NETWORK_DEPENDENCIES", BOOLEAN, "Implicit_network_dependencies"),
	GPROP("AUTO_START_ON_NEW_CLUSTER", BOOLEAN, "Auto_start_on_new_cluster"),
	GPROP("RG_SYSTEM", BOOLEAN, "RG_system"),
	{ "RG_IS_FROZEN", GROUP, .out = OPTAG_BOOLEAN, .value = group_property, .key = "RG_is_frozen", .dynamic = true },
	GPROP("SUSPEND_AUTOMATIC_RECOVERY", BOOLEAN, "Suspend_automatic_recovery"),
	GPROP("RG_MODE", RGMODE, "RG_mode"),
	{ "RG_STATE",      GROUP, .out = OPTAG_RGSTATE, .value = rg_state, .dynamic = true },
	{ "RG_STATE_NODE", GROUP, NAMED, OPTAG_RGSTATE, rg_state_node, .dynamic = true },

#define TYPED(name, type, of) { name, TYPE, .out = OPTAG_##type, .value = field, .key = of }
#define METHOD(name, of)      { name, TYPE, .out = OPTAG_STRING, .value = method, .key = of }
	TYPED("RT_DESCRIPTION", STRING, "description"),
	TYPED("RT_BASEDIR", STRING, "basedir"),
	TYPED("RT_VERSION", STRING, "version"),
	METHOD("START", "Start"),
	METHOD("STOP", "Stop"),
	METHOD("PRENET_START", "Prenet_start"),
	METHOD("POSTNET_STOP", "Postnet_stop"),
	METHOD("MONITOR_START", "Monitor_start"),
	METHOD("MONITOR_STOP", "Monitor_stop"),
	METHOD("MONITOR_CHECK", "Monitor_check"),
	METHOD("POSITION", "Position"),
	METHOD("VALIDATE", "Validate"),
	METHOD("UPDATE", "Update"),
	METHOD("INIT", "Init"),
	METHOD("FINI", "Fini"),
	METHOD("BOOT", "Boot"),
	TYPED("API_VERSION", INT, "api_version"),
	TYPED("SINGLE_INSTANCE", BOOLEAN, "single_instance"),
	TYPED("FAILOVER", BOOLEAN, "failover"),
	TYPED("PROXY", BOOLEAN, "proxy"),
	TYPED("GLOBAL_ZONE", BOOLEAN, "global_zone"),
	TYPED("IS_LOGICAL_HOSTNAME", BOOLEAN, "is_logical_hostname"),
	TYPED("IS_SHARED_ADDRESS", BOOLEAN, "is_shared_address"),
	TYPED("RT_SYSTEM", BOOLEAN, "system"),
	TYPED("INIT_NODES", INITNODES, "init_nodes"),
	{ "INSTALLED_NODES", TYPE, .out = OPTAG_STRARRAY, .value = installed_nodes },
	TYPED("PKGLIST", STRARRAY, "pkglist"),
	/* Resources are stored in the tables of groups, so the table of the type does not change with them. */
	{ "RESOURCE_LIST", TYPE, .out = OPTAG_STRARRAY, .value = field, .key = "resources", .dynamic = true },
};

size_t optag_count(void)
{
	return ARRAY_SIZE(table);
}

const struct optag *optag_at(size_t i)
{
	return &table[i];
}

const struct optag *optag_find(enum optag_object object, const char *tag)
{
	for (size_t i = 0; i < ARRAY_SIZE(table); i++)
		if (table[i].object == object && strieq(table[i].tag, tag))
			return &table[i];
	return object == OPTAG_RESOURCE ? optag_find(OPTAG_TYPE, tag) : NULL;
}

json_t *optag_value(const struct optag *optag, struct optag_query *q)
{
	json_t *value;

	if (!optag->value)
		return fail(q, SCHA_ERR_TAG);
	q->key = optag->key;
	q->reply = optag->object == OPTAG_CLUSTER ? q->of.cluster->json : optag->object == OPTAG_RESOURCE ? q->of.resource->json :
		   optag->object == OPTAG_GROUP ? q->of.group->json : q->of.type->json;
	q->error = SCHA_ERR_INTERNAL;
	value = optag->value(q);
	if (value)
		q->error = SCHA_ERR_NOERR;
	return value;
}
