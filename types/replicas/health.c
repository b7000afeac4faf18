#include "replicas/health.h"

#include <fcntl.h>
#include <sys/uio.h>

#include "replicas/control.h"

#define SLOW_MS	   2000 /* the least Probe_timeout */
#define READ_TRIES 3

static uint64_t checksum(const uint8_t *bytes, size_t size)
{
	uint64_t sum = size;

	for (size_t i = 0; i < size; i++)
		sum = sum * 1099511628211U + bytes[i];
	return sum;
}

static int open_report(const char *role, const char *name, int flags)
{
	_cleanup_free_ char *dir = control_dir(role), *path = xasprintf("%s/%s", dir, name);

	return open(path, flags | O_CLOEXEC, 0600);
}

/* In place, so that it also works when /run is full.  The reader notices a failure by the age. */
static void put(const char *role, const char *name, const void *report, size_t size)
{
	_cleanup_close_ int fd = open_report(role, name, O_WRONLY | O_CREAT);
	uint64_t sum = checksum(report, size);
	_unused_ ssize_t n =
		pwritev(fd, (struct iovec[]){ { &sum, sizeof sum }, { (void *)report, size } }, 2, 0);
}

static void get(const char *role, const char *name, void *report, size_t size)
{
	_cleanup_close_ int fd = open_report(role, name, O_RDONLY);
	uint64_t sum = 0;

	for (int i = 0; i < READ_TRIES; i++)
		if (preadv(fd, (struct iovec[]){ { &sum, sizeof sum }, { report, size } }, 2, 0) ==
			    (ssize_t)(sizeof sum + size) &&
		    sum == checksum(report, size))
			return;
	memset(report, 0, size);
}

void keeper_report_write(const char *role, const struct keeper_report *report)
{
	put(role, "keeper.report", report, sizeof *report);
}

struct keeper_report keeper_report_read(const char *role)
{
	struct keeper_report report;

	get(role, "keeper.report", &report, sizeof report);
	return report;
}

void probe_report_write(const char *role, const struct probe_report *report)
{
	put(role, "probe.report", report, sizeof *report);
}

struct probe_report probe_report_read(const char *role)
{
	struct probe_report report;

	get(role, "probe.report", &report, sizeof report);
	return report;
}

static bool shows(const struct ailment *ailment, int64_t now_ms)
{
	return ailment->since_ms && (ailment->code || now_ms - ailment->since_ms > SLOW_MS);
}

const struct ailment *probe_ailment(const struct probe_report *probe, const struct keeper_report *keeper,
				    int64_t now_ms)
{
	if (shows(&probe->disk, now_ms))
		return &probe->disk;
	return probe->about_ms == keeper->since_ms && shows(&probe->server, now_ms) ? &probe->server : NULL;
}

bool probe_disk_hangs(const struct probe_report *probe, int64_t now_ms)
{
	return !probe->disk.code && shows(&probe->disk, now_ms);
}
