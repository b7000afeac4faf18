/* cfsd takes a job to the server of a file system, on whichever node that runs (upkeep.h). */
#pragma once
#include "base/shapes/daemons.h"
#include "storage/cfs/link.h"

#define ERRAND_ADDRESSES_MAX 8

/* Where the server listens.  Returns the number of addresses. */
size_t errand_addresses(const struct cfsd_filesystem *fs, struct sockaddr_storage ret[ERRAND_ADDRESSES_MAX]);

struct errand;
/* job: "grow" or "trim".  `done` runs once, in the loop; the errand is gone then.  error: 0 or -errno.
 * NULL: the file system has never had a server. */
struct errand *errand_start(uv_loop_t *loop, struct cluster_keys *keys, const struct cfsd_filesystem *fs,
			    const char *job, void (*done)(void *owner, int error, const char *text),
			    void *owner);
/* `done` is not called any more.  A job that has begun goes on. */
void errand_cancel(struct errand *errand);
