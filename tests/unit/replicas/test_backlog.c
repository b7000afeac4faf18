/* The reserve, the limit and the time that is left. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "databases/backups/backlog.h"

#define MIB(n) ((uint64_t)(n) << 20)

static struct backlog on_large_disk(int waiting_mib, int free_mib, int limit_mib)
{
	return (struct backlog){ .file_bytes = MIB(4),
				 .bytes = MIB(waiting_mib),
				 .waited_s = 1000,
				 .disk_bytes = MIB(100000),
				 .free_bytes = MIB(free_mib),
				 .limit_bytes = MIB(limit_mib) };
}

static void the_reserve_is_freed_only_without_a_backlog(void **state)
{
	static const struct {
		int waiting, free, held, wanted;
	} rows[] = { { 0, 50000, 256, 0 },
		     { 0, 3000, 0, 256 },
		     { 900, 0, 256, 256 },
		     { 4, 0, 256, 0 },
		     { 900, 200, 0, 0 } };

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct backlog b = on_large_disk(rows[i].waiting, rows[i].free, 0);

		assert_int_equal(backlog_reserve(&b, MIB(rows[i].held)), MIB(rows[i].wanted));
	}
}

static void only_a_limit_gives_log_up(void **state)
{
	static const struct {
		int waiting, free, limit, drops, seconds_left;
	} rows[] = { { 1000, 0, 0, false, 0 },	       { 1000, 5000, 0, false, 5000 },
		     { 1000, 5000, 1500, false, 500 }, { 1000, 5000, 999, true, 0 },
		     { 1000, 100, 9999, true, 100 },   { 4, 0, 1, false, 0 } };

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct backlog b = on_large_disk(rows[i].waiting, rows[i].free, rows[i].limit);

		assert_int_equal(backlog_must_be_dropped(&b), rows[i].drops);
		assert_int_equal(backlog_seconds_left(&b), rows[i].seconds_left);
	}
}

static void a_new_load_shortens_the_time(void **state)
{
	struct backlog b = on_large_disk(1000, 5000, 0);
	_cleanup_free_ char *text = NULL;

	b.recent_bytes = MIB(900);
	text = backlog_time_text(backlog_seconds_left(&b));
	assert_string_equal(text, "about 20 minutes");
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(the_reserve_is_freed_only_without_a_backlog),
					    cmocka_unit_test(only_a_limit_gives_log_up),
					    cmocka_unit_test(a_new_load_shortens_the_time) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
