/* Lines of fstab and vfstab: what they mean, the order of mounting, and the search for a mount point in a whole file. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <errno.h>

#include "storage/mount/table.h"

/* in vfstab form; NULL: refused, and err contains the text of `why` */
static const struct { const char *text, *want, *why; bool at_boot; } lines[] = {
	{ "/dev/sdb1 /data ext4 noauto,noatime 0 0", "/dev/sdb1 - /data ext4 - no noauto,noatime", NULL, false },
	{ "/dev/sdb1 /data ext4 defaults 0 2", "/dev/sdb1 /dev/sdb1 /data ext4 1 no -", NULL, true },
	{ "/dev/sdb1 /data ext4 defaults", "/dev/sdb1 - /data ext4 - no -", NULL, true },
	{ "/dev/sdb1\t/dev/sdb1\t/data\text4\t1\tno\t-", "/dev/sdb1 /dev/sdb1 /data ext4 1 no -", NULL, false },
	{ "/dev/sdb1 - /data ext4 - yes rw", "/dev/sdb1 - /data ext4 - no rw", NULL, true },
	{ "UUID=1-2 /a\\040b/ xfs noauto 0 0", "UUID=1-2 - /a\\040b xfs - no noauto", NULL, false },
	{ "/data/www - /srv/www lofs - no ro", "/data/www - /srv/www none - no bind,ro", NULL, false },
	{ "/data/www - /srv/www lofs - no -", "/data/www - /srv/www none - no bind", NULL, false },
	{ "/dev/sdb1 /data ext4 noauto 0 0 #database", "/dev/sdb1 - /data ext4 - no noauto", NULL, false },
	{ "/dev/sdb1 /data ext4 noauto # of the database group", "/dev/sdb1 - /data ext4 - no noauto", NULL, false },
	{ "/dev/sdb1 /data ext4 noauto\r", "/dev/sdb1 - /data ext4 - no noauto", NULL, false },
	{ "/dev/sdb1 /data ext4 noauto 0 0\r", "/dev/sdb1 - /data ext4 - no noauto", NULL, false },
	{ "/dev/sdb1 - /data ext4 - no -\r", "/dev/sdb1 - /data ext4 - no -", NULL, false },
	{ "/dev/sdb1 /data ext4 - - 2", "/dev/sdb1 /dev/sdb1 /data ext4 1 no -", NULL, true },
	{ "none /data tmpfs size=1m,context=\"a,noauto,b\"", "none - /data tmpfs - no size=1m,context=\"a,noauto,b\"", NULL, true },
	{ "/dev/sdb1 /data ext4 noauto no yes", "/dev/sdb1 /dev/sdb1 /data ext4 1 no noauto", NULL, false },
	{ "/dev/d1 /data ext4 Global,nofail 0 0", "/dev/d1 - /data ext4 - no global,nofail", NULL, true },
	{ "/dev/d1 /Global CFS x=Global", "/dev/d1 - /Global cfs - no x=Global", NULL, true },
	{ "/dev/d1\u00a0/data\u00a0 ext4\u00a0global\u00a00 0", "/dev/d1 - /data ext4 - no global", NULL, true },
	{ "/dev/d1 /a\u00a0b ext4 noauto 0 0", "/dev/d1 - /a\u00a0b ext4 - no noauto", NULL, false },
	{ "1 2 3 4 5 6", NULL, "" },
	{ "/dev/sdb1 /data ext4", NULL, "has 3 columns" },
	{ "/dev/sdb1 data ext4 noauto 0 0", NULL, "\"data\" is not a full path" },
	{ "/dev/sdb1 / ext4 noauto 0 0", NULL, "\"/\" is not a full path" },
	{ "/dev/sdb1 /data/../etc ext4 noauto 0 0", NULL, "is not a full path" },
	{ "/dev/sdb1 /data/.. ext4 noauto 0 0", NULL, "is not a full path" },
	{ "/dev/sdb1 none swap sw 0 0", NULL, "\"none\" is not a full path" },
};

static void test_lines(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(lines); i++) {
		_cleanup_(mount_table_done) struct mount_table table = { 0 };
		_cleanup_free_ char *text = NULL;
		struct err err = { 0 };
		int r = mount_table_read(lines[i].text, "\n", &table, &err);

		if (!lines[i].want) {
			assert_int_equal(r, -EINVAL);
			assert_non_null(strstr(err.text, lines[i].why));
			assert_int_equal(table.n, 0);
			continue;
		}
		assert_int_equal(r, 0);
		text = mount_table_text(&table, "");
		assert_string_equal(text, lines[i].want);
		assert_int_equal(table.v[0].at_boot, lines[i].at_boot);
	}
}

/* Mount points, in the order of the text and in that of mounting. */
static const struct { const char *text, *want; } orders[] = {
	{ "/dev/b /a/b x -;/dev/a /a x -", "/a /a/b " },
	{ "/dev/b /ab x -;/dev/a /a x -;/dev/c /a/c x -", "/a /a/c /ab " },
	{ "/z/www /a none bind;/dev/z /z x -", "/z /a " },                     /* a bind mount after its source */
	{ "/z /a/b none bind;/a/b/c /c none bind;/dev/z /z x -;/dev/a /a x -", "/a /z /a/b /c " },
	{ "/z/disk.img /a ext4 loop;/dev/z /z x -", "/z /a " },
	{ "/a /b none bind;/b /a none bind", NULL },
	{ "", "" },
	{ "# comment; \t;/dev/a /a x -;", "/a " },
};

static void test_order(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(orders); i++) {
		_cleanup_(mount_table_done) struct mount_table table = { 0 };
		_cleanup_(buf_done) struct buf got = { 0 };
		int r = mount_table_read(orders[i].text, ";", &table, NULL);

		assert_int_equal(r, orders[i].want ? 0 : -ELOOP);
		for (size_t k = 0; k < table.n; k++)
			buf_printf(&got, "%s ", table.v[k].point);
		assert_string_equal(got.s ? got.s : "", orders[i].want ? orders[i].want : "");
	}
}

#define FILE_TEXT \
	"# /etc/fstab\n" \
	"UUID=1 / ext4 errors=remount-ro 0 1\n" \
	"\n" \
	"UUID=2 none swap sw 0 0\n" \
	"/dev/sdb1 /data/ ext4 noauto 0 0\n" \
	"/data/www /srv/www none bind,noauto 0 0\n" \
	"/dev/sdc1 /twice ext4 noauto 0 0\n" \
	"/dev/sdd1 /twice ext4 noauto 0 0\n" \
	"/dev/sde1 /short\n" \
	"tmpfs /run/x"

static const struct { const char *point; int r; const char *want; } searches[] = {
	{ "/data", 0, "/dev/sdb1" },
	{ "/srv/www", 0, "/data/www" },
	{ "/data/www", -ENOENT, "fstab has no line for /data/www" },
	{ "/twice", -EEXIST, "fstab has two lines for /twice; the second is line 8" },
	{ "/short", -EINVAL, "line 9 of fstab: \"/dev/sde1 /short\" has 2 columns; a line of vfstab has 7, a line of fstab has 4 to 6" },
	{ "/nix", -ENOENT, "fstab has no line for /nix" },
};

static void test_find(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(searches); i++) {
		_cleanup_(mount_line_done) struct mount_line line = { 0 };
		struct err err = { 0 };

		assert_int_equal(mount_table_find(FILE_TEXT, "fstab", searches[i].point, &line, &err), searches[i].r);
		assert_string_equal(searches[i].r ? err.text : line.device, searches[i].want);
		assert_true(searches[i].r == 0 || !line.device);
	}
}

static void test_options(void **state)
{
	struct mount_line line = { .options = (char *)"noauto,bind,x=noexec" };

	(void)state;
	assert_true(mount_line_has(&line, "noauto"));
	assert_true(mount_line_has(&line, "bind"));
	assert_false(mount_line_has(&line, "noexec"));
	assert_false(mount_line_has(&line, "no"));
	assert_false(mount_line_has(&(struct mount_line) { 0 }, "bind"));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_lines), cmocka_unit_test(test_order), cmocka_unit_test(test_find),
					    cmocka_unit_test(test_options) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
