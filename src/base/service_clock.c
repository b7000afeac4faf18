#include "base/service_clock.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/macros.h"

#define LOOK_AGAIN_MS 10 /* shortest wait while the clock stands still */

/* File scope: a process maps the file once, and keeps it. */
static const struct service_clock *mapped;

static void map_clock(void)
{
	static const struct service_clock never_stops;
	const char *root = secure_getenv("PARHELION_ROOT");
	_cleanup_close_ int fd = -1;
	void *p = MAP_FAILED;
	char path[PATH_MAX];
	struct stat st;

	(void)snprintf(path, sizeof path, "%s" SERVICE_CLOCK_FILE, root ? root : "");
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd >= 0 && fstat(fd, &st) == 0 && (size_t)st.st_size >= sizeof *mapped)
		p = mmap(NULL, sizeof *mapped, PROT_READ, MAP_SHARED, fd, 0);
	mapped = p == MAP_FAILED ? &never_stops : p;
}

static const struct service_clock *the_clock(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	(void)pthread_once(&once, map_clock);
	return mapped;
}

/* The file stays when its owner ends, because other processes have it mapped. */
struct service_clock *service_clock_own(void)
{
	_cleanup_close_ int fd = open(SERVICE_CLOCK_FILE, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
	void *p = MAP_FAILED;

	if (fd >= 0 && (errno = posix_fallocate(fd, 0, sizeof *mapped)) == 0)
		p = mmap(NULL, sizeof *mapped, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	return p == MAP_FAILED ? NULL : p;
}

uint64_t service_clock_read(const struct service_clock *clock, uint64_t now_ns)
{
	uint64_t stops_ns = atomic_load(&clock->stops_ns);
	uint64_t time_ns = now_ns - atomic_load(&clock->parked_ns);

	return stops_ns ? MIN(time_ns, stops_ns) : time_ns;
}

void service_clock_run_until(struct service_clock *clock, uint64_t now_ns, uint64_t stop_ns)
{
	uint64_t time_ns = service_clock_read(clock, now_ns);

	atomic_store(&clock->parked_ns, now_ns - time_ns);
	atomic_store(&clock->stops_ns, !stop_ns ? 0 : time_ns + (stop_ns > now_ns ? stop_ns - now_ns : 0));
}

/* Reads again if the node has parked or gone on between the two clocks: the caller was frozen there. */
static uint64_t read_both(uint64_t *ret_now_ns)
{
	const struct service_clock *clock = the_clock();
	uint64_t parked_ns, time_ns;

	do {
		parked_ns = atomic_load(&clock->parked_ns);
		*ret_now_ns = clock_ns(CLOCK_MONOTONIC);
		time_ns = service_clock_read(clock, *ret_now_ns);
	} while (parked_ns != atomic_load(&clock->parked_ns));
	return time_ns;
}

int64_t service_clock_ms(void)
{
	uint64_t now_ns;

	return (int64_t)(read_both(&now_ns) / NS_PER_MS);
}

uint64_t service_clock_parked_ns(void)
{
	uint64_t now_ns, time_ns = read_both(&now_ns);

	return now_ns - time_ns;
}

int service_clock_poll(struct pollfd *fds, nfds_t n, int64_t end_ms)
{
	int64_t left_ms = MAX(end_ms - service_clock_ms(), (int64_t)0);

	for (;;) {
		int r = poll(fds, n, (int)MIN(left_ms, (int64_t)INT32_MAX));

		left_ms = r == 0 ? end_ms - service_clock_ms() : 0;
		if (left_ms <= 0)
			return r;
		left_ms = MAX(left_ms, (int64_t)LOOK_AGAIN_MS);
	}
}
