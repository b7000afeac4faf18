#include "cmd/common/objects.h"

#include "base/dependency.h"
#include "base/json.h"
#include "base/type_name.h"
#include "base/serving.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"

int objects_read(const struct cmdline *line, struct objects *ret)
{
	struct objects objects = { 0 };
	int r = CLIENT_READ(line, "read the configuration", "Config", NULL, config_reply, &objects.config);

	if (r == EXIT_OK)
		r = CLIENT_READ(line, "read the state of the cluster", "Status", NULL, status_reply, &objects.status);
	if (r == EXIT_OK)
		*ret = objects_index(objects.config, objects.status);
	else
		objects_done(&objects);
	return r;
}

int objects_read_config(const struct cmdline *line, struct objects *ret)
{
	const struct config_reply *config = NULL;
	int r = CLIENT_READ(line, "read the configuration", "Config", NULL, config_reply, &config);

	if (r == EXIT_OK)
		*ret = objects_index(config, status_reply_read(NULL));
	return r;
}

void objects_done(struct objects *objects)
{
	objects_unindex(objects);
	shape_free(objects->config);
	shape_free(objects->status);
}

struct objects objects_index(const struct config_reply *config, const struct status_reply *status)
{
	struct objects objects = { config, status, NAME_INDEX(config->groups), NAME_INDEX(status->groups) };
	_cleanup_list_ struct resource_config_list configs = objects_resources(&objects);
	_cleanup_list_ struct resource_status_list states = { 0 };

	FOR_ALL(group, status->groups)
		FOR_ALL(rs, group->resources)
			LIST_ADD(states, rs);
	objects.resource_configs = NAME_INDEX(configs);
	objects.resource_states = NAME_INDEX(states);
	return objects;
}

void objects_unindex(struct objects *objects)
{
	name_index_done(&objects->group_configs);
	name_index_done(&objects->group_states);
	name_index_done(&objects->resource_configs);
	name_index_done(&objects->resource_states);
}

struct resource_config_list objects_resources(const struct objects *objects)
{
	struct resource_config_list all = { 0 };

	FOR_ALL(group, objects->config->groups)
		FOR_ALL(rs, group->resources)
			LIST_ADD(all, rs);
	return all;
}

const struct group_config *group_config(const struct objects *objects, const char *group)
{
	return name_index_find(&objects->group_configs, group) ?: &no_group_config;
}

const struct group_status *group_status(const struct objects *objects, const char *group)
{
	return name_index_find(&objects->group_states, group) ?: &no_group_status;
}

const struct resource_config *resource_config(const struct objects *objects, const char *resource)
{
	return name_index_find(&objects->resource_configs, resource) ?: &no_resource_config;
}

const struct resource_status *resource_status(const struct objects *objects, const char *resource)
{
	return name_index_find(&objects->resource_states, resource) ?: &no_resource_status;
}

void group_masters(const struct objects *objects, const char *group, struct strlist *ret)
{
	static const char *const off[] = { "OFFLINE", "PENDING_OFFLINE", "UNMANAGED", "ERROR_STOP_FAILED", "" };

	FOR_ALL(node, group_status(objects, group)->nodes) {
		bool on = true;

		for (size_t k = 0; k < ARRAY_SIZE(off); k++)
			on &= !streq(node->state, off[k]);
		if (on)
			strlist_add(ret, node->node);
	}
}

bool group_has_standbys(const struct group_config *group) { return strieq(group_prop(group, "Hot_standby"), "TRUE"); }
bool group_is_scalable(const struct group_config *group) { return strieq(group_prop(group, "RG_mode"), "SCALABLE"); }

const char *group_prop(const struct group_config *group, const char *name)
{
	return ju_str_nocase(group->properties, name) ?: "";
}

bool group_is_suspended(const struct group_config *group)
{
	return strieq(group_prop(group, "Suspend_automatic_recovery"), "TRUE");
}

const struct property *resource_prop(const struct resource_config *resource, const char *name)
{
	FOR_ALL(p, resource->properties)
		if (strieq(p->name, name))
			return p;
	return &no_property;
}

bool resource_is_on(const struct resource_config *resource, bool monitor, const char *node)
{
	return monitor ? resource->monitored && !strlist_has(&resource->unmonitored_on, node)
		       : resource->enabled && !strlist_has(&resource->disabled_on, node);
}

bool resource_is_on_everywhere(const struct resource_config *resource, bool monitor)
{
	return monitor ? resource->monitored && !resource->unmonitored_on.n : resource->enabled && !resource->disabled_on.n;
}

bool type_fits(const char *type, const char *given)
{
	_cleanup_free_ char *asked = type_name_canonical(given);
	const char *dot = strchr(type, '.');
	size_t n = strlen(asked);

	for (const char *from = type; from; from = from == type && dot ? dot + 1 : NULL)
		if (strncmp(from, asked, n) == 0 && (from[n] == '\0' || (from[n] == ':' && !strchr(asked, ':'))))
			return true;
	return false;
}

size_t types_fitting(const struct objects *objects, const char *asked)
{
	size_t n = 0;

	FOR_ALL(type, objects->config->types)
		n += type_fits(type->name, asked);
	return n;
}

bool type_fits_any(const char *type, const struct strlist *asked)
{
	for (size_t i = 0; i < asked->n; i++)
		if (type_fits(type, asked->v[i]))
			return true;
	return false;
}

static int read_nodes(const struct cmdline *line, const struct objects *objects, char letter, bool new_containers, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist given = { 0 };

	if (cmdline_list(line, letter, &given) < 0)
		return EXIT_USAGE;
	if (cmdline_has(line, letter) && !given.n)
		return command_usage(line, "-%c is empty", letter);
	for (size_t i = 0; i < given.n; i++) {
		const char *node = status_find_node(objects->status, given.v[i]).name;
		_cleanup_free_ char *what = xasprintf("find node %s", given.v[i]);

		if (!node && !(new_containers && strchr(given.v[i], ':')))
			return command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
		if (!strlist_has(ret, node ?: given.v[i]))
			strlist_add(ret, node ?: given.v[i]);
	}
	return EXIT_OK;
}

int nodes_given(const struct cmdline *line, const struct objects *objects, char letter, struct strlist *ret)
{
	return read_nodes(line, objects, letter, false, ret);
}

int node_list_given(const struct cmdline *line, const struct objects *objects, struct strlist *ret)
{
	return read_nodes(line, objects, 'n', true, ret);
}

/* ---- filters ---- */

int filter_read(const struct cmdline *line, const struct objects *objects, struct filter *ret)
{
	const struct { char letter; struct strlist *list; } lists[] = {
		{ 's', &ret->states }, { 't', &ret->types }, { 'g', &ret->groups }, { 'r', &ret->resources },
	};

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		if (cmdline_list(line, lists[i].letter, lists[i].list) < 0)
			return EXIT_USAGE;
	return nodes_given(line, objects, 'n', &ret->nodes);
}

void filter_done(struct filter *filter)
{
	strlist_done(&filter->nodes);
	strlist_done(&filter->states);
	strlist_done(&filter->types);
	strlist_done(&filter->groups);
	strlist_done(&filter->resources);
}

/* Not_online matches every state but Online. */
static bool state_wanted(const struct strlist *wanted, const char *state)
{
	return strlist_has_nocase(wanted, state) || (strlist_has_nocase(wanted, "not_online") && *state && !streq(state, "ONLINE"));
}

static bool has_state(const struct filter *filter, const char *node, const char *state, const char *status)
{
	return (!filter->nodes.n || strlist_has(&filter->nodes, node)) &&
	       (state_wanted(&filter->states, state) || strlist_has_nocase(&filter->states, status));
}

static bool may_be_there(const struct filter *filter, const struct group_config *group)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	strlist_split(&nodes, group_prop(group, "Nodelist"), ",");
	for (size_t i = 0; i < filter->nodes.n; i++)
		if (strlist_has(&nodes, filter->nodes.v[i]))
			return true;
	return !filter->nodes.n;
}

bool filter_group(const struct filter *filter, const struct objects *objects, const struct group_config *group)
{
	bool resource = !filter->resources.n, type = !filter->types.n, state = !filter->states.n;

	FOR_ALL(rs, group->resources) {
		resource |= strlist_has(&filter->resources, rs->name);
		type |= type_fits_any(rs->type, &filter->types);
	}
	FOR_ALL(on, group_status(objects, group->name)->nodes)
		state |= has_state(filter, on->node, on->state, group_state_keyword(on));
	return resource && type && state && may_be_there(filter, group);
}

bool filter_resource(const struct filter *filter, const struct objects *objects, const struct resource_config *resource)
{
	bool state = !filter->states.n;

	if (filter->groups.n && !strlist_has(&filter->groups, resource->group))
		return false;
	if (filter->types.n && !type_fits_any(resource->type, &filter->types))
		return false;
	if (!state)
		FOR_ALL(on, resource_status(objects, resource->name)->nodes)
			state |= has_state(filter, on->node, on->state, on->status);
	return state && may_be_there(filter, group_config(objects, resource->group));
}

/* ---- what depends on what ---- */

static void add_needed(const void *index, const char *name, struct strlist *ret)
{
	const struct resource_config *resource = name_index_find(index, name) ?: &no_resource_config;

	for (size_t i = 0; dependency_lists[i]; i++)
		dependency_names(resource_prop(resource, dependency_lists[i])->value, ret);
}

/* A name -> the names of the resources that it needs, or of its users. */
static json_t *relations(const struct resource_config_list *all, bool users)
{
	_cleanup_(name_index_done) struct name_index index = NAME_INDEX(*all);
	json_t *related = json_object();

	FOR_ALL(rs, *all)
		ju_set_new(related, rs->name, json_array());
	FOR_ALL(rs, *all) {
		_cleanup_(strlist_done) struct strlist needed = { 0 };

		add_needed(&index, rs->name, &needed);
		FOR_ALL(name, needed)
			if (json_object_get(related, name))
				ju_push(json_object_get(related, users ? name : rs->name), ju_string(users ? rs->name : name));
	}
	return related;
}

void resources_add_related(const struct resource_config_list *all, bool users, struct strlist *names)
{
	_cleanup_json_ json_t *related = relations(all, users), *named = json_object();
	json_t *v;
	size_t k;

	FOR_ALL(name, *names)
		ju_set_bool(named, name, true);
	for (size_t i = 0; i < names->n; i++)           /* it grows */
		json_array_foreach(json_object_get(related, names->v[i]), k, v)
			if (!json_object_get(named, json_string_value(v))) {
				ju_set_bool(named, json_string_value(v), true);
				strlist_add(names, json_string_value(v));
			}
}

void resources_sort(const struct resource_config_list *all, bool users_first, struct strlist *names)
{
	_cleanup_(name_index_done) struct name_index index = NAME_INDEX(*all);

	names_sort_by_needs(names, add_needed, &index, users_first);
}

json_t *on_nodes(const json_t *status, const struct strlist *nodes)
{
	json_t *copy = json_is_object(status) ? json_copy((json_t *)status) : json_object(), *kept = json_array(), *node;
	size_t i;

	json_array_foreach(ju_arr(status, "nodes"), i, node)
		if (!nodes->n || strlist_has(nodes, ju_str(node, "node", "")))
			json_array_append(kept, node);
	ju_set_new(copy, "nodes", kept);
	return copy;
}
