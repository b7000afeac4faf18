/* Checks the storage resources that a resource depends on. */
#include "api/dsdl/handle.h"

#define STORAGE_TYPE "SUNW.HAStoragePlus"

static const char *const dependencies[] = {
	"Resource_dependencies", "Resource_dependencies_weak", "Resource_dependencies_restart",
	"Resource_dependencies_offline_restart",
};

static bool is_storage(const char *type)
{
	size_t n = strcspn(type, ":");

	return n == strlen(STORAGE_TYPE) && strncmp(type, STORAGE_TYPE, n) == 0;
}

static scds_hasp_status_t status_of(const struct scds *s, const struct get_resource_reply *resource)
{
	bool here = false, anywhere = false;

	if (!streq(resource->group, s->m.rg))
		return SCDS_HASP_ERR_CONFIG;
	FOR_ALL(on, resource->nodes)
		if (state_is_online(on->state)) {
			anywhere = true;
			here |= streq(on->node, resource->self);
		}
	return here ? SCDS_HASP_ONLINE_LOCAL : anywhere ? SCDS_HASP_ONLINE_NOT_LOCAL : SCDS_HASP_NOT_ONLINE;
}

/* Storage without file systems does not count.  The types of Parhelion still learn where it is online, because a Validate_command may need
 * its devices. */
static bool storage_counts(const struct scds *s, const struct get_resource_reply *resource)
{
	return *optag_property(resource, "FilesystemMountPoints")->value || *optag_property(resource, "Zpools")->value ||
	       (scds_is_shipped(s) && status_of(s, resource) >= SCDS_HASP_ONLINE_NOT_LOCAL);
}

/* Combines the status of two resources.  The lower value wins, except that NO_RESOURCE always loses. */
static void merge(scds_hasp_status_t *all, scds_hasp_status_t one)
{
	if (*all == SCDS_HASP_NO_RESOURCE || one < *all)
		*all = one;
}

static scha_err_t look_at(const struct scds *s, const char *name, scds_hasp_status_t *all)
{
	_cleanup_shape_ const struct get_resource_reply *resource = NULL;
	scha_err_t e;

	if (strchr(name, ':'))                  /* a resource of another cluster */
		return SCHA_ERR_NOERR;
	e = ASK_READ("GetResource", ju_pack("{ss}", "resource", name), get_resource_reply, &resource, NULL);
	if (e == SCHA_ERR_NOERR && is_storage(resource->type) && storage_counts(s, resource))
		merge(all, status_of(s, resource));
	return e;
}

scha_err_t scds_hasp_check(scds_handle_t handle, scds_hasp_status_t *hasp_status)
{
	const struct scds *s = scds_of(handle);
	scha_err_t e = SCHA_ERR_NOERR;

	if (!s || !hasp_status)
		return SCHA_ERR_INVAL;
	*hasp_status = SCDS_HASP_NO_RESOURCE;
	for (size_t i = 0; i < ARRAY_SIZE(dependencies) && e == SCHA_ERR_NOERR; i++) {
		_cleanup_(strlist_done) struct strlist names = { 0 };

		method_dependencies(&s->m, dependencies[i], &names);
		for (size_t k = 0; k < names.n && e == SCHA_ERR_NOERR; k++)
			e = look_at(s, names.v[k], hasp_status);
	}
	return e;
}
