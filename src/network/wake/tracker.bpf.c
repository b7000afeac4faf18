/* The kernel program that reports each TCP connection of a guarded address when it begins and ends. */
#include <linux/bpf.h>

#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

#include "network/gate/maps.h"
#include "network/wake/event.h"

#define FAMILY_IP4 2

/* The loader replaces it with the table of the gate. */
struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 1);
	__type(key, struct gate_key);
	__type(value, __u8);
} addresses SEC(".maps");

/* When it is full, events are lost.  The next listing of the sockets makes up for them. */
struct {
	__uint(type, BPF_MAP_TYPE_RINGBUF);
	__uint(max_entries, 1 << 20);
} events SEC(".maps");

/* All members are read first, because the kernel accepts no address that is computed in a branch. */
static __always_inline void read_connection(volatile struct bpf_sock_ops *ops, struct connection *ret)
{
	const __u32 server4 = ops->local_ip4, client4 = ops->remote_ip4, port = ops->remote_port;

	*ret = (struct connection){
		{ ops->local_ip6[0], ops->local_ip6[1], ops->local_ip6[2], ops->local_ip6[3] },
		{ ops->remote_ip6[0], ops->remote_ip6[1], ops->remote_ip6[2], ops->remote_ip6[3] },
		bpf_htons((__u16)ops->local_port),
		bpf_htons((__u16)bpf_ntohl(port)),
	};
	if (ops->family == FAMILY_IP4)
		*ret = (struct connection){ { 0, 0, bpf_htonl(0xffff), server4 },
					    { 0, 0, bpf_htonl(0xffff), client4 },
					    ret->server_port,
					    ret->client_port };
}

static __always_inline int is_guarded(const struct connection *connection)
{
	struct gate_key key = { .holder = GATE_ON_ADAPTER };

	__builtin_memcpy(key.ip, connection->server, sizeof key.ip);
	if (bpf_map_lookup_elem(&addresses, &key))
		return 1;
	key.holder = GATE_DISPATCHED;
	return bpf_map_lookup_elem(&addresses, &key) != 0;
}

SEC("sockops")
int track(struct bpf_sock_ops *ops)
{
	const __u32 op = ops->op;
	const int opens =
		op == BPF_SOCK_OPS_PASSIVE_ESTABLISHED_CB || op == BPF_SOCK_OPS_ACTIVE_ESTABLISHED_CB;
	struct hint hint;

	if (!opens && (op != BPF_SOCK_OPS_STATE_CB || ops->args[1] != BPF_TCP_CLOSE))
		return 1;
	read_connection(ops, &hint.connection);
	if (is_guarded(&hint.connection))
		hint.kind = opens ? HINT_OPEN : HINT_CLOSED;
	else if (opens)
		return 1;
	else
		hint.kind = HINT_ORPHAN; /* the address is gone, so no reset can leave */
	if (opens)
		(void)bpf_sock_ops_cb_flags_set(ops,
						(int)ops->bpf_sock_ops_cb_flags | BPF_SOCK_OPS_STATE_CB_FLAG);
	hint.network = (__u32)bpf_get_netns_cookie(ops);
	(void)bpf_ringbuf_output(&events, &hint, sizeof hint, 0);
	return 1;
}
