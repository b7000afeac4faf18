/* Lets other nodes use the tape drives of this one; tape_wire.h has the protocol. */
#pragma once

/* Listens in a thread of its own.  Does nothing if it listens already, and logs a failure. */
void tape_server_start(void);
