/* Log lines of failfastd that never block it: a thread writes them, and lines are dropped when it is slow.  If a disk hangs, the log daemon
 * may hang, too, and failfastd must still enforce the leases. */
#pragma once
#include "base/macros.h"

int  say_init(void);                    /* negative errno */
void say(int level, const char *fmt, ...) _printf_(2, 3);
