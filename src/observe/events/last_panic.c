#include "observe/events/last_panic.h"

#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/paths.h"
#include "base/plain.h"

#define TAIL_BYTES 8192 /* many lines */
#define READ_MS	   2000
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

/* It keeps no descriptor of the command, so the reader of the output does not wait for it. */
[[noreturn]] static void send_notice(int fd)
{
	const char *sentence;

	(void)dup2(fd, STDIN_FILENO);
	closefrom(STDOUT_FILENO);
	sentence = last_panic_sentence(log_tail(PATH_PANIC_LOG), time(NULL)) ?: "";
	_exit(write(STDIN_FILENO, sentence, strnlen(sentence, PIPE_BUF)) < 0);
}

/* A child reads the file, because the status must also appear while the disk hangs. */
char *last_panic_notice(void)
{
	char sentence[PIPE_BUF];
	ssize_t n = 0;
	int fds[2];
	pid_t child;

	if (pipe2(fds, O_CLOEXEC) < 0)
		return NULL;
	child = fork();
	if (child == 0)
		send_notice(fds[1]);
	close(fds[1]);
	if (child > 0 && poll(&(struct pollfd){ .fd = fds[0], .events = POLLIN }, 1, READ_MS) == 1) {
		n = read(fds[0], sentence, sizeof sentence);
		(void)waitpid(child, NULL, 0);
	} else if (child > 0) {
		(void)kill(child, SIGKILL);
	}
	close(fds[0]);
	return n > 0 ? xstrndup(sentence, (size_t)n) : NULL;
}
