/* The findings of "cluster check". */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/json.h"
#include "node/failfastd/feeding.h"
#include "observe/events/checks.h"

static json_t *findings(int heartbeat_ms, int watchdog_s)
{
	_cleanup_json_ json_t *status =
		ju_pack("{si,si,s[{ss,so*},{ss,si}]}", "takeover_time_ms", 340, "heartbeat_timeout_ms",
			heartbeat_ms, "nodes", "name", "node1", "watchdog_s",
			watchdog_s < 0 ? NULL : json_integer(watchdog_s), "name", "node2", "watchdog_s", 1);
	_cleanup_shape_ const struct status_reply *read = status_reply_read(status);

	return checks_find(read);
}

static void watchdogs(void **state)
{
	static const struct {
		int heartbeat_ms, watchdog_s;
		const char *title;
	} table[] = {
		{ 10000, 5, "" },
		{ 6400, 5, "" },
		{ 6399, 5, "The watchdog of node1 needs 5 s, too long for heartbeat_timeout" },
		{ 10000, 60, "The watchdog of node1 needs 60 s, too long for heartbeat_timeout" },
		{ 10000, 0, "node1 has no watchdog" },
		{ 10000, -1, "The watchdog of node1 was not checked" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(table); i++) {
		_cleanup_json_ json_t *found = findings(table[i].heartbeat_ms, table[i].watchdog_s);

		assert_int_equal(json_array_size(found), *table[i].title ? 1 : 0);
		assert_string_equal(ju_str(json_array_get(found, 0), "title", ""), table[i].title);
	}
}

static void required_fencing_needs_no_watchdog(void **state)
{
	_cleanup_json_ json_t *status =
		ju_pack("{sb,s[{ss,si},{ss,si}]}", "fencing_required", true, "nodes", "name", "node1",
			"watchdog_s", 0, "name", "node2", "watchdog_s", 0);
	_cleanup_shape_ const struct status_reply *read = status_reply_read(status);
	_cleanup_json_ json_t *found = checks_find(read);

	assert_int_equal(json_array_size(found), 0);
}

static_assert(FEEDING_MARGIN_NS + FEEDING_EARLY_NS < 1000000000, "checks_find() allows 1 s for both");

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(watchdogs),
					    cmocka_unit_test(required_fencing_needs_no_watchdog) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
