/* Which data of a group a parked node could still write: by its properties, and by what its last start took.
 * Decisions, explanations and simulations all use this. */
#pragma once
#include "core/rgm/model.h"

/* holders.c: the machines that are declared dead, but may still write the data of the group. */
nodeset rg_data_holders(const struct rgm_rg *rg);
/* The data holders whose heartbeat_timeout is over, so that only a confirmation ends the wait (guards.h). */
nodeset rg_unconfirmed_holders(const struct rgm_rg *rg);
/* The same if these machines were parked.  exposed: those that may still write to fenced disks. */
nodeset rg_holders_among(const struct rgm_rg *rg, nodeset machines, nodeset exposed);
/* {group: GroupData} of the groups with data, also through their device groups; caller
 * decrefs. */
json_t *data_json(const struct rgm *rgm);
/* The mount points that resources name; caller decrefs. */
json_t *data_paths(const struct rgm *rgm);
/* Reads the tables again, if they have changed. */
void data_index(const struct rgm *rgm);
/* Reads the table of one group again; index.h says when that is enough. */
void data_follow(struct rgm_rg *rg);
