#include "core/dev/disktable.h"

#include <stdio.h>
#include <string.h>

#include "base/disk_names.h"
#include "base/infrastructure.h"

static const struct field { const char *key, *dflt; } fields[DISK_FIELD_COUNT] = {
	[DISK_NAME]     = { "name", "" },
	[DISK_STATE]    = { "state", "enabled" },
	[DISK_TYPE]     = { "type", "" },
	[DISK_FENCING]  = { "default_fencing", "global" },
	[DISK_ADDED_BY] = { "added_by", "" },
	[DISK_NODES]    = { "nodes", "" },
	[DISK_IDENTITY] = { "id", "" },
	[DISK_SIZE]     = { "size", "0" },
	[DISK_UNMONITORED] = { "unmonitored", "" },
};

#define PLACE "place."
#define PATH  "path."

const char *disktable_get(const json_t *table, unsigned id, enum disk_field field)
{
	return ju_strf(table, fields[field].dflt, "%u.%s", id, fields[field].key);
}

const char *disktable_place(const json_t *table, unsigned id, const char *property, const char *dflt)
{
	return ju_strf(table, dflt, "%u." PLACE "%s", id, property);
}

/* The part of the key after "ID."; NULL: the key belongs to another disk. */
static const char *rest_of(const char *key, unsigned id)
{
	char prefix[16];
	size_t n = (size_t)snprintf(prefix, sizeof prefix, "%u.", id);

	return strncmp(key, prefix, n) == 0 ? key + n : NULL;
}

json_t *disktable_places(const json_t *table, unsigned id)
{
	json_t *places = json_object(), *value;
	const char *key;

	json_object_foreach((json_t *)table, key, value) {
		const char *rest = rest_of(key, id);

		if (rest && strncmp(rest, PLACE, strlen(PLACE)) == 0)
			json_object_set(places, rest + strlen(PLACE), value);
	}
	return places;
}

nodeset disktable_nodes(const json_t *table, const json_t *infrastructure, unsigned id)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	nodeset nodes = 0;

	strlist_split(&names, disktable_get(table, id, DISK_NODES), ",");
	for (unsigned node = infra_next_node(infrastructure, 0); node; node = infra_next_node(infrastructure, node)) {
		const char *name = infra_node(infrastructure, node, NODE_NAME);

		if (strlist_has(&names, name) || *disktable_path(table, id, name))
			nodes |= node_bit(node);
	}
	return nodes;
}

void disktable_path_nodes(const json_t *table, unsigned id, struct strlist *ret)
{
	const char **keys = ju_keys(table);

	for (size_t i = 0; keys[i]; i++) {
		const char *rest = rest_of(keys[i], id);

		if (rest && strncmp(rest, PATH, strlen(PATH)) == 0)
			strlist_add(ret, rest + strlen(PATH));
	}
	free(keys);
}

const char *disktable_path(const json_t *table, unsigned id, const char *node)
{
	return ju_strf(table, "", "%u." PATH "%s", id, node);
}

bool disktable_is_monitored(const json_t *table, unsigned id, const char *node)
{
	_cleanup_(strlist_done) struct strlist off = { 0 };

	strlist_split(&off, disktable_get(table, id, DISK_UNMONITORED), ",");
	return !strlist_has(&off, node) && !disktable_is_unclaimed(table, id);
}

bool disktable_is_unclaimed(const json_t *table, unsigned id)
{
	return streq(disktable_get(table, id, DISK_STATE), DISK_UNCLAIMED);
}

const char *disktable_fencing(const json_t *table, const json_t *infrastructure, unsigned id)
{
	const char *own = disktable_get(table, id, DISK_FENCING);

	return streq(own, "global") ? infra_cluster(infrastructure, CLUSTER_GLOBAL_FENCING) : own;
}

bool disktable_is_scsi2(const json_t *table, unsigned id)
{
	return streq(disktable_get(table, id, DISK_FENCING), "scsi2");
}

bool disktable_can_have_keys(const json_t *table, unsigned id)
{
	const char *type = disktable_get(table, id, DISK_TYPE);

	return streq(type, "scsi3") || streq(type, "iscsi") || streq(type, "multipath");
}

unsigned disktable_quorum_device(const json_t *infrastructure, const char *name)
{
	unsigned device = infra_find_device(infrastructure, name);
	const char *disk = device ? disk_name_in(infra_device_property(infrastructure, device, "path", "")) : NULL;

	return disk && streq(disk, name) && streq(infra_device(infrastructure, device, DEVICE_TYPE), "scsi3") ? device : 0;
}

bool disktable_is_fenced(const json_t *table, const json_t *infrastructure, unsigned id)
{
	const char *name = disktable_get(table, id, DISK_NAME);

	if (infra_find_device(infrastructure, name) && !disktable_quorum_device(infrastructure, name))
		return false;
	return disktable_can_have_keys(table, id) && streq(disktable_get(table, id, DISK_STATE), "enabled") &&
	       strncmp(disktable_fencing(table, infrastructure, id), "nofencing", strlen("nofencing")) != 0 &&
	       __builtin_popcountll(disktable_nodes(table, infrastructure, id)) >= 2;
}

/* The ids have gaps when disks were removed. */
unsigned disktable_next(const json_t *table, unsigned after)
{
	return ju_next_id(table, "", ".name", after, DISKS_MAX);
}

unsigned disktable_find(const json_t *table, const char *name)
{
	unsigned id = disktable_next(table, 0);

	while (id && !streq(disktable_get(table, id, DISK_NAME), name))
		id = disktable_next(table, id);
	return id;
}

static bool is_free(const json_t *table, const json_t *infrastructure, unsigned id, char ret_name[static 16])
{
	(void)snprintf(ret_name, 16, "d%u", id);
	return !*disktable_get(table, id, DISK_NAME) && !disktable_find(table, ret_name) && !infra_find_device(infrastructure, ret_name);
}

unsigned disktable_free(const json_t *table, const json_t *infrastructure, char ret_name[static 16])
{
	for (unsigned id = 1; id <= DISKS_MAX; id++)
		if (is_free(table, infrastructure, id, ret_name))
			return id;
	return 0;
}

unsigned disktable_last_free(const json_t *table, const json_t *infrastructure, char ret_name[static 16])
{
	for (unsigned id = DISKS_MAX; id; id--)
		if (is_free(table, infrastructure, id, ret_name))
			return id;
	return 0;
}

void disktable_set(json_t *table, unsigned id, enum disk_field field, const char *value)
{
	char key[48];

	(void)snprintf(key, sizeof key, "%u.%s", id, fields[field].key);
	if (*value)
		ju_set_str(table, key, value);
	else
		json_object_del(table, key);
}

void disktable_set_path(json_t *table, unsigned id, const char *node, const char *path)
{
	_cleanup_free_ char *key = xasprintf("%u." PATH "%s", id, node);

	if (*path)
		ju_set_str(table, key, path);
	else
		json_object_del(table, key);
}

void disktable_set_place(json_t *table, unsigned id, const char *property, const char *value)
{
	ju_set_strf(table, value, "%u." PLACE "%s", id, property);
}

void disktable_remove(json_t *table, unsigned id)
{
	const char *key;
	json_t *value;
	void *tmp;

	json_object_foreach_safe(table, tmp, key, value)
		if (rest_of(key, id))
			json_object_del(table, key);
}
