#include "core/ops/nodetable.h"

#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "core/cmm/config.h"
#include "core/dev/disktable.h"
#include "core/cmm/corosync_conf.h"

#define CONTAINER_NAME_MAX 48   /* it is a part of the paths of sockets */

static const char *node_name(const json_t *table, uint32_t id) { return infra_node(table, id, NODE_NAME); }

static const char *link_address(const json_t *table, uint32_t id, size_t k)
{
	return infra_link(table, id, k - 1, LINK_ADDRESS);
}

/* ---- adding a node ---- */

/* A name of digits only would look like an id. */
static bool is_number(const char *name) { return name[strspn(name, "0123456789")] == '\0'; }

int nodetable_check_name(const json_t *table, const char *name, struct err *err)
{
	if (!infra_name_ok(name) || is_number(name))
		return err_set(err, -EINVAL, "\"%s\" is not a valid node name: use letters, digits, -, _ and dots, at most %d, and not only "
			       "digits", name, INFRA_NAME_MAX);
	return infra_find_node(table, name) ? err_set(err, -EEXIST, "there is a node %s already", name) : 0;
}

static int choose_id(const json_t *table, uint32_t wanted, uint32_t *ret, struct err *err)
{
	uint32_t id = wanted ? wanted : 1;

	if (id > CMM_NODE_ID_MAX)
		return err_set(err, -EINVAL, "the id of a node is a number from 1 to %d", CMM_NODE_ID_MAX);
	while (!wanted && id <= CMM_NODE_ID_MAX && *node_name(table, id))
		id++;
	if (id > CMM_NODE_ID_MAX)
		return err_set(err, -ENOSPC, "there are %d nodes already", CMM_NODE_ID_MAX);
	if (*node_name(table, id))
		return err_set(err, -EEXIST, "id %u is already used by node %s", id, node_name(table, id));
	if (infra_container_node(table, id))
		return err_set(err, -EEXIST, "id %u is already used by the container %s", id, infra_container_name(table, id));
	*ret = id;
	return 0;
}

int nodetable_add_container(json_t *table, const char *full_name, struct err *err)
{
	_cleanup_free_ char *machine = xstrndup(full_name, strcspn(full_name, ":"));
	const char *name = strchr(full_name, ':') ? strchr(full_name, ':') + 1 : "";
	uint32_t node = infra_find_node(table, machine), id = CMM_NODE_ID_MAX;

	if (!node)
		return err_set(err, -ENOENT, "node %s is not in the configuration", machine);
	if (!infra_name_ok(name) || strlen(name) > CONTAINER_NAME_MAX || streq(name, "global"))
		return err_set(err, -EINVAL, "\"%s\" is not a valid container name: use letters, digits, -, _ and dots, at most %d, and not "
			       "\"global\"", name, CONTAINER_NAME_MAX);
	while (id && (*node_name(table, id) || infra_container_node(table, id)))
		id--;
	if (!id)
		return err_set(err, -ENOSPC, "there are %d nodes and containers already", CMM_NODE_ID_MAX);
	infra_set_container(table, id, node, name);
	return 0;
}

/* The numbers of the links that a new node needs, from 0. */
static size_t links_needed(const json_t *table, size_t ret[LINKS_MAX])
{
	size_t n = 0;

	for (size_t link = 0; link < LINKS_MAX; link++) {
		uint32_t id = infra_next_node(table, 0);

		while (id && !*link_address(table, id, link + 1))
			id = infra_next_node(table, id);
		if (id)
			ret[n++] = link;
	}
	return n;
}

/* Compare addresses as numbers: an IPv6 address has many spellings. */
static bool read_address(const char *text, unsigned char raw[16])
{
	memset(raw, 0, 16);
	return inet_pton(AF_INET, text, raw) == 1 || inet_pton(AF_INET6, text, raw) == 1;
}

/* Can a machine have this address, and others reach it? */
static bool is_for_one_machine(const unsigned char raw[16], bool ip6)
{
	static const unsigned char none[16], self[16] = { [15] = 1 };

	if (ip6)
		return raw[0] != 0xff && memcmp(raw, none, 16) != 0 && memcmp(raw, self, 16) != 0;
	return raw[0] > 0 && raw[0] != 127 && raw[0] < 224;
}

static int check_address(const json_t *table, const char *address, struct err *err)
{
	unsigned char raw[16], other[16];

	if (!read_address(address, raw))
		return err_set(err, -EINVAL, "\"%s\" is not an IP address", address);
	if (!is_for_one_machine(raw, strchr(address, ':')))
		return err_set(err, -EINVAL, "%s cannot be the address of a node", address);
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		for (size_t k = 1; k <= LINKS_MAX; k++)
			if (read_address(link_address(table, id, k), other) && memcmp(raw, other, sizeof raw) == 0)
				return err_set(err, -EEXIST, "address %s is already used by node %s", address, node_name(table, id));
	return 0;
}

/* corosync does not start if the addresses on one link are of both kinds. */
static int check_family(const json_t *table, size_t link, const char *address, struct err *err)
{
	for (uint32_t id = infra_next_node(table, 0); id; id = infra_next_node(table, id)) {
		const char *other = link_address(table, id, link + 1);

		if (*other && !strchr(other, ':') != !strchr(address, ':'))
			return err_set(err, -EINVAL, "%s and %s of node %s are of different IP versions: "
				       "all addresses on private network %zu must be IPv4, or all "
				       "IPv6", address, other, node_name(table, id), link + 1);
	}
	return 0;
}

int nodetable_put_link(json_t *table, uint32_t node, size_t link, const char *adapter, const char *address, struct err *err)
{
	int r = check_address(table, address, err);

	if (r == 0)
		r = check_family(table, link, address, err);
	if (r < 0)
		return r;
	if (!infra_name_ok(adapter))
		return err_set(err, -EINVAL, "\"%s\" is not a valid adapter name", adapter);
	infra_set_link(table, node, link, LINK_ADAPTER, adapter);
	infra_set_link(table, node, link, LINK_STATE, "enabled");
	infra_set_link(table, node, link, LINK_ADDRESS, address);
	if (infra_link_is_public(table, link))
		infra_set_link(table, node, link, LINK_PUBLIC, "yes");
	return 0;
}

static int put_link(json_t *table, uint32_t id, size_t link, const json_t *given, struct err *err)
{
	_cleanup_free_ char *dflt = xasprintf("priv%zu", link);
	const char *address = json_is_string(given) ? json_string_value(given) : ju_str(given, "address", "");

	return nodetable_put_link(table, id, link, ju_str(given, "adapter", dflt), address, err);
}

static int set_address(json_t *table, uint32_t node, size_t link, const json_t *given, struct err *err)
{
	_cleanup_free_ char *adapter = xstrdup(ju_str(given, "adapter", infra_link(table, node, link, LINK_ADAPTER)));
	_cleanup_free_ char *state = xstrdup(infra_link(table, node, link, LINK_STATE));
	const char *address = json_string_value(given) ?: ju_str(given, "address", "");
	int r;

	if (streq(address, infra_link(table, node, link, LINK_ADDRESS)) && streq(adapter, infra_link(table, node, link, LINK_ADAPTER)))
		return 0;
	infra_set_link(table, node, link, LINK_ADDRESS, "");            /* it may keep the address on another adapter */
	r = nodetable_put_link(table, node, link, adapter, address, err);
	infra_set_link(table, node, link, LINK_STATE, state);
	return r;
}

/* The address on the public link, which is the last one, may be left out. */
static bool has_all_links(const json_t *table, const json_t *given, const size_t *numbers, size_t n)
{
	return json_array_size(given) == n || (json_array_size(given) + 1 == n && infra_link_is_public(table, numbers[n - 1]));
}

int nodetable_set_addresses(json_t *table, uint32_t node, const json_t *links, struct err *err)
{
	size_t numbers[LINKS_MAX], n = 0;
	int r = 0;

	for (size_t k = 0; k < LINKS_MAX; k++)
		if (*infra_link(table, node, k, LINK_ADDRESS))
			numbers[n++] = k;
	if (!has_all_links(table, links, numbers, n))
		return err_set(err, -EINVAL, "node %s has %zu address%s on the interconnect, not %zu: give one for each link",
			       node_name(table, node), n, n == 1 ? "" : "es", json_array_size(links));
	for (size_t i = 0; r == 0 && i < json_array_size(links); i++)
		r = set_address(table, node, numbers[i], json_array_get(links, i), err);
	return r;
}

int nodetable_add(json_t *table, const struct node_wanted *wanted, struct err *err)
{
	size_t needed[LINKS_MAX], links = links_needed(table, needed), k;
	uint32_t id = 0;
	int r = nodetable_check_name(table, wanted->name, err);
	json_t *link;

	if (r == 0)
		r = choose_id(table, wanted->id, &id, err);
	if (r == 0 && !has_all_links(table, wanted->links, needed, links))
		r = err_set(err, -EINVAL, "node %s needs %zu address%s on the interconnect, as the other nodes have, and got %zu",
			    wanted->name, links, links == 1 ? "" : "es", json_array_size(wanted->links));
	json_array_foreach(wanted->links, k, link)
		if (r == 0)
			r = put_link(table, id, needed[k], link, err);
	if (r < 0)
		return r;
	_cleanup_free_ char *private_name = xasprintf("clusternode%u-priv", id);
	unsigned long cluster = strtoul(infra_cluster(table, CLUSTER_ID), NULL, 16);
	_cleanup_free_ char *key = xasprintf("0x%08lX%08" PRIX32, cluster, id);

	infra_set_node(table, id, NODE_NAME, wanted->name);
	infra_set_node(table, id, NODE_STATE, "enabled");
	infra_set_node(table, id, NODE_PRIVATE_NAME, private_name);
	infra_set_node(table, id, NODE_VOTES, "0");
	infra_set_node(table, id, NODE_DEFAULT_VOTES, "1");
	infra_set_node(table, id, NODE_RESERVATION_KEY, key);
	infra_set_node(table, id, NODE_ADDED_BY, wanted->added_by);
	return (int)id;
}

/* ---- removing a node: is it still needed? ---- */

static bool list_names(const char *list, const char *name, uint32_t id)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *number = xasprintf("%u", id);

	strlist_split(&names, list, ",");
	for (size_t i = 0; i < names.n; i++)
		if (streq(names.v[i], name) || streq(names.v[i], number) || infra_is_global_zone(names.v[i], name))
			return true;
	return false;
}

static int check_devices(const json_t *table, const char *name, uint32_t id, struct err *err)
{
	struct cmm_votes votes;

	cmm_votes_read(table, 0, &votes);
	for (uint32_t d = 1; d <= CMM_DEVICE_ID_MAX; d++) {
		nodeset ports = votes.device[d].ports;

		if (nodeset_has(ports, id) && __builtin_popcountll(ports) <= 2)
			return err_set(err, -EBUSY, "quorum device %s would be connected to one node only; remove it before node %s",
				       votes.device[d].name, name);
	}
	return 0;
}

static int check_disks(const json_t *disks, const char *name, struct err *err)
{
	for (unsigned id = disktable_next(disks, 0); id; id = disktable_next(disks, id)) {
		_cleanup_(strlist_done) struct strlist nodes = { 0 };

		strlist_split(&nodes, disktable_get(disks, id, DISK_NODES), ",");
		if (nodes.n <= 2 && strlist_has(&nodes, name))
			return err_set(err, -EBUSY, "disk %s would be connected to one node only; remove it before node %s",
				       disktable_get(disks, id, DISK_NAME), name);
	}
	return 0;
}

/* NULL: the group has no instances of a replicated database.  Caller frees. */
static char *database_of(const json_t *group)
{
	const char *key;
	json_t *value;

	json_object_foreach((json_t *)group, key, value) {
		const char *rs = text_after(key, "rs."), *type = text_after(json_string_value(value) ?: "", "PARHELION.");

		if (rs && streq(rs + strcspn(rs, "."), ".type") && type && strstr(type, "_replica"))
			return xstrndup(rs, strcspn(rs, "."));
	}
	return NULL;
}

int nodetable_has_database(const char *table, const json_t *data, const char *name, uint32_t id, struct err *err)
{
	_cleanup_free_ char *database = text_after(table, "rgm_rg_") ? database_of(data) : NULL;

	if (database && list_names(ju_str(data, "rg.prop.Nodelist", ""), name, id))
		return err_set(err, -EBUSY, "node %s has an instance of database %s; remove that first: cluster database remove-node -n %s %s",
			       name, database, name, database);
	return 0;
}

int nodetable_needed(const char *table, const json_t *data, const char *name, uint32_t id, struct err *err)
{
	for (uint32_t c = 1; c <= NODE_ID_MAX && streq(table, "infrastructure"); c++)
		if (infra_container_node(data, c) == id)
			return err_set(err, -EBUSY, "node %s has a container; remove that first: clnode remove-container %s:%s", name, name,
				       infra_container_name(data, c));
	if (streq(table, "infrastructure"))
		return check_devices(data, name, id, err);
	if (streq(table, DISKTABLE))
		return check_disks(data, name, err);
	if (strncmp(table, "rgm_rg_", 7) == 0 && list_names(ju_str(data, "rg.prop.Nodelist", ""), name, id))
		return err_set(err, -EBUSY, "node %s is in the Nodelist of resource group %s; remove it there first: clrg remove-node -n %s %s",
			       name, table + 7, name, table + 7);
	if (strncmp(table, "rgm_rt_", 7) == 0 && list_names(ju_str(data, "installed_nodes", ""), name, id))
		return err_set(err, -EBUSY, "node %s is in the Installed_nodes of resource type %s; change them first: "
			       "scrgadm -c -t %s -h ...", name, table + 7, table + 7);
	return 0;
}
