/* The level of the cluster, refreshed types, the stop that would cost the quorum, and tables of version 1. */
#include "core/rgm/compatibility.h"
#include "engine_world.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "base/file.h"
#include "core/dev/disktable.h"
#include "core/ops/heartbeat.h"
#include "core/rgm/model.h"
#include "node/clusterd/disk/migration.h"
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
	assert_int_equal(cmm_level(engine_cmm(w.engine[2])), 1);
	third_joins();
	expect_text(commit_level(), "");
	FOR_EACH_UP(id)
		assert_int_equal(cmm_level(engine_cmm(w.engine[id])), CMM_LEVEL);
	last = ccr_last_commit(engine_ccr(w.engine[1]));
	expect_text(commit_level(), "");
	assert_int_equal(ccr_last_commit(engine_ccr(w.engine[1])), last);
}

static const char *set_compatibility(const char *release)
{
	return ask(ju_pack("{ss,s{ss}}", "op", "cluster_set", "props", "compatibility", release));
}

static const char *set_group_compatibility(const char *group, const char *release)
{
	return ask(
		ju_pack("{ss,ss,s{ss}}", "op", "group_change", "rg", group, "props", COMPATIBILITY, release));
}

static void expect_as_0_3(bool old, bool young)
{
	FOR_EACH_UP(id) {
		assert_int_equal(rgm_is_as_0_3(engine_rgm(w.engine[id]), "old"), old);
		assert_int_equal(rgm_is_as_0_3(engine_rgm(w.engine[id]), "young"), young);
	}
}

static void test_a_group_keeps_the_behaviour_of_its_release(void **state)
{
	third_joins();
	expect_text(ask(ju_pack("{ss,ss}", "op", "group_add", "rg", "old")), "");
	expect_text(set_compatibility("0.4.0"), "needs level 5");
	expect_text(set_group_compatibility("old", "0.4.0"), "needs level 5");
	expect_as_0_3(true, false);
	expect_text(commit_level(), "");
	expect_text(ask(ju_pack("{ss,ss}", "op", "group_add", "rg", "young")), "");
	expect_as_0_3(true, false);
	expect_text(set_group_compatibility("young", "0.3.0"), "");
	expect_text(set_compatibility("0.2.0"), "is 0.3.0 or 0.4.0");
	expect_text(set_compatibility("0.4.0"), "");
	expect_as_0_3(false, true);
}

static void test_the_commit_finds_the_release_of_the_groups(void **state)
{
	static const struct {
		const char *level, *history, *before, *after;
	} rows[] = {
		{ "3", "[{\"n\":900}]", "0.3.0", "0.3.0" },
		{ "4", "[]", "0.4.0", "0.4.0" },
		{ "4", "[{\"n\":2}]", "0.4.0", "0.4.0" },
		{ "4", "[{\"n\":900}]", "0.4.0", "unknown" },
		{ "4", "[{\"n\":2,\"set\":{\"cluster.properties.level\":[\"3\",\"4\"]}}]", "0.4.0",
		  "unknown" },
		{ "5", "[{\"n\":900}]", "0.4.0", "0.4.0" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_json_ json_t *table = ju_pack("{ss}", "cluster.properties.level", rows[i].level);
		_cleanup_json_ json_t *history = json_loads(rows[i].history, 0, NULL);
		const char *before = cluster_compatibility(table);

		cluster_keep_compatibility(table, history);
		ju_set_str(table, "cluster.properties.level", "5");
		if (!streq(before, rows[i].before) || !streq(cluster_compatibility(table), rows[i].after))
			fail_msg("row %zu: %s, then %s", i, before, cluster_compatibility(table));
	}
}

static void test_a_type_is_refreshed_only_at_level_2(void **state)
{
	unsigned runs;

	(void)state;
	third_joins();
	expect_text(refresh(TYPE METHODS MONITOR), "this needs level 2, and the cluster is at level 1");
	expect_text(commit_level(), "");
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

/* Release 0.3.0 cannot load such types. */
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

static void test_the_wider_rtr_syntax_needs_level_4(void **state)
{
	static const char *const rows[] = {
		"API_VERSION = ;",
		"RT_DESCRIPTION = a=b;",
		"RT_DESCRIPTION = \"a\nb\";",
		"{ PROPERTY = Boot_timeout; }",
		"{ PROPERTY = P; EXTENSION; ENUM { 10g }; }",
		PROPERTY("TUNABLE;"),
		PROPERTY("MIN = ;"),
		PROPERTY("PER_NODE = FALSE;"),
	};

	(void)state;
	third_joins();
	for (int committed = 0; committed <= 1; committed++) {
		for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
			json_t *rtr =
				json_sprintf("RESOURCE_TYPE = t%zu; START = /a; STOP = /b; %s", i, rows[i]);

			expect_text(ask(ju_pack("{ss,so}", "op", "type_add", "rtr", rtr)),
				    committed ? "" : "needs level 4");
		}
		expect_text(commit_level(), "");
	}
}

/* Release 0.1.0 refuses such values, and cannot load such a type. */
static void test_utf8_needs_level_2(void **state)
{
	_cleanup_json_ json_t *requests =
		ju_pack("[{ss,ss,s{ss}},{ss,ss,s{ss}},{ss,ss}]", "op", "resource_change", "rs", "a", "props",
			"R_description", "Bücher", "op", "group_add", "rg", "books", "props", "Pathprefix",
			"/srv/bücher", "op", "type_add", "rtr",
			"RESOURCE_TYPE = new; RT_DESCRIPTION = \"Bücher\"; START = /a; STOP = /b;");
	json_t *v;
	size_t i;

	(void)state;
	third_joins();
	json_array_foreach(requests, i, v)
		expect_text(ask(json_deep_copy(v)), "text that is not ASCII needs level 2");
	expect_text(ask(ju_pack("{ss,ss}", "op", "type_add", "rtr",
				"RESOURCE_TYPE = old; START = /a; STOP = /b; # Jürgen")),
		    "");
	expect_text(commit_level(), "");
	json_array_foreach(requests, i, v)
		expect_text(ask(json_deep_copy(v)), "");
}

static const char *set_takeover(const char *ms)
{
	return ask(ju_pack("{ss,s{ss}}", "op", "cluster_set", "props", "takeover_time", ms));
}

/* Release 0.1.0 refuses a table with less than 320 ms. */
static void test_a_short_takeover_time_needs_level_2(void **state)
{
	(void)state;
	third_joins();
	expect_text(set_takeover("319"), "a takeover_time below 320 ms needs level 2");
	expect_text(set_takeover("320"), "");
	expect_text(commit_level(), "");
	expect_text(set_takeover("220"), "");
	FOR_EACH_UP(id)
		assert_int_equal(cmm_timers(engine_cmm(w.engine[id]))->takeover_ms, 220);
}

static void test_takeover_time_neither_ends_nor_begins_the_parking(void **state)
{
	static const struct {
		const char *level, *takeover, *heartbeat, *new_takeover, *new_heartbeat;
	} rows[] = {
		{ "2", "220", "10000", "8000", "10000" }, { "2", "220", "10000", "9000", "18000" },
		{ "2", "220", "3000", "1500", "10000" },  { "2", "5000", "5000", "400", "400" },
		{ "2", "340", "", "5000", "" },		  { "1", "340", "10000", "9000", "10000" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_json_ json_t *before = json_object(), *after = NULL;

		infra_set_cluster(before, CLUSTER_LEVEL, rows[i].level);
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

static void test_fenced_disks_of_version_1(void **state)
{
	static const char *const keys[][2] = {
		{ "cluster.nodes.1.name", "n1" },
		{ "cluster.nodes.2.name", "n2" },
		{ "cluster.nodes.3.name", "n3" },
		{ "cluster.quorum_devices.1.name", "q" },
		{ "cluster.quorum_devices.1.properties.votecount", "1" },
		{ "cluster.quorum_devices.2.name", "data" },
		{ "cluster.quorum_devices.2.state", "enabled" },
		{ "cluster.quorum_devices.2.properties.role", "data" },
		{ "cluster.quorum_devices.2.properties.type", "iscsi" },
		{ "cluster.quorum_devices.2.properties.votecount", "0" },
		{ "cluster.quorum_devices.2.properties.default_fencing", "scsi3" },
		{ "cluster.quorum_devices.2.properties.portal", "10.0.0.9" },
		{ "cluster.quorum_devices.2.properties.target", "iqn.x" },
	};
	_cleanup_json_ json_t *table = json_object(), *disks = NULL, *again = NULL;
	_cleanup_json_ json_t *want =
		ju_pack("{ss,ss,ss,ss,ss,ss,ss}", "1.name", "data", "1.state", "enabled", "1.type", "iscsi",
			"1.default_fencing", "scsi3", "1.nodes", "n1,n3", "1.place.portal", "10.0.0.9",
			"1.place.target", "iqn.x");

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		ju_set_str(table, keys[i][0], keys[i][1]);
	infra_set_port(table, 2, 1);
	infra_set_port(table, 2, 3);
	disks = migrate_tables_1(table);
	assert_true(json_equal(disks, want));
	assert_true(disktable_is_fenced(disks, table, 1));
	assert_int_equal(infra_find_device(table, "q"), 1);
	assert_int_equal(infra_next_device(table, 1), 0);
	again = json_deep_copy(table);
	assert_null(migrate_tables_1(again));
	assert_true(json_equal(again, table));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_the_commit_needs_all_nodes, world_of_three, world_done),
		cmocka_unit_test_setup_teardown(test_a_group_keeps_the_behaviour_of_its_release,
						world_of_three, world_done),
		cmocka_unit_test(test_the_commit_finds_the_release_of_the_groups),
		cmocka_unit_test_setup_teardown(test_a_type_is_refreshed_only_at_level_2, world_of_three,
						world_done),
		cmocka_unit_test_setup_teardown(test_a_short_takeover_time_needs_level_2, world_of_three,
						world_done),
		cmocka_unit_test_setup_teardown(test_shipped_types_are_refreshed_after_the_commit,
						world_of_three, world_done),
		cmocka_unit_test_setup_teardown(test_utf8_needs_level_2, world_of_three, world_done),
		cmocka_unit_test_setup_teardown(test_the_wider_rtr_syntax_needs_level_4, world_of_three,
						world_done),
		cmocka_unit_test(test_takeover_time_neither_ends_nor_begins_the_parking),
		cmocka_unit_test_setup_teardown(test_a_stop_waits_for_the_absent_node, world_of_three,
						world_done),
		cmocka_unit_test_setup_teardown(test_the_wait_of_a_stop_ends, world_of_three, world_done),
		cmocka_unit_test_setup_teardown(test_a_stop_ends_with_its_node, world_of_three, world_done),
		cmocka_unit_test_setup_teardown(test_two_stops_at_once, world_of_three, world_done),
		cmocka_unit_test(test_fenced_disks_of_version_1),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
