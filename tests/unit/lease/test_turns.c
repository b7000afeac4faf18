/* Two nodes with the real lease, whose links take turns, and fail. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "core/lease/turns.h"

#define BEAT_MS 20u

struct pair {
	struct lease lease[3];
	struct turns turns[3];
	unsigned links, broken[3]; /* broken: for the datagrams of that node */
	uint64_t now_ms, phase_ms;
	unsigned datagrams, lost, in_a_row[3], most_in_a_row;
};

static void begin(struct pair *p, unsigned links, uint64_t phase_ms)
{
	const struct lease_members members = { .epoch = 1, .members = 3, .incarnation = { 0, 1, 1 } };

	*p = (struct pair){ .links = links, .now_ms = 1000, .phase_ms = phase_ms };
	for (uint32_t id = 1; id <= 2; id++) {
		const struct lease_setting setting = {
			.incarnation = 1, .nodes = 3, .self = id, .beat_ms = BEAT_MS, .lease_ms = 177
		};

		lease_init(&p->lease[id], 0);
		lease_set(&p->lease[id], 0, &setting);
		lease_stop_others(&p->lease[id], &members);
	}
}

static void send_beat(struct pair *p, uint32_t from, uint64_t now_ns)
{
	uint32_t to = 3 - from;
	struct lease_beat beat;
	unsigned links;

	lease_begin_beat(&p->lease[from], now_ns);
	beat = lease_beat_to(&p->lease[from], to);
	links = turns_links(&p->turns[from], &p->lease[from], to, p->links);
	assert_int_equal(links & ~p->links, 0);
	p->datagrams += (unsigned)__builtin_popcount(links);
	links &= ~p->broken[from];
	p->lost += !links;
	p->in_a_row[from] = links ? 0 : p->in_a_row[from] + 1;
	p->most_in_a_row = MAX(p->most_in_a_row, p->in_a_row[from]);
	for (unsigned link = 0; link < TURNS_LINKS_MAX; link++)
		if (links >> link & 1) {
			turns_heard(&p->turns[to], now_ns, link, &beat);
			(void)lease_receive(&p->lease[to], now_ns, &beat);
		}
}

static void run(struct pair *p, unsigned beats)
{
	p->datagrams = p->lost = 0;
	for (unsigned i = 0; i < beats; i++, p->now_ms += BEAT_MS) {
		send_beat(p, 1, p->now_ms * NS_PER_MS);
		send_beat(p, 2, (p->now_ms + p->phase_ms) * NS_PER_MS);
	}
}

static void test_healthy_links_take_turns(void **state)
{
	static const unsigned sets[] = { 1, 3, 5, 7, 0xff };
	static struct pair p;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(sets); i++) {
		begin(&p, sets[i], 7);
		run(&p, 2 * TURNS_DOUBT_BEATS);
		run(&p, 100);
		assert_int_equal(p.datagrams, 200);
	}
}

/* The nodes beat at the same moment, and now one is first, now the other. */
static void test_beats_that_cross_are_no_loss(void **state)
{
	static struct pair p;

	(void)state;
	begin(&p, 3, 0);
	run(&p, 2 * TURNS_DOUBT_BEATS);
	p.datagrams = 0;
	for (uint32_t i = 0; i < 100; i++, p.now_ms += BEAT_MS) {
		send_beat(&p, 1 + i / 3 % 2, p.now_ms * NS_PER_MS);
		send_beat(&p, 2 - i / 3 % 2, p.now_ms * NS_PER_MS);
	}
	assert_int_equal(p.datagrams, 200);
}

/* Each link, at each turn, in both directions or in one. */
static void test_a_failed_link_never_costs_two_beats_in_a_row(void **state)
{
	static struct pair p;

	(void)state;
	for (unsigned links = 3; links <= 7; links += 4)
		for (unsigned link = 1; link <= links; link <<= 1)
			for (unsigned turn = 0; turn < 6; turn++)
				for (unsigned senders = 1; senders <= 3; senders++) {
					begin(&p, links, 3 + 3 * turn);
					run(&p, 2 * TURNS_DOUBT_BEATS + turn);
					p.broken[1] = senders & 1 ? link : 0;
					p.broken[2] = senders & 2 ? link : 0;
					run(&p, TURNS_DOUBT_BEATS);
					assert_in_range(p.lost, 1, senders == 3 ? 2 : 4);
					run(&p, 1000);
					assert_in_range(p.lost, 0, senders == 3 ? 0 : 60);
					assert_int_equal(p.most_in_a_row, 1);
				}
}

static void test_the_last_link_carries_all_beats(void **state)
{
	static struct pair p;

	(void)state;
	for (unsigned turn = 0; turn < 3; turn++) {
		begin(&p, 7, 7);
		run(&p, 2 * TURNS_DOUBT_BEATS + turn);
		p.broken[1] = p.broken[2] = 5;
		run(&p, 1000);
		assert_in_range(p.most_in_a_row, 1, 2);
	}
}

static void test_a_repaired_link_gets_its_turns_again(void **state)
{
	static struct pair p;

	(void)state;
	begin(&p, 3, 7);
	p.broken[1] = p.broken[2] = 1;
	run(&p, 200);
	assert_int_equal(p.datagrams, 800);
	p.broken[1] = p.broken[2] = 0;
	run(&p, TURNS_DOUBT_BEATS + 1);
	run(&p, 100);
	assert_int_equal(p.datagrams, 200);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_healthy_links_take_turns),
		cmocka_unit_test(test_beats_that_cross_are_no_loss),
		cmocka_unit_test(test_a_failed_link_never_costs_two_beats_in_a_row),
		cmocka_unit_test(test_the_last_link_carries_all_beats),
		cmocka_unit_test(test_a_repaired_link_gets_its_turns_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
