/* The network reports of all nodes: interconnect links and public adapters.  Pure; part of the engine.
 *
 * Each node sends its newest report to all nodes in its view (engine_net.c).  Reports are not part of the replicated state.  Only the
 * president uses them: a node that has lost all public networks may have to end (rgm/last_wishes.c), and an impaired one is
 * the last choice.  A report is a NetReport. */
#pragma once
#include "base/impairment.h"
#include "base/shapes/daemons.h"
#include "core/cmm/cmm.h"

#define NET_LINKS_MAX    8              /* the limit of knet */
#define NET_ADAPTERS_MAX 64             /* of one node; further ones are not shown */

struct netview;
struct netview *netview_new(void);
struct netview *netview_free(struct netview *view);

/* report: borrowed; NULL: the node has left the view. */
void netview_set(struct netview *view, uint32_t node, const json_t *report);
const struct net_report *netview_get(const struct netview *view, uint32_t node);        /* empty: no report from that node */
/* Compares a report with the last known state, and remembers the new state.  Returns a journal entry with the changes; NULL: none.
 * peers: the view.
 *   {"e":"net","node":2,"paths":[{"to":1,"adapter":"priv0","up":false}],"adapters":[{"name":"eth0","up":false}]}
 * Only paths that have been up before are reported.  So there are no entries for links that come up while a node joins, or for paths to a
 * node that is gone. */
json_t *netview_news(struct netview *view, uint32_t node, nodeset peers, const json_t *report,
		     const json_t *infrastructure);

/* The nodes whose public adapters are all down, if another node has one that is up. */
nodeset netview_cut_off(const struct netview *view);
nodeset netview_without_network(const struct netview *view);    /* the same, also if no node has one */

/* By node id, the worst impairment in its report.  It lives as long as the view, and follows it. */
const enum impairment_kind *netview_impairments(const struct netview *view);

/* Appends the public addresses of all nodes but this one. */
void netview_addresses(const struct netview *view, uint32_t self, struct strlist *ret);

/* For Status.  One entry for each link of each pair of nodes.  A path is online if every end that has reported its links receives packets from
 * the other. */
json_t *netview_paths(const struct netview *view, const json_t *infrastructure, uint32_t outsider /* this node, if no member; else 0 */);
json_t *netview_ipmp(const struct netview *view, const json_t *infrastructure);
json_t *netview_delays(const struct netview *view, const json_t *infrastructure);       /* of the nodes that report them */

/* ---- the infrastructure table (may be NULL) ---- */
const char *net_node_name(const json_t *infrastructure, uint32_t id);           /* NULL: there is no such node */
const char *net_link_adapter(const json_t *infrastructure, uint32_t id, size_t link);   /* link: from 0; NULL: the node is not on it */
const char *net_link_address(const json_t *infrastructure, uint32_t id, size_t link);
