/* Asks cfsd of this node about a cluster file system, and waits for the answer (hub.h).  For methods; blocks. */
#pragma once
#include "base/disk_names.h"
#include "base/err.h"
#include "base/shapes/daemons.h"


/* A connection to the socket of cfsd, or -errno. */
int cfs_connect(struct err *err);
/* Sends {"op":"wait","name":name,"for":event}.  Returns a descriptor for cfs_answer(), or -errno. */
int cfs_ask(const char *name, const char *event, struct err *err);
/* Waits for the answer, without a time limit, and closes fd.  ret: NULL, or gets the answer; the caller calls shape_free(). */
int cfs_answer(int fd, const struct hub_answer **ret, struct err *err);
