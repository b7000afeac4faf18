#include "network/gate/adapters.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <net/if.h>
#include <netlink/route/link.h>

#include "network/gate/tc_sizes.h"

/* The first filter, because a filter that accepts a packet hides it from the later ones. */
#define PRIORITY 1
#define HANDLE	 0x5043
/* After the filter of scalable services, which passes SYNs on to other nodes. */
#define SYN_PRIORITY 20548

static struct bpf_tc_hook hook_on(int ifindex, enum bpf_tc_attach_point point)
{
	return (struct bpf_tc_hook){ .sz = TC_HOOK_SIZE, .ifindex = ifindex, .attach_point = point };
}

static struct bpf_tc_opts our_filter(uint32_t priority)
{
	return (struct bpf_tc_opts){ .sz = TC_OPTS_SIZE, .handle = HANDLE, .priority = priority };
}

static bool has_filter(int ifindex, enum bpf_tc_attach_point point, uint32_t priority, uint32_t program_id)
{
	struct bpf_tc_hook hook = hook_on(ifindex, point);
	struct bpf_tc_opts filter = our_filter(priority);

	return bpf_tc_query(&hook, &filter) == 0 && filter.prog_id == program_id;
}

/* -EBUSY: the adapter has the qdisc "ingress".  It takes the place of "clsact", accepts the filter, and
 * gives it the packets that arrive. */
static int attach(int ifindex, int program_fd, uint32_t program_id)
{
	struct bpf_tc_hook hook = hook_on(ifindex, BPF_TC_EGRESS);
	struct bpf_tc_opts filter = our_filter(PRIORITY);
	int r = bpf_tc_hook_create(&hook);

	if (r < 0 && r != -EEXIST)
		return r;
	filter.prog_fd = program_fd;
	filter.flags = BPF_TC_F_REPLACE;
	r = bpf_tc_attach(&hook, &filter);
	if (r < 0 || !has_filter(ifindex, BPF_TC_INGRESS, PRIORITY, program_id))
		return r;
	filter = our_filter(PRIORITY);
	(void)bpf_tc_detach(&hook, &filter); /* if it stays, a parked node also receives less */
	return -EBUSY;
}

/* The packets of this node pass a bridge or a bond before they reach its ports. */
static bool needs_filter(struct rtnl_link *link)
{
	const char *port_of = rtnl_link_get_slave_type(link);

	if (port_of && (streq(port_of, "bridge") || streq(port_of, "bond")))
		return false;
	return !(rtnl_link_get_flags(link) & IFF_LOOPBACK);
}

static int guard(struct rtnl_link *link, int program_fd, uint32_t program_id, struct err *err)
{
	int ifindex = rtnl_link_get_ifindex(link), r;
	char name[IF_NAMESIZE];

	if (!needs_filter(link) || has_filter(ifindex, BPF_TC_EGRESS, PRIORITY, program_id))
		return 0;
	r = attach(ifindex, program_fd, program_id);
	if (r == 0 || (!if_indextoname((unsigned)ifindex, name) && errno == ENXIO))
		return 0;
	return err_set(err, r, "cannot attach the gate to adapter %s: %s", rtnl_link_get_name(link),
		       r == -EBUSY ? "it has the qdisc ingress; use clsact instead" : strerror(-r));
}

/* Without the filter, new clients of this adapter are refused instead of held.  The gate does not need it. */
static void add_syn_hold(struct rtnl_link *link, const struct gate_page *page)
{
	int ifindex = rtnl_link_get_ifindex(link);
	struct bpf_tc_hook hook = hook_on(ifindex, BPF_TC_INGRESS);
	struct bpf_tc_opts filter = our_filter(SYN_PRIORITY);
	_cleanup_close_ int fd = -1;

	if (!needs_filter(link) || !page->syn_id[SYN_PROGRAM] ||
	    has_filter(ifindex, BPF_TC_INGRESS, SYN_PRIORITY, page->syn_id[SYN_PROGRAM]))
		return;
	fd = gate_page_syn_object(page, SYN_PROGRAM);
	filter.prog_fd = fd;
	filter.flags = BPF_TC_F_REPLACE;
	(void)bpf_tc_attach(&hook, &filter);
}

/* Not all adapters have the filter. */
static void detach(struct rtnl_link *link, enum bpf_tc_attach_point point, uint32_t priority)
{
	struct bpf_tc_hook hook = hook_on(rtnl_link_get_ifindex(link), point);
	struct bpf_tc_opts filter = our_filter(priority);

	(void)bpf_tc_detach(&hook, &filter);
}

static int read_links(struct nl_cache **ret, struct err *err)
{
	struct nl_sock *socket = nl_socket_alloc();
	int r = socket ? nl_connect(socket, NETLINK_ROUTE) : -NLE_NOMEM;

	if (r == 0)
		r = rtnl_link_alloc_cache(socket, AF_UNSPEC, ret);
	nl_socket_free(socket);
	return r < 0 ? err_set(err, -EIO, "cannot read the adapters: %s", nl_geterror(r)) : 0;
}

int gate_adapters_release(struct err *err)
{
	struct nl_cache *links = NULL;
	int r = read_links(&links, err);

	if (r < 0)
		return r;
	(void)libbpf_set_print(NULL);
	for (struct nl_object *o = nl_cache_get_first(links); o; o = nl_cache_get_next(o)) {
		detach((struct rtnl_link *)o, BPF_TC_EGRESS, PRIORITY);
		detach((struct rtnl_link *)o, BPF_TC_INGRESS, SYN_PRIORITY);
	}
	nl_cache_free(links);
	return 0;
}

int gate_adapters_guard(const struct gate_page *page, struct err *err)
{
	_cleanup_close_ int fd = gate_page_object(page, GATE_ADAPTER_PROGRAM);
	struct nl_cache *links = NULL;
	int r;

	if (fd < 0)
		return err_set(err, fd, "cannot open the eBPF program of the gate: %s", strerror(-fd));
	r = read_links(&links, err);
	if (r < 0)
		return r;
	(void)libbpf_set_print(NULL);
	for (struct nl_object *o = nl_cache_get_first(links); o; o = nl_cache_get_next(o)) {
		int one = guard((struct rtnl_link *)o, fd, page->id[GATE_ADAPTER_PROGRAM], err);

		r = one < 0 ? one : r;
		add_syn_hold((struct rtnl_link *)o, page);
	}
	nl_cache_free(links);
	return r;
}
