/* Keeps a daemon in memory, so that it waits neither for a disk that stalls nor for a machine that thrashes.
 */
#pragma once

/* Locks the program and its libraries whole, and all other memory from its first use on.  Children do not
 * inherit that.  Returns 0 or -errno. */
int stay_resident(void);
