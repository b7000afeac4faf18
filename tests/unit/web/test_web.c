/* The parts of the manager that depend on time or on large numbers: limits, sessions, tickets, slow readers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/json.h"
#include "observe/web/host.h"
#include "observe/web/http/sse.h"
#include "observe/web/http/state_text.h"
#include "observe/web/rate.h"
#include "observe/web/root/sessions.h"

static void test_hosts(void **state)
{
	static const struct { const char *text, *host; } rows[] = {
		{ "Node1:3000", "node1" }, { "a.example", "a.example" }, { "[::1]:1", "::1" },
		{ "" }, { ":1" }, { "a:" }, { "a:0" }, { "a:65536" }, { "[" }, { "[::1" }, { "[a]" }, { "[::1]x" }, { "a b" }, { "a@b" }, { ".com" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_free_ char *host = host_parse(rows[i].text);

		if (!streq(host ?: "(refused)", rows[i].host ?: "(refused)"))
			fail_msg("\"%s\" gives %s", rows[i].text, host ?: "(refused)");
	}
}

static void test_rate(void **state)
{
	_cleanup_(rate_done) struct rate rate = { .burst = 2, .interval_ms = 100 };

	rate_count(&rate, "a", 1, 1000);
	assert_int_equal(rate_wait_ms(&rate, "a", 1000), 0);
	rate_count(&rate, "a", 1, 1000);
	assert_int_equal(rate_wait_ms(&rate, "a", 1030), 70);
	assert_int_equal(rate_wait_ms(&rate, "b", 1030), 0);
	rate_count(&rate, "a", -1, 1030);
	assert_int_equal(rate_wait_ms(&rate, "a", 1030), 0);
	for (int i = 0; i < 2 * RATE_KEYS_MAX; i++) {
		_cleanup_free_ char *key = xasprintf("%d", i);

		rate_count(&rate, key, 1, 2000);
	}
	assert_int_equal(json_object_size(rate.keys), RATE_KEYS_MAX);
}

static void count_end(void *ctx, const struct session *session) { ++*(int *)ctx; }

static void test_sessions(void **state)
{
	int ended = 0;
	struct sessions sessions = { .on_end = count_end, .ctx = &ended };
	struct token anna = session_begin(&sessions, "anna", ROLE_ADMIN, 100)->cookie;

	for (int i = 0; i < SESSIONS_MAX; i++)          /* one user cannot push another one out */
		session_begin(&sessions, "rita", ROLE_READ, 200 + i);
	assert_int_equal(ended, SESSIONS_MAX - SESSIONS_USER_MAX);
	assert_non_null(session_find(&sessions, anna.text, 99));
	assert_null(session_find(&sessions, anna.text, 100));
	assert_null(session_find(&sessions, "", 0));
	ended = 0;
	sessions_expire(&sessions, 100);
	assert_int_equal(ended, 1);
}

static void test_tickets(void **state)
{
	static const struct pmf_key ours = { "a", 32 }, other = { "b", 32 };
	static const struct { const char *name; const struct pmf_key *key; int64_t started, now, ends; bool valid; } rows[] = {
		{ "last second",        &ours,  0,    1000 + TICKET_S, 9000, true },
		{ "late clock",         &ours,  0,    990,             9000, true },
		{ "expired",            &ours,  0,    1001 + TICKET_S, 9000 },
		{ "login has ended",    &ours,  0,    1010,            1010 },
		{ "webd was restarted", &ours,  1001, 1002,            9000 },
		{ "another cluster",    &other, 0,    1000,            9000 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct sessions sessions = { .started = rows[i].started };
		_cleanup_free_ char *ticket = ticket_make(rows[i].key, &(struct session) { .user = "anna", .ends = rows[i].ends }, 1000);
		_cleanup_shape_ const struct web_ticket *content = ticket_redeem(&sessions, &ours, ticket, rows[i].now);

		sessions_expire(&sessions, rows[i].now);
		if ((content ? content->ends : 0) != (rows[i].valid ? rows[i].ends : 0) || ticket_redeem(&sessions, &ours, ticket, rows[i].now))
			fail_msg("%s", rows[i].name);
		json_decref(sessions.used);
	}
}

static void expect_text(const struct sse *sse, struct sse_reader *reader, const char *expected)
{
	char text[256] = "";

	sse_read(sse, reader, text, strlen(expected));
	assert_string_equal(text, expected);
}

static void test_slow_reader(void **state)
{
	_cleanup_json_ json_t *old = ju_pack("[i]", 1), *new = ju_pack("[i]", 2);
	_cleanup_(sse_done) struct sse sse = { .epoch = 7 };
	_cleanup_(sse_reader_done) struct sse_reader reader;

	sse_set_state(&sse, "[1]");
	sse_reader_init(&reader, &sse, NULL);
	expect_text(&sse, &reader, "retry: 1000\nid: 7-0\n\nevent: state\nda");
	sse_set_state(&sse, "[2]");
	for (int i = 0; i < SSE_CHANGES; i++)
		sse_add_change(&sse, i ? new : old);
	expect_text(&sse, &reader, "ta: [1]\n\nevent: change\nid: 7-1\ndata: [1]\n\n");
	sse_add_change(&sse, new);
	sse_add_change(&sse, new);
	expect_text(&sse, &reader, "event: reset\nid: 7-1026\ndata: {}\n\nevent: state\ndata: [2]\n\n");
	assert_int_equal(sse_read(&sse, &reader, &(char) { 0 }, 1), 0);
}

/* Each round frees a group, so a new one may get its address. */
static void test_state_text(void **state)
{
	_cleanup_json_ json_t *stays = ju_pack("{ss}", "name", "b\"\u00fc"), *known = NULL;

	for (int i = 0; i < 20; i++) {
		_cleanup_json_ json_t *json = i == 10 ? ju_pack("{s{},sb}", "status", "live", false)
			: ju_pack("{si,s{s[{si}O],s[]},s{sO,s{si}}}", "n", i, "status", "groups", "moved", i, stays, "nodes",
				  "explain", "z\"", stays, "a", "round", i);
		_cleanup_free_ char *text = state_text(json, &known), *wanted = ju_dump(json);

		assert_string_equal(text, wanted);
		assert_true(json_object_size(known) <= 3);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_hosts), cmocka_unit_test(test_rate), cmocka_unit_test(test_sessions), cmocka_unit_test(test_tickets),
		cmocka_unit_test(test_slow_reader), cmocka_unit_test(test_state_text),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
