#include "cmd/install/firewall.h"

#include <stdio.h>

#include "base/paths.h"
#include "network/net/tunnel.h"

static bool names_ports(const char *rules)
{
	_cleanup_free_ char *lease = xasprintf("%u", INTERCONNECT_PORT), *cfs = xasprintf("%d", PORT_CFS_FIRST);

	return strstr(rules, lease) && strstr(rules, cfs);
}

/* An "input" chain with policy drop, or whose last rule drops or rejects everything. */
static bool nftables_blocks(const char *rules)
{
	const char *chain = rules;

	while ((chain = strstr(chain, "hook input"))) {
		const char *end = strchr(chain, '}'), *line = chain;
		size_t n = end ? (size_t)(end - chain) : strlen(chain);

		while (line && line < chain + n) {
			const char *text = line + strspn(line, " \t\n");

			if (strncmp(text, "drop", 4) == 0 || strncmp(text, "reject", 6) == 0)
				return true;
			line = strchr(text, '\n');
		}
		line = strstr(chain, "policy drop");
		if (line && line < chain + n)
			return true;
		chain += n;
	}
	return false;
}

static bool iptables_blocks(const char *rules)
{
	return strstr(rules, "-P INPUT DROP") || strstr(rules, "-P INPUT REJECT") || strstr(rules, "-A INPUT -j DROP") ||
	       strstr(rules, "-A INPUT -j REJECT");
}

bool firewall_is_active(enum firewall kind, const char *rules)
{
	return kind == FIREWALL_UFW ? strstr(rules, "Status: active") != NULL : *rules != '\0';
}

bool firewall_blocks(enum firewall kind, const char *rules)
{
	if (names_ports(rules))
		return false;
	switch (kind) {
	case FIREWALL_NFTABLES:  return nftables_blocks(rules);
	case FIREWALL_IPTABLES:  return iptables_blocks(rules);
	case FIREWALL_FIREWALLD: return !strstr(rules, "target: ACCEPT") && !strstr(rules, " parhelion ") && !strstr(rules, " parhelion\n");
	case FIREWALL_UFW:       return !strstr(rules, "allow (incoming)");
	case FIREWALL_NONE:
	case FIREWALL_COUNT:     break;
	}
	return false;
}

static void allow_ports(struct buf *b, enum firewall kind, const char *protocol, unsigned first, unsigned last)
{
	char range = kind == FIREWALL_IPTABLES || kind == FIREWALL_UFW ? ':' : '-';
	_cleanup_free_ char *ports = first == last ? xasprintf("%u", first) : xasprintf("%u%c%u", first, range, last);

	buf_puts(b, b->len ? " && " : "");
	if (kind == FIREWALL_IPTABLES)
		buf_printf(b, "iptables -I INPUT -p %s --dport %s -j ACCEPT", protocol, ports);
	else if (kind == FIREWALL_FIREWALLD)
		buf_printf(b, "firewall-cmd --permanent --add-port=%s/%s", ports, protocol);
	else if (kind == FIREWALL_UFW)
		buf_printf(b, "ufw allow %s/%s", ports, protocol);
	else
		buf_printf(b, "nft insert rule inet filter input %s dport %s accept", protocol, ports);
}

char *firewall_command(enum firewall kind, const struct firewall_needs *needs)
{
	/* The words before and after a network or an adapter. */
	static const struct { const char *source[2], *adapter[2], *end; } words[FIREWALL_COUNT] = {
		[FIREWALL_NFTABLES]  = { { "nft insert rule inet filter input ip saddr ", " accept" },
					 { "nft insert rule inet filter input iifname ", " accept" }, "" },
		[FIREWALL_IPTABLES]  = { { "iptables -I INPUT -s ", " -j ACCEPT" }, { "iptables -I INPUT -i ", " -j ACCEPT" }, "" },
		[FIREWALL_FIREWALLD] = { { "firewall-cmd --permanent --zone=trusted --add-source=", "" },
					 { "firewall-cmd --permanent --zone=trusted --change-interface=", "" }, " && firewall-cmd --reload" },
		[FIREWALL_UFW]       = { { "ufw allow from ", "" }, { "ufw allow in on ", "" }, "" },
	};
	struct buf b = { 0 };

	assert(kind > FIREWALL_NONE && kind < FIREWALL_COUNT);
	allow_ports(&b, kind, "udp", INTERCONNECT_PORT, INTERCONNECT_PORT + MAX(needs->links, 1u));
	allow_ports(&b, kind, "udp", TUNNEL_PORT, TUNNEL_PORT);
	allow_ports(&b, kind, "tcp", PORT_PMFD, PORT_PMFD);
	allow_ports(&b, kind, "tcp", PORT_CFS_FIRST, PORT_TAPES);
	if (needs->private_net)
		buf_printf(&b, " && %s%s/16%s", words[kind].source[0], needs->private_net, words[kind].source[1]);
	for (size_t i = 0; i < needs->adapters->n; i++)
		buf_printf(&b, " && %s%s%s", words[kind].adapter[0], needs->adapters->v[i], words[kind].adapter[1]);
	buf_puts(&b, words[kind].end);
	return buf_take(&b);
}
