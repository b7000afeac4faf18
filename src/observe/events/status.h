/* Questions about a reply of Status that the modules of this folder share.  Pure.  Results are borrowed. */
#pragma once
#include "base/reason.h"
#include "base/serving.h"

bool status_is_current(const struct status_reply *status);

/* name: of a machine, of a container on it ("node1:web") or of an adapter ("node1:priv0").  no_node_status: unknown. */
const struct node_status *status_machine(const struct status_reply *status, const char *name);
/* Machines, then containers.  The caller calls shape_free(). */
const struct node_status_list *status_all_nodes(const struct status_reply *status);
bool path_joins_members(const struct status_reply *status, const struct path_status *path);
bool status_needs_quorum_device(const struct status_reply *status);     /* one of two nodes has no majority */
bool status_nodes_park(const struct status_reply *status);              /* heartbeat_timeout exceeds takeover_time */

struct upgrade {
	int64_t level, highest;                 /* of the cluster; the highest that a member supports */
	const struct node_status *waits_for;    /* a node that prevents the commit, because it is absent or old; NULL: none */
};
struct upgrade status_upgrade(const struct status_reply *status);

/* These give an empty record if there is none. */
const struct group_on_node *group_on(const struct group_status *group, const char *node);
const struct resource_on_node *resource_on(const struct resource_status *resource, const char *node);

bool group_runs_on(const struct status_reply *status, const struct group_on_node *on);  /* online there, perhaps in part, and the machine answers */
bool resource_runs_on(const struct resource_on_node *on);
/* What the monitor of a service that runs has seen on this node: "replaced" (api/dsdl/inspect.h).  NULL: nothing. */
const char *resource_finding(const struct resource_status *resource, const struct resource_on_node *on, const char *name);
unsigned group_primaries(const struct status_reply *status, const struct group_status *group);  /* number of nodes where it runs */
enum reason_kind group_why_offline(const struct group_status *group);
bool group_is_given_up(const struct group_status *group);               /* it is wanted, and stays offline */
bool group_is_wanted(const struct group_status *group);                 /* managed, and not switched off */

/* The first member, if the alert programs of this one differ from its; else NULL. */
const struct node_status *status_other_alerts(const struct status_reply *status, const struct node_status *node);
#define OTHER_ALERTS "One member delivers each alert, so an alert may miss the programs that this member lacks."
bool group_is_unfit_on(const struct group_status *group, const char *node); /* by cluster check */
