/* What a dry run can say about a logical address without its agent. */
#pragma once
#include "base/err.h"

/* The name has an address, and this node does not use it.  runs_here: this node must be on its subnet. */
int address_check(const char *name, bool runs_here, struct err *err);
