/* Root does not follow the links of a user into the directories of others. */
#include <errno.h>
#include <ftw.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "base/buf.h"
#include "databases/instance/dirs.h"

#define USER 4321

static char top[] = "/tmp/test-dirs-XXXXXX";
static struct strlist paths;

static const char *at(const char *name)
{
	strlist_take(&paths, xasprintf("%s/%s", top, name));
	return paths.v[paths.n - 1];
}

static void put_link(const char *name, const char *target, uid_t owner)
{
	assert_int_equal(symlink(target, at(name)), 0);
	assert_int_equal(lchown(at(name), owner, owner), 0);
}

static int make(const char *name)
{
	return dir_make(at(name), 0700, USER, USER, NULL);
}

static int owner_of(const char *name)
{
	struct stat st;

	return lstat(at(name), &st) == 0 ? (int)st.st_uid : -1;
}

static void test_which_links_count(void **state)
{
	if (geteuid())
		skip();
	assert_int_equal(make("home") ?: make("disk") ?: make("etc/a"), 0);
	assert_int_equal(owner_of("etc"), 0);
	put_link("home/to-own", "../disk", USER);
	put_link("home/by-root", at("etc"), 0);
	put_link("home/trap", at("etc"), USER);
	put_link("to-trap", "home/trap", 0);
	put_link("loop", "loop", 0);

	assert_int_equal(make("home/to-own/db") ?: make("home/by-root/db"), 0);
	assert_int_equal(owner_of("disk/db"), USER);
	assert_int_equal(owner_of("etc/db"), USER);
	assert_int_equal(make("home/trap/a"), 0); /* it exists */
	assert_int_equal(make("home/trap/b/c"), -EPERM);
	assert_int_equal(make("to-trap/b"), -EPERM);
	assert_int_equal(make("loop/b"), -ELOOP);
	assert_int_equal(dir_rename(at("home/trap/a"), at("home/trap/b"), 0, NULL), -EPERM);
	assert_int_equal(dir_remove(at("home/trap/a"), NULL), -EPERM);
	assert_int_equal(owner_of("etc/b"), -1);
	assert_int_equal(dir_rename(at("home/by-root/a"), at("home/by-root/b"), 0, NULL), 0);
	assert_int_equal(dir_remove(at("etc/b"), NULL), 0);
}

static int set_up(void **state)
{
	return !mkdtemp(top);
}

static int remove_one(const char *path, const struct stat *st, int type, struct FTW *ftw)
{
	return remove(path);
}

static int tear_down(void **state)
{
	strlist_done(&paths);
	return nftw(top, remove_one, 8, FTW_DEPTH | FTW_PHYS);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_which_links_count) };

	return cmocka_run_group_tests(tests, set_up, tear_down);
}
