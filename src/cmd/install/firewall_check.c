#include "cmd/install/firewall_check.h"

#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>

#include "base/infrastructure.h"
#include "cmd/install/firewall.h"
#include "cmd/install/machine.h"
#include "cmd/install/probe.h"

/* firewalld and ufw come first, because their rules show up in the other two. */
static const struct {
	enum firewall kind;
	const char *argv[6];
} firewalls[] = {
	{ FIREWALL_FIREWALLD, { "firewall-cmd", "--list-all" } },
	{ FIREWALL_UFW, { "env", "LC_ALL=C", "ufw", "status", "verbose" } },
	{ FIREWALL_NFTABLES, { "nft", "list", "ruleset" } },
	{ FIREWALL_IPTABLES, { "iptables", "-S", "INPUT" } },
};

static bool is_link_address(const struct share *share, const char *address)
{
	for (unsigned k = 0; k < LINKS_MAX; k++)
		if (streq(infra_private_address(share->table, share->id, k), address))
			return true;
	return false;
}

static bool has_default_route(const char *adapter)
{
	static const char *const families[] = { "-4", "-6" };

	for (size_t i = 0; i < ARRAY_SIZE(families); i++) {
		const char *argv[] = { "ip", families[i], "route", "show", "default", "dev", adapter, NULL };
		_cleanup_free_ char *routes = NULL;

		if (machine_run(argv, &routes) != 0 || (routes && *routes))
			return true; /* in doubt, too: an adapter of the clients must not be opened */
	}
	return false;
}

/* The adapters that only the interconnect uses.  There are none if the clients have no other adapter. */
static void find_private_adapters(const struct share *share, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist links = { 0 }, others = { 0 };
	bool clients_elsewhere = false;
	struct ifaddrs *list;

	if (getifaddrs(&list) < 0)
		return;
	for (const struct ifaddrs *a = list; a; a = a->ifa_next) {
		char address[NI_MAXHOST];

		if (!a->ifa_addr || (a->ifa_flags & IFF_LOOPBACK) ||
		    getnameinfo(a->ifa_addr, sizeof(struct sockaddr_in6), address, sizeof address, NULL, 0,
				NI_NUMERICHOST) != 0 ||
		    strchr(address, '%')) /* link-local */
			continue;
		strlist_add(is_link_address(share, address) ? &links : &others, a->ifa_name);
	}
	freeifaddrs(list);
	for (size_t i = 0; i < others.n; i++)
		clients_elsewhere |= !strlist_has(&links, others.v[i]);
	for (size_t i = 0; clients_elsewhere && i < links.n; i++)
		if (!strlist_has(ret, links.v[i]) && !has_default_route(links.v[i]))
			strlist_add(ret, links.v[i]);
}

static char *advice(enum firewall kind, const struct share *share)
{
	_cleanup_(strlist_done) struct strlist adapters = { 0 };
	const char *private_net = infra_cluster(share->table, CLUSTER_PRIVATE_NET);
	_cleanup_free_ char *clash = probe_private_clash(private_net, share->table);
	/* A rule for a network that others use would open all ports to them. */
	struct firewall_needs needs = { .private_net = clash ? NULL : private_net, .adapters = &adapters };
	_cleanup_free_ char *command = NULL;

	for (unsigned k = 0; k < LINKS_MAX; k++)
		if (*infra_link(share->table, share->id, k, LINK_ADDRESS))
			needs.links = k + 1;
	find_private_adapters(share, &adapters);
	command = firewall_command(kind, &needs);
	return xasprintf(
		"The firewall of this machine seems to drop incoming packets. A quorum server needs TCP "
		"port %u where it runs. Let the other nodes in with: %s",
		QUORUM_SERVER_PORT, command);
}

void firewall_check(const struct share *share, struct strlist *notes)
{
	for (size_t i = 0; i < ARRAY_SIZE(firewalls); i++) {
		_cleanup_free_ char *rules = NULL;

		if (machine_run(firewalls[i].argv, &rules) != 0 || !rules ||
		    !firewall_is_active(firewalls[i].kind, rules))
			continue;
		if (firewall_blocks(firewalls[i].kind, rules))
			strlist_take(notes, advice(firewalls[i].kind, share));
		return;
	}
}
