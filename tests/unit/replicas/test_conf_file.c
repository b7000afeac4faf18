/* A switch in postgresql.conf and the files that it includes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/file.h"
#include "databases/engines/postgresql/conf_file.h"

static const char *const files[][2] = { { "d/2.conf", "ssl = on\n" },
					{ "d/1.conf", "ssl = off\n" },
					{ "d/3.old", "ssl = off\n" },
					{ "d/via", "include '2.conf'\n" },
					{ "./main", "" } };

static const struct {
	const char *text;
	bool is_on;
} rows[] = {
	{ "#ssl = on\nssl_prefer_server_ciphers = on\n", false },
	{ " SSL\t'True' # yes\r\n", true },
	{ "ssl=1", true },
	{ "ssl = on\nssl = 'of'\n", false },
	{ "include_dir = 'd'\n", true },
	{ "include_dir = 'd'\nssl = no\n", false },
	{ "include 'd/via'\ninclude_if_exists = 'none'\n", true },
	{ "include 'main'\ninclude 'main'\n", false },
};

static void put(const char *path, const char *text)
{
	assert_int_equal(file_write(path, text, strlen(text), 0600, true, NULL), 0);
}

static void test_the_last_value_counts(void **state)
{
	char top[] = "/tmp/test-conf-XXXXXX";

	assert_true(mkdtemp(top) && chdir(top) == 0 && mkdir("d", 0700) == 0);
	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		put(files[i][0], files[i][1]);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		put("./main", rows[i].text);
		if (conf_file_is_on("./main", "ssl") != rows[i].is_on)
			fail_msg("%s", rows[i].text);
	}
	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		assert_int_equal(unlink(files[i][0]), 0);
	assert_true(rmdir("d") == 0 && rmdir(top) == 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_the_last_value_counts) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
