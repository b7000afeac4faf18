/* Kernel program of nfs_steer.  It runs when the kernel looks for the listener of a new connection. */
#include <linux/bpf.h>
#include <linux/in.h>

#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

#define AF_INET 2

struct endpoint {
	__u32 address[4]; /* IPv4 is ::ffff:a.b.c.d */
	__u32 port;
};

struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 1024);
	__type(key, struct endpoint);
	__type(value, __u8); /* it is an address of the resource */
} endpoints SEC(".maps");

/* The kernel empties it when the server closes the socket. */
struct {
	__uint(type, BPF_MAP_TYPE_SOCKMAP);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, __u64);
} listener SEC(".maps");

SEC("sk_lookup")
int steer(struct bpf_sk_lookup *lookup)
{
	struct endpoint to = { { 0, 0, bpf_htonl(0xffff), lookup->local_ip4 }, lookup->local_port };
	struct bpf_sock *socket;
	int verdict = SK_PASS;
	const __u8 *is_own;
	__u32 first = 0;

	if (lookup->protocol != IPPROTO_TCP)
		return SK_PASS;
	if (lookup->family != AF_INET)
		to = (struct endpoint){ { lookup->local_ip6[0], lookup->local_ip6[1], lookup->local_ip6[2],
					  lookup->local_ip6[3] },
					lookup->local_port };
	socket = bpf_map_lookup_elem(&listener, &first);
	if (!socket)
		return SK_PASS;
	is_own = bpf_map_lookup_elem(&endpoints, &to);
	if (is_own)
		(void)bpf_sk_assign(lookup, socket, *is_own ? BPF_SK_LOOKUP_F_REPLACE : 0);
	else if (to.port == socket->src_port &&
		 !(socket->src_ip6[0] | socket->src_ip6[1] | socket->src_ip6[2] | socket->src_ip6[3]))
		verdict = SK_DROP; /* a stand-in port on all addresses must not be a way around a firewall */
	bpf_sk_release(socket);
	return verdict;
}
