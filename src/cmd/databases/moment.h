/* The time that a restore goes back to. */
#pragma once
#include <stdint.h>

/* "2030-01-31 14:05[:09[.25]]", also with T for the blank, and then an offset or a zone: +02:00, Z, CET,
 * Europe/Berlin.  Without one it is local time.  *ret_us: since 1970.  -EINVAL: it is no such time.
 * -ENOTUNIQ: the clock has shown it twice.  -ENOENT: the zone is unknown. */
int moment_parse(const char *text, int64_t *ret_us);
