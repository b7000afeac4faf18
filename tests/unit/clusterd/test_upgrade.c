/* The level of the cluster, the migration, refreshed types, and the stop that would cost the quorum. */
#include "engine_world.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "base/file.h"
#include "core/ops/heartbeat.h"
#include "core/rgm/model.h"
#include "node/clusterd/jobs/shipped_types.h"

#define TYPE		     "RESOURCE_TYPE = app; VENDOR_ID = T; RT_BASEDIR = /opt/t; FAILOVER = TRUE; API_VERSION = 2;"
#define METHODS		     "START = start; STOP = stop;"
#define MONITOR		     "MONITOR_START = on; MONITOR_STOP = off;"
#define PROPERTY(attributes) "{ PROPERTY = Size; EXTENSION; INT; DESCRIPTION = \"x\"; " attributes " }"

static void expect_text(const char *text, const char *part)
{
	if (*part ? !strstr(text, part) : *text != '\0')
		fail_msg("\"%s\" instead of \"%s\"", text, part);
}

static const char *commit_level(void)
{
	return ask(ju_pack("{ss}", "op", "level_commit"));
}

static const char *refresh(const char *rtr)
{
	return ask(ju_pack("{ss,ss}", "op", "type_refresh", "rtr", rtr));
}

static void third_joins(void)
{
	boot(3);
	view(ALL);
	run_for(2000);
	assert_true(engine_is_ready(w.engine[3]));
}

static void test_the_commit_needs_all_nodes(void **state)
{
	uint64_t last;

	(void)state;
	expect_text(commit_level(), "node n3 is not a member now");
	assert_int_equal(cmm_level(engine_cmm(w.engine[2])), CMM_LEVEL_MIN);
	third_joins();
	expect_text(commit_level(), "");
	FOR_EACH_UP(id)
		assert_int_equal(cmm_level(engine_cmm(w.engine[id])), CMM_LEVEL);
	last = ccr_last_commit(engine_ccr(w.engine[1]));
	expect_text(commit_level(), "");
	assert_int_equal(ccr_last_commit(engine_ccr(w.engine[1])), last);
}

static void expect_migrated(uint32_t id)
{
	const struct ccr *ccr = engine_ccr(w.engine[id]);
	const json_t *table = ccr_table(ccr, "infrastructure"), *history = ccr_history(ccr);
	const json_t *level = ju_arr(ju_obj(json_array_get(history, 0), "set"), "cluster.properties.level");

	assert_true(engine_is_ready(w.engine[id]));
	assert_int_equal(cmm_level(engine_cmm(w.engine[id])), CMM_LEVEL);
	assert_string_equal(infra_cluster(table, CLUSTER_RESTRICT_OUTPUT), "enabled");
	assert_true(cmm_parks(engine_cmm(w.engine[id])));
	assert_int_equal(json_array_size(history), 1);
	assert_string_equal(json_string_value(json_array_get(level, 1)), "6");
	assert_true(engine_digest(w.engine[id]) == engine_digest(w.engine[1]));
}

static void test_the_commit_migrates(void **state)
{
	third_joins();
	assert_false(cmm_parks(engine_cmm(w.engine[1])));
	expect_text(commit_level(), "");
	run_for(2000);
	FOR_EACH_UP(id)
		expect_migrated(id);
}

static void test_the_commit_waits_for_an_operation(void **state)
{
	third_joins();
	expect_text(ask(ju_pack("{ss,ss,ss,ss,si}", "op", "operation_begin", "rs", "service:web", "kind",
				"set", "work", "{}", "base", 0)),
		    "");
	expect_text(commit_level(), "cluster operation wait web");
	assert_int_equal(cmm_level(engine_cmm(w.engine[1])), CMM_LEVEL_MIN);
}

static void boot_on_old_tables(void)
{
	FOR_EACH_UP(id)
		power_off(id);
	w.stored_level = 3;
	w.runs = 0;
	boot(1);
	view(node_bit(1));
	run_for(60000);
}

static void test_a_quorum_migrates_old_tables(void **state)
{
	boot_on_old_tables();
	assert_int_equal(ccr_last_commit(engine_ccr(w.engine[1])), 1);
	assert_int_equal(w.runs, 0);
	boot(2);
	view(node_bit(1) | node_bit(2));
	run_for(60000);
	expect_migrated(2);
	assert_int_not_equal(w.runs, 0);
	third_joins();
	FOR_EACH_UP(id)
		expect_migrated(id);
}

static void test_a_type_is_refreshed(void **state)
{
	unsigned runs;

	(void)state;
	third_joins();
	expect_text(refresh(TYPE METHODS PROPERTY("TUNABLE = AT_CREATION;")), "has no default");
	runs = w.runs;
	expect_text(refresh(TYPE METHODS MONITOR PROPERTY("DEFAULT = 4; TUNABLE = ANYTIME;")), "");
	assert_int_equal(w.runs, runs + 1); /* the monitor; the resource is not restarted */
	expect_text(ask(ju_pack("{ss,ss,s{ss}}", "op", "resource_change", "rs", "a", "ext", "Size", "5")),
		    "");
	expect_text(refresh(TYPE METHODS), "would lose its method Monitor_start");
	expect_text(refresh(TYPE METHODS MONITOR), "would lose its property Size");
	FOR_EACH_UP(id)
		assert_true(engine_digest(w.engine[id]) == engine_digest(w.engine[1]));
}

#define SHIPPED "RESOURCE_TYPE = shipped; VENDOR_ID = T; RT_BASEDIR = /opt/t;" METHODS

static void test_shipped_types_are_refreshed_after_the_commit(void **state)
{
	static struct shipped_types *volatile types; /* lasts as long as the process, as in clusterd */
	char directory[] = "/tmp/rtreg-XXXXXX";
	_cleanup_free_ char *path = NULL;

	assert_non_null(mkdtemp(directory));
	path = xasprintf("%s/T.shipped", directory);
	assert_int_equal(file_write(path, SHIPPED MONITOR, strlen(SHIPPED MONITOR), 0600, true, NULL), 0);
	types = shipped_types_new(directory);
	assert_true(unlink(path) == 0 && rmdir(directory) == 0);
	for (uint32_t level = CMM_LEVEL - 1; level <= CMM_LEVEL; level++) {
		_cleanup_json_ json_t *asked = NULL;

		world_done(state);
		world_of_three(state);
		w.level_max = level;
		third_joins();
		expect_text(commit_level(), "");
		assert_int_equal(cmm_level(engine_cmm(w.engine[1])), level);
		expect_text(ask(ju_pack("{ss,ss,ss}", "op", "type_add", "rtr", SHIPPED, "path", path)), "");
		asked = shipped_types_request(types, w.engine[1]);
		assert_string_equal(ju_str(asked, "op", ""), level == CMM_LEVEL ? "type_refresh" : "");
	}
}

static void test_takeover_time_neither_ends_nor_begins_the_parking(void **state)
{
	static const struct {
		const char *takeover, *heartbeat, *new_takeover, *new_heartbeat;
	} rows[] = {
		{ "220", "10000", "8000", "10000" }, { "220", "10000", "9000", "18000" },
		{ "220", "3000", "1500", "10000" },  { "5000", "5000", "400", "400" },
		{ "340", "", "5000", "" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_json_ json_t *before = json_object(), *after = NULL;

		infra_set_cluster(before, CLUSTER_TAKEOVER_MS, rows[i].takeover);
		infra_set_cluster(before, CLUSTER_HEARTBEAT_MS, rows[i].heartbeat);
		after = json_deep_copy(before);
		infra_set_cluster(after, CLUSTER_TAKEOVER_MS, rows[i].new_takeover);
		heartbeat_follow_takeover(before, after);
		assert_string_equal(infra_cluster(after, CLUSTER_HEARTBEAT_MS), rows[i].new_heartbeat);
	}
}

static void leave(uint32_t id, const char *node)
{
	request(id, ju_pack("{ss,ss,si}", "op", "node_leave", "node", node, "seconds", 30));
	run_for(1000);
}

static void test_a_stop_waits_for_the_absent_node(void **state)
{
	(void)state;
	leave(2, "n2");
	run_for(20000);
	assert_null(w.answer);
	third_joins();
	expect_text(ju_str(w.answer, "text", "no answer"), "");
}

static void test_the_wait_of_a_stop_ends(void **state)
{
	(void)state;
	leave(2, "n2");
	run_for(28000);
	assert_null(w.answer);
	run_for(2000);
	assert_int_equal(ju_int(w.answer, "code", -1), 0);
	expect_text(ju_str(w.answer, "text", ""), "lose the quorum");
}

/* Node 2 is reset while its stop waits.  When the wait ends, nobody wants it to leave any more. */
static void test_a_stop_ends_with_its_node(void **state)
{
	(void)state;
	leave(2, "n2");
	power_off(2);
	boot(2);
	view(N12);
	run_for(40000);
	assert_true(engine_is_ready(w.engine[2]));
	assert_int_equal(rgm_draining_nodes(engine_rgm(w.engine[1])), 0);
}

static void test_two_stops_at_once(void **state)
{
	(void)state;
	third_joins();
	leave(3, "n3");
	assert_non_null(w.answer);
	leave(2, "n2");
	assert_null(w.answer);
	leave(1, "n1"); /* all are being stopped, so nothing is left to save */
	assert_non_null(w.answer);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_the_commit_migrates, world_of_three, world_done),
		cmocka_unit_test_setup_teardown(test_the_commit_waits_for_an_operation, world_of_three,
						world_done),
		cmocka_unit_test_setup_teardown(test_a_quorum_migrates_old_tables, world_of_three,
						world_done),
		cmocka_unit_test_setup_teardown(test_the_commit_needs_all_nodes, world_of_three, world_done),
		cmocka_unit_test_setup_teardown(test_a_type_is_refreshed, world_of_three, world_done),
		cmocka_unit_test_setup_teardown(test_shipped_types_are_refreshed_after_the_commit,
						world_of_three, world_done),
		cmocka_unit_test(test_takeover_time_neither_ends_nor_begins_the_parking),
		cmocka_unit_test_setup_teardown(test_a_stop_waits_for_the_absent_node, world_of_three,
						world_done),
		cmocka_unit_test_setup_teardown(test_the_wait_of_a_stop_ends, world_of_three, world_done),
		cmocka_unit_test_setup_teardown(test_a_stop_ends_with_its_node, world_of_three, world_done),
		cmocka_unit_test_setup_teardown(test_two_stops_at_once, world_of_three, world_done),

	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
