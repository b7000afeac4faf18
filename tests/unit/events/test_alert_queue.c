/* Which node delivers an alert, and when. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/buf.h"
#include "observe/events/alert_queue.h"
#include "observe/events/status.h"

static const struct event *event_of(const char *kind, const char *severity)
{
	_cleanup_json_ json_t *json = ju_pack("{ss,ss}", "kind", kind, "severity", severity);

	return event_read(json);
}

/* Steps: +a event; ~a receipt; @N the time is N s; rN the rank is N; >a it is delivered; !a it is tried and fails; -N nothing is due before N s. */
static const struct { const char *name, *steps; } rows[] = {
	{ "the president delivers in order",       "+a +b >a >b -0" },
	{ "a receipt spares the others",           "r1 +a -15 ~a -0" },
	{ "a receipt before its event",            "r1 ~a +a -0 +a -15" },
	{ "an old receipt counts for nothing",     "r1 ~a @11 +a -26" },
	{ "a new president delivers what is left", "r1 +a +b +a ~a r0 >b >a -0" },
	{ "the others step in, one at a time",     "r2 +a @15 -30 @30 >a" },
	{ "a slow president is not overtaken",     "r1 +a +b +c @9 ~a @18 -24 ~b -33" },
	{ "but one that skips an event is",        "r1 +a +b @9 ~b @15 >a" },
	{ "a failure does not hold up the rest",   "+a +b !a >b -60 @60 >a -0" },
	{ "no retry after the receipt of another", "+a !a @15 ~a -0" },
	{ "a loss is reported until that works",   "+a !a @60 !a @120 !a !missed -180 @180 >missed -0" },
};

static void run_row(const char *name, const struct strlist *steps)
{
	struct alert_queue *q = alert_queue_new();
	uint64_t now_ms = 0, due_ms;
	unsigned rank = 0;

	for (size_t i = 0; i < steps->n; i++) {
		const char *step = steps->v[i];
		uint64_t number = strtoull(step + 1, NULL, 10);
		_cleanup_shape_ const struct event *event = event_of(step + 1, "info");
		const struct event *next;

		switch (*step) {
		case '+': alert_queue_add(q, event, now_ms); break;
		case '~': alert_queue_receipt(q, alert_key(event), now_ms); break;
		case '@': now_ms = number * 1000; break;
		case 'r': rank = (unsigned)number; break;
		default:
			next = alert_queue_next(q, rank, now_ms, &due_ms);
			if (*step == '-' ? next || due_ms != number * 1000 : !next || !streq(next->kind, step + 1))
				fail_msg("%s: step %zu (%s)", name, i + 1, step);
			assert_null(alert_queue_next(q, rank, now_ms, &due_ms));
			if (next)
				alert_queue_done(q, *step == '>', now_ms);
		}
	}
	alert_queue_free(q);
}

static void test_rows(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_(strlist_done) struct strlist steps = { 0 };

		strlist_split(&steps, rows[i].steps, " ");
		run_row(rows[i].name, &steps);
	}
}

static void test_a_full_queue_says_so_and_keeps_the_errors(void **state)
{
	_cleanup_shape_ const struct event *error = event_of("down", "error"), *info = event_of("step", "info");
	struct alert_queue *q = alert_queue_new();
	uint64_t due_ms;

	for (int i = 0; i < ALERT_QUEUE_MAX + 3; i++)
		alert_queue_add(q, i ? info : error, 0);
	assert_int_equal(ju_int(alert_queue_next(q, 0, 0, &due_ms)->json, "count", 0), 3);
	alert_queue_done(q, true, 0);
	assert_ptr_equal(alert_queue_next(q, 0, 0, &due_ms)->json, error->json);
	alert_queue_free(q);
}

static void test_ranks(void **state)
{
	_cleanup_json_ json_t *status = ju_pack("{ss,s[{ss,sb},{ss},{ss,sb},{ss,sb}]}", "president", "c", "nodes", "name", "a", "member", true,
						"name", "down", "name", "c", "member", true, "name", "d", "member", true);
	static const char *const by_rank[] = { "c", "a", "d" };

	for (unsigned rank = 0; rank < ARRAY_SIZE(by_rank); rank++) {
		ju_set_str(status, "self", by_rank[rank]);
		_cleanup_shape_ const struct status_reply *read = status_reply_read(status);

		assert_int_equal(alert_rank(read), rank);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_rows),
		cmocka_unit_test(test_a_full_queue_says_so_and_keeps_the_errors),
		cmocka_unit_test(test_ranks),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
