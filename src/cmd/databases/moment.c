#include "cmd/databases/moment.h"

#include <ctype.h>
#include <errno.h>
#include <time.h>

#include "base/buf.h"
#include "base/scan.h"

/* Others, such as CST and IST, mean several zones. */
static const struct {
	const char *name;
	int hours;
} abbreviations[] = {
	{ "Z", 0 },    { "UTC", 0 },  { "GMT", 0 },  { "WET", 0 },  { "WEST", 1 }, { "CET", 1 },
	{ "CEST", 2 }, { "EET", 2 },  { "EEST", 3 }, { "JST", 9 },  { "EST", -5 }, { "EDT", -4 },
	{ "MST", -7 }, { "MDT", -6 }, { "PST", -8 }, { "PDT", -7 },
};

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

/* Rounds down. */
static int64_t read_fraction_us(const char **text)
{
	char before = **text == ',' ? ',' : '.';
	int64_t us = 0;
	int digit;

	for (int worth = 100000; read_field(text, before, 1, &digit); worth /= 10, before = 0)
		us += (int64_t)digit * worth;
	return us;
}

static bool read_offset(const char *text, int *ret_s)
{
	char sign = *text;
	int hours = 0, minutes = 0;

	for (size_t i = 0; i < ARRAY_SIZE(abbreviations); i++) {
		*ret_s = abbreviations[i].hours * 3600;
		if (streq(text, abbreviations[i].name))
			return true;
	}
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

/* abbreviation: that the local zone must have at that time; "": any. */
static int from_local(const struct tm *given, const char *abbreviation, time_t *ret)
{
	int found = 0;

	for (int is_summer = 0; is_summer <= 1; is_summer++) {
		struct tm tm = *given;
		time_t seconds;

		tm.tm_isdst = is_summer;
		seconds = mktime(&tm);
		if (is_same(&tm, given) && (!*abbreviation || streq(tm.tm_zone, abbreviation)) &&
		    (!found || seconds != *ret)) {
			*ret = seconds;
			found++;
		}
	}
	return found == 1 ? 0 : found ? -ENOTUNIQ : -EINVAL;
}

/* The C library would take an unknown zone for UTC. */
static int from_zone(const struct tm *given, const char *zone, time_t *ret)
{
	const char *tz = getenv("TZ");
	_cleanup_free_ char *local = tz ? xstrdup(tz) : NULL,
			    *path = xasprintf("/usr/share/zoneinfo/%s", zone);
	char magic[8] = "";
	int r;

	if (!strchr(zone, '.'))
		(void)scan_text(magic, sizeof magic, "%s", path);
	if (!text_after(magic, "TZif"))
		return -ENOENT;
	(void)setenv("TZ", path, 1);
	r = from_local(given, "", ret);
	(void)(local ? setenv("TZ", local, 1) : unsetenv("TZ"));
	tzset();
	return r;
}

static int to_seconds(const struct tm *given, const char *zone, time_t *ret)
{
	int offset_s = 0, r = from_local(given, zone, ret);
	struct tm tm = *given;

	if (r == 0 || !*zone)
		return r;
	if (!read_offset(zone, &offset_s))
		return isalpha((unsigned char)*zone) ? from_zone(given, zone, ret) : -EINVAL;
	*ret = timegm(&tm) - offset_s;
	return is_same(&tm, given) ? 0 : -EINVAL;
}

int moment_parse(const char *text, int64_t *ret_us)
{
	struct tm given = { 0 };
	int64_t fraction_us = 0;
	time_t seconds = 0;
	int r;

	if (!read_field(&text, 0, 4, &given.tm_year) || !read_field(&text, '-', 2, &given.tm_mon) ||
	    !read_field(&text, '-', 2, &given.tm_mday) ||
	    !read_field(&text, *text == 'T' ? 'T' : ' ', 2, &given.tm_hour) ||
	    !read_field(&text, ':', 2, &given.tm_min) || given.tm_year < 1971)
		return -EINVAL;
	if (read_field(&text, ':', 2, &given.tm_sec))
		fraction_us = read_fraction_us(&text);
	given.tm_year -= 1900;
	given.tm_mon--;
	r = to_seconds(&given, text + (*text == ' '), &seconds);
	if (r == 0)
		*ret_us = (int64_t)seconds * 1000000 + fraction_us;
	return r;
}
