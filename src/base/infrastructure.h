/* The infrastructure table: the cluster, its nodes with their links, its quorum devices.  Pure.
 *
 * infrastructure.c defines each key once, with its default value.  Only ccr/schema.c and ops/tables.c have patterns of keys, too.
 *
 * Values are text, as in every table, and borrowed.  Ids of nodes and devices begin with 1, links with 0. */
#pragma once
#include "base/json.h"
#include "base/nodeset.h"

#define QUARANTINE_DEATHS_MAX  100     /* limits of the properties quarantine_deaths and quarantine_minutes */
#define QUARANTINE_MINUTES_MAX 1440
#define LINKS_MAX 8             /* private networks; the limit of knet */
#define PUBLIC_LINK (LINKS_MAX - 1)     /* the only link that may be on the public network; so private ones keep their numbers */
#define DEVICE_ID_MAX 32        /* quorum devices and disks have ids 1..32 */

enum infra_cluster_field {
	CLUSTER_NAME, CLUSTER_STATE, CLUSTER_ID, CLUSTER_INSTALL_MODE, CLUSTER_TAKEOVER_MS, CLUSTER_TAKEOVER_HIGHEST_MS, CLUSTER_FENCING_POLICY,
	CLUSTER_GLOBAL_FENCING, CLUSTER_QUARANTINE_DEATHS, CLUSTER_QUARANTINE_MINUTES, CLUSTER_LOGHOST_TIMEOUT, CLUSTER_TRANSITION_TIMEOUT,
	CLUSTER_MIN_PROBE_TIMEOUT, CLUSTER_PRIVATE_NET, CLUSTER_LEVEL, CLUSTER_FENCING_ACTION, CLUSTER_FENCING_STARTUP_DELAY,
	CLUSTER_HEARTBEAT_MS, CLUSTER_HEARTBEAT_HIGHEST_MS, CLUSTER_RESTRICT_OUTPUT, CLUSTER_NEW_NODES, CLUSTER_CALM_RING,
	CLUSTER_MAX_PATIENCE_MS, CLUSTER_MACHINES_PAUSE, CLUSTER_ACCEPTS_CLEAR_DRBD,
	CLUSTER_ACCEPTS_UNFENCED, CLUSTER_FORCED_EPOCH, INFRA_CLUSTER_COUNT
};
/* "cluster force-quorum" keeps the epoch of its node in CLUSTER_FORCED_EPOCH, and raises it by this. */
#define FORCED_EPOCH_STEP 1000000u
enum infra_node_field {
	NODE_NAME, NODE_STATE, NODE_VOTES, NODE_DEFAULT_VOTES, NODE_RESERVATION_KEY, NODE_PRIVATE_NAME, NODE_STANDBY, NODE_ADDED_BY, NODE_SITE,
	NODE_STANDBY_BY, INFRA_NODE_COUNT
};
#define STANDBY_BY_ROLL "roll"  /* in NODE_STANDBY_BY: a roll has begun the standby, and so may end it */
enum infra_link_field { LINK_ADAPTER, LINK_STATE, LINK_ADDRESS, LINK_TRANSPORT, LINK_PUBLIC, INFRA_LINK_COUNT };
enum infra_device_field {
	DEVICE_NAME, DEVICE_STATE, DEVICE_VOTES, DEVICE_TYPE, DEVICE_ACCESS_MODE, DEVICE_ADDED_BY, DEVICE_SITE, INFRA_DEVICE_COUNT
};

const char *infra_cluster(const json_t *table, enum infra_cluster_field field);
uint32_t infra_cluster_number(const json_t *table, enum infra_cluster_field field);     /* decimal; 0: not set */
const char *infra_node(const json_t *table, unsigned node, enum infra_node_field field);
const char *infra_link(const json_t *table, unsigned node, size_t link, enum infra_link_field field);
const char *infra_device(const json_t *table, unsigned device, enum infra_device_field field);
/* Do all nodes have an address on this link?  Then corosync and the lease use it, also while it is disabled: they lose nothing by that, and a
 * node that was down meanwhile can join again. */
bool infra_link_complete(const json_t *table, size_t link);
/* Is it also enabled on all nodes?  Then the status watches it. */
bool infra_link_enabled(const json_t *table, size_t link);
/* Is it on the public network?  Then it must carry only what is encrypted, and the beats.  Its adapters stay public ones. */
bool infra_link_is_public(const json_t *table, size_t link);
/* Is it enabled and private?  Then applications and scalable services use it. */
bool infra_link_used(const json_t *table, size_t link);
/* All of them, for loops over pairs of nodes: bit N is link N. */
unsigned infra_enabled_links(const json_t *table);
unsigned infra_used_links(const json_t *table);
/* The address of the node on this link; "" if it has none, or the link is public. */
const char *infra_private_address(const json_t *table, unsigned node, size_t link);
/* A property that only one type of device has, such as "portal". */
const char *infra_device_property(const json_t *table, unsigned device, const char *name, const char *dflt);
/* Other properties, for listings; dflt: the value if the table does not have the property. */
const char *infra_cluster_property(const json_t *table, const char *name, const char *dflt);
const char *infra_node_property(const json_t *table, unsigned node, const char *name, const char *dflt);
/* Ports, switches and cables.  Only tables that come from Sun Cluster have them.  field: "name", "state", "properties.type" ... */
const char *infra_adapter_port(const json_t *table, unsigned node, size_t link, unsigned port, const char *field, const char *dflt);
const char *infra_switch(const json_t *table, unsigned id, const char *field, const char *dflt);
const char *infra_cable(const json_t *table, unsigned id, const char *field, const char *dflt);
/* The port that a cable is connected to at one end.  end: the field "properties.end1" or "properties.end2" of the cable. */
struct infra_end { unsigned node; size_t link; unsigned box; const char *port; };       /* box: the switch; 0: a port of an adapter */
bool infra_end(const json_t *table, const char *end, struct infra_end *ret);
/* All keys below a part of the cluster, a node or a device, such as "properties" or "fence.1".  The result has the keys without the name of
 * the part, in alphabetical order.  part "": the whole node or device.  Caller decrefs. */
json_t *infra_below_cluster(const json_t *table, const char *part);
json_t *infra_below_node(const json_t *table, unsigned node, const char *part);
json_t *infra_below_device(const json_t *table, unsigned device, const char *part);
/* Is the device connected to the node? */
bool infra_has_port(const json_t *table, unsigned device, unsigned node);

/* Containers have ids from the same range as nodes.  The name is "" and the node 0 if no container has this id. */
const char *infra_container_name(const json_t *table, unsigned id);
unsigned infra_container_node(const json_t *table, unsigned id);
void infra_set_container(json_t *table, unsigned id, unsigned node, const char *name);  /* name "": removes it */
/* Is `name` "NODE:global"?  That means the machine itself. */
bool infra_is_global_zone(const char *name, const char *node);

/* An empty value removes the field. */
void infra_set_cluster(json_t *table, enum infra_cluster_field field, const char *value);
void infra_set_node(json_t *table, unsigned node, enum infra_node_field field, const char *value);
void infra_set_node_at(json_t *table, unsigned node, const char *rest, const char *value);     /* "fence.1.agent" */
void infra_set_link(json_t *table, unsigned node, size_t link, enum infra_link_field field, const char *value);
void infra_set_device(json_t *table, unsigned device, enum infra_device_field field, const char *value);
void infra_set_device_property(json_t *table, unsigned device, const char *name, const char *value);
void infra_set_port(json_t *table, unsigned device, unsigned node);
/* Copies all keys of the node or the device. */
void infra_copy_node(json_t *to, const json_t *from, unsigned node);
void infra_copy_device(json_t *to, const json_t *from, unsigned device);
/* Removes all keys of the node, also its ports on devices, or of the device. */
void infra_remove_node(json_t *table, unsigned node);
void infra_remove_device(json_t *table, unsigned device);
void infra_remove_link(json_t *table, unsigned node, size_t link);

/* For loops over all nodes or devices: the next higher id that the table has; 0: there is none.  Begin with after = 0. */
unsigned infra_next_node(const json_t *table, unsigned after);
unsigned infra_next_device(const json_t *table, unsigned after);
/* The id of the node or device with this name; 0: not found. */
unsigned infra_find_node(const json_t *table, const char *name);
unsigned infra_find_device(const json_t *table, const char *name);

#define INFRA_NAME_MAX 63
bool infra_name_ok(const char *name);   /* of a cluster, a node or an adapter */

/* The site of a node or quorum device that differs from this name only in case; NULL: there is none. */
const char *infra_site_in_other_case(const json_t *table, const char *site);
#define SITES_DIFFER_IN_CASE "Warning: %s and %s count as two sites; if they are one, spell them alike"
