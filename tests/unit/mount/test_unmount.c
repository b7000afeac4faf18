/* Unmounting a busy file system.  The time limits are a table.  The rest mounts a disk image in a mount and pid namespace of its own, so it needs
 * root and loop devices; without them it is skipped. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "base/program.h"
#include "storage/mount/check.h"
#include "storage/mount/filesystem.h"
#include "storage/mount/unmount.h"

static const struct { int64_t elapsed_ms, timeout_ms; enum patience want; } times[] = {
	{ 0, 1800000, PATIENCE_ASK },           { 9999, 1800000, PATIENCE_ASK },       { 10000, 1800000, PATIENCE_KILL },
	{ 89999, 1800000, PATIENCE_KILL },      { 90000, 1800000, PATIENCE_GIVE_UP },  { 1999, 6000, PATIENCE_ASK },
	{ 2000, 6000, PATIENCE_KILL },          { 5400, 6000, PATIENCE_GIVE_UP },      { 0, 0, PATIENCE_GIVE_UP },
};

static void test_patience(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(times); i++)
		assert_int_equal(patience_at(times[i].elapsed_ms, times[i].timeout_ms), times[i].want);
}

static void test_check_option(void **state)
{
	(void)state;
	assert_string_equal(fs_check_option("ext4"), "-p");
	assert_null(fs_check_option("xfs"));
	assert_null(fs_check_option("btrfs"));
	assert_null(fs_check_option("none"));
}

/* ---- real file systems ---- */

#define LIMIT_MS 3000           /* SIGKILL after 1 s, the end after 2.7 s */

static char dir[] = "/tmp/test_unmount.XXXXXX";

static void sh(const char *script)
{
	struct err err = { 0 };

	if (program_do((const char *[]) { "sh", "-c", script, dir, NULL }, NULL, &err) < 0)
		fail_msg("%s: %s", script, err.text);
}

static pid_t start(const char *script)
{
	int ready[2];
	pid_t pid;
	char c;

	assert_int_equal(pipe(ready), 0);
	pid = fork();
	if (pid == 0) {
		dup2(ready[1], 9);
		close(ready[0]);
		close(ready[1]);
		execl("/bin/sh", "sh", "-c", script, dir, (char *)NULL);
		_exit(127);
	}
	close(ready[1]);
	assert_int_equal(read(ready[0], &c, 1), 1);     /* the script has done "echo >&9" */
	close(ready[0]);
	return pid;
}

static int ended_by(pid_t pid)
{
	int status;

	assert_int_equal(waitpid(pid, &status, 0), pid);
	return WIFSIGNALED(status) ? WTERMSIG(status) : 0;
}

static char reported[200];

static void keep_report(void *ctx, const char *text) { text_printf(ctx, sizeof reported, "%s", text); }

static const struct unmount_options options = { .timeout_ms = LIMIT_MS, .report = keep_report, .ctx = reported };
static struct mount_line line = { .type = (char *)"ext4" };

static void mount_it(void)
{
	struct err err = { 0 };

	if (fs_mount(&line, NULL, &err) < 0)
		fail_msg("%s", err.text);
}

#define BINDS "/usr/bin/python3 -c 'import os, socket, sys, time; s = socket.socket(socket.AF_UNIX); s.bind(sys.argv[1]); " \
	      "sys.argv[1].endswith(\"gone\") and os.unlink(sys.argv[1]); os.write(9, b\"x\"); time.sleep(99)"

/* Who uses the file system while it is unmounted; how that process ends; NULL or a part of err. */
static const struct { const char *name, *script; int signal; const char *why; } users[] = {
	{ "open file",              "exec 8>$0/point/f; echo >&9; exec sleep 99 9>&-", SIGTERM },
	{ "current directory",      "cd $0/point; echo >&9; exec sleep 99 9>&-", SIGTERM },
	{ "ignores SIGTERM",        "trap '' TERM; cd $0/point; echo >&9; exec sleep 99 9>&-", SIGKILL },
	{ "mounted below it",       "cd $0/point; mkdir -p a; mount -t tmpfs x a; mkdir a/b; mount -t tmpfs x a/b; echo >&9" },
	{ "stacked",                "mount -t tmpfs x $0/point; echo >&9" },
	{ "second mount point",     "mkdir -p $0/second; mount --bind $0/point $0/second; echo >&9" },
	{ "another namespace",      "exec unshare -m --propagation private sh -c 'echo >&9; exec sleep 1 9>&-'" },
	{ "file there",             "exec unshare -m --propagation private sh -c 'exec 8>$0/point/f; echo >&9; exec sleep 99 9>&-' $0", SIGTERM },
	{ "left the tree",          "cd $0/point; umount -l $0/point; echo >&9; exec sleep 99 9>&-", SIGTERM },
	{ "unix socket",            "exec " BINDS "' $0/point/socket", SIGTERM },
	{ "removed, other network", "exec unshare -n " BINDS "' $0/point/gone", SIGTERM },
	{ "loop device",            "truncate -s 1M $0/point/img; losetup -f $0/point/img; echo >&9", 0, "loop device /dev/loop" },
};

static void test_users(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(users); i++) {
		struct err err = { 0 };
		pid_t pid;
		int r;

		print_message("%s\n", users[i].name);
		mount_it();
		pid = start(users[i].script);
		r = fs_unmount(&line, false, &options, &err);
		if (users[i].why) {
			assert_int_equal(r, -EBUSY);
			assert_non_null(strstr(err.text, users[i].why));
			sh("losetup -j $0/point/img | cut -d: -f1 | xargs losetup -d; umount $0/point");
		} else if (r < 0) {
			fail_msg("%s", err.text);
		}
		assert_false(fs_is_mounted(line.point));
		assert_int_equal(ended_by(pid), users[i].signal);
	}
}

/* Without a disk that another node could mount, other mounts of the same file system stay. */
static void test_no_disk(void **state)
{
	_cleanup_free_ char *second = xasprintf("%s/second", dir);
	struct mount_line memory = { .device = (char *)"x", .point = line.point, .type = (char *)"tmpfs" };
	struct err err = { 0 };

	(void)state;
	assert_int_equal(fs_mount(&memory, NULL, &err), 0);
	sh("mkdir -p $0/second; mount --bind $0/point $0/second");
	assert_int_equal(fs_unmount(&memory, false, &options, &err), 0);
	assert_false(fs_is_mounted(line.point));
	assert_true(fs_is_mounted(second));
	sh("umount $0/second");
}

static void test_check_command(void **state)
{
	struct err err = { 0 };

	(void)state;
	assert_int_equal(fs_mount(&line, "test -f", &err), -EIO);       /* gets the mount point, which is a directory */
	assert_non_null(strstr(err.text, "/point\" found errors"));
	assert_false(fs_is_mounted(line.point));
	assert_int_equal(fs_mount(&line, "test -d", &err), 0);
	assert_int_equal(fs_mount(&line, NULL, &err), 0);               /* again */
	assert_int_equal(fs_unmount(&line, false, &options, &err), 0);
}

/* Each line is also mounted: the check must agree with mount(8). */
static void test_check_line(void **state)
{
	static const struct { const char *type, *options, *why; } rows[] = {
		{ "ext4", "noauto,nofail,_netdev,noatime,lazytime,nodev,defaults,x-systemd.device-timeout=5,comment=a,user,loop" },
		{ "ext4", "errors=remount-ro,commit=7,barrier,barrier=1,acl,user_xattr,sync,dirsync,ro" },
		{ "ext4", "context=\"system_u:object_r:tmp_t:s0:c1,c2\"" },
		{ "auto", "noauto" },
		{ "ext4", "noauto,noatme", "does not accept the option noatme" },
		{ "ext4", "errors=ignore", "does not accept the option errors=ignore" },
		{ "ext5", NULL, "no driver for ext5" },
		{ "xfs", NULL, "contains ext4, not xfs" },
		{ "ext3", NULL, "contains ext4, not ext3" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct mount_line tried = { line.device, NULL, line.point, (char *)rows[i].type, (char *)rows[i].options };
		struct err err = { 0 };

		print_message("%s %s\n", tried.type, tried.options ?: "");
		assert_int_equal(fs_check_line(&tried, &err), rows[i].why ? -EINVAL : 0);
		assert_non_null(strstr(err.text, rows[i].why ?: ""));
		assert_int_equal(fs_mount(&tried, "", &err), rows[i].why ? -EIO : 0);
		assert_int_equal(fs_unmount(&tried, false, &options, &err), 0);
	}
}

/* A file system below the mount point would not be visible any more. */
static void test_hidden(void **state)
{
	struct err err = { 0 };

	(void)state;
	sh("mkdir -p $0/point/a; mount -t tmpfs x $0/point/a");
	assert_int_equal(fs_mount(&line, NULL, &err), -EBUSY);
	assert_non_null(strstr(err.text, "/point/a is mounted already and would be hidden"));
	sh("umount $0/point/a");
}

/* Only the users of a bind mount have to end, not those of its source. */
static void test_bind(void **state)
{
	_cleanup_free_ char *second = xasprintf("%s/second", dir);
	struct mount_line bound = { .device = line.point, .point = second, .options = (char *)"bind" };
	struct err err = { 0 };
	pid_t source, bind;

	(void)state;
	mount_it();
	sh("mkdir -p $0/second; mount --bind $0/point $0/second");
	source = start("cd $0/point; echo >&9; exec sleep 99 9>&-");
	bind = start("cd $0/second; echo >&9; exec sleep 99 9>&-");
	assert_int_equal(fs_unmount(&bound, true, &options, &err), 0);
	assert_int_equal(ended_by(bind), SIGTERM);
	assert_int_equal(kill(source, 0), 0);
	assert_int_equal(fs_unmount(&line, false, &options, &err), 0);
	assert_int_equal(ended_by(source), SIGTERM);
	assert_non_null(strstr(reported, "/point is in use: process "));
}

static void *use_file(void *path)
{
	assert_true(open(path, O_RDWR | O_CREAT, 0600) >= 0);
	dprintf(9, "\n");
	close(9);
	pause();
	return NULL;
}

/* The first thread of the process has ended, so the process is a zombie, and /proc/PID/fd is empty. */
static void test_zombie(void **state)
{
	_cleanup_free_ char *file = xasprintf("%s/point/f", dir);
	struct err err = { 0 };
	int ready[2];
	pthread_t thread;
	pid_t pid;
	char c;

	(void)state;
	mount_it();
	assert_int_equal(pipe(ready), 0);
	pid = fork();
	if (pid == 0) {
		dup2(ready[1], 9);
		if (pthread_create(&thread, NULL, use_file, file))
			_exit(1);
		pthread_exit(NULL);
	}
	assert_int_equal(read(ready[0], &c, 1), 1);
	close(ready[0]);
	close(ready[1]);
	assert_int_equal(fs_unmount(&line, false, &options, &err), 0);
	assert_int_equal(ended_by(pid), SIGTERM);
}

static int set_up(void **state)
{
	(void)state;
	assert_non_null(mkdtemp(dir));
	sh("mount -t tmpfs x $0 && truncate -s 16M $0/disk && mkfs.ext4 -q $0/disk");
	line.device = xasprintf("%s/disk", dir);
	line.point = xasprintf("%s/point", dir);
	return 0;
}

static int clean_up(void **state)
{
	(void)state;
	sh("umount $0; rmdir $0");
	free(line.device);
	free(line.point);
	return 0;
}

static bool can_mount(void)
{
	return geteuid() == 0 && access("/dev/loop-control", R_OK) == 0 && access("/usr/sbin/mkfs.ext4", X_OK) == 0;
}

/* The first process of a new pid namespace runs the tests.  When it ends, the kernel ends all others. */
static int run_inside(const struct CMUnitTest *tests, size_t n)
{
	pid_t pid;
	int status;

	if (unshare(CLONE_NEWNS | CLONE_NEWPID) < 0)
		return 1;
	pid = fork();
	if (pid == 0) {
		if (mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0 || mount("proc", "/proc", "proc", 0, NULL) < 0)
			_exit(1);
		_exit(_cmocka_run_group_tests("unmount", tests, n, set_up, clean_up));
	}
	return waitpid(pid, &status, 0) == pid && status == 0 ? 0 : 1;
}

int main(void)
{
	const struct CMUnitTest pure[] = { cmocka_unit_test(test_patience), cmocka_unit_test(test_check_option) };
	const struct CMUnitTest real[] = { cmocka_unit_test(test_users), cmocka_unit_test(test_bind), cmocka_unit_test(test_zombie),
					   cmocka_unit_test(test_check_command), cmocka_unit_test(test_no_disk), cmocka_unit_test(test_hidden),
					   cmocka_unit_test(test_check_line) };
	int r = cmocka_run_group_tests(pure, NULL, NULL);
	pid_t pid;

	if (r || !can_mount())
		return r;
	pid = fork();           /* after the end of its pid namespace a process cannot fork, but the leak sanitizer must */
	if (pid == 0)
		_exit(run_inside(real, ARRAY_SIZE(real)));
	return pid < 0 || waitpid(pid, &r, 0) != pid || r != 0;
}
