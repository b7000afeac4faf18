/* A simulation of scalable services: the real kernel program, compiled for this process, on several nodes.  Instances come and go, weights
 * change, the address moves, and each node gets its new tables a little later than the others.  Meanwhile clients open connections and use
 * them.  Every packet of an open connection must reach the node that has it.
 *
 *   test_dispatch_ring [SEED [COUNT]] */
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/nodeset.h"
#include "network/net/dispatch/plan.h"
#include <bpf/bpf_helpers.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/ip.h>
#include <linux/pkt_cls.h>
#include <linux/tcp.h>

/* of the kernel program */
int from_clients(struct __sk_buff *skb);
int from_nodes(struct __sk_buff *skb);
extern const char self[], services[], groups[], hops[], clients[], turns[];

enum { NODES = 6, CLIENTS = 12, CONNECTIONS = 60, PORTS = 20, STEPS = 3000, LATE = 8, CHANGE_EVERY = 20 };
#define SERVICE 0x0a000005u
#define FIRST_CLIENT 0x0a000100u
#define STRONG "\"policy\":\"LB_STICKY\""

struct packet_data { struct ethhdr eth; struct iphdr ip; struct tcphdr tcp; } __attribute__((packed));

static struct {
	uint64_t random;
	json_t  *services;              /* the newest state */
	struct node {
		struct dispatch_group group;
		struct dispatch_self self;
		json_t *next;           /* tables that are on their way; NULL: none */
		unsigned due;           /* the step in which they arrive */
		struct dispatch_client clients[CLIENTS];
	} node[NODES + 1];
	struct connection { unsigned client; uint16_t port; uint32_t node; /* 0: closed */ uint32_t number; } connection[CONNECTIONS];
	/* what is left of closed connections on their nodes: the state of the socket; 0: nothing */
	uint8_t  old[NODES + 1][CLIENTS][PORTS];
	uint32_t numbers;
	nodeset  serving;               /* nodes whose instance takes connections */
	nodeset  closing;               /* ... still has connections, but takes no new ones */
	uint32_t weight[NODES + 1];
	uint32_t address;               /* the node that has it */
	unsigned step, changed;         /* changed: the last step in which something changed */
	const char *policy;
	/* the present packet */
	uint32_t at, next, sent;        /* sent: the sequence number of the socket that was found last */
	struct packet_data data;
} w;

static uint32_t rnd(uint32_t below)
{
	w.random = w.random * 6364136223846793005u + 1442695040888963407u;
	return (uint32_t)(w.random >> 33) % below;
}

/* ---- the kernel, as the program sees it ---- */

static struct connection *find(uint32_t client, uint16_t port)
{
	for (size_t i = 0; i < CONNECTIONS; i++)
		if (w.connection[i].node && FIRST_CLIENT + w.connection[i].client == client && w.connection[i].port == port)
			return &w.connection[i];
	return NULL;
}

void *bpf_map_lookup_elem(const void *map, const void *key)
{
	static __u32 zero, turn;
	static struct dispatch_hop hop;
	struct node *node = &w.node[w.at];

	if (map == self)
		return &node->self;
	if (map == services)
		return ((const struct dispatch_service *)key)->port ? &zero : NULL;
	if (map == groups)
		return &node->group;
	if (map == turns)
		return &turn;
	if (map == clients)
		return &node->clients[ntohl(((const struct dispatch_client_key *)key)->ip.word[3]) - FIRST_CLIENT];
	if (map != hops)
		return NULL;            /* flows are only a hint, so the program must live without them */
	hop = (struct dispatch_hop) { .ifindex = 1, .ip4 = *(const __u32 *)key };
	return &hop;
}

long bpf_map_update_elem(const void *map, const void *key, const void *value, __u64 flags) { return map && key && value ? 0 : (long)flags; }

long bpf_skb_load_bytes(const void *skb, __u32 offset, void *to, __u32 len)
{
	(void)skb;
	if (offset + len > sizeof w.data)
		return -1;
	memcpy(to, (const char *)&w.data + offset, len);
	return 0;
}

long bpf_skb_store_bytes(struct __sk_buff *skb, __u32 offset, const void *from, __u32 len, __u64 flags)
{
	(void)skb;
	(void)flags;
	memcpy((char *)&w.data + offset, from, len);
	return 0;
}

long bpf_l3_csum_replace(struct __sk_buff *skb, __u32 offset, __u64 from, __u64 to, __u64 size)
{
	return skb && offset && from && to && size ? 0 : -1;
}

long bpf_redirect_neigh(__u32 ifindex, struct bpf_redir_neigh *to, int len, __u64 flags)
{
	assert(ifindex == 1 && len == (int)sizeof *to && !flags);
	w.next = to->ipv4_nh;
	return TC_ACT_REDIRECT;
}

struct bpf_sock *bpf_skc_lookup_tcp(void *ctx, struct bpf_sock_tuple *tuple, __u32 len, __u64 netns, __u64 flags)
{
	static struct bpf_sock socket = { .state = BPF_TCP_ESTABLISHED };
	const struct connection *c = find(ntohl(tuple->ipv4.saddr), ntohs(tuple->ipv4.sport));
	uint8_t old = w.old[w.at][ntohl(tuple->ipv4.saddr) - FIRST_CLIENT][ntohs(tuple->ipv4.sport)];

	(void)ctx;
	(void)len;
	(void)netns;
	(void)flags;
	w.sent = c && c->node == w.at ? c->number : 0;
	socket.state = w.sent ? BPF_TCP_ESTABLISHED : old;
	return socket.state ? &socket : NULL;
}

struct bpf_tcp_sock *bpf_tcp_sock(struct bpf_sock *sock)
{
	static struct bpf_tcp_sock tcp;

	tcp.snd_nxt = w.sent;
	return sock ? &tcp : NULL;
}

long  bpf_sk_release(void *sock) { return !sock; }
__u64 bpf_ktime_get_ns(void) { return w.step; }
__u64 bpf_get_netns_cookie(void *ctx) { return !ctx; }
long  bpf_sock_ops_cb_flags_set(struct bpf_sock_ops *ops, int flags) { return !ops + flags * 0; }
long  bpf_tcp_check_syncookie(void *sock, void *ip, __u32 ip_len, void *tcp, __u32 tcp_len)
{
	return sock && ip && tcp ? -1 : (long)(ip_len + tcp_len);
}

/* ---- packets ---- */

/* Sends a packet to the address; returns the node that keeps it. */
static uint32_t travel(uint32_t client, uint16_t port, uint32_t acknowledges /* 0: it opens a connection */)
{
	struct __sk_buff skb = { .protocol = htons(ETH_P_IP), .pkt_type = PACKET_HOST };

	w.data = (struct packet_data) {
		.ip = { .version = 4, .ihl = 5, .ttl = 64, .protocol = IPPROTO_TCP, .saddr = htonl(client), .daddr = htonl(SERVICE) },
		.tcp = { .source = htons(port), .dest = htons(80), .syn = !acknowledges, .ack = acknowledges != 0,
			 .ack_seq = htonl(acknowledges) },
	};
	w.at = w.address;
	for (unsigned hops_left = 100; hops_left; hops_left--) {
		int r = hops_left == 100 ? from_clients(&skb) : from_nodes(&skb);

		if (r == TC_ACT_UNSPEC)
			return w.at;
		assert(r == TC_ACT_REDIRECT);
		w.at = w.next;
	}
	return 0;
}

static int complain(const char *what, const struct connection *c, uint32_t came_to)
{
	fprintf(stderr, "step %u, %s: %s: client %u port %u of node %u came to node %u\n", w.step, w.policy, what, c->client, c->port,
		c->node, came_to);
	return -1;
}

/* The nodes that know the client and take new connections. */
static nodeset nodes_of_client(unsigned client)
{
	nodeset nodes = 0;

	for (size_t i = 0; i < CONNECTIONS; i++)
		if (w.connection[i].node && w.connection[i].client == client && w.weight[w.connection[i].node])
			nodes |= node_bit(w.connection[i].node);
	return nodes & w.serving;
}

static int open_one(struct connection *c)
{
	nodeset before;
	uint32_t node;

	*c = (struct connection) { .client = rnd(CLIENTS), .port = (uint16_t)rnd(PORTS), .number = w.numbers += 1u << 28 | 1 };
	if (find(FIRST_CLIENT + c->client, c->port))
		return 0;               /* the client uses this port */
	before = nodes_of_client(c->client);
	node = travel(FIRST_CLIENT + c->client, c->port, 0);
	if (!node)
		return complain("a new connection goes in circles", c, node);
	if (!nodeset_has(w.serving, node))      /* refused: right after a change, or because there is no instance */
		return w.serving && w.step > w.changed + LATE ? complain("refused", c, node) : 0;
	if (streq(w.policy, STRONG) && before && !nodeset_has(before, node) && w.step > w.changed + LATE)
		return complain("a sticky client changed its node", c, node);
	c->node = node;
	w.old[node][c->client][c->port] = 0;    /* the new socket replaces the old one */
	w.node[node].clients[c->client].connections++;
	return 0;
}

static void close_one(struct connection *c)
{
	static const uint8_t states[] = { 0, BPF_TCP_TIME_WAIT, BPF_TCP_FIN_WAIT1 };

	w.node[c->node].clients[c->client].connections--;
	w.old[c->node][c->client][c->port] = states[rnd(ARRAY_SIZE(states))];
	c->node = 0;
}

static int use_one(struct connection *c)
{
	uint32_t node = travel(FIRST_CLIENT + c->client, c->port, c->number);

	return node == c->node ? 0 : complain("lost", c, node);
}

/* ---- changes ---- */

static void spread(void)
{
	struct buf weights = { 0 };
	_cleanup_free_ char *text = NULL;

	FOR_EACH_NODE(id, w.serving)
		buf_printf(&weights, "%s\"%u\":%u", weights.len ? "," : "", id, w.weight[id]);
	text = xasprintf("[{\"name\":\"web\",\"members\":%llu,\"weights\":{%s},%s}]", (unsigned long long)(w.serving | w.closing),
			 weights.len ? weights.s : "", w.policy);
	buf_done(&weights);
	json_decref(w.services);
	w.services = json_loads(text, 0, NULL);
	assert(w.services);
	w.changed = w.step;
	for (uint32_t id = 1; id <= NODES; id++) {
		json_decref(w.node[id].next);
		w.node[id].next = json_incref(w.services);
		w.node[id].due = w.step + rnd(LATE);
	}
}

static void learn(uint32_t id)
{
	struct node *n = &w.node[id];
	struct dispatch_plan *plan;

	if (!n->next || n->due > w.step)
		return;
	plan = dispatch_plan_new(n->next, id);
	n->group = plan->groups[0].map;
	dispatch_plan_free(plan);
	json_decref(n->next);
	n->next = NULL;
}

/* One thing at a time, as the cluster does it.  An instance that stops finishes its connections first. */
static void change(void)
{
	uint32_t id = 1 + rnd(NODES);
	bool busy = false;

	for (size_t i = 0; i < CONNECTIONS; i++)
		busy |= w.connection[i].node == id;
	if (rnd(4) == 0)
		w.address = id;
	else if (rnd(2) == 0)
		w.weight[id] = rnd(5);
	else if (nodeset_has(w.serving, id)) {
		w.serving &= ~node_bit(id);
		w.closing |= node_bit(id);
	} else if (!nodeset_has(w.closing, id)) {
		w.serving |= node_bit(id);
	} else if (!busy) {
		w.closing &= ~node_bit(id);
	}
	if (w.serving && !w.weight[nodeset_next(w.serving, 0)])
		w.weight[nodeset_next(w.serving, 0)] = 1;       /* somebody takes new clients */
	spread();
}

static int run(uint64_t seed)
{
	static const char *const policies[] = { "\"policy\":\"LB_WEIGHTED\"", STRONG, "\"policy\":\"LB_STICKY\",\"weak\":true",
						"\"policy\":\"LB_WEIGHTED\",\"round_robin\":true" };
	int r = 0;

	memset(&w, 0, sizeof w);
	w.random = seed;
	w.policy = policies[rnd(ARRAY_SIZE(policies))];
	w.address = 1;
	for (uint32_t id = 1; id <= NODES; id++) {
		w.node[id].self.node = id;
		w.weight[id] = 1;
		w.serving |= rnd(2) ? node_bit(id) : 0;
	}
	w.serving |= node_bit(1);
	spread();
	for (w.step = LATE; w.step < STEPS && r == 0; w.step++) {
		struct connection *c = &w.connection[rnd(CONNECTIONS)];

		for (uint32_t id = 1; id <= NODES; id++)
			learn(id);
		if (w.step % CHANGE_EVERY == 0)
			change();
		else if (!c->node)
			r = open_one(c);
		else if (rnd(8) == 0)
			close_one(c);
		else
			r = use_one(c);
	}
	json_decref(w.services);
	for (uint32_t id = 1; id <= NODES; id++)
		json_decref(w.node[id].next);
	return r;
}

int main(int argc, char **argv)
{
	uint64_t seed = argc > 1 ? strtoull(argv[1], NULL, 10) : 1, count = argc > 2 ? strtoull(argv[2], NULL, 10) : argc > 1 ? 1 : 40;

	for (uint64_t end = seed + count; seed < end; seed++)
		if (run(seed) < 0) {
			fprintf(stderr, "seed %llu\n", (unsigned long long)seed);
			return 1;
		}
	return 0;
}
