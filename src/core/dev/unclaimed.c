#include "core/dev/unclaimed.h"

#include "base/infrastructure.h"
#include "core/ccr/ccr.h"
#include "core/dev/disktable.h"
#include "core/dev/identity.h"

/* NOLINTBEGIN(bugprone-macro-parentheses): the first argument is declared */
#define FOR_DISKS(id, table) for (unsigned id = 0; ((id) = disktable_next(table, id));)
#define FOR_NODES(node, infrastructure) \
	for (unsigned node = 0; ((node) = infra_next_node(infrastructure, node));)
/* NOLINTEND(bugprone-macro-parentheses) */

struct disk_tables disk_tables_of(const struct ccr *ccr)
{
	return (struct disk_tables){ ccr_table(ccr, DISKTABLE), ccr_table(ccr, UNCLAIMED_TABLE),
				     ccr_table(ccr, "infrastructure") };
}

/* new_id, by the id in `from`: the id in `to`; 0: not copied. */
static void copy_entries(json_t *to, const json_t *from, const unsigned new_id[static DISKS_MAX + 1])
{
	const char *key;
	json_t *value;

	json_object_foreach((json_t *)from, key, value) {
		char *rest;
		unsigned long id = strtoul(key, &rest, 10);

		if (id <= DISKS_MAX && new_id[id])
			ju_set_strf(to, json_string_value(value), "%u%s", new_id[id], rest);
	}
}

/* ---- sets of facts about disks, so that no search has to read a whole table ---- */

static void add_fact(json_t *facts, const char *a, const char *b, const char *c)
{
	ju_set_strf(facts, "yes", "%s %s %s", a, b, c);
}

static bool has_fact(const json_t *facts, const char *a, const char *b, const char *c)
{
	return *ju_strf(facts, "", "%s %s %s", a, b, c);
}

/* ---- both tables as one ---- */

/* What tells the disk from all others, as the node sees it.  "": the node has no path. */
static const char *mark_on(const json_t *table, unsigned id, const char *node)
{
	const char *path = disktable_path(table, id, node),
		   *identity = disktable_get(table, id, DISK_IDENTITY);

	return *path && *identity ? identity : path;
}

static json_t *claimed_facts(struct disk_tables t)
{
	json_t *facts = json_object();

	FOR_DISKS(id, t.claimed)
	{
		const char *identity = disktable_get(t.claimed, id, DISK_IDENTITY),
			   *size = disktable_get(t.claimed, id, DISK_SIZE);

		add_fact(facts, "name", disktable_get(t.claimed, id, DISK_NAME), "");
		if (identity_is_strong(identity))
			add_fact(facts, "", identity, size);
		FOR_NODES(node, t.infrastructure)
		{
			const char *name = infra_node(t.infrastructure, node, NODE_NAME);

			if (*mark_on(t.claimed, id, name))
				add_fact(facts, name, mark_on(t.claimed, id, name), size);
		}
	}
	return facts;
}

static bool is_outdated(struct disk_tables t, const json_t *facts, unsigned id)
{
	const char *disk = disktable_get(t.unclaimed, id, DISK_NAME),
		   *size = disktable_get(t.unclaimed, id, DISK_SIZE);

	FOR_NODES(node, t.infrastructure)
	{
		const char *name = infra_node(t.infrastructure, node, NODE_NAME);

		if (has_fact(facts, name, mark_on(t.unclaimed, id, name), size))
			return true;
	}
	return has_fact(facts, "name", disk, "") || infra_find_device(t.infrastructure, disk) ||
	       has_fact(facts, "", disktable_get(t.unclaimed, id, DISK_IDENTITY), size);
}

static bool has_entry(const json_t *table, unsigned id)
{
	return *disktable_get(table, id, DISK_NAME);
}

json_t *unclaimed_merge(struct disk_tables t)
{
	json_t *merged = t.claimed ? json_copy((json_t *)t.claimed) : json_object();
	_cleanup_json_ json_t *facts = json_object_size(t.unclaimed) ? claimed_facts(t) : NULL;
	unsigned new_id[DISKS_MAX + 1] = { 0 }, spare = 1;

	if (!facts)
		return merged;
	FOR_DISKS(id, t.unclaimed)
	{
		if (is_outdated(t, facts, id))
			continue;
		new_id[id] = id;
		if (!has_entry(t.claimed, id))
			continue;
		/* `cldevice add` has taken the id, but not the name. */
		while (spare <= DISKS_MAX && (has_entry(t.claimed, spare) || has_entry(t.unclaimed, spare)))
			spare++;
		new_id[id] = spare <= DISKS_MAX ? spare++ : 0;
	}
	copy_entries(merged, t.unclaimed, new_id);
	return merged;
}

/* ---- disks that are gone ---- */

static bool leads_to_it(const json_t *table, unsigned id, const struct numbering *n, uint32_t node)
{
	const char *path = disktable_path(table, id, infra_node(n->infrastructure, node, NODE_NAME));
	const struct reported_disk *disk = inventory_find(n->inventory, node, path);

	return disk && streq(disk->id, disktable_get(table, id, DISK_IDENTITY));
}

void unclaimed_drop_gone(json_t *merged, const struct numbering *n)
{
	FOR_DISKS(id, merged)
	{
		if (!disktable_is_unclaimed(merged, id))
			continue;
		FOR_NODES(node, n->infrastructure)
		if (inventory_report(n->inventory, node) && !leads_to_it(merged, id, n, node))
			disktable_set_path(merged, id, infra_node(n->infrastructure, node, NODE_NAME), "");
		if (!disktable_nodes(merged, n->infrastructure, id))
			disktable_remove(merged, id);
	}
}

/* ---- new disks ---- */

/* Appends the disks of the node that numbering_add() must look at, `room` at most. */
static void find_news(const json_t *merged, const struct numbering *n, uint32_t node, size_t room,
		      struct reported_disk_list *ret)
{
	const char *name = infra_node(n->infrastructure, node, NODE_NAME);
	_cleanup_json_ json_t *facts = json_object();

	FOR_DISKS(id, merged)
	{
		bool claimed = !disktable_is_unclaimed(merged, id);

		if (claimed)
			add_fact(facts, "path", disktable_path(merged, id, name), "");
		if (claimed || leads_to_it(merged, id, n, node))
			add_fact(facts, "disk", mark_on(merged, id, name),
				 disktable_get(merged, id, DISK_SIZE));
		/* A new path of a claimed disk waits for `cldevice populate`. */
		if (claimed && identity_is_strong(disktable_get(merged, id, DISK_IDENTITY)))
			add_fact(facts, "disk", disktable_get(merged, id, DISK_IDENTITY),
				 disktable_get(merged, id, DISK_SIZE));
	}
	FOR_ALL(disk, *inventory_report(n->inventory, node))
		if (ret->n < room && !has_fact(facts, "path", disk->path, "") &&
		    !has_fact(facts, "disk", *disk->id ? disk->id : disk->path, disk->size))
			LIST_ADD(*ret, disk);
}

static size_t count_unclaimed(const json_t *merged)
{
	size_t count = 0;

	FOR_DISKS(id, merged)
	count += disktable_is_unclaimed(merged, id);
	return count;
}

json_t *unclaimed_discover(struct disk_tables t, const struct inventory *inventory)
{
	struct numbering n = { inventory, t.infrastructure, ~(nodeset)0 };
	_cleanup_json_ json_t *merged = unclaimed_merge(t);
	unsigned new_id[DISKS_MAX + 1] = { 0 };
	json_t *next = json_object();
	size_t room;

	if (count_unclaimed(merged) >= UNCLAIMED_MAX)
		unclaimed_drop_gone(merged, &n);
	room = UNCLAIMED_MAX - MIN(count_unclaimed(merged), (size_t)UNCLAIMED_MAX);
	room = MIN(room, (size_t)UNCLAIMED_BATCH);
	FOR_NODES(node, t.infrastructure)
	{
		_cleanup_list_ struct reported_disk_list news = { 0 };

		if (inventory_report(inventory, node))
			find_news(merged, &n, node, room, &news);
		n.nodes = node_bit(node);
		n.only = &news;
		(void)numbering_add(merged, &n, "", NULL); /* `cldevice check` names those that do not fit */
		room -= news.n;
	}
	FOR_DISKS(id, merged)
	if (!has_entry(t.claimed, id)) {
		disktable_set(merged, id, DISK_STATE, DISK_UNCLAIMED);
		new_id[id] = id;
	}
	copy_entries(next, merged, new_id);
	return next;
}

/* ---- claims ---- */

int unclaimed_claim(json_t *goal, struct disk_tables t, const struct numbering *n, const char *only,
		    const char *by, struct err *err)
{
	_cleanup_json_ json_t *merged = unclaimed_merge(t);
	unsigned new_id[DISKS_MAX + 1] = { 0 };
	int r = numbering_add(merged, n, by, err);

	unclaimed_drop_gone(merged, n);
	FOR_DISKS(id, merged)
	{
		if (only && !streq(only, disktable_get(merged, id, DISK_NAME)))
			continue;
		if (!has_entry(t.claimed, id)) {
			FOR_EACH_NODE(node, disktable_nodes(merged, t.infrastructure, id) & ~n->nodes)
				disktable_set_path(merged, id, infra_node(t.infrastructure, node, NODE_NAME),
						   "");
			if (identity_is_drive(disktable_get(merged, id, DISK_TYPE)) ||
			    !disktable_nodes(merged, t.infrastructure, id))
				continue;
			disktable_set(merged, id, DISK_STATE, "disabled");
			disktable_set(merged, id, DISK_ADDED_BY, by);
		}
		new_id[id] = id;
	}
	copy_entries(goal, merged, new_id);
	return r;
}
