/* cldevice share, unshare, attach, detach: the use of a disk on nodes that have no path to it.  The results are exit codes. */
#pragma once
#include "cmd/common/options.h"

int global_device_share(const struct cmdline *line);
int global_device_unshare(const struct cmdline *line);
int global_device_attach(const struct cmdline *line);
int global_device_detach(const struct cmdline *line);
