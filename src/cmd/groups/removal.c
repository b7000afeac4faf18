#include "cmd/groups/removal.h"

#include "base/dependency.h"
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/common/props.h"

/* The list without the items that name one of these objects; NULL: it names none.  skip: characters before a name. */
static char *stripped(const char *list, const struct strlist *names, const char *skip)
{
	_cleanup_(strlist_done) struct strlist items = { 0 }, left = { 0 };

	strlist_split(&items, list, ",");
	for (size_t i = 0; i < items.n; i++) {
		_cleanup_(strlist_done) struct strlist named = { 0 };

		dependency_names(items.v[i] + strspn(items.v[i], skip), &named);
		if (!named.n || !strlist_has(names, named.v[0]))
			strlist_add(&left, items.v[i]);
	}
	return left.n < items.n ? strlist_join(&left, ",") : NULL;
}

/* ---- resources ---- */

static int forget_resources(const struct cmdline *line, const struct resource_config *user, const struct strlist *names)
{
	json_t *props = json_object();
	int r = EXIT_OK;

	for (size_t i = 0; dependency_lists[i]; i++) {
		_cleanup_free_ char *left = stripped(resource_prop(user, dependency_lists[i])->value, names, "");

		if (left)
			ju_set_str(props, dependency_lists[i], left);
	}
	if (json_object_size(props))
		r = request_run(line, ju_pack("{ss, ss, sO}", "op", "resource_change", "rs", user->name, "props", props),
				"remove deleted resources from the dependencies of resource %s", user->name);
	json_decref(props);
	return r;
}

static int remove_one(const struct cmdline *line, const struct resource_config *resource, const char *name)
{
	int r = EXIT_OK;

	if (resource->enabled)
		r = request_run(line, ju_pack("{ss, s[s], sb, sb}", "op", "resource_disable", "names", name, "monitor", false, "force", true),
				"disable resource %s", name);
	return r ? r : request_run(line, ju_pack("{ss, ss}", "op", "resource_remove", "rs", name), "delete resource %s", name);
}

int resources_remove_forced(const struct cmdline *line, const struct objects *objects, struct strlist *names)
{
	_cleanup_list_ struct resource_config_list all = objects_resources(objects);
	int r = EXIT_OK;

	FOR_ALL(rs, all)
		if (r == EXIT_OK && !strlist_has(names, rs->name))
			r = forget_resources(line, rs, names);
	resources_sort(&all, true, names);
	for (size_t i = 0; r == EXIT_OK && i < names->n; i++)
		r = remove_one(line, resource_config(objects, names->v[i]), names->v[i]);
	return r;
}

/* ---- groups ---- */

static int forget_group(const struct cmdline *line, const struct group_config *user, const struct strlist *names)
{
	static const char *const lists[] = { "RG_dependencies", "RG_affinities" };
	json_t *props = json_object();
	int r = EXIT_OK;

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
		_cleanup_free_ char *left = stripped(group_prop(user, lists[i]), names, "+-");

		if (left)
			ju_set_str(props, lists[i], left);
	}
	if (json_object_size(props))
		r = request_run(line, ju_pack("{ss, ss, sO}", "op", "group_change", "rg", user->name, "props", props),
				"remove deleted objects from the properties of resource group %s", user->name);
	json_decref(props);
	return r;
}

int group_remove_forced(const struct cmdline *line, const struct objects *objects, const struct group_config *group)
{
	static const struct { const char *op, *what; bool managed; } steps[] = {
		{ "group_offline", "take offline", true }, { "group_unmanage", "unmanage", true }, { "group_remove", "delete", false },
	};
	_cleanup_(strlist_done) struct strlist resources = { 0 }, self = { 0 };
	int r = EXIT_OK;

	strlist_add(&self, group->name);
	FOR_ALL(other, objects->config->groups)
		if (r == EXIT_OK && other != group)
			r = forget_group(line, other, &self);
	FOR_ALL(rs, group->resources)
		strlist_add(&resources, rs->name);
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		if (i == 1 && r == EXIT_OK)             /* the group is offline: now delete its resources */
			r = resources_remove_forced(line, objects, &resources);
		if (r == EXIT_OK && (!steps[i].managed || group->managed))
			r = request_run(line, ju_pack("{ss, ss}", "op", steps[i].op, "rg", self.v[0]), "%s resource group %s",
					steps[i].what, self.v[0]);
	}
	return r;
}
