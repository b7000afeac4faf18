/* Holds new TCP connections back by dropping their SYN.  A client repeats a SYN that gets no answer, while a
 * refused one is an error.  ../drain/README.md has the design. */
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <linux/in.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/pkt_cls.h>
#include <linux/tcp.h>

#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

#include "network/gate/syn_maps.h"
#include "network/gate/vlan.bpf.h"

#define FRAGMENT_OFFSET 0x1fff

struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(map_flags, BPF_F_NO_PREALLOC);
	__uint(max_entries, SYN_HOLDS_MAX);
	__type(key, struct syn_key);
	__type(value, struct syn_hold);
} holds SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_RINGBUF);
	__uint(max_entries, SYN_RING_BYTES);
} held SEC(".maps");

static __always_inline long read_at(struct __sk_buff *skb, __u32 at, void *to, __u32 size)
{
	return bpf_skb_load_bytes_relative(skb, at, to, size, BPF_HDR_START_NET);
}

/* These two return the offset of the TCP header; 0: there is none. */
static __always_inline __u32 read_ip4(struct __sk_buff *skb, struct syn_event *syn)
{
	struct iphdr ip;

	if (read_at(skb, 0, &ip, sizeof ip) < 0 || ip.protocol != IPPROTO_TCP ||
	    (ip.frag_off & bpf_htons(FRAGMENT_OFFSET)))
		return 0;
	syn->server[2] = syn->client[2] = bpf_htonl(0xffff);
	syn->server[3] = ip.daddr;
	syn->client[3] = ip.saddr;
	return ip.ihl * 4;
}

static __always_inline __u32 read_ip6(struct __sk_buff *skb, struct syn_event *syn)
{
	struct ipv6hdr ip;

	if (read_at(skb, 0, &ip, sizeof ip) < 0 || ip.nexthdr != IPPROTO_TCP)
		return 0;
	__builtin_memcpy(syn->server, &ip.daddr, sizeof syn->server);
	__builtin_memcpy(syn->client, &ip.saddr, sizeof syn->client);
	return sizeof ip;
}

static __always_inline int read_syn(struct __sk_buff *skb, struct syn_event *syn)
{
	__u32 at = skb->protocol == bpf_htons(ETH_P_IP)	    ? read_ip4(skb, syn)
		   : skb->protocol == bpf_htons(ETH_P_IPV6) ? read_ip6(skb, syn)
							    : 0;
	struct tcphdr tcp;

	if (!at || read_at(skb, at, &tcp, sizeof tcp) < 0 || !tcp.syn || tcp.ack)
		return 0;
	syn->server_port = tcp.dest;
	syn->client_port = tcp.source;
	return 1;
}

static __always_inline const struct syn_hold *find_hold(const struct syn_key *key)
{
	const struct syn_hold *hold = bpf_map_lookup_elem(&holds, key);

	return hold && bpf_ktime_get_boot_ns() < hold->until_ns ? hold : 0;
}

static __always_inline int is_served(struct __sk_buff *skb, const struct syn_event *syn)
{
	struct bpf_sock_tuple tuple = { 0 };
	struct bpf_sock *socket;

	if (skb->protocol == bpf_htons(ETH_P_IP)) {
		tuple.ipv4.saddr = syn->client[3];
		tuple.ipv4.daddr = syn->server[3];
		tuple.ipv4.sport = syn->client_port;
		tuple.ipv4.dport = syn->server_port;
		socket = bpf_sk_lookup_tcp(skb, &tuple, sizeof tuple.ipv4, BPF_F_CURRENT_NETNS, 0);
	} else {
		__builtin_memcpy(tuple.ipv6.saddr, syn->client, sizeof tuple.ipv6.saddr);
		__builtin_memcpy(tuple.ipv6.daddr, syn->server, sizeof tuple.ipv6.daddr);
		tuple.ipv6.sport = syn->client_port;
		tuple.ipv6.dport = syn->server_port;
		socket = bpf_sk_lookup_tcp(skb, &tuple, sizeof tuple.ipv6, BPF_F_CURRENT_NETNS, 0);
	}
	if (!socket)
		return 0;
	bpf_sk_release(socket);
	return 1;
}

SEC("tc")
int syn_hold(struct __sk_buff *skb)
{
	struct syn_event syn = { 0 };
	struct syn_key key = { 0 };
	const struct syn_hold *hold;

	if (is_for_vlan(skb) || !read_syn(skb, &syn))
		return TC_ACT_UNSPEC;
	__builtin_memcpy(key.ip, syn.server, sizeof key.ip);
	hold = find_hold(&key);
	if (!hold)
		return find_hold(&(struct syn_key){ .port = syn.server_port }) ? TC_ACT_SHOT : TC_ACT_UNSPEC;
	if (hold->mode == SYN_UNSERVED && is_served(skb, &syn))
		return TC_ACT_UNSPEC;
	syn.is_dropped = hold->mode != SYN_NONE;
	(void)bpf_ringbuf_output(&held, &syn, sizeof syn, 0); /* if it is full, the client waits longer */
	return syn.is_dropped ? TC_ACT_SHOT : TC_ACT_UNSPEC;
}
