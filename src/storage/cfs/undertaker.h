/* A process that ends the FUSE connection of a mount when cfsd dies.
 *
 * A thread of cfsd that drops pages waits for answers of cfsd, and cannot be killed.  It would keep the
 * connection open for ever: programs would hang, and cfsd would never end. */
#pragma once
#include <sys/types.h>

/* Call it in the main thread.  Returns the process, or a negative errno. */
pid_t undertaker_start(const char *mount_point, int connection);
void undertaker_stop(pid_t undertaker);
