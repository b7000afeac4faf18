/* The README of the keeper shows its tables; a failure prints the text that it must have.  And the report. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/file.h"
#include "databases/core/states.h"

static const char *readme_path;

static void readme_shows_the_tables(void **state)
{
	static const char *const who[] = { [ACCESS_NOBODY] = "nobody",
					   [ACCESS_OWNER] = "its owner",
					   [ACCESS_READERS] = "readers",
					   [ACCESS_WRITERS] = "writers" };
	_cleanup_(buf_done) struct buf text = { 0 };
	_cleanup_free_ char *readme = NULL;
	size_t len;

	buf_puts(&text, "| state | who may connect | |\n|---|---|---|\n");
	for (const struct keeper_state_row *row = keeper_states; row < keeper_states + KEEPER_STATE_COUNT;
	     row++)
		buf_printf(&text, "| %s | %s | %s |\n", row->name, who[row->access], row->meaning);
	buf_puts(&text, "\n```mermaid\nstateDiagram-v2\n");
	for (const struct keeper_transition *t = keeper_transitions; t->when; t++)
		buf_printf(&text, "    %s --> %s: %s\n", keeper_states[t->from].name,
			   keeper_states[t->to].name, t->when);
	buf_puts(&text, "```\n");
	assert_int_equal(file_read(readme_path, 1 << 20, &readme, &len, NULL), 0);
	if (!strstr(readme, text.s)) {
		(void)fputs(text.s, stdout);
		fail();
	}
}

/* A running server can neither open nor close its port. */
static void only_a_start_changes_the_port(void **state)
{
	for (const struct keeper_transition *t = keeper_transitions; t->when; t++)
		if (keeper_states[t->from].access == ACCESS_OWNER ||
		    keeper_states[t->to].access == ACCESS_OWNER)
			assert_true(t->from == KEEPER_STOPPED || t->to == KEEPER_STOPPED);
}

static void report_keeps_each_released_value(void **state)
{
	static const char *const released[][2] = {
		{ "access", "0123456789abcdef" },
		{ "always_waits", "yes" },
		{ "archive", "off" },
		{ "at_risk", "rows" },
		{ "backup_at", "1790000000" },
		{ "backup_mark", "4f" },
		{ "backup_task", "restore" },
		{ "complete", "no" },
		{ "configured", "0" },
		{ "copied_percent", "0" },
		{ "copy", "none" },
		{ "elected_by", "db-primary" },
		{ "follower", "absent" },
		{ "lag_bytes", "0" },
		{ "lag_seconds", "0" },
		{ "left_behind", "slots" },
		{ "loss_bytes", "0" },
		{ "obstacle", "full" },
		{ "old_copy", "15" },
		{ "peer", "streaming" },
		{ "peer_lost_at", "1790000001" },
		{ "protected", "yes" },
		{ "ready", "unknown" },
		{ "restart", "needed" },
		{ "restart_keeps", "yes" },
		{ "role", "waiting" },
		{ "serves", "last" },
		{ "slot_bytes", "0" },
		{ "slot_copies", "unknown" },
		{ "slot_limit_bytes", "18446744073709551615" },
		{ "slots", "1" },
		{ "slots_unsafe", "0" },
		{ "starting", "yes" },
		{ "term", "0" },
		{ "timeline", "3" },
		{ "upgrade", "back" },
		{ "upgrade_end", "9" },
		{ "upgrade_step", "done" },
		{ "upstream", "node1" },
	};
	_cleanup_json_ json_t *values = json_object(), *written = NULL;
	struct instance_report report;

	for (size_t i = 0; i < ARRAY_SIZE(released); i++)
		ju_set_str(values, released[i][0], released[i][1]);
	report = report_read(values);
	written = report_write(&report);
	assert_true(json_equal(values, written));
	assert_true(report.role == INSTANCE_WAITING && report.archive == ARCHIVE_OFF &&
		    report.upgrade == UPGRADE_BACK && report.upgrade_step == UPGRADE_STEP_DONE);
}

static void report_leaves_out_what_it_does_not_know(void **state)
{
	_cleanup_json_ json_t *values = ju_pack("{ss,ss}", "role", "of_a_later_release", "colour", "red");
	const struct instance_report report = report_read(values);
	_cleanup_json_ json_t *written = report_write(&report);

	assert_int_equal(json_object_size(written), 0);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(readme_shows_the_tables),
		cmocka_unit_test(only_a_start_changes_the_port),
		cmocka_unit_test(report_keeps_each_released_value),
		cmocka_unit_test(report_leaves_out_what_it_does_not_know),
	};

	readme_path = argv[argc - 1];
	return cmocka_run_group_tests(tests, NULL, NULL);
}
