/* May a device of this machine be removed?  The functions return why it must stay, or NULL; caller frees. */
#pragma once
#include "cmd/common/view.h"

/* device: an operand of `cluster check-removal`.  *ret_known: this machine has it. */
char *removal_check(const struct view *view, const char *device, bool *ret_known);
/* The same for all adapters and disks below a directory of /sys. */
char *removal_check_below(const struct view *view, const char *dir);
