/* A draft: a copy of the model with the tables of a request that is not committed yet.  The president checks
 * the request on one.  Validate methods read another one, so they find what the same request creates. */
#pragma once
#include "core/rgm/model.h"

/* The model as node `self` has it, without its local state.  Caller frees. */
struct rgm *rgm_copy(const struct rgm *rgm, uint32_t self);
struct rgm *draft_new(const struct rgm *rgm);
/* The order of loading: the infrastructure, new types, removed groups, other groups, removed types. */
#define TABLE_RANKS 5
int table_rank(const char *table, const json_t *data);
/* Loads the tables of one commit, {name: content, or null to remove it}, in the order of their ranks.  u is
 * NULL if rgm is a draft. */
void rgm_load_tables(struct rgm *rgm, const json_t *tables, struct core_update *u);

/* The drafts of open requests, on every member. */
void draft_on_message(struct rgm *rgm, const struct message *message, struct core_update *u);
/* Drops that of one request (id may be NULL), and those whose sender is not among `ready`. */
void drafts_drop(struct rgm *rgm, const char *id, nodeset ready);
