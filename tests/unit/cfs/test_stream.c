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

/* A model of a link with its lanes (link.c): each lane keeps its order, but has its own speed. */
enum { LANES = 3, MESSAGES = 60 };

struct wires {
	struct stream from, to;
	uint64_t queue[LANES][MESSAGES];
	size_t first[LANES], end[LANES];
	uint64_t delivered;
};

static void put(struct wires *w, size_t lane, uint64_t number) { w->queue[lane][w->end[lane]++] = number; }

/* stop: the receiver closes the link while it handles this message. */
static void arrive(struct wires *w, size_t lane, bool stop)
{
	uint64_t number = w->queue[lane][w->first[lane]++];
	struct cfs_message m = { .id = number, .bytes = cfs_bytes_new("x", 1) }, early;
	int r = stream_receive(&w->to, number);

	if (r < 0)
		stream_keep_early(&w->to, number, &m);
	if (r > 0)
		assert_int_equal(m.id, ++w->delivered);
	while (r > 0 && !stop && stream_take_early(&w->to, &early)) {
		assert_int_equal(early.id, ++w->delivered);
		cfs_message_unref(&early);
	}
	cfs_message_unref(&m);
}

static void connect_again(struct wires *w)
{
	memset(w->first, 0, sizeof w->first);
	memset(w->end, 0, sizeof w->end);
	stream_confirm(&w->from, w->to.received);
	for (const struct stream_message *m = w->from.first; m; m = m->next)
		put(w, 0, m->number);
}

static void test_lanes_overtake_each_other_and_break(void **state)
{
	(void)state;
	for (unsigned seed = 0; seed < 2000; seed++) {
		struct wires w = { 0 };
		unsigned random = seed;

		while (w.from.sent < MESSAGES) {
			size_t lane = (size_t)rand_r(&random) % LANES;
			int dice = rand_r(&random) % 40;

			if (dice % 2)
				put(&w, lane, stream_send(&w.from, &(struct cfs_message){ 0 })->number);
			else if (w.first[lane] < w.end[lane])
				arrive(&w, lane, dice == 0);
			if (dice == 0)
				connect_again(&w);
		}
		for (size_t lane = 0; lane < LANES; lane++)
			while (w.first[lane] < w.end[lane])
				arrive(&w, lane, false);
		assert_int_equal(w.delivered, MESSAGES);
		assert_null(w.to.early);
		stream_keep_early(&w.to, MESSAGES + 2, &(struct cfs_message){ 0 });     /* stream_done() must free it */
		stream_done(&w.from);
		stream_done(&w.to);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_lost_connection), cmocka_unit_test(test_lanes_overtake_each_other_and_break) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
