#include "cmd/config/stages.h"

#include "base/dependency.h"
#include "base/json.h"
#include "cmd/common/objects.h"

#define GROUP "rgm_rg_"

struct part { const char *table; json_t *data; char *name; bool placed, is_new; };      /* a resource; it has a reference to data */
struct parts { struct part *v; size_t n; };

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
}

static bool is_address(const struct part *p)
{
	const char *type = ju_strf(p->data, "", "rs.%s.type", p->name);

	return type_fits(type, "SUNW.LogicalHostname") || type_fits(type, "SUNW.SharedAddress");
}

static bool needs(const struct part *p, const char *name)
{
	for (size_t i = 0; dependency_lists[i]; i++) {
		_cleanup_(strlist_done) struct strlist names = { 0 };

		dependency_names(ju_strf(p->data, "", "rs.%s.prop.%s", p->name, dependency_lists[i]), &names);
		if (strlist_has(&names, name))
			return true;
	}
	return false;
}

/* True if another resource has to come first.  Applications need the addresses of their group, also without a declared dependency. */
static bool must_wait(const struct parts *parts, const struct part *p, bool for_addresses)
{
	for (size_t i = 0; i < parts->n; i++) {
		const struct part *other = &parts->v[i];

		if (!other->placed && other != p &&
		    (needs(p, other->name) || (for_addresses && streq(other->table, p->table) && is_address(other) && !is_address(p))))
			return true;
	}
	return false;
}

/* Returns NULL when all resources are placed.  A cycle is broken at any place; the cluster then refuses it with a reason. */
static struct part *next_part(const struct parts *parts)
{
	struct part *any = NULL;

	for (int for_addresses = 1; for_addresses >= 0; for_addresses--)
		for (size_t i = 0; i < parts->n; i++) {
			if (parts->v[i].placed)
				continue;
			if (!must_wait(parts, &parts->v[i], for_addresses))
				return &parts->v[i];
			any = any ? any : &parts->v[i];
		}
	return any;
}

/* The table with the resources placed so far; caller decrefs. */
static json_t *placed_table(const struct parts *parts, const char *table, const json_t *data)
{
	json_t *so_far = json_deep_copy(data), *v;
	const char *key;
	void *tmp;

	json_object_foreach_safe(so_far, tmp, key, v)
		for (size_t i = 0; i < parts->n; i++) {
			const struct part *p = &parts->v[i];
			size_t n = strlen(p->name);

			if (!p->placed && streq(p->table, table) && strncmp(key, "rs.", 3) == 0 && strncmp(key + 3, p->name, n) == 0 &&
			    key[3 + n] == '.') {
				json_object_del(so_far, key);
				break;
			}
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

static bool needs_storage(const struct parts *parts, const struct part *p)
{
	if (!p->is_new || !stages_group_starts(p->data) || is_storage(p->data, p->name))
		return false;
	for (size_t i = 0; i < parts->n; i++)
		if (is_storage(p->data, parts->v[i].name) && needs(p, parts->v[i].name))
			return true;
	return false;
}

/* Places all resources that need not wait.  False: none waits for storage, or a group that exists already refers to one that waits. */
static bool place_early(struct parts *parts)
{
	bool waits = false;

	for (size_t i = 0; i < parts->n; i++)
		waits |= needs_storage(parts, &parts->v[i]);
	for (bool more = waits; more;) {
		more = false;
		for (size_t i = 0; i < parts->n; i++) {
			struct part *p = &parts->v[i];

			if (!p->placed && !must_wait(parts, p, p->is_new) && !needs_storage(parts, p))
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
