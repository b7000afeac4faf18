/* Which connections a drain waits for. */
#include <netinet/tcp.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/macros.h"
#include "network/drain/activity.h"

#define LIMIT_MS 3000
/* The times since the last data in each direction; the number of segments in each; the size of an answer. */
#define SPOKE(received, sent, segments, answer)                                                        \
	.is_accepted = true, .received_ago_ms = (received), .sent_ago_ms = (sent),                     \
	.segments_in = (segments), .segments_out = (segments), .bytes_in = UINT64_C(100) * (segments), \
	.bytes_out = (uint64_t)(answer) * (segments)

static const struct {
	const char *name;
	int64_t state;
	struct tcp_traffic traffic;
	enum activity want;
} cases[] = {
	{ "handshake", TCP_SYN_RECV, { 0 }, ACTIVITY_OPENING },
	{ "handshake of a scanner", TCP_SYN_RECV, { .retransmits = 1 }, ACTIVITY_IDLE },
	{ "in the backlog", TCP_ESTABLISHED, { 0 }, ACTIVITY_OPENING },
	{ "new and silent", TCP_ESTABLISHED, { SPOKE(10, 10, 0, 0) }, ACTIVITY_REQUEST },
	{ "has never spoken", TCP_ESTABLISHED, { SPOKE(2000, 2000, 0, 0) }, ACTIVITY_IDLE },
	{ "awaits its answer", TCP_ESTABLISHED, { SPOKE(2000, 2100, 1, 100) }, ACTIVITY_REQUEST },
	{ "the same, half closed", TCP_CLOSE_WAIT, { SPOKE(2000, 2100, 1, 100) }, ACTIVITY_REQUEST },
	{ "long poll", TCP_ESTABLISHED, { SPOKE(3000, 3100, 1, 100) }, ACTIVITY_IDLE },
	{ "pause of a download", TCP_ESTABLISHED, { SPOKE(1000, 1000, 1, 100) }, ACTIVITY_REQUEST },
	{ "idle keep-alive", TCP_ESTABLISHED, { SPOKE(1300, 1300, 1, 100) }, ACTIVITY_IDLE },
	{ "slow reader",
	  TCP_ESTABLISHED,
	  { SPOKE(2000, 2000, 1, 100), .unacknowledged_bytes = 9 },
	  ACTIVITY_REQUEST },
	{ "session between requests", TCP_ESTABLISHED, { SPOKE(5, 5, 50, 100) }, ACTIVITY_IDLE },
	{ "session in a request", TCP_ESTABLISHED, { SPOKE(5, 90, 50, 100) }, ACTIVITY_SESSION },
	{ "session in a streamed answer", TCP_ESTABLISHED, { SPOKE(900, 100, 50, 100) }, ACTIVITY_SESSION },
	{ "download with flow control", TCP_ESTABLISHED, { SPOKE(5, 5, 50, 32768) }, ACTIVITY_REQUEST },
	{ "closed with data", TCP_FIN_WAIT1, { .unacknowledged_bytes = 2 }, ACTIVITY_CLOSING },
	{ "closed", TCP_LAST_ACK, { .unacknowledged_bytes = 1 }, ACTIVITY_IDLE },
};

static void test_cases(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct tcp_socket socket = { .state = (uint8_t)cases[i].state,
						   .traffic = cases[i].traffic };

		if (activity_of(&socket, LIMIT_MS) != cases[i].want)
			fail_msg("%s: %d", cases[i].name, activity_of(&socket, LIMIT_MS));
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = { cmocka_unit_test(test_cases) };

	return cmocka_run_group_tests_name("activity", tests, NULL, NULL);
}
