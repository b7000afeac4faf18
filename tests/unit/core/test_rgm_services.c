/* Data services of the 2.x API, and what services may do on a node that is about to end.  The trace shows the lists that a method gets:
 * a.Start(g,h/i) means that this node masters g and h, and does not master i. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "rgm_world.h"
#include "core/rgm/last_wishes.h"

/* The methods run around the addresses as in 2.x.  Node 2 masters nothing, and is told so in a round. */
static void test_order(void **state)
{
	(void)state;
	world_new(2, "lh1: ip lh; a ha");
	world_settle();
	world_expect("start", NULL, world_trace(),
		     "2:a.Boot(/lh1) a.Boot(/lh1) | a.Prenet_start(lh1/) ip.Prenet_start | ip.Start | a.Start(lh1/) | a.Monitor_start(lh1/) | "
		     "2:a.Monitor_stop(/lh1) | 2:a.Stop(/lh1) | 2:a.Postnet_stop(/lh1) | 2:a.Prenet_start(/lh1) | 2:a.Start(/lh1) | "
		     "2:a.Monitor_start(/lh1)");
	assert_int_equal(world_ask_text(1, SWITCH("lh1", "node2")).code, 0);
	world_expect("switch", NULL, world_trace(),
		     "a.Monitor_stop(/lh1) | a.Stop(/lh1) | ip.Stop | a.Postnet_stop(/lh1) | ip.Postnet_stop | "
		     "2:a.Monitor_stop(/lh1) 2:ip.Prenet_start | 2:a.Prenet_start(lh1/) | 2:ip.Start | 2:a.Start(lh1/) | 2:a.Monitor_start(lh1/) | "
		     "a.Monitor_stop(/lh1) | a.Stop(/lh1) | a.Postnet_stop(/lh1) | a.Prenet_start(/lh1) | a.Start(/lh1) | a.Monitor_start(/lh1)");
}

/* Two logical hosts start on the same node: the methods of the service run one after the other, with lists that fit what is up already. */
static void test_one_logical_host_at_a_time(void **state)
{
	(void)state;
	world_new(1, "lh1: a web\nlh2: b web\nlh3 Auto_start_on_new_cluster=FALSE: c web");
	world_settle();
	world_expect("start", NULL, world_trace(), "a.Start(lh1/lh2,lh3) | b.Start(lh1,lh2/lh3)");
	assert_int_equal(world_ask_text(1, OFF("lh1")).code, 0);
	world_expect("stop", NULL, world_trace(), "a.Stop(lh2/lh1,lh3)");
}

/* The fault monitor may be one process for the node.  After each change it runs, and knows the logical hosts that it has to watch. */
static void test_the_monitor_follows_the_logical_hosts(void **state)
{
	static const struct { const char *what, *request, *trace; } steps[] = {
		{ "one leaves", OFF("lh2"), "b.Monitor_stop(lh1/lh2) | b.Stop(lh1/lh2) | b.Postnet_stop(lh1/lh2) | a.Monitor_start(lh1/lh2)" },
		{ "it returns", SWITCH("lh2", "node1"),
		  "b.Prenet_start(lh1,lh2/) | b.Start(lh1,lh2/) | a.Monitor_stop(lh1,lh2/) | b.Monitor_start(lh1,lh2/)" },
		{ "one is not monitored", "{'op':'resource_disable','monitor':true,'names':['b']}",
		  "b.Monitor_stop(lh1,lh2/) | a.Monitor_start(lh1/lh2)" },
		{ "none is monitored", "{'op':'resource_disable','monitor':true,'names':['a']}", "a.Monitor_stop(lh1,lh2/)" },
	};

	(void)state;
	world_new(1, "lh1: a ha\nlh2: b ha");
	world_settle();
	(void)world_trace();
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		assert_int_equal(world_ask_text(1, steps[i].request).code, 0);
		world_settle();
		world_expect(steps[i].what, NULL, world_trace(), steps[i].trace);
	}
}

/* What node 1 masters during each wave of methods. */
static void expect_mastered(const char *what, const char *want)
{
	_cleanup_(buf_done) struct buf seen = { 0 };

	do {
		world_deliver();
		_cleanup_json_ json_t *hosts = rgm_mastered(world_rgm(1));

		buf_printf(&seen, "%s[%zu] ", world_trace(), json_array_size(hosts));
	} while (world_wave());
	world_expect(what, NULL, seen.s, want);
}

/* haget and libhads agree with the arguments. */
static void test_mastered(void **state)
{
	(void)state;
	world_new(1, "lh1: disks host; a web disks");
	expect_mastered("start", "disks.Prenet_start[0] a.Start(lh1/)[1] [1] ");
	(void)world_request(1, world_json(OFF("lh1")));
	expect_mastered("stop", "a.Stop(/lh1)[0] disks.Postnet_stop[0] a.Stop(/lh1)[0] a.Start(/lh1)[0] [0] ");
	world_done(NULL);
	world_new(1, "g: a svc");
	assert_null(rgm_mastered(world_rgm(1)));
}

/* The service is switched off.  The node that masters the logical host stops it, and the other node is told. */
static void test_off(void **state)
{
	(void)state;
	world_new(2, "lh1: a web");
	world_settle();
	world_expect("on", NULL, world_trace(), "a.Start(lh1/) | 2:a.Stop(/lh1) | 2:a.Start(/lh1)");
	assert_int_equal(world_ask_text(1, "{'op':'resource_disable','names':['a']}").code, 0);
	world_expect("off", NULL, world_trace(), "2:a.Stop(/lh1) a.Stop(/lh1)");
	world_expect("off", "group", world_group_states("lh1"), "ONLINE OFFLINE");
}

/* A logical host leaves the node although its service failed to stop. */
static void test_a_failed_stop_does_not_block(void **state)
{
	(void)state;
	world_new(2, "lh1: a web");
	world_settle();
	world_outcome("1:a.Stop(/lh1)", 1);
	assert_int_equal(world_ask_text(1, SWITCH("lh1", "node2")).code, 0);
	world_expect("moved", NULL, world_group_states("lh1"), "OFFLINE ONLINE");
	assert_true(world_noted("the logical host leaves this node all the same"));
}

/* A node that joins is told; the node that serves is not disturbed.  A requested reconfiguration reaches all nodes. */
static void test_rounds(void **state)
{
	(void)state;
	world_new(2, "lh1: a web");
	world_settle();
	(void)world_trace();
	world_crash(2);
	world_dead(2);
	world_settle();
	world_expect("crash", NULL, world_trace(), "");
	world_boot(2);
	world_settle();
	world_expect("join", NULL, world_trace(), "2:a.Stop(/lh1) | 2:a.Start(/lh1)");
	assert_int_equal(world_ask_text(2, "{'op':'reconfigure'}").code, 0);
	world_settle();
	world_expect("reconfigure", NULL, world_trace(), "2:a.Stop(/lh1) a.Stop(lh1/) | 2:a.Start(/lh1) a.Start(lh1/)");
}

/* Node 1 crashes while node 2 is in a round.  The rest of the round does not delay the takeover, and the fault monitor stops first. */
static void test_takeover_ends_a_round(void **state)
{
	(void)state;
	world_new(2, "lh1: a ha");
	world_settle();
	(void)world_trace();
	(void)world_request(1, world_json("{'op':'reconfigure'}"));
	world_deliver();
	world_crash(1);
	world_dead(1);
	(void)world_trace();
	world_settle();
	world_expect("takeover", NULL, world_trace(), "2:a.Prenet_start(lh1/) | 2:a.Start(lh1/) | 2:a.Monitor_start(lh1/)");
}

/* Failover_mode HARD: the node ends, but first its services clean up: before and after the addresses go down. */
static void test_last_wishes(void **state)
{
	(void)state;
	world_new(2, "g: ip lh; a hard; b svc\nlh1: c ha\nlh2: d ha");
	world_settle();
	(void)world_trace();
	world_outcome("1:a.Stop", 1);
	(void)world_request(1, world_json(OFF("g")));
	world_settle();
	world_expect("wishes", NULL, world_trace(), "a.Stop b.Stop | a.Abort_net c.Abort_net(/lh1,lh2) | ip.Stop | a.Abort c.Abort(/lh1,lh2)");
	assert_non_null(strstr(world_abort(1), "Failover_mode is HARD"));
	world_check_equal();
}

/* The abort method hangs: the node panics after ten seconds. */
static void test_last_wishes_are_bounded(void **state)
{
	(void)state;
	world_new(2, "g: a hard");
	world_settle();
	world_outcome("1:a.Stop", 1);
	(void)world_request(1, world_json(OFF("g")));
	world_deliver();
	world_wave();
	world_deliver();
	assert_string_equal(world_abort(1), "");
	world_time(9000);
	world_deliver();
	assert_string_equal(world_abort(1), "");
	world_time(2000);
	world_deliver();
	assert_non_null(strstr(world_abort(1), "Failover_mode is HARD"));
}

/* A node without public network must end after five seconds, if another node can serve and a service has an abort method. */
static void test_a_node_without_public_network_ends(void **state)
{
	static const struct { const char *what, *groups; nodeset cut_off; bool ends; } rows[] = {
		{ "another node can serve",           "lh1 Nodelist=node2,node1: a ha",  0x02, true },
		{ "no other node can serve",          "lh1 Nodelist=node2: a ha",        0x02, false },
		{ "the other one is cut off, too",    "lh1 Nodelist=node2,node1: a ha",  0x03, false },
		{ "no abort method",                  "lh1 Nodelist=node2,node1: a web", 0x02, false },
		{ "the node serves nothing",          "lh1: a ha",                       0x02, false },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct core_update u = { 0 };
		struct rgm *rgm;

		world_new(2, rows[i].groups);
		world_settle();
		rgm = world_rgm(1);
		assert_int_equal(wishes_end_cut_off(rgm, NULL, rows[i].cut_off, &u), 5000);
		rgm_set_time(rgm, rgm->now_ms + 4999);
		assert_int_equal(wishes_end_cut_off(rgm, NULL, rows[i].cut_off, &u), 1);
		assert_null(u.send);
		rgm_set_time(rgm, rgm->now_ms + 1);
		(void)wishes_end_cut_off(rgm, NULL, rows[i].cut_off, &u);
		if (json_array_size(u.send) != rows[i].ends)
			fail_msg("%s", rows[i].what);
		core_update_done(&u);
		(void)world_done(NULL);
	}
}

int main(void)
{
#define T(test) cmocka_unit_test_teardown(test, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_order), T(test_one_logical_host_at_a_time), T(test_the_monitor_follows_the_logical_hosts), T(test_mastered), T(test_off),
		T(test_a_failed_stop_does_not_block), T(test_rounds),
		T(test_takeover_ends_a_round), T(test_last_wishes), T(test_last_wishes_are_bounded),
		T(test_a_node_without_public_network_ends),
	};

	return cmocka_run_group_tests_name("services", tests, NULL, NULL);
}
