/* Reads the values that cmm needs from the infrastructure table. */
#pragma once
#include "core/cmm/cmm.h"

/* Missing values get their defaults; invalid entries are ignored. */
void cmm_votes_read(const json_t *table, uint64_t generation, struct cmm_votes *ret);
/* N-1, where N is the number of connected nodes that have a vote. */
uint32_t cmm_device_default_votes(const struct cmm_votes *votes, uint32_t id);
/* The vote of a node that is not in maintenance. */
uint32_t cmm_node_default_vote(const json_t *table, uint32_t id);
/* cmm_votes_read() for a node that starts.  -ENOENT: no table; -EINVAL: this node is not in it; -ERANGE: takeover_time. */
int cmm_config_read(const json_t *table, uint64_t generation, uint32_t self, struct cmm_votes *ret_votes, struct err *err);
