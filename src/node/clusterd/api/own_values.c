#include "node/clusterd/api/own_values.h"

#include "base/paths.h"
#include "base/shapes/cluster.h"

/* Other types run programs of users, which may publish values as operators. */
static const char *const directories[] = { "HAStoragePlus", "LogicalHostname", "SharedAddress",
					   "devicegroup",   "filesystem",      "replicas" };

static bool has_own_values(const struct rgm *rgm, const struct get_resource_reply *resource)
{
	_cleanup_json_ json_t *json = rgm_type_brief(rgm, resource->type);
	_cleanup_shape_ const struct get_type_reply *type = get_type_reply_read(json);
	const char *directory = text_after(type->basedir, PREFIX_LIB "/rgm/types/") ?: "";

	return IS_ONE_OF(directory, directories) ||
	       (streq(directory, "foreign") && text_after(type->name, "OCF."));
}

bool request_replaces_own_values(const struct rgm *rgm, const json_t *request)
{
	_cleanup_shape_ const struct get_resource_reply *resource = NULL;
	_cleanup_json_ json_t *json = NULL;

	if (!ju_obj(request, "values") && !ju_str(request, "found", NULL))
		return false;
	json = rgm_resource_json(rgm, ju_str(request, "rs", ""), NULL, 0);
	resource = get_resource_reply_read(json);
	return json && has_own_values(rgm, resource);
}
