/* The Unix socket of cfsd, for programs of this node that run as root: servers, and methods that wait for a file system.
 *
 * Each caller first sends one line:
 *
 *     {"op":"serve","name":"web-fs"}                     cfs_serve; from now on both talk as in README.md, and cfsd plays the part of clusterd
 *     {"op":"wait","name":"web-fs","for":"listening"}    the server here listens; the answer has its epoch and port, as "text" and as "values"
 *     {"op":"wait","name":"web-fs","for":"open"}         the server here carries out requests
 *     {"op":"wait","name":"web-fs","for":"grow"}         the server, on any node, has grown the file system; also "trim" (errand.h)
 *
 * The answer to "wait" is {"result":"ok","text":...} or {"result":"error","text":...}. */
#pragma once
#include <uv.h>

#include "base/cluster_keys.h"
#include "base/shapes/daemons.h"

/* The order "configure" of clusterd: self, members and filesystems.  The first one opens the socket.  Borrowed until the next one. */
void hub_configure(uv_loop_t *loop, struct cluster_keys *keys, const struct cfsd_request *config);
