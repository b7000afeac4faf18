#include "cmd/groups/removal.h"

#include "base/dependency.h"
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/common/props.h"
#include "cmd/databases/database.h"

#define STAYS INT64_MAX         /* the turn of an object that does not go */

/* The list without the items that name an object which goes before `turn`; NULL: it names none.  skip: characters before a name.
 * gone: the name of each object that goes -> its turn. */
static char *stripped(const char *list, const json_t *gone, int64_t turn, const char *skip)
{
	_cleanup_(strlist_done) struct strlist items = { 0 }, left = { 0 };

	strlist_split(&items, list, ",");
	for (size_t i = 0; i < items.n; i++) {
		_cleanup_(strlist_done) struct strlist named = { 0 };

		dependency_names(items.v[i] + strspn(items.v[i], skip), &named);
		if (!named.n || ju_int(gone, named.v[0], STAYS) >= turn)
			strlist_add(&left, items.v[i]);
	}
	return left.n < items.n ? strlist_join(&left, ",") : NULL;
}

/* ---- resources ---- */

static int forget_resources(const struct cmdline *line, const struct objects *objects, const struct resource_config *user, const json_t *gone)
{
	json_t *props = json_object();
	int r = EXIT_OK;

	for (size_t i = 0; dependency_lists[i]; i++) {
		_cleanup_free_ char *left = stripped(resource_prop(user, dependency_lists[i])->value, gone, ju_int(gone, user->name, STAYS), "");

		if (left)
			ju_set_str(props, dependency_lists[i], left);
	}
	if (json_object_size(props))
		r = request_run(line,
				as_emergency(objects->status, ju_pack("{ss, ss, sO}", "op", "resource_change", "rs", user->name, "props", props)),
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

static int remove_in_order(const struct cmdline *line, const struct objects *objects, const struct resource_config_list *among,
			   struct strlist *names)
{
	int r = EXIT_OK;

	resources_sort(among, true, names);
	for (size_t i = 0; r == EXIT_OK && i < names->n; i++)
		r = remove_one(line, resource_config(objects, names->v[i]), names->v[i]);
	return r;
}

int resources_remove_forced(const struct cmdline *line, const struct objects *objects, struct strlist *names)
{
	_cleanup_list_ struct resource_config_list all = objects_resources(objects);
	_cleanup_json_ json_t *gone = json_object();
	int r = EXIT_OK;

	FOR_ALL(name, *names)
		ju_set_int(gone, name, 0);
	FOR_ALL(rs, all)
		r = r ? r : forget_resources(line, objects, rs, gone);
	return r ? r : remove_in_order(line, objects, &all, names);
}

/* ---- groups ---- */

static int forget_group(const struct cmdline *line, const struct objects *objects, const struct group_config *user, const json_t *gone)
{
	static const char *const lists[] = { "RG_dependencies", "RG_affinities" };
	json_t *props = json_object();
	int r = EXIT_OK;

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
		_cleanup_free_ char *left = stripped(group_prop(user, lists[i]), gone, ju_int(gone, user->name, STAYS), "+-");

		if (left)
			ju_set_str(props, lists[i], left);
	}
	if (json_object_size(props))
		r = request_run(line,
				as_emergency(objects->status, ju_pack("{ss, ss, sO}", "op", "group_change", "rg", user->name, "props", props)),
				"remove deleted objects from the properties of resource group %s", user->name);
	json_decref(props);
	return r;
}

static int forget_groups(const struct cmdline *line, const struct objects *objects, const struct group_config_list *groups)
{
	_cleanup_json_ json_t *gone = json_object();
	int r = EXIT_OK;

	for (size_t i = 0; i < groups->n; i++)
		ju_set_int(gone, groups->v[i]->name, (int64_t)i);
	FOR_ALL(user, objects->config->groups)
		r = r ? r : forget_group(line, objects, user, gone);
	return r;
}

static int forget_their_resources(const struct cmdline *line, const struct objects *objects, const struct group_config_list *groups)
{
	_cleanup_json_ json_t *gone = json_object();
	int r = EXIT_OK;

	for (size_t i = 0; i < groups->n; i++)
		FOR_ALL(rs, groups->v[i]->resources)
			ju_set_int(gone, rs->name, (int64_t)i);
	FOR_ALL(user, objects->config->groups)
		FOR_ALL(rs, user->resources)
			r = r ? r : forget_resources(line, objects, rs, gone);
	return r;
}

static int group_step(const struct cmdline *line, const struct group_config *group, const char *op, const char *what)
{
	return request_run(line, ju_pack("{ss, ss}", "op", op, "rg", group->name), "%s resource group %s", what, group->name);
}

static int remove_offline_group(const struct cmdline *line, const struct objects *objects, const struct group_config *group)
{
	_cleanup_(strlist_done) struct strlist resources = { 0 };
	int r;

	FOR_ALL(rs, group->resources)
		strlist_add(&resources, rs->name);
	r = remove_in_order(line, objects, &group->resources, &resources);
	if (r == EXIT_OK && group->managed)
		r = group_step(line, group, "group_unmanage", "unmanage");
	return r ? r : group_step(line, group, "group_remove", "delete");
}

int groups_remove_forced(const struct cmdline *line, const struct objects *objects, const struct group_config_list *groups)
{
	_cleanup_list_ struct group_config_list offline = { 0 };
	int first = EXIT_OK, r = database_check_removal(line, objects, groups) ?: forget_groups(line, objects, groups);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(group, *groups) {
		r = group->managed ? group_step(line, group, "group_offline", "take offline") : EXIT_OK;
		first = first ? first : r;
		if (exit_is_hopeless(r))
			return first;
		if (r == EXIT_OK)
			LIST_ADD(offline, group);
	}
	r = forget_their_resources(line, objects, &offline);
	if (r != EXIT_OK)
		return first ? first : r;
	for (size_t i = 0; i < offline.n && !exit_is_hopeless(r); i++) {
		r = remove_offline_group(line, objects, offline.v[i]);
		first = first ? first : r;
	}
	return first;
}

int group_remove_forced(const struct cmdline *line, const struct objects *objects, const struct group_config *group)
{
	return groups_remove_forced(line, objects, &(struct group_config_list) { (const struct group_config *[]) { group, NULL }, 1 });
}
