/* An impaired node is the last choice, but it is a choice, and it keeps its groups. */
#include "rgm_world.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "base/infrastructure.h"
#include "core/rgm/election.h"

#define HUNG IMPAIRMENT_DISK_HUNG
#define PIDS IMPAIRMENT_PIDS

#define ON_1 "ONLINE OFFLINE OFFLINE"
#define ON_2 "OFFLINE ONLINE OFFLINE"
#define ON_3 "OFFLINE OFFLINE ONLINE"

static void begin(const char *groups)
{
	world_new(3, groups);
	world_settle();
}

static void impair(uint32_t id, enum impairment_kind kind)
{
	world_impair(id, kind);
	world_settle();
}

static void must(const char *request)
{
	struct answer answer = world_ask_text(1, request);

	if (answer.code)
		fail_msg("%s: %d %s", request, answer.code, answer.text);
}

static void lose_node1(void)
{
	world_crash(1);
	world_abrupt_president(2);
	world_dead(1);
	world_settle();
}

static void give_over(void)
{
	must(CONTROL("GIVEOVER"));
}

static void evacuate(void)
{
	(void)world_ask_text(1, "{'op':'evacuate','node':'node1'}");
}

static void fail_to_start(void)
{
	must(OFF("g"));
	world_outcome("1:a.Start", 1);
	world_outcome("2:a.Start", 1);
	(void)world_ask_text(1, BRING("g"));
}

static void test_choice(void **state)
{
	static const struct {
		const char *what;
		enum impairment_kind kinds[3];
		void (*event)(void);
		const char *states;
	} rows[] = {
		{ "it keeps its group", { HUNG }, world_settle, ON_1 },
		{ "failover", { 0, PIDS }, lose_node1, ON_3 },
		{ "failover to the last resort", { PIDS, PIDS, PIDS }, lose_node1, ON_2 },
		{ "failover to the lesser evil", { 0, HUNG, PIDS }, lose_node1, ON_3 },
		{ "giveover", { 0, PIDS }, give_over, ON_3 },
		{ "giveover to the last resort", { 0, PIDS, PIDS }, give_over, ON_2 },
		{ "failed starts", { 0, 0, PIDS }, fail_to_start, ON_3 },
		{ "evacuation", { 0, PIDS }, evacuate, ON_3 },
		{ "evacuation to worse nodes", { 0, PIDS, PIDS }, evacuate, ON_1 },
		{ "evacuation to equal nodes", { PIDS, PIDS, PIDS }, evacuate, ON_2 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		begin("g: a svc - SOFT");
		for (uint32_t id = 1; id <= 3; id++)
			impair(id, rows[i].kinds[id - 1]);
		rows[i].event();
		world_expect(rows[i].what, NULL, world_group_states("g"), rows[i].states);
		world_check_equal();
	}
}

static void test_failback_waits(void **state)
{
	begin("g Failback=TRUE: a svc");
	lose_node1();
	impair(1, PIDS);
	world_boot(1);
	world_settle();
	world_check_equal();
	world_expect("impaired", NULL, world_group_states("g"), ON_2);
	impair(1, IMPAIRMENT_NONE);
	world_expect("recovered", NULL, world_group_states("g"), ON_1);
}

static void test_a_joiner_drives_no_group_away(void **state)
{
	begin("g Failback=TRUE: a svc");
	impair(1, HUNG);
	world_crash(3);
	world_dead(3);
	world_boot(3);
	world_settle();
	world_expect("failback", NULL, world_group_states("g"), ON_1);
}

static void test_it_says_why(void **state)
{
	_cleanup_json_ json_t *told = NULL;
	struct answer answer;
	const json_t *node2;

	begin("g: a svc");
	impair(2, HUNG);
	told = rgm_explain(world_rgm(3), "g");
	node2 = json_array_get(ju_arr(told, "nodes"), 1);
	assert_string_equal(ju_str(node2, "why", ""),
			    "but it has a system disk that hangs, so it comes last");
	assert_string_equal(ju_str(node2, "no_takeover_code", ""), "impaired");
	answer = world_ask_text(1, SWITCH("g", "node2"));
	assert_non_null(strstr(answer.text, "the system disk of node2 hangs"));
	world_expect("its start would wait", NULL, world_group_states("g"), ON_1);
	impair(2, PIDS);
	answer = world_ask_text(1, SWITCH("g", "node2"));
	assert_int_equal(answer.code, 0);
	assert_non_null(strstr(answer.text, "may not serve on node2: it is running out of process ids"));
	world_expect("by hand", NULL, world_group_states("g"), ON_2);
}

static void test_a_hung_disk_blocks_all_groups(void **state)
{
	static const struct {
		const char *groups;
		enum impairment_kind kinds[3];
		bool blocks;
	} rows[] = {
		{ "g: a svc", { HUNG }, true },
		{ "g: a svc", { HUNG, HUNG }, true },
		{ "g: a svc", { PIDS } },
		{ "g: a svc", { HUNG, HUNG, PIDS } },
		{ "g: a svc\nstill_serves: b svc", { HUNG } },
		{ "g Suspend_automatic_recovery=TRUE: a svc", { HUNG } },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		begin(rows[i].groups);
		must(SWITCH("g", "node1"));
		for (uint32_t id = 1; id <= 3; id++)
			impair(id, rows[i].kinds[id - 1]);
		assert_false(rgm_hung_disk_blocks_all(world_rgm(1)));
		(void)world_request(1, world_json(OFF("g")));
		world_deliver();
		assert_string_equal(world_group_state("g", 1), "PENDING_OFFLINE");
		assert_int_equal(rgm_hung_disk_blocks_all(world_rgm(1)), rows[i].blocks);
	}
}

static void wait_for(const char *members)
{
	const struct replica_record record = record_of(rs_find(world_rgm(1), "r"));
	json_t *request = world_json("{'op':'record_write','rs':'r','acks':1}");

	ju_set_new(request, "nodes", world_json(members));
	ju_set_int(request, "term", (int64_t)record.term);
	ju_set_int(request, "base", (int64_t)record.serial);
	assert_int_equal(world_ask(1, request).code, 0);
}

static void test_election(void **state)
{
	static const struct {
		const char *what, *members;
		int exit_on_3;
		const char *states;
	} rows[] = {
		{ "equal replicas", "['node2','node3']", 0, ON_3 },
		{ "the only replica", "['node2']", 1, ON_2 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		begin("g: a svc");
		world_output("position: 0 0");
		must("{'op':'type_add','type':'T.role','path':'/r','installed_nodes':'','rtr':'RESOURCE_TYPE "
		     "= role; "
		     "VENDOR_ID = T; RT_BASEDIR = /opt; START = start; STOP = stop; POSITION = position;'}");
		must(OFF("g"));
		must("{'op':'resource_add','rg':'g','rs':'r','type':'T.role','enabled':true}");
		must(BRING("g"));
		wait_for(rows[i].members);
		impair(2, PIDS);
		world_outcome("3:r.Position", rows[i].exit_on_3);
		lose_node1();
		world_expect(rows[i].what, NULL, world_group_states("g"), rows[i].states);
	}
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	const struct CMUnitTest tests[] = {
		T(test_choice),	     T(test_failback_waits), T(test_a_joiner_drives_no_group_away),
		T(test_it_says_why), T(test_election),	     T(test_a_hung_disk_blocks_all_groups)
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
