/* The kernel programs of the gate.  They drop packets from the time in the table `closes` on. */
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <linux/in.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/pkt_cls.h>

#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

#include "network/gate/maps.h"

#define LOOPBACK_INDEX	   1
#define ARP_SENDER_AT	   14 /* the IPv4 address of the sender, on Ethernet */
#define NEIGHBOR_ADVERT	   136
#define NEIGHBOR_TARGET_AT 8

/* Results of a cgroup program.  REFUSE gives the sender EPERM; LOSE looks like a full queue. */
enum { REFUSE, PASS, LOSE };

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, __u64); /* CLOCK_BOOTTIME, ns */
} closes SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(map_flags, BPF_F_NO_PREALLOC);
	__uint(max_entries, GATE_ADDRESSES_MAX);
	__type(key, struct gate_key);
	__type(value, __u8);
} addresses SEC(".maps");

static __always_inline int is_open(void)
{
	__u32 zero = 0;
	const volatile __u64 *at = bpf_map_lookup_elem(&closes, &zero);

	return at && bpf_ktime_get_boot_ns() < *at;
}

/* ---- packets of addresses ---- */

static __always_inline long read_at(struct __sk_buff *skb, __u32 at, void *to, __u32 size)
{
	return bpf_skb_load_bytes_relative(skb, at, to, size, BPF_HDR_START_NET);
}

static __always_inline int has(struct gate_key *key, enum gate_holder holder)
{
	key->holder = holder;
	return bpf_map_lookup_elem(&addresses, key) != 0;
}

static __always_inline int is_guarded(struct gate_key *key)
{
	return has(key, GATE_ON_ADAPTER) || has(key, GATE_DISPATCHED);
}

static __always_inline int is_guarded_ip4(struct __sk_buff *skb, __u32 at)
{
	struct gate_key key = { .ip[2] = bpf_htonl(0xffff) };

	return read_at(skb, at, &key.ip[3], sizeof key.ip[3]) == 0 && is_guarded(&key);
}

static __always_inline int is_guarded_ip6(struct __sk_buff *skb, __u32 at)
{
	struct gate_key key = { 0 };

	return read_at(skb, at, key.ip, sizeof key.ip) == 0 && is_guarded(&key);
}

/* An advertisement may come from another address of the node than the one that it is about. */
static __always_inline int advertises_guarded(struct __sk_buff *skb)
{
	__u8 next = 0, type = 0;

	(void)read_at(skb, offsetof(struct ipv6hdr, nexthdr), &next, sizeof next);
	(void)read_at(skb, sizeof(struct ipv6hdr), &type, sizeof type);
	return next == IPPROTO_ICMPV6 && type == NEIGHBOR_ADVERT &&
	       is_guarded_ip6(skb, sizeof(struct ipv6hdr) + NEIGHBOR_TARGET_AT);
}

/* The destination counts, too: an outgoing packet to a guarded address comes from the dispatcher. */
static __always_inline int is_of_cluster(struct __sk_buff *skb)
{
	if (skb->protocol == bpf_htons(ETH_P_ARP))
		return is_guarded_ip4(skb, ARP_SENDER_AT);
	if (skb->protocol == bpf_htons(ETH_P_IP))
		return is_guarded_ip4(skb, offsetof(struct iphdr, saddr)) ||
		       is_guarded_ip4(skb, offsetof(struct iphdr, daddr));
	if (skb->protocol == bpf_htons(ETH_P_IPV6))
		return is_guarded_ip6(skb, offsetof(struct ipv6hdr, saddr)) ||
		       is_guarded_ip6(skb, offsetof(struct ipv6hdr, daddr)) || advertises_guarded(skb);
	return 0;
}

SEC("tc")
int gate_adapter(struct __sk_buff *skb)
{
	return is_open() || !is_of_cluster(skb) ? TC_ACT_UNSPEC : TC_ACT_SHOT;
}

/* ---- packets of processes ---- */

/* A UDP sender takes EPERM for a lasting error, so its packet is lost silently.  TCP waits longer after
 * each refusal.  With a full queue it would try twice a second, and give up after 15 tries. */
static __always_inline int keep_inside(struct __sk_buff *skb)
{
	struct bpf_sock *socket = skb->sk;

	if (skb->ifindex == LOOPBACK_INDEX)
		return PASS;
	socket = socket ? bpf_sk_fullsock(socket) : 0;
	return socket && socket->protocol == IPPROTO_UDP ? LOSE : REFUSE;
}

SEC("cgroup_skb/egress")
int gate_cgroup(struct __sk_buff *skb)
{
	return is_open() ? PASS : keep_inside(skb);
}

SEC("cgroup_skb/egress")
int gate_shut(struct __sk_buff *skb)
{
	return keep_inside(skb);
}
