/* The argument of --since. */
#pragma once
#include <stdint.h>

#define SINCE_FORMS "seconds or HH:MM:SS, or a number with m, h or d"

/* A time ago, or HH:MM:SS of the last 24 hours, as ms since 1970.  -EINVAL: it is neither. */
int since_parse(const char *text, int64_t *ret_ms);
