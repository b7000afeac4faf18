/* Schedules in the syntax of crontab(5), in the time zone of this process. */
#pragma once
#include <stdint.h>
#include <time.h>

#include "base/err.h"

enum crontab_field { MINUTE, HOUR, DAY, MONTH, WEEKDAY, CRONTAB_FIELDS };

struct crontab {
	uint64_t bits[CRONTAB_FIELDS];
	bool has_star[CRONTAB_FIELDS]; /* the field begins with "*" */
};

/* Also refuses a schedule that is never due. */
int crontab_parse(const char *text, struct crontab *ret, struct err *err);
/* The first time after this one.  A job with fixed hours runs at the end of an hour that daylight saving time
 * skips, and only in the first of two equal hours.  Other jobs follow the real time. */
time_t crontab_next(const struct crontab *c, time_t after);
/* The last time after `after`, up to `now`; 0: there is none. */
time_t crontab_latest(const struct crontab *c, time_t after, time_t now);
