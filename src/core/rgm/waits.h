/* What a group waits for when it starts on another node, beside its own data: the groups that it runs beside
 * or depends on, and the servers of its cluster file systems.  Only forecasts use this. */
#pragma once
#include "core/rgm/moves.h"

/* The group of the resource has a storage resource for a cluster file system or global device, whose server
 * is not online.  The storage starts all the same, but the application waits for its files.  Returns the
 * group of that server; NULL: the resource waits for none. */
const struct rgm_rg *rs_missing_server(const struct rgm_rs *rs);
struct rg_list rg_file_servers(const struct rgm_rg *rg); /* of its cluster file systems */
nodeset rg_machines(const struct rgm_rg *rg);		 /* where it runs or starts */
/* {group: [the groups that serve its cluster file systems]}; caller decrefs. */
json_t *rgm_file_servers(const struct rgm *rgm);
/* For each group of rgm->rgs, the group whose data its takeover waits for longest; that may be itself.
 * Call data_index() first.  Caller frees. */
const struct rgm_rg **rgm_slowest_groups(const struct rgm *rgm);
