/* An address that moves depends on the node's own address in its subnet, which brings the route.  A routed
 * address has no subnet: the routers learn where it is (route.h). */
#include <errno.h>
#include <stdio.h>

#include "LogicalHostname/lh.h"
#include "api/lib/ask.h"
#include "base/infrastructure.h"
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

void lh_explain_subnet(const struct method *m, bool is_shared, struct err *err)
{
	struct err cause = *err;

	if (!method_bool(m, "Routed", false) && !*method_str(m, "NetIfList", ""))
		(void)err_set(
			err, cause.code, "%s; %s", cause.text,
			is_shared ? "a scalable service needs one segment, so give its groups only nodes of "
				    "that subnet, or use a load balancer (--health-port)"
				  : "give the group only nodes of that subnet, or use a routed address "
				    "(--routed, or Routed=TRUE), or none");
}

static bool is_behind_router(const struct net *net, const char *own_text, const char *other_text)
{
	struct net_ip own, other;

	return net_ip_parse(own_text, &own) && net_ip_parse(other_text, &other) && net_find(net, &own) &&
	       net_is_behind_router(&other, net_find(net, &own));
}

void lh_warn_of_routers(const struct net *net)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	_cleanup_shape_ const struct get_table_reply *table = NULL;

	if (ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, NULL) != SCHA_ERR_NOERR ||
	    ASK_READ("GetTable", ju_pack("{ss}", "table", "infrastructure"), get_table_reply, &table, NULL) !=
		    SCHA_ERR_NOERR)
		return;
	FOR_ALL(node, cluster->nodes)
		for (size_t link = 0; link < LINKS_MAX; link++)
			if (is_behind_router(
				    net, infra_private_address(table->data, (unsigned)cluster->self_id, link),
				    infra_private_address(table->data, (unsigned)node->id, link))) {
				printf("caution: a scalable service needs one segment, so it cannot use both "
				       "%s and "
				       "%s: the interconnect has a router between them\n",
				       cluster->self, node->name);
				return;
			}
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
