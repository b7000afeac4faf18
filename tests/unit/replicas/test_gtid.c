/* The position of a MariaDB counts only what has come from a primary. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "databases/engines/mariadb/gtid.h"

#define TERM ",2000000000-7-3" /* of the server 7 */

static void own_writes_do_not_count(void **state)
{
	static const struct {
		const char *logged, *applied, *counted;
		uint64_t major, minor;
	} cases[] = {
		{ "", "", "", 1, 0 },
		{ "0-7-10" TERM, "0-7-10" TERM, "0-7-10" TERM, 3, 13 },
		{ "0-7-10" TERM ",2000000001-9-4", "0-7-10" TERM, "0-7-10" TERM, 3, 13 },
		/* A replica has written into the domain of the primary, or into a new one. */
		{ "0-9-14" TERM, "0-7-10" TERM, "0-7-10" TERM, 3, 13 },
		{ "0-7-10,5-9-1" TERM, "0-7-10" TERM, "0-7-10" TERM, 3, 13 },
		/* The primary of the term, with a client that has set server_id. */
		{ "0-8-14" TERM, "0-6-5,2000000000-6-2", "0-8-14" TERM, 3, 17 },
		/* The applier has not noted its last transaction. */
		{ "0-7-11" TERM, "0-7-10" TERM, "0-7-11" TERM, 3, 14 },
		/* A database to adopt. */
		{ "0-1-99", "", "0-1-99", 1, 99 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_free_ char *counted = gtid_from_primary(cases[i].logged, cases[i].applied);

		assert_string_equal(counted, cases[i].counted);
		assert_int_equal(maria_parse_position(counted).major, cases[i].major);
		assert_int_equal(maria_parse_position(counted).minor, cases[i].minor);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(own_writes_do_not_count) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
