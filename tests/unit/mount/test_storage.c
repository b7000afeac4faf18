/* SUNW.HAStoragePlus: which lines of a mount table it accepts, and what its fault monitor does about a fault. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <errno.h>

#include "HAStoragePlus/storage.h"

#define F "/etc/fstab"
#define V "/etc/vfstab"

static const struct { const char *file, *line, *why; } lines[] = {
	{ F, "/dev/sdb1 /data ext4 noauto 0 0", NULL },
	{ V, "/dev/sdb1 /dev/sdb1 /data ext4 2 no -", NULL },
	{ F, "/data/www /srv none bind,noauto 0 0", NULL },
	{ F, "/dev/sdb1 /data ext4 defaults 0 0", "/data must not be mounted when a node boots: add the option noauto to its line in /etc/fstab" },
	{ V, "/dev/sdb1 - /data ext4 2 yes -", "/data must not be mounted when a node boots: set the sixth column of its line to no in /etc/vfstab" },
	{ V, "/dev/md/d1 - /data ufs 2 yes global", "/data is global in /etc/vfstab, but the cluster has not mounted it: see mount.cfs(1m)" },
	{ F, "d4 /data cfs noauto 0 0", "/data is global in /etc/fstab, but the cluster has not mounted it: see mount.cfs(1m)" },
	{ F, "tank /data zfs noauto 0 0", "/data has the type zfs in /etc/fstab, which cannot be mounted here" },
};

static void test_lines(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(lines); i++) {
		_cleanup_(mount_line_done) struct mount_line line = { 0 };
		struct err err = { 0 };
		int r;

		assert_int_equal(mount_table_find(lines[i].line, lines[i].file, strstr(lines[i].line, "/srv") ? "/srv" : "/data", &line, NULL), 0);
		r = storage_check_line(&line, lines[i].file, &err);
		assert_int_equal(r < 0, lines[i].why != NULL);
		assert_string_equal(err.text, lines[i].why ? lines[i].why : "");
	}
}

static const struct { int result; bool reboot; int64_t restarts, retry_count; enum storage_action want; } faults[] = {
	{ 0,                   true,  0, 2, STORAGE_NOTHING },
	{ STORAGE_NOT_MOUNTED, true,  0, 2, STORAGE_RESTART },          /* nothing is wrong with the disk, so no reboot */
	{ STORAGE_NOT_MOUNTED, false, 1, 2, STORAGE_RESTART },
	{ STORAGE_NOT_MOUNTED, false, 2, 2, STORAGE_FAILOVER },
	{ EROFS,               false, 0, 2, STORAGE_RESTART },          /* fsck may repair it */
	{ EROFS,               false, 0, 0, STORAGE_FAILOVER },
	{ EIO,                 false, 0, 2, STORAGE_FAILOVER },
	{ EIO,                 true,  0, 2, STORAGE_REBOOT },
	{ ETIMEDOUT,           false, 0, 2, STORAGE_FAILOVER },
	{ ETIMEDOUT,           true,  9, 2, STORAGE_REBOOT },
};

static void test_faults(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(faults); i++)
		assert_int_equal(storage_decide(faults[i].result, faults[i].reboot, faults[i].restarts, faults[i].retry_count), faults[i].want);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_lines), cmocka_unit_test(test_faults) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
