/* Changes an infrastructure table into another in steps of one vote at most; see cmm_votes_distance().  Pure. */
#pragma once
#include <jansson.h>
#include <stdint.h>

void votesteps_put_node(json_t *table, uint32_t id, uint32_t votes);
void votesteps_put_device(json_t *table, uint32_t id, uint32_t votes);
/* The next table on the way (caller decrefs); NULL: the goal is reached. */
json_t *votesteps_next(const json_t *now, const json_t *goal);
