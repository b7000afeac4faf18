/* Explanations for the place of a group: the reason for each node, and each cause of waiting with its cure. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "core/ops/simulation.h"
#include "core/rgm/model.h"
#include "rgm_world.h"

/* Returns "node1 here; node2 could; outside: node3", then the causes of waiting with their cures. */
static void text_of(const char *group, struct buf *ret, bool whys)
{
	json_t *e = rgm_explain(world_rgm(1) ? world_rgm(1) : world_rgm(2), group), *v;
	size_t i;

	assert_non_null(e);
	json_array_foreach(ju_arr(e, "nodes"), i, v) {
		buf_printf(ret, "%s%s %s", i ? "; " : "", ju_str(v, "node", "?"), ju_str(v, "verdict", "?"));
		if (whys)
			buf_printf(ret, " (%s)", ju_str(v, "why", "?"));
	}
	json_array_foreach(ju_arr(e, "outside"), i, v)
		buf_printf(ret, "%s %s", i ? "" : "; outside:", json_string_value(v));
	json_array_foreach(ju_arr(e, "waits"), i, v)
		buf_printf(ret, " | %s -> %s", ju_str(v, "what", "?"), ju_str(v, "cure", "?"));
	json_decref(e);
}

static void expect(const char *what, const char *group, bool whys, const char *want)
{
	_cleanup_(buf_done) struct buf b = { 0 };

	text_of(group, &b, whys);
	if (!streq(b.s, want))
		fail_msg("%s:\n  is   %s\n  want %s", what, b.s, want);
}

static void must(uint32_t from, const char *text)
{
	_cleanup_free_ char *copy = xstrdup(text);
	json_t *request;

	for (char *p = copy; *p; p++)
		*p = *p == '\'' ? '"' : *p;
	request = json_loads(copy, 0, NULL);
	assert_non_null(request);
	(void)world_ask(from, request);
}

/* The preferred node, and the rule that selects it. */
static void test_preferred(void **state)
{
	(void)state;
	world_new(3, "g Nodelist=node2,node1: a svc");
	world_settle();
	expect("placed", "g", true, "node2 here (no reason to move it); node1 could (but node2 is preferred: the group "
	       "already runs there); outside: node3");
	world_new(3, "g Nodelist=node2,node1 RG_affinities=+t: a svc\nt Nodelist=node1: b svc");
	world_deliver();
	world_settle();
	expect("by affinity", "g", false, "node2 could; node1 here; outside: node3");
	world_new(2, "g: a svc - SOFT");
	world_outcome("1:a.Start", 1);
	world_settle();
	expect("failed before", "g", true, "node1 could (but node2 is preferred: the group already runs there); node2 here (no reason to "
	       "move it)");
}

static void test_next(void **state)
{
	(void)state;
	world_new(2, "g: a svc");
	world_settle();
	world_crash(1);
	expect("lost", "g", true, "node1 here (the group must leave: node is lost); node2 next (best node that can run the group) | waiting "
	       "until node1 is fenced or its lease has expired -> no action needed, unless cluster status asks for one");
	world_dead(1);
	world_deliver();
	expect("dead", "g", true, "node1 not (node is down); node2 here (no reason to move it) | resource a is starting on "
	       "node2 -> no action needed");
}

/* Each cause of waiting, and its cure. */
static void test_waits(void **state)
{
	static const struct { const char *what, *groups, *fails, *request, *group, *want; } rows[] = {
		{ "unmanaged", "g managed=FALSE: a svc", NULL, NULL, "g",
		  "node1 not; node2 not | the group is unmanaged -> clresourcegroup online -eM g" },
		{ "switched off", "g: a svc", NULL, "{'op':'group_offline','rg':'g'}", "g",
		  "node1 could; node2 could | the group was switched off, and stays offline until you bring it online -> clresourcegroup online g" },
		{ "suspended", "g: a svc", NULL, "{'op':'group_suspend','rg':'g'}", "g",
		  "node1 here; node2 could | automatic recovery is suspended: the group does not move by itself -> clresourcegroup resume g" },
		{ "quiesced while online", "g: a svc", NULL, "{'op':'group_quiesce','rg':'g'}", "g", "node1 here; node2 could" },
		{ "a start failed", "g: a svc - NONE", "1:a.Start", NULL, "g", "node1 here; node2 could | resource a failed to start on node1 -> "
		  "remove the cause, then clresourcegroup restart -n node1 g" },
		{ "a stop failed", "g: a svc", "1:a.Stop", "{'op':'group_offline','rg':'g'}", "g", "node1 not; node2 could | resource a failed to "
		  "stop on node1: the group cannot move until this is cleared -> kill leftover processes of a on node1 by hand, then "
		  "clresource clear -n node1 a" },
		{ "a monitor failed", "g: a app", "1:a.Monitor_start", NULL, "g", "node1 here; node2 could | the monitor of resource a failed to "
		  "start on node1 -> remove the cause, then clresource monitor a" },
		{ "blocked by another group", "g: a svc b\nh: b svc", NULL, "{'op':'group_offline','rg':'h'}", "h",
		  "node1 could; node2 could | the group was switched off, and stays offline until you bring it online -> clresourcegroup online h" },
		{ "target of an affinity is off", "g RG_affinities=++h: a svc\nh: b svc", NULL, "{'op':'group_offline','rg':'h'}", "g",
		  "node1 not; node2 not | the group must run on the same node as h, which is not online -> clresourcegroup explain h" },
		{ "Desired_primaries 0", "g RG_mode=SCALABLE Maximum_primaries=2 Desired_primaries=0: a svc", NULL, NULL, "g",
		  "node1 could; node2 could | Desired_primaries is 0 -> clresourcegroup set -p Desired_primaries=1 g" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		world_new(2, rows[i].groups);
		if (rows[i].fails)
			world_outcome(rows[i].fails, 1);
		world_settle();
		if (rows[i].request)
			must(1, rows[i].request);
		expect(rows[i].what, rows[i].group, false, rows[i].want);
	}
}

static void test_blocked(void **state)
{
	(void)state;
	world_new(1, "g: a svc b\nh Auto_start_on_new_cluster=FALSE: b svc");
	world_settle();
	expect("offline", "g", true, "node1 here (no reason to move it) | resource a waits on node1 until b is online "
	       "there (strong dependency) -> clresourcegroup explain h");
	world_new(1, "g: a svc b\nh: b svc - - d");
	world_settle();
	expect("disabled", "g", false, "node1 here | resource a waits on node1 until b is online there (strong dependency) -> clresource enable b");
}

/* A stop that waits for other resources names them. */
static void test_stop_that_waits(void **state)
{
	(void)state;
	world_new(2, "h: b svc\ng Nodelist=node2: a svc o:b");
	world_settle();
	world_slow("2:a.Stop");
	(void)world_request(1, world_json(OFF("h")));
	world_deliver();
	expect("a user", "h", false, "node1 here; node2 could | resource b waits to stop on node1 until a has "
	       "stopped on node2 -> no action needed");
	world_new(2, "h: b svc\ng Nodelist=node2 Auto_start_on_new_cluster=FALSE: a svc o:b");
	world_settle();
	world_crash(2);
	(void)world_request(1, world_json(OFF("h")));
	world_settle();
	expect("a lost node", "h", false, "node1 here; node2 not | resource b waits to stop on node1 until node2, which may run a, is fenced "
	       "or its lease has expired -> no action needed, unless cluster status asks for one");
}

static void test_nobody_may(void **state)
{
	(void)state;
	world_new(2, "g: a svc - SOFT");
	world_outcome("1:a.Start", 1);
	world_outcome("2:a.Start", 1);
	world_settle();
	expect("rests", "g", true, "node1 not (2 failed starts within Pingpong_interval (3600 s)); node2 not (2 failed starts "
	       "within Pingpong_interval (3600 s)) | no node can run the group now -> remove the cause of the failed start, then "
	       "clresourcegroup online g");
	assert_null(rgm_explain(world_rgm(1), "none"));
}

static void expect_part(const char *group, const char *part, bool present)
{
	_cleanup_json_ json_t *explain = rgm_explain(world_rgm(1), group);
	_cleanup_free_ char *text = ju_dump(explain);

	if ((strstr(text, part) != NULL) != present)
		fail_msg("%s is %s %s", part, present ? "not in" : "in", text);
}

static void test_no_public_network(void **state)
{
	world_new(2, "g: a lh\nwith RG_affinities=++g: b svc\nfree: c svc");
	world_settle();
	expect_part("g", "no_takeover", false);
	world_cut_off(node_bit(2));
	world_settle();
	expect_part("g", "\"no_takeover\":\"it has no public network", true);
	expect_part("with", "\"no_takeover\":\"it needs g", true);
	expect_part("free", "no_takeover", false);
}

static void test_switched_off(void **state)
{
	world_new(2, "g: a full - SOFT d; b full - SOFT u; c svc - SOFT u; d full\nsystem RG_system=TRUE: e full - SOFT d");
	world_settle();
	expect_part("g", "\"resources\":[\"a\"]", true);
	expect_part("g", "\"monitors\":[\"b\"]", true);
	expect_part("system", "\"resources\":[]", true);
}

static void test_vital_nodes(void **state)
{
	world_new(3, "bound Nodelist=node1: a svc\nfree: b svc\nnear Nodelist=node2,node3: c svc o:a\nfar Nodelist=node3: d svc o:c\n"
		     "started Nodelist=node2: e svc a\nsafe Nodelist=node2: f svc o:b");
	world_settle();
	expect_part("near", "it needs bound, which would stay down", true);
	expect_part("far", "it needs near, which would stay down", true);
	expect_part("bound", "\"vital_nodes\":[]", true);
	expect_part("started", "\"vital_nodes\":[]", true);
	expect_part("safe", "\"vital_nodes\":[]", true);
}

/* The infrastructure table of a snapshot has no level. */
static void test_level_of_a_forecast(void **state)
{
	_cleanup_json_ json_t *table = ju_pack("{ss}", "cluster.nodes.1.name", "node1");
	struct simulation *simulation = simulation_new(&(struct simulation_config) { .level = 4 });

	simulation_table(simulation, "infrastructure", 1, table);
	assert_int_equal(simulation_form(simulation, node_bit(1), NULL), 0);
	assert_int_equal(simulation_rgm(simulation)->level, 4);
	simulation_free(simulation);
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_preferred), T(test_next), T(test_waits), T(test_blocked), T(test_stop_that_waits), T(test_nobody_may),
		T(test_no_public_network), T(test_switched_off), T(test_vital_nodes), cmocka_unit_test(test_level_of_a_forecast),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
