/* The answers to health checks, as Patroni 3.0 gives them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include "base/buf.h"
#include "health_check/verdict.h"

#include <cmocka.h>

#define RUNS	.is_member = true, .runs = true
#define REPLICA RUNS, .is_replica = true

static const struct facts nodes[] = {
	{ RUNS, .is_primary = true },
	{ REPLICA, .serves_readers = true, .is_in_quorum = true, .is_synchronous = true },
	{ REPLICA, .serves_readers = true, .lag_bytes = 1 << 20 },
	{ REPLICA, .lag_bytes = 1 << 30 }, /* beyond Max_reader_lag */
	{ RUNS },			   /* it catches up */
	{ .is_member = true },
	{ .runs = true, .is_primary = true, .serves_readers = true }, /* without a lease */
};

/* passes: a letter for each of the nodes; y is 200, - is 503, ? is 404. */
static const struct {
	struct check check;
	const char *passes;
} rows[] = {
	{ { "/" }, "y------" },
	{ { "/primary" }, "y------" },
	{ { "/primary/", "0", true }, "y------" },
	{ { "/master" }, "y------" },
	{ { "/leader" }, "y------" },
	{ { "/read-write" }, "y------" },
	{ { "/standby-leader" }, "-------" },
	{ { "/standby_leader" }, "-------" },
	{ { "/replica" }, "-yy----" },
	{ { "/replica", "1048575" }, "-y-----" },
	{ { "/replica", "1048576" }, "-yy----" },
	{ { "/replica", "1023kB" }, "-y-----" },
	{ { "/replica", "0.5 MB" }, "-y-----" },
	{ { "/replica", "1GB" }, "-yyy---" },
	{ { "/replica", "1gb" }, "-yy----" },
	{ { "/replica", "much" }, "-yy----" },
	{ { "/replica", NULL, true }, "-------" },
	{ { "/read-only" }, "yyy----" },
	{ { "/read-only", "1kB" }, "yy-----" },
	{ { "/read-only-sync" }, "yy-----" },
	{ { "/read-only-quorum" }, "yy-----" },
	{ { "/quorum" }, "-y-----" },
	{ { "/sync" }, "-y-----" },
	{ { "/synchronous" }, "-y-----" },
	{ { "/async" }, "--y----" },
	{ { "/asynchronous", "1TB" }, "--yy---" },
	{ { "/health" }, "yyyyy--" },
	{ { "/readiness" }, "yyyyy--" },
	{ { "/liveness" }, "yyyyyy-" },
	{ { "/config" }, "???????" },
	{ { "" }, "???????" },
};

static void test_paths(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char passes[ARRAY_SIZE(nodes) + 1] = "";

		for (size_t k = 0; k < ARRAY_SIZE(nodes); k++) {
			unsigned status = check_status(&rows[i].check, &nodes[k]);

			passes[k] = (char)(status == STATUS_OK		  ? 'y'
					   : status == STATUS_UNAVAILABLE ? '-'
									  : '?');
		}
		if (!streq(passes, rows[i].passes))
			fail_msg("row %zu, %s: %s", i, rows[i].check.path, passes);
	}
}

static void test_standby_leader(void **state)
{
	static const char *const passing[] = { "/standby-leader", "/standby_leader",   "/leader",
					       "/read-only",	  "/read-only-quorum", "/health" };
	const struct facts leader = { RUNS, .leads = true };

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		assert_int_equal(check_status(&(struct check){ rows[i].check.path }, &leader) == STATUS_OK,
				 IS_ONE_OF(rows[i].check.path, passing) ||
					 strstr(rows[i].check.path, "ness"));
}

static void test_a_replica_that_may_lack_a_commit(void **state)
{
	static const char *const passing[] = { "/quorum", "/read-only-quorum", "/replica", "/read-only",
					       "/health", "/readiness",	       "/liveness" };
	const struct facts replica = { REPLICA, .serves_readers = true, .is_in_quorum = true };

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		assert_int_equal(check_status(&(struct check){ rows[i].check.path }, &replica) == STATUS_OK,
				 IS_ONE_OF(rows[i].check.path, passing));
}

static void test_a_primary_that_leaves(void **state)
{
	const struct check plain = { "/primary" }, asking = { "/primary", .tells_leaving = true };
	const struct facts leaving = { RUNS, .is_primary = true, .is_leaving = true };

	assert_int_equal(check_status(&plain, &leaving), STATUS_OK);
	assert_int_equal(check_status(&asking, &leaving), STATUS_NOT_FOUND);
	assert_int_equal(check_status(&asking, &nodes[0]), STATUS_OK);
	assert_int_equal(check_status(&asking, &nodes[1]), STATUS_UNAVAILABLE);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_paths),
					    cmocka_unit_test(test_a_primary_that_leaves),
					    cmocka_unit_test(test_standby_leader),
					    cmocka_unit_test(test_a_replica_that_may_lack_a_commit) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
