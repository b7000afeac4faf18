/* Fencing of shared disks: only members of the cluster can write to them.  A core (base/core.h); the design is at the top of fencing.c. */
#pragma once
#include "base/core.h"
#include "base/nodeset.h"

struct fencing;
struct fencing *fencing_new(void);
struct fencing *fencing_free(struct fencing *fencing);
extern const struct core_ops fencing_core;

/* For a disk with SCSI-2 reservations, the name of each operation of quorumd begins with this. */
#define SCSI2_OP "scsi2_"

/* The node has a fence agent; or it has shared disks, and all of them are fenced; or there is no other node. */
bool fencing_is_possible(const json_t *infrastructure, const json_t *disks, uint32_t node);

struct disk_state {
	bool     fenced;                /* members have their keys on it */
	nodeset  nodes;                 /* connected to it */
	nodeset  good;                  /* members that have said that they can reach it and have their key on it */
	nodeset  keys;                  /* nodes whose keys this node found on it at its last check */
	int64_t  proved_ms;             /* wall clock of the last operation that worked here; 0: none since this node booted */
	const char *why;                /* the error that this node has with it; "": none */
};
/* All zero when no disk has that name. */
struct disk_state fencing_disk(const struct fencing *fencing, const char *name);
