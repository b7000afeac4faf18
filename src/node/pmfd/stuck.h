/* Finds out what the processes of a tree wait for.  pmfd uses it when a run exceeds its time limit, before it aborts the run.
 *
 * Data that can be read without blocking is read at once.  The command line, the system call and the kernel stack of a process may be behind a
 * lock that a stuck process holds.  So a child process reads those, and gets STUCK_WAIT_MS for it. */
#pragma once
#include <jansson.h>
#include <uv.h>

#include "node/pmfd/tree.h"

#define STUCK_PROCESSES 32              /* further ones are only counted */
#define STUCK_BYTES     5000            /* limit of all data from the child; the whole report has about 8 KiB */
#define STUCK_WAIT_MS   200

struct stuck;

/* Examines the tree.  root: the program, or without a cgroup its reaper.  done is called once, from the loop, and owns the report `seen`:
 * {"line": one sentence, "processes": [...], "more": number of processes left out, "pressure": {...}}, as in the interface of pmfd. */
struct stuck *stuck_look(uv_loop_t *loop, const struct tree *tree, pid_t root, void (*done)(void *ctx, json_t *seen), void *ctx);
/* Cancels the call of done.  The struct frees itself later.  NULL is fine; returns NULL. */
struct stuck *stuck_forget(struct stuck *stuck);
