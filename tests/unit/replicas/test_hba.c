/* From the file of --access to the property, and back to the lines that a server reads. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "databases/engines/postgresql/hba.h"

static void files_become_properties(void **state)
{
	static const char *const rows[][3] = {
		{ "# a\n\n host\tall  all ::1/128 md5#b\r\nlocal a, b ,c peer",
		  "host all all ::1/128 md5; local a,b c peer",
		  "host all all ::1/128 md5\n local a,b c peer" },
		{ "local \"a;#, \"\"b\" all \\\r\n peer\n", "local \"a\\;#, \"\"b\" all peer",
		  "local \"a;#, \"\"b\" all peer" },
		{ "local all a\\ # no continuation\nb", "local all a\\\\ ; b", "local all a\\ \n b" },
		{ "local all \"open", "local all \"open\"", "local all \"open\"" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_free_ char *value = NULL, *lines = NULL;

		assert_int_equal(hba_to_property(rows[i][0], &value, NULL), 0);
		assert_string_equal(value, rows[i][1]);
		lines = hba_from_property(value);
		assert_string_equal(lines, rows[i][2]);
	}
}

static void some_files_are_refused(void **state)
{
	static const char *const rows[][2] = {
		{ "# ldapbindpasswd=a\n", "there is no rule" },
		{ "a \\\nb\nhost all all all radius \"RadiusSecrets=a\"", "line 3 has a password" },
		{ "host all all all ldap ldapbind\\\npasswd=a", "line 1 has a password" },
		{ "local\xc2\xa0 all all peer", "line 1 has a no-break space" },
		{ "local all \033[2J peer", "line 1 has a character" },
		{ "local all m\xfcller peer", "line 1 has a character" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct err err = { 0 };
		char *value = NULL;

		assert_true(hba_to_property(rows[i][0], &value, &err) < 0);
		assert_non_null(strstr(err.text, rows[i][1]));
	}
}

/* Otherwise the comment would swallow the rule. */
static void version_13_continues_no_line(void **state)
{
	_cleanup_(hba_line_done) struct hba_line line = { 0 };
	const char *text = "# C:\\\nlocal all all reject\n";

	assert_true(hba_line_next(&text, false, &line) && hba_line_next(&text, false, &line));
	assert_int_equal(line.number, 2);
	assert_int_equal(line.words.n, 4);
}

static void only_the_rules_of_initdb_are_unedited(void **state)
{
#define OF_INITDB                                                                                            \
	"local all all peer\nhost all all 127.0.0.1/32 md5\nhost all all ::1/128 md5\nhost replication all " \
	"::1/128 md5\n"
	assert_true(hba_is_unedited(OF_INITDB "# host a b all md5\nhost replication all 127.0.0.1/32 md5\n"));
	assert_false(hba_is_unedited(OF_INITDB));
	assert_false(hba_is_unedited(OF_INITDB "host all hr 127.0.0.1/32 md5\n"));
	assert_false(hba_is_unedited(OF_INITDB "host all all 10.0.0.0/8 md5\n"));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(files_become_properties),
					    cmocka_unit_test(only_the_rules_of_initdb_are_unedited),
					    cmocka_unit_test(some_files_are_refused),
					    cmocka_unit_test(version_13_continues_no_line) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
