#include "node/clusterd/ring/ring_mute.h"

#include <errno.h>
#include <linux/fib_rules.h>
#include <netinet/in.h>
#include <netlink/route/rule.h>

#include "base/err.h"
#include "base/infrastructure.h"
#include "network/net/netlink.h"

#define FIRST_PORT 5405 /* corosync adds the number of the link */
#define LAST_PORT  (FIRST_PORT + LINKS_MAX - 1)
#define PRIORITY   1 /* directly after the rule for local addresses */

static void rtnl_rule_putp(struct rtnl_rule **rule)
{
	rtnl_rule_put(*rule);
}

/* The functions below return the error codes of libnl. */
static int open_socket(struct nl_sock **ret)
{
	*ret = nl_socket_alloc();
	return *ret ? nl_connect(*ret, NETLINK_ROUTE) : -NLE_NOMEM;
}

static int change_rule(struct nl_sock *socket, int family, bool mute)
{
	_cleanup_(rtnl_rule_putp) struct rtnl_rule *rule = rtnl_rule_alloc();
	int r;

	if (!rule)
		return -NLE_NOMEM;
	rtnl_rule_set_family(rule, family);
	rtnl_rule_set_prio(rule, PRIORITY);
	rtnl_rule_set_action(rule, FR_ACT_BLACKHOLE);
	/* These calls fail only for invalid arguments.  "lo" selects the packets of this machine. */
	(void)rtnl_rule_set_iif(rule, "lo");
	(void)rtnl_rule_set_ipproto(rule, IPPROTO_UDP);
	(void)rtnl_rule_set_sport_range(rule, FIRST_PORT, LAST_PORT);
	(void)rtnl_rule_set_dport_range(rule, FIRST_PORT, LAST_PORT);
	r = mute ? rtnl_rule_add(socket, rule, NLM_F_EXCL) : rtnl_rule_delete(socket, rule, 0);
	if (family == AF_INET6 && (r == -NLE_AF_NOSUPPORT || r == -NLE_OPNOTSUPP))
		return 0; /* a machine without IPv6 */
	return r == (mute ? -NLE_EXIST : -NLE_OBJ_NOTFOUND) ? 0 : r;
}

int ring_mute_set(bool mute, struct err *err)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = NULL;
	int r = open_socket(&socket);

	if (r >= 0)
		r = change_rule(socket, AF_INET, mute);
	if (r >= 0)
		r = change_rule(socket, AF_INET6, mute);
	if (r < 0)
		return err_set(err, -EIO,
			       "cannot %s the routing rule that keeps corosync out of the ring: %s",
			       mute ? "add" : "remove", nl_geterror(r));
	return 0;
}

static bool is_own_rule(struct rtnl_rule *rule)
{
	uint16_t first, last;

	return rtnl_rule_get_prio(rule) == PRIORITY && rtnl_rule_get_action(rule) == FR_ACT_BLACKHOLE &&
	       rtnl_rule_get_dport(rule, &first, &last) == 0 && first == FIRST_PORT && last == LAST_PORT;
}

bool ring_is_muted(void)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = NULL;
	_cleanup_(nl_cache_putp) struct nl_cache *rules = NULL;

	if (open_socket(&socket) < 0 || rtnl_rule_alloc_cache(socket, AF_UNSPEC, &rules) < 0)
		return false;
	for (struct nl_object *o = nl_cache_get_first(rules); o; o = nl_cache_get_next(o))
		if (is_own_rule((struct rtnl_rule *)o))
			return true;
	return false;
}
