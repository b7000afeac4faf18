#include "storage/devd/monitor.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>

#include "base/buf.h"

#define SECTOR_MAX  4096u
#define STACK_BYTES 65536u

struct watched {
	struct watched *next;
	struct monitor *monitor;
	char    *device;
	bool     on;                    /* the thread stays when this is false: it may hang, and the disk may come back */
	bool     reading;
	uint64_t began_ms;
	char     fault[160];
	pthread_cond_t go;
};

struct monitor {
	pthread_mutex_t mutex;          /* protects all fields */
	struct watched *first;
	uint64_t due_ms;
	int      wake_fd;
};

struct monitor *monitor_new(int wake_fd)
{
	struct monitor *m = xcalloc(1, sizeof *m);

	pthread_mutex_init(&m->mutex, NULL);
	m->wake_fd = wake_fd;
	return m;
}

/* ---- the thread of a disk ---- */

static void read_sector(const char *device, char *ret_fault, size_t size)
{
	alignas(SECTOR_MAX) char sector[SECTOR_MAX];
	_cleanup_close_ int fd = open(device, O_RDONLY | O_DIRECT | O_NONBLOCK | O_CLOEXEC);

	ret_fault[0] = '\0';
	if (fd < 0)
		text_printf(ret_fault, size, "cannot open %s: %s", device, strerror(errno));
	else if (pread(fd, sector, sizeof sector, 0) < 0)
		text_printf(ret_fault, size, "cannot read from %s: %s", device, strerror(errno));
}

static void *watch_disk(void *arg)
{
	struct watched *w = arg;
	struct monitor *m = w->monitor;

	pthread_mutex_lock(&m->mutex);
	for (;;) {
		char fault[sizeof w->fault];

		while (!w->reading)
			pthread_cond_wait(&w->go, &m->mutex);
		pthread_mutex_unlock(&m->mutex);
		read_sector(w->device, fault, sizeof fault);
		pthread_mutex_lock(&m->mutex);
		w->reading = false;
		if (!streq(fault, w->fault)) {
			uint64_t one = 1;

			text_printf(w->fault, sizeof w->fault, "%s", fault);
			if (write(m->wake_fd, &one, sizeof one) < 0)
				continue;       /* the counter is full: the reader has an event already */
		}
	}
	return NULL;
}

static bool start_thread(struct watched *w)
{
	pthread_attr_t attr;
	pthread_t thread;
	bool started;

	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, STACK_BYTES);
	pthread_attr_setdetachstate(&attr, PTHREAD_CREATE_DETACHED);
	started = pthread_create(&thread, &attr, watch_disk, w) == 0;
	pthread_attr_destroy(&attr);
	return started;
}

/* ---- the caller ---- */

static struct watched *find(struct monitor *m, const char *device)
{
	struct watched *w = m->first;

	while (w && !streq(w->device, device))
		w = w->next;
	return w;
}

static void add(struct monitor *m, const char *device)
{
	struct watched *w = xcalloc(1, sizeof *w);

	w->monitor = m;
	w->device = xstrdup(device);
	w->on = true;
	pthread_cond_init(&w->go, NULL);
	if (!start_thread(w))
		text_printf(w->fault, sizeof w->fault, "there is no thread to read from it");
	w->next = m->first;
	m->first = w;
}

void monitor_set(struct monitor *m, const char *device, bool on)
{
	struct watched *w;

	pthread_mutex_lock(&m->mutex);
	w = find(m, device);
	if (w && w->on != on) {
		w->on = on;
		w->fault[0] = '\0';
		m->due_ms = 0;
	} else if (!w && on) {
		add(m, device);
		m->due_ms = 0;
	}
	pthread_mutex_unlock(&m->mutex);
}

uint64_t monitor_run(struct monitor *m, uint64_t now_ms)
{
	uint64_t next_ms = 0;
	bool due;

	pthread_mutex_lock(&m->mutex);
	due = now_ms >= m->due_ms;
	if (due)
		m->due_ms = now_ms + MONITOR_INTERVAL_MS;
	for (struct watched *w = m->first; w; w = w->next) {
		uint64_t look_ms = m->due_ms;

		if (!w->on)
			continue;
		if (!w->reading && (due || (*w->fault && now_ms >= w->began_ms + MONITOR_FAILED_MS))) {
			w->reading = true;
			w->began_ms = now_ms;
			pthread_cond_signal(&w->go);
		}
		if (*w->fault || (w->reading && now_ms >= w->began_ms + MONITOR_PATIENCE_MS))
			look_ms = now_ms + MONITOR_FAILED_MS;
		else if (w->reading)
			look_ms = w->began_ms + MONITOR_PATIENCE_MS;
		next_ms = next_ms ? MIN(next_ms, look_ms) : look_ms;
	}
	pthread_mutex_unlock(&m->mutex);
	return next_ms;
}

void monitor_fault(struct monitor *m, const char *device, uint64_t now_ms, char *ret, size_t size)
{
	const struct watched *w;

	pthread_mutex_lock(&m->mutex);
	w = find(m, device);
	if (w && w->on && w->reading && now_ms >= w->began_ms + MONITOR_PATIENCE_MS)
		text_printf(ret, size, "%s does not answer", device);
	else
		text_printf(ret, size, "%s", w && w->on ? w->fault : "");
	pthread_mutex_unlock(&m->mutex);
}
