/* A description (struct cluster_description), the same file for all nodes of a new cluster:
 *
 *   { "name": "demo", "takeover_time_ms": 640, "cluster_id": "0x3908EE1C",
 *     "nodes": [ { "name": "node1", "id": 1, "links": ["10.88.1.1", "10.88.2.1"] }, ... ] }
 *
 * Each node creates the table itself, with generation 1, so the tables must be equal.  Therefore nothing in them depends on the clock or
 * the machine. */
#include "cmd/install/infrastructure.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/shapes/install.h"
#include "cmd/install/networks.h"
#include "core/cmm/cmm.h"
#include "core/cmm/corosync_conf.h"


/* ---- description to table ---- */

int infrastructure_check_name(const char *kind, const char *name, struct err *err)
{
	if (infra_name_ok(name))
		return 0;
	return err_set(err, -EINVAL, "\"%s\" is not a valid %s name: use letters, digits, -, _ and dots, at most %d", name, kind, INFRA_NAME_MAX);
}

/* Unknown members are refused, because a misspelt one would have no effect.  The same holds for an optional text of another type. */
static int check_members(const json_t *object, const struct shape_info *shape, const char *where, struct err *err)
{
	const char *key;
	json_t *v;

	if (!json_is_object(object))
		return err_set(err, -EINVAL, "%s is not a JSON object", where);
	json_object_foreach((json_t *)object, key, v) {
		const struct shape_row *row = shape->rows;

		while (row->key && !streq(row->key, key))
			row++;
		if (!row->key)
			return err_set(err, -EINVAL, "%s has an unknown member \"%s\"", where, key);
		if (row->optional && row->kind == SHAPE_TEXT && !json_is_string(v) && !json_is_null(v))
			return err_set(err, -EINVAL, "%s: \"%s\" must be a text in quotes", where, key);
	}
	return 0;
}

static int cluster_id(const struct cluster_description *description, uint32_t *ret, struct err *err)
{
	const char *given = description->cluster_id;
	char *end;

	if (description->has.cluster_id) {
		unsigned long value = strtoul(given, &end, 16);

		if (!isxdigit((unsigned char)given[0]) || *end || value == 0 || value > UINT32_MAX)
			return err_set(err, -EINVAL, "cluster_id \"%s\" is not a 32-bit number like 0x3908EE1C", given);
		*ret = (uint32_t)value;
		return 0;
	}
	json_t *public = ju_pack("{ss, sO*}", "name", description->name, "nodes", json_object_get(description->json, "nodes"));
	_cleanup_free_ char *text = ju_dump(public);
	uint32_t hash = 2166136261u;

	json_decref(public);

	for (const char *s = text; *s; s++)
		hash = (hash ^ (unsigned char)*s) * 16777619u;
	*ret = hash ? hash : 1;
	return 0;
}

static bool is_address(const char *text)
{
	unsigned char raw[16];

	return inet_pton(AF_INET, text, raw) == 1 || inet_pton(AF_INET6, text, raw) == 1;
}

struct making { json_t *table; struct strlist used; uint32_t cluster_id; size_t links; nodeset ids; };

/* Names and addresses must be unique. */
static int claim(struct making *m, const char *kind, const char *text, const char *node, struct err *err)
{
	_cleanup_free_ char *key = xasprintf("%s %s", kind, text);

	if (strlist_has(&m->used, key))
		return err_set(err, -EINVAL, "node %s: %s is already used by another node", node, key);
	strlist_add(&m->used, key);
	return 0;
}

static int put_link(struct making *m, const json_t *link, const char *node, unsigned id, size_t k, struct err *err)
{
	_cleanup_shape_ const struct machine_link *given = machine_link_read(link);
	_cleanup_free_ char *dflt = xasprintf("priv%zu", k), *where = xasprintf("link %zu of node %s", k, node);
	const char *address = json_is_string(link) ? json_string_value(link) : given->address;
	const char *adapter = given->has.adapter ? given->adapter : dflt;
	int r;

	if (!json_is_string(link)) {
		r = check_members(link, &machine_link_shape, where, err);
		if (r < 0)
			return r;
	}
	if (!is_address(address))
		return err_set(err, -EINVAL, "%s: \"%s\" is not an IP address", where, address);
	if (!infra_name_ok(adapter))
		return err_set(err, -EINVAL, "%s: \"%s\" is not the name of an adapter", where, adapter);
	r = claim(m, "address", address, node, err);
	if (r < 0)
		return r;
	if (given->public && (k == 0 || k + 1 != m->links))
		return err_set(err, -EINVAL, "%s: only the last of several links can be public", where);
	if (k + 1 == m->links && __builtin_popcountll(m->ids) > 1 && given->public != infra_link_is_public(m->table, PUBLIC_LINK))
		return err_set(err, -EINVAL, "%s: it must be public on all nodes, or on none", where);
	if (given->public) {
		k = PUBLIC_LINK;
		infra_set_link(m->table, id, k, LINK_PUBLIC, "yes");
	}
	infra_set_link(m->table, id, k, LINK_ADAPTER, adapter);
	infra_set_link(m->table, id, k, LINK_STATE, "enabled");
	infra_set_link(m->table, id, k, LINK_ADDRESS, address);
	return 0;
}

static int put_node(struct making *m, const struct described_node *node, struct err *err)
{
	const char *name = node->name;
	int64_t id = json_object_get(node->json, "id") ? node->id : __builtin_popcountll(m->ids) + 1, votes = node->has.votes ? node->votes : 1;
	const json_t *links = node->links, *link;
	_cleanup_free_ char *private_name = xasprintf("clusternode%" PRId64 "-priv", id);
	_cleanup_free_ char *key = xasprintf("0x%08" PRIX32 "%08" PRIX64, m->cluster_id, (uint64_t)id);
	_cleanup_free_ char *where = xasprintf("node \"%s\"", name);
	int r = check_members(node->json, &described_node_shape, where, err);
	size_t k;

	if (r < 0)
		return r;
	if (infrastructure_check_name("node", name, err) < 0)
		return -EINVAL;
	if (id < 1 || id > CMM_NODE_ID_MAX)
		return err_set(err, -EINVAL, "node %s: \"id\" must be a number from 1 to %d", name, CMM_NODE_ID_MAX);
	if (nodeset_has(m->ids, (uint32_t)id))
		return err_set(err, -EINVAL, "node %s: id %" PRId64 " is already used by another node", name, id);
	if (json_object_get(node->json, "votes") && (!node->has.votes || votes < 0 || votes > 1))
		return err_set(err, -EINVAL, "node %s: \"votes\" must be 0 or 1", name);
	if (json_object_get(node->json, "site") && !infra_name_ok(node->site))
		return err_set(err, -EINVAL, "node %s: the name of a site has letters, digits, -, _ and dots, at most %d", name, INFRA_NAME_MAX);
	if (json_array_size(links) < 1 || json_array_size(links) > LINKS_MAX)
		return err_set(err, -EINVAL, "node %s: \"links\" must hold 1 to %d addresses of the interconnect", name, LINKS_MAX);
	if (m->links && m->links != json_array_size(links))
		return err_set(err, -EINVAL, "node %s has %zu links, the nodes before it have %zu", name, json_array_size(links), m->links);
	r = claim(m, "name", name, name, err);
	if (r < 0)
		return r;
	m->links = json_array_size(links);
	m->ids |= node_bit((uint32_t)id);
	infra_set_node(m->table, (unsigned)id, NODE_NAME, name);
	infra_set_node(m->table, (unsigned)id, NODE_SITE, node->site);
	infra_set_node(m->table, (unsigned)id, NODE_STATE, "enabled");
	infra_set_node(m->table, (unsigned)id, NODE_PRIVATE_NAME, private_name);
	infra_set_node(m->table, (unsigned)id, NODE_VOTES, votes ? "1" : "0");
	infra_set_node(m->table, (unsigned)id, NODE_DEFAULT_VOTES, "1");
	infra_set_node(m->table, (unsigned)id, NODE_RESERVATION_KEY, key);
	json_array_foreach(links, k, link) {
		r = put_link(m, link, name, (unsigned)id, k, err);
		if (r < 0)
			return r;
	}
	return 0;
}

static int put_heartbeat(struct making *m, const struct cluster_description *description, uint32_t takeover_ms, struct err *err)
{
	bool given = json_object_get(description->json, "heartbeat_timeout_ms");
	int64_t ms = given ? description->heartbeat_timeout_ms : cmm_default_heartbeat_ms(takeover_ms);
	_cleanup_free_ char *text = xasprintf("%" PRId64, ms);

	if (ms != takeover_ms && (ms < takeover_ms + PARKING_MIN_MS || ms > HEARTBEAT_TIMEOUT_MAX_MS))
		return err_set(err, -EINVAL, "\"heartbeat_timeout_ms\" is a whole number from %u to %u, or equal to takeover_time_ms",
			       takeover_ms + PARKING_MIN_MS, HEARTBEAT_TIMEOUT_MAX_MS);
	infra_set_cluster(m->table, CLUSTER_HEARTBEAT_MS, text);
	return 0;
}

static int put_quarantine(struct making *m, const struct cluster_description *description, struct err *err)
{
	_cleanup_free_ char *text = xasprintf("%" PRId64, description->quarantine_deaths);

	if (!json_object_get(description->json, "quarantine_deaths"))
		return 0;
	if (!description->has.quarantine_deaths || description->quarantine_deaths < 0 || description->quarantine_deaths > 100)
		return err_set(err, -EINVAL, "\"quarantine_deaths\" must be a number from 0 to 100");
	infra_set_cluster(m->table, CLUSTER_QUARANTINE_DEATHS, text);
	return 0;
}

static int put_cluster(struct making *m, const struct cluster_description *description, struct err *err)
{
	const char *name = description->name;
	size_t nodes = description->nodes.n;
	int64_t takeover_ms = description->has.takeover_time_ms ? description->takeover_time_ms :
			      nodes == 2 ? TAKEOVER_TIME_PAIR_MS : cmm_default_takeover_ms(nodes);
	_cleanup_free_ char *id_text = NULL, *takeover_text = NULL, *level_text = xasprintf("%d", CMM_LEVEL);
	_cleanup_free_ char *patience_text = xasprintf("%u", MAX_PATIENCE_DEFAULT_MS);
	struct cmm_timers timers;
	int r;

	if (infrastructure_check_name("cluster", name, err) < 0)
		return -EINVAL;
	if (json_object_get(description->json, "takeover_time_ms") && !description->has.takeover_time_ms)
		return err_set(err, -EINVAL, "\"takeover_time_ms\" is not a whole number");
	if (takeover_ms < 0 || takeover_ms > TAKEOVER_TIME_MAX_MS)
		takeover_ms = 0;        /* a value out of range is refused below, with the range */
	if (cmm_timers_derive((uint32_t)takeover_ms, false, &timers, err) < 0)
		return -EINVAL;
	r = cluster_id(description, &m->cluster_id, err);
	if (r < 0)
		return r;
	id_text = xasprintf("0x%08" PRIX32, m->cluster_id);
	takeover_text = xasprintf("%" PRId64, takeover_ms);
	r = put_heartbeat(m, description, timers.takeover_ms, err);
	if (r == 0)
		r = put_quarantine(m, description, err);
	if (r < 0)
		return r;
	infra_set_cluster(m->table, CLUSTER_NAME, name);
	infra_set_cluster(m->table, CLUSTER_STATE, "enabled");
	infra_set_cluster(m->table, CLUSTER_LEVEL, level_text);
	infra_set_cluster(m->table, CLUSTER_FENCING_ACTION, "reboot");
	infra_set_cluster(m->table, CLUSTER_RESTRICT_OUTPUT, "enabled");
	infra_set_cluster(m->table, CLUSTER_ACCEPTS_UNFENCED, description->accept_unfenced_data ? "yes" : "");
	infra_set_cluster(m->table, CLUSTER_MAX_PATIENCE_MS, patience_text);
	infra_set_cluster(m->table, CLUSTER_ID, id_text);
	infra_set_cluster(m->table, CLUSTER_TAKEOVER_MS, takeover_text);
	infra_set_cluster(m->table, CLUSTER_INSTALL_MODE, "disabled");
	return 0;
}

void infrastructure_avoid_networks(json_t *table, const struct strlist *used)
{
	_cleanup_free_ char *free_one = private_network_choose(used);

	if (free_one && private_network_clash(infra_cluster(table, CLUSTER_PRIVATE_NET), used))
		infra_set_cluster(table, CLUSTER_PRIVATE_NET, free_one);
}

/* Each node makes the table by itself, so only the description may decide. */
static void avoid_links(json_t *table)
{
	_cleanup_(strlist_done) struct strlist links = { 0 };

	networks_of_links(table, &links);
	infrastructure_avoid_networks(table, &links);
}

int infrastructure_from_description(const json_t *json, json_t **ret, struct err *err)
{
	_cleanup_shape_ const struct cluster_description *description = cluster_description_read(json);
	struct making m = { 0 };
	int r = check_members(json, &cluster_description_shape, "the description", err);

	if (r < 0)
		return r;
	m.table = json_object();
	r = put_cluster(&m, description, err);
	if (r == 0 && description->nodes.n == 0)
		r = err_set(err, -EINVAL, "the description has no \"nodes\"");
	FOR_ALL(node, description->nodes)
		if (r == 0)
			r = put_node(&m, node, err);
	strlist_done(&m.used);
	avoid_links(m.table);
	if (r < 0)
		json_decref(m.table);
	else
		*ret = m.table;
	return r;
}
