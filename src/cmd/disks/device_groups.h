/* Device groups, for cldevicegroup, scconf -D, scswitch -D and the listings.
 *
 * A device group is a resource group with one resource of the type DCS.devicegroup.  These commands hide that. */
#pragma once
#include "cmd/common/view.h"

json_t *view_device_groups(const struct view *view);            /* borrowed; NULL: none */
const char *device_group_property(const json_t *group, const char *name);       /* Kind, Devices, Nodelist, Failback, Numsecondaries, Minor */
bool device_group_is_preferenced(const json_t *group);
bool device_group_has(const json_t *group, const char *disk);   /* "d4" is one of its Devices */

/* The nodes of a device group by their roles, each as "n1, n2"; "--": none. */
struct device_group_roles {
	char *primary, *secondary, *spare, *inactive, *moving;
	const char *status;             /* Online, Degraded, Offline, Wait, Maintenance, Error */
};
struct device_group_roles device_group_roles(const struct view *view, const json_t *group);
void device_group_roles_done(struct device_group_roles *roles);

/* A change of the configuration.  Members that are missing stay as they are, or have their default values:
 *   {"do":"create"|"set"|"extend"|"reduce"|"delete","name","Kind","Devices","Nodelist","Failback","Preferenced","Numsecondaries","MountPoint"}
 * "extend" adds the devices and nodes to those of the group, "reduce" removes them.  Returns the exit code.  A device group that could not be
 * created leaves nothing behind. */
int device_group_change(const struct cmdline *line, const json_t *change);

enum device_group_action { DG_ONLINE, DG_SWITCH, DG_OFFLINE, DG_ENABLE, DG_DISABLE };
/* node: for SWITCH; for ONLINE and ENABLE, NULL means the preferred one.  Only ENABLE ends the maintenance of a group. */
int device_group_do(const struct cmdline *line, enum device_group_action action, const char *name, const char *node);
