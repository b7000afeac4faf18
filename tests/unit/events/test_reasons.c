/* Reasons: their sentences, the manual, and what is read from a journal without codes.
 * Argument: docs/api/README.md. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/file.h"
#include "core/migration/journal.h"
#include "observe/events/problems.h"
#include "observe/events/status.h"

static const char *manual_path;

static void test_the_manual_has_each_row(void **state)
{
	_cleanup_free_ char *manual = NULL;
	size_t len;

	(void)state;
	assert_int_equal(file_read(manual_path, 1 << 20, &manual, &len, NULL), 0);
	for (enum reason_kind kind = 1; kind < REASON_COUNT; kind++) {
		const struct reason_row *row = &reason_rows[kind];
		_cleanup_free_ char *line = xasprintf(
			"| `%s` | %s", row->code, streq(row->sentence, "{hindrances}") ? "" : row->sentence);

		assert_int_equal(reason_kind(row->code), kind);
		free(reason_sentence(kind, FIELDS(0))); /* it names only fields that exist */
		if (row->step)
			json_decref(reason_wait(kind, FIELDS(0)));
		if (!strstr(manual, line))
			fail_msg("%s lacks %s", manual_path, line);
	}
}

static void test_sentences(void **state)
{
	_cleanup_free_ char *silent = reason_sentence(REASON_GAVE_OVER, FIELDS(.resource = "r", .node = "n"));
	_cleanup_free_ char *said = reason_sentence(
		REASON_GAVE_OVER, FIELDS(.resource = "r", .node = "n", .detail = "{node} %s"));
	_cleanup_free_ char *numbers =
		reason_sentence(REASON_FAILED_STARTS, FIELDS(.count = 2, .seconds = 0));

	(void)state;
	assert_string_equal(silent, "resource r gave over from n");
	assert_string_equal(said, "resource r gave over from n: {node} %s");
	assert_string_equal(numbers, "2 failed starts within Pingpong_interval (0 s)");
}

static void test_the_words_of_an_application_are_no_reason(void **state)
{
	_cleanup_json_ json_t *reason = reason_new(
		REASON_START_FAILED, FIELDS(.resource = "r", .node = "n", .detail = "ab; stays offline: cd",
					    .offline = "given_up"));
	_cleanup_json_ json_t *json = ju_pack("{s[{ss,sb}],s[{ss,sb,sO,s[{ss,ss}]}]}", "nodes", "name", "n",
					      "member", true, "groups", "name", "g", "managed", true,
					      "reason", reason, "nodes", "node", "n", "state", "OFFLINE");
	_cleanup_shape_ const struct status_reply *status = status_reply_read(json);
	_cleanup_json_ json_t *problems = problems_find(status, NULL);

	(void)state;
	assert_string_equal(ju_str(json_array_get(problems, 0), "output", ""), "ab; stays offline: cd");
}

static void test_sentences_of_a_journal_without_codes(void **state)
{
	static const struct {
		const char *why, *code, *node, *detail, *offline, *hindrances;
	} rows[] = {
		{ "switched by root@n1", "", "", "", "", "" },
		{ "n2 died (lease); n1 is the most preferred node that can run the group", "node_died", "n2",
		  "", "", "" },
		{ "resource r gave over from n1:web: no answer", "gave_over", "n1:web", "no answer", "", "" },
		{ "resource r failed to start on n1; stays offline: not on n1: x; remove the cause, then y",
		  "start_failed", "n1", "", "given_up", "not on n1: x" },
		{ "; stays offline: Desired_primaries is 0", "", "", "", "not_desired",
		  "Desired_primaries is 0" },
		{ "resource ", "", "", "", "", "" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_json_ json_t *json = reason_or_old(NULL, rows[i].why);
		_cleanup_shape_ const struct reason *reason = reason_read(json);

		assert_string_equal(reason->code, rows[i].code);
		assert_string_equal(reason->node, rows[i].node);
		assert_string_equal(reason->detail, rows[i].detail);
		assert_string_equal(reason->offline, rows[i].offline);
		assert_string_equal(reason->hindrances, rows[i].hindrances);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_the_manual_has_each_row),
					    cmocka_unit_test(test_sentences),
					    cmocka_unit_test(test_the_words_of_an_application_are_no_reason),
					    cmocka_unit_test(test_sentences_of_a_journal_without_codes) };

	manual_path = argc > 1 ? argv[1] : "docs/api/README.md";
	return cmocka_run_group_tests(tests, NULL, NULL);
}
