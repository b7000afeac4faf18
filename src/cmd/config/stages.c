#include "cmd/config/stages.h"

#include "base/dependency.h"
#include "base/json.h"
#include "cmd/common/objects.h"

#define GROUP "rgm_rg_"

struct part { const char *table; const json_t *data; char *name; bool placed, is_new; };        /* a resource */
struct parts { struct part *v; size_t n; };

static bool is_new_group(const json_t *v)
{
	return strncmp(ju_str(v, "table", ""), GROUP, strlen(GROUP)) == 0 && !ju_bool(v, "there", false) && ju_obj(v, "data");
}

/* "rs.NAME.type" -> NAME; NULL: it is another key.  Caller frees. */
static char *resource_of(const char *key)
{
	const char *dot = strncmp(key, "rs.", 3) == 0 ? strchr(key + 3, '.') : NULL;

	return dot && streq(dot, ".type") ? xstrndup(key + 3, (size_t)(dot - key - 3)) : NULL;
}

static void parts_add(struct parts *parts, const json_t *v)
{
	const char *key;
	json_t *value;

	json_object_foreach(ju_obj(v, "data"), key, value) {
		char *name = resource_of(key);

		if (!name)
			continue;
		parts->v = xrealloc(parts->v, (parts->n + 1) * sizeof *parts->v);
		parts->v[parts->n++] = (struct part) { ju_str(v, "table", ""), ju_obj(v, "data"), name, false, is_new_group(v) };
	}
}

static void parts_done(struct parts *parts)
{
	for (size_t i = 0; i < parts->n; i++)
		free(parts->v[i].name);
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
static void add_step(json_t *steps, const struct parts *parts, const char *table, const json_t *data)
{
	json_t *so_far = placed_table(parts, table, data);

	json_object_del(so_far, "rg.prop.RG_dependencies");
	json_object_del(so_far, "rg.prop.RG_affinities");
	ju_set_str(so_far, "rg.managed", "FALSE");
	/* Even the full table is a stage if there are resources: those of other groups may depend on them. */
	if (parts->n || !json_equal(so_far, data))
		ju_push(steps, ju_pack("{ss,sO}", "table", table, "data", so_far));
	json_decref(so_far);
}

json_t *stages_of(const json_t *wanted)
{
	struct parts parts = { 0 };
	json_t *steps = json_array(), *v;
	struct part *next;
	size_t i;

	json_array_foreach((json_t *)wanted, i, v)
		if (is_new_group(v))
			parts_add(&parts, v);
	json_array_foreach((json_t *)wanted, i, v)
		if (is_new_group(v))
			add_step(steps, &parts, ju_str(v, "table", ""), ju_obj(v, "data"));
	while ((next = next_part(&parts))) {
		next->placed = true;
		add_step(steps, &parts, next->table, next->data);
	}
	parts_done(&parts);
	return steps;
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

json_t *stages_defer(json_t *wanted)
{
	_cleanup_json_ json_t *full = json_deep_copy(wanted);
	_cleanup_(parts_done) struct parts parts = { 0 };
	json_t *steps = json_array(), *v;
	struct part *next;
	size_t i;

	json_array_foreach(full, i, v)
		parts_add(&parts, v);
	if (!place_early(&parts))
		return steps;
	json_array_foreach(wanted, i, v)
		if (is_new_group(v))
			ju_set_new(v, "data", placed_table(&parts, ju_str(v, "table", ""), ju_obj(v, "data")));
	while ((next = next_part(&parts))) {
		next->placed = true;
		ju_push(steps, ju_pack("{ss,so}", "table", next->table, "data", placed_table(&parts, next->table, next->data)));
	}
	return steps;
}
