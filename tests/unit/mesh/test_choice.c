/* The choice of a fully connected set, against a search of all subsets. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "core/mesh/choice.h"

static nodeset first_nodes(unsigned n)
{
	return n == NODE_ID_MAX ? UINT64_MAX : node_bit(n + 1) - 1;
}

static struct mesh_graph healthy(unsigned n)
{
	nodeset all = first_nodes(n);
	struct mesh_graph graph = { .known = all, .leased = all, .voters = all };

	FOR_EACH_NODE(id, all)
		graph.hears[id] = all & ~node_bit(id);
	return graph;
}

static void cut(struct mesh_graph *graph, uint32_t a, uint32_t b)
{
	graph->hears[a] &= ~node_bit(b);
	graph->hears[b] &= ~node_bit(a);
}

/* One bit of `broken` for each pair of nodes. */
static struct mesh_graph numbered(unsigned n, uint32_t broken)
{
	struct mesh_graph graph = healthy(n);

	for (uint32_t a = 1; a <= n; a++)
		for (uint32_t b = a + 1; b <= n; b++, broken >>= 1)
			if (broken & 1)
				cut(&graph, a, b);
	return graph;
}

static bool is_fully_connected(const struct mesh_graph *graph, nodeset set)
{
	FOR_EACH_NODE(id, set)
		if (set & ~node_bit(id) & ~graph->hears[id])
			return false;
	return true;
}

/* Of up to 12 nodes: votes, then nodes, then node 1 before node 2 and so on. */
static uint64_t rank(const struct mesh_graph *graph, nodeset set)
{
	uint64_t value = 0;

	FOR_EACH_NODE(id, set)
		value += (nodeset_has(graph->voters, id) ? 1u << 16 : 0) + (1u << 12) + (1u << (12 - id));
	return value;
}

static nodeset best_of_all_subsets(const struct mesh_graph *graph, nodeset component)
{
	uint64_t best_rank = 0;
	nodeset best = 0;

	for (nodeset set = component; set; set = (set - 1) & component) {
		uint64_t value;

		if (!is_fully_connected(graph, set))
			continue;
		value = rank(graph, set & graph->leased) << 32 | rank(graph, set & ~graph->leased);
		if (value > best_rank) {
			best_rank = value;
			best = set;
		}
	}
	return best;
}

static void check_graph(const struct mesh_graph *graph)
{
	for (nodeset rest = graph->known; rest;) {
		nodeset component = mesh_component(graph, nodeset_next(rest, 0));

		FOR_EACH_NODE(id, component) {
			assert_int_equal(mesh_component(graph, id), component);
			assert_int_equal(mesh_unreachable(graph, ~component, id), ~component);
		}
		assert_int_equal(mesh_choose(graph, component), best_of_all_subsets(graph, component));
		rest &= ~component;
	}
}

static void all_graphs_of_six_nodes(void **state)
{
	for (unsigned n = 1; n <= 6; n++)
		for (uint32_t broken = 0; broken < 1u << (n * (n - 1) / 2); broken++) {
			struct mesh_graph graph = numbered(n, broken);

			check_graph(&graph);
		}
}

static void all_graphs_of_five_nodes_with_all_votes_and_leases(void **state)
{
	for (uint32_t broken = 0; broken < 1u << 10; broken++) {
		struct mesh_graph graph = numbered(5, broken);

		for (graph.voters = 0; graph.voters < 32; graph.voters++)
			for (graph.leased = 0; graph.leased < 32; graph.leased++)
				check_graph(&graph);
	}
}

static void all_one_way_losses_of_four_nodes(void **state)
{
	for (uint32_t heard = 0; heard < 1u << 16; heard++) {
		struct mesh_graph graph = healthy(4);

		FOR_EACH_NODE(id, graph.known)
			graph.hears[id] = heard >> (4 * (id - 1)) & 15;
		check_graph(&graph);
	}
}

static struct mesh_graph random_graph(unsigned n, unsigned broken_percent, uint64_t *seed)
{
	struct mesh_graph graph = healthy(n);

	for (uint32_t a = 1; a <= n; a++)
		for (uint32_t b = a + 1; b <= n; b++) {
			*seed = *seed * 6364136223846793005u + 1442695040888963407u;
			if ((*seed >> 33) % 100 < broken_percent)
				cut(&graph, a, b);
		}
	return graph;
}

static void random_graphs_of_twelve_nodes(void **state)
{
	uint64_t seed = 1;

	for (unsigned i = 0; i < 500; i++) {
		struct mesh_graph graph = random_graph(12, i % 100, &seed);

		check_graph(&graph);
	}
}

/* Many of these searches end at their limit. */
static void the_result_for_64_nodes_is_fully_connected_and_cannot_grow(void **state)
{
	uint64_t seed = 1;

	for (unsigned i = 0; i < 200; i++) {
		struct mesh_graph graph = random_graph(64, i % 50, &seed);
		nodeset chosen = mesh_choose(&graph, graph.known);

		assert_true(is_fully_connected(&graph, chosen));
		FOR_EACH_NODE(id, ~chosen)
			assert_false(is_fully_connected(&graph, chosen | node_bit(id)));
	}
}

static void lost_links_of_64_nodes(void **state)
{
	struct mesh_graph graph = healthy(64);

	/* Nodes 1 to 20 have lost one link, nodes 21 to 50 the other one. */
	for (uint32_t a = 1; a <= 20; a++)
		for (uint32_t b = 21; b <= 50; b++)
			cut(&graph, a, b);
	assert_int_equal(mesh_choose(&graph, graph.known), ~first_nodes(20));

	graph = healthy(64);
	for (uint32_t a = 1; a < 64; a += 2)
		cut(&graph, a, a + 1);
	assert_int_equal(mesh_choose(&graph, graph.known), 0x5555555555555555u);
}

static void a_node_without_a_report_takes_no_part(void **state)
{
	struct mesh_graph graph = healthy(3);

	cut(&graph, 1, 2);
	graph.known &= ~node_bit(1);
	assert_int_equal(mesh_component(&graph, 1), node_bit(1));
	assert_int_equal(mesh_choose(&graph, mesh_component(&graph, 2)), node_bit(2) | node_bit(3));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(all_graphs_of_six_nodes),
		cmocka_unit_test(all_graphs_of_five_nodes_with_all_votes_and_leases),
		cmocka_unit_test(all_one_way_losses_of_four_nodes),
		cmocka_unit_test(random_graphs_of_twelve_nodes),
		cmocka_unit_test(the_result_for_64_nodes_is_fully_connected_and_cannot_grow),
		cmocka_unit_test(lost_links_of_64_nodes),
		cmocka_unit_test(a_node_without_a_report_takes_no_part),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
