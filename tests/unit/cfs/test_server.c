/* The server, event by event.  The simulator (tests/sim-cfs) has all the rest. */
#include "output_text.h"

#include <errno.h>

#include "storage/cfs/server.h"

static struct server *server;
static struct cfs_output out;

static const char *receive(uint32_t node, struct cfs_message m)
{
	server_receive(server, node, &m, &out);
	return output_text(&out);
}

static const char *disk(uint64_t tag, struct cfs_message m)
{
	server_disk(server, tag, &m, &out);
	return output_text(&out);
}

static const char *members(nodeset nodes)
{
	server_members(server, nodes, &out);
	return output_text(&out);
}

#define MESSAGE(k, ...) ((struct cfs_message){ .kind = CFS_##k, __VA_ARGS__ })
#define FILE_5 .file = { 5 }

static int setup(void **state)
{
	(void)state;
	server = server_new(1, 0x3, answers_new());
	return 0;
}

static int setup_open(void **state)
{
	setup(state);
	(void)receive(1, MESSAGE(TOLD));
	assert_string_equal(receive(2, MESSAGE(TOLD)), "node1 ready; node2 ready");
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	server_free(server);
	return 0;
}

static void test_waits_for_all_members(void **state)
{
	(void)state;
	assert_string_equal(receive(1, MESSAGE(WRITE, FILE_5, .number = 9)), "");
	assert_string_equal(receive(1, MESSAGE(TOLD)), "");
	assert_int_equal(server_missing(server), 0x2);
	assert_string_equal(members(0x1), "disk write 5");              /* node 2 is gone: nobody waits for it */
	assert_int_equal(server_state(server), SERVER_SETTLE);
	assert_string_equal(disk(last_tag, MESSAGE(WRITE)), "node1 ready");
	assert_string_equal(members(0x3), "");
	assert_string_equal(receive(2, MESSAGE(TOLD)), "node2 ready");  /* a node that joins later */
}

/* The old server died before it answered: has the write happened? */
static void test_write_without_an_answer(void **state)
{
	uint64_t first, second;

	(void)state;
	(void)receive(1, MESSAGE(WRITE, FILE_5, .id = 1));
	(void)receive(2, MESSAGE(WRITE, FILE_5, .id = 2));
	(void)receive(1, MESSAGE(TOLD));
	assert_string_equal(receive(2, MESSAGE(TOLD)), "disk check 5; disk check 5");
	second = last_tag;
	first = second - 1;
	assert_string_equal(disk(first, MESSAGE(CHECK)), "node1 answer");               /* its data is there: not written again */
	assert_string_equal(disk(second, MESSAGE(CHECK, .error = -EAGAIN)), "node1 ready; node2 ready; disk write 5");
}

/* Node 2 knows that everything is on the disk, node 1 does not. */
static void test_old_write_is_not_repeated(void **state)
{
	(void)state;
	(void)receive(1, MESSAGE(WRITE, FILE_5, .number = 9));
	(void)receive(2, MESSAGE(COMMITTED, FILE_5, .number = 20));
	(void)receive(1, MESSAGE(TOLD));
	assert_string_equal(receive(2, MESSAGE(TOLD)), "node1 ready; node2 ready");
	assert_string_equal(receive(1, MESSAGE(READ, FILE_5)), "disk read 5");
	/* Node 1 must forget its write before it sees newer data.  Otherwise it would tell the write again when node 2 has died. */
	assert_string_equal(disk(last_tag, MESSAGE(READ)), "disk sync 5");
	assert_string_equal(disk(5, MESSAGE(SYNC)), "node1 committed 5; node1 answer");
}

static void test_no_old_copy_after_a_write(void **state)
{
	uint64_t drop;

	(void)state;
	assert_string_equal(receive(1, MESSAGE(READ, FILE_5, .keep = true)), "disk read 5");
	assert_string_equal(disk(last_tag, MESSAGE(READ)), "node1 answer");
	assert_string_equal(receive(2, MESSAGE(WRITE, FILE_5)), "node1 drop 5");
	drop = last_id;
	assert_string_equal(receive(2, MESSAGE(READ, FILE_5, .keep = true)), "");               /* waits until the write is done */
	assert_string_equal(receive(1, MESSAGE(READ, FILE_5, .keep = true)), "disk read 5");    /* the kernel of node 1 may need it to drop */
	assert_string_equal(disk(last_tag, MESSAGE(READ)), "node1 answer");
	assert_string_equal(receive(1, MESSAGE(ACK, .id = drop)), "disk write 5");
	assert_string_equal(disk(last_tag, MESSAGE(WRITE)), "disk read 5; node2 answer");
}

/* The data of a read may already contain a write whose result comes later. */
static void test_read_beside_a_write(void **state)
{
	uint64_t write, read;

	(void)state;
	assert_string_equal(receive(1, MESSAGE(WRITE, FILE_5)), "disk write 5");
	write = last_tag;
	assert_string_equal(receive(2, MESSAGE(READ, FILE_5)), "disk read 5");
	read = last_tag;
	assert_string_equal(disk(read, MESSAGE(READ)), "");
	assert_string_equal(disk(write, MESSAGE(WRITE)), "node1 answer; disk sync 5");
	assert_string_equal(disk(5, MESSAGE(SYNC)), "node1 committed 5");
	assert_string_equal(receive(1, MESSAGE(ACK, .id = last_id)), "node2 answer");
}

static void test_a_change_is_in_the_journal(void **state)
{
	(void)state;
	assert_string_equal(receive(1, MESSAGE(CHANGE, FILE_5)), "disk change 5");
	assert_string_equal(disk(last_tag, MESSAGE(CHANGE, FILE_5)), "disk log");
	assert_string_equal(receive(2, MESSAGE(CHANGE, FILE_5)), "disk change 5");
	assert_string_equal(disk(last_tag, MESSAGE(CHANGE, .error = -EEXIST)), "");     /* this also shows the first change */
	assert_string_equal(disk(0, MESSAGE(LOG)), "node1 answer 5; node2 answer -17");
}

/* Node 1 keeps the names, so no drop would take an old answer away after its change. */
static void test_a_look_waits_for_the_change_of_its_node(void **state)
{
	(void)state;
	assert_string_equal(receive(1, MESSAGE(CHANGE, FILE_5, .keep = true)), "disk change 5");
	assert_string_equal(receive(2, MESSAGE(CHANGE, FILE_5)), "node1 drop 5");
	assert_string_equal(receive(1, MESSAGE(LOOK, FILE_5, .keep = true)), "");
}

static void test_a_claim_gets_the_delegation(void **state)
{
	(void)state;
	(void)receive(2, MESSAGE(READ, FILE_5, .keep = true));
	(void)disk(last_tag, MESSAGE(READ));
	assert_string_equal(receive(1, MESSAGE(READ, FILE_5, .keep = true, .delegate = true)), "node2 drop 5");
	assert_string_equal(receive(2, MESSAGE(ACK, .id = last_id)), "disk read 5");
	(void)disk(last_tag, MESSAGE(READ));
	assert_string_equal(receive(2, MESSAGE(READ, FILE_5)), "node1 recall 5");
	assert_string_equal(receive(1, MESSAGE(WRITE, FILE_5)), "disk write 5");        /* a page passes the read that waits for it */
}

static void test_other_files_than_expected(void **state)
{
	(void)state;
	assert_string_equal(receive(1, MESSAGE(LOOK, .file = { 6 }, .keep = true)), "disk look 6");
	(void)disk(last_tag, MESSAGE(LOOK));
	assert_string_equal(receive(2, MESSAGE(CHANGE, FILE_5)), "disk change 5");
	assert_string_equal(disk(last_tag, MESSAGE(CHANGE, .error = -EAGAIN, .file = { 5, 6 })), "node1 drop 6");
	assert_string_equal(receive(1, MESSAGE(ACK, .id = last_id)), "disk change 5");
}

static void test_unlinked_open_file(void **state)
{
	(void)state;
	assert_string_equal(receive(1, MESSAGE(OPEN, .file = { 7 })), "disk open 7");
	assert_string_equal(disk(last_tag, MESSAGE(OPEN)), "node1 answer");
	assert_string_equal(receive(2, MESSAGE(CHANGE, .file = { 5, 7 })), "disk change 5");
	assert_string_equal(disk(last_tag, MESSAGE(CHANGE, .orphan = 7)), "disk log");
	assert_string_equal(receive(1, MESSAGE(CLOSE, .file = { 7 })), "disk purge 7");
}

static void test_locks_of_a_dead_node(void **state)
{
	struct cfs_lock lock = { .owner = 1, .end = 9, .type = CFS_EXCLUSIVE, .wait = true };

	(void)state;
	assert_string_equal(receive(1, MESSAGE(LOCK, FILE_5, .lock = lock)), "node1 answer");
	assert_string_equal(receive(2, MESSAGE(LOCK, FILE_5, .lock = lock)), "");
	assert_string_equal(members(0x2), "node2 answer");
}

static void test_drain(void **state)
{
	(void)state;
	(void)receive(1, MESSAGE(WRITE, FILE_5));
	server_drain(server, &out);
	assert_string_equal(output_text(&out), "");
	assert_string_equal(receive(2, MESSAGE(WRITE, FILE_5)), "");            /* for the next server */
	assert_string_equal(disk(1, MESSAGE(WRITE)), "node1 answer; disk sync");
	assert_string_equal(disk(0, MESSAGE(SYNC)), "node1 committed; node2 committed");
	(void)receive(1, MESSAGE(ACK, .id = last_id - 1));
	assert_false(server_is_drained(server));
	(void)receive(2, MESSAGE(ACK, .id = last_id));
	assert_true(server_is_drained(server));
}

/* The thread that syncs a file has it open, so the unmount would fail. */
static void test_drain_waits_for_the_sync_of_a_file(void **state)
{
	(void)state;
	(void)receive(1, MESSAGE(WRITE, FILE_5, .sync_follows = true));
	assert_string_equal(disk(last_tag, MESSAGE(WRITE)), "disk sync 5; node1 answer");
	server_drain(server, &out);
	assert_string_equal(output_text(&out), "disk sync");
	assert_string_equal(disk(0, MESSAGE(SYNC)), "node1 committed; node2 committed");
	(void)receive(1, MESSAGE(ACK, .id = last_id - 1));
	(void)receive(2, MESSAGE(ACK, .id = last_id));
	assert_false(server_is_drained(server));
	(void)disk(5, MESSAGE(SYNC));
	assert_true(server_is_drained(server));
}

/* The holder ends fsync itself, so no other node may have unsynced data in the file. */
static void test_delegation_needs_a_commit(void **state)
{
	(void)receive(2, MESSAGE(WRITE, FILE_5));
	assert_string_equal(disk(last_tag, MESSAGE(WRITE)), "node2 answer");
	(void)receive(1, MESSAGE(WRITE, FILE_5, .delegate = true));
	assert_string_equal(disk(last_tag, MESSAGE(WRITE, .delegate = true)), "disk sync 5; node1 answer");
	assert_string_equal(receive(2, MESSAGE(READ, FILE_5)), "disk read 5");          /* there is nothing to recall */
}

static void test_reclaimed_delegation(void **state)
{
	(void)receive(1, MESSAGE(RECLAIM, FILE_5));
	(void)receive(2, MESSAGE(TRUNCATE, FILE_5));
	(void)receive(1, MESSAGE(TOLD));
	assert_string_equal(receive(2, MESSAGE(TOLD)), "node1 recall 5; node1 ready; node2 ready");
	assert_string_equal(receive(1, MESSAGE(WRITE, FILE_5, .early = true)), "disk write 5");
	assert_string_equal(disk(last_tag, MESSAGE(WRITE)), "node1 answer");
	assert_string_equal(receive(1, MESSAGE(RETURN, FILE_5)), "disk sync 5");        /* the truncate begins only now */
}

static void test_repeated_write_fails(void **state)
{
	(void)receive(1, MESSAGE(WRITE, FILE_5, .number = 9));
	(void)receive(1, MESSAGE(TOLD));
	(void)members(0x1);
	assert_string_equal(disk(last_tag, MESSAGE(WRITE, .error = -EIO)), "node1 failed -5; node1 ready");
}

static bool is_lookup_of_5_unsure(uint64_t tag)
{
	assert_string_equal(disk(tag, MESSAGE(LOOK, FILE_5)), "node2 answer 5");
	return last_message.is_unsure;
}

static uint64_t begin_lookup(void)
{
	assert_string_equal(receive(2, MESSAGE(LOOK, .file = { 4 })), "disk look 4");
	return last_tag;
}

static void test_a_lookup_beside_early_attributes(void **state)
{
	uint64_t slow;

	(void)receive(1, MESSAGE(CHANGE, .file = { 4 }, .delegate = true));
	assert_string_equal(disk(last_tag, MESSAGE(CHANGE, FILE_5, .delegate = true)), "disk log");
	assert_string_equal(disk(0, MESSAGE(LOG)), "node1 answer 5");
	assert_true(last_message.delegate);
	assert_true(is_lookup_of_5_unsure(begin_lookup()));             /* they may be on their way */
	slow = begin_lookup();
	assert_string_equal(receive(1, MESSAGE(SET, FILE_5, .early = true)), "disk set 5");
	assert_string_equal(disk(last_tag, MESSAGE(SET)), "node1 answer");
	assert_string_equal(receive(1, MESSAGE(RETURN, FILE_5)), "");
	assert_true(is_lookup_of_5_unsure(begin_lookup()));             /* they may be lost */
	assert_string_equal(receive(1, MESSAGE(SYNC, FILE_5)), "disk sync 5");
	assert_string_equal(disk(5, MESSAGE(SYNC)), "node1 committed 5; node1 answer");
	(void)receive(1, MESSAGE(ACK, .id = 1));
	assert_true(is_lookup_of_5_unsure(slow));                       /* it may have read the old ones */
	assert_false(is_lookup_of_5_unsure(begin_lookup()));
}

static void test_no_delegation_beside_a_copy_of_an_old_file(void **state)
{
	(void)receive(2, MESSAGE(LOOK, FILE_5, .keep = true));
	(void)disk(last_tag, MESSAGE(LOOK, .error = -ESTALE));
	(void)receive(1, MESSAGE(CHANGE, .file = { 4 }, .delegate = true));
	(void)disk(last_tag, MESSAGE(CHANGE, FILE_5, .delegate = true));
	assert_string_equal(disk(0, MESSAGE(LOG)), "node1 answer 5");
	assert_false(last_message.delegate);
}

/* The look waits for the rename, that for the unlink, that for the delegation, and that for the page. */
static void test_a_page_passes_a_look_that_waits(void **state)
{
	(void)receive(1, MESSAGE(READ, FILE_5, .keep = true, .delegate = true));
	assert_string_equal(disk(last_tag, MESSAGE(READ)), "node1 answer");
	assert_string_equal(receive(2, MESSAGE(CHANGE, .file = { 4, 5 })), "node1 recall 5");
	assert_string_equal(receive(1, MESSAGE(CHANGE, .file = { 4, 5 }, .keep = true)), "");
	assert_string_equal(receive(1, MESSAGE(LOOK, FILE_5, .keep = true)), "");
	assert_string_equal(receive(1, MESSAGE(WRITE, FILE_5)), "disk write 5");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_waits_for_all_members, setup, teardown),
		cmocka_unit_test_setup_teardown(test_write_without_an_answer, setup, teardown),
		cmocka_unit_test_setup_teardown(test_old_write_is_not_repeated, setup, teardown),
		cmocka_unit_test_setup_teardown(test_no_old_copy_after_a_write, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_read_beside_a_write, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_a_change_is_in_the_journal, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_a_look_waits_for_the_change_of_its_node, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_a_claim_gets_the_delegation, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_other_files_than_expected, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_unlinked_open_file, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_locks_of_a_dead_node, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_drain, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_drain_waits_for_the_sync_of_a_file, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_repeated_write_fails, setup, teardown),
		cmocka_unit_test_setup_teardown(test_delegation_needs_a_commit, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_reclaimed_delegation, setup, teardown),
		cmocka_unit_test_setup_teardown(test_a_page_passes_a_look_that_waits, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_a_lookup_beside_early_attributes, setup_open, teardown),
		cmocka_unit_test_setup_teardown(test_no_delegation_beside_a_copy_of_an_old_file, setup_open, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
