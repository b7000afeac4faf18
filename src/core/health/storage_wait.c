#include "core/health/storage_wait.h"

#include "base/macros.h"

#define MISSED_BEATS 2

void storage_wait_note(struct storage_wait *w, bool fails_over, uint64_t now_ms)
{
	bool failed_over = w->began_ms && !w->ended_ms;

	if (failed_over && !fails_over)
		w->ended_ms = now_ms;
	if (failed_over || !fails_over)
		return;
	if (!w->first_ms || now_ms >= w->ended_ms + STORAGE_QUIET_MS)
		w->first_ms = now_ms;
	w->began_ms = now_ms;
	w->ended_ms = 0;
}

bool storage_wait_goes_on(const struct storage_wait *w, uint64_t now_ms)
{
	if (!w->first_ms || now_ms >= w->first_ms + STORAGE_WAIT_MAX_MS)
		return false;
	return !w->ended_ms ||
	       now_ms < w->ended_ms + MIN(w->ended_ms - w->began_ms, (uint64_t)STORAGE_CATCH_UP_MAX_MS);
}

/* A member can stay silent for good, if only other nodes hear it. */
bool storage_server_is_silent(uint64_t heard_ms, uint32_t beat_ms, uint64_t now_ms)
{
	return heard_ms && now_ms >= heard_ms + (uint64_t)MISSED_BEATS * beat_ms &&
	       now_ms < heard_ms + STORAGE_QUIET_MS;
}
