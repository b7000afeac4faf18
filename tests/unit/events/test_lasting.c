/* When a problem becomes an alert. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include "base/buf.h"
#include "observe/events/lasting.h"

#include <cmocka.h>

/* levels: one problem for each word; NULL: the state is not current.  Each step changes their titles. */
static const struct {
	uint64_t at_s;
	const char *levels, *severities;
} steps[] = {
	{ 0, "risk", "" },
	{ 59, "", "" }, /* too short */
	{ 60, "risk motion", "" },
	{ 119, "down risk motion", "" },
	{ 120, "down risk motion", "warning " },
	{ 179, "down risk risk motion", "error " },
	{ 200, NULL, "" },
	{ 239, "risk risk motion", "notice warning " },
	{ 21659, "motion", "notice notice " },
	{ 21660, "motion", "warning " },
};

static const struct mirror_state *state_of(size_t step)
{
	_cleanup_json_ json_t *json = ju_pack("{sb,s[]}", "live", steps[step].levels != NULL, "problems");
	_cleanup_(strlist_done) struct strlist levels = { 0 };

	strlist_split(&levels, steps[step].levels ?: "", " ");
	FOR_ALL(level, levels)
		ju_push(ju_arr(json, "problems"),
			ju_pack("{ss,so,ss}", "level", level, "title", json_sprintf("%zu s ahead", step),
				"cure", "Set it."));
	return mirror_state_read(json);
}

static void test_steps(void **unused)
{
	_cleanup_(lasting_done) struct lasting lasting = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		_cleanup_shape_ const struct mirror_state *state = state_of(i);
		_cleanup_json_ json_t *events = lasting_look(&lasting, state, steps[i].at_s * 1000);
		_cleanup_(buf_done) struct buf said = { 0 };

		FOR_EACH_READ(event, event, events)
			buf_printf(&said, "%s ", event->severity);
		if (!streq(said.s ?: "", steps[i].severities))
			fail_msg("step %zu: %s", i, said.s ?: "no event");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_steps) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
