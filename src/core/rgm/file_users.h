/* Programs on all nodes wait while a cluster file system has no server.  So its server stops after them. */
#pragma once
#include "core/rgm/model.h"

/* The resource that serves a cluster file system or a global device; NULL: the group has none. */
const struct rgm_rs *rg_file_server(const struct rgm_rg *rg);
/* A resource of another group that names the mount point of `filesystem`, and runs or starts; NULL: none. */
const struct rgm_rs *rs_file_user(const struct rgm *rgm, const struct rgm_rs *filesystem);
/* A group that must stop on *ret_node before the server stops, because any group may use the files.
 * NULL: there is none, or another node will run the server. */
const struct rgm_rg *rg_stops_before_server(const struct rgm_rg *server, uint32_t *ret_node);
