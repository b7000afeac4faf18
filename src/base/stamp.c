#include "base/stamp.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define FRACTION_DIGITS 6

const char *stamp_read(const char *line, int64_t *ret_us)
{
	struct tm tm = { 0 };
	const char *fraction = strptime(line, "%Y-%m-%dT%H:%M:%S.", &tm);
	const char *blank = fraction ? strchr(fraction, ' ') : NULL;

	if (!blank || strspn(fraction, "0123456789") != FRACTION_DIGITS)
		return NULL;
	*ret_us = (int64_t)timegm(&tm) * 1000000 + strtol(fraction, NULL, 10);
	return blank + 1;
}
