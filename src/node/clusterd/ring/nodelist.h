/* Keeps the node list and the timers of corosync equal to the infrastructure table while the cluster runs.  Every member writes its own
 * corosync.conf and then makes all members reload theirs.  So after the last reload all members use their new file. */
#pragma once
#include <jansson.h>
#include <uv.h>

#include "node/clusterd/engine/engine.h"

struct nodelist;
/* Makes a table from corosync.conf, to replace a damaged infrastructure table (corosync_conf_read()).  Reads the disk, so call it only before
 * the loop runs. */
int nodelist_read_table(json_t **ret_table, struct err *err);
/* table: the infrastructure table from which corosync was started. */
struct nodelist *nodelist_new(uv_loop_t *loop, const json_t *table);
/* Call it when the new table is on this node's disk.  Does nothing if the change does not concern corosync. */
void nodelist_update(struct nodelist *list, const json_t *table);
/* For a rotation of the key.  A reload makes corosync read its key file.  While the list is held, this node asks for none. */
void nodelist_reload(struct nodelist *list);
void nodelist_hold(struct nodelist *list, bool held);
bool nodelist_is_busy(const struct nodelist *list);
