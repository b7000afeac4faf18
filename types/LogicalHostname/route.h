/* How the routers learn where an address is: from a routing daemon that exports the kernel table of
 * network/net/route_table.h, or from Route_command.
 *
 * A node that hangs or is parked cannot withdraw its route.  So each start has a lower metric than all
 * earlier ones, and the routers prefer the newest owner. */
#pragma once
#include "LogicalHostname/lh.h"

#define ROUTE_CHECK_MS 1000	      /* between two calls of route_check() */
#define METRIC_VALUE   "route_metric" /* the published value with the metric of the last start */

/* Sets the metric of a routed resource for this start, in the record and in the values to publish. */
int route_choose_metric(const struct method *m, struct lh_record *record, json_t *values, struct err *err);
/* After the address is added. */
int route_up(const struct lh_record *record, const struct net_ip *ip, struct err *err);
/* Before the address is removed. */
int route_down(const struct lh_record *record, const struct net *net, const struct net_ip *ip,
	       struct err *err);

/* True: the stop is a planned one, and a process in the background removes the routes; late_route.c. */
bool route_remove_later(struct method *m, const struct lh_record *record);

struct route_watch {
	bool is_needed, repeats; /* repeats: Route_command */
	int64_t due_ms;
	unsigned lost_pings[LH_ADDRESSES_MAX]; /* in a row */
	bool came_back[LH_ADDRESSES_MAX];      /* a ping ever has */
	bool has_worked; /* all have, here or on an earlier node: the test is possible in this network */
	bool has_waited; /* for a lost ping; one check does that only once */
	bool had_default[LH_ADDRESSES_MAX]; /* this node has had a default route for the address */
	int64_t no_default_ms;		    /* since when one of them is gone; 0: none is */
	struct err fault;		    /* of the last check; code 0: none */
};

int route_watch_init(struct route_watch *watch, struct method *m, const struct lh_record *record,
		     struct err *err);
/* route_check() does this, too.  The monitor is not told when a default route appears. */
void route_note_default(struct route_watch *watch, const struct lh_record *record);
/* For the monitor, while the node has the addresses: repairs their routes, and tests them, if that is due. */
void route_check(struct route_watch *watch, struct method *m, const struct lh_record *record);
