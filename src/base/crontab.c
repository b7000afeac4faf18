#include "base/crontab.h"

#include <errno.h>

#include "base/buf.h"
#include "base/shape.h"
#include "base/text.h"

#define MINUTE_S  ((time_t)60)
#define QUARTER_S (15 * MINUTE_S) /* each offset from UTC is a multiple of this */
#define HOUR_S	  (60 * MINUTE_S)
#define DAY_S	  (24 * HOUR_S)
#define RAREST_S  (DAY_S * 366 * 41) /* between two February 29 with the same weekday */
#define SHIFT_S	  (3 * HOUR_S)	     /* the largest step of daylight saving time */

static const struct field {
	const char *name;
	int first, last;
	const char *words; /* the names of the values, three letters each */
} fields[CRONTAB_FIELDS] = {
	[MINUTE] = { "minute", 0, 59, "" },
	[HOUR] = { "hour", 0, 23, "" },
	[DAY] = { "day of the month", 1, 31, "" },
	[MONTH] = { "month", 1, 12, "janfebmaraprmayjunjulaugsepoctnovdec" },
	[WEEKDAY] = { "day of the week", 0, 7, "sunmontuewedthufrisat" },
};

static const char *const nicknames[][2] = {
	{ "@hourly", "0 * * * *" },   { "@daily", "0 0 * * *" },   { "@midnight", "0 0 * * *" },
	{ "@weekly", "0 0 * * 0" },   { "@monthly", "0 0 1 * *" }, { "@yearly", "0 0 1 1 *" },
	{ "@annually", "0 0 1 1 *" },
};

static bool read_value(const struct field *f, const char *text, int *ret)
{
	for (size_t i = 0; strlen(text) == 3 && f->words[3 * i]; i++)
		if (strncasecmp(text, f->words + 3 * i, 3) == 0) {
			*ret = f->first + (int)i;
			return true;
		}
	return number_parse(text, f->first, f->last, ret) == 0;
}

/* "*", "5" or "1-5"; a range may have "/STEP".  A step larger than the field is refused: cron would take 90
 * minutes for an hour. */
static bool read_range(const struct field *f, char *text, uint64_t *bits)
{
	char *step_text = text, *range = strsep(&step_text, "/"), *to_text = range,
	     *from_text = strsep(&to_text, "-");
	bool is_all = streq(from_text, "*") && !to_text;
	int from = f->first, to = f->last, step = 1, size = to - from + 1;

	if (!is_all && (!read_value(f, from_text, &from) || !read_value(f, to_text ?: from_text, &to)))
		return false;
	if (f == &fields[WEEKDAY] && to == 0 && from > 0)
		to = 7; /* "fri-sun" */
	if (from > to ||
	    (step_text && ((!is_all && !to_text) || number_parse(step_text, 1, size, &step) < 0)))
		return false;
	for (int value = from; value <= to; value += step)
		*bits |= UINT64_C(1) << (f == &fields[WEEKDAY] ? value % 7 : value);
	return true;
}

static int read_field(enum crontab_field i, const char *text, struct crontab *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist ranges = { 0 };

	strlist_split(&ranges, text, ",");
	ret->has_star[i] = *text == '*';
	for (size_t k = 0; k < ranges.n; k++)
		if (!read_range(&fields[i], ranges.v[k], &ret->bits[i]))
			return err_set(
				err, -EINVAL,
				"\"%.40s\" is no %s: write *, numbers from %d to %d, or ranges such as "
				"1-5 and */2, with commas between them",
				text, fields[i].name, fields[i].first, fields[i].last);
	return 0;
}

static bool has(const struct crontab *c, enum crontab_field i, int value)
{
	return c->bits[i] >> value & 1;
}

static bool has_a_day(const struct crontab *c)
{
	static const int days[] = { 31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31 };

	for (int month = 1; month <= 12; month++)
		if (has(c, MONTH, month) && c->bits[DAY] & ((UINT64_C(2) << days[month - 1]) - 1))
			return true;
	return !c->has_star[DAY] && !c->has_star[WEEKDAY];
}

int crontab_parse(const char *text, struct crontab *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 }, words = { 0 };

	*ret = (struct crontab){ 0 };
	strlist_split(&parts, text, TEXT_BLANKS TEXT_NO_BREAK_SPACE);
	FOR_ALL(part, parts)
		if (*part)
			strlist_add(&words, part);
	for (size_t i = 0; words.n == 1 && i < ARRAY_SIZE(nicknames); i++)
		if (strieq(words.v[0], nicknames[i][0]))
			return crontab_parse(nicknames[i][1], ret, err);
	if (words.n != CRONTAB_FIELDS)
		return err_set(err, -EINVAL,
			       "a schedule has five fields: minute, hour, day of the month, month and day of "
			       "the week, such as \"30 2 * * *\"; or is a word such as @daily");
	for (enum crontab_field i = 0; i < CRONTAB_FIELDS; i++)
		if (read_field(i, words.v[i], ret, err) < 0)
			return -EINVAL;
	return has_a_day(ret)
		       ? 0
		       : err_set(err, -EINVAL, "no such month has that day, so the job would never run");
}

static time_t offset_at(time_t t)
{
	struct tm tm = { 0 };

	(void)localtime_r(&t, &tm);
	return tm.tm_gmtoff;
}

/* local: what the clock on the wall shows, as if that were UTC.  If both kinds of days are restricted, either
 * one is enough. */
static bool matches_day(const struct crontab *c, time_t local)
{
	struct tm tm = { 0 };
	bool day, weekday;

	(void)gmtime_r(&local, &tm);
	day = has(c, DAY, tm.tm_mday);
	weekday = has(c, WEEKDAY, tm.tm_wday);
	return has(c, MONTH, tm.tm_mon + 1) &&
	       (c->has_star[DAY] || c->has_star[WEEKDAY] ? day && weekday : day || weekday);
}

static bool matches_hour(const struct crontab *c, time_t local)
{
	return has(c, HOUR, (int)(local / HOUR_S % 24)) && matches_day(c, local);
}

static bool matches(const struct crontab *c, time_t local)
{
	return matches_hour(c, local) && has(c, MINUTE, (int)(local / MINUTE_S % 60));
}

static bool is_due(const struct crontab *c, time_t t)
{
	time_t offset = offset_at(t), set_back = offset_at(t - SHIFT_S) - offset;

	if (c->has_star[HOUR])
		return matches(c, t + offset);
	if (set_back > 0 && offset_at(t - set_back) == offset + set_back)
		return false;
	for (time_t skipped = t + offset_at(t - MINUTE_S); skipped < t + offset; skipped += MINUTE_S)
		if (matches(c, skipped))
			return true;
	return matches(c, t + offset);
}

/* No run is due within 24 hours, even if the offset from UTC changes by a whole day. */
static bool is_far_from_a_run(const struct crontab *c, time_t local)
{
	for (time_t days = -1; days <= 2; days++)
		if (matches_day(c, local + days * DAY_S))
			return false;
	return true;
}

time_t crontab_next(const struct crontab *c, time_t after)
{
	time_t t = after - after % MINUTE_S + MINUTE_S;

	while (!is_due(c, t) && t < after + RAREST_S) {
		time_t local = t + offset_at(t);

		t += matches_hour(c, local)	   ? MINUTE_S
		     : is_far_from_a_run(c, local) ? DAY_S
						   : QUARTER_S - t % QUARTER_S;
	}
	return t;
}

/* Looks back in growing steps, because a clock may have jumped by years. */
time_t crontab_latest(const struct crontab *c, time_t after, time_t now)
{
	time_t latest = 0, from = now;

	for (time_t span = HOUR_S; !latest && from > after; span *= 16) {
		from = MAX(after, now - span);
		for (time_t t = crontab_next(c, from); t <= now; t = crontab_next(c, t))
			latest = t;
	}
	return latest;
}
