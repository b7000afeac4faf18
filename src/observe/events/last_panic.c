#include "observe/events/last_panic.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/paths.h"
#include "base/plain.h"

#define TAIL_BYTES 8192 /* many lines */
#define DAY_S	   ((time_t)24 * 60 * 60)

/* A line is "2026-03-01T10:15:00.123Z REASON"; the fraction is optional.  NULL: the reset has cut it off. */
static const char *read_line(const char *line, time_t *ret_time)
{
	struct tm tm = { 0 };
	const char *rest = strptime(line, "%Y-%m-%dT%H:%M:%S", &tm);

	rest = rest ? strstr(rest, "Z ") : NULL;
	if (!rest || !rest[2])
		return NULL;
	*ret_time = timegm(&tm);
	return rest + 2;
}

char *last_reason(const char *log, time_t *ret_time)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	const char *reason = NULL;

	strlist_split(&lines, log, "\n");
	for (size_t i = lines.n; !reason && i-- > 0;)
		reason = read_line(lines.v[i], ret_time);
	return reason ? plain_text(reason) : NULL;
}

char *last_panic_sentence(const char *log, time_t now)
{
	time_t then = 0;
	_cleanup_free_ char *reason = last_reason(log, &then);
	char when[64] = "?";
	struct tm tm;

	if (!reason || now - then > LAST_PANIC_DAYS * DAY_S)
		return NULL;
	if (localtime_r(&then, &tm))
		(void)strftime(when, sizeof when, "%Y-%m-%d %H:%M:%S", &tm);
	return xasprintf("This node panicked at %s (see " PATH_PANIC_LOG "): %s", when, reason);
}

char *log_tail(const char *path)
{
	_cleanup_close_ int fd = open(path_state(path), O_RDONLY | O_CLOEXEC);
	char *tail = xcalloc(1, TAIL_BYTES + 1);
	ssize_t n;

	if (fd < 0)
		return tail;
	(void)lseek(fd, -TAIL_BYTES, SEEK_END); /* fails for a shorter file, which is then read whole */
	n = read(fd, tail, TAIL_BYTES);
	for (ssize_t i = 0; i < n; i++)
		if (!tail[i]) /* a reset can leave zeros in a file */
			tail[i] = '\n';
	return tail;
}

char *last_panic_notice(void)
{
	_cleanup_free_ char *tail = log_tail(PATH_PANIC_LOG);

	return last_panic_sentence(tail, time(NULL));
}
