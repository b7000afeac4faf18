/* The text of /proc/PID/mountinfo: which file system is visible at a path, and what is mounted inside another one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <sys/sysmacros.h>

#include "storage/mount/mountinfo.h"

static const char text[] =
	"20 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw\n"
	"30 20 8:17 / /data rw,relatime shared:2 - ext4 /dev/sdb1 rw\n"
	"31 30 0:40 / /data/tmp rw - tmpfs tmpfs rw\n"
	"32 31 0:41 / /data/tmp/x\\040y rw master:3 propagate_from:2 - tmpfs tmpfs rw\n"
	"33 20 8:17 /www /srv/www rw - ext4 /dev/sdb1 rw\n"
	"34 30 0:42 / /data rw - tmpfs cover rw\n"
	"broken line\n";

static void test_at(void **state)
{
	_cleanup_(mountinfo_done) struct mountinfo info;

	(void)state;
	mountinfo_parse(text, &info);
	assert_int_equal(info.n, 6);
	assert_string_equal(mountinfo_at(&info, "/data")->source, "cover");             /* the upper one of two */
	assert_string_equal(mountinfo_at(&info, "/data/tmp/x y")->type, "tmpfs");
	assert_string_equal(mountinfo_at(&info, "/srv/www")->root, "/www");
	assert_true(mountinfo_at(&info, "/srv/www")->device == makedev(8, 17));
	assert_null(mountinfo_at(&info, "/srv"));
}

static void test_below(void **state)
{
	_cleanup_(mountinfo_done) struct mountinfo info;

	(void)state;
	mountinfo_parse(text, &info);
	assert_true(mountinfo_is_below(&info, &info.v[3], &info.v[1]));         /* two levels */
	assert_true(mountinfo_is_below(&info, &info.v[5], &info.v[1]));
	assert_false(mountinfo_is_below(&info, &info.v[1], &info.v[3]));
	assert_false(mountinfo_is_below(&info, &info.v[4], &info.v[1]));
	assert_false(mountinfo_is_below(&info, &info.v[1], &info.v[1]));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_at), cmocka_unit_test(test_below) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
