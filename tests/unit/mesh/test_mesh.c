/* When nodes step out and return: stories of three nodes, each a table of phases. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "core/mesh/mesh.h"

enum { N1 = 1, N2 = 2, N3 = 4, ALL = 7 };

static const struct mesh_graph whole = { ALL, ALL, ALL, { 0, N2 | N3, N1 | N3, N1 | N2 } };
static const struct mesh_graph broken = { ALL, ALL, ALL, { 0, N3, N3, N1 | N2 } };
static const struct mesh_graph node1_boots = { ALL, N2 | N3, ALL, { 0, N3, N3, N1 | N2 } };
/* Node 1 is dead.  Its report is still fresh, and node 3 has not missed it yet. */
static const struct mesh_graph node1_dies = { ALL, ALL, ALL, { 0, N2 | N3, N3, N1 | N2 } };
static const struct mesh_graph without_node1 = { N2 | N3, ALL, ALL, { 0, 0, N3, N2 } };
static const struct mesh_graph without_node2 = { N1 | N3, ALL, ALL, { 0, N3, 0, N1 } };
static const struct mesh_graph node1_deaf = { ALL, N2 | N3, ALL, { 0, 0, N1 | N3, N1 | N2 } };
static const struct mesh_graph node1_unheard = { ALL, N2 | N3, ALL, { 0, N2 | N3, N3, N2 } };
static const struct mesh_graph nothing = { 0 };

struct phase {
	const struct mesh_graph *graph; /* NULL: the process is paused */
	uint32_t ms;
	nodeset outside; /* at the end */
	nodeset out, back;
};

static const struct story {
	const char *name;
	uint32_t self, beat_ms;
	nodeset members, outside;
	struct phase phases[6];
} stories[] = {
	{ "a lasting fault, and its repair",
	  2,
	  35,
	  ALL,
	  0,
	  { { &broken, 900 },
	    { &broken, 100, N2, N2 },
	    { &broken, 60000, N2 },
	    { &whole, 900, N2 },
	    { &whole, 100, 0, 0, N2 } } },
	{ "the others decide at the same time",
	  3,
	  35,
	  ALL,
	  0,
	  { { &broken, 900 }, { &broken, 100, N2, N2 } } },
	{ "short losses do not add up",
	  2,
	  35,
	  ALL,
	  0,
	  { { &broken, 900 }, { &whole, 100 }, { &broken, 900 } } },
	{ "short repairs do not add up",
	  2,
	  35,
	  0,
	  N2,
	  { { &whole, 900, N2 }, { &broken, 100, N2 }, { &whole, 900, N2 } } },
	{ "a pause does not count", 2, 35, ALL, 0, { { &broken, 100 }, { NULL, 5000 }, { &broken, 100 } } },
	{ "a node dies", 2, 35, ALL, 0, { { &node1_dies, 700 }, { &without_node1, 5000 } } },
	{ "a booting node displaces no member", 2, 35, N2 | N3, 0, { { &node1_boots, 5000, N1, N1 } } },
	{ "a booting node steps out sooner",
	  1,
	  35,
	  0,
	  0,
	  { { &node1_boots, 400 }, { &node1_boots, 100, N1, N1 } } },
	{ "the rest of a lease does not count", 2, 35, N2 | N3, 0, { { &broken, 5000, N1, N1 } } },
	{ "a restarted node stays out", 1, 35, 0, N1, { { &nothing, 300, N1 }, { &node1_boots, 5000, N1 } } },
	{ "a node returns when its rival is gone", 2, 35, 0, N2, { { &without_node1, 1000, 0, 0, N2 } } },
	{ "a dead node is not back", 3, 35, ALL, 0, { { &broken, 1000, N2, N2 }, { &without_node2, 5000 } } },
	{ "a node hears nobody", 2, 35, ALL, 0, { { &node1_deaf, 900 }, { &node1_deaf, 100, N1, N1 } } },
	{ "a node that nobody hears blames no other", 1, 35, ALL, 0, { { &node1_unheard, 5000 } } },
	{ "the last report of a dead node",
	  2,
	  35,
	  N2 | N3,
	  0,
	  { { &node1_unheard, 700 }, { &without_node1, 100 } } },
	{ "slow beats need more time", 2, 1000, ALL, 0, { { &broken, 9000 }, { &broken, 100, N2, N2 } } },
};

static void check_story(const struct story *story)
{
	struct mesh_event event = { .self = story->self,
				    .beat_ms = story->beat_ms,
				    .members = story->members };
	struct mesh mesh = { .outside = story->outside };

	for (const struct phase *phase = story->phases; phase->ms; phase++) {
		struct mesh_update sum = { 0 };

		for (uint32_t ms = 0; ms < phase->ms; ms += MESH_TICK_MS) {
			struct mesh_update update;

			event.now_ms += MESH_TICK_MS;
			if (!phase->graph)
				continue;
			event.graph = *phase->graph;
			update = mesh_step(&mesh, &event);
			sum.out |= update.out;
			sum.back |= update.back;
		}
		if (mesh.outside != phase->outside || sum.out != phase->out || sum.back != phase->back)
			fail_msg("%s: phase %td", story->name, phase - story->phases + 1);
	}
}

static void all_stories(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(stories); i++)
		check_story(&stories[i]);
}

static void the_reason_stays_until_the_node_is_back(void **state)
{
	struct mesh_event event = { .now_ms = 100, .self = 2, .beat_ms = 35, .graph = broken };
	struct mesh mesh = { .outside = N2 };

	(void)mesh_step(&mesh, &event);
	event.graph = whole;
	(void)mesh_step(&mesh, &event);
	assert_int_equal(mesh.unreachable[2], N1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(all_stories),
		cmocka_unit_test(the_reason_stays_until_the_node_is_back),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
