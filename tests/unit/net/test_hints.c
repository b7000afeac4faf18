/* The rules of src/network/wake/README.md, as node 1 follows them, and the datagrams. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "network/wake/datagram.h"
#include "network/wake/hints.h"

enum { NETWORK = 1, CONTAINER };

static struct {
	struct hints *hints;
	uint32_t network;
	bool scalable;
	unsigned woken, last, told[HINT_WOKEN + 1];
} t;

static uint32_t network_of(const struct connection *connection)
{
	return t.network;
}
static bool is_scalable(const struct connection *connection)
{
	return t.scalable;
}
static void tell(const struct hint *hint)
{
	t.told[hint->kind]++;
}
static void wake(const struct connection *connection, bool briefly)
{
	t.last = connection->client[3];
	t.woken++;
}

static int begin(void **state)
{
	memset(&t, 0, sizeof t);
	t.hints = hints_new(&(struct hints_config){ 1, 42, network_of, is_scalable, tell, wake });
	return 0;
}

static int end(void **state)
{
	hints_free(t.hints);
	return 0;
}

static void say(uint32_t node, enum hint_kind kind, uint32_t client)
{
	hints_take(t.hints, node, &(struct hint){ { .client[3] = client }, kind, node == 1 ? NETWORK : 0 },
		   0);
}

static unsigned woken_with_address(void)
{
	t.network = NETWORK;
	t.woken = 0;
	hints_look_again(t.hints);
	hints_wake(t.hints, 0, SIZE_MAX);
	return t.woken;
}

static void test_short_connections_cost_no_message(void **state)
{
	t.network = NETWORK;
	for (uint32_t client = 0; client < 2 * HINTS_MAX; client++) {
		say(1, HINT_OPEN, client);
		say(1, HINT_CLOSED, client);
	}
	say(1, HINT_OPEN, 7);
	hints_tell_new(t.hints);
	assert_int_equal(t.told[HINT_OPEN], 1);
	assert_int_equal(t.told[HINT_CLOSED], 0);
	say(1, HINT_CLOSED, 7);
	assert_int_equal(t.told[HINT_CLOSED], 1);
	assert_int_equal(hints_count(t.hints), 0);
}

static void test_rounds_and_pace(void **state)
{
	static const uint64_t rounds_ms[] = { 0, 600, 2000, 6000, 20000 };

	for (uint32_t client = 0; client < 250; client++)
		say(2, HINT_OPEN, client);
	assert_true(hints_wake_due_ms(t.hints) == HINTS_NEVER);
	t.network = NETWORK;
	hints_look_again(t.hints);
	for (size_t round = 0; round < ARRAY_SIZE(rounds_ms); round++) {
		assert_int_equal(hints_wake_due_ms(t.hints), rounds_ms[round]);
		assert_int_equal(t.told[HINT_WOKEN], 0);
		say(2, HINT_OPEN, 0); /* the old owner still has the socket */
		t.woken = 0;
		for (unsigned step = 1; step <= 3; step++) {
			hints_wake(t.hints, rounds_ms[round], 100);
			assert_int_equal(t.woken, MIN(100 * step, 250u));
		}
	}
	assert_int_equal(t.told[HINT_WOKEN], 250);
	assert_int_equal(hints_count(t.hints), 0);
}

static void test_the_orphans_of_an_earlier_failure_come_last(void **state)
{
	for (uint32_t client = 0; client < 250; client++)
		say(client == 249 ? 3 : 2, HINT_OPEN, client);
	hints_nodes_died(t.hints, node_bit(2), 0);
	hints_nodes_died(t.hints, node_bit(3), 5000);
	t.network = NETWORK;
	hints_wake(t.hints, 5000, 1);
	assert_int_equal(t.last, 249);
	hints_wake(t.hints, 5000, SIZE_MAX);
	assert_int_equal(t.woken, 250);
	assert_int_equal(hints_wake_due_ms(t.hints), 5600);
}

static void test_living_connections_are_left_alone(void **state)
{
	t.network = NETWORK;
	t.scalable = true;
	say(1, HINT_OPEN, 1);
	say(2, HINT_OPEN, 2);
	say(3, HINT_OPEN, 3);
	say(3, HINT_ORPHAN, 2); /* an earlier connection from the same port */
	say(3, HINT_CLOSED, 2);
	say(3, HINT_OPEN, 1);
	say(3, HINT_WOKEN, 1);
	assert_int_equal(woken_with_address(), 0);
	assert_int_equal(hints_count(t.hints), 3);
	hints_nodes_died(t.hints, node_bit(3), 0);
	assert_int_equal(woken_with_address(), 1);
}

static void test_an_end_without_the_address_makes_an_orphan(void **state)
{
	size_t position = 0;

	say(1, HINT_OPEN, 1);
	say(1, HINT_ORPHAN, 1);
	say(1, HINT_ORPHAN, 2); /* not of the cluster */
	assert_int_equal(t.told[HINT_ORPHAN], 1);
	assert_false(hints_tell_list(t.hints, &position, true, 10));
	assert_int_equal(t.told[HINT_ORPHAN], 2);
	assert_int_equal(woken_with_address(), 1);
}

static void test_an_address_moves_between_containers(void **state)
{
	hints_take(t.hints, 1, &(struct hint){ { .client[3] = 1 }, HINT_OPEN, CONTAINER }, 0);
	say(1, HINT_OPEN, 2);
	assert_int_equal(woken_with_address(), 1);
}

static void test_what_is_forgotten(void **state)
{
	say(2, HINT_OPEN, 1);
	say(2, HINT_ORPHAN, 3);
	for (int list = 0; list < 4; list++) {
		assert_int_equal(hints_count(t.hints), list ? 3 : 2);
		hints_list_begins(t.hints, 2, 0);
		say(2, HINT_OPEN, 2);
	}
	assert_int_equal(hints_count(t.hints), 2);
	hints_list_begins(t.hints, 2, 25ULL * 3600 * 1000);
	assert_int_equal(hints_count(t.hints), 1);
}

static void test_the_table_is_bounded(void **state)
{
	for (uint32_t client = 0; client < HINTS_MAX + 10; client++)
		say(1, HINT_OPEN, client);
	assert_int_equal(hints_count(t.hints), HINTS_MAX);
	say(1, HINT_CLOSED, 0);
	say(2, HINT_OPEN, HINTS_MAX + 1);
	assert_int_equal(woken_with_address(), 1);
}

static void test_only_a_genuine_datagram_is_read(void **state)
{
	struct datagram in = { 3, true, true, 1ULL << 40, 5, DATAGRAM_HINTS }, out;
	struct hmac_sha256_ctx key, other;
	uint8_t bytes[DATAGRAM_MAX];

	for (uint16_t i = 0; i < DATAGRAM_HINTS; i++)
		in.hints[i] = (struct hint){ { .server[3] = 9, .client_port = i }, HINT_ORPHAN };
	hmac_sha256_set_key(&key, 3, (const uint8_t *)"key");
	hmac_sha256_set_key(&other, 3, (const uint8_t *)"kez");
	assert_int_equal(datagram_write(&in, &key, bytes), DATAGRAM_MAX);
	assert_true(datagram_read(bytes, sizeof bytes, &key, &out));
	assert_true(out.node == 3 && out.begins_list && out.with_orphans &&
		    out.incarnation == in.incarnation && out.wants_list == 5);
	assert_memory_equal(out.hints, in.hints, sizeof in.hints);
	assert_false(datagram_read(bytes, sizeof bytes, &other, &out));
	for (size_t i = 0; i < sizeof bytes; i++) {
		assert_false(datagram_read(bytes, i, &key, &out));
		bytes[i] ^= 1;
		assert_false(datagram_read(bytes, sizeof bytes, &key, &out));
		bytes[i] ^= 1;
	}
}

#define TEST(fn) cmocka_unit_test_setup_teardown(fn, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_short_connections_cost_no_message),
		TEST(test_rounds_and_pace),
		TEST(test_the_orphans_of_an_earlier_failure_come_last),
		TEST(test_living_connections_are_left_alone),
		TEST(test_an_end_without_the_address_makes_an_orphan),
		TEST(test_an_address_moves_between_containers),
		TEST(test_what_is_forgotten),
		TEST(test_the_table_is_bounded),
		TEST(test_only_a_genuine_datagram_is_read),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
