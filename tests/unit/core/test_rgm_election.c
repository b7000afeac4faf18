/* Elections: the answer of Position, the record and its requests.  tests/scenarios has the choice of a node.
 */
#include "rgm_world.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "core/ops/ops.h"
#include "core/rgm/election.h"
#include "scha_err.h"

#define TYPE_ADD(methods)                                                                                 \
	"{'op':'type_add','type':'T.role','path':'/r','installed_nodes':'','rtr':'RESOURCE_TYPE = role; " \
	"VENDOR_ID = T; RT_BASEDIR = /opt; START = start; STOP = stop; " methods "'}"
#define ADD(rg, rs) "{'op':'resource_add','rg':'" rg "','rs':'" rs "','type':'T.role','enabled':true}"
#define DISABLE	    "{'op':'resource_disable','names':['r']}"
#define REMOVE	    "{'op':'resource_remove','rs':'r'}"

static void must(const char *request)
{
	struct answer answer = world_ask_text(1, request);

	if (answer.code)
		fail_msg("%s: %d %s", request, answer.code, answer.text);
}

static void refused(const char *request, scha_err_t code, const char *says)
{
	struct answer answer = world_ask_text(1, request);

	if (answer.code != (int)code || !strstr(answer.text, says))
		fail_msg("%s: %d %s", request, answer.code, answer.text);
}

/* The resource r is online on node1 in term 1. */
static void begin(void)
{
	world_new(3, "g: a svc\nmany RG_mode=SCALABLE Maximum_primaries=2: b svc");
	world_output("position: 0 0");
	must(TYPE_ADD("POSITION = position; PRENET_START = promote;"));
	must(OFF("g"));
	must(ADD("g", "r"));
	must(BRING("g"));
	(void)world_trace();
}

static struct replica_record record(void)
{
	return record_of(rs_find(world_rgm(2), "r"));
}

/* term, base: the distance from those of the record. */
static json_t *write_request(int term, int base, const char *nodes, int acks)
{
	return ju_pack("{ss,ss,sI,sI,so,si}", "op", "record_write", "rs", "r", "term",
		       (json_int_t)record().term + term, "base", (json_int_t)record().serial + base, "nodes",
		       world_json(nodes), "acks", acks);
}

static void test_the_line_of_position(void **state)
{
	static const struct {
		const char *output, *text; /* text NULL: no position */
		int64_t major, minor;
	} rows[] = {
		{ "position: 3 17", "3 17", 3, 17 },
		{ "position: 3 17 \n", "3 17", 3, 17 },
		{ "stopped\nposition: 3\t017  at 0/11\r\nmore\n", "at 0/11", 3, 17 },
		{ "position: 9223372036854775807 0 x", "x", INT64_MAX, 0 },
		{ "position: 9223372036854775808 0" },
		{ "position: 0 99999999999999999999999" },
		{ "position: 3" },
		{ "position: 3\n17" },
		{ "position: -3 17" },
		{ "position: 3 +17" },
		{ "position: 3 0x11" },
		{ "position: 3 1.5" },
		{ "old position: 3 17" },
		{ "" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct rg_node *on;

		begin();
		must(OFF("g"));
		world_output(rows[i].output);
		(void)world_ask_text(1, BRING("g"));
		on = &rg_find(world_rgm(2), "g")->all.on[1];
		world_expect(rows[i].output, NULL, on->said,
			     rows[i].text ?: "its method Position printed no line \"position: MAJOR MINOR\"");
		if (on->answer != (rows[i].text ? ANSWER_GIVEN : ANSWER_REFUSED) ||
		    (int64_t)on->major != rows[i].major || (int64_t)on->minor != rows[i].minor)
			fail_msg("%s: wrong position", rows[i].output);
	}
}

static void test_a_failed_method_gives_no_position(void **state)
{
	begin();
	must(OFF("g"));
	world_outcome("1:r.Position", 1);
	world_outcome("2:r.Position", -1);
	refused(BRING("g"), SCHA_ERR_FAIL, "node2: its method Position timed out");
	assert_int_equal(election_nodes(rg_find(world_rgm(2), "g"), ANSWER_GIVEN), node_bit(3));

	world_outcome("1:r.Position", 0);
	world_time(499);
	world_settle();
	world_expect("pause", NULL, world_group_states("g"), "OFFLINE OFFLINE OFFLINE");
	world_time(1);
	world_settle();
	world_expect("asked again", NULL, world_group_states("g"), "ONLINE OFFLINE OFFLINE");
}

/* node1 still reads its position for an election that was called off, when the next one asks it. */
static void test_a_late_answer_does_not_count(void **state)
{
	begin();
	must(OFF("g"));
	(void)world_request(1, world_json(BRING("g")));
	world_deliver();
	(void)world_request(1, world_json(OFF("g")));
	world_deliver();
	(void)world_request(1, world_json(BRING("g")));
	world_deliver();
	assert_true(world_wave());
	assert_int_equal(election_nodes(rg_find(world_rgm(2), "g"), ANSWER_GIVEN), 0);
	world_settle();
	world_expect("then", NULL, world_group_states("g"), "ONLINE OFFLINE OFFLINE");
}

static void test_record_write(void **state)
{
	static const struct {
		const char *what;
		uint32_t from;
		int term, base;
		const char *nodes;
		int acks;
		scha_err_t code;
	} rows[] = {
		{ "a replica", 2, 0, 0, "['node3']", 1, SCHA_ERR_STATE },
		{ "an old term", 1, -1, 0, "['node2']", 1, SCHA_ERR_STATE },
		{ "a later term", 1, 1, 0, "['node2']", 1, SCHA_ERR_STATE },
		{ "an old record", 1, 0, -1, "['node2']", 1, SCHA_ERR_SEQID },
		{ "the holder as a member", 1, 0, 0, "['node1','node2']", 1, SCHA_ERR_INVAL },
		{ "too many acks", 1, 0, 0, "['node2','node2']", 2, SCHA_ERR_INVAL },
		{ "members without acks", 1, 0, 0, "['node2']", 0, SCHA_ERR_INVAL },
		{ "negative acks", 1, 0, 0, "[]", -1, SCHA_ERR_INVAL },
		{ "an unknown node", 1, 0, 0, "['node9']", 1, SCHA_ERR_NODE },
		{ "two members", 1, 0, 0, "['node2','node3']", 2, SCHA_ERR_NOERR },
		{ "the same again", 1, 0, 0, "['node2','node3']", 2, SCHA_ERR_NOERR },
		{ "none", 1, 0, 0, "[]", 0, SCHA_ERR_NOERR },
	};

	begin();
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		uint64_t before = record().serial;
		struct answer answer = world_ask(
			rows[i].from, write_request(rows[i].term, rows[i].base, rows[i].nodes, rows[i].acks));

		if (answer.code != (int)rows[i].code || (record().serial == before) != (answer.code != 0) ||
		    (!answer.code &&
		     (record().acks != rows[i].acks || nodeset_count(record().members) != rows[i].acks)))
			fail_msg("%s: %d %s", rows[i].what, answer.code, answer.text);
	}
	must(OFF("g"));
	assert_int_equal(world_ask(1, write_request(0, 0, "['node2']", 1)).code, SCHA_ERR_STATE);
	refused("{'op':'record_write','rs':'a','term':1,'base':1,'nodes':[],'acks':0}", SCHA_ERR_RSRC,
		"its type has no method Position");
}

/* Start waits for the answer, so the answer must not wait for Start. */
static void test_a_method_can_write_while_the_president_changes(void **state)
{
	_cleanup_json_ json_t *request = NULL;
	char id[32];

	begin();
	(void)world_request(1, world_json("{'op':'control','tag':'RESTART','rg':'g','rs':'r'}"));
	world_deliver();
	while (!streq(world_group_state("g", 1), "PENDING_ONLINE"))
		assert_true(world_wave());
	request = write_request(0, 0, "['node2']", 1);
	world_commits(COMMIT_IN_FORCE);
	text_printf(id, sizeof id, "%s", world_request(1, json_incref(request)));
	world_deliver();
	world_abrupt_president(2);
	world_message(1, ops_request_message(request, id, "root", 0));
	world_deliver();
	assert_int_equal(world_answer(id).code, -1);
	world_commits(COMMIT_DURABLE);
	world_deliver();
	assert_int_equal(world_answer(id).code, 0);
}

static void test_stop_follows_a_promotion(void **state)
{
	begin();
	(void)world_request(1, world_json(SWITCH("g", "node2")));
	world_deliver();
	while (!streq(world_group_state("g", 2), "PENDING_ONLINE"))
		assert_true(world_wave());
	must(DISABLE);
	assert_non_null(strstr(world_trace(), "2:r.Prenet_start | 2:r.Stop"));
}

static void test_a_promotion_follows_each_stop(void **state)
{
	begin();
	(void)world_request(1, world_json(DISABLE));
	world_deliver();
	must("{'op':'resource_enable','names':['r']}");
	world_expect("enabled during Stop", NULL, world_trace(), "r.Stop | r.Prenet_start | r.Start");
	must("{'op':'control','tag':'RESOURCE_RESTART','rg':'g','rs':'r'}");
	world_expect("restarted", NULL, world_trace(), "r.Stop | r.Prenet_start | r.Start");
}

static void test_the_next_record_keeps_the_promise(void **state)
{
	begin();
	assert_int_equal(world_ask(1, write_request(0, 0, "['node2','node3']", 1)).code, 0);
	must(SWITCH("g", "node2"));
	assert_true(record().term == 2 && record().holder == 2 && record().acks == 1);
	assert_int_equal(record().members, node_bit(1) | node_bit(3));
}

static void test_the_group_waits_for_the_disks(void **state)
{
	begin();
	world_commits(COMMIT_IN_FORCE);
	(void)world_ask_text(1, SWITCH("g", "node2"));
	assert_int_equal(record().term, 2);
	world_expect("not stored", NULL, world_group_states("g"), "OFFLINE OFFLINE OFFLINE");
	world_abrupt_president(3);
	world_settle();
	world_expect("a new president", NULL, world_group_states("g"), "OFFLINE OFFLINE OFFLINE");
	world_commits(COMMIT_DURABLE);
	world_settle();
	world_expect("stored", NULL, world_group_states("g"), "OFFLINE ONLINE OFFLINE");
	assert_int_equal(record().term, 3);
}

static void test_a_loss_is_accepted_for_one_term(void **state)
{
	begin();
	world_outcome("1:r.Position", 1);
	refused(SWITCH("g", "node2"), SCHA_ERR_FAIL, "the election waits for node1");
	world_commits(COMMIT_IN_FORCE);
	(void)world_ask_text(1, "{'op':'accept_loss','rs':'r','term':2}");
	world_abrupt_president(3);
	world_commits(COMMIT_DURABLE);
	world_settle();
	assert_true(record().term == 3 && record().forced == 2 && record().holder == 2);
}

static void test_a_late_write_begins_the_election_again(void **state)
{
	begin();
	world_commits(COMMIT_SENT);
	(void)world_ask(1, write_request(0, 0, "['node2']", 1));
	world_crash(3);
	world_dead(3);
	world_outcome("1:r.Position", 1);
	(void)world_ask_text(1, SWITCH("g", "node2"));
	(void)world_trace();
	world_commits(COMMIT_DURABLE);
	world_settle();
	world_expect("again", NULL, world_trace(),
		     "2:r.Position r.Position | 2:a.Start 2:r.Prenet_start | 2:r.Start");
}

static void test_a_deleted_resource_leaves_nothing(void **state)
{
	uint64_t term;

	begin();
	must(SWITCH("g", "node2"));
	term = record().term;
	must(DISABLE);
	must(REMOVE);
	assert_null(world_table("rgm_el_r"));
	(void)world_trace();
	(void)world_ask_text(1, ADD("g", "r"));
	assert_null(strstr(world_trace(), "r.Prenet_start")); /* node2 has won for the old resource */
	must(OFF("g"));
	must(BRING("g"));
	assert_true(record().term > term);
}

static void test_the_removal_of_a_record_is_repeated(void **state)
{
	json_t *group;

	begin();
	must(OFF("g"));
	group = json_deep_copy(world_table("rgm_rg_g"));
	json_object_del(group, "rs.r.type");
	json_object_del(group, "rs.r.enabled");
	json_object_del(group, "rs.r.monitored");
	world_commit_error("No space left on device");
	world_load("rgm_rg_g", group);
	world_commit_error(NULL);
	refused(ADD("g", "r"), SCHA_ERR_RECONF, "the record of the deleted resource r");
	world_time(RECORD_PAUSE_MS);
	must(ADD("g", "r"));
	assert_int_equal(record().term, 0);
}

static void test_refusals(void **state)
{
	begin();
	refused(ADD("g", "s"), SCHA_ERR_INVAL, "give them a group each");
	refused(ADD("many", "s"), SCHA_ERR_INVAL, "needs a failover group");
	refused("{'op':'accept_loss','rs':'r','term':1}", SCHA_ERR_STATE, "no election of resource r waits");
	must("{'op':'group_change','rg':'g','props':{'RG_affinities':'++many'}}");
	world_outcome("2:r.Position", 1);
	must(SWITCH("many", "node2"));
	refused("{'op':'accept_loss','rs':'r','term':2}", SCHA_ERR_STATE, "node1 has all commits");
}

static void test_terms_are_skipped_only_while_the_group_is_off(void **state)
{
	begin();
	refused("{'op':'record_skip','rs':'r','term':20}", SCHA_ERR_STATE, "must be offline");
	must(OFF("g"));
	must("{'op':'record_skip','rs':'r','term':20}");
	refused("{'op':'record_skip','rs':'r','term':19}", SCHA_ERR_INVAL, "between 21 and");
	must(BRING("g"));
	assert_int_equal(record().term, 21);
}

/* As after a demotion with Durability=ASYNC: the record has no member, but the others are as far. */
static void test_a_holder_in_standby_loses_a_tie(void **state)
{
	json_t *infrastructure;

	begin();
	must(OFF("g"));
	infrastructure = json_deep_copy(world_table("infrastructure"));
	ju_set_str(infrastructure, "cluster.nodes.1.properties.standby", "yes");
	world_load("infrastructure", infrastructure);
	assert_true(world_rgm(2)->node[1].standby);
	must(BRING("g"));
	assert_int_equal(record().holder, 2);
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_the_line_of_position),
		T(test_a_failed_method_gives_no_position),
		T(test_a_late_answer_does_not_count),
		T(test_record_write),
		T(test_a_method_can_write_while_the_president_changes),
		T(test_stop_follows_a_promotion),
		T(test_a_promotion_follows_each_stop),
		T(test_the_next_record_keeps_the_promise),
		T(test_the_group_waits_for_the_disks),
		T(test_a_loss_is_accepted_for_one_term),
		T(test_a_late_write_begins_the_election_again),
		T(test_a_deleted_resource_leaves_nothing),
		T(test_the_removal_of_a_record_is_repeated),
		T(test_refusals),
		T(test_a_holder_in_standby_loses_a_tie),
		T(test_terms_are_skipped_only_while_the_group_is_off),

	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
