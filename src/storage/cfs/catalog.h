/* A node's copy of the directory of a global device, from which it answers stat() and readdir() without a
 * server.
 *
 * LVM and mdadm look at each name in /dev.  If they had to wait for a server, a device group could never
 * move: its methods run them, and the server of a shared volume waits for these methods. */
#pragma once
#include "storage/cfs/parts.h"

struct mount;

struct catalog {
	struct parts known, next; /* next: the one that is being read */
	size_t found;		  /* names in `next` that have their handles */
	bool is_reading;
	bool is_stale; /* a new server has come while it was read */
};

/* Reads the directory from the server.  Calls `found_root` at the end if the mount waits for that. */
void catalog_read(struct mount *m);
void catalog_done(struct catalog *catalog);
