/* The search is branch and bound.  It takes the node with the most broken connections, and tries two smaller
 * sets: one without that node, then one without the nodes that it cannot reach.  A set that is no better than
 * the best result is dropped, because all its subsets are worse. */
#include "core/mesh/choice.h"

#include <stddef.h>

struct search {
	nodeset voters;
	nodeset unreachable[NODE_ID_MAX + 1];
};

static int count(nodeset set)
{
	return __builtin_popcountll(set);
}

nodeset mesh_unreachable(const struct mesh_graph *graph, nodeset among, uint32_t id)
{
	nodeset set = 0;

	FOR_EACH_NODE(other, among & ~node_bit(id))
		if (!nodeset_has(graph->hears[id], other) || !nodeset_has(graph->hears[other], id))
			set |= node_bit(other);
	return set;
}

nodeset mesh_component(const struct mesh_graph *graph, uint32_t id)
{
	nodeset found = node_bit(id), visited = 0;

	for (uint32_t at = id; at && nodeset_has(graph->known, at); at = nodeset_next(found & ~visited, 0)) {
		nodeset rest = graph->known & ~found;

		found |= rest & ~mesh_unreachable(graph, rest, at);
		visited |= node_bit(at);
	}
	return found;
}

static bool is_better(const struct search *s, nodeset a, nodeset b)
{
	if (count(a & s->voters) != count(b & s->voters))
		return count(a & s->voters) > count(b & s->voters);
	if (count(a) != count(b))
		return count(a) > count(b);
	return nodeset_has(a, nodeset_next(a ^ b, 0));
}

/* The node with the most broken connections within the set; 0: the set is fully connected. */
static uint32_t worst_node(const struct search *s, nodeset set)
{
	uint32_t worst = 0;
	int most = 1;

	FOR_EACH_NODE(id, set) {
		int broken = count(s->unreachable[id] & set);

		if (broken >= most) {
			most = broken;
			worst = id;
		}
	}
	return worst;
}

/* The nodes of `among` that are connected with all nodes of the set. */
static nodeset fitting(const struct search *s, nodeset among, nodeset set)
{
	FOR_EACH_NODE(id, set)
		among &= ~s->unreachable[id];
	return among & ~set;
}

static nodeset best_set(const struct search *s, nodeset candidates)
{
	/* Each level of the search removes a node, and leaves one set for later. */
	nodeset stack[NODE_ID_MAX + 1] = { candidates }, best = 0, more;
	size_t depth = 1;

	for (unsigned step = 0; depth && step < MESH_STEPS_MAX; step++) {
		nodeset set = stack[--depth];
		uint32_t worst;

		if (!is_better(s, set, best))
			continue;
		worst = worst_node(s, set);
		if (!worst) {
			best = set;
			continue;
		}
		stack[depth++] = set & ~s->unreachable[worst];
		stack[depth++] = set & ~node_bit(worst);
	}
	/* Only a search that has reached its limit leaves such nodes. */
	while ((more = fitting(s, candidates, best)))
		best |= more & -more;
	return best;
}

nodeset mesh_choose(const struct mesh_graph *graph, nodeset nodes)
{
	struct search s = { .voters = graph->voters };
	nodeset members;

	FOR_EACH_NODE(id, nodes)
		s.unreachable[id] = mesh_unreachable(graph, nodes, id);
	members = best_set(&s, nodes & graph->leased);
	return members | best_set(&s, fitting(&s, nodes, members));
}
