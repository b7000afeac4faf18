/* One node, event by event.  The simulator (tests/sim-cfs) has all the rest. */
#include "output_text.h"

#include <errno.h>

#include "storage/cfs/inflight.h"

enum { LIMIT = 100000, WINDOW = 10000 };

static struct inflight *node;
static struct cfs_output out;

#define MESSAGE(k, ...) ((struct cfs_message){ .kind = CFS_##k, __VA_ARGS__ })
#define FILE_5 .file = { 5 }

static const char *request(uint64_t tag, struct cfs_message m)
{
	inflight_request(node, tag, &m, &out);
	return output_text(&out);
}

static const char *receive(struct cfs_message m)
{
	inflight_receive(node, &m, &out);
	return output_text(&out);
}

static const char *dropped(uint64_t tag)
{
	inflight_dropped(node, tag, &out);
	return output_text(&out);
}

static const char *new_server(uint32_t epoch)
{
	inflight_server(node, epoch, &out);
	return output_text(&out);
}

static int setup(void **state)
{
	(void)state;
	node = inflight_new(100, LIMIT, WINDOW);
	assert_string_equal(request(1, MESSAGE(READ, FILE_5, .keep = true)), "");       /* waits for a server */
	assert_string_equal(new_server(1), "server committed; server told");
	assert_string_equal(receive(MESSAGE(READY)), "server read 5");
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 100)), "kernel answer");
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	inflight_free(node);
	return 0;
}

static void test_overtaken_read(void **state)
{
	uint64_t drop;

	(void)state;
	assert_string_equal(request(2, MESSAGE(READ, FILE_5, .keep = true)), "server read 5");
	assert_string_equal(receive(MESSAGE(DROP, .id = 7, FILE_5)), "kernel drop 5");
	drop = last_tag;
	assert_string_equal(dropped(drop), "server ack");
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 101)), "server read 5");      /* old data: read again */
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 101)), "kernel answer");
}

/* The kernel finishes after the server has died: the next server has calls with the same numbers. */
static void test_late_drop(void **state)
{
	uint64_t drop;

	(void)state;
	assert_string_equal(receive(MESSAGE(DROP, .id = 7, FILE_5)), "kernel drop 5");
	drop = last_tag;
	(void)new_server(2);
	assert_string_equal(dropped(drop), "");
}

static void test_read_while_dropping(void **state)
{
	uint64_t drop;

	(void)state;
	assert_string_equal(request(2, MESSAGE(READ, FILE_5, .keep = true)), "server read 5");
	assert_string_equal(receive(MESSAGE(DROP, .id = 7, FILE_5)), "kernel drop 5");
	drop = last_tag;
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 101)), "kernel answer");      /* the drop may wait for it */
	assert_string_equal(dropped(drop), "kernel drop 5");                            /* and may have missed it */
	assert_string_equal(dropped(drop), "server ack");
}

static void test_own_copies_before_a_write(void **state)
{
	(void)state;
	assert_string_equal(request(2, MESSAGE(WRITE, FILE_5)), "kernel drop 5");
	assert_string_equal(dropped(last_tag), "server write 5");
	assert_string_equal(request(3, MESSAGE(WRITE, FILE_5)), "server write 5");
}

static void test_kept_writes(void **state)
{
	(void)state;
	(void)request(2, MESSAGE(WRITE, .file = { 6 }));
	(void)request(3, MESSAGE(WRITE, .file = { 7 }));
	(void)receive(MESSAGE(ANSWER, .id = 101, .number = 11));
	assert_string_equal(new_server(2), "server read 5; server write 6; server committed; server write 7; server told");
	assert_string_equal(receive(MESSAGE(READY)), "");                               /* the server has all requests */
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 102, .number = 21)), "kernel answer");
	assert_string_equal(receive(MESSAGE(COMMITTED, .id = 1, .number = 21)), "server ack");
	assert_int_equal(inflight_kept(node), 0);
	assert_string_equal(new_server(3), "server read 5; server committed; server told");
}

static void test_append_elsewhere(void **state)
{
	(void)state;
	assert_string_equal(request(2, MESSAGE(APPEND, .file = { 6 })), "server append 6");
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 101, .error = -EAGAIN, .offset = 8)), "server append 6");
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 101, .offset = 8)), "kernel answer");
}

/* The disk remembers only so many answers. */
static void test_many_appends(void **state)
{
	(void)state;
	for (uint64_t i = 0; i < ANSWERS_MAX; i++)
		assert_string_equal(request(2 + i, MESSAGE(APPEND, .file = { 6 })), "server append 6");
	assert_string_equal(request(99, MESSAGE(APPEND, .file = { 6 })), "");
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 102)), "kernel answer");      /* 101 is older, so 102 must be remembered, too */
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 101)), "kernel answer; server append 6");
}

static void test_memory(void **state)
{
	struct cfs_bytes *big = cfs_bytes_new(NULL, LIMIT);

	(void)state;
	assert_string_equal(request(2, MESSAGE(WRITE, .file = { 6 }, .bytes = big)), "server write 6; server sync");
	assert_string_equal(request(3, MESSAGE(WRITE, .file = { 6 }, .bytes = big)), "");
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 101, .number = 11)), "kernel answer");
	assert_string_equal(receive(MESSAGE(COMMITTED, .number = 11)), "server write 6; server ack");
	cfs_bytes_unref(big);
}

static void test_cancel(void **state)
{
	struct cfs_lock lock = { .type = CFS_EXCLUSIVE, .wait = true };

	(void)state;
	assert_string_equal(request(2, MESSAGE(LOCK, FILE_5, .lock = lock)), "server lock 5");
	inflight_cancel(node, 2, &out);
	assert_string_equal(output_text(&out), "server cancel");
	(void)new_server(2);
	assert_string_equal(receive(MESSAGE(READY)), "server lock 5; server cancel");
}

static struct cfs_message write_6(struct cfs_bytes *bytes) { return MESSAGE(WRITE, .file = { 6 }, .delegate = true, .bytes = bytes); }

static void get_delegation(void)
{
	assert_string_equal(request(2, write_6(NULL)), "server write 6");
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 101, .number = 1, .delegate = true)), "kernel answer");
}

static void test_window(void **state)
{
	struct cfs_bytes *bytes = cfs_bytes_new(NULL, WINDOW);

	get_delegation();
	assert_string_equal(request(2, write_6(bytes)), "kernel answer; server write 6");
	assert_string_equal(request(2, write_6(NULL)), "");
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 102, .number = 2, .delegate = true)), "kernel answer; server write 6");
	assert_string_equal(receive(MESSAGE(RECALL, .file = { 6 })), "");
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 103, .number = 3, .delegate = true)), "server return 6");
	cfs_bytes_unref(bytes);
}

static void test_failed_early_write(void **state)
{
	get_delegation();
	assert_string_equal(request(2, write_6(NULL)), "kernel answer; server write 6");
	assert_string_equal(request(2, MESSAGE(FLUSH, .file = { 6 })), "");
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 102, .error = -EIO)), "kernel failed -5; server return 6; kernel answer");
	assert_string_equal(request(2, write_6(NULL)), "server write 6");
}

static void test_delegation_after_an_unmount(void **state)
{
	assert_string_equal(request(2, write_6(NULL)), "server write 6");
	inflight_abort(node, &out);
	cfs_output_done(&out);
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 101, .number = 1, .delegate = true)), "server return 6");
}

static const struct cfs_message create = { .kind = CFS_CHANGE, .file = { 4 }, .delegate = true };
static const struct cfs_message chmod_6 = { .kind = CFS_CHANGE, .file = { 6 }, .role = CFS_SETS_ATTRIBUTES };
static const struct cfs_message stat_6 = { .kind = CFS_LOOK, .file = { 6 }, .keep = true, .role = CFS_GETS_ATTRIBUTES };

static const char *answer_with_attributes(uint64_t id, uint64_t number)
{
	struct cfs_bytes *attributes = cfs_bytes_new(NULL, 8);
	const char *text = receive(MESSAGE(ANSWER, .id = id, .number = number, .file = { 6 }, .delegate = true, .detail = attributes));

	cfs_bytes_unref(attributes);
	return text;
}

static void create_and_open(void)
{
	assert_string_equal(request(2, create), "server change 4");
	assert_string_equal(answer_with_attributes(101, 1), "kernel answer 6");
	assert_string_equal(request(2, MESSAGE(OPEN, .file = { 6 })), "kernel answer");
}

static void test_new_file(void **state)
{
	create_and_open();
	assert_string_equal(request(2, stat_6), "kernel answer");
	assert_string_equal(request(2, chmod_6), "kernel answer; server set 6");
	assert_string_equal(request(2, stat_6), "");
	assert_string_equal(answer_with_attributes(104, 2), "kernel answer");
	assert_string_equal(request(2, MESSAGE(SYNC, .file = { 6 })), "server sync 6");
	assert_string_equal(new_server(2), "server read 5; server open 6; server set 6; server committed; server told");
}

static void test_attributes_are_early_only_for_a_new_file(void **state)
{
	get_delegation();
	assert_string_equal(request(2, chmod_6), "server change 6");
}

static void test_a_change_that_waits_ends_early_attributes(void **state)
{
	create_and_open();
	assert_string_equal(request(2, MESSAGE(TRUNCATE, .file = { 6 })), "server truncate 6");
	assert_string_equal(receive(MESSAGE(ANSWER, .id = 103, .number = 2)), "kernel answer");
	assert_string_equal(request(2, chmod_6), "server change 6");
}

static void test_a_new_file_with_the_number_of_an_old_one(void **state)
{
	assert_string_equal(request(3, MESSAGE(OPEN, .file = { 6 })), "server open 6");
	assert_string_equal(request(2, create), "server change 4");
	assert_string_equal(answer_with_attributes(102, 1), "server return 6; kernel answer 6");
	assert_string_equal(request(2, MESSAGE(OPEN, .file = { 6 })), "server open 6");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_overtaken_read, setup, teardown),
		cmocka_unit_test_setup_teardown(test_late_drop, setup, teardown),
		cmocka_unit_test_setup_teardown(test_read_while_dropping, setup, teardown),
		cmocka_unit_test_setup_teardown(test_own_copies_before_a_write, setup, teardown),
		cmocka_unit_test_setup_teardown(test_kept_writes, setup, teardown),
		cmocka_unit_test_setup_teardown(test_append_elsewhere, setup, teardown),
		cmocka_unit_test_setup_teardown(test_many_appends, setup, teardown),
		cmocka_unit_test_setup_teardown(test_memory, setup, teardown),
		cmocka_unit_test_setup_teardown(test_cancel, setup, teardown),
		cmocka_unit_test_setup_teardown(test_window, setup, teardown),
		cmocka_unit_test_setup_teardown(test_delegation_after_an_unmount, setup, teardown),
		cmocka_unit_test_setup_teardown(test_failed_early_write, setup, teardown),
		cmocka_unit_test_setup_teardown(test_new_file, setup, teardown),
		cmocka_unit_test_setup_teardown(test_attributes_are_early_only_for_a_new_file, setup, teardown),
		cmocka_unit_test_setup_teardown(test_a_change_that_waits_ends_early_attributes, setup, teardown),
		cmocka_unit_test_setup_teardown(test_a_new_file_with_the_number_of_an_old_one, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
