/* Streams: each message arrives once and in order, whatever the connections lose. */
#include "output_text.h"

#include <errno.h>

#include "storage/cfs/stream.h"

static void test_lost_connection(void **state)
{
	struct stream a = { 0 }, b = { 0 };

	(void)state;
	for (uint64_t id = 1; id <= 5; id++)
		assert_int_equal(stream_send(&a, &(struct cfs_message){ .id = id })->number, id);
	assert_int_equal(stream_receive(&b, 1), 1);
	assert_int_equal(stream_receive(&b, 2), 1);
	assert_int_equal(stream_receive(&b, 4), -EBADMSG);
	stream_confirm(&a, 1);                  /* the confirmation of 2 was lost, too */
	assert_int_equal(a.first->message.id, 2);
	for (const struct stream_message *m = a.first; m; m = m->next)
		assert_int_equal(stream_receive(&b, m->number), m->number > 2);
	stream_confirm(&a, b.received);
	assert_null(a.first);
	assert_int_equal(stream_send(&a, &(struct cfs_message){ 0 })->number, 6);
	stream_done(&a);
	assert_int_equal(a.sent, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_lost_connection) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
