#include "network/net/dispatch/kernel.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/json.h"
#include "base/scan.h"
#include "dispatch_program.h"
#include "network/gate/tc_sizes.h"
#include "network/net/dispatch/probe.h"
#include "network/net/guard.h"
#include "network/net/setting.h"

#define PRIORITY 0x5043                 /* of our filters, so that those of others stay */

struct attached { unsigned ifindex; bool public; };
struct dispatch_kernel {
	struct bpf_object *object;      /* NULL: not loaded */
	struct bpf_link *clients;       /* counts the connections of each client; NULL: no service needs that */
	uint32_t flows;
	char    *slots[DISPATCH_GROUPS];        /* the number of a service in the kernel stays the same; NULL: free */
	struct attached attached[DISPATCH_ADAPTERS_MAX + 8];
	size_t   attached_count;
	struct net_ip *own;
	size_t   own_count;
	struct net_ip *guarded;         /* behind the gate: the addresses of all services, and `own` */
	size_t   guarded_count;
	char     repaired[128];         /* the last thing that dispatch_kernel_apply() had to set; "": nothing */
	bool     waits;                 /* an address is not needed any more, but still has connections */
};

struct dispatch_kernel *dispatch_kernel_new(void) { return xcalloc(1, sizeof(struct dispatch_kernel)); }

static void bpf_object_closep(struct bpf_object **object) { bpf_object__close(*object); }

/* ---- the program ---- */

static int map_fd(const struct dispatch_kernel *k, const char *name)
{
	int fd = bpf_object__find_map_fd_by_name(k->object, name);

	assert(fd >= 0);
	return fd;
}

static int quiet(enum libbpf_print_level level, const char *format, va_list args)
{
	(void)level;
	(void)format;
	(void)args;
	return 0;
}

static uint64_t own_netns(void)
{
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	uint64_t cookie = 0;
	socklen_t size = sizeof cookie;

	(void)getsockopt(fd, SOL_SOCKET, SO_NETNS_COOKIE, &cookie, &size);
	close(fd);
	return cookie;
}

/* The new program goes on with the tables of the old one. */
static void keep_maps(const struct dispatch_kernel *k, struct bpf_object *object)
{
	struct bpf_map *map;

	bpf_object__for_each_map(map, object)
		if (k->object && !streq(bpf_map__name(map), "flows") && map_fd(k, bpf_map__name(map)) >= 0)
			(void)bpf_map__reuse_fd(map, map_fd(k, bpf_map__name(map)));
}

/* The number of connections that round robin remembers can only be set before the program is loaded.  So it is loaded again when that number
 * changes.  The old program works until then, and no connection is lost. */
static int load(struct dispatch_kernel *k, const struct dispatch_plan *plan, uint32_t self, struct err *err)
{
	struct dispatch_self me = { .node = self, .netns = own_netns() };
	_cleanup_(bpf_object_closep) struct bpf_object *object = NULL;
	uint32_t zero = 0, flows = plan->flows ? plan->flows : 1;
	int r;

	if (k->object && k->flows == flows)
		return 0;
	(void)libbpf_set_print(quiet);
	object = bpf_object__open_mem(dispatch_program, sizeof dispatch_program, NULL);
	if (!object)
		return err_set(err, -errno, "cannot read the kernel program that distributes packets: %s", strerror(errno));
	(void)bpf_map__set_max_entries(bpf_object__find_map_by_name(object, "flows"), flows);
	keep_maps(k, object);
	r = bpf_object__load(object);
	if (r < 0)
		return err_set(err, r, "the kernel refuses the program that distributes packets (it needs Linux 5.12 or later): %s", strerror(-r));
	if (k->clients)
		bpf_link__destroy(k->clients);
	k->clients = NULL;
	bpf_object__close(k->object);
	k->object = TAKE_PTR(object);
	k->flows = flows;
	k->attached_count = 0;          /* the new program replaces the old one there */
	return bpf_map_update_elem(map_fd(k, "self"), &zero, &me, BPF_ANY);
}

/* ---- its tables ---- */

static int slot_of(struct dispatch_kernel *k, const char *name)
{
	int free_slot = -1;

	for (int i = 0; i < DISPATCH_GROUPS; i++)
		if (k->slots[i] && streq(k->slots[i], name))
			return i;
		else if (!k->slots[i] && free_slot < 0)
			free_slot = i;
	return free_slot;
}

/* Forgets the service with this number, and its clients. */
static void free_slot(struct dispatch_kernel *k, size_t i)
{
	int fd = k->slots[i] ? map_fd(k, "clients") : -1;
	struct dispatch_client_key key, next;
	bool more = fd >= 0 && bpf_map_get_next_key(fd, NULL, &next) == 0;

	while (more) {
		key = next;
		more = bpf_map_get_next_key(fd, &key, &next) == 0;
		if (key.group == i)
			(void)bpf_map_delete_elem(fd, &key);
	}
	free(k->slots[i]);
	k->slots[i] = NULL;
}

static void free_slots(struct dispatch_kernel *k, const struct dispatch_plan *plan)
{
	for (size_t i = 0; i < DISPATCH_GROUPS; i++) {
		bool wanted = false;

		for (size_t g = 0; k->slots[i] && g < plan->group_count; g++)
			wanted |= streq(plan->groups[g].name, k->slots[i]);
		if (!wanted)
			free_slot(k, i);
	}
}

static bool is_wanted(const struct dispatch_plan *plan, const struct dispatch_service *service)
{
	for (size_t i = 0; i < plan->row_count; i++)
		if (memcmp(&plan->rows[i].service, service, sizeof *service) == 0)
			return true;
	return false;
}

static void remove_old_rows(int fd, const struct dispatch_plan *plan)
{
	struct dispatch_service key, next;
	bool more = bpf_map_get_next_key(fd, NULL, &next) == 0;

	while (more) {
		key = next;
		more = bpf_map_get_next_key(fd, &key, &next) == 0;
		if (!is_wanted(plan, &key))
			(void)bpf_map_delete_elem(fd, &key);
	}
}

/* First the groups, then the ports that lead to them.  A packet that meets both an old and a new table is passed on by the other nodes. */
static int fill_tables(struct dispatch_kernel *k, const struct dispatch_plan *plan, struct err *err)
{
	int services = map_fd(k, "services"), groups = map_fd(k, "groups"), r = 0;
	uint32_t slots[DISPATCH_GROUPS];

	remove_old_rows(services, plan);
	free_slots(k, plan);
	for (size_t g = 0; g < plan->group_count; g++) {
		int slot = slot_of(k, plan->groups[g].name);

		assert(slot >= 0);
		slots[g] = (uint32_t)slot;
		if (!k->slots[slot])
			k->slots[slot] = xstrdup(plan->groups[g].name);
		r = r < 0 ? r : bpf_map_update_elem(groups, &slots[g], &plan->groups[g].map, BPF_ANY);
	}
	for (size_t i = 0; i < plan->row_count; i++)
		r = r < 0 ? r : bpf_map_update_elem(services, &plan->rows[i].service, &slots[plan->rows[i].group], BPF_ANY);
	return r < 0 ? err_set(err, r, "cannot write the tables for the distribution of packets: %s", strerror(-r)) : 0;
}

/* IPv6 packets need an IPv6 address of the neighbour.  If the interconnect has only IPv4, each node has a fixed one on its links. */
static struct net_ip link_local(uint32_t node)
{
	return (struct net_ip) { .family = AF_INET6, .bytes = { 0xfe, 0x80, [12] = 'p', 'h', 0, (uint8_t)node } };
}

static void fill_hops(struct dispatch_kernel *k, const struct net *net, const struct dispatch_paths *paths)
{
	int fd = map_fd(k, "hops");

	for (uint32_t id = 1; id <= DISPATCH_NODES; id++) {
		const struct net_assigned *on = paths->to[id].via.family ? net_find(net, &paths->to[id].from) : NULL;
		const struct net_ip *via = &paths->to[id].via, ip6 = via->family == AF_INET6 ? *via : link_local(id);
		struct dispatch_hop hop = { .ifindex = on ? on->ifindex : 0, .ip6 = dispatch_ip_from(&ip6) };

		if (via->family == AF_INET)
			memcpy(&hop.ip4, via->bytes, sizeof hop.ip4);
		(void)bpf_map_update_elem(fd, &id, &hop, BPF_ANY);
	}
}

/* ---- adapters ---- */

static void note_repair(struct dispatch_kernel *k, const char *what, const char *where)
{
	text_printf(k->repaired, sizeof k->repaired, "%s of %s", what, where);
}

static int set_adapter(struct dispatch_kernel *k, const char *name, const char *setting, int value, struct err *err)
{
	int r = net_setting_set(name, setting, value, err);

	if (r > 0)
		note_repair(k, setting, name);
	return MIN(r, 0);
}

/* The clients' addresses are not behind the interconnect, so the strict filter (1) drops their packets.  The higher of both settings counts. */
static int accept_clients(struct dispatch_kernel *k, const char *name, struct err *err)
{
	int r = set_adapter(k, name, "rp_filter", 2, err);

	return net_setting_in_force(name, "rp_filter") == 1 ? r : 0;
}

static struct bpf_tc_hook hook_on(unsigned ifindex)
{
	return (struct bpf_tc_hook) { .sz = TC_HOOK_SIZE, .ifindex = (int)ifindex, .attach_point = BPF_TC_INGRESS };
}

static bool is_attached(unsigned ifindex)
{
	struct bpf_tc_hook hook = hook_on(ifindex);
	struct bpf_tc_opts options = { .sz = TC_OPTS_SIZE, .handle = 1, .priority = PRIORITY };

	return bpf_tc_query(&hook, &options) == 0;
}

static int attach(struct dispatch_kernel *k, const struct net_if *on, bool public, struct err *err)
{
	struct bpf_tc_hook hook = hook_on(on->index);
	struct bpf_tc_opts options = { .sz = TC_OPTS_SIZE, .handle = 1, .priority = PRIORITY, .flags = BPF_TC_F_REPLACE };
	int r;

	for (size_t i = 0; i < k->attached_count; i++)
		if (k->attached[i].ifindex == on->index) {
			if (k->attached[i].public == public && is_attached(on->index))
				return 0;
			k->attached[i--] = k->attached[--k->attached_count];
		}
	if (k->attached_count == ARRAY_SIZE(k->attached))
		return 0;
	note_repair(k, "the filter", on->name);
	options.prog_fd = bpf_program__fd(bpf_object__find_program_by_name(k->object, public ? "from_clients" : "from_nodes"));
	r = bpf_tc_hook_create(&hook);
	if (r == 0 || r == -EEXIST)
		r = bpf_tc_attach(&hook, &options);
	if (r < 0)
		return err_set(err, r, "cannot distribute packets that arrive on %s: %s", on->name, strerror(-r));
	k->attached[k->attached_count++] = (struct attached) { on->index, public };
	return 0;
}

static void detach(unsigned ifindex)
{
	struct bpf_tc_hook hook = hook_on(ifindex);
	struct bpf_tc_opts options = { .sz = TC_OPTS_SIZE, .handle = 1, .priority = PRIORITY };

	(void)bpf_tc_detach(&hook, &options);           /* fails if the adapter is gone */
}

int dispatch_kernel_detach_all(struct err *err)
{
	struct if_nameindex *adapters = if_nameindex();

	if (!adapters)
		return err_set(err, -errno, "cannot list the adapters: %s", strerror(errno));
	(void)libbpf_set_print(quiet);
	for (const struct if_nameindex *a = adapters; a->if_index; a++)
		detach(a->if_index);
	if_freenameindex(adapters);
	return 0;
}

static bool is_public(const struct net *net, const struct dispatch_paths *paths, unsigned ifindex)
{
	const struct net_if *on = net_if_find(net, ifindex);

	for (size_t i = 0; on && i < paths->public_count; i++)
		if (streq(paths->public[i], on->name))
			return true;
	return false;
}

static int attach_all(struct dispatch_kernel *k, struct net *net, const struct dispatch_paths *paths, struct err *err)
{
	const struct net_ip own = link_local(paths->self);
	int r;

	/* Only the node that has an address on an adapter answers for it, and replies of the others do not announce it.  This must be so for adapters
	 * without address, too. */
	r = set_adapter(k, "all", "arp_ignore", 1, err);
	r = set_adapter(k, "all", "arp_announce", 2, err) ?: r;
	for (size_t i = 0; i < k->attached_count; i++)
		if (k->attached[i].public && !is_public(net, paths, k->attached[i].ifindex)) {
			detach(k->attached[i].ifindex);
			k->attached[i--] = k->attached[--k->attached_count];
		}
	for (size_t i = 0; i < paths->public_count; i++) {
		const struct net_if *on = net_if_named(net, paths->public[i]);

		r = (on && on->ethernet ? attach(k, on, true, err) : 0) ?: r;
	}
	for (size_t i = 0; i < paths->link_count; i++) {
		const struct net_assigned *at = net_find(net, &paths->links[i]);
		const struct net_if *on = at ? net_if_find(net, at->ifindex) : NULL;

		if (!on || !on->ethernet)
			continue;
		r = accept_clients(k, on->name, err) ?: r;
		r = attach(k, on, false, err) ?: r;
		if (paths->links[i].family == AF_INET)
			(void)net_add(net, &own, on, 64, 0, NULL);        /* only for IPv6 services; the adapter may have no IPv6 */
	}
	return r;
}

/* A packet of the public network must fit into one of the interconnect. */
static int check_sizes(const struct dispatch_kernel *k, const struct net *net, struct err *err)
{
	const struct net_if *smallest = NULL, *largest = NULL;

	for (size_t i = 0; i < k->attached_count; i++) {
		const struct net_if *on = net_if_find(net, k->attached[i].ifindex);

		if (on && k->attached[i].public && (!largest || on->mtu > largest->mtu))
			largest = on;
		if (on && !k->attached[i].public && (!smallest || on->mtu < smallest->mtu))
			smallest = on;
	}
	if (!smallest || !largest || smallest->mtu >= largest->mtu)
		return 0;
	return err_set(err, -EMSGSIZE, "the MTU of %s (%u) is smaller than that of %s (%u), so large requests of clients hang: ip link set %s mtu %u",
		       smallest->name, smallest->mtu, largest->name, largest->mtu, smallest->name, largest->mtu);
}

/* The node with the address passes packets on unchanged, so it needs the instances as neighbours. */
static int check_segment(const struct net *net, const struct dispatch_plan *plan, const struct dispatch_paths *paths, struct err *err)
{
	for (size_t i = 0; i < plan->row_count; i++) {
		const struct dispatch_named_group *group = &plan->groups[plan->rows[i].group];
		const struct net_ip ip = net_ip_from_words(plan->rows[i].service.ip.word);
		char text[NET_IP_TEXT];

		for (uint32_t id = 1; id <= DISPATCH_NODES; id++) {
			const struct net_assigned *own = group->map.open >> id % 64 & 1 ? net_find(net, &paths->to[id].from) : NULL;

			if (own && net_find(net, &ip) && net_is_behind_router(&paths->to[id].via, own))
				return err_set(err, -ENETUNREACH, "a scalable service needs its nodes on one segment of the interconnect, but %s "
					       "has an instance on %s, behind a router; take its group offline there, and remove that node "
					       "from it", group->name, net_ip_text(&paths->to[id].via, text));
		}
	}
	return 0;
}

/* ---- clients ---- */

static int count_clients(struct dispatch_kernel *k, const struct dispatch_plan *plan, struct err *err)
{
	int fd;

	if (!plan->strong || k->clients)
		return 0;
	fd = open("/sys/fs/cgroup", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	k->clients = fd < 0 ? NULL : bpf_program__attach_cgroup(bpf_object__find_program_by_name(k->object, "count_connections"), fd);
	if (fd >= 0)
		close(fd);
	return k->clients ? 0 : err_set(err, -errno, "sticky clients may change their node when instances change: cannot count their connections "
					"in /sys/fs/cgroup: %s", strerror(errno));
}

/* ---- addresses on the loopback interface ---- */

static bool has(const struct net_ip *list, size_t n, const struct net_ip *ip)
{
	for (size_t i = 0; i < n; i++)
		if (net_ip_equal(&list[i], ip))
			return true;
	return false;
}

/* "0500000A:1B58": how /proc/net/tcp writes an address, without the port. */
static void proc_text(const struct net_ip *ip, bool mapped, char ret[33])
{
	struct dispatch_ip six = dispatch_ip_from(ip);

	if (ip->family == AF_INET && !mapped)
		(void)snprintf(ret, 33, "%08X", six.word[3]);
	else
		(void)snprintf(ret, 33, "%08X%08X%08X%08X", six.word[0], six.word[1], six.word[2], six.word[3]);
}

/* Does a connection of this address still end?  A program that has stopped may have written more than its clients have read. */
static bool has_connections(const struct net_ip *ip)
{
	enum { TIME_WAIT = 6, LISTEN = 10 };
	char want[33], have[33];
	unsigned state;

	for (int v6 = 0; v6 < 2; v6++) {
		proc_text(ip, v6, want);
		FOR_LINES(line, "/proc/net/tcp%s", v6 ? "6" : "")
			if (sscanf(line, " %*u: %32[0-9A-F]:%*x %*[0-9A-F]:%*x %x", have, &state) == 2 && streq(have, want) &&
			    state != TIME_WAIT && state != LISTEN)
				return true;
	}
	return false;
}

const char *dispatch_kernel_repaired(const struct dispatch_kernel *k) { return k->repaired; }
bool dispatch_kernel_waits(const struct dispatch_kernel *k) { return k->waits; }

static int set_own(struct dispatch_kernel *k, struct net *net, const struct dispatch_plan *plan, struct err *err)
{
	const struct net_if *lo = net_if_named(net, "lo");
	int r = 0;

	if (!lo)
		return 0;
	for (size_t i = 0; i < plan->own_count; i++) {
		struct err why = { 0 };
		int added = net_add(net, &plan->own[i], lo, (unsigned)net_ip_size(&plan->own[i]) * 8, 0, &why);

		if (added == 0)
			note_repair(k, "an address", "lo");
		else if (added != -EEXIST)
			r = err_set(err, added, "%s", why.text);
		if (has(k->own, k->own_count, &plan->own[i]))
			continue;
		k->own = xrealloc(k->own, (k->own_count + 1) * sizeof *k->own);
		k->own[k->own_count++] = plan->own[i];
	}
	k->waits = false;
	for (size_t i = 0; i < k->own_count; i++)
		if (!has(plan->own, plan->own_count, &k->own[i])) {
			if (plan->group_count && has_connections(&k->own[i])) {
				k->waits = true;
				continue;
			}
			(void)net_remove_from(net, &k->own[i], lo->index, (unsigned)net_ip_size(&k->own[i]) * 8, NULL);
			k->own[i--] = k->own[--k->own_count];
		}
	return r;
}

/* ---- the gate ---- */

static bool has_service(const struct dispatch_plan *plan, const struct net_ip *ip)
{
	const struct dispatch_ip wanted = dispatch_ip_from(ip);

	for (size_t i = 0; i < plan->row_count; i++)
		if (memcmp(&plan->rows[i].service.ip, &wanted, sizeof wanted) == 0)
			return true;
	return false;
}

static int guard(struct dispatch_kernel *k, const struct net_ip *ip, struct err *err)
{
	int r;

	if (has(k->guarded, k->guarded_count, ip))
		return 0;
	r = net_guard(GATE_DISPATCHED, ip, 1, err);
	if (r < 0)
		return r;
	k->guarded = xrealloc(k->guarded, (k->guarded_count + 1) * sizeof *k->guarded);
	k->guarded[k->guarded_count++] = *ip;
	return 0;
}

/* A node passes packets on for an address that it does not have, too. */
static int guard_all(struct dispatch_kernel *k, const struct dispatch_plan *plan, struct err *err)
{
	int r = 0;

	for (size_t i = 0; i < plan->own_count && r == 0; i++)
		r = guard(k, &plan->own[i], err);
	for (size_t i = 0; i < plan->row_count && r == 0; i++) {
		const struct net_ip ip = net_ip_from_words(plan->rows[i].service.ip.word);

		r = guard(k, &ip, err);
	}
	return r;
}

static void unguard_old(struct dispatch_kernel *k, const struct dispatch_plan *plan)
{
	for (size_t i = 0; i < k->guarded_count; i++)
		if (!has(k->own, k->own_count, &k->guarded[i]) && !has_service(plan, &k->guarded[i])) {
			net_unguard(GATE_DISPATCHED, &k->guarded[i]);
			k->guarded[i--] = k->guarded[--k->guarded_count];
		}
}

/* ---- all of it ---- */

static void remove_all(struct dispatch_kernel *k)
{
	for (size_t i = 0; i < k->attached_count; i++)
		detach(k->attached[i].ifindex);
	k->attached_count = 0;
	if (k->clients)
		bpf_link__destroy(k->clients);
	k->clients = NULL;
	bpf_object__close(k->object);
	k->object = NULL;
	for (size_t i = 0; i < DISPATCH_GROUPS; i++) {
		free(k->slots[i]);
		k->slots[i] = NULL;
	}
}

int dispatch_kernel_apply(struct dispatch_kernel *k, const struct dispatch_plan *plan, const struct dispatch_paths *paths, struct err *err)
{
	_cleanup_(net_freep) struct net *net = NULL;
	int r = net_new(&net, err) ?: guard_all(k, plan, err), own;

	k->repaired[0] = '\0';
	if (r < 0)
		return r;
	own = set_own(k, net, plan, err);       /* a node without IPv6 still passes packets on */
	if (!plan->group_count) {
		remove_all(k);
		unguard_old(k, plan);
		return 0;
	}
	r = load(k, plan, paths->self, err);
	if (r < 0)
		return r;
	fill_hops(k, net, paths);
	r = fill_tables(k, plan, err);
	unguard_old(k, plan);
	if (r == 0)
		r = attach_all(k, net, paths, err);
	if (r == 0)
		r = count_clients(k, plan, err);
	return r ?: own ?: check_segment(net, plan, paths, err) ?: check_sizes(k, net, err);
}

void dispatch_kernel_probe(const struct dispatch_kernel *k, const struct dispatch_plan *plan, char *ret_faults[DISPATCH_GROUPS])
{
	_cleanup_(net_freep) struct net *net = NULL;
	bool able = k->object && net_new(&net, NULL) == 0;

	for (size_t g = 0; g < plan->group_count; g++)
		ret_faults[g] = able ? probe_service(&(struct probe_maps) { map_fd(k, "hops"), map_fd(k, "probes") }, net, plan, g) : NULL;
}
