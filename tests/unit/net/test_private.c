/* The numbers of the private addresses: all different, for all pairs of 64 nodes, and inside the network. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "network/net/private.h"

enum { NETWORK = 0xac100000 };

static void take(uint8_t used[65536], uint32_t host)
{
	assert_int_equal(host & 0xffff0000, NETWORK);
	assert_false(used[host & 0xffff]);
	used[host & 0xffff] = 1;
}

static void test_numbers(void **state)
{
	static uint8_t used[65536];

	(void)state;
	for (uint32_t a = 1; a <= 64; a++) {
		take(used, private_host(NETWORK, a));
		for (uint32_t b = 1; b <= 64; b++)
			if (a != b)
				take(used, private_pair(NETWORK, a, b));
	}
	assert_int_equal(private_host(NETWORK, 2), NETWORK + (193 << 8) + 2);
	assert_int_equal(private_pair(NETWORK, 1, 2) & ~3u, private_pair(NETWORK, 2, 1) & ~3u);         /* one /30 network */
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_numbers) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
