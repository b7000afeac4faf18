/* Finds services and their parts in the reply of Config. */
#include "base/feature.h"
#include "base/json.h"
#include "base/type_name.h"
#include "cmd/databases/database.h"
#include "cmd/services/service.h"

/* The daemon of an earlier release does not name the services. */
static struct service_member by_convention(const struct objects *objects, const struct resource_config *of)
{
	_cleanup_json_ json_t *table = json_object();

	FOR_ALL(rs, group_config(objects, of->group)->resources) {
		ju_set_strf(table, rs->type, "rs.%s.type", rs->name);
		ju_set_strf(table, resource_prop(rs, "Role")->value, "rs.%s.ext.Role", rs->name);
		ju_set_strf(table, resource_prop(rs, "R_description")->value, "rs.%s.prop.R_description",
			    rs->name);
	}
	return service_member_of(of->group, table, of->name);
}

/* service NULL: of any service. */
static bool is_part(const struct objects *objects, const struct resource_config *rs, const char *service,
		    enum service_part part)
{
	_cleanup_(service_member_done) struct service_member old = { PART_NONE };

	if (rs->has.service || level_has(objects->status->level, FEATURE_SERVICE_PARTS))
		return service_part_find(rs->service_part) == part &&
		       (!service || streq(rs->service, service));
	old = by_convention(objects, rs);
	return old.part == part && (!service || streq(old.service, service));
}

bool service_has_joined(const struct objects *objects, const struct resource_config *resource)
{
	return is_part(objects, resource, NULL, PART_JOINED);
}

bool resource_is_service(const struct objects *objects, const struct resource_config *resource)
{
	return is_part(objects, resource, NULL, PART_PROGRAM) || service_has_joined(objects, resource);
}

const char *service_companion(const struct objects *objects, const struct resource_config *service)
{
	FOR_ALL(rs, group_config(objects, service->group)->resources)
		if (!streq(rs->name, service->name) && resource_is_service(objects, rs))
			return rs->name;
	return NULL;
}

const struct resource_config *service_in_group(const struct objects *objects, const char *group,
					       enum service_part part)
{
	FOR_ALL(rs, group_config(objects, group)->resources)
		if (is_part(objects, rs, NULL, part))
			return rs;
	return &no_resource_config;
}

/* A resource with the usual name counts if nothing else claims it: it may be in a group of any name. */
const struct resource_config *service_part(const struct objects *objects, const char *service,
					   enum service_part part)
{
	_cleanup_free_ char *name = service_part_name(service, part);
	const struct resource_config *usual = resource_config(objects, name);

	if (is_part(objects, usual, service, part))
		return usual;
	FOR_ALL(group, objects->config->groups)
		FOR_ALL(rs, group->resources)
			if (rs->has.service && is_part(objects, rs, service, part))
				return rs;
	return part != PART_PROGRAM && !usual->has.service_part ? usual : &no_resource_config;
}

const struct resource_config *service_address(const struct objects *objects,
					      const struct resource_config *service)
{
	const struct resource_config *host = service_in_group(objects, service->group, PART_PROGRAM);

	if (!service_has_joined(objects, service))
		return service_part(objects, service->name, PART_ADDRESS);
	return host->json ? service_part(objects, host->name, PART_ADDRESS)
			  : service_in_group(objects, service->group, PART_ADDRESS);
}

const char *service_front(const struct objects *objects, const struct resource_config *service)
{
	const struct resource_config *address = service_address(objects, service);

	return address->json && group_has_standbys(group_config(objects, service->group)) ? address->group
											  : NULL;
}

bool service_has_storage(const struct objects *objects, const char *group)
{
	FOR_ALL(rs, group_config(objects, group)->resources)
		if (type_fits(rs->type, "SUNW.HAStoragePlus") || type_fits(rs->type, "SUNW.HAStorage"))
			return true;
	return false;
}

int service_find(const struct cmdline *line, const char *what, const struct objects *objects,
		 const char *name, const struct resource_config **ret)
{
	_cleanup_free_ char *why = NULL;
	struct database_view db;

	*ret = resource_config(objects, name);
	if (resource_is_service(objects, *ret))
		return EXIT_OK;
	why = database_find(objects, name, &db)
		      ? xasprintf("%s is a replicated database; use cluster database", name)
	      : type_fits((*ret)->type, JOB_TYPE)
		      ? xasprintf("%s is a job; use cluster job", name)
		      : xasprintf("there is no service %s; cluster service list shows them", name);
	return command_failed(line, EXIT_NO_OBJECT, what, why);
}
