#include "base/infrastructure.h"

#include <stdio.h>

#include "base/buf.h"

struct field { const char *key, *dflt; };       /* key: below the cluster, node, link or device; dflt: the value if the table does not have the key */

static const struct field cluster_fields[INFRA_CLUSTER_COUNT] = {
	[CLUSTER_NAME]                = { "name", "cluster" },
	[CLUSTER_STATE]               = { "state", "enabled" },
	[CLUSTER_ID]                  = { "properties.cluster_id", "" },
	[CLUSTER_INSTALL_MODE]        = { "properties.installmode", "disabled" },
	[CLUSTER_TAKEOVER_MS]         = { "properties.takeover_time", "" },
	[CLUSTER_TAKEOVER_HIGHEST_MS] = { "properties.takeover_time_highest", "" },
	[CLUSTER_FENCING_POLICY]      = { "properties.fencing_policy", "lease" },
	[CLUSTER_GLOBAL_FENCING]      = { "properties.global_fencing", "prefer3" },
	[CLUSTER_QUARANTINE_DEATHS]   = { "properties.quarantine_deaths", "" },
	[CLUSTER_QUARANTINE_MINUTES]  = { "properties.quarantine_minutes", "" },
	[CLUSTER_LOGHOST_TIMEOUT]     = { "properties.loghost_timeout", "180" },
	[CLUSTER_TRANSITION_TIMEOUT]  = { "properties.transition_timeout", "720" },
	[CLUSTER_MIN_PROBE_TIMEOUT]   = { "properties.min_probe_timeout", "60" },
	[CLUSTER_PRIVATE_NET]         = { "properties.private_net_number", "172.16.0.0" },
	[CLUSTER_LEVEL]               = { "properties.level", "1" },
	[CLUSTER_FENCING_ACTION]      = { "properties.fencing_action", "off" },
	[CLUSTER_FENCING_STARTUP_DELAY] = { "properties.fencing_startup_delay", "300" },
	[CLUSTER_HEARTBEAT_MS]        = { "properties.transport_heartbeat_timeout", "" },
	[CLUSTER_HEARTBEAT_HIGHEST_MS] = { "properties.heartbeat_timeout_highest", "" },
	[CLUSTER_RESTRICT_OUTPUT]     = { "properties.restrict_output", "disabled" },
	[CLUSTER_NEW_NODES]           = { "properties.auth_joinlist_hostslist", "" },
	[CLUSTER_CALM_RING]           = { "properties.calm_ring", "enabled" },
	[CLUSTER_MAX_PATIENCE_MS]     = { "properties.max_patience", "0" },
	[CLUSTER_MACHINES_PAUSE]      = { "properties.machines_pause", "auto" },
	[CLUSTER_ACCEPTS_CLEAR_DRBD] = { "properties.accept_unencrypted_drbd", "no" },
	[CLUSTER_ACCEPTS_UNFENCED] = { "properties.accept_unfenced_data", "no" },
	[CLUSTER_FORCED_EPOCH]        = { "properties.forced_epoch", "" },
};
static const struct field node_fields[INFRA_NODE_COUNT] = {
	[NODE_NAME]            = { "name", "" },
	[NODE_STATE]           = { "state", "enabled" },
	[NODE_VOTES]           = { "properties.quorum_vote", "1" },
	[NODE_DEFAULT_VOTES]   = { "properties.quorum_defaultvote", "1" },
	[NODE_RESERVATION_KEY] = { "properties.quorum_resv_key", "" },
	[NODE_PRIVATE_NAME]    = { "properties.private_hostname", "" },
	[NODE_STANDBY]         = { "properties.standby", "" },
	[NODE_ADDED_BY]        = { "properties.added_by", "" },
	[NODE_SITE]            = { "properties.site", "" },
	[NODE_STANDBY_BY]      = { "properties.standby_by", "" },
};
static const struct field link_fields[INFRA_LINK_COUNT] = {
	[LINK_ADAPTER]   = { "name", "" },
	[LINK_STATE]     = { "state", "enabled" },
	[LINK_ADDRESS]   = { "properties.ip_address", "" },
	[LINK_TRANSPORT] = { "properties.transport_type", "knet" },
	[LINK_PUBLIC]    = { "properties.public_network", "" },
};
static const struct field device_fields[INFRA_DEVICE_COUNT] = {
	[DEVICE_NAME]        = { "name", "" },
	[DEVICE_STATE]       = { "state", "enabled" },
	[DEVICE_VOTES]       = { "properties.votecount", "0" },
	[DEVICE_TYPE]        = { "properties.type", "" },
	[DEVICE_ACCESS_MODE] = { "properties.access_mode", "" },
	[DEVICE_ADDED_BY]    = { "properties.added_by", "" },
	[DEVICE_SITE]        = { "properties.site", "" },
};

/* ---- keys; only from parts that users cannot choose, so their length is limited ---- */

struct key { char text[160]; };

static struct key _printf_(1, 2) make_key(const char *fmt, ...)
{
	struct key key;
	va_list ap;
	int n;

	va_start(ap, fmt);
	n = vsnprintf(key.text, sizeof key.text, fmt, ap);
	va_end(ap);
	assert(n > 0 && (size_t)n < sizeof key.text);
	return key;
}

static struct key cluster_key(const char *rest)                { return make_key("cluster.%s", rest); }
static struct key node_key(unsigned node, const char *rest)    { return make_key("cluster.nodes.%u.%s", node, rest); }
static struct key device_key(unsigned device, const char *rest) { return make_key("cluster.quorum_devices.%u.%s", device, rest); }

static struct key link_key(unsigned node, size_t link, const char *rest)
{
	return make_key("cluster.nodes.%u.adapters.%zu.%s", node, link + 1, rest);
}

static void put_text(json_t *table, const char *key, const char *value)
{
	if (*value)
		ju_set_str(table, key, value);
	else
		json_object_del(table, key);
}

/* ---- reading ---- */

const char *infra_cluster(const json_t *table, enum infra_cluster_field f)
{
	return ju_str(table, cluster_key(cluster_fields[f].key).text, cluster_fields[f].dflt);
}

uint32_t infra_cluster_number(const json_t *table, enum infra_cluster_field f)
{
	return (uint32_t)strtoul(infra_cluster(table, f), NULL, 10);
}

const char *infra_node(const json_t *table, unsigned node, enum infra_node_field f)
{
	return ju_str(table, node_key(node, node_fields[f].key).text, node_fields[f].dflt);
}

const char *infra_link(const json_t *table, unsigned node, size_t link, enum infra_link_field f)
{
	return ju_str(table, link_key(node, link, link_fields[f].key).text, link_fields[f].dflt);
}

bool infra_link_complete(const json_t *table, size_t link)
{
	unsigned nodes = 0;

	for (unsigned id = infra_next_node(table, 0); id; id = infra_next_node(table, id), nodes++)
		if (!*infra_link(table, id, link, LINK_ADDRESS))
			return false;
	return nodes > 0;
}

bool infra_link_enabled(const json_t *table, size_t link)
{
	for (unsigned id = infra_next_node(table, 0); id; id = infra_next_node(table, id))
		if (streq(infra_link(table, id, link, LINK_STATE), "disabled"))
			return false;
	return infra_link_complete(table, link);
}

bool infra_link_is_public(const json_t *table, size_t link)
{
	for (unsigned id = link == PUBLIC_LINK ? infra_next_node(table, 0) : 0; id; id = infra_next_node(table, id))
		if (*infra_link(table, id, link, LINK_PUBLIC))
			return true;
	return false;
}

bool infra_link_used(const json_t *table, size_t link)
{
	return infra_link_enabled(table, link) && !infra_link_is_public(table, link);
}

const char *infra_private_address(const json_t *table, unsigned node, size_t link)
{
	return infra_link_is_public(table, link) ? "" : infra_link(table, node, link, LINK_ADDRESS);
}

unsigned infra_used_links(const json_t *table)
{
	return infra_enabled_links(table) & ~((unsigned)infra_link_is_public(table, PUBLIC_LINK) << PUBLIC_LINK);
}

unsigned infra_enabled_links(const json_t *table)
{
	unsigned links = 0;

	for (size_t link = 0; link < LINKS_MAX; link++)
		links |= infra_link_enabled(table, link) ? 1u << link : 0;
	return links;
}

const char *infra_device(const json_t *table, unsigned device, enum infra_device_field f)
{
	return ju_str(table, device_key(device, device_fields[f].key).text, device_fields[f].dflt);
}

const char *infra_device_property(const json_t *table, unsigned device, const char *name, const char *dflt)
{
	return ju_strf(table, dflt, "cluster.quorum_devices.%u.properties.%s", device, name);
}

const char *infra_cluster_property(const json_t *table, const char *name, const char *dflt)
{
	return ju_strf(table, dflt, "cluster.properties.%s", name);
}

const char *infra_node_property(const json_t *table, unsigned node, const char *name, const char *dflt)
{
	return ju_strf(table, dflt, "cluster.nodes.%u.properties.%s", node, name);
}

const char *infra_adapter_port(const json_t *table, unsigned node, size_t link, unsigned port, const char *field, const char *dflt)
{
	return ju_strf(table, dflt, "cluster.nodes.%u.adapters.%zu.ports.%u.%s", node, link + 1, port, field);
}

const char *infra_switch(const json_t *table, unsigned id, const char *field, const char *dflt)
{
	return ju_strf(table, dflt, "cluster.blackboxes.%u.%s", id, field);
}

const char *infra_cable(const json_t *table, unsigned id, const char *field, const char *dflt)
{
	return ju_strf(table, dflt, "cluster.cables.%u.%s", id, field);
}

/* "cluster.nodes.1.adapters.1.ports.1" */
bool infra_end(const json_t *table, const char *end, struct infra_end *ret)
{
	unsigned link = 0;

	*ret = (struct infra_end) { .port = ju_strf(table, "?", "%s.name", end) };
	if (sscanf(end, "cluster.nodes.%u.adapters.%u.", &ret->node, &link) == 2 && link)
		ret->link = link - 1;
	else
		return sscanf(end, "cluster.blackboxes.%u.", &ret->box) == 1;
	return true;
}

bool infra_has_port(const json_t *table, unsigned device, unsigned node)
{
	return streq(ju_strf(table, "", "cluster.quorum_devices.%u.properties.path_%u", device, node), "enabled");
}

static json_t *below(const json_t *table, struct key prefix)
{
	_cleanup_json_ json_t *found = json_object();
	_cleanup_free_ const char **keys = NULL;
	json_t *ret = json_object(), *value;
	size_t len = strlen(prefix.text);
	const char *key;

	if (prefix.text[len - 1] == '.')
		len--;                  /* the whole object */
	json_object_foreach((json_t *)table, key, value)
		if (strncmp(key, prefix.text, len) == 0 && key[len] == '.')
			json_object_set(found, key + len + 1, value);
	keys = ju_keys(found);
	for (size_t i = 0; keys[i]; i++)
		json_object_set(ret, keys[i], json_object_get(found, keys[i]));
	return ret;
}

json_t *infra_below_cluster(const json_t *table, const char *part)                   { return below(table, cluster_key(part)); }
json_t *infra_below_node(const json_t *table, unsigned node, const char *part)       { return below(table, node_key(node, part)); }
json_t *infra_below_device(const json_t *table, unsigned device, const char *part)   { return below(table, device_key(device, part)); }

unsigned infra_next_node(const json_t *table, unsigned after)
{
	return ju_next_id(table, "cluster.nodes.", ".name", after, NODE_ID_MAX);
}

unsigned infra_find_node(const json_t *table, const char *name)
{
	unsigned id = infra_next_node(table, 0);

	while (id && !streq(infra_node(table, id, NODE_NAME), name))
		id = infra_next_node(table, id);
	return id;
}

unsigned infra_next_device(const json_t *table, unsigned after)
{
	return ju_next_id(table, "cluster.quorum_devices.", ".name", after, DEVICE_ID_MAX);
}

unsigned infra_find_device(const json_t *table, const char *name)
{
	unsigned id = infra_next_device(table, 0);

	while (id && !streq(infra_device(table, id, DEVICE_NAME), name))
		id = infra_next_device(table, id);
	return id;
}

static struct key container_key(unsigned id, const char *rest) { return make_key("cluster.containers.%u.%s", id, rest); }

const char *infra_container_name(const json_t *table, unsigned id) { return ju_str(table, container_key(id, "name").text, ""); }

unsigned infra_container_node(const json_t *table, unsigned id)
{
	int node;

	return number_parse(ju_str(table, container_key(id, "node").text, ""), 1, NODE_ID_MAX, &node) < 0 ? 0 : (unsigned)node;
}

bool infra_is_global_zone(const char *name, const char *node)
{
	return !strchr(node, ':') && strncmp(name, node, strlen(node)) == 0 && streq(name + strlen(node), ":global");
}

/* ---- writing ---- */

void infra_set_container(json_t *table, unsigned id, unsigned node, const char *name)
{
	_cleanup_free_ char *number = xasprintf("%u", node);

	put_text(table, container_key(id, "name").text, name);
	put_text(table, container_key(id, "node").text, *name ? number : "");
}

void infra_set_cluster(json_t *table, enum infra_cluster_field f, const char *value)
{
	put_text(table, cluster_key(cluster_fields[f].key).text, value);
}

void infra_set_node(json_t *table, unsigned node, enum infra_node_field f, const char *value)
{
	put_text(table, node_key(node, node_fields[f].key).text, value);
}

void infra_set_node_at(json_t *table, unsigned node, const char *rest, const char *value)
{
	_cleanup_free_ char *key = xasprintf("cluster.nodes.%u.%s", node, rest);        /* allocated: `rest` may be of any length */

	put_text(table, key, value);
}

void infra_set_link(json_t *table, unsigned node, size_t link, enum infra_link_field f, const char *value)
{
	put_text(table, link_key(node, link, link_fields[f].key).text, value);
}

void infra_set_device(json_t *table, unsigned device, enum infra_device_field f, const char *value)
{
	put_text(table, device_key(device, device_fields[f].key).text, value);
}

void infra_set_device_property(json_t *table, unsigned device, const char *name, const char *value)
{
	ju_set_strf(table, value, "cluster.quorum_devices.%u.properties.%s", device, name);
}

void infra_set_port(json_t *table, unsigned device, unsigned node)
{
	ju_set_strf(table, "enabled", "cluster.quorum_devices.%u.properties.path_%u", device, node);
}

static void copy_below(json_t *to, const json_t *from, struct key prefix)
{
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)from, key, v)
		if (strncmp(key, prefix.text, strlen(prefix.text)) == 0)
			json_object_set(to, key, v);
}

void infra_copy_node(json_t *to, const json_t *from, unsigned node)       { copy_below(to, from, node_key(node, "")); }
void infra_copy_device(json_t *to, const json_t *from, unsigned device)   { copy_below(to, from, device_key(device, "")); }

static void remove_below(json_t *table, struct key prefix)
{
	const char *key;
	json_t *v;
	void *tmp;

	json_object_foreach_safe(table, tmp, key, v)
		if (strncmp(key, prefix.text, strlen(prefix.text)) == 0)
			json_object_del(table, key);
}

void infra_remove_node(json_t *table, unsigned node)
{
	remove_below(table, node_key(node, ""));
	for (unsigned device = 1; device <= DEVICE_ID_MAX; device++)
		json_object_del(table, make_key("cluster.quorum_devices.%u.properties.path_%u", device, node).text);
}

void infra_remove_link(json_t *table, unsigned node, size_t link) { remove_below(table, link_key(node, link, "")); }
void infra_remove_device(json_t *table, unsigned device) { remove_below(table, device_key(device, "")); }

bool infra_name_ok(const char *name)
{
	size_t n = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.");

	return n >= 1 && n <= INFRA_NAME_MAX && !name[n] && !strchr("-_.", name[0]);
}

const char *infra_site_in_other_case(const json_t *table, const char *site)
{
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)table, key, v)
		if (text_ends_with(key, ".properties.site") && strieq(json_string_value(v), site) && !streq(json_string_value(v), site))
			return json_string_value(v);
	return NULL;
}
