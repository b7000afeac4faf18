/* Does the system disk of this node stall now?  For a process whose time limit is about to blame something
 * else.  A thread of failfastd makes a synced write on request, and shows its progress in a mapped file.  So
 * the caller never waits, and an idle node makes no trials. */
#pragma once
#include <stdint.h>

#define DISK_STALL_MS 500 /* a trial that takes longer is a stall */

struct disk_trial {
	bool stalls;
	uint64_t began_ns; /* of the last trial that has ended, by CLOCK_MONOTONIC */
	int error;	   /* of that trial, as a negative errno; 0: none */
};

/* Asks for a trial, and returns what is known already.  So call it repeatedly.  Without failfastd the disk
 * is always well.  Only root can ask. */
struct disk_trial disk_trial_ask(void);
/* The same for a caller that asks once: waits for the trial, DISK_STALL_MS and a little at most. */
bool disk_trial_finds_stall(void);
/* Waits as long.  True: reads fail, too; a file system that is only read-only still runs programs. */
bool disk_trial_finds_unreadable(void);

/* For failfastd: makes the file.  Negative errno.  After it, no call allocates memory. */
int disk_trial_own(void);
/* The body of its thread. */
void *disk_trial_serve(void *unused);
