/* The parts of cldevicegroup for a pair: a DRBD resource that the cluster sets up from two disks, given as NODE:DISK.  The methods of
 * DCS.devicegroup do the work on the nodes.  The functions return an exit code, after an error message. */
#pragma once
#include "base/shapes/install.h"
#include "cmd/common/view.h"

bool disk_pair_is(const char *kind, const char *devices);
/* Checks a "create" of device_group_change(), and adds Nodelist, Minor and Format to plan, a copy of its JSON. */
int disk_pair_plan(const struct cmdline *line, struct view *view, const struct device_group_change *change, json_t *plan, const char *what);
/* The same for --data, also on a shared disk: adds Copy_from and Format. */
int disk_copy_plan(const struct cmdline *line, const struct view *view, const struct device_group_change *change, json_t *plan, const char *what);
/* Brings the new, managed device group online, and with --mount also a new resource group that mounts it.  After a failure only the device
 * group is left. */
int disk_pair_start(const struct cmdline *line, const struct device_group_change *change, const char *what);
/* What is left to send after so many of its requests, and the undo of the whole creation, for with_sequels().  The key is the name. */
json_t *disk_pair_sequels(const struct device_group_change *change, size_t sent);
/* Registers the resource type that disk_pair_start() needs, if any. */
int disk_pair_register(const struct cmdline *line, const struct device_group_change *change);

/* Was it made with --size? */
bool disk_pair_has_size(const char *name, const char *devices);
/* The properties Devices and Size for --size; caller frees.  Both return EXIT_OK, or the exit code after an error message. */
int disk_pair_of_size(const struct cmdline *line, const char *name, const char *nodes, char **ret_devices);
int disk_size_read(const struct cmdline *line, const char *text, char **ret_mib);
