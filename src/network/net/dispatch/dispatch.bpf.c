/* The kernel program that distributes packets for scalable services.  README.md explains why it needs no table of connections.
 *
 * It runs for each packet that arrives: from_clients() on public adapters, from_nodes() on the interconnect.  The number of nodes that had
 * the packet before is in its time to live, which is 201 minus that number on the interconnect. */
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/in.h>
#include <linux/in6.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/pkt_cls.h>
#include <linux/tcp.h>
#include <linux/udp.h>

#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

#include "network/gate/vlan.bpf.h"
#include "network/net/dispatch/maps.h"

#define TTL_OF_FIRST 200
#define FRAGMENT_OFFSET 0x1fff
#define MORE_FRAGMENTS  0x2000
#define FRAGMENTS 4096
#define RECENT_BYTES (1u << 26)         /* more than a connection has under way */

/* <linux/icmp.h> does not compile for the kernel program. */
enum { DEST_UNREACH = 3, TIME_EXCEEDED = 11, PARAMETER_PROBLEM = 12, FIRST_V6_MESSAGE_WITHOUT_ERROR = 128 };

#define MAP(kind, entries, key_type, value_type) \
	{ __uint(type, kind); __uint(max_entries, entries); __type(key, key_type); __type(value, value_type); }

struct MAP(BPF_MAP_TYPE_ARRAY, 1, __u32, struct dispatch_self) self SEC(".maps");
struct MAP(BPF_MAP_TYPE_HASH, 4096, struct dispatch_service, __u32) services SEC(".maps");
struct MAP(BPF_MAP_TYPE_ARRAY, DISPATCH_GROUPS, __u32, struct dispatch_group) groups SEC(".maps");
struct MAP(BPF_MAP_TYPE_ARRAY, DISPATCH_NODES + 1, __u32, struct dispatch_hop) hops SEC(".maps");
struct MAP(BPF_MAP_TYPE_LRU_HASH, DISPATCH_CLIENTS, struct dispatch_client_key, struct dispatch_client) clients SEC(".maps");
struct MAP(BPF_MAP_TYPE_LRU_HASH, FRAGMENTS, struct dispatch_fragment, __u32) fragments SEC(".maps");
struct MAP(BPF_MAP_TYPE_LRU_HASH, 1, struct dispatch_flow, __u32) flows SEC(".maps");          /* its size is set when it is loaded */
struct MAP(BPF_MAP_TYPE_ARRAY, DISPATCH_GROUPS, __u32, __u32) turns SEC(".maps");
struct MAP(BPF_MAP_TYPE_LRU_HASH, DISPATCH_PROBES, struct dispatch_flow, struct dispatch_probe) probes SEC(".maps");

/* from: the client; to: the service.  For an ICMP error both are those of the packet that it is about. */
struct packet {
	struct dispatch_flow flow;
	union { struct iphdr v4; struct ipv6hdr v6; } ip;
	struct tcphdr tcp;
	__u32 ip_size, ttl, fragment_id;
	__u8  v6, opens, later_fragment, fragmented, error;
};

static __always_inline struct dispatch_ip from_ip4(__u32 ip)
{
	return (struct dispatch_ip) { { 0, 0, bpf_htonl(0xffff), ip } };
}

static __always_inline struct dispatch_ip from_ip6(const struct in6_addr *ip)
{
	struct dispatch_ip r;

	__builtin_memcpy(&r, ip, sizeof r);
	return r;
}

/* ---- reading ---- */

static __always_inline int read_ip(struct __sk_buff *skb, struct packet *p)
{
	if (skb->protocol == bpf_htons(ETH_P_IP)) {
		if (bpf_skb_load_bytes(skb, ETH_HLEN, &p->ip.v4, sizeof p->ip.v4) < 0)
			return -1;
		p->ip_size = p->ip.v4.ihl * 4;
		p->ttl = p->ip.v4.ttl;
		p->fragment_id = p->ip.v4.id;
		p->later_fragment = (p->ip.v4.frag_off & bpf_htons(FRAGMENT_OFFSET)) != 0;
		p->fragmented = (p->ip.v4.frag_off & bpf_htons(FRAGMENT_OFFSET | MORE_FRAGMENTS)) != 0;
		p->flow.protocol = p->ip.v4.protocol;
		p->flow.from = from_ip4(p->ip.v4.saddr);
		p->flow.to = from_ip4(p->ip.v4.daddr);
		return 0;
	}
	if (skb->protocol != bpf_htons(ETH_P_IPV6) || bpf_skb_load_bytes(skb, ETH_HLEN, &p->ip.v6, sizeof p->ip.v6) < 0)
		return -1;
	p->v6 = 1;
	p->ip_size = sizeof p->ip.v6;
	p->ttl = p->ip.v6.hop_limit;
	p->flow.protocol = p->ip.v6.nexthdr;
	p->flow.from = from_ip6(&p->ip.v6.saddr);
	p->flow.to = from_ip6(&p->ip.v6.daddr);
	if (p->ip.v6.nexthdr == IPPROTO_FRAGMENT) {
		struct { __u8 next, zero; __u16 offset; __u32 id; } fragment;

		if (bpf_skb_load_bytes(skb, ETH_HLEN + sizeof p->ip.v6, &fragment, sizeof fragment) < 0)
			return -1;
		p->ip_size += sizeof fragment;
		p->fragmented = 1;
		p->later_fragment = (fragment.offset & bpf_htons(0xfff8)) != 0;
		p->fragment_id = fragment.id;
		p->flow.protocol = fragment.next;
	}
	return 0;
}

static __always_inline int read_ports(struct __sk_buff *skb, struct packet *p, __u32 at)
{
	struct { __u16 from, to; } ports;

	if (bpf_skb_load_bytes(skb, at, &ports, sizeof ports) < 0)
		return -1;
	p->flow.from_port = ports.from;
	p->flow.to_port = ports.to;
	return 0;
}

/* An error about a packet that the service has sent, for example "too big".  It quotes the packet, whose source is the service. */
static __always_inline int read_error(struct __sk_buff *skb, struct packet *p, __u32 at)
{
	__u8 type;
	__u16 port;

	if (bpf_skb_load_bytes(skb, at, &type, sizeof type) < 0)
		return -1;
	at += 8;
	if (p->v6) {
		struct ipv6hdr quoted;

		if (type >= FIRST_V6_MESSAGE_WITHOUT_ERROR || bpf_skb_load_bytes(skb, at, &quoted, sizeof quoted) < 0)
			return -1;
		p->flow.protocol = quoted.nexthdr;
		p->flow.from = from_ip6(&quoted.daddr);
		p->flow.to = from_ip6(&quoted.saddr);
		at += sizeof quoted;
	} else {
		struct iphdr quoted;

		if ((type != DEST_UNREACH && type != TIME_EXCEEDED && type != PARAMETER_PROBLEM) ||
		    bpf_skb_load_bytes(skb, at, &quoted, sizeof quoted) < 0)
			return -1;
		p->flow.protocol = quoted.protocol;
		p->flow.from = from_ip4(quoted.daddr);
		p->flow.to = from_ip4(quoted.saddr);
		at += quoted.ihl * 4;
	}
	p->error = 1;
	if ((p->flow.protocol != IPPROTO_TCP && p->flow.protocol != IPPROTO_UDP) || read_ports(skb, p, at) < 0)
		return -1;
	port = p->flow.from_port;
	p->flow.from_port = p->flow.to_port;
	p->flow.to_port = port;
	return 0;
}

/* 0: a packet that may belong to a service. */
static __always_inline int read_packet(struct __sk_buff *skb, struct packet *p)
{
	__u32 at;

	if (read_ip(skb, p) < 0)
		return -1;
	at = ETH_HLEN + p->ip_size;
	if (p->later_fragment)
		return 0;
	if (p->flow.protocol == IPPROTO_ICMP || p->flow.protocol == IPPROTO_ICMPV6)
		return read_error(skb, p, at);
	if (p->flow.protocol == IPPROTO_UDP)
		p->opens = 1;
	else if (p->flow.protocol != IPPROTO_TCP || bpf_skb_load_bytes(skb, at, &p->tcp, sizeof p->tcp) < 0)
		return -1;
	else
		p->opens = p->tcp.syn && !p->tcp.ack;
	return read_ports(skb, p, at);
}

/* ---- deciding ---- */

static __always_inline __u32 *find_group(const struct dispatch_flow *flow)
{
	struct dispatch_service service = { .ip = flow->to, .port = flow->to_port, .protocol = flow->protocol };
	__u32 *group = bpf_map_lookup_elem(&services, &service);

	if (group)
		return group;
	service.port = 0;
	service.protocol = 0;
	return bpf_map_lookup_elem(&services, &service);
}

static __always_inline __u32 mix(__u32 h, __u32 word)
{
	h = (h ^ word) * 0x85ebca6b;
	return h ^ (h >> 15);
}

static __always_inline __u32 bucket_of(const struct dispatch_flow *flow, __u32 flags)
{
	__u32 h = 0x9e3779b9;

	for (int i = 0; i < 4; i++)
		h = mix(h, flow->from.word[i]);
	if (!(flags & DISPATCH_STICKY))
		h = mix(h, flow->from_port);
	h = mix(h, 0xc2b2ae35);
	return h % DISPATCH_BUCKETS;
}

static __always_inline __u32 first_node(const struct packet *p, struct dispatch_group *g, __u32 group)
{
	__u32 *next, *known, node, bucket = bucket_of(&p->flow, g->flags);

	/* The kernel accepts the program only with this check, and without the first line the compiler would drop it. */
	__asm__ volatile("" : "+r"(bucket));
	if (bucket >= DISPATCH_BUCKETS)
		return 0;
	if (!(g->flags & DISPATCH_ROUND_ROBIN))
		return g->first[bucket];
	known = bpf_map_lookup_elem(&flows, &p->flow);
	if (known && (!p->opens || (g->open >> (*known & 63) & 1)))
		return *known;          /* also a SYN that the client repeats */
	next = bpf_map_lookup_elem(&turns, &group);
	if (!p->opens || !next)
		return g->first[bucket];
	node = g->turn[__sync_fetch_and_add(next, 1) % DISPATCH_TURNS];
	(void)bpf_map_update_elem(&flows, &p->flow, &node, BPF_ANY);
	return node;
}

/* A client may use the port of an old connection again, and then reach another node.  The old connection may still have a socket here.  So a socket
 * counts only if the packet acknowledges what it has sent lately. */
static __always_inline int fits(struct bpf_sock *socket, const struct packet *p)
{
	const struct bpf_tcp_sock *tcp;

	if (socket->state == BPF_TCP_TIME_WAIT)
		return 0;
	tcp = p->error || !p->tcp.ack ? NULL : bpf_tcp_sock(socket);
	return !tcp || tcp->snd_nxt - bpf_ntohl(p->tcp.ack_seq) < RECENT_BYTES;
}

/* any: also a socket that does not fit, because no other node has a better one. */
static __always_inline int has_socket(struct __sk_buff *skb, struct packet *p, int any)
{
	struct bpf_sock_tuple tuple = { 0 };
	struct bpf_sock *socket;
	int found;

	if (p->v6) {
		__builtin_memcpy(tuple.ipv6.saddr, &p->flow.from, sizeof tuple.ipv6.saddr);
		__builtin_memcpy(tuple.ipv6.daddr, &p->flow.to, sizeof tuple.ipv6.daddr);
		tuple.ipv6.sport = p->flow.from_port;
		tuple.ipv6.dport = p->flow.to_port;
		socket = bpf_skc_lookup_tcp(skb, &tuple, sizeof tuple.ipv6, BPF_F_CURRENT_NETNS, 0);
	} else {
		tuple.ipv4.saddr = p->flow.from.word[3];
		tuple.ipv4.daddr = p->flow.to.word[3];
		tuple.ipv4.sport = p->flow.from_port;
		tuple.ipv4.dport = p->flow.to_port;
		socket = bpf_skc_lookup_tcp(skb, &tuple, sizeof tuple.ipv4, BPF_F_CURRENT_NETNS, 0);
	}
	if (!socket)
		return 0;
	/* During a flood of SYN packets, the state of a new connection is only in the cookie that the client sends back. */
	if (socket->state == BPF_TCP_LISTEN)
		found = !p->error && bpf_tcp_check_syncookie(socket, &p->ip, p->v6 ? sizeof p->ip.v6 : sizeof p->ip.v4, &p->tcp, sizeof p->tcp) == 0;
	else
		found = any || fits(socket, p);
	bpf_sk_release(socket);
	return found;
}

static __always_inline int is_our_client(const struct packet *p, const struct dispatch_group *g, __u32 group)
{
	struct dispatch_client_key key = { .ip = p->flow.from, .group = group };
	const struct dispatch_client *client = bpf_map_lookup_elem(&clients, &key);

	if (!client || !(g->flags & DISPATCH_OPEN))
		return 0;
	return client->connections || g->affinity_s < 0 || bpf_ktime_get_ns() - client->closed_ns < (__u64)g->affinity_s * 1000000000;
}

static __always_inline int send_to(struct __sk_buff *skb, const struct packet *p, __u32 node, __u32 ttl)
{
	const struct dispatch_hop *hop = bpf_map_lookup_elem(&hops, &node);
	struct bpf_redir_neigh to = { 0 };

	if (!hop || !hop->ifindex)
		return TC_ACT_SHOT;             /* no link leads there; the client will send the packet again */
	if (p->v6) {
		__u8 limit = (__u8)ttl;

		to.nh_family = 10;              /* AF_INET6 */
		__builtin_memcpy(to.ipv6_nh, &hop->ip6, sizeof to.ipv6_nh);
		if (bpf_skb_store_bytes(skb, ETH_HLEN + offsetof(struct ipv6hdr, hop_limit), &limit, 1, BPF_F_RECOMPUTE_CSUM) < 0)
			return TC_ACT_SHOT;
	} else {
		__u16 old, new;                 /* time to live and protocol */
		__u8 limit = (__u8)ttl;

		__builtin_memcpy(&old, &p->ip.v4.ttl, sizeof old);
		new = old;
		__builtin_memcpy(&new, &limit, 1);
		if (hop->ip4) {
			to.nh_family = 2;       /* AF_INET */
			to.ipv4_nh = hop->ip4;
		} else {
			to.nh_family = 10;
			__builtin_memcpy(to.ipv6_nh, &hop->ip6, sizeof to.ipv6_nh);
		}
		if (bpf_l3_csum_replace(skb, ETH_HLEN + offsetof(struct iphdr, check), old, new, 2) < 0 ||
		    bpf_skb_store_bytes(skb, ETH_HLEN + offsetof(struct iphdr, ttl), &limit, 1, 0) < 0)
			return TC_ACT_SHOT;
	}
	return (int)bpf_redirect_neigh(hop->ifindex, &to, sizeof to, 0);
}

/* The node that has to get the packet now; 0: it stays here.  seen: how many nodes had it, with this one. */
static __always_inline __u32 next_node(struct __sk_buff *skb, struct packet *p, struct dispatch_group *g, __u32 group, __u32 seen)
{
	__u32 asks = p->flow.protocol == IPPROTO_UDP ? DISPATCH_STRONG | DISPATCH_UDP : DISPATCH_STRONG;

	if (p->opens)
		return (g->flags & asks) != asks || seen > g->members || is_our_client(p, g, group) ? 0 : g->next;
	/* Not all nodes get a new table at the same moment.  So a packet goes around once more if no node knew its connection. */
	if (p->flow.protocol != IPPROTO_TCP || has_socket(skb, p, seen > g->members + 1))
		return 0;
	return seen < 2 * g->members + 2 ? g->next : 0;
}

/* The node that a probe is for; 0: the packet is no probe. */
static __always_inline __u32 probed_node(const struct packet *p)
{
	__u32 node = bpf_htons(p->flow.from_port) - DISPATCH_PROBE_PORT;

	if (p->tcp.ack || !(p->tcp.syn || p->tcp.rst) || bpf_ntohl(p->tcp.seq) != DISPATCH_PROBE_SEQ + p->tcp.rst)
		return 0;
	return node <= DISPATCH_NODES ? node : 0;
}

/* True: the packet answers a probe of this node. */
static __always_inline int take_answer(const struct packet *p)
{
	struct dispatch_flow sent = { p->flow.to, p->flow.from, p->flow.to_port, p->flow.from_port, IPPROTO_TCP };
	struct dispatch_probe *probe;

	if (p->tcp.ack_seq != bpf_htonl(DISPATCH_PROBE_SEQ + 1))
		return 0;
	probe = bpf_map_lookup_elem(&probes, &sent);
	if (!probe)
		return 0;
	probe->answer = p->tcp.syn ? DISPATCH_ACCEPTED : DISPATCH_REFUSED;
	return 1;
}

/* The packet stays on this node.  TC_ACT_OK would also skip the administrator's own filters. */
#define STAYS TC_ACT_UNSPEC

static __always_inline int dispatch(struct __sk_buff *skb, int from_client)
{
	struct packet p = { 0 };
	struct dispatch_fragment fragment;
	struct dispatch_group *g;
	struct dispatch_self *me;
	__u32 zero = 0, *found, group, node, seen = 1;          /* seen: how many nodes had the packet, with the one that gets it now */

	me = bpf_map_lookup_elem(&self, &zero);
	if (!me || is_for_vlan(skb) || read_packet(skb, &p) < 0)
		return STAYS;
	fragment = (struct dispatch_fragment) { .from = p.flow.from, .to = p.flow.to, .id = p.fragment_id, .protocol = p.flow.protocol };
	if (p.later_fragment) {
		found = bpf_map_lookup_elem(&fragments, &fragment);
		return found && *found ? send_to(skb, &p, *found, TTL_OF_FIRST) : STAYS;
	}
	if (take_answer(&p))
		return TC_ACT_SHOT;     /* its source may be an address of this node, which the kernel would log as a martian */
	found = find_group(&p.flow);
	if (!found)
		return STAYS;
	group = *found;
	g = bpf_map_lookup_elem(&groups, &group);
	if (!g)
		return STAYS;
	node = probed_node(&p);
	if (node)
		return from_client && node != me->node ? send_to(skb, &p, node, TTL_OF_FIRST) : STAYS;
	if (from_client) {
		node = first_node(&p, g, group);
		if (!node && p.opens)
			return STAYS;       /* no node takes new clients; old connections may go on */
		node = node ? node : me->node;
	} else {
		seen = p.ttl <= TTL_OF_FIRST ? TTL_OF_FIRST + 1 - p.ttl : 1;
		node = me->node;
	}
	if (node == me->node) {
		node = next_node(skb, &p, g, group, seen);
		seen++;
	}
	if (node == me->node)                   /* this is the only member */
		node = 0;
	if (p.fragmented)
		(void)bpf_map_update_elem(&fragments, &fragment, &node, BPF_ANY);
	return node ? send_to(skb, &p, node, TTL_OF_FIRST + 1 - seen) : STAYS;
}

SEC("tc")
int from_clients(struct __sk_buff *skb)
{
	/* A switch may flood packets that are for another machine. */
	return skb->pkt_type == PACKET_HOST ? dispatch(skb, 1) : STAYS;
}

SEC("tc")
int from_nodes(struct __sk_buff *skb)
{
	return skb->pkt_type == PACKET_HOST ? dispatch(skb, 0) : STAYS;
}

/* ---- clients with connections on this node ---- */

/* All members are read first, because the kernel accepts no address that is computed in a branch. */
static __always_inline void note_client(volatile struct bpf_sock_ops *ops, int change)
{
	const struct dispatch_ip here6 = { { ops->local_ip6[0], ops->local_ip6[1], ops->local_ip6[2], ops->local_ip6[3] } };
	const struct dispatch_ip there6 = { { ops->remote_ip6[0], ops->remote_ip6[1], ops->remote_ip6[2], ops->remote_ip6[3] } };
	const struct dispatch_ip here4 = from_ip4(ops->local_ip4), there4 = from_ip4(ops->remote_ip4);
	struct dispatch_flow flow = { .protocol = IPPROTO_TCP, .to_port = bpf_htons((__u16)ops->local_port) };
	struct dispatch_client_key key = { 0 };
	struct dispatch_client first = { .connections = 1 }, *client;
	struct dispatch_group *g;
	__u32 *group;

	flow.to = ops->family == 2 ? here4 : here6;             /* AF_INET */
	key.ip = ops->family == 2 ? there4 : there6;
	group = find_group(&flow);
	if (!group)
		return;
	key.group = *group;
	g = bpf_map_lookup_elem(&groups, group);
	if (!g || !(g->flags & DISPATCH_STRONG))
		return;
	client = bpf_map_lookup_elem(&clients, &key);
	if (client && change < 0 && client->connections) {
		client->closed_ns = bpf_ktime_get_ns();
		__sync_fetch_and_add(&client->connections, -1);
	} else if (client && change > 0) {
		__sync_fetch_and_add(&client->connections, 1);
	} else if (change > 0) {
		(void)bpf_map_update_elem(&clients, &key, &first, BPF_NOEXIST);
	}
}

SEC("sockops")
int count_connections(struct bpf_sock_ops *ops)
{
	__u32 zero = 0;
	struct dispatch_self *me = bpf_map_lookup_elem(&self, &zero);

	if (!me || bpf_get_netns_cookie(ops) != me->netns)      /* a container */
		return 1;
	if (ops->op == BPF_SOCK_OPS_PASSIVE_ESTABLISHED_CB) {
		note_client(ops, 1);
		(void)bpf_sock_ops_cb_flags_set(ops, BPF_SOCK_OPS_STATE_CB_FLAG);
	} else if (ops->op == BPF_SOCK_OPS_STATE_CB && ops->args[1] == BPF_TCP_CLOSE) {
		note_client(ops, -1);
	}
	return 1;
}

/* This file and maps.h may be used under the GPL, version 2, as well: the kernel lets only such programs check SYN cookies. */
char _license[] SEC("license") = "GPL";
