/* When must data be on the disk before a node may see it? */
#include "output_text.h"

#include "storage/cfs/commits.h"

static struct commits *commits;
static struct callers *callers;
static struct cfs_output out;

static int setup(void **state)
{
	(void)state;
	commits = commits_new();
	callers = callers_new();
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	commits_free(commits);
	callers_free(callers);
	return 0;
}

static const char *work(void)
{
	commits_work(commits, callers, 10, 0x7, &out);
	return output_text(&out);
}

static void test_own_and_foreign_data(void **state)
{
	uint64_t ticket;

	(void)state;
	commits_add(commits, 5, 1, 10);
	assert_int_equal(commits_need(commits, 5, 1, false), 0);        /* the node has a copy itself */
	assert_int_equal(commits_need(commits, 6, 2, false), 0);
	ticket = commits_need(commits, 5, 2, false);
	assert_int_not_equal(ticket, 0);
	assert_string_equal(work(), "disk sync 5");
	assert_string_equal(work(), "");
	commits_synced(commits, 5);
	assert_false(commits_done(commits, callers, 5, ticket, 2));
	assert_string_equal(work(), "node1 committed 5");
	assert_false(commits_done(commits, callers, 5, ticket, 2));     /* node 1 could still repeat an old write */
	assert_true(commits_done(commits, callers, 5, ticket, 1));
	callers_confirm(callers, 1, last_id);
	assert_true(commits_done(commits, callers, 5, ticket, 2));
	assert_string_equal(work(), "");
	assert_int_equal(commits_need(commits, 5, 2, true), 0);
}

static void test_write_during_a_commit(void **state)
{
	uint64_t first, second;

	(void)state;
	commits_add(commits, 5, 1, 10);
	first = commits_need(commits, 5, 2, false);
	(void)work();
	assert_int_equal(commits_need(commits, 5, 3, false), first);
	commits_add(commits, 5, 1, 11);
	second = commits_need(commits, 5, 3, false);
	assert_true(second > first);
	commits_synced(commits, 5);
	(void)work();
	callers_confirm(callers, 1, last_id);
	assert_string_equal(work(), "disk sync 5");
	assert_true(commits_done(commits, callers, 5, first, 2));
	assert_false(commits_done(commits, callers, 5, second, 3));
}

static void test_dead_writer(void **state)
{
	(void)state;
	commits_add(commits, 5, 1, 10);
	commits_remove_node(commits, 1);
	assert_int_not_equal(commits_need(commits, 5, 1, false), 0);    /* node 1 has restarted and has no copy */
}

static void test_all_files(void **state)
{
	(void)state;
	commits_add(commits, 5, 1, 10);
	commits_add(commits, 6, 2, 11);                                 /* executed is 10: not in this commit */
	(void)commits_need(commits, 0, 1, true);
	assert_string_equal(work(), "disk sync");
	commits_synced(commits, 0);
	assert_string_equal(work(), "node1 committed; node2 committed; node3 committed");
	for (uint32_t node = 1; node <= 3; node++)
		callers_confirm(callers, node, last_id - 3 + node);
	(void)work();
	assert_int_equal(commits_need(commits, 5, 3, false), 0);
	assert_int_not_equal(commits_need(commits, 6, 3, false), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_own_and_foreign_data, setup, teardown),
		cmocka_unit_test_setup_teardown(test_write_during_a_commit, setup, teardown),
		cmocka_unit_test_setup_teardown(test_dead_writer, setup, teardown),
		cmocka_unit_test_setup_teardown(test_all_files, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
