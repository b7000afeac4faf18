/* The server for "pmfadm -h": a TCP port for read-only requests from clients that have the key of the cluster (base/pmf_wire.h). */
#pragma once
#include "base/err.h"
#include "node/pmfd/pmf.h"

struct remote;

/* address: where to listen; NULL: on all addresses.  -ENOENT: this machine has no key, because it is not a cluster node yet. */
int  remote_new(struct pmf *pmf, const char *address, struct remote **ret, struct err *err);
void remote_close(struct remote *remote);               /* stops listening; NULL is fine */
