#include "node/clusterd/network/routes.h"

#include <errno.h>
#include <stdio.h>

#include "base/infrastructure.h"
#include "base/log.h"
#include "network/net/tunnel.h"
#include "network/net/tunnel_ping.h"

#define FAILURES_SHOWN 5   /* in a row; a link that has just failed causes some */
#define PING_MS	       500 /* at least, between two rounds */
#define PINGS_LATE     2   /* unanswered: the tunnel is set again */
#define PINGS_SILENT   6   /* more than corosync needs to notice that a link is down */

struct routes {
	uv_loop_t *loop;
	struct private_net in_force, wanted, on_worker;
	uv_work_t work;
	bool busy, due;
	bool sweeps, repaired; /* the worker only compares the kernel with in_force; it has repaired it */
	unsigned failures;
	unsigned routed; /* links, as bits */
	bool pings;
	uint64_t ping_due_ms;
	struct tunnel_ping ping;
	size_t most_silent; /* the place of a node */
	struct err err, told;
	struct dispatch_paths dispatched; /* the last result of routes_for_dispatch() */
};

static uint32_t ip4(const char *text)
{
	struct in_addr a;

	return text && inet_pton(AF_INET, text, &a) == 1 ? ntohl(a.s_addr) : 0;
}

/* A link to the node that works.  Different pairs of nodes use different links, if these work.  -1: none. */
static int choose_link(const struct link_states *links, const json_t *table, unsigned used, uint32_t node)
{
	size_t count = links->count;

	while (count && !*infra_private_address(table, links->self, count - 1))
		count--;
	for (size_t i = 0; i < count; i++) {
		size_t link = (links->self + node + i) % count;

		if (links->up[node][link] && (used >> link & 1) && net_link_address(table, node, link) &&
		    net_link_address(table, links->self, link))
			return (int)link;
	}
	return -1;
}

static void read_links(const json_t *table, uint32_t node, uint32_t ret[LINKS_MAX])
{
	for (size_t link = 0; link < LINKS_MAX; link++)
		ret[link] = ip4(infra_private_address(table, node, link));
}

static void want_private(struct private_net *want, const json_t *table, const struct link_states *links)
{
	uint32_t network = ip4(infra_cluster(table, CLUSTER_PRIVATE_NET)), self = links->self;
	unsigned used = infra_used_links(table);

	memset(want, 0, sizeof *want);
	want->host = private_host(network, self);
	(void)snprintf(want->name, sizeof want->name, "%s", infra_node(table, self, NODE_PRIVATE_NAME));
	read_links(table, self, want->on_link);
	want->cluster_id = (uint32_t)strtoul(infra_cluster(table, CLUSTER_ID), NULL, 16);
	want->has_public_link = infra_link_is_public(table, PUBLIC_LINK);
	if (want->has_public_link)
		text_printf(want->public_address, sizeof want->public_address, "%s",
			    net_link_address(table, self, PUBLIC_LINK) ?: "");
	for (uint32_t id = nodeset_next(links->peers, 0); id; id = nodeset_next(links->peers, id)) {
		struct private_peer *peer = &want->peer[want->n++];
		int link = choose_link(links, table, used, id);

		peer->node = id;
		peer->own_pair = private_pair(network, self, id);
		peer->pair = private_pair(network, id, self);
		peer->host = private_host(network, id);
		(void)snprintf(peer->name, sizeof peer->name, "%s", infra_node(table, id, NODE_PRIVATE_NAME));
		read_links(table, id, peer->on_link);
		peer->link = link >= 0 && peer->on_link[link] ? link : -1;
		if (peer->link < 0 && want->has_public_link && links->up[id][PUBLIC_LINK])
			text_printf(peer->detour, sizeof peer->detour, "%s",
				    net_link_address(table, id, PUBLIC_LINK) ?: "");
	}
}

static void on_private_work(uv_work_t *w)
{
	struct routes *routes = w->data;
	const struct private_net *want = &routes->on_worker;
	bool was_gone = routes->sweeps && !private_is_in_force(want);
	unsigned unanswered;
	int r;

	routes->err = (struct err){ 0 };
	routes->repaired = false;
	if (routes->pings)
		routes->most_silent = tunnel_ping_round(&routes->ping, want, routes->routed);
	unanswered = routes->sweeps ? routes->ping.unanswered[routes->most_silent] : 0;
	if (routes->sweeps && !routes->failures && !was_gone && unanswered < PINGS_LATE)
		return;
	r = private_apply(&routes->in_force, want, &routes->err);
	if (r < 0)
		return;
	routes->routed = (unsigned)r;
	routes->repaired = was_gone && private_is_in_force(want);
	if (was_gone && !routes->repaired)
		(void)err_set(&routes->err, -ENETUNREACH,
			      "the routes to the private addresses have no effect; see ip rule and ip route");
	else if (unanswered >= PINGS_SILENT)
		(void)err_set(&routes->err, -EHOSTUNREACH,
			      "%s does not answer pings, although link %d works; the firewalls must let UDP "
			      "port %d "
			      "through between the nodes, and everything from the private addresses",
			      want->peer[routes->most_silent].name, want->peer[routes->most_silent].link,
			      TUNNEL_PORT);
}

static void begin_private(struct routes *routes);

static void on_private_done(uv_work_t *w, int status)
{
	struct routes *routes = w->data;

	(void)status;
	routes->busy = false;
	if (routes->err.code && !streq(routes->err.text, routes->told.text))
		log_err("%s", routes->err.text);
	if (routes->repaired)
		log_warn("A private address or its route was gone; it is repaired");
	routes->told = routes->err;
	routes->failures = routes->err.code ? MIN(routes->failures + 1, (unsigned)FAILURES_SHOWN) : 0;
	/* Also after an error: the next sweep tries again. */
	routes->in_force = routes->on_worker;
	begin_private(routes);
}

static void begin_private(struct routes *routes)
{
	/* NOLINTNEXTLINE(bugprone-suspicious-memory-comparison): want_private() clears the padding */
	bool same = memcmp(&routes->in_force, &routes->wanted, sizeof routes->in_force) == 0;

	if (routes->busy || (same && !routes->due))
		return;
	routes->due = false;
	routes->sweeps = same;
	routes->pings = same && uv_now(routes->loop) >= routes->ping_due_ms;
	if (routes->pings)
		routes->ping_due_ms = uv_now(routes->loop) + PING_MS;
	routes->busy = true;
	routes->on_worker = routes->wanted;
	uv_queue_work(routes->loop, &routes->work, on_private_work, on_private_done);
}

const char *routes_fault(const struct routes *routes)
{
	return routes->failures == FAILURES_SHOWN ? routes->told.text : NULL;
}

void routes_end(struct routes *routes)
{
	static const struct private_net none;

	if (!routes->busy) /* else they stay, and the next clusterd takes them over */
		(void)private_apply(&routes->in_force, &none, NULL);
}

int routes_sweep(const json_t *table, uint32_t self, struct err *err)
{
	static const struct private_net none;
	struct link_states links = { .self = self };
	struct private_net left;

	for (unsigned id = infra_next_node(table, 0); id; id = infra_next_node(table, id))
		links.peers |= id == self ? 0 : node_bit(id);
	want_private(&left, table, &links);
	return private_apply(&left, &none, err);
}

struct routes *routes_new(uv_loop_t *loop)
{
	struct routes *routes = xcalloc(1, sizeof *routes);

	routes->loop = loop;
	routes->ping.fd = -1;
	routes->work.data = routes;
	return routes;
}

void routes_update(struct routes *routes, const json_t *table, const struct link_states *links)
{
	want_private(&routes->wanted, table, links);
	routes->due = true;
	begin_private(routes);
}

void routes_for_dispatch(struct routes *routes, const json_t *table, const struct link_states *links,
			 struct dispatch_paths *ret)
{
	unsigned used = infra_used_links(table);

	memset(ret, 0, sizeof *ret);
	ret->self = links->self;
	FOR_EACH_NODE(id, links->peers) {
		int link = choose_link(links, table, used, id);

		if (link >= 0 && net_ip_parse(net_link_address(table, id, (size_t)link), &ret->to[id].via))
			(void)net_ip_parse(net_link_address(table, links->self, (size_t)link),
					   &ret->to[id].from);
		if (link < 0 && links->up[id][PUBLIC_LINK] && infra_link_is_public(table, PUBLIC_LINK))
			ret->apart |= node_bit(id);
		else if (link < 0) /* the last link stays: corosync needs up to a second to see its repair */
			ret->to[id] = routes->dispatched.to[id];
	}
	for (size_t link = 0; link < NET_LINKS_MAX; link++) {
		const char *from = infra_private_address(table, links->self, link);

		if (*from && net_ip_parse(from, &ret->links[ret->link_count]))
			ret->link_count++;
	}
	routes->dispatched = *ret;
}
