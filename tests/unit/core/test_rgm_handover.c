/* An address changes its group while it is up: src/core/rgm/handover.h. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "core/rgm/model.h"
#include "rgm_world.h"

#define RS(name, type) \
	"'rs." name ".type':'" type "','rs." name ".enabled':'TRUE','rs." name ".monitored':'TRUE'"
#define ADDRESS RS("ip", "SUNW.LogicalHostname:4")
#define PROGRAM "'rg.managed':'TRUE'," RS("a", "SIM.svc") ",'rs.a.prop.Failover_mode':'SOFT'"
#define PLAIN	"{" PROGRAM "," ADDRESS ",'rs.a.prop.Resource_dependencies':'ip'}"
#define INSTANCES   \
	"{" PROGRAM \
	",'rg.prop.Hot_standby':'TRUE','rg.prop.Maximum_primaries':'3','rg.prop.Desired_primaries':'3'}"
#define FRONT(more)   "{'rg.managed':'TRUE','rg.prop.RG_affinities':'++g'," ADDRESS more "}"
#define CHANGE(g, f)  "{'op':'config_change','stop':true,'tables':{'rgm_rg_g':" g ",'rgm_rg_f':" f "}}"
#define ADD	      CHANGE(INSTANCES, FRONT(""))
#define DROP	      CHANGE(PLAIN, "null")
#define RESTART(name) "{'op':'resource_restart','node':'node2','rs':'" name "'}"

static void ask(const char *request)
{
	struct answer answer = world_ask_text(1, request);

	if (answer.code)
		fail_msg("%s: %d %s", request, answer.code, answer.text);
}

/* The service runs on node 2, which is not the first of its Nodelist. */
static void begin(bool has_standbys)
{
	world_new(3, "");
	world_load("infrastructure",
		   world_json("{'cluster.nodes.1.name':'node1','cluster.nodes.2.name':'node2',"
			      "'cluster.nodes.3.name':'node3'}"));
	world_load("rgm_rt_SUNW.LogicalHostname:4",
		   ju_pack("{ss}", "rtr",
			   "RESOURCE_TYPE = LogicalHostname; VENDOR_ID = SUNW; RT_BASEDIR = /opt;"
			   "RT_VERSION = 4; PRENET_START = lh_prenet_start; START = a; STOP = b;"
			   "MONITOR_START = c; MONITOR_STOP = d;\n#$holds nothing\n#$upgrade\n"
			   "{ PROPERTY = Failover_mode; DEFAULT = SOFT; }"));
	world_load("rgm_rg_g", world_json(PLAIN));
	ask(SWITCH("g", "node2"));
	if (has_standbys)
		ask(ADD);
	(void)world_trace();
}

static void test_only_its_monitor_restarts(void **state)
{
	(void)state;
	begin(false);
	ask(ADD);
	assert_string_equal(world_trace(), "2:ip.Monitor_stop | 2:ip.Monitor_start a.Start | 3:a.Start");
	assert_string_equal(world_group_states("f"), "OFFLINE ONLINE OFFLINE");
	ask(DROP);
	assert_string_equal(world_trace(), "a.Stop | 3:a.Stop | 2:ip.Monitor_stop | 2:ip.Monitor_start");
	assert_string_equal(world_group_states("g"), "OFFLINE ONLINE OFFLINE");
}

static void test_a_stopped_service_stays_stopped(void **state)
{
	(void)state;
	begin(false);
	ask(OFF("g"));
	(void)world_trace();
	ask(ADD);
	ask(DROP);
	assert_string_equal(world_trace(), "");
}

static void test_an_address_with_other_properties_is_created_anew(void **state)
{
	(void)state;
	begin(false);
	ask(CHANGE(INSTANCES, FRONT(",'rs.ip.prop.Failover_mode':'HARD'")));
	assert_non_null(strstr(world_trace(), "2:ip.Stop"));
}

static void test_suspended_standbys_refuse_the_change(void **state)
{
	(void)state;
	begin(true);
	ask("{'op':'group_suspend','rg':'g'}");
	assert_non_null(strstr(world_ask_text(1, DROP).text, "still has standbys"));
	assert_string_equal(world_group_states("g"), "ONLINE ONLINE ONLINE");
	assert_string_equal(world_group_states("f"), "OFFLINE ONLINE OFFLINE");
	assert_true(rs_monitored(rs_find(world_rgm(1), "ip"), 2));
}

/* Else the president would start the address on another node. */
static void test_offline_from_before_the_commit_is_ignored(void **state)
{
	uint64_t gen;

	(void)state;
	begin(true);
	gen = rg_find(world_rgm(1), "g")->gen;
	ask(DROP);
	(void)world_trace();
	world_message(2, ju_pack("{ss,ss,ss,sI}", "t", "rgm.rep", "rg", "g", "state", "OFFLINE", "settled",
				 (json_int_t)gen));
	world_settle();
	assert_false(world_noted("group g state on node node2 change to RG_OFFLINE"));
	assert_string_equal(world_trace(), "");
}

/* ---- something happens while the last commit is on its way ---- */

static void switch_away(void)
{
	(void)world_request(1, world_json(rg_find(world_rgm(1), "f")
						  ? "{'op':'group_restart','rg':'f','nodes':['node2']}"
						  : SWITCH("g", "node3")));
}

static void fail_program(void)
{
	world_outcome("2:a.Start", 1);
	(void)world_request(1, world_json(RESTART("a")));
}

static void fail_address(void)
{
	world_outcome("2:ip.Start", 1);
	(void)world_request(1, world_json(RESTART("ip")));
}

/* The program goes to another node while the address is still up. */
static void fail_program_before_slow_stop(void)
{
	world_slow("2:ip.Stop+");
	fail_program();
}

static nodeset crashed;

static void crash(void)
{
	crashed = node_bit(2);
	world_crash(2);
}

/* Where the address may be up; a node that has crashed counts until it is declared dead. */
static nodeset address_nodes(void)
{
	nodeset nodes = crashed;

	for (uint32_t id = 1; id <= WORLD_NODES; id++) {
		const struct rgm_rs *ip = world_rgm(id) ? rs_find(world_rgm(id), "ip") : NULL;

		if (ip && (ip->here.phase != PHASE_OFF || ip->here.running != METHOD_COUNT))
			nodes |= node_bit(id);
	}
	return nodes;
}

static void check_address(const char *what)
{
	if (nodeset_count(address_nodes()) > 1)
		fail_msg("%s: the address is on two nodes: %s", what, world_trace());
}

/* Even steps deliver the messages, odd ones end the methods. */
static void take_step(unsigned step, const char *what)
{
	if (step % 2)
		(void)world_end_methods();
	else
		world_deliver();
	check_address(what);
}

static void await_last_commit(bool has_standbys)
{
	world_commits(COMMIT_SENT);
	(void)world_request(1, world_json(has_standbys ? DROP : ADD));
	world_settle();
	while (rs_monitored(rs_find(world_rgm(1), "ip"), 2)) {
		world_commits(COMMIT_DURABLE);
		world_commits(COMMIT_SENT);
		world_settle();
	}
}

static void try_mishap(bool has_standbys, void (*mishap)(void), unsigned commit_at, const char *what)
{
	const struct rgm_rs *ip;
	uint32_t id;

	crashed = 0;
	begin(has_standbys);
	await_last_commit(has_standbys);
	(void)world_trace();
	mishap();
	for (unsigned step = 0; step < 60; step++) {
		if (step == commit_at)
			world_commits(COMMIT_DURABLE);
		check_address(what);
		if (step == 30 && crashed) {
			crashed = 0;
			world_dead(2);
		}
		take_step(step, what);
	}
	world_settle();
	ip = rs_find(world_rgm(1), "ip");
	id = nodeset_next(address_nodes(), 0);
	if (commit_at &&
	    !strstr(world_trace(), "ip.Start")) /* at step 0, the front is gone before the request */
		fail_msg("%s: the mishap has not happened", what);
	assert_int_equal(rs_find(world_rgm(id), "ip")->here.under_way, 0);
	world_expect(what, "group", ip->rg->name, has_standbys ? "g" : "f");
	world_expect(what, "its state", world_group_state(ip->rg->name, id), "ONLINE");
	for (uint32_t node = 1; node <= WORLD_NODES; node++)
		world_expect(what, "address", world_resource_state("ip", node),
			     node == id ? "ONLINE" : "OFFLINE");
	world_expect(what, "program", world_resource_state("a", id), "ONLINE");
}

static void test_mishap_at_each_moment(void **state)
{
	static void (*const mishaps[])(void) = { switch_away, fail_program, fail_address,
						 fail_program_before_slow_stop, crash };

	(void)state;
	for (size_t i = 0; i < 2 * ARRAY_SIZE(mishaps); i++)
		for (unsigned at = 0; at < 20; at++) {
			_cleanup_free_ char *what = xasprintf("%s, mishap %zu, commit at step %u",
							      i % 2 ? "off" : "on", i / 2, at);

			try_mishap(i % 2, mishaps[i / 2], at, what);
		}
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_only_its_monitor_restarts),
		T(test_a_stopped_service_stays_stopped),
		T(test_an_address_with_other_properties_is_created_anew),
		T(test_offline_from_before_the_commit_is_ignored),
		T(test_suspended_standbys_refuse_the_change),
		T(test_mishap_at_each_moment),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
