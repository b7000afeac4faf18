/* The table of disks: their device ids, how to reach them, and whether the cluster fences them.  Pure.
 *
 * A disk is in the table because `cldevice populate` found it on the nodes (numbering.h), or because `cldevice add` names it.  Only the first
 * kind has an identity and a path for each node.
 *
 * disktable.c lists all keys with their default values.  Ids begin with 1.  Values are text, and borrowed from the table. */
#pragma once
#include "base/buf.h"
#include "base/json.h"
#include "base/nodeset.h"

#define DISKTABLE "did_instances"
#define DISKS_MAX 1024          /* the highest id */
#define DISK_UNCLAIMED "unclaimed"      /* a DISK_STATE that the table of disks never has; see unclaimed.h */

enum disk_field {
	DISK_NAME, DISK_STATE, DISK_TYPE, DISK_FENCING, DISK_ADDED_BY,
	DISK_NODES,                     /* "n1,n2": only of disks that were added by hand */
	DISK_IDENTITY,                  /* identity.h */
	DISK_SIZE,                      /* in bytes */
	DISK_UNMONITORED,               /* "n1,n2": nodes that do not monitor their path */
	DISK_FIELD_COUNT
};

const char *disktable_get(const json_t *table, unsigned id, enum disk_field field);
/* Location of the disk: "path", or "portal", "target", "lun" ... */
const char *disktable_place(const json_t *table, unsigned id, const char *property, const char *dflt);
json_t     *disktable_places(const json_t *table, unsigned id);         /* all properties of the location; caller decrefs */
/* The path of the disk on this node, if the disk was found there, else "". */
const char *disktable_path(const json_t *table, unsigned id, const char *node);
/* Appends the names of the nodes where it was found, also of nodes that were removed from the cluster. */
void        disktable_path_nodes(const json_t *table, unsigned id, struct strlist *ret);
bool        disktable_is_monitored(const json_t *table, unsigned id, const char *node);
bool        disktable_is_unclaimed(const json_t *table, unsigned id);
/* The nodes that are connected to it, without those that were removed from the cluster. */
nodeset     disktable_nodes(const json_t *table, const json_t *infrastructure, unsigned id);
/* "prefer3", "nofencing" ...: default_fencing of the disk; if that is "global", global_fencing of the cluster. */
const char *disktable_fencing(const json_t *table, const json_t *infrastructure, unsigned id);
/* If it is fenced, then by RESERVE and RELEASE of SCSI-2. */
bool        disktable_is_scsi2(const json_t *table, unsigned id);
/* Its type has reservations. */
bool        disktable_can_have_keys(const json_t *table, unsigned id);
/* The id of the quorum device that is this disk, by its name and path, and uses reservations.  The two share their keys.  0: there is none. */
unsigned    disktable_quorum_device(const json_t *infrastructure, const char *name);
/* Members have their keys on it.  Disks of one node are never fenced, nor are types or quorum devices without reservations. */
bool        disktable_is_fenced(const json_t *table, const json_t *infrastructure, unsigned id);

/* For loops over all disks: the next higher id in the table; 0: none.  Begin with after = 0. */
unsigned disktable_next(const json_t *table, unsigned after);
unsigned disktable_find(const json_t *table, const char *name);         /* 0: no such disk */
/* The lowest unused id for a new disk; *ret_name is "d" and this number, which no quorum device has as its name.  0: the table is full. */
unsigned disktable_free(const json_t *table, const json_t *infrastructure, char ret_name[static 16]);
/* The highest such id.  Drives get these, so that they do not change the numbers of the disks. */
unsigned disktable_last_free(const json_t *table, const json_t *infrastructure, char ret_name[static 16]);

/* An empty value removes the field. */
void disktable_set(json_t *table, unsigned id, enum disk_field field, const char *value);
void disktable_set_path(json_t *table, unsigned id, const char *node, const char *path);        /* "": there is none any more */
void disktable_set_place(json_t *table, unsigned id, const char *property, const char *value);
void disktable_remove(json_t *table, unsigned id);
