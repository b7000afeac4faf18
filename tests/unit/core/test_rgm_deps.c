/* All kinds of dependencies, inside a group and across groups.  Each row has the groups, a request, and the methods that run in each wave. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "core/rgm/model.h"
#include "rgm_world.h"
#include "scha_err.h"

#define RESTART(group, rs)  "{'op':'control','tag':'RESOURCE_RESTART','rg':'" group "','rs':'" rs "'}"
#define RESTARTED(group, rs) "{'op':'control','tag':'RESOURCE_IS_RESTARTED','rg':'" group "','rs':'" rs "'}"
#define DISABLE(rs)     "{'op':'resource_disable','names':['" rs "']}"
#define ENABLE(rs)      "{'op':'resource_enable','names':['" rs "']}"

/* Two nodes.  Resource d of group g has the dependency, on resources of groups a and b.  Where it matters, the groups have different
 * Nodelists. */
static const struct {
	const char *what, *groups;
	const char *fails;              /* method that always fails; NULL: none */
	const char *start;              /* methods that run when the cluster starts */
	const char *states;             /* states of g after that */
	const char *request, *trace;    /* next request, and the methods that it runs; NULL: none */
	const char *after;              /* states of g after the request */
} rows[] = {
	/* ---- inside a group ---- */
	{ "weak: order only", "g: d svc w:p; p svc", NULL, "p.Start | d.Start", "ONLINE OFFLINE", OFF("g"), "d.Stop | p.Stop",
	  "OFFLINE OFFLINE" },
	{ "weak: a failed start is a start", "g: d svc w:p; p svc", "1:p.Start", "p.Start | d.Start", "ONLINE_FAULTED OFFLINE", NULL,
	  NULL, NULL },
	{ "weak: does not wait for a resource that cannot start", "g: d svc w:p; p svc q; q svc", "1:q.Start", "q.Start | d.Start",
	  "ONLINE_FAULTED OFFLINE", NULL, NULL, NULL },
	{ "weak: disabled", "g: d svc w:p; p svc - - d", NULL, "d.Start", "ONLINE OFFLINE", NULL, NULL, NULL },
	{ "weak: p may be disabled while d runs", "g: d svc w:p; p svc", NULL, "p.Start | d.Start", "ONLINE OFFLINE", DISABLE("p"), "p.Stop",
	  "ONLINE OFFLINE" },
	{ "weak: a restart of p does not restart d", "g: d svc w:p; p svc", NULL, "p.Start | d.Start", "ONLINE OFFLINE", RESTART("g", "p"),
	  "p.Stop | p.Start", "ONLINE OFFLINE" },
	{ "restart: d restarts after p", "g: d app r:p; p svc", NULL, "p.Start | d.Start | d.Monitor_start", "ONLINE OFFLINE", RESTART("g", "p"),
	  "p.Stop | p.Start | d.Monitor_stop | d.Stop | d.Start | d.Monitor_start", "ONLINE OFFLINE" },
	{ "restart: also after the agent has restarted p itself", "g: d svc r:p; p svc; s svc p", NULL, "p.Start | d.Start s.Start",
	  "ONLINE OFFLINE", RESTARTED("g", "p"), "d.Stop | d.Start", "ONLINE OFFLINE" },
	{ "restart: a chain", "g: d svc r:p; p svc r:q; q svc", NULL, "q.Start | p.Start | d.Start", "ONLINE OFFLINE",
	  RESTART("g", "q"), "q.Stop | q.Start | p.Stop | p.Start | d.Stop | d.Start", "ONLINE OFFLINE" },
	{ "offline-restart: d stops before p", "g: d app o:p; p svc", NULL, "p.Start | d.Start | d.Monitor_start", "ONLINE OFFLINE",
	  RESTART("g", "p"), "d.Monitor_stop | d.Stop | p.Stop | p.Start | d.Start | d.Monitor_start", "ONLINE OFFLINE" },
	{ "offline-restart: p is disabled while d runs", "g: d svc o:p; p svc", NULL, "p.Start | d.Start", "ONLINE OFFLINE", DISABLE("p"),
	  "d.Stop | p.Stop", "PENDING_ONLINE_BLOCKED OFFLINE" },
	{ "offline-restart: a chain", "g: d svc o:p; p svc o:q; q svc", NULL, "q.Start | p.Start | d.Start", "ONLINE OFFLINE",
	  RESTART("g", "q"), "d.Stop | p.Stop | q.Stop | q.Start | p.Start | d.Start", "ONLINE OFFLINE" },
	{ "offline-restart: p fails to start", "g: d svc o:p; p svc", "1:p.Start", "p.Start", "ONLINE_FAULTED OFFLINE", NULL, NULL,
	  NULL },
	{ "the strongest list counts", "g: d svc w:p,o:p,p; p svc", NULL, "p.Start | d.Start", "ONLINE OFFLINE", RESTART("g", "p"),
	  "d.Stop | p.Stop | p.Start | d.Start", "ONLINE OFFLINE" },
	{ "on the other node only", "g: d svc p@node2; p svc", NULL, "d.Start p.Start", "ONLINE OFFLINE", SWITCH("g", "node2"),
	  "d.Stop p.Stop | 2:p.Start | 2:d.Start", "OFFLINE ONLINE" },
	/* ---- across groups ---- */
	{ "strong: waits", "a: p svc\ng: d full p", NULL, "p.Start | d.Prenet_start | d.Start | d.Monitor_start", "ONLINE OFFLINE",
	  OFF("a"), "p.Stop", "ONLINE OFFLINE" },
	{ "strong: on another node", "a Nodelist=node2: p svc\ng: d svc p", NULL, "2:p.Start | d.Start", "ONLINE OFFLINE", OFF("g"),
	  "d.Stop", "OFFLINE OFFLINE" },
	{ "strong: not on the same node", "a Nodelist=node2: p svc\ng: d svc p{LOCAL_NODE}; e svc", NULL, "2:p.Start e.Start",
	  "PENDING_ONLINE_BLOCKED OFFLINE", SWITCH("g", "node2"), "e.Stop | 2:d.Start 2:e.Start", "OFFLINE ONLINE" },
	{ "strong: blocked until p is online", "a Auto_start_on_new_cluster=FALSE: p svc\ng: d svc p; e svc d; f svc", NULL, "f.Start",
	  "PENDING_ONLINE_BLOCKED OFFLINE", BRING("a"), "p.Start | d.Start | e.Start", "ONLINE OFFLINE" },
	{ "strong: blocked if p fails to start", "a: p svc\ng: d svc p", "1:p.Start", "p.Start", "PENDING_ONLINE_BLOCKED OFFLINE",
	  OFF("g"), "", "OFFLINE OFFLINE" },
	{ "strong: a restart of p does not restart d", "a: p svc\ng: d svc p", NULL, "p.Start | d.Start", "ONLINE OFFLINE", RESTART("a", "p"),
	  "p.Stop | p.Start", "ONLINE OFFLINE" },
	{ "strong: on one node only", "a Auto_start_on_new_cluster=FALSE: p svc\ng: d svc p@node2", NULL, "d.Start", "ONLINE OFFLINE",
	  SWITCH("g", "node2"), "d.Stop", "OFFLINE PENDING_ONLINE_BLOCKED" },
	{ "weak: waits while p is starting", "a: p svc\ng: d svc w:p", NULL, "p.Start | d.Start", "ONLINE OFFLINE", OFF("a"), "p.Stop",
	  "ONLINE OFFLINE" },
	{ "weak: does not wait if p does not start", "a Auto_start_on_new_cluster=FALSE: p svc\ng: d svc w:p", NULL, "d.Start", "ONLINE OFFLINE",
	  NULL, NULL, NULL },
	{ "weak: does not wait if p fails to start", "a: p svc\ng: d svc w:p", "1:p.Start", "p.Start | d.Start", "ONLINE OFFLINE", NULL, NULL, NULL },
	{ "restart: d restarts after p", "a: p svc\ng: d svc r:p", NULL, "p.Start | d.Start", "ONLINE OFFLINE", RESTART("a", "p"),
	  "p.Stop | p.Start | d.Stop | d.Start", "ONLINE OFFLINE" },
	{ "restart: also if p moves to another node", "a: p svc\ng: d svc r:p", NULL, "p.Start | d.Start", "ONLINE OFFLINE",
	  SWITCH("a", "node2"), "p.Stop | 2:p.Start | d.Stop | d.Start", "ONLINE OFFLINE" },
	{ "restart: also after the agent has restarted p itself", "a: p svc\ng: d svc r:p", NULL, "p.Start | d.Start", "ONLINE OFFLINE",
	  RESTARTED("a", "p"), "d.Stop | d.Start", "ONLINE OFFLINE" },
	{ "offline-restart: d stops before p, and waits", "a: p svc\ng: d svc o:p; e svc", NULL, "e.Start p.Start | d.Start",
	  "ONLINE OFFLINE", OFF("a"), "d.Stop | p.Stop", "PENDING_ONLINE_BLOCKED OFFLINE" },
	{ "offline-restart: d starts again after p", "a: p svc\ng: d svc o:p", NULL, "p.Start | d.Start", "ONLINE OFFLINE", SWITCH("a", "node2"),
	  "d.Stop | p.Stop | 2:p.Start | d.Start", "ONLINE OFFLINE" },
	{ "offline-restart: a restart", "a: p svc\ng: d svc o:p", NULL, "p.Start | d.Start", "ONLINE OFFLINE", RESTART("a", "p"),
	  "d.Stop | p.Stop | p.Start | d.Start", "ONLINE OFFLINE" },
	{ "offline-restart: p is disabled while d runs", "a: p svc\ng: d svc o:p", NULL, "p.Start | d.Start", "ONLINE OFFLINE", DISABLE("p"),
	  "d.Stop | p.Stop", "PENDING_ONLINE_BLOCKED OFFLINE" },
	{ "offline-restart: with all its methods", "a: p svc\ng: d full o:p", NULL,
	  "p.Start | d.Prenet_start | d.Start | d.Monitor_start", "ONLINE OFFLINE", SWITCH("a", "node2"),
	  "d.Monitor_stop | d.Stop | d.Postnet_stop | p.Stop | 2:p.Start | d.Prenet_start | d.Start | d.Monitor_start",
	  "ONLINE OFFLINE" },
	{ "offline-restart: LOCAL_NODE", "a Nodelist=node2: p svc\ng Nodelist=node2,node1: d svc o:p{LOCAL_NODE}", NULL,
	  "2:p.Start | 2:d.Start", "OFFLINE ONLINE", OFF("a"), "2:d.Stop | 2:p.Stop", "OFFLINE PENDING_ONLINE_BLOCKED" },
	{ "both ways between two groups", "a: p svc; q svc d\ng: d svc p", NULL, "p.Start | d.Start | q.Start", "ONLINE OFFLINE",
	  OFF("a"), "p.Stop q.Stop", "ONLINE OFFLINE" },
};

static void test_rows(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		world_new(2, rows[i].groups);
		if (rows[i].fails)
			world_outcome(rows[i].fails, 1);
		world_settle();
		world_expect(rows[i].what, "start", world_trace(), rows[i].start);
		world_expect(rows[i].what, "states", world_group_states("g"), rows[i].states);
		if (!rows[i].request)
			continue;
		struct answer a = world_ask_text(1, rows[i].request);

		if (a.code)
			fail_msg("%s: %s: %d %s", rows[i].what, rows[i].request, a.code, a.text);
		world_expect(rows[i].what, "then", world_trace(), rows[i].trace);
		world_expect(rows[i].what, "states then", world_group_states("g"), rows[i].after);
	}
}

/* The node of p crashes.  A resource with an offline-restart dependency on p stops, and a resource that needs p must not start. */
static void test_death(void **state)
{
	(void)state;
	world_new(3, "a Nodelist=node2,node3: p svc\ng: d svc o:p; e svc r:p; s svc p");
	world_settle();
	(void)world_trace();
	world_crash(2);
	world_settle();
	world_expect("lost", "trace", world_trace(), "d.Stop");
	world_expect("lost", "states", world_group_states("g"), "PENDING_ONLINE_BLOCKED OFFLINE OFFLINE");
	world_dead(2);
	world_settle();
	world_expect("dead", "trace", world_trace(), "3:p.Start | d.Start e.Stop | e.Start");
	world_expect("dead", "states", world_group_states("g"), "ONLINE OFFLINE OFFLINE");
}

/* A lost node may have started a resource with an offline-restart dependency on p.  So the stop of p waits until the node is declared dead. */
static void test_stop_under_a_lost_node(void **state)
{
	(void)state;
	world_new(3, "a: p svc\ng Auto_start_on_new_cluster=FALSE Nodelist=node2: d svc o:p; e svc o:p - d");
	world_settle();
	(void)world_trace();
	world_crash(3);
	assert_int_equal(world_ask_text(1, RESTART("a", "p")).code, 0);
	world_expect("not on its nodes", "trace", world_trace(), "p.Stop | p.Start");
	world_crash(2);
	(void)world_request(1, world_json(OFF("a")));
	world_settle();
	world_expect("lost", "trace", world_trace(), "");
	world_dead(2);
	world_settle();
	world_expect("dead", "trace", world_trace(), "p.Stop");
}

/* d wants to start at the moment when p is to stop.  The log orders the two messages.  If the stop comes first, d does not start. */
static void test_start_meets_stop(void **state)
{
	(void)state;
	world_new(2, "a: p svc\ng Auto_start_on_new_cluster=FALSE Nodelist=node2: d svc o:p");
	world_settle();
	(void)world_trace();
	(void)world_request(1, world_json(OFF("a")));
	(void)world_request(2, world_json(BRING("g")));
	world_settle();
	world_expect("off first", "trace", world_trace(), "p.Stop");
	world_expect("off first", "states", world_group_states("g"), "? PENDING_ONLINE_BLOCKED");
	assert_int_equal(world_ask_text(1, BRING("a")).code, 0);
	world_expect("back", "trace", world_trace(), "p.Start | 2:d.Start");
	assert_int_equal(world_ask_text(1, OFF("g")).code, 0);
	(void)world_trace();
	for (uint32_t id = 1; id <= 2; id++)    /* so its start needs no claim, which would come after the stop */
		((struct rt *)rs_find(world_rgm(id), "d")->rt)->holds.only = true;
	(void)world_request(2, world_json(BRING("g")));
	(void)world_request(1, world_json(OFF("a")));
	world_settle();
	world_expect("on first", "trace", world_trace(), "2:d.Start | 2:d.Stop | p.Stop");
}

/* Does p.Stop begin while d runs?  A method runs from its wave to the next one. */
static bool stops_under(char *trace)
{
	bool up = false;

	for (char *wave = trace, *next; wave; wave = next) {
		next = strstr(wave, " | ");
		if (next) {
			*next = '\0';
			next += 3;
		}
		if (strstr(wave, "2:d.Start"))
			up = true;
		if (strstr(wave, " p.Stop") || strncmp(wave, "p.Stop", 6) == 0)
			if (up)
				return true;
		if (strstr(wave, "2:d.Stop"))
			up = false;
	}
	return false;
}

/* Node 1 is far behind in the log.  When it wants to stop p again, it delivers its own announcement of the previous stop.  It must not take
 * this for the new announcement, which node 2 has not delivered yet. */
static void test_an_old_word_does_not_count(void **state)
{
	(void)state;
	for (size_t lag = 0; lag <= 12; lag++)
		for (unsigned pace = 1; pace <= 6; pace++) {
			world_new(2, "a: p svc r:q\nb Nodelist=node2: q svc\ng Nodelist=node2: d svc o:p");
			world_settle();
			world_abrupt_president(2);
			world_lag(1, lag);
			for (unsigned wave = 0; wave < 40; wave++) {
				if (wave < 20 && wave % 4 == 0)
					(void)world_request(2, world_json(RESTARTED("b", "q")));
				for (unsigned i = 0; i < pace; i++)
					world_message(2, world_json("{'t':'rgm.nothing'}"));
				world_deliver();
				(void)world_wave();
			}
			_cleanup_free_ char *trace = xstrdup(world_trace()), *shown = xstrdup(trace);

			if (stops_under(trace))
				fail_msg("lag %zu, pace %u: %s", lag, pace, shown);
			world_lag(1, 0);
			world_settle();
			world_expect("in the end", "a", world_group_states("a"), "ONLINE OFFLINE");
			world_expect("in the end", "g", world_group_states("g"), "? ONLINE");
		}
}

/* A slow start of one group does not delay groups that do not depend on it. */
static void test_slow_start(void **state)
{
	(void)state;
	world_new(2, "a: p svc\nb: q svc\ng: d svc q");
	world_slow("1:p.Start");
	world_deliver();
	world_wave();
	world_wave();
	world_expect("slow", "b", world_group_states("b"), "ONLINE OFFLINE");
	world_expect("slow", "g", world_group_states("g"), "ONLINE OFFLINE");
	world_expect("slow", "a", world_group_states("a"), "PENDING_ONLINE OFFLINE");
}

static const struct { const char *what, *groups, *request; scha_err_t code; const char *says; } refusals[] = {
	{ "a circle across groups", "a: p svc\ng: d svc p", "{'op':'resource_change','rs':'p','props':{'Resource_dependencies_weak':'d'}}",
	  SCHA_ERR_DEPEND, "the dependencies would be circular: p -> d -> p" },
	{ "a longer one", "a: p svc\nb: q svc p\ng: d svc r:q",
	  "{'op':'resource_change','rs':'p','props':{'Resource_dependencies_offline_restart':'d{ANY_NODE}'}}", SCHA_ERR_DEPEND,
	  "circular: p -> d -> q -> p" },
	{ "through an address", "a: p svc; l lh\ng: d svc",
	  "{'op':'resource_change','rs':'l','props':{'Resource_dependencies':'p'}}", SCHA_ERR_DEPEND, "circular: l -> p -> l" },
	{ "through the wait of an address for Prenet_start", "a: l lh; h store d\ng: d svc",
	  "{'op':'resource_change','rs':'d','props':{'Resource_dependencies':'l'}}", SCHA_ERR_DEPEND, "circular: d -> l -> d" },
	{ "disabled", "a: p svc\ng: d svc p", DISABLE("p"), SCHA_ERR_DEPEND, "resource d is enabled and depends on p: disable it, too" },
	{ "enabled", "a: p svc - - d\ng: d svc p - d", ENABLE("d"), SCHA_ERR_DEPEND, "resource d depends on p, which is disabled" },
	{ "weak: disabled", "a: p svc\ng: d svc w:p", DISABLE("p"), 0, "" },
	{ "weak: enabled", "a: p svc - - d\ng: d svc w:p - d", ENABLE("d"), 0, "" },
	{ "removed", "a: p svc - - d\ng: d svc w:p", "{'op':'resource_remove','rs':'p'}", SCHA_ERR_DEPEND, "resource d depends on p" },
};

static void test_refusals(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(refusals); i++) {
		world_new(2, refusals[i].groups);
		world_settle();
		struct answer a = world_ask_text(1, refusals[i].request);

		if (a.code != (int)refusals[i].code || !strstr(a.text, refusals[i].says))
			fail_msg("%s: %d %s", refusals[i].what, a.code, a.text);
	}
}

/* A table on the disk has dependencies in a circle.  The node must not crash. */
static void test_circle_from_the_disk(void **state)
{
	(void)state;
	world_new(2, "a: p svc o:q; q svc o:p\ng: d svc o:e; h svc w:i; i svc w:h\nb: e svc o:d");
	world_settle();
	world_expect("circle", "states", world_group_states("g"), "PENDING_ONLINE_BLOCKED OFFLINE");
	assert_int_equal(world_ask_text(1, OFF("g")).code, 0);
	assert_int_equal(world_ask_text(1, OFF("a")).code, 0);
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_rows), T(test_death), T(test_stop_under_a_lost_node), T(test_start_meets_stop), T(test_an_old_word_does_not_count),
		T(test_slow_start), T(test_refusals), T(test_circle_from_the_disk),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
