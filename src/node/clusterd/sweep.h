/* clusterd --sweep: removes what the stopped cluster software has left in the kernel.  For the packages. */
#pragma once
#include <stdint.h>

#include "base/err.h"

int sweep_kernel(uint32_t self, struct err *err);
