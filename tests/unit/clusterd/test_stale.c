/* When the state of a node is current, which requests it then refuses, and what its readers make of that. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/clusterd/api/stale.h"
#include "observe/events/changes.h"
#include "observe/events/status.h"

static void test_reasons_and_refusals(void **state)
{
	static const struct {
		const char *name;
		struct stale_facts facts;
		enum reason_kind shown, change, removal;
	} rows[] = {
		{ "a member", { .ready = true, .quorate = true } },
		{ "a failover", { .ready = true, .quorate = true, .unagreed_ms = 100 } },
		{ "a minority, at first", { .ready = true, .unagreed_ms = 1 }, .removal = REASON_NO_QUORUM },
		{ "a minority with a lease",
		  { .ready = true, .unagreed_ms = STALE_RING_MS },
		  REASON_NO_QUORUM,
		  .removal = REASON_NO_QUORUM },
		{ "no epoch",
		  { .ready = true, .quorate = true, .unagreed_ms = STALE_RING_MS },
		  REASON_NO_RING,
		  .removal = REASON_NO_RING },
		{ "no ring",
		  { .ready = true, .quorate = true, .ring_fails = true },
		  REASON_NO_RING,
		  .removal = REASON_NO_RING },
		{ "parked",
		  { .ready = true, .quorate = true, .parked = true },
		  REASON_PARKED,
		  REASON_PARKED,
		  REASON_PARKED },
		{ "joining", { .waiting_for = "waiting" }, REASON_OUTSIDE },
		{ "left", { 0 }, REASON_HAS_LEFT },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct stale_facts *facts = &rows[i].facts;

		if (stale_reason(facts) != rows[i].shown ||
		    stale_refusal(facts, "group_switch") != rows[i].change ||
		    stale_refusal(facts, "node_confirm_off") != rows[i].removal ||
		    stale_refusal(facts, "control") || stale_refusal(facts, "status"))
			fail_msg("%s", rows[i].name);
	}
}

static void test_a_request_waits_out_a_hiccup(void **state)
{
	struct stale_facts facts = { .ready = true, .parked = true, .parked_ms = STALE_HICCUP_MS - 1 };

	(void)state;
	assert_true(stale_is_hiccup(&facts, "group_switch"));
	facts.parked_ms++;
	assert_false(stale_is_hiccup(&facts, "group_switch"));
}

/* Returns "KIND:TO " of each event; caller frees. */
static char *show(struct changes *changes, const char *other, bool parked)
{
	_cleanup_json_ json_t *head = ju_pack(
		"{ss,sb,s[{ss,ss}],so*}", "self", "a", "ready", true, "nodes", "name", "b", "state", other,
		"stale", stale_describe(&(struct stale_facts){ .ready = true, .parked = parked }));
	_cleanup_json_ json_t *events = changes_of_head(changes, head);
	struct buf text = { 0 };

	FOR_EACH_READ(event, event, events)
		buf_printf(&text, "%s:%s ", event->kind, event->to);
	return buf_take(&text);
}

static void test_a_parked_node_blames_nobody_and_catches_up(void **state)
{
	struct changes *changes = changes_new();
	_cleanup_free_ char *first = show(changes, "UP", false);
	_cleanup_free_ char *parked = show(changes, "DOWN", true);
	_cleanup_free_ char *still = show(changes, "DOWN", true);
	_cleanup_free_ char *back = show(changes, "DOWN", false);

	(void)state;
	assert_string_equal(first, "");
	assert_string_equal(parked, "contact:parked ");
	assert_string_equal(still, "");
	assert_string_equal(back, "contact:current node:DOWN ");
	changes_free(changes);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_reasons_and_refusals),
					    cmocka_unit_test(test_a_request_waits_out_a_hiccup),
					    cmocka_unit_test(
						    test_a_parked_node_blames_nobody_and_catches_up) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
