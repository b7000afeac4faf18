#include "observe/events/last_panic.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/paths.h"
#include "base/plain.h"

#define PANIC_LOG  PATH_LOGS "/failfast.log"
#define TAIL_BYTES 8192 /* many lines */
#define DAY_S	   ((time_t)24 * 60 * 60)

/* A line is "2026-03-01T10:15:00.123Z REASON".  NULL: the reset has cut it off. */
static const char *read_line(const char *line, time_t *ret_time)
{
	struct tm tm = { 0 };
	const char *rest = strptime(line, "%Y-%m-%dT%H:%M:%S.", &tm);

	rest = rest ? strstr(rest, "Z ") : NULL;
	if (!rest || !rest[2])
		return NULL;
	*ret_time = timegm(&tm);
	return rest + 2;
}

char *last_panic_sentence(const char *log, time_t now)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	_cleanup_free_ char *safe = NULL;
	const char *reason = NULL;
	char when[64] = "?";
	time_t then = 0;
	struct tm tm;

	strlist_split(&lines, log, "\n");
	for (size_t i = lines.n; !reason && i-- > 0;)
		reason = read_line(lines.v[i], &then);
	if (!reason || now - then > LAST_PANIC_DAYS * DAY_S)
		return NULL;
	if (localtime_r(&then, &tm))
		(void)strftime(when, sizeof when, "%Y-%m-%d %H:%M:%S", &tm);
	safe = plain_text(reason);
	return xasprintf("This node panicked at %s (see " PANIC_LOG "): %s", when, safe);
}

char *last_panic_notice(void)
{
	_cleanup_close_ int fd = open(path_state(PANIC_LOG), O_RDONLY | O_CLOEXEC);
	char tail[TAIL_BYTES + 1];
	ssize_t n;

	if (fd < 0)
		return NULL;
	(void)lseek(fd, -TAIL_BYTES, SEEK_END); /* fails for a shorter file, which is then read whole */
	n = read(fd, tail, TAIL_BYTES);
	if (n <= 0)
		return NULL;
	for (ssize_t i = 0; i < n; i++)
		if (!tail[i]) /* a reset can leave zeros in a file */
			tail[i] = '\n';
	tail[n] = '\0';
	return last_panic_sentence(tail, time(NULL));
}
