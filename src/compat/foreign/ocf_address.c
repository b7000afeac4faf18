#include "compat/foreign/ocf_address.h"

#include "network/net/guard.h"
#include "network/net/syn_hold.h"
#include "network/wake/notify.h"

static bool find_address(const struct ocf_resource *rs, struct net_ip *ret)
{
	return streq(rs->agent.name, "IPaddr2") && !*method_str(rs->m, "network_namespace", "") &&
	       !method_bool(rs->m, "unique_clone_address", false) &&
	       net_ip_parse(method_str(rs->m, "ip", ""), ret);
}

int ocf_address_guard(const struct ocf_resource *rs, struct err *err)
{
	struct net_ip ip;

	if (!find_address(rs, &ip))
		return 0;
	syn_hold_until_served(&ip, SYN_UNSERVED);
	return net_guard(GATE_ON_ADAPTER, &ip, 1, err);
}

void ocf_address_started(const struct ocf_resource *rs)
{
	if (find_address(rs, &(struct net_ip){ 0 }))
		wake_notify(false);
}

void ocf_address_stopped(const struct ocf_resource *rs)
{
	struct net_ip ip;

	if (!find_address(rs, &ip))
		return;
	syn_hold_watch_late_clients(&ip);
	net_unguard(GATE_ON_ADAPTER, &ip);
	wake_notify(false);
}
