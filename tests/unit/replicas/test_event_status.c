/* Which status a statement leaves to an event of MariaDB. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "databases/engines/mariadb/event_status.h"

/* Before each statement, db.e is disabled. */
static void test_statements(void **state)
{
	static const char *const cases[][4] = {
		{ "CREATE DEFINER=`a`@`%` EVENT n ON SCHEDULE EVERY 1 DAY DO alter table t disable keys",
		  "db", "n", "ENABLED" },
		{ "create event x.`a``b` on schedule at '2030-01-01' disable do do 1", "x", "a`b",
		  "DISABLED" },
		{ "create or replace event e on schedule every 1 day do do 1", "db", "e", "ENABLED" },
		{ "create event if not exists e on schedule every 1 day do do 1", "db", "e", "DISABLED" },
		{ "/*!50106 CREATE*/ /*!50117 DEFINER=a@10.0.0.1*/ /*!50106 EVENT n ENABLE DO do 1 */", "db",
		  "n", "ENABLED" },
		{ "alter definer = current_user() event E enable", "db", "e", "ENABLED" },
		{ "set statement a = 1 for alter event e enable", "db", "e", "ENABLED" },
		{ "alter event e /* enable */ -- enable\n comment 'it\\'s enable'", "db", "e", "DISABLED" },
		{ "alter event e disable on slave", "db", "e", "SLAVESIDE_DISABLED" },
		{ "alter event e rename to x.enable", "x", "enable", "DISABLED" },
		{ "alter event e rename to n", "db", "e", "unknown" },
		{ "alter event n comment 'x", "db", "n", "unknown" },
		{ "alter table event enable keys", "db", "e", "DISABLED" },
		{ "drop event if exists e", "db", "e", "unknown" },
		{ "drop database `db`", "db", "e", "unknown" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *statuses = json_object();

		event_status_set(statuses, "db", "e", "DISABLED");
		event_status_follow(statuses, "db", cases[i][0]);
		if (!streq(event_status_get(statuses, cases[i][1], cases[i][2]) ?: "unknown", cases[i][3]))
			fail_msg("%s", cases[i][0]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_statements) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
