/* Programs: exit status, output, and what err says when they fail. */
#include <setjmp.h>
#include <spawn.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <errno.h>

#include "base/program.h"

static const struct { const char *script; int r; const char *want; } rows[] = {
	{ "echo a; echo b; echo", 0, "a\nb" },
	{ ":", 0, "" },
	{ "exit 3", -EIO, "sh failed with exit status 3" },
	{ "echo '  no such' >&2; echo >&2; printf '\\tdisk\\r\\n' >&2; exit 32", -EIO, "sh failed with exit status 32: no such disk" },
	{ "echo warning >&2; echo a", 0, "a" },
	{ "kill -9 $$", -EIO, "sh was ended by signal 9" },
};

static void test_do(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_free_ char *output = NULL;
		struct err err = { 0 };

		assert_int_equal(program_do((const char *[]) { "sh", "-c", rows[i].script, NULL }, &output, &err), rows[i].r);
		assert_string_equal(rows[i].r ? err.text : output, rows[i].want);
	}
}

/* Under qemu-user, posix_spawn() succeeds for a missing program, and the child exits with 127. */
static bool spawn_reports_errors(void)
{
	char path[] = "/nowhere/x";

	return posix_spawn(NULL, path, NULL, NULL, (char *[]) { path, NULL }, NULL) == ENOENT;
}

/* More output than is kept must not block the program. */
static void test_long_output(void **state)
{
	_cleanup_free_ char *output = NULL;
	struct err err = { 0 };

	(void)state;
	assert_int_equal(program_do((const char *[]) { "head", "-c", "1000000", "/dev/zero", NULL }, &output, NULL), 0);
	assert_int_equal(program_do((const char *[]) { "/nowhere/x", NULL }, NULL, NULL), spawn_reports_errors() ? -ENOENT : -EIO);
	assert_int_equal(program_do((const char *[]) { "sh", "-c", "seq -s ' ' 2000 >&2; exit 1", NULL }, NULL, &err), -EIO);
	assert_int_equal(strlen(err.text), sizeof err.text - 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_do), cmocka_unit_test(test_long_output) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
