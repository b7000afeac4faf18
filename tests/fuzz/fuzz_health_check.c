/* libFuzzer target: any path and parameter "lag" of a health check, for a node in each role.  The input is
 * PATH, NUL, LAG, NUL, and 8 bytes for the lag of the node. */
#include "base/buf.h"
#include "health_check/verdict.h"
#include "input.h"

static const struct facts roles[] = {
	{ .runs = false },
	{ .runs = true },
	{ .runs = true, .is_primary = true },
	{ .runs = true, .leads = true },
	{ .runs = true, .is_replica = true },
	{ .runs = true, .is_replica = true, .serves_readers = true },
	{ .runs = true, .is_replica = true, .serves_readers = true, .is_synchronous = true },
};

static bool passes(struct check check, struct facts facts)
{
	return check_status(&check, &facts) == STATUS_OK;
}

static void check_role(struct check check, struct facts facts, uint64_t lag_bytes)
{
	static const char *const for_writers[] = { "/", "/primary", "/master", "/read-write" };
	static const char *const for_replicas[] = { "/replica", "/sync", "/async" };
	unsigned without_lease = check_status(&check, &facts), status;
	bool passes_without_lag;

	facts.is_member = true;
	passes_without_lag = passes(check, facts);
	facts.lag_bytes = lag_bytes;
	status = check_status(&check, &facts);
	assert(without_lease == (status == STATUS_NOT_FOUND ? STATUS_NOT_FOUND : STATUS_UNAVAILABLE));
	if (IS_ONE_OF(check.path, for_writers))
		assert((status == STATUS_OK) == facts.is_primary);
	if (status == STATUS_OK) {
		assert(passes_without_lag);
		assert(facts.runs || strstr(check.path, "/liveness"));
		assert(facts.is_replica || !IS_ONE_OF(check.path, for_replicas));
	}
	check.has_tag = true;
	assert(!passes(check, facts) || status == STATUS_OK);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct input in = { data, size };
	_cleanup_free_ char *path = input_take_text(&in), *lag = input_take_text(&in);
	uint64_t lag_bytes;

	(void)input_take(&in, &lag_bytes, sizeof lag_bytes);
	for (size_t i = 0; i < ARRAY_SIZE(roles); i++)
		check_role((struct check){ .path = path, .lag = *lag ? lag : NULL }, roles[i], lag_bytes);
	return 0;
}
