/* An open tape drive of another node.  The results are those of the system calls, or a negative errno.
 * -EIO: the connection has ended.  It is never made again, because the position of the tape is not known. */
#pragma once
#include "base/shapes/daemons.h"

struct tape;
int tape_open(const struct remote_device *drive, int flags, struct tape **ret);
int tape_read(struct tape *tape, void *data, size_t size);
int tape_write(struct tape *tape, const void *data, size_t size);
int tape_control(struct tape *tape, unsigned command, void *data);
/* Waits until all that was written is on the tape. */
int tape_flush(struct tape *tape);
void tape_close(struct tape *tape);
