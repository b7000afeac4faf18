/* The reports of the nodes: their datagram, their way over other nodes, and their end. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "core/mesh/hearing.h"

#define MS	1000000ull
#define BEAT_MS 35

static struct lease_key key_of(uint8_t byte)
{
	const uint8_t secret[LEASE_KEY_BYTES] = { byte };
	struct lease_key key;

	lease_key_set(&key, secret);
	return key;
}

/* The two nodes have different clocks. */
static void pass_on(const struct hearing *from, uint64_t sent_ns, struct hearing *to, uint64_t read_ns)
{
	struct lease_key key = key_of(1);
	uint8_t data[HEARING_BYTES_MAX];
	size_t bytes = hearing_encode(from, &key, sent_ns, hearing_fresh(from, sent_ns, BEAT_MS), data);

	assert_true(hearing_receive(to, &key, read_ns, data, bytes));
}

static struct hearing_report report_of(uint32_t id)
{
	return (struct hearing_report){ ~node_bit(id),	      id & 1, id & 2, (uint16_t)(id * 1000),
					(uint16_t)(id * 999), id & 4 };
}

static void the_reports_of_64_nodes_arrive(void **state)
{
	struct hearing from = { 0 }, to = { 0 };

	FOR_EACH_NODE(id, UINT64_MAX) {
		struct hearing_report report = report_of(id);

		hearing_set_own(&from, 5000 * MS, id, &report);
	}
	pass_on(&from, 5100 * MS, &to, 1 * MS);
	assert_int_equal(hearing_fresh(&to, 1 * MS, BEAT_MS), UINT64_MAX);
	FOR_EACH_NODE(id, UINT64_MAX) {
		assert_int_equal(to.report[id].hears, report_of(id).hears);
		assert_int_equal(to.report[id].has_lease, report_of(id).has_lease);
		assert_int_equal(to.report[id].has_vote, report_of(id).has_vote);
		assert_int_equal(to.report[id].watchdog_s, report_of(id).watchdog_s);
		assert_int_equal(to.report[id].beat, report_of(id).beat);
		assert_int_equal(to.report[id].misses_beats, report_of(id).misses_beats);
	}
}

static void an_older_report_does_not_replace_a_newer_one(void **state)
{
	struct hearing author = { 0 }, relay = { 0 }, reader = { 0 };

	hearing_set_own(&author, 0, 1, &(struct hearing_report){ .hears = 2 });
	pass_on(&author, 0, &relay, 7000 * MS);
	pass_on(&relay, 7050 * MS, &reader, 50 * MS);
	assert_int_equal(reader.report[1].hears, 2);
	hearing_set_own(&author, 105 * MS, 1, &(struct hearing_report){ .hears = 6 });
	pass_on(&author, 105 * MS, &reader, 105 * MS);
	pass_on(&relay, 7110 * MS, &reader, 110 * MS);
	assert_int_equal(reader.report[1].hears, 6);
}

static void a_report_expires_although_others_repeat_it(void **state)
{
	struct hearing a = { 0 }, b = { 0 };

	hearing_set_own(&a, 0, 1, &(struct hearing_report){ 0 });
	for (uint64_t now = 0; now < 2000 * MS; now += 50 * MS) {
		pass_on(&a, now, &b, now + 1 * MS);
		pass_on(&b, now + 1 * MS, &a, now + 2 * MS);
		assert_int_equal(hearing_fresh(&b, now, BEAT_MS), now <= 600 * MS ? node_bit(1) : 0);
	}
}

static void other_datagrams_are_dropped(void **state)
{
	struct lease_key key = key_of(1), other_key = key_of(2);
	uint8_t data[LEASE_LONG_BYTES] = { 0 };
	struct hearing from = { 0 }, to = { 0 };
	size_t bytes = hearing_encode(&from, &key, 0, 7, data);

	assert_false(hearing_receive(&to, &other_key, 0, data, bytes));
	for (size_t length = 0; length <= sizeof data; length++)
		assert_true(length == bytes || !hearing_receive(&to, &key, 0, data, length));
	for (size_t bit = 0; bit < 8 * bytes; bit++) {
		data[bit / 8] ^= (uint8_t)(1 << bit % 8);
		assert_false(hearing_receive(&to, &key, 0, data, bytes));
		data[bit / 8] ^= (uint8_t)(1 << bit % 8);
	}
	lease_encode(&key, &(struct lease_beat){ .from = 1, .to = 2 }, data);
	assert_false(hearing_receive(&to, &key, 0, data, LEASE_DATAGRAM_BYTES));
	assert_int_equal(to.present, 0);
}

static void reports_are_never_read_as_a_beat(void **state)
{
	struct lease_key key = key_of(1);
	uint8_t data[HEARING_BYTES_MAX];
	struct hearing from = { 0 };
	struct lease_beat beat;

	for (nodeset nodes = UINT64_MAX; nodes; nodes >>= 1)
		assert_false(lease_decode(&key, data, hearing_encode(&from, &key, 0, nodes, data), &beat));
}

static void the_period_is_a_whole_number_of_beats(void **state)
{
	static const uint32_t table[][2] = {
		{ 0, 100 }, { 35, 105 }, { 50, 100 }, { 99, 198 }, { 7492, 7492 }
	};

	for (size_t i = 0; i < ARRAY_SIZE(table); i++)
		assert_int_equal(hearing_period_ms(table[i][0]), table[i][1]);
}

static void a_report_after_the_last_beat_is_a_sign_of_life(void **state)
{
	static const struct {
		uint32_t report, beat;
		bool is_ahead;
	} table[] = {
		{ 100, 100, false },  { 100, 118, false }, { 102, 100, false }, { 103, 100, true },
		{ 40000, 100, true }, { 1, 65535, false }, { 2, 65535, true },	{ 65535, 65540, false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(table); i++)
		assert_int_equal(
			hearing_is_ahead(&(struct hearing_report){ .beat = (uint16_t)table[i].report },
					 table[i].beat),
			table[i].is_ahead);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_reports_of_64_nodes_arrive),
		cmocka_unit_test(an_older_report_does_not_replace_a_newer_one),
		cmocka_unit_test(a_report_expires_although_others_repeat_it),
		cmocka_unit_test(other_datagrams_are_dropped),
		cmocka_unit_test(reports_are_never_read_as_a_beat),
		cmocka_unit_test(a_report_after_the_last_beat_is_a_sign_of_life),
		cmocka_unit_test(the_period_is_a_whole_number_of_beats),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
