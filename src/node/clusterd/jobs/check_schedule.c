#include "node/clusterd/jobs/check_schedule.h"

#define DAY_MS		 UINT64_C(86400000)
#define FIRST_PAUSE_MS	 UINT64_C(10000)
#define LONGEST_PAUSE_MS UINT64_C(600000)

json_t *check_schedule_request(struct check_schedule *s, const struct check_facts *facts)
{
	if ((facts->nodes & ~s->nodes) || facts->disk_losses != s->disk_losses) {
		s->all_ms = facts->now_ms;
		s->pause_ms = 0;
	}
	s->nodes = facts->nodes;
	s->disk_losses = facts->disk_losses;
	if (s->open)
		return NULL;
	if (facts->disk_gains != s->disk_gains)
		s->again_ms = facts->now_ms;
	s->disk_gains = facts->disk_gains;
	if (facts->now_ms >= s->all_ms) {
		/* All members count the day, so that a new president does not check in the middle of a
		 * failover. */
		s->all_ms = facts->now_ms + DAY_MS;
		s->open = facts->presides ? CHECK_ALL : CHECK_NONE;
	} else if (!facts->presides || !facts->has_findings) {
		s->again_ms = facts->now_ms + FIRST_PAUSE_MS;
		s->commit = facts->commit;
	} else if (facts->commit != s->commit || facts->now_ms >= s->again_ms) {
		s->open = CHECK_AGAIN;
	}
	if (!s->open)
		return NULL;
	if (facts->commit != s->commit)
		s->pause_ms = 0;
	s->commit = facts->commit;
	return ju_pack("{ss,sb}", "op", "cluster_check", "again", s->open == CHECK_AGAIN);
}

void check_schedule_answered(struct check_schedule *s, uint64_t now_ms, bool complete)
{
	s->pause_ms = MIN(s->pause_ms ? 2 * s->pause_ms : FIRST_PAUSE_MS, LONGEST_PAUSE_MS);
	s->again_ms = now_ms + s->pause_ms;
	if (!complete && s->open == CHECK_ALL)
		s->all_ms = MIN(s->all_ms, s->again_ms);
	s->open = CHECK_NONE;
}
