#include "cmd/groups/removal.h"

#include "base/dependency.h"
#include "base/json.h"
#include "cmd/config/submit.h"
#include "cmd/config/tables.h"
#include "cmd/databases/database.h"

/* Sets the property to the list without the items that name an object of `gone`, if it names one.  skip: characters before a name. */
static void strip(json_t *props, const char *property, const char *list, const json_t *gone, const char *skip)
{
	_cleanup_(strlist_done) struct strlist items = { 0 }, left = { 0 };

	strlist_split(&items, list, ",");
	for (size_t i = 0; i < items.n; i++) {
		_cleanup_(strlist_done) struct strlist named = { 0 };

		dependency_names(items.v[i] + strspn(items.v[i], skip), &named);
		if (!named.n || !json_object_get(gone, named.v[0]))
			strlist_add(&left, items.v[i]);
	}
	_cleanup_free_ char *joined = strlist_join(&left, ",");

	if (left.n < items.n)
		ju_set_str(props, property, joined);
}

/* With "force", no agent that stays can refuse the removal. */
static void forget(struct requests *steps, const struct group_config *user, const json_t *groups, const json_t *resources)
{
	_cleanup_json_ json_t *links = json_object();

	strip(links, "RG_dependencies", group_prop(user, "RG_dependencies"), groups, "");
	strip(links, "RG_affinities", group_prop(user, "RG_affinities"), groups, "+-");
	if (json_object_size(links))
		requests_add(steps, ju_pack("{ss, ss, sO, sb}", "op", "group_change", "rg", user->name, "props", links, "force", true),
			     "remove deleted objects from the properties of resource group %s", user->name);
	FOR_ALL(rs, user->resources) {
		_cleanup_json_ json_t *props = json_object();

		for (size_t i = 0; dependency_lists[i] && !json_object_get(resources, rs->name); i++)
			strip(props, dependency_lists[i], resource_prop(rs, dependency_lists[i])->value, resources, "");
		if (json_object_size(props))
			requests_add(steps, ju_pack("{ss, ss, sO, sb}", "op", "resource_change", "rs", rs->name, "props", props, "force", true),
				     "remove deleted resources from the dependencies of resource %s", rs->name);
	}
}

void removal_collect(const struct cmdline *line, const struct objects *objects, const struct group_config_list *groups,
		     const struct strlist *resources)
{
	_cleanup_json_ json_t *gone_groups = json_object(), *gone_resources = json_object();
	struct requests *steps = &line->batch->steps;

	FOR_ALL(name, *resources)
		ju_set_bool(gone_resources, name, true);
	FOR_ALL(group, *groups) {
		ju_set_bool(gone_groups, group->name, true);
		FOR_ALL(rs, group->resources)
			ju_set_bool(gone_resources, rs->name, true);
	}
	FOR_ALL(user, objects->config->groups)
		if (!json_object_get(gone_groups, user->name))
			forget(steps, user, gone_groups, gone_resources);
	FOR_ALL(name, *resources)
		requests_add(steps, ju_pack("{ss, ss}", "op", "resource_remove", "rs", name), "delete resource %s", name);
	FOR_ALL(group, *groups)
		requests_add(steps, ju_pack("{ss, ss}", "op", "group_remove", "rg", group->name), "delete resource group %s", group->name);
	line->batch->may_stop = true;
}

static bool was_refused(const struct cmdline *line, const char *group)
{
	_cleanup_free_ char *table = xasprintf(GROUP_TABLE "%s", group);

	return strlist_has(&line->batch->refused, table);
}

/* A command goes on after an operand that fails.  A service or a database goes as a whole or not at all. */
static int remove_all_that_can(const struct cmdline *line, const struct objects *objects, const struct group_config_list *groups,
			       const struct strlist *resources)
{
	_cleanup_list_ struct group_config_list other_groups = { 0 };
	_cleanup_(strlist_done) struct strlist other_resources = { 0 };
	int r;

	removal_collect(line, objects, groups, resources);
	r = change_submit_batch(line);
	if (r == EXIT_OK || exit_is_hopeless(r) || line->batch->is_printed || line->batch->changed)
		return r;
	FOR_ALL(group, *groups)
		if (!was_refused(line, group->name))
			LIST_ADD(other_groups, group);
	FOR_ALL(name, *resources)
		if (!was_refused(line, resource_config(objects, name)->group))
			strlist_add(&other_resources, name);
	if (other_groups.n + other_resources.n && other_groups.n + other_resources.n < groups->n + resources->n) {
		command_note(line, "The other operands are deleted now");
		(void)remove_all_that_can(line, objects, &other_groups, &other_resources);
	}
	return r;
}

int resources_remove_forced(const struct cmdline *line, const struct objects *objects, struct strlist *names)
{
	return remove_all_that_can(line, objects, &(struct group_config_list) { 0 }, names);
}

int groups_remove_forced(const struct cmdline *line, const struct objects *objects, const struct group_config_list *groups)
{
	return database_check_removal(line, objects, groups) ?: remove_all_that_can(line, objects, groups, &(struct strlist) { 0 });
}
