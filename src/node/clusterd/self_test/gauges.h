/* How much this node has left of memory, process ids, file descriptors and conntrack entries.  Private to
 * src/node/clusterd. */
#pragma once
#include <jansson.h>
#include <stdint.h>

struct gauges;
struct gauges *gauges_new(void); /* never freed */
/* Takes one measurement of each, and appends an Impairment for each that the node is short of. */
void gauges_read(struct gauges *gauges, uint64_t now_ms, json_t *impairments);
