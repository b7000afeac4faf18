#include "base/slow_timer.h"

#include "base/file.h"

int64_t slow_timer_ms(const char *name, int64_t default_ms)
{
	_cleanup_free_ char *path = xasprintf(SLOW_TIMERS "/%s", name), *text = NULL;
	size_t length;
	int64_t ms = file_read(path, 20, &text, &length, NULL) < 0 ? 0 : strtoll(text, NULL, 10);

	return ms > 0 ? MIN(ms, default_ms) : default_ms;
}
