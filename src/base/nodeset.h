/* Sets of nodes: node ids are 1..64, a set is one word. */
#pragma once
#include <stdint.h>

#define NODE_ID_MAX 64
typedef uint64_t nodeset;               /* bit id-1 */

/* NOLINTNEXTLINE(clang-analyzer-core.BitwiseShift): the analyzer takes the test in nodeset_has() for a sign of invalid ids */
static inline nodeset node_bit(uint32_t id) { return (nodeset)1 << (id - 1); }
static inline bool nodeset_has(nodeset set, uint32_t id) { return id >= 1 && id <= NODE_ID_MAX && (set & node_bit(id)); }

/* The next id above after; 0: no more. */
static inline uint32_t nodeset_next(nodeset set, uint32_t after)
{
	nodeset rest = after < NODE_ID_MAX ? set >> after : 0;

	return rest ? after + 1 + (uint32_t)__builtin_ctzll(rest) : 0;
}

#define FOR_EACH_NODE(id, set) for (uint32_t id = nodeset_next(set, 0); id; id = nodeset_next(set, id))
