/* An address that moves depends on the node's own address in its subnet, which brings the route.  A routed
 * address has no subnet: a program tells the routers where it is. */
#include <errno.h>

#include "LogicalHostname/lh.h"
#include "base/program.h"
#include "network/net/setting.h"

int lh_choose(const struct net *net, const struct net_ip *ip, const char *name, bool routed,
	      const struct net_if **ret, unsigned *ret_prefix, struct err *err)
{
	int r = net_choose(net, ip, name, ret, ret_prefix, err);
	_cleanup_shape_ const struct public_networks_reply *networks =
		r < 0 && routed && !name ? lh_networks() : NULL;

	if (r == 0 || !routed)
		return r;
	FOR_ALL(adapter, (networks ?: &no_public_networks_reply)->adapters)
		name = name ?: adapter->active ? adapter->name : NULL;
	*ret = name ? net_if_named(net, name) : NULL;
	*ret_prefix = (unsigned)net_ip_size(ip) * 8;
	return *ret && (*ret)->up ? 0 : err_set(err, -ENODEV, "no public adapter is up for a routed address");
}

int lh_tell_routers(const struct lh_record *record, const struct net_ip *ip, bool up, struct err *err)
{
	char text[NET_IP_TEXT];
	const char *const argv[] = { record->command, up ? "up" : "down", net_ip_text(ip, text), NULL };
	int r = *record->command ? program_do(argv, NULL, err) : 0;

	return r < 0 ? err_prefix(err, r, "Route_command") : 0;
}

const struct net_assigned *lh_own_address(const struct net *net, const struct net_assigned *ours)
{
	for (size_t i = 0; i < net_address_count(net); i++) {
		const struct net_assigned *a = net_address_at(net, i);

		if (a->ifindex == ours->ifindex && net_in_subnet(&ours->ip, a) &&
		    (a->has_route || !lh_is_recorded(&a->ip)))
			return a;
	}
	return NULL;
}

int lh_check_subnet(struct net *net, const struct net_assigned *ours, bool routed, struct err *err)
{
	const struct net_if *on = net_if_find(net, ours->ifindex);
	char text[NET_IP_TEXT];

	if (!on || (routed && ours->prefix == net_ip_size(&ours->ip) * 8))
		return 0;
	if (!lh_own_address(net, ours))
		return err_set(err, -EHOSTUNREACH, "%s has lost its own address in the subnet of %s",
			       on->name, net_ip_text(&ours->ip, text));
	/* Without promotion the kernel would remove the node's own address together with this one. */
	if (ours->ip.family != AF_INET || ours->secondary ||
	    !net_setting_in_force(on->name, "promote_secondaries"))
		return 0;
	return net_remove_from(net, &ours->ip, ours->ifindex, ours->prefix, err) ?: 1;
}
