/* Only one worker runs at a time.  Requests that arrive while it runs are handled afterwards.  The worker uses no JSON and only struct job,
 * which the loop does not touch while the worker runs. */
#include "node/clusterd/netstate.h"

#include <arpa/inet.h>
#include <errno.h>
#include <net/if.h>
#include <netlink/route/addr.h>
#include <netlink/route/link.h>
#include <stdio.h>
#include <sys/socket.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/infrastructure.h"
#include "base/log.h"
#include "node/clusterd/corosync_stats.h"
#include "node/clusterd/netview.h"
#include "network/net/guard.h"
#include "network/net/private.h"

enum look { LOOK_LINKS = 1, LOOK_ADAPTERS = 2 };

struct address { int family; size_t len, link; unsigned char raw[16]; };
struct port { bool unplugged; unsigned mtu; };  /* the adapter of this node on a link of the interconnect */
struct adapter { char name[IFNAMSIZ], address[INET6_ADDRSTRLEN]; };

struct job {
	unsigned look;
	/* links */
	nodeset  peers;
	size_t   link_count;
	bool     up[CMM_NODE_ID_MAX + 1][NET_LINKS_MAX];
	uint32_t rtt_us[CMM_NODE_ID_MAX + 1][NET_LINKS_MAX];    /* 0: unknown */
	bool     measure;                       /* read also the round trips that are known */
	struct corosync_stats *stats;
	/* adapters */
	struct address private[NET_LINKS_MAX];  /* of this node, on the interconnect */
	size_t   private_count;
	struct port ports[NET_LINKS_MAX];
	struct adapter adapters[NET_ADAPTERS_MAX];
	size_t   adapter_count;
	unsigned failed;                        /* bits of enum look: what could not be read; its last result stays valid */
};

struct netstate {
	struct netstate_config config;
	struct nl_sock *news;
	uv_poll_t poll;
	uv_timer_t gather, interval;
	uv_work_t work;
	bool     busy;
	unsigned wanted, known;                 /* enum look */
	struct job job;
	struct publicnet *public;
	struct adapter adapters[NET_ADAPTERS_MAX];      /* the last result */
	size_t   adapter_count;
	json_t  *links, *measured;              /* the last result; NULL: none yet */
	uint64_t measure_due_ms;
	uint64_t down_until_ms[NET_LINKS_MAX];  /* because of the carrier; UINT64_MAX: there is none now */
	json_t  *report;                        /* the last one reported */
	struct private_net private, wanted_private, applied;    /* in force; wanted now; given to the worker */
	uv_work_t private_work;
	bool     private_busy;
	struct err private_err;
};

static void nl_socket_freep(struct nl_sock **s) { nl_socket_free(*s); }
static void nl_cache_putp(struct nl_cache **c) { nl_cache_free(*c); }

/* ---- on the worker: links ---- */

static int read_link(struct job *job, uint32_t node, unsigned link)
{
	if (corosync_stats_link_up(job->stats, node, link, &job->up[node][link]) < 0)
		return -EAGAIN;
	if (!job->up[node][link])
		job->rtt_us[node][link] = 0;
	else if (job->measure || !job->rtt_us[node][link])
		return corosync_stats_round_trip_us(job->stats, node, link, &job->rtt_us[node][link]);
	return 0;
}

static int read_links(struct job *job)
{
	for (uint32_t id = nodeset_next(job->peers, 0); id; id = nodeset_next(job->peers, id))
		for (unsigned link = 0; link < job->link_count; link++)
			if (read_link(job, id, link) < 0)
				return -EAGAIN;
	return 0;
}

/* ---- on the worker: adapters ---- */

/* NULL: it is not an address of the interconnect. */
static const struct address *find_private(const struct job *job, const struct nl_addr *addr)
{
	for (size_t i = 0; i < job->private_count; i++)
		if (job->private[i].family == nl_addr_get_family(addr) && job->private[i].len == nl_addr_get_len(addr) &&
		    memcmp(job->private[i].raw, nl_addr_get_binary_addr(addr), job->private[i].len) == 0)
			return &job->private[i];
	return NULL;
}

/* A public adapter has a global address, and no address of the interconnect. */
static bool is_public(const struct job *job, struct nl_cache *addrs, int index)
{
	bool global = false;

	for (struct nl_object *o = nl_cache_get_first(addrs); o; o = nl_cache_get_next(o)) {
		struct rtnl_addr *a = (struct rtnl_addr *)o;

		if (rtnl_addr_get_ifindex(a) != index || !rtnl_addr_get_local(a))
			continue;
		if (find_private(job, rtnl_addr_get_local(a)))
			return false;
		global |= rtnl_addr_get_scope(a) == RT_SCOPE_UNIVERSE;
	}
	return global;
}

/* Containers and virtual machines of this node have networks of their own, which no client uses: bridges without a real adapter, tunnels, dummies. */
static bool is_virtual(struct rtnl_link *link)
{
	static const char *const types[] = { "veth", "tun", "dummy", "wireguard" };
	const char *type = rtnl_link_get_type(link);

	for (size_t i = 0; type && i < ARRAY_SIZE(types); i++)
		if (streq(type, types[i]))
			return true;
	return false;
}

static bool is_inside(struct nl_cache *links, struct rtnl_link *link)
{
	const char *type = rtnl_link_get_type(link);

	if (!type || !streq(type, "bridge"))
		return type && !streq(type, "veth") && is_virtual(link);        /* the only adapter of a container is a veth */
	for (struct nl_object *o = nl_cache_get_first(links); o; o = nl_cache_get_next(o))
		if (rtnl_link_get_master((struct rtnl_link *)o) == rtnl_link_get_ifindex(link) && !is_virtual((struct rtnl_link *)o))
			return false;
	return true;
}

/* Its first address, which is its own: those that move with services come later. */
static void read_address(struct nl_cache *addrs, int index, char *ret, size_t size)
{
	for (struct nl_object *o = nl_cache_get_first(addrs); o; o = nl_cache_get_next(o)) {
		const struct nl_addr *local = rtnl_addr_get_local((struct rtnl_addr *)o);

		if (rtnl_addr_get_ifindex((struct rtnl_addr *)o) != index || !local ||
		    rtnl_addr_get_scope((struct rtnl_addr *)o) != RT_SCOPE_UNIVERSE)
			continue;
		(void)inet_ntop(nl_addr_get_family(local), nl_addr_get_binary_addr(local), ret, (socklen_t)size);
		return;
	}
}

static int by_index(const void *a, const void *b)
{
	int x = rtnl_link_get_ifindex(*(struct rtnl_link *const *)a), y = rtnl_link_get_ifindex(*(struct rtnl_link *const *)b);

	return (x > y) - (x < y);
}

static void collect_adapters(struct job *job, struct nl_cache *links, struct nl_cache *addrs)
{
	size_t n = (size_t)nl_cache_nitems(links), count = 0;
	_cleanup_free_ struct rtnl_link **found = xcalloc(n + 1, sizeof *found);

	for (struct nl_object *o = nl_cache_get_first(links); o && count < n; o = nl_cache_get_next(o)) {
		struct rtnl_link *link = (struct rtnl_link *)o;

		if (!(rtnl_link_get_flags(link) & IFF_LOOPBACK) && rtnl_link_get_name(link) && !is_inside(links, link) &&
		    is_public(job, addrs, rtnl_link_get_ifindex(link)))
			found[count++] = link;
	}
	qsort(found, count, sizeof *found, by_index);
	job->adapter_count = MIN(count, (size_t)NET_ADAPTERS_MAX);
	for (size_t i = 0; i < job->adapter_count; i++) {
		struct adapter *a = &job->adapters[i];

		*a = (struct adapter) { 0 };
		(void)snprintf(a->name, sizeof a->name, "%s", rtnl_link_get_name(found[i]));
		read_address(addrs, rtnl_link_get_ifindex(found[i]), a->address, sizeof a->address);
	}
}

static void collect_ports(struct job *job, struct nl_cache *links, struct nl_cache *addrs)
{
	memset(job->ports, 0, sizeof job->ports);
	for (struct nl_object *o = nl_cache_get_first(addrs); o; o = nl_cache_get_next(o)) {
		struct rtnl_addr *a = (struct rtnl_addr *)o;
		const struct address *private = rtnl_addr_get_local(a) ? find_private(job, rtnl_addr_get_local(a)) : NULL;
		struct rtnl_link *adapter = private ? rtnl_link_get(links, rtnl_addr_get_ifindex(a)) : NULL;

		if (!adapter)
			continue;
		job->ports[private->link] = (struct port) { !(rtnl_link_get_flags(adapter) & IFF_RUNNING), rtnl_link_get_mtu(adapter) };
		rtnl_link_put(adapter);
	}
}

static int read_adapters(struct job *job)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = nl_socket_alloc();
	_cleanup_(nl_cache_putp) struct nl_cache *links = NULL, *addrs = NULL;

	if (!socket)
		return -ENOMEM;
	if (nl_connect(socket, NETLINK_ROUTE) < 0 || rtnl_link_alloc_cache(socket, AF_UNSPEC, &links) < 0 ||
	    rtnl_addr_alloc_cache(socket, &addrs) < 0)
		return -EAGAIN;
	collect_adapters(job, links, addrs);
	collect_ports(job, links, addrs);
	return 0;
}

static void look_at_networks(uv_work_t *w)
{
	struct job *job = &((struct netstate *)w->data)->job;

	job->failed = 0;
	if (job->look & LOOK_ADAPTERS)
		(void)net_guard_adapters(NULL);         /* a new adapter answers ARP, too; failfastd logs a failure */
	if ((job->look & LOOK_LINKS) && read_links(job) < 0)
		job->failed |= LOOK_LINKS;
	if ((job->look & LOOK_ADAPTERS) && read_adapters(job) < 0)
		job->failed |= LOOK_ADAPTERS;
}

/* ---- in the loop: results ---- */

static json_t *link_is_up(const struct netstate *s, uint32_t id, size_t link)
{
	return json_boolean(s->job.up[id][link] && uv_now(s->config.loop) >= s->down_until_ms[link]);
}

static json_t *link_rtt_us(const struct netstate *s, uint32_t id, size_t link) { return json_integer(s->job.rtt_us[id][link]); }

static json_t *links_json(const struct netstate *s, json_t *(*value)(const struct netstate *s, uint32_t id, size_t link))
{
	const struct job *job = &s->job;
	json_t *links = json_object();

	for (uint32_t id = nodeset_next(job->peers, 0); id; id = nodeset_next(job->peers, id)) {
		json_t *list = json_array();
		char key[12];

		for (size_t link = 0; link < job->link_count; link++)
			ju_push(list, value(s, id, link));
		(void)snprintf(key, sizeof key, "%u", id);
		ju_set_new(links, key, list);
	}
	return links;
}

static void keep_links(struct netstate *s)
{
	json_t *mtu = json_array();

	for (size_t link = 0; link < s->job.link_count; link++) {
		uint64_t settled_ms = MIN(s->down_until_ms[link], uv_now(s->config.loop) + NETSTATE_SETTLE_MS);

		s->down_until_ms[link] = s->job.ports[link].unplugged ? UINT64_MAX : settled_ms;
		ju_push(mtu, json_integer(s->job.ports[link].mtu));
	}
	json_decref(s->links);
	json_decref(s->measured);
	s->links = links_json(s, link_is_up);
	s->measured = ju_pack("{so,so,sO}", "mtu", mtu, "rtt_us", links_json(s, link_rtt_us), "delays", delay_watch_report(s->config.delays));
}

static json_t *adapters_json(const struct netstate *s)
{
	json_t *adapters = publicnet_state(s->public), *v;
	size_t i;

	json_array_foreach(adapters, i, v)
		for (size_t k = 0; k < s->adapter_count; k++)
			if (streq(ju_str(v, "name", ""), s->adapters[k].name))
				ju_set_str(v, "address", s->adapters[k].address);
	return adapters;
}

/* Reports only when both links and adapters have been read.  Else "not known yet" would look like "faulted". */
static void tell(struct netstate *s)
{
	unsigned all = s->config.corosync ? LOOK_LINKS | LOOK_ADAPTERS : LOOK_ADAPTERS;
	json_t *report;

	if ((s->known & all) != all)
		return;
	report = ju_pack("{so,so,sO*}", "links", s->links ? json_incref(s->links) : json_object(), "adapters", adapters_json(s), "measured",
			 s->measured);
	if (json_equal(report, s->report)) {
		json_decref(report);
		return;
	}
	json_decref(s->report);
	s->report = report;
	s->config.changed(s->config.ctx, report);
}

/* ---- private addresses (net/private.h) ---- */

static uint32_t ip4(const char *text)
{
	struct in_addr a;

	return text && inet_pton(AF_INET, text, &a) == 1 ? ntohl(a.s_addr) : 0;
}

/* The addresses of the other node and of this one on a link that works.  Different pairs of nodes use different links, if these work.
 * False: no link works. */
static bool choose_link(const struct netstate *s, const json_t *table, unsigned used, uint32_t node, const char **ret_via, const char **ret_from)
{
	for (size_t i = 0; i < s->job.link_count; i++) {
		size_t link = (s->config.self + node + i) % s->job.link_count;

		if (!s->job.up[node][link] || !(used >> link & 1))
			continue;
		*ret_via = net_link_address(table, node, link);
		*ret_from = net_link_address(table, s->config.self, link);
		return *ret_via && *ret_from;
	}
	return false;
}

static void want_private(struct netstate *s)
{
	const json_t *table = s->config.infrastructure(s->config.ctx);
	uint32_t network = ip4(infra_cluster(table, CLUSTER_PRIVATE_NET)), self = s->config.self;
	struct private_net *want = &s->wanted_private;
	unsigned used = infra_used_links(table);

	memset(want, 0, sizeof *want);
	want->host = private_host(network, self);
	(void)snprintf(want->name, sizeof want->name, "%s", infra_node(table, self, NODE_PRIVATE_NAME));
	for (uint32_t id = nodeset_next(s->job.peers, 0); id; id = nodeset_next(s->job.peers, id)) {
		struct private_peer *peer = &want->peer[want->n++];
		const char *via, *from;

		peer->node = id;
		peer->own_pair = private_pair(network, self, id);
		peer->pair = private_pair(network, id, self);
		peer->host = private_host(network, id);
		(void)snprintf(peer->name, sizeof peer->name, "%s", infra_node(table, id, NODE_PRIVATE_NAME));
		if (choose_link(s, table, used, id, &via, &from)) {
			peer->via = ip4(via);
			peer->from = ip4(from);
		}
	}
}

static void on_private_work(uv_work_t *w)
{
	struct netstate *s = w->data;

	s->private_err = (struct err) { 0 };
	(void)private_apply(&s->private, &s->applied, &s->private_err);
}

static void begin_private(struct netstate *s);

static void on_private_done(uv_work_t *w, int status)
{
	struct netstate *s = w->data;

	(void)status;
	s->private_busy = false;
	if (s->private_err.code)
		log_err("%s", s->private_err.text);
	s->private = s->applied;                        /* also after an error: it is reported once, and tried again after the next change */
	begin_private(s);
}

static void begin_private(struct netstate *s)
{
	if (s->private_busy || memcmp(&s->private, &s->wanted_private, sizeof s->private) == 0)
		return;
	s->private_busy = true;
	s->applied = s->wanted_private;
	uv_queue_work(s->config.loop, &s->private_work, on_private_work, on_private_done);
}

void netstate_end(struct netstate *s)
{
	static const struct private_net none;

	if (!s->private_busy)                           /* else they stay, and the next clusterd takes them over */
		(void)private_apply(&s->private, &none, NULL);
}

/* ---- paths for scalable services ---- */

static void tell_paths(struct netstate *s)
{
	const json_t *table = s->config.infrastructure(s->config.ctx);
	unsigned used = infra_used_links(table);
	struct dispatch_paths paths;
	const char *via, *from;

	memset(&paths, 0, sizeof paths);
	paths.self = s->config.self;
	for (uint32_t id = nodeset_next(s->job.peers, 0); id; id = nodeset_next(s->job.peers, id))
		if (s->links && choose_link(s, table, used, id, &via, &from) && net_ip_parse(via, &paths.to[id].via))
			(void)net_ip_parse(from, &paths.to[id].from);
	for (size_t link = 0; link < NET_LINKS_MAX; link++)
		if ((from = net_link_address(table, s->config.self, link)) && net_ip_parse(from, &paths.links[paths.link_count]))
			paths.link_count++;
	for (size_t i = 0; i < s->adapter_count; i++)
		(void)snprintf(paths.public[paths.public_count++], IF_NAMESIZE, "%s", s->adapters[i].name);
	s->config.paths(s->config.ctx, &paths);
}

/* ---- in the loop: results ---- */

static void begin_look(struct netstate *s);

static void worked(uv_work_t *w, int status)
{
	struct netstate *s = w->data;
	unsigned good = status < 0 ? 0 : s->job.look & ~s->job.failed;

	corosync_stats_end(s->job.stats);
	if (good & LOOK_LINKS || (s->links && !s->job.failed))
		keep_links(s);
	if (good & LOOK_LINKS) {
		want_private(s);
		begin_private(s);
	}
	s->known |= s->job.look;
	if (good & LOOK_ADAPTERS) {
		_cleanup_(strlist_done) struct strlist names = { 0 };

		memcpy(s->adapters, s->job.adapters, sizeof s->adapters);
		s->adapter_count = s->job.adapter_count;
		for (size_t i = 0; i < s->adapter_count; i++)
			strlist_add(&names, s->adapters[i].name);
		publicnet_adapters(s->public, &names);
	}
	tell_paths(s);
	s->busy = false;
	begin_look(s);
	tell(s);
}

/* ---- in the loop: questions ---- */

static void learn_infrastructure(struct netstate *s)
{
	const json_t *table = s->config.infrastructure(s->config.ctx);
	struct job *job = &s->job;

	job->peers = 0;
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		if (id != s->config.self && net_node_name(table, id))
			job->peers |= node_bit(id);
	job->link_count = job->private_count = 0;
	for (size_t link = 0; link < NET_LINKS_MAX; link++) {
		const char *text = net_link_address(table, s->config.self, link);
		struct address *a = &job->private[job->private_count];

		if (!text)
			continue;
		a->link = link;
		a->family = strchr(text, ':') ? AF_INET6 : AF_INET;
		a->len = a->family == AF_INET6 ? 16 : 4;
		job->private_count += inet_pton(a->family, text, a->raw) == 1;
		job->link_count = link + 1;
	}
}

static void begin_look(struct netstate *s)
{
	if (s->busy || !s->wanted)
		return;
	s->busy = true;
	learn_infrastructure(s);
	s->job.look = s->wanted;
	s->job.measure = (s->wanted & LOOK_LINKS) && uv_now(s->config.loop) >= s->measure_due_ms;
	if (s->job.measure)
		s->measure_due_ms = uv_now(s->config.loop) + NETSTATE_MEASURE_MS;
	s->wanted = 0;
	corosync_stats_begin(s->job.stats);
	uv_queue_work(s->config.loop, &s->work, look_at_networks, worked);
}

static void want(struct netstate *s, enum look look)
{
	s->wanted |= look;
	begin_look(s);
}

static void on_interval(uv_timer_t *timer)
{
	want(timer->data, LOOK_LINKS);
}

void netstate_links(struct netstate *s)
{
	if (!s->config.corosync)
		return;
	want(s, LOOK_LINKS);
	uv_timer_start(&s->interval, on_interval, NETSTATE_INTERVAL_MS, NETSTATE_INTERVAL_MS);
}

void netstate_configured(struct netstate *s) { want(s, s->config.corosync ? LOOK_LINKS | LOOK_ADAPTERS : LOOK_ADAPTERS); }

static void on_gather(uv_timer_t *timer)
{
	want(timer->data, LOOK_ADAPTERS);
}

/* The messages are only a trigger: everything is read again.  So lost messages (ENOBUFS) do not matter. */
static void on_news(uv_poll_t *poll, int status, int events)
{
	struct netstate *s = poll->data;
	char message[4096];

	(void)status;
	(void)events;
	while (recv(nl_socket_get_fd(s->news), message, sizeof message, MSG_DONTWAIT | MSG_TRUNC) >= 0 || errno == ENOBUFS ||
	       errno == EINTR)
		;
	if (!uv_is_active((uv_handle_t *)&s->gather))
		uv_timer_start(&s->gather, on_gather, NETSTATE_GATHER_MS, 0);
}

static int open_news(struct nl_sock **ret, struct err *err)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = nl_socket_alloc();
	int r;

	if (!socket)
		return err_set(err, -ENOMEM, "no memory for a netlink socket");
	nl_socket_disable_seq_check(socket);
	r = nl_connect(socket, NETLINK_ROUTE);
	if (r == 0)
		r = nl_socket_add_memberships(socket, RTNLGRP_LINK, RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR, 0);
	if (r < 0)
		return err_set(err, -EIO, "cannot subscribe to network events of the kernel: %s", nl_geterror(r));
	*ret = TAKE_PTR(socket);
	return 0;
}

static void on_public_change(void *ctx) { tell(ctx); }

static void on_public_peers(void *ctx, struct strlist *ret)
{
	struct netstate *s = ctx;

	s->config.peers(s->config.ctx, ret);
}

struct publicnet *netstate_public(struct netstate *s) { return s->public; }

int netstate_new(const struct netstate_config *config, struct netstate **ret, struct err *err)
{
	struct nl_sock *news = NULL;
	struct netstate *s;
	int r = open_news(&news, err);

	if (r < 0)
		return r;
	s = xcalloc(1, sizeof *s);
	s->config = *config;
	s->news = news;
	s->job.stats = corosync_stats_new(config->loop);
	s->poll.data = s->gather.data = s->interval.data = s->work.data = s->private_work.data = s;
	uv_timer_init(config->loop, &s->gather);
	uv_timer_init(config->loop, &s->interval);
	uv_poll_init(config->loop, &s->poll, nl_socket_get_fd(news));
	uv_poll_start(&s->poll, UV_READABLE, on_news);
	s->public = publicnet_new(&(struct publicnet_config) { .loop = config->loop, .peers = on_public_peers, .changed = on_public_change,
							       .ctx = s });
	want(s, LOOK_ADAPTERS);
	*ret = s;
	return 0;
}
