/* Work in a child process: its result, its reports, and work that never ends. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <errno.h>

#include "base/buf.h"
#include "storage/mount/watch.h"

static char reported[100];

static void keep(void *ctx, const char *text) { text_printf(ctx, sizeof reported, "%s", text); }

static int succeeds(void *data, int say, struct err *err)
{
	watch_say(say, data);
	watch_say(say, NULL);
	return 0;
}

static int fails(void *data, int say, struct err *err) { return err_set(err, -EBUSY, "%s is busy", (const char *)data); }

static int hangs(void *data, int say, struct err *err)
{
	pause();
	return 0;
}

static int dies(void *data, int say, struct err *err) { _exit(1); }

static const struct { int (*work)(void *data, int say, struct err *err); int r; const char *why; } rows[] = {
	{ succeeds, 0,          "" },
	{ fails,    -EBUSY,     "x is busy" },
	{ hangs,    -ETIMEDOUT, "it takes longer than 1 s" },
	{ dies,     -EIO,       "the process that did the work has died" },
};

static void test_watch(void **state)
{
	const struct watch watch = { .limit_ms = 1000, .report = keep, .ctx = reported };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct err err = { 0 };

		assert_int_equal(watch_run(&watch, rows[i].work, (void *)(uintptr_t)"x", &err), rows[i].r);
		assert_string_equal(err.text, rows[i].why);
	}
	assert_string_equal(reported, "x");
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_watch) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
