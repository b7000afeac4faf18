#include "base/log.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "base/plain.h"

#define ROOM_WAIT_MS  250       /* for a reader that is only busy */
#define EXIT_FLUSH_MS 100

static struct {
	const char *tag;
	int         max_level;
	bool        syslog;     /* /dev/log can be written */
	bool        quiet;      /* if syslog is there, write nothing to stderr */
	bool        syslog_is_full, stderr_is_full;     /* the last line was dropped */
} logger = { .tag = "Cluster", .max_level = LOG_INFO };

static const char *const level_names[] = { "emerg", "alert", "crit", "error", "warning", "notice", "info", "debug" };

uint32_t log_message_id(const char *fmt)
{
	return 100000 + (uint32_t)(hash_text(HASH_START, fmt) % 900000);
}

void log_open(const char *tag)
{
	logger.tag = tag;
	if (getenv("PARHELION_DEBUG"))
		logger.max_level = LOG_DEBUG;
	logger.syslog = access("/dev/log", W_OK) == 0;
}

void log_set_quiet(void)
{
	logger.quiet = true;
}

void log_set_max_level(int level)
{
	logger.max_level = level;
}

struct log_line { struct log_line *next; char tag[LOG_TAG_MAX + 1]; int level; struct timespec at; char text[]; };

static struct {
	pid_t owner;            /* process that has the log thread; 0: none.  A child of fork() has no thread and writes directly */
	pthread_mutex_t mutex;
	pthread_cond_t  more, empty;
	struct log_line *first, **last;
	size_t waiting, dropped;
	bool writing;
} queue = { .mutex = PTHREAD_MUTEX_INITIALIZER, .more = PTHREAD_COND_INITIALIZER, .empty = PTHREAD_COND_INITIALIZER };

/* A log daemon stops reading when its disk stalls.  Then only the first line waits.  is_full NULL: waits without a limit. */
static bool has_room(int fd, bool *is_full)
{
	struct pollfd room = { .fd = fd, .events = POLLOUT };

	if (!is_full)
		return poll(&room, 1, -1) != 0;
	*is_full = poll(&room, 1, *is_full ? 0 : ROOM_WAIT_MS) == 0;
	return !*is_full;
}

/* As syslog(3), which would wait without a limit. */
static void send_to_syslog(const struct log_line *l, const char *stamp, bool *is_full)
{
	static const struct sockaddr_un address = { AF_UNIX, "/dev/log" };
	_cleanup_free_ char *text = xasprintf("<%d>%s %s[%d]: %s", LOG_DAEMON | l->level, stamp, l->tag, (int)getpid(), l->text);
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (connect(fd, (const struct sockaddr *)&address, sizeof address) == 0) {
		while (has_room(fd, is_full) && send(fd, text, strlen(text), MSG_NOSIGNAL) < 0 && errno == EAGAIN)
			;
	} else if (errno == EPROTOTYPE) {       /* a stream socket */
		openlog(l->tag, LOG_PID | LOG_NDELAY, LOG_DAEMON);
		syslog(l->level, "%s", l->text);
		closelog();
	}
}

static void write_line(const struct log_line *l, bool may_wait)
{
	static const char months[] = "JanFebMarAprMayJunJulAugSepOctNovDec";    /* %b depends on the locale */
	struct tm tm;
	char stamp[32];

	localtime_r(&l->at.tv_sec, &tm);
	memcpy(stamp, months + 3 * (size_t)tm.tm_mon, 3);
	strftime(stamp + 3, sizeof stamp - 3, " %e %H:%M:%S", &tm);
	if (logger.syslog)
		send_to_syslog(l, stamp, may_wait ? NULL : &logger.syslog_is_full);
	if ((logger.syslog && logger.quiet) || (!may_wait && !has_room(STDERR_FILENO, &logger.stderr_is_full)))
		return;
	dprintf(STDERR_FILENO, "%s.%03ld %s[%d]: %s\n", stamp, l->at.tv_nsec / 1000000, l->tag, (int)getpid(), l->text);
}

static void *write_queue(void *arg)
{
	(void)arg;
	pthread_mutex_lock(&queue.mutex);
	for (;;) {
		struct log_line *l;

		while (!queue.first) {
			queue.writing = false;
			pthread_cond_broadcast(&queue.empty);
			pthread_cond_wait(&queue.more, &queue.mutex);
		}
		l = queue.first;
		queue.first = l->next;
		if (!queue.first)
			queue.last = &queue.first;
		queue.waiting--;
		queue.writing = true;
		pthread_mutex_unlock(&queue.mutex);
		write_line(l, true);
		free(l);
		pthread_mutex_lock(&queue.mutex);
	}
	return NULL;
}

static void flush_at_exit(void) { log_flush(EXIT_FLUSH_MS); }

int log_start_thread(void)
{
	sigset_t all, old;
	pthread_t thread;
	int r;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);       /* the event loop handles signals, not this thread */
	queue.last = &queue.first;
	r = pthread_create(&thread, NULL, write_queue, NULL);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	if (r)
		return -r;
	pthread_detach(thread);
	queue.owner = getpid();
	(void)atexit(flush_at_exit);    /* else the last lines may be lost */
	return 0;
}

void log_flush(unsigned timeout_ms)
{
	struct timespec until;

	if (queue.owner != getpid())
		return;
	clock_gettime(CLOCK_REALTIME, &until);
	until.tv_nsec += (long)(timeout_ms % 1000) * 1000000;
	until.tv_sec += timeout_ms / 1000 + until.tv_nsec / 1000000000;
	until.tv_nsec %= 1000000000;
	pthread_mutex_lock(&queue.mutex);
	while (queue.first || queue.writing)
		if (pthread_cond_timedwait(&queue.empty, &queue.mutex, &until))
			break;
	pthread_mutex_unlock(&queue.mutex);
}

/* The only function that makes log lines, so every text goes through plain_text(). */
static struct log_line *line_new(const char *tag, int level, const char *id_of, const char *message)
{
	_cleanup_free_ char *text = plain_text(message);
	struct log_line *l = xcalloc(1, sizeof *l + strlen(text) + 64);

	clock_gettime(CLOCK_REALTIME, &l->at);
	plain_copy(l->tag, sizeof l->tag, tag);
	l->level = level;
	(void)snprintf(l->text, strlen(text) + 64, "[ID %u daemon.%s] %s", log_message_id(id_of), level_names[level], text);
	return l;
}

static void enqueue(struct log_line *l)
{
	pthread_mutex_lock(&queue.mutex);
	if (queue.waiting >= LOG_QUEUE_MAX) {
		queue.dropped++;
		free(l);
	} else {
		if (queue.dropped) {
			_cleanup_free_ char *text = xasprintf("%zu lines were not logged, because the log is too slow", queue.dropped);
			struct log_line *note = line_new(l->tag, LOG_WARNING, "dropped", text);

			queue.dropped = 0;
			*queue.last = note;
			queue.last = &note->next;
			queue.waiting++;
		}
		*queue.last = l;
		queue.last = &l->next;
		queue.waiting++;
		pthread_cond_signal(&queue.more);
	}
	pthread_mutex_unlock(&queue.mutex);
}

void log_text(const char *tag, int level, const char *id_of, const char *text)
{
	struct log_line *l;

	if (level > logger.max_level)
		return;
	l = line_new(tag ? tag : logger.tag, level, id_of, text);
	if (queue.owner == getpid()) {
		enqueue(l);
		return;
	}
	write_line(l, false);
	free(l);
}

void log_tagged(const char *tag, int level, const char *fmt, ...)
{
	char text[2048];
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	log_text(tag, level, streq(fmt, "%s") ? text : fmt, text);
}
