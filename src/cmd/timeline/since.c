#include "cmd/timeline/since.h"

#include <errno.h>
#include <limits.h>

#include "base/buf.h"
#include "base/clock.h"

static int parse_age(const char *text, int64_t *ret_ms)
{
	static const int units[UCHAR_MAX + 1] = {
		[0] = 1, ['s'] = 1, ['m'] = 60, ['h'] = 3600, ['d'] = 86400
	};
	const char *unit = text + strspn(text, "0123456789");
	_cleanup_free_ char *digits = xstrndup(text, (size_t)(unit - text));
	int factor = strlen(unit) <= 1 ? units[(unsigned char)*unit] : 0, n;

	if (!factor || number_parse(digits, 0, INT32_MAX / factor, &n) < 0)
		return -EINVAL;
	*ret_ms = ((int64_t)time(NULL) - (int64_t)n * factor) * 1000;
	return 0;
}

int since_parse(const char *text, int64_t *ret_ms)
{
	time_t now = time(NULL), t;
	struct tm tm;
	const char *end;

	if (parse_age(text, ret_ms) == 0)
		return 0;
	end = localtime_r(&now, &tm) ? strptime(text, "%H:%M:%S", &tm) : NULL;
	if (!end || *end || tm.tm_sec > 60)
		return -EINVAL;
	tm.tm_isdst = -1;
	t = mktime(&tm);
	if (t > now) {
		tm.tm_mday--;
		tm.tm_isdst = -1;
		t = mktime(&tm);
	}
	*ret_ms = (int64_t)t * 1000;
	return 0;
}
