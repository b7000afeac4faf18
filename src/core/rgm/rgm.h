/* Resource group manager: what runs where, and what happens next.  Pure.  Three parts over one model (src/core/rgm/README.md):
 *   apply   every member, on every rgm.* message: state x event -> state          (apply.h)
 *   decide  the president: state -> decisions, as messages                        (decide.c, ops.c)
 *   local   each node: carries out the decisions for it, method by method         (method_exec.c) */
#pragma once
#include <jansson.h>

#include "base/core.h"
#include "base/err.h"
#include "core/cmm/cmm.h"
#include "core/rgm/rt.h"

enum rs_state { RS_OFFLINE, RS_ONLINE, RS_START_FAILED, RS_STOP_FAILED, RS_MONITOR_FAILED, RS_ONLINE_NOT_MONITORED,
		RS_STARTING, RS_STOPPING, RS_STATE_COUNT };
enum rg_state { RG_OFFLINE, RG_UNMANAGED, RG_ONLINE, RG_PENDING_ONLINE, RG_PENDING_OFFLINE, RG_ERROR_STOP_FAILED,
		RG_ONLINE_FAULTED, RG_PENDING_ONLINE_BLOCKED, RG_STATE_COUNT };
enum rs_status { STATUS_OFFLINE, STATUS_OK, STATUS_FAULTED, STATUS_DEGRADED, STATUS_UNKNOWN, STATUS_COUNT };
enum node_state { NODE_DOWN, NODE_LOST, NODE_JOINING, NODE_UP, NODE_STATE_COUNT };
extern const char *const rs_state_names[RS_STATE_COUNT], *const rg_state_names[RG_STATE_COUNT];
extern const char *const rs_status_names[STATUS_COUNT], *const node_state_names[NODE_STATE_COUNT];

struct rgm;
extern const struct core_ops rgm_core;          /* for the engine, which calls the functions below through it */

struct rgm *rgm_new(uint32_t self);
struct rgm *rgm_free(struct rgm *rgm);
void rgm_reset(struct rgm *rgm);                /* removes all state; the pointer stays valid */

/* ---- configuration: from CCR tables ---- */
bool rgm_table_is_managed(const json_t *group);
void group_resources(const json_t *group, struct strlist *ret);        /* adds the names of the resources in its table */
/* Loads a table: infrastructure, rgm_rt_* or rgm_rg_*.  Other tables are ignored.  data NULL: the table was removed.  -EINVAL: the table is invalid,
 * and nothing was changed. */
int rgm_load_table(struct rgm *rgm, const char *table, uint64_t gen, const json_t *data, struct core_update *u,
		   struct err *err);
const char *rgm_node_name(const struct rgm *rgm, uint32_t id);          /* "?" when unknown */
json_t *rgm_node_names(const struct rgm *rgm, nodeset set);             /* an array; caller decrefs */
uint32_t rgm_node_id(const struct rgm *rgm, const char *name_or_id);    /* 0: unknown */

nodeset rgm_running_nodes(const struct rgm *rgm);       /* members that are up, and containers that have not stopped */
nodeset rgm_serving(const struct rgm *rgm);      /* machines where some group is not offline, also in a container */

/* ---- containers: nodes with names like "node1:web" ---- */
uint32_t rgm_machine_of(const struct rgm *rgm, uint32_t id);            /* for a machine: itself */
const char *rgm_container_name(const struct rgm *rgm, uint32_t id);     /* "web"; NULL for a machine */
nodeset rgm_with_containers(const struct rgm *rgm, nodeset nodes);      /* adds the containers of these machines */
/* The rgm that answers an agent on this machine: `rgm` itself, or that of a container.  Borrowed until the next event.  zone: the container that the
 * agent runs in or names.  If that is NULL, "" or "global", the agent of a `resource` with Global_zone acts for the container that has its group.
 * Returns NULL if no container of this name runs. */
const struct rgm *rgm_for_caller(const struct rgm *rgm, const char *zone, const char *resource /* may be NULL */);
uint32_t rgm_self(const struct rgm *rgm);

/* The model with the tables of this open request; rgm itself if there is none (id may be NULL).  Borrowed until the next event. */
const struct rgm *rgm_draft(const struct rgm *rgm, const char *id);
/* Validate gets what is new about its own resource and group as arguments, and reads what is old.  Corrects a group or type of a draft for that,
 * and returns it.  rgm: not the draft. */
json_t *rgm_before_validate(const struct rgm *rgm, const char *resource, json_t *reply);

/* The repository, from which listings read the tables.  Borrowed. */
struct ccr;
void rgm_set_ccr(struct rgm *rgm, const struct ccr *ccr);
/* Sets the cluster's clock for the next event: for time stamps in reports and decisions, and Pingpong_interval. */
void rgm_set_time(struct rgm *rgm, int64_t cluster_ms);
/* Would the other nodes keep their quorum if this node panicked?  Default: yes. */
void rgm_set_spare(struct rgm *rgm, bool spare);

/* See struct cmm_membership.  Groups with data do not start while such a node may hold them. */
void rgm_set_parked(struct rgm *rgm, nodeset parked, nodeset exposed);
void rgm_set_unconfirmed(struct rgm *rgm, nodeset unconfirmed);        /* guards.h has both terms */
nodeset rgm_unguarded(const struct rgm *rgm);
/* The machines whose fencing would let a group start sooner, if they are absent. */
nodeset rgm_awaited(const struct rgm *rgm);
/* Says that clients of this machine keep their connections.  NULL: the members know that of all its groups.  Caller decrefs. */
json_t *rgm_sessions_message(const struct rgm *rgm);
/* What this node runs, or has begun to start. */
enum lease_load rgm_lease_load(const struct rgm *rgm);
/* How this node can give that up without a reboot: an UndoPlan; caller decrefs.  NULL: it cannot. */
json_t *rgm_undo_plan(const struct rgm *rgm);
bool rgm_can_undo(const struct rgm *rgm);
/* What the watched methods have left in the kernel of this machine: {resource: [KernelThing]}, with the key "" for what no method has made. */
void rgm_set_footprints(struct rgm *rgm, const json_t *footprints);

/* ---- the replicated state: the same on every member ---- */
json_t *rgm_snapshot(const struct rgm *rgm);
int  rgm_restore(struct rgm *rgm, const json_t *snapshot, struct err *err);        /* -EBADMSG: the snapshot is invalid */
nodeset rgm_cut_off(const struct rgm *rgm);             /* nodes without public network, while others have one */
uint64_t rgm_digest(const struct rgm *rgm);
/* Asserts what must be true after every event; check.c.  all: also the slow checks. */
void rgm_check(const struct rgm *rgm, bool all);

/* ---- president ---- */
/* Call after each event.  When is_president becomes false, the node forgets what only the president needs. */
void rgm_preside(struct rgm *rgm, bool is_president, struct core_update *u);
/* A public adapter of the node works again, so groups that failed to start there are tried at once. */
void rgm_network_returned(struct rgm *rgm, uint32_t node, int64_t cluster_ms);

/* ---- this node ---- */
/* A method run ended: result is a MethodResult. */
void rgm_ran(struct rgm *rgm, uint64_t run, const json_t *result, struct core_update *u);
/* Call with each request that this machine puts into the log.  If it sets the status of a resource, the next report must not replace
 * that status, even if the request has not yet come back through the log. */
void rgm_request_sent(struct rgm *rgm, const json_t *message);

/* The logical hosts of the 2.x API that this node masters: from the mount of their file systems until they begin to leave.  An array of names; caller
 * decrefs.  NULL: the cluster has no logical host. */
json_t *rgm_mastered(const struct rgm *rgm);
/* Are the time limits of the methods of this group to stand still, because a cluster file system or global device is between two servers?
 * group NULL: may that be true for any group? */
bool rgm_is_frozen(const struct rgm *rgm, const char *group);
nodeset rgm_file_server_nodes(const struct rgm *rgm);  /* members that serve a cluster file system or global device */
/* By Global_resources_used.  Also true for a group that is never frozen, because a server may wait for its methods. */
bool rgm_may_use_global_storage(const struct rgm *rgm, const char *group);

/* An array of ScalableService; caller decrefs.  Except for "here" and "probe", the same on all members. */
json_t *rgm_scalable(const struct rgm *rgm);
/* The result of this node's probe of a scalable service.  Returns the message that tells the members; NULL: they know it.
 * node: the "probe" of the service.  fault "": none was found. */
json_t *rgm_reach_message(const struct rgm *rgm, const char *resource, uint32_t node, const char *fault);
/* A failover service that this node probes.  *cursor begins as 0.  False: there is no further one. */
struct rgm_knock { char resource[256], address[64]; int port; uint32_t node; bool was_reached; };
bool rgm_next_knock(const struct rgm *rgm, size_t *cursor, struct rgm_knock *ret);
/* For each group with a scalable service: the group of its shared address; of the last one, if it has several.  Caller decrefs. */
json_t *rgm_address_groups(const struct rgm *rgm);
/* An array of FilesystemConfig, the same on all members; caller decrefs.  Before the first server, node is 0 and found is "". */
json_t *rgm_filesystems(const struct rgm *rgm, json_t *mount_points);   /* mount_points: NULL, or an array for the paths, also of disabled ones */
/* The system disk of this node hangs, none of its groups serves, and a sound node could take one of them. */
bool rgm_hung_disk_blocks_all(const struct rgm *rgm);
nodeset rgm_impaired_nodes(const struct rgm *rgm);
/* The members, and lost nodes that are not known to be dead. */
nodeset rgm_not_dead(const struct rgm *rgm);

/* ---- for listings: everything as JSON (docs/api/org.parhelion.Cluster.varlink) ---- */
json_t *rgm_status(const struct rgm *rgm);
/* Device groups are resource groups, too, but not listed as such: the head of the status has them as "device_groups".
 *
 * The same in parts, so that the daemon does not block for long: all but "groups", the names of the groups, and one group.  NULL: there is
 * no group of that name. */
json_t *rgm_status_head(const struct rgm *rgm);
json_t *rgm_config_head(const struct rgm *rgm);
json_t *rgm_known_addresses(const struct rgm *rgm, const char *host);           /* the reply of KnownAddresses */
/* Adds the addresses of its last start, if it is an address resource whose group is to run on this node. */
void rgm_arriving_addresses(const struct rgm *rgm, const char *resource, struct strlist *ret);
json_t *rgm_address_config(const struct rgm *rgm, const json_t *addresses);     /* the reply of Config with that parameter */
void rgm_group_names(const struct rgm *rgm, struct strlist *names);      /* without device groups */
json_t *rgm_group_status(const struct rgm *rgm, const char *name);
json_t *rgm_group_config(const struct rgm *rgm, const char *name);
/* To find changes without making listings.  A fingerprint is a hash that changes when the listing does.
 * rgm_changes(): a number that rises when a listing may have changed.
 * rgm_changed_groups(): calls fn for each group or device group whose status may have changed since that number was `since`.  True: those were
 * all that exist.  False: the fingerprint 0 stands for a group that is gone. */
uint64_t rgm_changes(const struct rgm *rgm);
bool rgm_changed_groups(const struct rgm *rgm, uint64_t since, void (*fn)(void *ctx, const char *name, uint64_t fingerprint), void *ctx);
uint64_t rgm_nodes_fingerprint(const struct rgm *rgm);  /* of the states of machines and containers */
bool rgm_has_findings(const struct rgm *rgm);           /* of the request cluster_check, in any group */
bool rgm_is_device_group(const struct rgm *rgm, const char *name);
/* One object, with all data that libscha needs.  NULL: it does not exist.  group: NULL, or the group that must contain the resource. */
json_t *rgm_resource_json(const struct rgm *rgm, const char *name, const char *group, int64_t now_ms);
json_t *rgm_group_json(const struct rgm *rgm, const char *name);
json_t *rgm_group_params(void);         /* declarations of the properties of a group that an administrator can set */
json_t *rgm_type_json(const struct rgm *rgm, const char *name);
json_t *rgm_type_brief(const struct rgm *rgm, const char *name);        /* the same with an empty list of resources */
json_t *rgm_type_params(const struct rgm *rgm, const char *name);       /* "params" of rgm_rt_json(); the type must exist */
json_t *rgm_cluster_json(const struct rgm *rgm);
/* Why a group is where it is, why not elsewhere, what it waits for, and the cure (explain.c); NULL: there is no such group. */
json_t *rgm_explain(const struct rgm *rgm, const char *name);
/* A type without a cluster: as rgm_type_json(), and "params", each as in rgm_resource_json() with its default as value and
 * "has_default", and "group", the default of each group property. */
json_t *rgm_rt_json(const struct rt *rt, const char *path);
