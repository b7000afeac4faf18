#pragma once
#include "base/err.h"

/* Has those of these groups checked whose files have changed a minute ago.  Prints "alerts DIGEST", unless
 * the alert programs have changed within the last minute.  groups: ends with NULL. */
int look_for_changes(char *const *groups, struct err *err);
