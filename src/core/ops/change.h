/* Changes of the cluster itself, for the files that define their goals (cluster.c, disks.c).  Private to src/core/ops. */
#pragma once
#include "base/infrastructure.h"
#include "core/cmm/cmm.h"
#include "core/dev/fencing.h"
#include "core/ops/op.h"

enum progress { CHANGE_NEW, CHANGE_WORKING, CHANGE_STEPPING, CHANGE_COMMITTING, CHANGE_DONE };

struct change {
	struct op *op;
	enum progress progress;
	uint64_t   until_ms;
	struct { char name[64]; const char *what, *op; uint32_t node; uint64_t until_ms; } asked;       /* WORKING: the device */
	nodeset    confirms;            /* absent nodes that must be known as off before the next step */
	nodeset    scanned;             /* members that have looked for disks since the last commit */
	enum progress after_scan;
	nodeset    scrubbers;           /* nodes that must still remove the keys from the device */
	char       scrub_error[300];    /* error of the last node that tried; "": success */
	bool       ends_scsi2;          /* the disk had SCSI-2 reservations when the request began */
	json_t    *also;                /* {name: content}: tables that go into the commit of the next step; may be NULL */
	struct strlist prepared, scrubbed;      /* names of devices */
	struct strlist unfenced;        /* disks that could not be prepared, and stay without keys */
	struct strlist cleared;         /* disks that have only one node left, so their keys must be removed */
	char       note[600];           /* for the answer of a successful change */
	char       warning[500];        /* keys could not be removed; the change itself is made */
	char       error[600];          /* "": none yet */
	scha_err_t code;
};

typedef const struct cluster context;

/* Refuses the change, and stores the reason.  If it was refused already, the first reason stays. */
void change_refuse(struct change *r, int code, const char *fmt, ...) _printf_(3, 4);
/* Finds a node by its name or id; 0: there is no such node. */
uint32_t change_find_node(context *c, const char *name);
uint32_t change_need_node(struct change *r, context *c);       /* the node of the request; refuses it if there is no such node */
/* Refuses the request while a node is missing.  what: "a node can be added only" */
void change_need_all_nodes(struct change *r, context *c, const char *what);

/* The nodes that the request names, or all nodes.  Refuses the change if there are fewer than `least`. */
nodeset change_nodes(struct change *r, context *c, int least);
/* Refuses the change if the name of the new device is invalid or already used. */
void change_check_name(struct change *r, context *c, const char *what, const char *name);
/* Refuses the change if another device already uses the same place (path, target or server).  A disk and a quorum device in the same place would
 * remove each other's keys.  disk: the new device is a disk. */
void change_check_place(struct change *r, context *c, bool disk);
/* The disk becomes "nofencing", and the answer says why.  The lease alone protects it then. */
void change_leave_unfenced(struct change *r, const char *disk, const char *why);
