#include "databases/core/health.h"

#define SLOW_MS 2000 /* the least Probe_timeout */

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

int64_t probe_silent_ms(const struct probe_report *probe, int64_t now_ms)
{
	return probe->passed_ms ? now_ms - probe->passed_ms : 0;
}

bool probe_disk_hangs(const struct probe_report *probe, int64_t now_ms)
{
	return !probe->disk.code && shows(&probe->disk, now_ms);
}
