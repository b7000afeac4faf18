/* Only one worker runs at a time.  Requests that arrive while it runs are handled afterwards.  The worker uses no JSON and only struct job,
 * which the loop does not touch while the worker runs. */
#include "node/clusterd/network/netstate.h"

#include <errno.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/paths.h"
#include "node/clusterd/network/adapters.h"
#include "node/clusterd/ring/corosync_stats.h"
#include "node/clusterd/network/routes.h"
#include "network/net/guard.h"
#include "network/net/netlink.h"

enum look { LOOK_LINKS = 1, LOOK_ADAPTERS = 2 };

struct job {
	unsigned look;
	struct link_states links;
	uint32_t rtt_us[CMM_NODE_ID_MAX + 1][NET_LINKS_MAX];    /* 0: unknown */
	bool     measure;                       /* read also the round trips that are known */
	struct corosync_stats *stats;
	struct adapter_scan scan;
	unsigned failed;                        /* bits of enum look: what could not be read; its last result stays valid */
};

struct netstate {
	struct netstate_config config;
	struct nl_sock *news;
	uv_poll_t poll;
	uv_timer_t gather, interval;
	uv_work_t work;
	bool     busy;
	unsigned wanted;                        /* enum look */
	bool     knows_adapters;
	struct job job;
	struct publicnet *public;
	struct adapter adapters[NET_ADAPTERS_MAX];      /* the last result */
	size_t   adapter_count;
	json_t  *links, *measured;              /* the last result; NULL: none yet */
	uint64_t measure_due_ms;
	uint64_t down_until_ms[NET_LINKS_MAX];  /* because of the carrier; UINT64_MAX: there is none now */
	json_t  *report;                        /* the last one reported */
	json_t  *connections;                   /* of scalable services; NULL: none */
	json_t  *low_space, *impairments;       /* NULL: none */
	json_t  *manager_certificate;           /* NULL: none */
	char     alerts_digest[64];
	json_t  *cpu_faults;                    /* NULL: none */
	json_t  *lost_bond_ports;               /* NULL: none */
	struct routes *routes;
	char     dispatch_fault[256], mount_fault[256];
};

/* ---- on the worker ---- */

static int read_link(struct job *job, uint32_t node, unsigned link)
{
	if (corosync_stats_link_up(job->stats, node, link, &job->links.up[node][link]) < 0)
		return -EAGAIN;
	if (!job->links.up[node][link])
		job->rtt_us[node][link] = 0;
	else if (job->measure || !job->rtt_us[node][link])
		return corosync_stats_round_trip_us(job->stats, node, link, &job->rtt_us[node][link]);
	return 0;
}

static int read_links(struct job *job)
{
	for (uint32_t id = nodeset_next(job->links.peers, 0); id; id = nodeset_next(job->links.peers, id))
		for (unsigned link = 0; link < job->links.count; link++)
			if (read_link(job, id, link) < 0)
				return -EAGAIN;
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
	if ((job->look & LOOK_ADAPTERS) && adapter_scan_read(&job->scan) < 0)
		job->failed |= LOOK_ADAPTERS;
}

/* ---- in the loop: results ---- */

static json_t *link_is_up(const struct netstate *s, uint32_t id, size_t link)
{
	return json_boolean(s->job.links.up[id][link] && uv_now(s->config.loop) >= s->down_until_ms[link]);
}

static json_t *link_rtt_us(const struct netstate *s, uint32_t id, size_t link) { return json_integer(s->job.rtt_us[id][link]); }

static json_t *links_json(const struct netstate *s, json_t *(*value)(const struct netstate *s, uint32_t id, size_t link))
{
	const struct job *job = &s->job;
	json_t *links = json_object();

	for (uint32_t id = nodeset_next(job->links.peers, 0); id; id = nodeset_next(job->links.peers, id)) {
		json_t *list = json_array();
		char key[12];

		for (size_t link = 0; link < job->links.count; link++)
			ju_push(list, value(s, id, link));
		(void)snprintf(key, sizeof key, "%u", id);
		ju_set_new(links, key, list);
	}
	return links;
}

static void keep_links(struct netstate *s)
{
	json_t *mtu = json_array();

	for (size_t link = 0; link < s->job.links.count; link++) {
		uint64_t settled_ms = MIN(s->down_until_ms[link], uv_now(s->config.loop) + NETSTATE_SETTLE_MS);

		s->down_until_ms[link] = s->job.scan.ports[link].unplugged ? UINT64_MAX : settled_ms;
		ju_push(mtu, json_integer(s->job.scan.ports[link].mtu));
	}
	json_decref(s->links);
	json_decref(s->measured);
	s->links = links_json(s, link_is_up);
	s->measured = ju_pack("{so,so,sO}", "mtu", mtu, "rtt_us", links_json(s, link_rtt_us), "delays", delay_watch_report(s->config.delays));
}

static void keep_lost_ports(struct netstate *s)
{
	const struct adapter_scan *scan = &s->job.scan;

	json_decref(s->lost_bond_ports);
	s->lost_bond_ports = scan->lost_count ? json_array() : NULL;
	for (size_t i = 0; i < scan->lost_count; i++)
		ju_push(s->lost_bond_ports, ju_pack("{ss,ss}", "bond", scan->lost[i].bond, "port", scan->lost[i].name));
}

static json_t *adapters_json(const struct netstate *s)
{
	json_t *adapters = publicnet_state(s->public);

	FOR_EACH_READ(net_adapter, adapter, adapters)
		for (size_t k = 0; k < s->adapter_count; k++)
			if (streq(adapter->name, s->adapters[k].name))
				ju_set_str(adapter->json, "address", s->adapters[k].address);
	return adapters;
}

/* Does not wait for the links: corosync may answer only after the node has joined, and by then Failback must know about the adapters. */
static void tell(struct netstate *s)
{
	json_t *report;

	if (!s->knows_adapters)
		return;
	report = ju_pack("{so,so,sO*,ss*,ss*,ss*,sO*,sO*,sO*,ss*,sO*,sO*,sO*}",
			 "links", s->links ? json_incref(s->links) : json_object(), "adapters", adapters_json(s),
			 "measured", s->measured, "dispatch_fault", *s->dispatch_fault ? s->dispatch_fault : NULL, "network_fault",
			 publicnet_fault(s->public) ?: routes_fault(s->routes), "file_fault",
			 publicnet_file_fault(s->public) ?: *s->mount_fault ? s->mount_fault : NULL, "connections", s->connections,
			 "low_space", s->low_space, "cpu_faults", s->cpu_faults, "alerts_digest", *s->alerts_digest ? s->alerts_digest : NULL,
			 "lost_bond_ports", s->lost_bond_ports, "manager_certificate", s->manager_certificate, "impairments", s->impairments);
	if (json_equal(report, s->report)) {
		json_decref(report);
		return;
	}
	json_decref(s->report);
	s->report = report;
	s->config.changed(s->config.ctx, report);
}

static void tell_paths(struct netstate *s)
{
	struct link_states links = s->job.links;
	struct dispatch_paths paths;

	if (!s->links)
		links.peers = 0;                        /* they have never been read completely */
	routes_for_dispatch(s->routes, s->config.infrastructure(s->config.ctx), &links, &paths);
	for (size_t i = 0; i < s->adapter_count; i++)
		(void)snprintf(paths.public[paths.public_count++], IF_NAMESIZE, "%s", s->adapters[i].name);
	s->config.paths(s->config.ctx, &paths);
}

static void begin_look(struct netstate *s);

static void worked(uv_work_t *w, int status)
{
	struct netstate *s = w->data;
	unsigned good = status < 0 ? 0 : s->job.look & ~s->job.failed;

	corosync_stats_end(s->job.stats);
	if (good & LOOK_LINKS || (s->links && !s->job.failed))
		keep_links(s);
	if (good & LOOK_LINKS)
		routes_update(s->routes, s->config.infrastructure(s->config.ctx), &s->job.links);
	if (s->job.look & LOOK_ADAPTERS)
		s->knows_adapters = true;
	if (good & LOOK_ADAPTERS) {
		_cleanup_(strlist_done) struct strlist names = { 0 };

		memcpy(s->adapters, s->job.scan.adapters, sizeof s->adapters);
		s->adapter_count = s->job.scan.adapter_count;
		for (size_t i = 0; i < s->adapter_count; i++)
			strlist_add(&names, s->adapters[i].name);
		keep_lost_ports(s);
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

	job->links.peers = 0;
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		if (id != s->config.self && net_node_name(table, id))
			job->links.peers |= node_bit(id);
	job->links.count = adapter_scan_prepare(&job->scan, table, s->config.self);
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
	char ignored;

	(void)events;
	if (status < 0)                         /* messages were lost, and libuv has stopped the poll */
		uv_poll_start(poll, UV_READABLE, on_news);
	while (recv(nl_socket_get_fd(s->news), &ignored, 1, MSG_DONTWAIT | MSG_TRUNC) >= 0 || errno == ENOBUFS || errno == EINTR)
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

void netstate_scaled(struct netstate *s, const char *fault, json_t *connections)
{
	text_printf(s->dispatch_fault, sizeof s->dispatch_fault, "%s", fault);
	json_decref(s->connections);
	s->connections = json_incref(connections);
	tell(s);
}

void netstate_mount_fault(struct netstate *s, const char *text)
{
	text_printf(s->mount_fault, sizeof s->mount_fault, "%s", text);
	tell(s);
}

void netstate_alerts_digest(struct netstate *s, const char *digest)
{
	text_printf(s->alerts_digest, sizeof s->alerts_digest, "%s", digest);
	tell(s);
}

void netstate_read_manager_certificate(struct netstate *s)
{
	json_decref(s->manager_certificate);
	s->manager_certificate = json_load_file(PATH_WEBD_CERTIFICATE, 0, NULL);
	tell(s);
}

void netstate_cpu_faults(struct netstate *s, json_t *list)
{
	json_decref(s->cpu_faults);
	s->cpu_faults = json_array_size(list) ? json_incref(list) : NULL;
	tell(s);
}

void netstate_self_test(struct netstate *s, json_t *low_space, json_t *impairments)
{
	if (!s->low_space && !s->impairments && !json_array_size(low_space) && !json_array_size(impairments))
		return;
	json_decref(s->low_space);
	json_decref(s->impairments);
	s->low_space = json_array_size(low_space) ? json_incref(low_space) : NULL;
	s->impairments = json_array_size(impairments) ? json_incref(impairments) : NULL;
	tell(s);
}

struct publicnet *netstate_public(struct netstate *s) { return s->public; }
void netstate_end(struct netstate *s) { routes_end(s->routes); }

/* Not on the worker: it could end after the join, and a node without a report counts as one with a public network. */
static void look_before_joining(struct netstate *s)
{
	learn_infrastructure(s);
	s->job.look = LOOK_ADAPTERS;
	look_at_networks(&s->work);
	worked(&s->work, 0);
}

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
	s->routes = routes_new(config->loop);
	s->job.links.self = config->self;
	s->job.stats = corosync_stats_new(config->loop);
	s->poll.data = s->gather.data = s->interval.data = s->work.data = s;
	uv_timer_init(config->loop, &s->gather);
	uv_timer_init(config->loop, &s->interval);
	uv_poll_init(config->loop, &s->poll, nl_socket_get_fd(news));
	uv_poll_start(&s->poll, UV_READABLE, on_news);
	s->public = publicnet_new(&(struct publicnet_config) { .loop = config->loop, .peers = on_public_peers, .changed = on_public_change,
							       .ctx = s });
	*ret = s;
	look_before_joining(s);
	return 0;
}
