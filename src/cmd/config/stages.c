#include "cmd/config/stages.h"

#include "base/dependency.h"
#include "base/json.h"
#include "cmd/common/objects.h"

#define GROUP "rgm_rg_"

struct part { const char *table; json_t *data; char *name; bool placed, is_new; };      /* a resource; it has a reference to data */
struct parts {
	struct part *v;                 /* those of one table stand together */
	size_t n, first_open;           /* all before first_open are placed */
	json_t *places;                 /* name -> index */
};

static bool is_new_group(const struct wanted_table *v)
{
	return strncmp(v->table, GROUP, strlen(GROUP)) == 0 && !v->there && v->data;
}

/* "rs.NAME.type" -> NAME; NULL: it is another key.  Caller frees. */
static char *resource_of(const char *key)
{
	const char *dot = strncmp(key, "rs.", 3) == 0 ? strchr(key + 3, '.') : NULL;

	return dot && streq(dot, ".type") ? xstrndup(key + 3, (size_t)(dot - key - 3)) : NULL;
}

static void parts_add(struct parts *parts, const struct wanted_table *v)
{
	const char *key;
	json_t *value;

	json_object_foreach(v->data, key, value) {
		char *name = resource_of(key);

		if (!name)
			continue;
		parts->places = parts->places ?: json_object();
		ju_set_int(parts->places, name, (int64_t)parts->n);
		parts->v = xrealloc(parts->v, (parts->n + 1) * sizeof *parts->v);
		parts->v[parts->n++] = (struct part) { v->table, json_incref(v->data), name, false, is_new_group(v) };
	}
}

static void parts_done(struct parts *parts)
{
	for (size_t i = 0; i < parts->n; i++) {
		free(parts->v[i].name);
		json_decref(parts->v[i].data);
	}
	free(parts->v);
	json_decref(parts->places);
}

static bool is_address(const struct part *p)
{
	const char *type = ju_strf(p->data, "", "rs.%s.type", p->name);

	return type_fits(type, "SUNW.LogicalHostname") || type_fits(type, "SUNW.SharedAddress");
}

/* NULL: the file has no such resource. */
static const struct part *part_named(const struct parts *parts, const char *name)
{
	int64_t at = ju_int(parts->places, name, -1);

	return at < 0 ? NULL : &parts->v[at];
}

static void add_needed(const struct part *p, struct strlist *ret)
{
	for (size_t i = 0; dependency_lists[i]; i++)
		dependency_names(ju_strf(p->data, "", "rs.%s.prop.%s", p->name, dependency_lists[i]), ret);
}

static bool waits_for_address(const struct parts *parts, const struct part *p)
{
	const struct part *other = p;

	if (is_address(p))
		return false;
	while (other > parts->v && streq(other[-1].table, p->table))
		other--;
	for (; other < parts->v + parts->n && streq(other->table, p->table); other++)
		if (!other->placed && is_address(other))
			return true;
	return false;
}

/* True if another resource has to come first.  Applications need the addresses of their group, also without a declared dependency. */
static bool must_wait(const struct parts *parts, const struct part *p, bool for_addresses)
{
	_cleanup_(strlist_done) struct strlist needed = { 0 };

	add_needed(p, &needed);
	FOR_ALL(name, needed) {
		const struct part *other = part_named(parts, name);

		if (other && other != p && !other->placed)
			return true;
	}
	return for_addresses && waits_for_address(parts, p);
}

/* Returns NULL when all resources are placed.  A cycle is broken at any place; the cluster then refuses it with a reason. */
static struct part *next_part(struct parts *parts)
{
	while (parts->first_open < parts->n && parts->v[parts->first_open].placed)
		parts->first_open++;
	for (int for_addresses = 1; for_addresses >= 0; for_addresses--)
		for (size_t i = parts->first_open; i < parts->n; i++)
			if (!parts->v[i].placed && !must_wait(parts, &parts->v[i], for_addresses))
				return &parts->v[i];
	return parts->first_open < parts->n ? &parts->v[parts->first_open] : NULL;
}

/* The table with the resources placed so far; caller decrefs. */
static json_t *placed_table(const struct parts *parts, const char *table, const json_t *data)
{
	json_t *so_far = json_deep_copy(data), *v;
	const char *key;
	void *tmp;

	json_object_foreach_safe(so_far, tmp, key, v) {
		const char *rest = text_after(key, "rs.") ?: "";
		_cleanup_free_ char *name = xstrndup(rest, strcspn(rest, "."));
		const struct part *p = part_named(parts, name);

		if (p && !p->placed && streq(p->table, table))
			json_object_del(so_far, key);
	}
	return so_far;
}

/* A stage is unmanaged and has no references to other groups. */
static void add_step(struct wanted_tables *steps, const struct parts *parts, const char *table, const json_t *data)
{
	json_t *so_far = placed_table(parts, table, data);

	json_object_del(so_far, "rg.prop.RG_dependencies");
	json_object_del(so_far, "rg.prop.RG_affinities");
	ju_set_str(so_far, "rg.managed", "FALSE");
	/* Even the full table is a stage if there are resources: those of other groups may depend on them. */
	if (parts->n || !json_equal(so_far, data))
		wanted_add(steps, table, 0, json_incref(so_far));
	json_decref(so_far);
}

void stages_of(const struct wanted_tables *wanted, struct wanted_tables *steps)
{
	struct parts parts = { 0 };
	struct part *next;

	FOR_ALL(v, *wanted)
		if (is_new_group(v))
			parts_add(&parts, v);
	FOR_ALL(v, *wanted)
		if (is_new_group(v))
			add_step(steps, &parts, v->table, v->data);
	while ((next = next_part(&parts))) {
		next->placed = true;
		add_step(steps, &parts, next->table, next->data);
	}
	parts_done(&parts);
}

/* ---- resources that wait for their storage ---- */

bool stages_group_starts(const json_t *data)
{
	return strieq(ju_str(data, "rg.managed", ""), "TRUE") && strieq(ju_str(data, "rg.prop.Auto_start_on_new_cluster", "TRUE"), "TRUE");
}

static bool is_storage(const json_t *data, const char *rs) { return type_fits(ju_strf(data, "", "rs.%s.type", rs), "SUNW.HAStoragePlus"); }

static bool needs_storage(const struct part *p)
{
	_cleanup_(strlist_done) struct strlist needed = { 0 };

	if (!p->is_new || !stages_group_starts(p->data) || is_storage(p->data, p->name))
		return false;
	add_needed(p, &needed);
	FOR_ALL(name, needed)
		if (is_storage(p->data, name))
			return true;
	return false;
}

/* Places all resources that need not wait.  False: none waits for storage, or a group that exists already refers to one that waits. */
static bool place_early(struct parts *parts)
{
	bool waits = false;

	for (size_t i = 0; i < parts->n; i++)
		waits |= needs_storage(&parts->v[i]);
	for (bool more = waits; more;) {
		more = false;
		for (size_t i = 0; i < parts->n; i++) {
			struct part *p = &parts->v[i];

			if (!p->placed && !must_wait(parts, p, p->is_new) && !needs_storage(p))
				p->placed = more = true;
		}
	}
	for (size_t i = 0; i < parts->n; i++)
		if (!parts->v[i].placed && !parts->v[i].is_new)
			return false;
	return waits;
}

void stages_defer(const struct wanted_tables *wanted, struct wanted_tables *steps)
{
	_cleanup_(parts_done) struct parts parts = { 0 };
	struct part *next;

	FOR_ALL(v, *wanted)
		parts_add(&parts, v);
	if (!place_early(&parts))
		return;
	FOR_ALL(v, *wanted)
		if (is_new_group(v)) {
			_cleanup_json_ json_t *full = v->data;

			v->data = placed_table(&parts, v->table, full);
		}
	while ((next = next_part(&parts))) {
		next->placed = true;
		wanted_add(steps, next->table, 0, placed_table(&parts, next->table, next->data));
	}
}
