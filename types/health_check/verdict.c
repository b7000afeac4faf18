/* Pure. */
#include "health_check/verdict.h"

#include <stdlib.h>

#include "base/macros.h"

enum {
	PRIMARY = 1 << 0,
	SYNC_REPLICA = 1 << 1,
	ASYNC_REPLICA = 1 << 2,
	RUNNING = 1 << 3,
	MEMBER = 1 << 4,
	STANDBY_LEADER = 1 << 5,
	QUORUM_REPLICA = 1 << 6,
	REPLICA = QUORUM_REPLICA | ASYNC_REPLICA,
};

/* Patroni looks for its words anywhere in the path.  The first row whose word is there counts. */
static const struct {
	const char *word;
	unsigned passes;
	bool heeds_tags;
} paths[] = {
	{ "/liveness", MEMBER },
	{ "/readiness", PRIMARY | RUNNING },
	{ "standby-leader", STANDBY_LEADER },
	{ "standby_leader", STANDBY_LEADER },
	{ "leader", PRIMARY | STANDBY_LEADER },
	{ "master", PRIMARY },
	{ "primary", PRIMARY },
	{ "read-write", PRIMARY },
	{ "replica", REPLICA, true },
	{ "read-only-sync", PRIMARY | SYNC_REPLICA, true },
	{ "read-only-quorum", PRIMARY | STANDBY_LEADER | QUORUM_REPLICA, true },
	{ "read-only", PRIMARY | STANDBY_LEADER | REPLICA, true },
	{ "health", RUNNING, true },
	{ "/async", ASYNC_REPLICA, true },
	{ "/sync", SYNC_REPLICA, true },
	{ "/quorum", QUORUM_REPLICA, true },
};

/* "1048576", "16MB", "1.5 GB".  False: it is no size; Patroni ignores such a parameter. */
static bool parse_bytes(const char *text, double *ret)
{
	static const char *const units[] = { "B", "kB", "MB", "GB", "TB" };
	char *unit;
	double bytes = strtod(text, &unit);

	if (unit == text)
		return false;
	unit += strspn(unit, " ");
	for (size_t i = 0; i < ARRAY_SIZE(units); i++)
		if (!*unit || streq(unit, units[i])) {
			*ret = bytes * (double)(UINT64_C(1) << 10 * i);
			return true;
		}
	return false;
}

/* The parameter lag takes the place of Max_reader_lag. */
static bool is_usable_replica(const struct check *check, const struct facts *facts)
{
	double limit;

	if (!check->lag || !parse_bytes(check->lag, &limit))
		return facts->serves_readers;
	return (facts->is_replica || facts->serves_readers) && (double)facts->lag_bytes <= limit;
}

static unsigned roles_of(const struct check *check, const struct facts *facts)
{
	unsigned replica = (facts->is_in_quorum ? QUORUM_REPLICA : ASYNC_REPLICA) |
			   (facts->is_synchronous ? SYNC_REPLICA : 0);

	if (!facts->is_member)
		return 0;
	return MEMBER | (facts->runs ? RUNNING : 0) | (facts->is_primary ? PRIMARY : 0) |
	       (facts->leads ? STANDBY_LEADER : 0) | (is_usable_replica(check, facts) ? replica : 0);
}

unsigned check_status(const struct check *check, const struct facts *facts)
{
	const char *path = streq(check->path, "/") ? "/primary" : check->path;

	for (size_t i = 0; i < ARRAY_SIZE(paths); i++) {
		if (!strstr(path, paths[i].word))
			continue;
		if (!(paths[i].passes & roles_of(check, facts)) || (paths[i].heeds_tags && check->has_tag))
			return STATUS_UNAVAILABLE;
		return check->tells_leaving && facts->is_leaving ? STATUS_NOT_FOUND : STATUS_OK;
	}
	return STATUS_NOT_FOUND;
}
