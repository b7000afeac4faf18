#include "node/clusterd/api/private_values.h"

#include "base/secret.h"
#include "base/shapes/cluster.h"
#include "core/ccr/ccr.h"
#include "core/rgm/model.h"
#include "node/clusterd/api/output_filter.h"

/* Agents read these of other resources, and the listings need them. */
static bool is_public(const char *name)
{
	static const char *const names[] = {
		"AuxNodeList",	  "Devices",	       "Directories_on", "FilesystemMountPoints",
		"FilesystemType", "GlobalDevicePaths", "HostnameList",	 "Kind",
		"MountPoint",	  "NetIfList",	       "Pooler",	 "Resource",
		"Role",		  "Schedule",	       "ServicePaths"
	};

	return IS_ONE_OF(name, names);
}

/* Numbers, switches and words of a list are no secrets. */
static bool is_private(const char *name, const char *type)
{
	return (streq(type, prop_type_names[PROP_STRING]) ||
		streq(type, prop_type_names[PROP_STRINGARRAY])) &&
	       !is_public(name);
}

json_t *resource_without_private(json_t *resource)
{
	FOR_EACH_READ(property, property, json_object_get(resource, "properties"))
		if (property->extension && is_private(property->name, property->type) &&
		    (*property->value || json_object_size(property->values))) {
			ju_set_str(property->json, "value", OUTPUT_HIDDEN);
			ju_set_bool(property->json, "hidden", true);
			(void)json_object_del(property->json, "values");
		}
	return resource;
}

json_t *group_without_private(json_t *group)
{
	const json_t *resources = json_object_get(group, "resources");

	for (size_t i = 0; i < json_array_size(resources); i++)
		(void)resource_without_private(json_array_get(resources, i));
	return group;
}

bool table_is_private(const char *table)
{
	return text_after(table, TABLE_RG) || streq(table, PLAN_TABLE);
}

/* key: "rs.RESOURCE.ext.NAME", perhaps with "{NODE}". */
static bool is_private_key(const struct rgm *rgm, const char *key)
{
	const char *resource = text_after(key, "rs."), *rest = resource ? strchr(resource, '.') : NULL;
	const char *property = rest ? text_after(rest, ".ext.") : NULL;

	if (!property)
		return false;
	_cleanup_free_ char *owner = xstrndup(resource, (size_t)(rest - resource));
	_cleanup_free_ char *name = xstrndup(property, strcspn(property, "{"));
	const struct rgm_rs *rs = rs_find(rgm, owner);
	const struct rt_param *param = rs ? rt_param_find(rs->rt, name) : NULL;

	return !param || is_private(param->name, prop_type_names[param->type]);
}

json_t *table_without_private(const struct rgm *rgm, json_t *entry)
{
	json_t *data = json_copy(json_object_get(entry, "data")),
	       *value; /* the original is the table itself */
	const char *key;

	json_object_foreach(data, key, value)
		if (json_string_length(value) && is_private_key(rgm, key))
			ju_set_str(data, key, OUTPUT_HIDDEN);
	ju_set_new(entry, "data", data);
	return entry;
}
