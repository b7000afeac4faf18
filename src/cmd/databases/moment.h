/* The time that a restore goes back to. */
#pragma once
#include <stdint.h>

/* "2030-01-31 14:05[:09[.25]]", also with T for the blank, and then Z, UTC or an offset such as +02:00.
 * Without these it is local time.  *ret_us: since 1970.  -EINVAL: it is no such time.
 * -ENOTUNIQ: the local clock has shown it twice. */
int moment_parse(const char *text, int64_t *ret_us);
