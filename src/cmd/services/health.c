/* What the health of a service needs from the cluster: a type with Outage_limit, and the targets of --needs.
 */
#include "base/json.h"
#include "base/type_name.h"
#include "cmd/common/client.h"
#include "cmd/config/submit.h"
#include "cmd/databases/database.h"
#include "cmd/groups/rtr_file.h"
#include "cmd/services/service.h"
#include "compat/foreign/foreign.h"
#include "core/rgm/rt.h"

static const struct type_config *registered_type(const struct objects *objects, const char *type)
{
	const struct type_config *registered = NULL;

	FOR_ALL(each, objects->config->types)
		registered = type_fits(each->name, type) ? each : registered;
	return registered;
}

static bool would_declare_limit(const char *type)
{
	_cleanup_(rt_freep) struct rt *rt = NULL;
	_cleanup_free_ char *table = NULL;
	_cleanup_json_ json_t *data = NULL;
	const char *text;

	if (rtr_table(type, &table, &data, &(struct err){ 0 }) < 0)
		return false;
	text = ju_str(data, "rtr", "");
	return rtr_parse(text, strlen(text), type, &rt, NULL, &(struct err){ 0 }) == 0 &&
	       rt_param_find(rt, "Outage_limit");
}

/* A user's file may lack the property, and so may a stored type until the upgrade commit. */
bool service_can_limit_outage(const struct cmdline *line, const struct objects *objects, const char *given)
{
	_cleanup_free_ char *type = type_name_canonical(given);
	const struct type_config *registered = registered_type(objects, type);
	_cleanup_shape_ const struct get_type_reply *declared = NULL;

	if (service_sets_property(line, OCF_PROMOTED_BY))
		return false;
	if (!registered)
		return would_declare_limit(type);
	return CLIENT_READ(line, "read the resource type", "GetType",
			   ju_pack("{ss,sb,sb}", "type", registered->name, "params", true, "brief", true),
			   get_type_reply, &declared) == EXIT_OK &&
	       FIND(declared->params, name, "Outage_limit");
}

int service_refresh_type(const struct cmdline *line, const struct objects *objects, const char *type)
{
	const struct type_config *registered = registered_type(objects, type);
	_cleanup_free_ char *table = NULL;
	_cleanup_json_ json_t *data = NULL;

	if (!foreign_is_type(type) || !registered || *registered->path || cmdline_has(line, OPT_SHOW_ONLY) ||
	    (!type_name_after(type, VENDOR_SYSTEMD) && service_can_limit_outage(line, objects, type)) ||
	    rtr_table(type, &table, &data, &(struct err){ 0 }) < 0)
		return EXIT_OK;
	return request_run(line, ju_pack("{ss,ss}", "op", "type_refresh", "rtr", ju_str(data, "rtr", "")),
			   "renew resource type %s", registered->name);
}

/* ---- the option --needs ---- */

int service_needs_check(const struct cmdline *line, const struct objects *objects, const char *what)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	const struct resource_config *service;
	struct database_view db;
	int r = EXIT_OK;

	FOR_ALL(list, line->values[OPT_NEEDS])
		strlist_split_list(&names, list);
	for (size_t i = 0; i < names.n && r == EXIT_OK; i++) {
		_cleanup_free_ char *why =
			xasprintf("--needs: there is no database or service \"%s\"", names.v[i]);

		if (!resource_config(objects, names.v[i])->json)
			r = command_failed(line, EXIT_NO_OBJECT, what, why);
		else if (!database_find(objects, names.v[i], &db))
			r = service_find(line, what, objects, names.v[i], &service);
	}
	return r;
}

char *service_needs(const struct resource_config *service)
{
	_cleanup_(strlist_done) struct strlist all = { 0 }, names = { 0 };

	strlist_split(&all, resource_prop(service, "Resource_dependencies")->value, ",");
	FOR_ALL(name, all)
		if (text_ends_with(name, NEEDS_SCOPE))
			strlist_take(&names, xstrndup(name, strlen(name) - strlen(NEEDS_SCOPE)));
	return strlist_join(&names, ",");
}

void service_warn_of_users(const struct cmdline *line, const struct objects *objects,
			   const struct group_config *group)
{
	FOR_ALL(other, objects->config->groups)
		FOR_ALL(user, other->resources) {
			_cleanup_free_ char *needs = service_needs(user);

			FOR_ALL(rs, group->resources)
				if (other != group && text_has_word(needs, ",", rs->name))
					command_note(line, "%s needs %s, and will fail without it",
						     user->name, rs->name);
		}
}

void service_needed(const struct objects *objects, const struct strlist *needs, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	struct database_view db;

	FOR_ALL(list, *needs)
		strlist_split_list(&names, list);
	FOR_ALL(name, names)
		strlist_add(ret, database_find(objects, name, &db) ? db.role_config->name : name);
}
