/* Who gives corosync a hint, and when.  The timers are the default ones: beat 20, token 70, consensus 90. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/buf.h"
#include "core/cmm/hint.h"

#define BEGIN_MS 10000u /* the times of a row count from here; the ring is a second older */
#define NEVER	 UINT32_MAX

static const struct row {
	const char *name;
	uint32_t self;
	nodeset silent; /* their last beat comes at 0 */
	const char *hints;
	nodeset not_in_view, never_heard;
	uint32_t gather_ms; /* corosync begins a gather by itself; 0: never */
	uint32_t ring_ms; /* a hint gives a ring with all nodes after this time; 0: one without the silent */
	uint32_t asleep_ms; /* this machine stands still until then, and the silent nodes a beat longer */
	bool failfastd_hangs;
} rows[] = {
	{ "all nodes beat", 1, 0, "" },
	{ "the lowest node gives the hint", 1, 4, "70" },
	{ "the lowest one that is left", 2, 1, "70" },
	{ "the next node stands in", 2, 4, "90" },
	{ "and the one after it", 4, 1, "150" },
	{ "a node that is cut off", 3, 11, "70" },
	{ "a node without beats takes no turn", 2, 4, "70", .never_heard = 1 },
	{ "and is no suspect", 2, 0, "", .never_heard = 1 },
	{ "another node was faster", 2, 4, "", .gather_ms = 70 },
	{ "a gather is stuck", 1, 4, "190", .gather_ms = 50, .ring_ms = NEVER },
	{ "a stand-in keeps its distance after a pause", 2, 4, "230", .gather_ms = 50, .ring_ms = NEVER },
	{ "a node that left, but whose corosync lives", 1, 4, "70", .not_in_view = 4, .ring_ms = 10 },
	{ "a member whose failfastd hangs", 1, 4, "70 200 330 460 590 720 850 980 1110", .ring_ms = 10 },
	{ "all machines were paused", 1, 14, "", .asleep_ms = 500 },
	{ "the failfastd of this node hangs", 1, 14, "", .failfastd_hangs = true },
};

struct run {
	const struct row *row;
	struct hint hint;
	struct hint_event event;
	uint64_t count, due_ms, ring_due_ms;
	struct buf hints;
};

static void beat(struct run *r)
{
	const struct row *row = r->row;
	uint64_t now = r->event.now_ms;
	bool are_back = row->asleep_ms && now >= BEGIN_MS + row->asleep_ms + 20;

	if (!row->failfastd_hangs || now <= BEGIN_MS)
		r->event.sent_ms = now;
	FOR_EACH_NODE(id, 15 & ~row->never_heard & ~(now > BEGIN_MS && !are_back ? row->silent : 0))
		r->event.heard_ms[id] = now;
}

static void follow_corosync(struct run *r)
{
	uint64_t now = r->event.now_ms;

	if (r->row->gather_ms && now == BEGIN_MS + r->row->gather_ms) {
		r->count++;
		r->ring_due_ms = r->row->ring_ms == NEVER ? 0 : now + 100;
	}
	if (now != r->ring_due_ms)
		return;
	r->count++;
	r->event.ring++;
	if (r->row->ring_ms == 0 || r->row->ring_ms == NEVER)
		r->event.ring_nodes &= ~r->row->silent;
	r->due_ms = now;
}

static void step(struct run *r)
{
	uint64_t now = r->event.now_ms;
	struct hint_order order = hint_step(&r->hint, &r->event);

	r->due_ms = order.due_ms;
	if (!order.look)
		return;
	hint_looked(&r->hint, now, r->event.timers, r->count);
	if (!order.suspects || order.count != r->count)
		return;
	assert_int_equal(order.suspects, r->row->silent);
	buf_printf(&r->hints, "%s%u", r->hints.len ? " " : "", (unsigned)(now - BEGIN_MS));
	r->count++;
	r->ring_due_ms = now + (r->row->ring_ms == 0 || r->row->ring_ms == NEVER ? 100 : r->row->ring_ms);
}

static void test_rows(void **state)
{
	struct cmm_timers timers;

	(void)state;
	assert_int_equal(cmm_timers_derive(TAKEOVER_TIME_DEFAULT_MS, false, &timers, NULL), 0);
	for (const struct row *row = rows; row < rows + ARRAY_SIZE(rows); row++) {
		struct run r = { .row = row, .count = 2 };

		r.event = (struct hint_event){
			.self = row->self, .timers = &timers, .ring = 1, .ring_nodes = 15
		};
		r.event.view = 15 & ~row->not_in_view;
		for (uint64_t now = BEGIN_MS - 1000; now < BEGIN_MS + 3000; now++) {
			r.event.now_ms = now;
			if (now > BEGIN_MS && now < BEGIN_MS + row->asleep_ms)
				continue;
			if (now % timers.beat_ms == 0)
				beat(&r);
			follow_corosync(&r);
			while (r.due_ms <= now)
				step(&r);
		}
		if (!streq(r.hints.s ?: "", row->hints))
			fail_msg("%s: hints at \"%s\", not \"%s\"", row->name, r.hints.s ?: "", row->hints);
		buf_done(&r.hints);
	}
}

static void test_a_corosync_that_does_not_answer_is_asked_again_later(void **state)
{
	struct cmm_timers timers;
	struct hint_event event = {
		.now_ms = 1000, .sent_ms = 1000, .self = 1, .timers = &timers, .ring = 1
	};
	struct hint hint = { 0 };

	(void)state;
	assert_int_equal(cmm_timers_derive(TAKEOVER_TIME_DEFAULT_MS, false, &timers, NULL), 0);
	assert_true(hint_step(&hint, &event).look);
	hint_looked(&hint, event.now_ms, &timers, 0);
	assert_int_equal(hint_step(&hint, &event).due_ms, 1220);
	event.now_ms = event.sent_ms = 1220;
	assert_true(hint_step(&hint, &event).look);
}

static void test_a_longer_consensus_lengthens_the_pause(void **state)
{
	struct cmm_timers timers;
	struct hint_event event = { .now_ms = 1000, .sent_ms = 1000, .self = 1, .timers = &timers };
	struct hint hint = { 0 };

	(void)state;
	event.ring = 1;
	event.ring_nodes = event.view = 3;
	event.heard_ms[2] = 900;
	assert_int_equal(cmm_timers_derive(TAKEOVER_TIME_DEFAULT_MS, false, &timers, NULL), 0);
	assert_true(hint_step(&hint, &event).look);
	hint_looked(&hint, event.now_ms, &timers, 2);
	assert_int_equal(cmm_timers_derive(700, false, &timers, NULL), 0);
	event.now_ms = event.sent_ms = 1200;
	assert_int_equal(hint_step(&hint, &event).due_ms, 1000 + timers.consensus_ms + timers.join_ms);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_rows),
		cmocka_unit_test(test_a_corosync_that_does_not_answer_is_asked_again_later),
		cmocka_unit_test(test_a_longer_consensus_lengthens_the_pause),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
