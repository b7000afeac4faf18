/* The request config_change: which methods run in which order, how many commits it takes, and what is left
 * after a failure. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "core/ccr/ccr.h"
#include "core/rgm/model.h"
#include "rgm_world.h"
#include "scha_err.h"

#define CHANGE(members)	   "{'op':'config_change'," members "}"
#define GROUP(name, keys)  "'rgm_rg_" name "':{'rg.managed':'TRUE'," keys "}"
#define RS(name, type)	   "'rs." name ".type':'" type "','rs." name ".enabled':'TRUE'"
#define NEEDS(name, other) "'rs." name ".prop.Resource_dependencies':'" other "'"
#define STOP(tables)	   CHANGE("'stop':true,'tables':{" tables "}")
#define STORAGE                                                                                              \
	"'rgm_rt_SUNW.HAStoragePlus':{'rtr':'RESOURCE_TYPE = HAStoragePlus; VENDOR_ID = SUNW; RT_BASEDIR = " \
	"/opt; START = a; STOP = b;'}"
#define ON_STORAGE                                \
	CHANGE("'start':['n'],'tables':{" STORAGE \
	       "," GROUP("n", RS("s", "SUNW.HAStoragePlus") "," RS("a", "SIM.all") "," NEEDS("a", "s")) "}")
#define REMOVE_BOTH \
	CHANGE("'stop':true,'steps':[{'op':'group_remove','rg':'h'},{'op':'group_remove','rg':'g'}]")

static uint64_t last_commit(void)
{
	return ccr_last_commit(world_rgm(2)->ccr);
}

static void add_table(const char *table, const json_t *data, void *ctx)
{
	ju_set_new(ctx, table, json_deep_copy(data));
}

static json_t *all_tables(void)
{
	json_t *tables = json_object();

	ccr_each(world_rgm(2)->ccr, add_table, tables);
	return tables;
}

static void begin(const char *groups)
{
	world_new(2, groups);
	world_load("infrastructure",
		   ju_pack("{ss,ss}", "cluster.nodes.1.name", "node1", "cluster.nodes.2.name", "node2"));
	world_settle();
	(void)world_trace();
}

/* says: a part of the refusal; NULL: success.  After a refusal all tables are as before. */
static const struct {
	const char *what, *groups, *fails, *request, *says, *trace;
	unsigned commits;
} rows[] = {
	{ "groups that name each other", "", NULL,
	  CHANGE("'start':['g','h'],'tables':{" GROUP(
		  "g", "'rg.prop.RG_affinities':'+h'," RS("a", "SIM.all") "," NEEDS(
			       "a", "b")) "," GROUP("h",
						    "'rg.prop.RG_affinities':'+g'," RS("b", "SIM.all")) "}"),
	  NULL,
	  "2:a.Validate 2:b.Validate a.Validate b.Validate | 2:a.Init 2:b.Init a.Init b.Init | b.Start | "
	  "a.Start",
	  1 },
	{ "a dry run", "", NULL, CHANGE("'check':true,'tables':{" GROUP("g", RS("a", "SIM.all")) "}"), NULL,
	  "2:a.Validate a.Validate", 0 },
	{ "one Validate refuses all", "", "2:b.Validate",
	  CHANGE("'tables':{" GROUP("g", RS("a", "SIM.all")) "," GROUP("h", RS("b", "SIM.all")) "}"),
	  "Validate refused the change on node2", "2:a.Validate 2:b.Validate a.Validate b.Validate", 0 },
	{ "a circle through two tables", "", NULL,
	  CHANGE("'tables':{" GROUP("g", RS("a", "SIM.svc") "," NEEDS("a", "b")) "," GROUP(
		  "h", RS("b", "SIM.svc") "," NEEDS("b", "a")) "}"),
	  "circular: a -> b -> a", "", 0 },
	{ "one name twice", "", NULL,
	  CHANGE("'tables':{" GROUP("g", RS("a", "SIM.svc")) "," GROUP("h", RS("a", "SIM.svc")) "}"),
	  "resource a exists already", "", 0 },
	{ "one name twice after a move", "g: a svc", NULL,
	  STOP("'rgm_rg_g':null," GROUP("h", RS("a", "SIM.svc")) "," GROUP("i", RS("a", "SIM.svc"))),
	  "in two groups", "", 0 },
	{ "an old copy", "g: a svc", NULL,
	  CHANGE("'bases':{'rgm_rg_g':9999},'tables':{" GROUP("g", RS("a", "SIM.svc")) "}"),
	  "changed meanwhile", "", 0 },
	{ "nothing stops unasked", "g: a svc", NULL, CHANGE("'tables':{'rgm_rg_g':null}"),
	  "resource a is enabled", "", 0 },
	{ "what stays needs it", "g: a svc b\nh: b svc", NULL, STOP("'rgm_rg_h':null"),
	  "resource a of group g depends on b", "", 0 },
	{ "what stays names it", "g RG_affinities=+h: a svc\nh: b svc", NULL, STOP("'rgm_rg_h':null"),
	  "g names h", "", 0 },
	{ "steps build on each other", "", NULL,
	  CHANGE("'start':['g'],'steps':[{'op':'group_add','rg':'g'},{'op':'resource_add','rg':'g','rs':'a','"
		 "type':'all','enabled':true},"
		 "{'op':'group_manage','rg':'g'}]"),
	  NULL, "2:a.Validate a.Validate | 2:a.Init a.Init | a.Start", 1 },
	{ "many switches", "g: a svc b\nh: b svc", NULL,
	  CHANGE("'steps':[{'op':'resource_disable','names':['a']},{'op':'resource_disable','names':['b']}]"),
	  NULL, "a.Stop | b.Stop", 1 },
	{ "a weak dependency orders them, too", "g: a svc w:b - d\nh: b svc - - d", NULL,
	  CHANGE("'steps':[{'op':'resource_enable','names':['b']},{'op':'resource_enable','names':['a']}]"),
	  NULL, "b.Start | a.Start", 1 },
	{ "a step that is refused", "g: a svc b\nh: b svc\ni: c svc", NULL,
	  CHANGE("'steps':[{'op':'resource_disable','names':['c']},{'op':'resource_disable','names':['b']}]"),
	  "depends on b", "", 0 },
	{ "a property of a group", "g: a all", NULL,
	  CHANGE("'tables':{" GROUP("g", "'rg.prop.Pathprefix':'/x'," RS("a", "SIM.all")) "}"), NULL,
	  "2:a.Validate a.Validate | a.Update", 1 },
	{ "Validate comes before the stop", "g: a full", "1:a.Validate",
	  STOP(GROUP("g", RS("a", "SIM.full") ",'rs.a.ext.User':'x'")), "Validate refused",
	  "2:a.Validate a.Validate", 0 },
	{ "only when disabled: its user stops, too", "g: a full\nh: b svc a", NULL,
	  STOP(GROUP("g", RS("a", "SIM.full") ",'rs.a.ext.User':'x'")), NULL,
	  "2:a.Validate a.Validate | b.Stop | a.Monitor_stop | a.Stop | a.Postnet_stop | a.Prenet_start | "
	  "a.Start | a.Monitor_start b.Start",
	  2 },
	{ "another type", "g: a boot", NULL, STOP(GROUP("g", RS("a", "SIM.all"))), NULL,
	  "2:a.Validate a.Validate | a.Stop | 2:a.Fini a.Fini | 2:a.Init a.Init | a.Start", 3 },
	{ "removal, in the order of the groups", "g RG_dependencies=h: a boot\nh: b boot", NULL, REMOVE_BOTH,
	  NULL, "a.Stop | b.Stop | 2:a.Fini 2:b.Fini a.Fini b.Fini", 4 },
	{ "a user that loses its dependency goes on", "g: a svc o:b\nh: b svc", NULL,
	  STOP("'rgm_rg_h':null," GROUP("g", RS("a", "SIM.svc"))), NULL, "b.Stop", 3 },
	{ "a stop that fails", "g: a svc\nh: b svc", "1:b.Stop", REMOVE_BOTH, "h failed to stop",
	  "a.Stop b.Stop | a.Start", 2 },
	{ "a group loses its node", "g: a svc", NULL,
	  STOP(GROUP("g", "'rg.prop.Nodelist':'node2'," RS("a", "SIM.svc"))), NULL, "a.Stop | 2:a.Start", 2 },
	{ "Validate waits for the storage", "", NULL, ON_STORAGE, NULL,
	  "s.Start | 2:a.Validate a.Validate | 2:a.Init a.Init | a.Start", 2 },
	{ "and refuses then", "", "1:a.Validate", ON_STORAGE, "Validate refused",
	  "s.Start | 2:a.Validate a.Validate | s.Stop", 4 },
};

static void test_rows(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		begin(rows[i].groups);
		_cleanup_json_ json_t *before = all_tables(), *after = NULL;
		uint64_t first = last_commit();
		struct answer answer;

		if (rows[i].fails)
			world_outcome(rows[i].fails, 1);
		answer = world_ask_text(2, rows[i].request);
		after = all_tables();
		if (rows[i].says ? answer.code <= 0 || !strstr(answer.text, rows[i].says) ||
					   !json_equal(before, after)
				 : answer.code != 0)
			fail_msg("%s: %d %s", rows[i].what, answer.code, answer.text);
		world_expect(rows[i].what, "methods", world_trace(), rows[i].trace);
		if (last_commit() - first != rows[i].commits || json_object_get(after, PLAN_TABLE))
			fail_msg("%s: %u commits", rows[i].what, (unsigned)(last_commit() - first));
		assert_null(world_rgm(2)->drafts);
		world_check_equal();
	}
}

/* After each wave of methods in turn. */
static void test_next_president_undoes_the_plan(void **state)
{
	(void)state;
	for (int waves = 0; waves < 3; waves++) {
		begin("g RG_dependencies=h: a boot\nh: b boot");
		_cleanup_json_ json_t *before = all_tables(), *after = NULL;

		(void)world_request(1, world_json(REMOVE_BOTH));
		world_deliver();
		for (int i = 0; i < waves; i++) {
			assert_true(world_wave());
			world_deliver();
		}
		assert_non_null(world_table(PLAN_TABLE));
		world_crash(1);
		world_dead(1);
		world_settle();
		after = all_tables();
		assert_true(json_equal(before, after));
		assert_string_equal(world_resource_state("a", 2), "ONLINE");
	}
}

static void test_plan_keeps_its_tables(void **state)
{
	const char *other;

	(void)state;
	begin("g: a svc\nh: b svc\ni: c svc");
	(void)world_request(1, world_json(REMOVE_BOTH));
	world_deliver();
	other = world_request(2, world_json(BRING("g")));
	world_deliver();
	assert_int_equal(world_answer(other).code, SCHA_ERR_STATE);
	assert_non_null(strstr(world_answer(other).text, "is changing table rgm_rg_g"));
	other = world_request(2, world_json("{'op':'group_change','rg':'i','props':{'Failback':'TRUE'}}"));
	world_deliver();
	assert_int_equal(world_answer(other).code, 0);
	world_settle();
	assert_null(world_table("rgm_rg_g"));
}

/* A switch needs no commit, so it can come between. */
static void test_nothing_is_removed_while_it_runs(void **state)
{
	char removal[64];

	(void)state;
	begin("g: a svc\nh: b svc");
	world_slow("1:b.Stop");
	text_printf(removal, sizeof removal, "%s", world_request(1, world_json(REMOVE_BOTH)));
	world_deliver();
	assert_true(world_wave());
	(void)world_request(2, world_json(SWITCH("g", "node2")));
	world_settle();
	assert_non_null(strstr(world_answer(removal).text, "g has not left node2"));
	assert_string_equal(world_resource_state("a", 2), "ONLINE");
	assert_string_equal(world_resource_state("b", 1), "ONLINE");
}

#define NEW_USER(name) RS(name, "SIM.full") ",'rs." name ".ext.User':'x'"
#define BESIDE_B(keys) STOP(GROUP("g", keys) "," GROUP("h", NEW_USER("b")))

/* Moves both groups to node2, and sends the request.  Returns the id of the request when `a` has stopped,
 * and Stop of `b` still runs. */
static const char *begin_slow_plan(const char *request)
{
	static char id[64];

	begin("g: a full\nh: b full");
	assert_int_equal(world_ask_text(2, SWITCH("g", "node2")).code, 0);
	assert_int_equal(world_ask_text(2, SWITCH("h", "node2")).code, 0);
	world_slow("2:b.Stop");
	text_printf(id, sizeof id, "%s", world_request(2, world_json(request)));
	for (world_deliver(); !streq(world_resource_state("a", 2), "OFFLINE"); world_deliver())
		assert_true(world_wave());
	return id;
}

static const char *state_of_a_after(int64_t ms)
{
	world_time(ms);
	(void)world_request(2, world_json("{'op':'cluster_notice','text':'any event'}"));
	world_deliver();
	assert_string_equal(world_resource_state("b", 2), "STOPPING");
	return world_resource_state("a", 2);
}

static void test_group_goes_ahead_of_a_slow_stop(void **state)
{
	const char *id = begin_slow_plan(BESIDE_B(NEW_USER("a")));

	(void)state;
	assert_string_equal(state_of_a_after(1000), "OFFLINE");
	assert_string_equal(state_of_a_after(1000), "STARTING");
	assert_string_equal(ju_str(world_table("rgm_rg_g"), "rs.a.ext.User", ""), "x");
	(void)world_trace();
	world_settle();
	assert_null(strstr(world_trace(), "a.Stop"));
	assert_int_equal(world_answer(id).code, 0);
	assert_null(world_table(PLAN_TABLE));
}

static void test_group_that_names_another_waits(void **state)
{
	(void)state;
	(void)begin_slow_plan(BESIDE_B(NEW_USER("a") "," NEEDS("a", "b")));
	assert_string_equal(state_of_a_after(2000), "OFFLINE");
	assert_null(json_object_get(world_table("rgm_rg_g"), "rs.a.ext.User"));
}

static void test_what_went_ahead_is_undone(void **state)
{
	const char *id = begin_slow_plan(BESIDE_B(NEW_USER("a")));

	(void)state;
	assert_string_equal(state_of_a_after(2000), "STARTING");
	world_outcome("2:b.Stop", 1);
	world_settle();
	assert_non_null(strstr(world_answer(id).text, "h failed to stop"));
	assert_null(json_object_get(world_table("rgm_rg_g"), "rs.a.ext.User"));
	assert_string_equal(world_resource_state("a", 2), "ONLINE");
}

static void test_dead_president_is_dropped_during_its_plan(void **state)
{
	const char *drop;

	(void)begin_slow_plan(BESIDE_B(NEW_USER("a")));
	world_crash(1);
	world_dead(1);
	drop = world_request(
		2, world_json("{'op':'group_change','rg':'h','force':true,'props':{'Nodelist':'node2'}}"));
	world_deliver();
	assert_int_equal(world_answer(drop).code, 0);
	assert_string_equal(state_of_a_after(2000), "STARTING");
	assert_null(json_object_get(world_table("rgm_rg_g"), "rs.a.ext.User"));
	world_settle();
	assert_null(world_table(PLAN_TABLE));
	assert_string_equal(ju_str(world_table("rgm_rg_h"), "rg.prop.Nodelist", ""), "node2");
}

/* What a Validate method reads. */
static void test_draft(void **state)
{
	const struct rgm *draft;
	char id[64];

	(void)state;
	begin("g: a all\nh: c svc - - d");
	text_printf(
		id, sizeof id, "%s",
		world_request(1, world_json(CHANGE(
					 "'steps':[{'op':'resource_add','rg':'g','rs':'b','type':'all'},{'op'"
					 ":'resource_remove','rs':'c'},"
					 "{'op':'group_change','rg':'g','props':{'Pathprefix':'/new'}}]"))));
	world_deliver();
	draft = rgm_draft(world_rgm(2), id);
	assert_non_null(rs_find(draft, "b"));
	assert_null(rs_find(draft, "c"));
	assert_null(rs_find(world_rgm(2), "b"));
	_cleanup_json_ json_t *of_old = rgm_before_validate(world_rgm(2), "a", rgm_group_json(draft, "g"));
	_cleanup_json_ json_t *of_new = rgm_before_validate(world_rgm(2), "b", rgm_group_json(draft, "g"));

	assert_string_equal(ju_str(ju_obj(of_old, "properties"), "Pathprefix", "?"), "");
	assert_int_equal(json_array_size(ju_arr(of_old, "resources")), 2);
	assert_int_equal(json_array_size(ju_arr(of_new, "resources")), 1);
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_rows),
		T(test_next_president_undoes_the_plan),
		T(test_plan_keeps_its_tables),
		T(test_nothing_is_removed_while_it_runs),
		T(test_group_goes_ahead_of_a_slow_stop),
		T(test_group_that_names_another_waits),
		T(test_what_went_ahead_is_undone),
		T(test_dead_president_is_dropped_during_its_plan),
		T(test_draft),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
