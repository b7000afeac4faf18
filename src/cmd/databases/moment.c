#include "cmd/databases/moment.h"

#include <errno.h>
#include <time.h>

#include "base/buf.h"

/* Reads the separator `before` (0: none), then a number of exactly `digits` digits. */
static bool read_field(const char **text, char before, size_t digits, int *ret)
{
	const char *at = *text + (before != 0);

	if ((before && **text != before) || strspn(at, "0123456789") < digits)
		return false;
	for (*ret = 0; digits--;)
		*ret = *ret * 10 + *at++ - '0';
	*text = at;
	return true;
}

static int64_t read_fraction_us(const char **text)
{
	int64_t us = 0;
	int digit;

	for (int worth = 100000; worth && read_field(text, worth == 100000 ? '.' : 0, 1, &digit); worth /= 10)
		us += (int64_t)digit * worth;
	return us;
}

static bool read_offset(const char *text, int *ret_s)
{
	char sign = *text;
	int hours = 0, minutes = 0;

	*ret_s = 0;
	if (streq(text, "Z") || streq(text, "UTC"))
		return true;
	if ((sign != '+' && sign != '-') || !read_field(&text, sign, 2, &hours) ||
	    (*text && !read_field(&text, *text == ':' ? ':' : 0, 2, &minutes)))
		return false;
	*ret_s = (sign == '-' ? -60 : 60) * (hours * 60 + minutes);
	return !*text && hours <= 14 && minutes < 60;
}

/* mktime() and timegm() turn the 31st of April into the 1st of May. */
static bool is_same(const struct tm *a, const struct tm *b)
{
	return a->tm_year == b->tm_year && a->tm_mon == b->tm_mon && a->tm_mday == b->tm_mday &&
	       a->tm_hour == b->tm_hour && a->tm_min == b->tm_min && a->tm_sec == b->tm_sec;
}

static int from_local(const struct tm *given, time_t *ret)
{
	int found = 0;

	for (int is_summer = 0; is_summer <= 1; is_summer++) {
		struct tm tm = *given;
		time_t seconds;

		tm.tm_isdst = is_summer;
		seconds = mktime(&tm);
		if (is_same(&tm, given) && (!found || seconds != *ret)) {
			*ret = seconds;
			found++;
		}
	}
	return found == 1 ? 0 : found ? -ENOTUNIQ : -EINVAL;
}

int moment_parse(const char *text, int64_t *ret_us)
{
	struct tm given = { 0 }, tm;
	int64_t fraction_us = 0;
	time_t seconds = 0;
	int offset_s = 0, r;

	if (!read_field(&text, 0, 4, &given.tm_year) || !read_field(&text, '-', 2, &given.tm_mon) ||
	    !read_field(&text, '-', 2, &given.tm_mday) ||
	    !read_field(&text, *text == 'T' ? 'T' : ' ', 2, &given.tm_hour) ||
	    !read_field(&text, ':', 2, &given.tm_min) || given.tm_year < 1971)
		return -EINVAL;
	if (read_field(&text, ':', 2, &given.tm_sec))
		fraction_us = read_fraction_us(&text);
	given.tm_year -= 1900;
	given.tm_mon--;
	tm = given;
	if (*text) {
		seconds = timegm(&tm);
		r = read_offset(text + (*text == ' '), &offset_s) && is_same(&tm, &given) ? 0 : -EINVAL;
	} else {
		r = from_local(&given, &seconds);
	}
	if (r == 0)
		*ret_us = ((int64_t)seconds - offset_s) * 1000000 + fraction_us;
	return r;
}
