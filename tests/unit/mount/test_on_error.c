/* The option errors= for disk images.  None of them is mounted. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/program.h"
#include "storage/mount/on_error.h"

#define EXT4 "mkfs.ext4 -q -e continue $0"

static const struct {
	const char *make, *type, *given, *want;
} rows[] = {
	{ EXT4, "ext4", "", "errors=remount-ro" },
	{ EXT4, "ext4", "noatime", "noatime,errors=remount-ro" },
	{ EXT4, "auto", "rw", "rw,errors=remount-ro" },
	{ "mkfs.ext2 -q $0", "ext2", "rw", "rw,errors=remount-ro" },
	{ "mkfs.ext3 -q $0", "ext3,ext4", "rw", "rw,errors=remount-ro" },
	{ EXT4, "ext4", "errors=continue", "errors=continue" },
	{ EXT4, "ext4", "rw,errors=panic", "rw,errors=panic" },
	{ "mkfs.ext4 -q -e panic $0", "ext4", "rw", "rw" },
	{ EXT4 " && tune2fs -E mount_opts=errors=continue $0", "ext4", "rw", "rw" },
	{ EXT4 " && tune2fs -E mount_opts=nodelalloc $0", "ext4", "rw", "rw,errors=remount-ro" },
	{ EXT4, "xfs", "rw", "rw" },
	{ "mkswap $0", "auto", "rw", "rw" },
	{ "true", "ext4", "offset=4096", "offset=4096,errors=remount-ro" },
};

static void test_options(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char path[] = "/tmp/test_on_error.XXXXXX";
		_cleanup_close_ int fd = mkstemp(path);
		_cleanup_free_ char *got = NULL;
		struct err err = { 0 };
		int r;

		assert_int_equal(ftruncate(fd, 8 << 20), 0);
		r = program_do((const char *[]){ "sh", "-c", rows[i].make, path, NULL }, NULL, &err);
		got = fs_options_on_error(rows[i].type, path, rows[i].given);
		assert_int_equal(unlink(path), 0);
		if (r < 0 || !streq(got, rows[i].want))
			fail_msg("%s, as %s with \"%s\": %s", rows[i].make, rows[i].type, rows[i].given,
				 r < 0 ? err.text : got);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_options) };

	assert(setenv("PATH", "/usr/sbin:/usr/bin:/sbin:/bin", 1) == 0);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
