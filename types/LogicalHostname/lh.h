/* SUNW.LogicalHostname: addresses that move with their group.
 *
  * - Prenet_start checks whether this node can have the addresses, before other resources mount disks.  Then it plumbs them: servers can
  *   bind them, but the node does not have them yet (network/net/plumb.h).
  * - Start asks the neighbours whether the addresses are in use, and adds them.  It asks immediately before, because an earlier answer
  *   could be outdated; such an answer only shortens its wait (network/net/early_probe.h).
  * - Stop removes the addresses, and leaves them plumbed.  Postnet_stop repeats the removal if necessary, and unplumbs them. */
#pragma once
#include <netdb.h>

#include "base/err.h"
#include "api/lib/method.h"
#include "network/net/announce.h"

#define LH_ADDRESSES_MAX 64

struct lh_addresses {
	struct announce_target v[LH_ADDRESSES_MAX];
	unsigned prefix[LH_ADDRESSES_MAX];
	size_t   n;
	struct net_ip lacking[LH_ADDRESSES_MAX];        /* of the same names, but without an interface here */
	size_t   lacking_count;
};

/* The addresses of the HostnameList that have an interface here.
 * *ret_found, which the caller frees: all addresses of the names on this node, as "host name app1 is 10.0.0.5, ...".  The cluster compares
 * this text between nodes (types/README.md).  -ENOENT, -ENODEV, ... : a name has no address; err contains the name. */
int lh_resolve(const struct method *m, const struct net *net, struct lh_addresses *ret, char **ret_found, struct err *err);

/* lookup.c.  As getaddrinfo().  may_use_known: waits only briefly, and then takes the addresses of the last start. */
int  lh_look_up(const char *name, bool may_use_known, struct addrinfo **ret);
bool lh_names_are_known(const struct strlist *names);   /* each has addresses from a start */
void lh_use_hosts_file_only(void);                      /* for this process */

/* Two resources must not have the same address: the second could never start, and the first would lose the address when the second
 * stops.  -EADDRINUSE: another resource has the address, by this name or another one; err contains its name. */
int lh_check_unique(const struct method *m, const struct lh_addresses *wanted, struct err *err);

/* Whether the answer comes from a node that the cluster has declared dead.  If the processes of a machine hang, its kernel still
 * answers for the address until fencing or the watchdog stops it.  The service does not wait for that: the announcements of this node
 * overrule the old ones.  ctx: the struct net.  For announce_excuse(). */
bool lh_is_remains_of_dead_node(const struct announce_target *target, const uint8_t mac[6], void *ctx);

/* The public networks of this node, as the cluster sees them; empty if it does not answer.  The caller calls shape_free(). */
const struct public_networks_reply *lh_networks(void);
/* The active adapter of a group (nafo0, sc_ipmp0), or of the group to which an adapter belongs.  `name` itself if there is no such group. */
const char *lh_active_adapter(const struct public_networks_reply *networks, const char *name);
/* The group of this interface if it is down: no adapter of it works.  NULL: it works, or nothing is known. */
const char *lh_network_down(const struct public_networks_reply *networks, const char *interface);

/* monitor.c.  lh_monitor() returns only if it cannot start.  kind: type of the resource, for its status. */
int lh_monitor(struct method *m, const char *kind, struct err *err);
/* A method: restarts the monitor, starts it under the name program, or stops it if that is NULL.  Returns 0 or 1. */
int lh_control_monitor(int argc, char **argv, const char *program, bool restart);

/* The addresses that this resource has added on this node since boot.  Written before an address is added.  So Stop needs no name
 * service, and never removes an address that another resource or an administrator has added. */
struct lh_record {
	struct net_ip v[LH_ADDRESSES_MAX];
	bool   lacking[LH_ADDRESSES_MAX];       /* Start found no interface for the address; the monitor adds it later */
	size_t n;
	bool   routed;
	uint32_t metric;                        /* of the routes (route.h); 0: there are none */
	char   command[512];                    /* Route_command */
};
int  lh_record_read(const char *rs, struct lh_record *ret, struct err *err);    /* no file: ret is empty */
int  lh_record_write(const char *rs, const struct lh_record *record, struct err *err);
void lh_record_remove(const char *rs);
bool lh_record_has(const struct lh_record *record, const struct net_ip *ip);
bool lh_is_recorded(const struct net_ip *ip);           /* by any resource */

/* reminder.c: keeps the addresses known to the neighbours, and reports another machine that claims one. */
struct lh_reminder {
	int64_t due_ms, pause_ms, longest_pause_ms;
	bool    claimed;                /* the status says so */
};
void lh_reminder_init(struct lh_reminder *reminder, struct method *m);
/* Does what is due.  True: the other machine has gone, and the caller sets the status. */
bool lh_remind(struct lh_reminder *reminder, struct method *m, const struct lh_record *record);

/* subnet.c.  As net_choose(); a routed address outside the subnets gets the interface `name`, or the first public adapter. */
int lh_choose(const struct net *net, const struct net_ip *ip, const char *name, bool routed, const struct net_if **ret, unsigned *ret_prefix,
	      struct err *err);
/* For Validate.  Adds the rule and the cure to the error that this node has no interface for an address. */
void lh_explain_subnet(const struct method *m, bool is_shared, struct err *err);
/* For Validate of a shared address.  Prints a caution if the interconnect has a router between this node and another one. */
void lh_warn_of_routers(const struct net *net);
/* The node's own address in the subnet of a logical one; NULL: none. */
const struct net_assigned *lh_own_address(const struct net *net, const struct net_assigned *ours);
/* -EHOSTUNREACH: the node has lost its own address in the subnet.
 * 1: the kernel had promoted the logical address to primary.  It is removed now, and the caller adds it again as a secondary. */
int lh_check_subnet(struct net *net, const struct net_assigned *ours, bool routed, struct err *err);
/* Refuses a NetIfList with a node that does not exist, unless the entry is a harmless remnant of a removed node. */
int lh_check_netiflist(const struct method *m, struct err *err);

/* If the method runs for a container, moves this process into its network namespace.  -ENOENT: that namespace is gone. */
int lh_enter_container(const struct method *m, struct err *err);
