#include "core/ops/heartbeat.h"

#include <errno.h>

#include "base/buf.h"
#include "base/infrastructure.h"
#include "core/cmm/config.h"

int heartbeat_check(const json_t *table, const char *value, struct err *err)
{
	struct cmm_votes votes;
	struct cmm_timers timers;
	int ms;

	cmm_votes_read(table, 0, &votes);
	if (cmm_timers_derive(votes.takeover_ms, cmm_has_race(&votes), &timers, err) < 0)
		return -EINVAL;
	if (number_parse(value, 1, HEARTBEAT_TIMEOUT_MAX_MS, &ms) >= 0 &&
	    ((uint32_t)ms == votes.takeover_ms || (uint32_t)ms == timers.takeover_ms ||
	     cmm_grace_ms(timers.takeover_ms, (uint32_t)ms)))
		return 0;
	return err_set(err, -EINVAL,
		       "heartbeat_timeout is a number of milliseconds from %u to %u, not \"%.40s\"; "
		       "or %u, as takeover_time, so that nodes panic instead of parking",
		       timers.takeover_ms + PARKING_MIN_MS, HEARTBEAT_TIMEOUT_MAX_MS, value,
		       timers.takeover_ms);
}

static bool parks(const json_t *table)
{
	struct cmm_votes votes;
	struct cmm_timers timers;

	cmm_votes_read(table, 0, &votes);
	return cmm_timers_derive(votes.takeover_ms, cmm_has_race(&votes), &timers, NULL) == 0 &&
	       cmm_grace_ms(timers.takeover_ms, votes.heartbeat_ms);
}

void heartbeat_follow_takeover(const json_t *before, json_t *after)
{
	uint32_t takeover_ms = infra_cluster_number(after, CLUSTER_TAKEOVER_MS);
	_cleanup_free_ char *text =
		xasprintf("%u", parks(before) ? cmm_default_heartbeat_ms(takeover_ms) : takeover_ms);

	if (takeover_ms == infra_cluster_number(before, CLUSTER_TAKEOVER_MS) ||
	    !infra_cluster_number(after, CLUSTER_HEARTBEAT_MS))
		return;
	if (!parks(before) || !parks(after))
		infra_set_cluster(after, CLUSTER_HEARTBEAT_MS, text);
}

void heartbeat_keep_highest(const json_t *before, json_t *after)
{
	uint32_t highest = MAX(infra_cluster_number(before, CLUSTER_HEARTBEAT_MS),
			       infra_cluster_number(before, CLUSTER_HEARTBEAT_HIGHEST_MS));
	_cleanup_free_ char *text = xasprintf("%u", highest);

	if (highest > infra_cluster_number(after, CLUSTER_HEARTBEAT_MS) &&
	    highest > infra_cluster_number(after, CLUSTER_HEARTBEAT_HIGHEST_MS))
		infra_set_cluster(after, CLUSTER_HEARTBEAT_HIGHEST_MS, text);
}
