/* The time before a line of the output of a service: "2030-01-31T14:05:00.000000Z text". */
#pragma once
#include <stdint.h>

/* The text after it; NULL: the line has none.  *ret_us: since 1970. */
const char *stamp_read(const char *line, int64_t *ret_us);
