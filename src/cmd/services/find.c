/* Finds services and their parts in the reply of Config. */
#include "base/type_name.h"
#include "cmd/databases/database.h"
#include "cmd/services/service.h"

/* service NULL: of any service. */
static bool is_part(const struct resource_config *rs, const char *service, enum service_part part)
{
	return service_part_find(rs->service_part) == part && (!service || streq(rs->service, service));
}

bool service_has_joined(const struct resource_config *resource)
{
	return is_part(resource, NULL, PART_JOINED);
}

bool resource_is_service(const struct resource_config *resource)
{
	return is_part(resource, NULL, PART_PROGRAM) || service_has_joined(resource);
}

const char *service_companion(const struct objects *objects, const struct resource_config *service)
{
	FOR_ALL(rs, group_config(objects, service->group)->resources)
		if (!streq(rs->name, service->name) && resource_is_service(rs))
			return rs->name;
	return NULL;
}

const struct resource_config *service_in_group(const struct objects *objects, const char *group,
					       enum service_part part)
{
	FOR_ALL(rs, group_config(objects, group)->resources)
		if (is_part(rs, NULL, part))
			return rs;
	return &no_resource_config;
}

/* A resource with the usual name counts if nothing else claims it: it may be in a group of any name. */
const struct resource_config *service_part(const struct objects *objects, const char *service,
					   enum service_part part)
{
	_cleanup_free_ char *name = service_part_name(service, part);
	const struct resource_config *usual = resource_config(objects, name);

	if (is_part(usual, service, part))
		return usual;
	FOR_ALL(group, objects->config->groups)
		FOR_ALL(rs, group->resources)
			if (is_part(rs, service, part))
				return rs;
	return part != PART_PROGRAM && !usual->has.service_part ? usual : &no_resource_config;
}

const struct resource_config *service_address(const struct objects *objects,
					      const struct resource_config *service)
{
	const struct resource_config *host = service_in_group(objects, service->group, PART_PROGRAM);

	if (!service_has_joined(service))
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
	if (resource_is_service(*ret))
		return EXIT_OK;
	why = database_find(objects, name, &db)
		      ? xasprintf("%s is a replicated database; use cluster database", name)
	      : type_fits((*ret)->type, JOB_TYPE)
		      ? xasprintf("%s is a job; use cluster job", name)
		      : xasprintf("there is no service %s; cluster service list shows them", name);
	return command_failed(line, EXIT_NO_OBJECT, what, why);
}
