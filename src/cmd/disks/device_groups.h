/* Device groups, for cldevicegroup, scconf -D, scswitch -D and the listings.
 *
 * A device group is a resource group with one resource of the type DCS.devicegroup.  These commands hide that. */
#pragma once
#include "base/shapes/install.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"

const char *device_group_property(const struct group_status *group, const char *name);  /* Kind, Devices, Nodelist, Failback, Numsecondaries, Minor */
bool device_group_is_preferenced(const struct group_status *group);
bool device_group_has(const struct group_status *group, const char *disk);      /* "d4" is one of its Devices */
const struct group_status *device_group_with_disk(const struct group_status_list *groups, const char *disk);    /* NULL: none */

/* The nodes of a device group by their roles, each as "n1, n2"; "--": none. */
struct device_group_roles {
	char *primary, *secondary, *spare, *inactive, *moving;
	const char *status;             /* Online, Degraded, Offline, Wait, Maintenance, Error */
};
struct device_group_roles device_group_roles(const struct view *view, const struct group_status *group);
void device_group_roles_done(struct device_group_roles *roles);

/* json: a struct device_group_change.  Returns the exit code.  A device group that could not be created leaves nothing behind. */
int device_group_change(const struct cmdline *line, const json_t *json);
/* The same for "create" or "set" of a stored group, as steps of the open batch. */
int device_group_collect(const struct cmdline *line, const json_t *json);
/* Checks "cldevicegroup create --data" and claims its disk, but creates nothing.  wish: name, Kind, Devices, Nodelist, MountPoint and Owner;
 * with Size, the nodes check it, too.
 * *ret (caller decrefs): the requests in their order.  A config_change creates and manages the group; a group_switch formats the disk and copies
 * the files; a resource_change sets Format=FALSE.  Returns the exit code. */
int device_group_copy_requests(const struct cmdline *line, const struct device_group_change *wish, json_t **ret);

enum device_group_action { DG_ONLINE, DG_SWITCH, DG_OFFLINE, DG_ENABLE, DG_DISABLE };
/* node: for SWITCH; for ONLINE and ENABLE, NULL means the preferred one.  Only ENABLE ends the maintenance of a group. */
int device_group_do(const struct cmdline *line, enum device_group_action action, const char *name, const char *node);
/* Only checks that, clears failed stops, and appends the requests, which have to run in turn. */
int device_group_plan(const struct cmdline *line, enum device_group_action action, const struct group_status *group, const char *node,
		      struct requests *ret);
