/* The fault monitor of a cluster file system with a server.
 *
 *     the server ends                 it is started again, here or on another node
 *     the device reports an error     fail over
 *     the device does not answer      RebootOnFailure: end this node, if another one can take over; else report it and wait
 *
 * A server that waits for a disk cannot be killed, and its writes may still arrive.  So no other node may mount the device while this node lives. */
#pragma once
#include <rgm/libdsdev.h>

#include "api/lib/method.h"

[[noreturn]] int monitor_run(scds_handle_t h, struct method *m);
/* Monitor_check.  -EIO: the device does not work on this node, either. */
int monitor_check(struct method *m, struct err *err);
