/* The feed, and the replica that a client builds from it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "observe/events/feed.h"
#include "observe/events/replica.h"
#include "observe/events/status.h"

static void add_events(struct feed *feed, unsigned count)
{
	_cleanup_json_ json_t *event = json_object();

	while (count--)
		feed_add_event(feed, event);
}

static void set_head(struct feed *feed, bool ready)
{
	_cleanup_json_ json_t *head = ju_pack("{sb,ss,so*}", "ready", ready, "waiting_for", ready ? "" : "waiting for quorum", "stale",
					      ready ? NULL : ju_pack("{ss,ss}", "code", "outside", "what", "waiting for quorum"));

	feed_set_head(feed, head, false);
}

static void set_group(struct feed *feed, const char *name)
{
	_cleanup_json_ json_t *reply = ju_pack("{ss,s{ss}}", "name", name, "group", "name", name);

	feed_set_group(feed, name, reply);
}

/* Its log holds 8 replies. */
static struct feed *small_feed(void)
{
	struct feed *feed = feed_new("s", 2048);

	set_head(feed, true);
	set_group(feed, "web");
	return feed;
}

/* want: a word for each reply that the reader gets now.  replica may be NULL. */
static void expect(struct feed_reader *reader, struct replica *replica, const char *want)
{
	_cleanup_(buf_done) struct buf text = { 0 }, got = { 0 };

	for (; feed_next(reader, &text); text.len = 0) {
		_cleanup_json_ json_t *reply = json_loads(text.s, 0, NULL);

		if (replica) {
			_cleanup_shape_ const struct watch_reply *read = watch_reply_read(reply);

			replica_apply(replica, read, 1000);
		}
		if (ju_obj(reply, "event"))
			buf_printf(&got, " %d", (int)ju_int(ju_obj(reply, "event"), "n", 0));
		else
			buf_printf(&got, " %s", ju_str(reply, "begin", ju_str(reply, "name", json_object_iter_key(json_object_iter(reply)))));
	}
	assert_string_equal(got.len ? got.s + 1 : "", want);
}

static void test_state_first_then_changes_and_anew_when_too_slow(void **state)
{
	struct feed *feed = small_feed();
	struct feed_reader *reader = feed_read(feed, NULL, 0);

	set_group(feed, "db");
	add_events(feed, 2);
	feed_remove_group(feed, "web");
	expect(reader, NULL, "state head web complete db 1 2 removed");
	expect(reader, NULL, "");
	for (int i = 0; i < 100; i++)
		set_head(feed, true);
	add_events(feed, 8);
	expect(reader, NULL, "3 4 5 6 7 8 9 10 head");
	add_events(feed, 9);
	expect(reader, NULL, "anew head db complete");
	add_events(feed, 1);
	expect(reader, NULL, "20");
	feed_reader_free(reader);
	feed_free(feed);
}

static void test_resume(void **state)
{
	static const struct { unsigned events; const char *stream; int64_t after; const char *want; } rows[] = {
		{ 2,  "s",     0,  "resume web 1 2 head" },
		{ 2,  "s",     2,  "resume head" },
		{ 20, "s",     18, "resume 19 20 head" },
		{ 20, "s",     11, "anew head web complete" },
		{ 20, "s",     0,  "anew head web complete" },
		{ 2,  "s",     3,  "anew head web complete" },
		{ 2,  "s",     -1, "anew head web complete" },
		{ 2,  "other", 1,  "anew head web complete" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct feed *feed = small_feed();
		struct feed_reader *reader;

		add_events(feed, rows[i].events);
		reader = feed_read(feed, rows[i].stream, rows[i].after);
		expect(reader, NULL, rows[i].want);
		feed_reader_free(reader);
		feed_free(feed);
	}
}

static void expect_web(struct replica *replica, const char *why_not_live)
{
	_cleanup_shape_ const struct mirror_state *read = replica_state(replica);
	const json_t *state = read->json;

	assert_string_equal(ju_str(state, "why_not_live", "?"), why_not_live);
	assert_int_equal(ju_bool(state, "live", false), !*why_not_live);
	assert_int_equal(json_array_size(ju_arr(state, "problems")), *why_not_live != 0);
	assert_int_equal(ju_int(state, "since", 0), 1000);
	assert_non_null(FIND(read->status.groups, name, "web"));
}

static void test_replica_keeps_what_it_knew_as_a_member(void **state)
{
	struct feed *feed = small_feed();
	struct feed_reader *reader = feed_read(feed, NULL, 0);
	struct replica *replica = replica_new();

	expect(reader, replica, "state head web complete");
	expect_web(replica, "");
	replica_invalidate(replica, "gone");
	expect_web(replica, "gone");
	set_head(feed, false);
	feed_remove_group(feed, "web");
	add_events(feed, 9);
	expect(reader, replica, "anew head complete");
	expect_web(replica, "waiting for quorum");
	replica_free(replica);
	feed_reader_free(reader);
	feed_free(feed);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_state_first_then_changes_and_anew_when_too_slow),
		cmocka_unit_test(test_resume),
		cmocka_unit_test(test_replica_keeps_what_it_knew_as_a_member),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
