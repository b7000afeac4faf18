/* The fault monitor.  It restores addresses that Start has added and that are gone.  An address may be removed by hand, by a restart of the
 * network service, or by the kernel: when it removes the first address of a subnet, it also removes the others.  It restores the route to the
 * subnet, too.
 *
 * If clients cannot reach an address because its public network is down on this node, the group moves, unless no other node is better.
 *
 * The kernel reports each removal of an address or a route, and clusterd each change of a network, so the monitor polls only for a routed
 * address, and for reminder.c. */
#include <errno.h>
#include <poll.h>
#include <rgm/libdsdev.h>
#include <scha.h>

#include "LogicalHostname/lh.h"
#include "LogicalHostname/route.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/service_clock.h"
#include "base/varlink.h"
#include "api/lib/ask.h"
#include "api/lib/scha_act.h"
#include "network/net/guard.h"
#include "network/net/subnet_route.h"
#include "network/wake/notify.h"

#define TRY_MS       100                /* delay before the next try to restore an address: the interface may be coming up again */
#define TRY_MAX_MS   2000               /* the delay doubles after each try, up to this value */
#define LACKING_MS   1000               /* between two looks for the interface of an address that Start could not add */
#define PATIENCE_MS  2000               /* after this time, ask another node to take over the group */
#define FLICKER_MS   500                /* a network that is down for a shorter time does not move the group */
#define UNROUTED_MS  15000              /* a routing daemon has this time to restart */
#define ASK_AGAIN_MS 10000              /* if no node could, ask again after this time */

struct guard {
	struct method    *m;
	const char       *kind;         /* "LogicalHostname" */
	struct lh_record  record;
	struct lh_reminder reminder;
	char              on[LH_ADDRESSES_MAX][IF_NAMESIZE];    /* last known interface of each address; "": unknown */
	bool              had_route[LH_ADDRESSES_MAX];          /* its subnet has had a route */
	int64_t           no_route_ms[LH_ADDRESSES_MAX];        /* since when it has none; or 0 */
	int64_t           lost_ms, asked_ms;                    /* since when something is wrong; when another node was last asked; or 0 */
	bool              lacks;                                /* an address has had no interface since the start */
	struct route_watch routes;
	int64_t           unrouted_ms;                          /* since when they have a fault, or since the last giveover; or 0 */
	struct err        route_told;                           /* the fault of the routes that the status has; code 0: none */
	struct vl_conn   *cluster;                              /* reports the state of the public networks */
	const struct public_networks_reply *networks;           /* the last report; NULL: none yet */
};

static void learn_places(struct guard *g, const struct net *net)
{
	for (size_t i = 0; i < g->record.n; i++) {
		const struct net_assigned *a = net_find(net, &g->record.v[i]);
		const struct net_if *on = a ? net_if_find(net, a->ifindex) : NULL;

		if (on)
			memcpy(g->on[i], on->name, sizeof g->on[i]);
	}
}

/* As in Start: if another machine uses the address now, it keeps it. */
static int put_back(const struct guard *g, struct net *net, const struct net_ip *ip, const char *name, struct err *err)
{
	_cleanup_(announce_freep) struct announce *announce = NULL;
	struct announce_target target = { .ip = *ip };
	const struct net_if *on;
	unsigned prefix;
	int r;

	r = lh_choose(net, ip, net_if_named(net, name) ? name : NULL, g->record.routed, &on, &prefix, err);
	if (r < 0)
		return r;
	target.on = *on;
	r = announce_new(&target, 1, &announce, err);
	if (r < 0)
		return r;
	announce_excuse(announce, lh_is_remains_of_dead_node, net);
	r = announce_probe(announce, ANNOUNCE_PROBE_WAIT_MS, err);
	if (r == 0)
		r = net_guard(GATE_ON_ADAPTER, ip, 1, err);
	if (r == 0)
		r = net_add(net, ip, on, prefix, g->record.metric, err);
	if (r < 0 && r != -EEXIST)
		return r;
	announce_repeatedly(TAKE_PTR(announce));
	wake_notify(g->record.routed);
	return route_up(&g->record, ip, err);
}

static void tell(struct guard *g, scha_rsstatus_t status, const char *text)
{
	g->route_told = (struct err) { 0 };
	log_warn("%s", text);
	method_status(g->m, status, text);
}

static void tell_repair(struct guard *g, size_t i, const char *what)
{
	char ip[NET_IP_TEXT];
	_cleanup_free_ char *text = xasprintf("%s online. Address %s %s.", g->kind, net_ip_text(&g->record.v[i], ip), what);

	tell(g, SCHA_RSSTATUS_OK, text);
}

static void tell_online(struct guard *g)
{
	_cleanup_free_ char *text = xasprintf("%s online.", g->kind);

	tell(g, SCHA_RSSTATUS_OK, text);
}

static void tell_unclaimed(struct guard *g)
{
	if (g->lacks)
		tell(g, SCHA_RSSTATUS_DEGRADED, "Clients cannot reach all addresses: no interface of this node is on the subnet of one.");
	else
		tell_online(g);
}

/* An address that Start could not add is no fault: Start has reported it, and another node may lack it, too. */
static int add_lacking(struct guard *g, struct net *net, size_t i)
{
	g->record.lacking[i] = put_back(g, net, &g->record.v[i], g->on[i], NULL) < 0;
	g->lacks |= g->record.lacking[i];
	if (!g->record.lacking[i])
		tell_online(g);
	return 0;
}

static int add_again(struct guard *g, struct net *net, size_t i, const char *what, struct err *err)
{
	int r = put_back(g, net, &g->record.v[i], g->on[i], err);

	if (r == 0)
		tell_repair(g, i, what);
	return r;
}

/* Routers decide about the route of an IPv6 address that expires.  A route that is gone for a moment may be on its way to another adapter. */
static int keep_route(struct guard *g, const struct net *net, size_t i, const struct net_assigned *ours, struct err *err)
{
	const struct net_assigned *own = lh_own_address(net, ours);
	const struct net_if *on = net_if_find(net, ours->ifindex);
	int64_t now = service_clock_ms();
	char ip[NET_IP_TEXT];
	int r;

	if (!own || !on || !on->running || (own->expires && own->ip.family == AF_INET6))
		return 0;
	r = net_subnet_route_exists(own, err);
	g->had_route[i] |= r > 0;
	if (r || !(own->has_route || g->had_route[i])) {
		g->no_route_ms[i] = 0;
		return MIN(r, 0);
	}
	g->no_route_ms[i] = g->no_route_ms[i] ?: now;
	if (now - g->no_route_ms[i] < TRY_MS)
		return err_set(err, -EHOSTUNREACH, "the route to the subnet of %s is gone", net_ip_text(&ours->ip, ip));
	r = net_subnet_route_add(own, err);
	if (r == 0) {
		g->no_route_ms[i] = 0;
		tell_repair(g, i, "had lost the route to its subnet; that is repaired");
	}
	return r;
}

static int keep_address(struct guard *g, struct net *net, size_t i, struct err *err)
{
	const struct net_assigned *a = net_find(net, &g->record.v[i]);
	_cleanup_free_ char *removed = xasprintf("was removed from %s; it is back", *g->on[i] ? g->on[i] : "this node");
	int r;

	if (!a)
		return g->record.lacking[i] ? add_lacking(g, net, i) : add_again(g, net, i, removed, err);
	r = lh_check_subnet(net, a, g->record.routed, err);
	if (r > 0)
		return add_again(g, net, i, "had taken the place of the node's own address; that is repaired", err);
	return r ?: keep_route(g, net, i, a, err);
}

/* 0: all addresses are up.  Otherwise err has the reason for the last address that is not. */
static int look(struct guard *g, struct err *err)
{
	_cleanup_(net_freep) struct net *net = NULL;
	int r = net_new(&net, err);

	if (r < 0)
		return r;
	learn_places(g, net);
	g->lacks = false;
	for (size_t i = 0; i < g->record.n; i++)
		r = keep_address(g, net, i, err) ?: r;
	return r;
}

/* -ENETDOWN: clients cannot reach an address. */
static int look_at_network(const struct guard *g, struct err *err)
{
	for (size_t i = 0; i < g->record.n; i++) {
		const char *down = lh_network_down(g->networks, g->on[i]);
		char ip[NET_IP_TEXT];

		if (down)
			return err_set(err, -ENETDOWN, "clients cannot reach %s: public network group %s (%s) is down on this node",
				       net_ip_text(&g->record.v[i], ip), down, g->on[i]);
	}
	return 0;
}

static int read_networks(struct guard *g, struct err *err)
{
	json_t *reply = NULL;
	int r;

	while ((r = vl_conn_recv(g->cluster, 0, &reply, NULL, NULL, err)) != -ETIMEDOUT) {
		if (r < 0)
			return r;
		shape_free(g->networks);
		g->networks = public_networks_reply_read(reply);
		json_decref(TAKE_PTR(reply));
	}
	return 0;
}

static void give_over(struct guard *g, int64_t now, const struct err *why)
{
	_cleanup_free_ char *text = NULL;
	scha_err_t e;

	if (now - g->lost_ms < (why->code == -ENETDOWN ? FLICKER_MS : PATIENCE_MS) || (g->asked_ms && now - g->asked_ms < ASK_AGAIN_MS))
		return;
	text = xasprintf(why->code == -ENETDOWN || why->code == -EHOSTUNREACH ? "%s." : "An address is gone and cannot be restored: %s.", why->text);
	tell(g, SCHA_RSSTATUS_FAULTED, text);
	g->asked_ms = now;
	e = act_control(SCHA_GIVEOVER, g->m->rg, g->m->rs, NULL, NULL);
	if (e != SCHA_ERR_NOERR)
		log_err("No other node can run the group: %s", scha_strerror(e));
}

static int watch_networks(struct guard *g, struct err *err)
{
	int r = vl_conn_open(path_state(PATH_CLUSTERD_SOCK), ASK_TIMEOUT_MS, &g->cluster, err);

	return r == 0 ? vl_conn_send(g->cluster, ASK_CLUSTER("PublicNetworks"), NULL, true, err) : r;
}

static void recover(struct guard *g)
{
	if (g->asked_ms)
		tell_online(g);
	g->lost_ms = g->asked_ms = 0;
}

/* No other node can test its own route, and the fault may be in the routers.  So the status is only DEGRADED, and with that status the group
 * tries each node once within Pingpong_interval. */
static void try_other_node(struct guard *g)
{
	int64_t now = service_clock_ms();

	g->unrouted_ms = g->routes.fault.code && (g->routes.has_worked || g->routes.no_default_ms) ? g->unrouted_ms ?: now : 0;
	if (!g->unrouted_ms || now - g->unrouted_ms < UNROUTED_MS)
		return;
	g->unrouted_ms = now;
	(void)act_control(SCHA_GIVEOVER, g->m->rg, g->m->rs, NULL, NULL);       /* the status has the fault */
}

static void look_at_routes(struct guard *g)
{
	const struct err *fault = &g->routes.fault;
	_cleanup_free_ char *text = NULL;

	route_check(&g->routes, g->m, &g->record);
	if (fault->code && !streq(fault->text, g->route_told.text)) {
		text = xasprintf("Clients may not reach the address: %s.", fault->text);
		tell(g, SCHA_RSSTATUS_DEGRADED, text);
		g->route_told = *fault;
	} else if (!fault->code && g->route_told.code && !g->lacks) {
		tell_online(g);
	}
	try_other_node(g);
}

static int watch_routes(struct guard *g, struct err *err)
{
	int r = route_watch_init(&g->routes, g->m, &g->record, err);
	const struct resource_instance *here = FIND(g->m->resource->nodes, node, g->m->resource->self);

	if (here && streq(here->status, "DEGRADED"))    /* the last monitor has left that */
		g->route_told.code = -EHOSTUNREACH;
	return r;
}

int lh_monitor(struct method *m, const char *kind, struct err *err)
{
	struct guard g = { .m = m, .kind = kind };
	int events = net_removals_open(err), pause_ms = -1, r;

	if (events < 0)
		return events;
	r = lh_record_read(m->rs, &g.record, err);
	if (r == 0)
		r = watch_networks(&g, err) ?: watch_routes(&g, err);
	if (r < 0)
		return r;
	lh_reminder_init(&g.reminder, m);
	for (;;) {
		struct pollfd p[] = { { .fd = events, .events = POLLIN }, { .fd = g.cluster ? vl_conn_fd(g.cluster) : -1, .events = POLLIN } };
		struct err why = { 0 };

		r = read_networks(&g, err);
		if (r < 0)
			return r;               /* the process monitor starts this program again */
		r = look(&g, &why);
		if (r == 0)
			r = look_at_network(&g, &why);
		if (r == 0) {
			recover(&g);
			look_at_routes(&g);
			pause_ms = g.lacks ? LACKING_MS : g.routes.is_needed || g.routes.no_default_ms ? ROUTE_CHECK_MS : -1;
		} else {
			bool fresh = !g.lost_ms;

			g.lost_ms = g.lost_ms ? g.lost_ms : service_clock_ms();
			give_over(&g, service_clock_ms(), &why);
			pause_ms = fresh ? TRY_MS : MIN(2 * pause_ms, TRY_MAX_MS);
		}
		do {
			route_note_default(&g.routes, &g.record);
			if (lh_remind(&g.reminder, m, &g.record) && !g.asked_ms)
				tell_unclaimed(&g);
			(void)poll(p, ARRAY_SIZE(p), pause_ms >= 0 ? pause_ms : (int)MAX(g.reminder.due_ms - service_clock_ms(), (int64_t)0));
		} while (!net_removed(events, g.record.v, g.record.n) && pause_ms < 0 && !p[1].revents);
	}
}

/* ---- the methods that start and stop the fault monitor ---- */

int lh_control_monitor(int argc, char **argv, const char *program, bool restart)
{
	scds_pmf_status_t status = SCDS_PMF_MONITORED;
	scds_handle_t h;
	scha_err_t e;

	if (scds_initialize(&h, argc, argv) != SCHA_ERR_NOERR)
		return 1;
	e = restart ? scds_pmf_restart_fm(h, SCDS_PMF_SINGLE_INSTANCE)
	  : program ? scds_pmf_get_status(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, &status)
		    : scds_pmf_stop(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, SIGKILL, scds_get_rs_monitor_stop_timeout(h));
	if (e == SCHA_ERR_NOERR && status != SCDS_PMF_MONITORED)
		e = scds_pmf_start(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, program, -1);
	scds_close(&h);
	return e != SCHA_ERR_NOERR;
}
