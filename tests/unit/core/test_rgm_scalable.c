/* Groups that are online on several nodes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "rgm_world.h"
#include "scha_err.h"

#define MANY "RG_mode=SCALABLE Maximum_primaries=3"

static const struct {
	const char *what, *groups, *fails, *states;
	const char *request;            /* NULL: node 1 crashes and is declared dead */
	scha_err_t  code;
	const char *then, *trace;       /* trace NULL: not checked */
} rows[] = {
	{ "as many as desired", "g " MANY " Desired_primaries=2: a svc", NULL, "ONLINE ONLINE OFFLINE", NULL, 0, "OFFLINE ONLINE ONLINE",
	  "3:a.Start" },
	{ "all", "g " MANY " Desired_primaries=3: a svc", NULL, "ONLINE ONLINE ONLINE", NULL, 0, "OFFLINE ONLINE ONLINE", "" },
	{ "none", "g " MANY " Desired_primaries=0: a svc", NULL, "OFFLINE OFFLINE OFFLINE",
	  "{'op':'group_change','rg':'g','props':{'Desired_primaries':'2'}}", 0, "ONLINE ONLINE OFFLINE", NULL },
	{ "by hand to exactly these", "g " MANY " Desired_primaries=2: a svc", NULL, "ONLINE ONLINE OFFLINE",
	  "{'op':'group_switch','rg':'g','nodes':['node2','node3']}", 0, "OFFLINE ONLINE ONLINE", "a.Stop | 3:a.Start" },
	{ "by hand to fewer", "g " MANY " Desired_primaries=2: a svc", NULL, "ONLINE ONLINE OFFLINE",
	  "{'op':'group_switch','rg':'g','nodes':['node3']}", 0, "OFFLINE OFFLINE ONLINE", NULL },
	{ "by hand to more", "g " MANY " Desired_primaries=2: a svc", NULL, "ONLINE ONLINE OFFLINE",
	  "{'op':'group_switch','rg':'g','nodes':['node1','node2','node3']}", 0, "ONLINE ONLINE ONLINE", "3:a.Start" },
	{ "not to more than allowed", "g RG_mode=SCALABLE Maximum_primaries=2 Desired_primaries=2: a svc", NULL, "ONLINE ONLINE OFFLINE",
	  "{'op':'group_switch','rg':'g','nodes':['node1','node2','node3']}", SCHA_ERR_INVAL, "ONLINE ONLINE OFFLINE", "" },
	{ "a giveover moves one instance", "g " MANY " Desired_primaries=2: a svc", NULL, "ONLINE ONLINE OFFLINE",
	  "{'op':'control','tag':'GIVEOVER','rg':'g','rs':'a'}", 0, "OFFLINE ONLINE ONLINE", "a.Stop | 3:a.Start" },
	{ "a restart stays", "g " MANY " Desired_primaries=2: a svc", NULL, "ONLINE ONLINE OFFLINE",
	  "{'op':'control','tag':'RESTART','rg':'g','rs':'a'}", 0, "ONLINE ONLINE OFFLINE", "a.Stop | a.Start" },
	{ "a resource restarts where it was asked for", "g " MANY " Desired_primaries=2: a svc", NULL, "ONLINE ONLINE OFFLINE",
	  "{'op':'control','tag':'RESOURCE_RESTART','rg':'g','rs':'a'}", 0, "ONLINE ONLINE OFFLINE", "a.Stop | a.Start" },
	{ "evacuated", "g " MANY " Desired_primaries=2: a svc", NULL, "ONLINE ONLINE OFFLINE", "{'op':'evacuate','node':'node1'}", 0,
	  "OFFLINE ONLINE ONLINE", NULL },
	{ "a node where it does not start is skipped", "g " MANY " Desired_primaries=2: a svc - SOFT", "1:a.Start", "OFFLINE ONLINE ONLINE",
	  "{'op':'group_offline','rg':'g'}", 0, "OFFLINE OFFLINE OFFLINE", NULL },
	{ "LOCAL_NODE: needs p on the same node", "g " MANY " Desired_primaries=3: a svc p{LOCAL_NODE}\nh: p svc", NULL,
	  "ONLINE PENDING_ONLINE_BLOCKED PENDING_ONLINE_BLOCKED", "{'op':'group_switch','rg':'h','nodes':['node2']}", 0,
	  "ONLINE ONLINE PENDING_ONLINE_BLOCKED", NULL },
	{ "any node is enough", "g Nodelist=node1: a svc o:p\nh " MANY " Desired_primaries=2 Nodelist=node2,node3,node1: p svc", NULL,
	  "ONLINE ? ?",
	  "{'op':'group_switch','rg':'h','nodes':['node3']}", 0, "ONLINE ? ?", "2:p.Stop" },
	{ "follows the group of its affinity", "g " MANY " Desired_primaries=3 RG_affinities=++h: a svc\n"
	  "h RG_mode=SCALABLE Maximum_primaries=2 Desired_primaries=2: p svc",
	  NULL, "ONLINE ONLINE OFFLINE", "{'op':'group_switch','rg':'h','nodes':['node3']}", 0, "OFFLINE OFFLINE ONLINE", NULL },
	{ "remaster: already on the preferred nodes", "g " MANY " Desired_primaries=2: a svc", NULL, "ONLINE ONLINE OFFLINE",
	  "{'op':'group_remaster','rg':'g'}", 0, "ONLINE ONLINE OFFLINE", "" },
};

static void test_rows(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		world_new(3, rows[i].groups);
		if (rows[i].fails)
			world_outcome(rows[i].fails, 1);
		world_settle();
		world_expect(rows[i].what, "at first", world_group_states("g"), rows[i].states);
		(void)world_trace();
		if (rows[i].request) {
			struct answer a = world_ask_text(1, rows[i].request);

			if (a.code != (int)rows[i].code)
				fail_msg("%s: %d %s", rows[i].what, a.code, a.text);
		} else {
			world_crash(1);
			world_dead(1);
			world_settle();
		}
		world_expect(rows[i].what, "then", world_group_states("g"), rows[i].then);
		if (rows[i].trace)
			world_expect(rows[i].what, "trace", world_trace(), rows[i].trace);
	}
}

/* A lost node may still run the group.  Others wait for it only if the group would otherwise run on too many nodes. */
static void test_lost_node(void **state)
{
	(void)state;
	world_new(3, "g " MANY " Desired_primaries=2: a svc\nh RG_mode=SCALABLE Maximum_primaries=2 Desired_primaries=2: b svc");
	world_settle();
	(void)world_trace();
	world_crash(1);
	world_settle();
	world_expect("lost", "trace", world_trace(), "3:a.Start");
	world_dead(1);
	world_settle();
	world_expect("dead", "trace", world_trace(), "3:b.Start");
}

/* An administrator set fewer nodes than desired: no node is added until a node joins or leaves. */
static void test_fewer(void **state)
{
	(void)state;
	world_new(3, "g " MANY " Desired_primaries=2: a svc");
	world_settle();
	assert_int_equal(world_ask_text(1, "{'op':'group_switch','rg':'g','nodes':['node1']}").code, 0);
	assert_int_equal(world_ask_text(1, "{'op':'group_change','rg':'g','props':{'RG_description':'x'}}").code, 0);
	world_expect("fewer", "states", world_group_states("g"), "ONLINE OFFLINE OFFLINE");
	world_crash(3);
	world_dead(3);
	world_settle();
	world_expect("a node has gone", "states", world_group_states("g"), "ONLINE ONLINE OFFLINE");
}

/* Types and properties that a scalable group refuses. */
static void test_refusals(void **state)
{
	static const struct { const char *request, *says; } refused[] = {
		{ "{'op':'resource_add','rg':'g','rs':'new','type':'SUNW.LogicalHostname'}",
		  "runs on one node at a time, but resource group g is scalable" },
		{ "{'op':'resource_add','rg':'g','rs':'new','type':'fo'}", "type fo runs on one node at a time" },
		{ "{'op':'resource_add','rg':'f','rs':'new','type':'fo','props':{'Scalable':'TRUE'}}",
		  "has FAILOVER = TRUE, so Scalable cannot be TRUE" },
		{ "{'op':'resource_add','rg':'f','rs':'new','type':'sc','props':{'Scalable':'TRUE'}}", "so its group needs RG_mode Scalable" },
	};

	(void)state;
	world_new(2, "g " MANY " Desired_primaries=2: a svc\nf: b svc");
	world_settle();
	assert_int_equal(world_ask_text(1, "{'op':'type_add','rtr':'RESOURCE_TYPE = fo; START = /s; STOP = /t; FAILOVER = TRUE;"
			     "{ PROPERTY = Scalable; DEFAULT = FALSE; }'}").code, 0);
	assert_int_equal(world_ask_text(1, "{'op':'type_add','rtr':'RESOURCE_TYPE = sc; START = /s; STOP = /t;"
			     "{ PROPERTY = Scalable; DEFAULT = FALSE; }'}").code, 0);
	for (size_t i = 0; i < ARRAY_SIZE(refused); i++) {
		struct answer a = world_ask_text(1, refused[i].request);

		if (a.code != SCHA_ERR_INVAL || !strstr(a.text, refused[i].says))
			fail_msg("%s: %d %s", refused[i].request, a.code, a.text);
	}
}

#define N(name) "{'op':'resource_add','rg':'g','rs':'" name "','type':'sc','props':{'Scalable':'TRUE',"

/* Shared addresses: which resources may use them, and on which nodes.  An accepted change stays in force for the next row. */
static void test_shared_addresses(void **state)
{
	static const struct { const char *request; scha_err_t code; const char *says; } uses[] = {
		{ "{'op':'type_add','rtr':'RESOURCE_TYPE = SharedAddress; VENDOR_ID = SUNW; START = /s; STOP = /t; FAILOVER = TRUE;"
		  "{ PROPERTY = AuxNodeList; EXTENSION; STRINGARRAY; DEFAULT = \\\"\\\"; TUNABLE = WHEN_DISABLED; }'}", 0, "" },
		{ "{'op':'type_add','rtr':'RESOURCE_TYPE = sc; START = /s; STOP = /t; { PROPERTY = Scalable; DEFAULT = FALSE; }'}", 0, "" },
		{ "{'op':'resource_add','rg':'g','rs':'sa','type':'SUNW.SharedAddress'}", SCHA_ERR_INVAL, "runs on one node at a time" },
		{ "{'op':'resource_add','rg':'f','rs':'sa','type':'SUNW.SharedAddress','ext':{'AuxNodeList':'node9'}}", SCHA_ERR_INVAL,
		  "resource sa: AuxNodeList: node node9 is not in the configuration" },
		{ "{'op':'resource_add','rg':'f','rs':'sa','type':'SUNW.SharedAddress','ext':{'AuxNodeList':'node3,node1'}}", SCHA_ERR_INVAL,
		  "node node1 is in the Nodelist of resource group f, so it may host the address itself" },
		{ "{'op':'resource_add','rg':'f','rs':'sa','type':'SUNW.SharedAddress'}", 0, "" },
		{ "{'op':'resource_change','rs':'a','props':{'Resource_dependencies':'sa'}}", SCHA_ERR_INVAL,
		  "RG_dependencies of group g must contain group f" },
		{ "{'op':'group_change','rg':'g','props':{'RG_dependencies':'f'}}", 0, "" },
		{ "{'op':'resource_change','rs':'a','props':{'Resource_dependencies':'sa'}}", SCHA_ERR_INVAL,
		  "node node3 of its group must be in the Nodelist of group f or in the AuxNodeList of sa" },
		{ N("n") "'Network_resources_used':'sa'}}", SCHA_ERR_INVAL,
		  "node node3 of its group must be in" },
		{ "{'op':'resource_change','rs':'sa','ext':{'AuxNodeList':'3'}}", 0, "" },
		{ "{'op':'resource_change','rs':'a','props':{'Resource_dependencies':'sa'}}", 0, "" },
		{ "{'op':'resource_change','rs':'sa','ext':{'AuxNodeList':''}}", SCHA_ERR_INVAL,
		  "resource a uses the shared address sa: node node3" },
		{ "{'op':'group_change','rg':'f','props':{'Nodelist':'node1,node2,node3'}}", SCHA_ERR_INVAL, "node 3 is in the Nodelist" },
		{ "{'op':'group_change','rg':'f','props':{'Nodelist':'node1'}}", SCHA_ERR_INVAL, "node node2 of its group must be in" },
		{ "{'op':'group_change','rg':'g','props':{'RG_dependencies':''}}", SCHA_ERR_INVAL, "must contain group f" },
		{ N("n") "'Network_resources_used':'ip'}}", SCHA_ERR_INVAL,
		  "resource n: Scalable is TRUE, so Network_resources_used must be shared addresses, but ip is a SUNW.LogicalHostname" },
		{ N("n") "'Port_list':'80/tcp'}}", SCHA_ERR_INVAL,
		  "so Network_resources_used must name a shared address; without one, set Scalable to FALSE" },
		{ N("n") "'Network_resources_used':'sa'}}", SCHA_ERR_INVAL,
		  "so Port_list must name its ports" },
		{ N("n") "'Network_resources_used':'sa','Port_list':'80/tcp',"
		  "'Load_balancing_weights':'3@node1,1@node9'}}", SCHA_ERR_INVAL, "node node9 is not in the Nodelist of resource group g" },
		{ N("n") "'Network_resources_used':'sa','Port_list':'80/tcp'}}", 0,
		  "" },
		{ N("m") "'Resource_dependencies':'sa','Port_list':'81/tcp,80/tcp6'}}",
		  SCHA_ERR_INVAL, "port 80/tcp6 of the shared address sa belongs to resource n already" },
		{ N("m") "'Resource_dependencies':'sa','Port_list':'80/udp,8/tcp'}}", 0,
		  "" },
		{ "{'op':'resource_change','rs':'m','props':{'Port_list':'80/tcp'}}", SCHA_ERR_INVAL, "belongs to resource n already" },
		{ "{'op':'resource_add','rg':'g','rs':'n2','type':'sc','props':{'Network_resources_used':'ip'}}", 0, "" },
		{ "{'op':'resource_add','rg':'f','rs':'p','type':'sc','props':{'Port_list':'80/tcp'}}", SCHA_ERR_INVAL,
		  "resource n would get the clients of resource p on port 80/tcp of the shared address sa" },
		{ "{'op':'resource_add','rg':'f','rs':'p','type':'sc','props':{'Port_list':'90/tcp'}}", 0, "" },
		{ "{'op':'resource_change','rs':'m','props':{'Port_list':'90/tcp'}}", SCHA_ERR_INVAL, "m would get the clients of resource p" },
		{ "{'op':'resource_add','rg':'l','rs':'q','type':'sc','props':{'Port_list':'80/tcp'}}", 0, "" },
		{ "{'op':'resource_change','rs':'q','props':{'Resource_dependencies':'sa'}}", SCHA_ERR_INVAL, "the clients of resource q" },
	};

	(void)state;
	world_new(3, "g " MANY " Desired_primaries=2: a svc\nf Nodelist=node1,node2: b svc\nl: ip lh");
	world_settle();
	for (size_t i = 0; i < ARRAY_SIZE(uses); i++) {
		struct answer a = world_ask_text(1, uses[i].request);

		if (a.code != (int)uses[i].code || !strstr(a.text, uses[i].says))
			fail_msg("%s: %d %s", uses[i].request, a.code, a.text);
	}
}

static const char *const services_setup[] = {
	"{'op':'type_add','rtr':'RESOURCE_TYPE = SharedAddress; VENDOR_ID = SUNW; START = /s; STOP = /t; FAILOVER = TRUE;'}",
	"{'op':'type_add','rtr':'RESOURCE_TYPE = sc; START = /s; STOP = /t; { PROPERTY = Scalable; DEFAULT = FALSE; }'}",
	"{'op':'resource_add','rg':'f','rs':'sa','type':'SUNW.SharedAddress'}",
	"{'op':'status','rg':'f','rs':'sa','status':'OK','msg':'','found':'host name www is 10.0.0.5'}",
	"{'op':'group_change','rg':'g','props':{'RG_dependencies':'f'}}",
	N("n") "'Network_resources_used':'sa','Port_list':'80/tcp'}}",
	"{'op':'resource_enable','names':['n']}",
};

/* What the nodes need to distribute packets. */
static void test_services(void **state)
{
	static const struct { const char *request, *says; nodeset cut_off; } steps[] = {
		{ "{'op':'resource_change','rs':'n','props':{'Load_balancing_weights':'3@node2,0@1'}}",
		  "'members':7,'name':'n','policy':'LB_WEIGHTED','ports':'80/tcp','probe':0,'round_robin':false,'udp':false,'weak':false,"
		  "'weights':{'1':0,'2':3}}" },
		{ "{'op':'group_switch','rg':'g','nodes':['node2','node3']}",
		  "'here':false,'members':7,'name':'n','policy':'LB_WEIGHTED','ports':'80/tcp','probe':0,"
		  "'round_robin':false,'udp':false,'weak':false,'weights':{'2':3,'3':1}}" },
		{ "{'op':'group_change','rg':'f','props':{'RG_description':'node3 has no public network'}}", "'weak':false,'weights':{'2':3}}",
		  4 },
		{ "{'op':'group_offline','rg':'g'}", "'weights':{}}", 0 },
	};

	(void)state;
	world_new(3, "g " MANY " Desired_primaries=2: a svc\nf: b svc");
	world_settle();
	for (size_t i = 0; i < ARRAY_SIZE(services_setup); i++)
		assert_int_equal(world_ask_text(1, services_setup[i]).code, 0);
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		_cleanup_free_ char *text = NULL;
		json_t *services;
		struct answer a;

		world_cut_off(steps[i].cut_off);
		a = world_ask_text(1, steps[i].request);
		services = rgm_scalable(world_rgm(1));
		text = ju_dump(services);

		for (char *c = text; *c; c++)
			*c = *c == '"' ? '\'' : *c;
		if (a.code || json_array_size(services) != 1 || !strstr(text, steps[i].says))
			fail_msg("%s: %s %s", steps[i].request, a.text, text);
		json_decref(services);
	}
}

/* Each instance says with its value "serves" whether it takes clients. */
static void test_serves(void **state)
{
	static const struct { uint32_t node; const char *serves, *weights; } steps[] = {
		{ 1, "no", "{'2':1}" }, { 1, "last", "{'2':1}" }, { 2, "no", "{'1':1}" }, { 2, "last", "{'1':1,'2':1}" },
		{ 1, "yes", "{'1':1}" }, { 2, "no", "{'1':1}" }, { 1, "no", "{}" },
		{ 2, NULL, "{'2':1}" },         /* a restart forgets the value */
	};

	(void)state;
	world_new(3, "g " MANY " Desired_primaries=2: a svc\nf: b svc");
	world_settle();
	for (size_t i = 0; i < ARRAY_SIZE(services_setup); i++)
		assert_int_equal(world_ask_text(1, services_setup[i]).code, 0);
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		_cleanup_json_ json_t *services = NULL, *want = world_json(steps[i].weights);
		json_t *request = !steps[i].serves ? world_json("{'op':'group_restart','rg':'g','nodes':['node2']}") :
				  ju_pack("{ss,ss,ss,ss,ss,s{ss}}", "op", "status", "rg", "g", "rs", "n", "status", "OK", "msg", "", "values",
					  "serves", steps[i].serves);

		assert_int_equal(world_ask(steps[i].node, request).code, 0);
		world_reboot(3);                /* it gets the values with the snapshot */
		world_settle();
		services = rgm_scalable(world_rgm(3));
		if (!json_equal(ju_obj(json_array_get(services, 0), "weights"), want))
			fail_msg("step %zu: %s", i, ju_dump(services));
	}
}

static int64_t probed_by(uint32_t node)
{
	_cleanup_json_ json_t *services = rgm_scalable(world_rgm(node));

	return ju_int(json_array_get(services, 0), "probe", -1);
}

static bool shows(uint32_t node, const char *text)
{
	_cleanup_json_ json_t *status = rgm_group_status(world_rgm(node), "g");
	_cleanup_free_ char *all = ju_dump(status);

	return strstr(all, text);
}

/* The instances are on node1 and node2. */
static void test_reach(void **state)
{

	(void)state;
	world_new(3, "g " MANY " Desired_primaries=2: a svc\nf: b svc");
	world_settle();
	for (size_t i = 0; i < ARRAY_SIZE(services_setup); i++)
		assert_int_equal(world_ask_text(1, services_setup[i]).code, 0);
	assert_int_equal(world_ask_text(1, "{'op':'resource_enable','names':['sa']}").code, 0);
	world_settle();
	assert_true(probed_by(1) == 2 && probed_by(2) == 0 && probed_by(3) == 1);
	assert_null(rgm_reach_message(world_rgm(1), "n", 2, ""));
	assert_null(rgm_reach_message(world_rgm(3), "n", 2, "a wall"));         /* not its prober */
	world_message(1, rgm_reach_message(world_rgm(1), "n", 2, "a wall"));
	world_settle();
	assert_true(shows(3, "a wall") && shows(3, "FAULTED"));
	assert_null(rgm_reach_message(world_rgm(1), "n", 2, "a wall"));

	/* A joiner gets the fault, and the next prober takes it over. */
	world_crash(3);
	world_dead(3);
	world_boot(3);
	world_settle();
	world_check_equal();
	world_cut_off(node_bit(1));
	world_settle();
	assert_true(shows(3, "a wall") && probed_by(1) == 0 && probed_by(3) == 2);
	world_message(3, rgm_reach_message(world_rgm(3), "n", 2, ""));
	world_settle();
	assert_false(shows(1, "FAULTED"));

	world_message(3, rgm_reach_message(world_rgm(3), "n", 2, "a wall"));
	assert_int_equal(world_ask_text(1, OFF("g")).code, 0);
	assert_false(shows(1, "a wall"));
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_rows), T(test_lost_node), T(test_fewer), T(test_refusals), T(test_shared_addresses), T(test_services),
		T(test_serves), T(test_reach),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
