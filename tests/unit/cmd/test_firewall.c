/* Firewall rules as printed by the tools: do they block the cluster? */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cmd/install/firewall.h"

#define CHAIN(policy, rules) "table inet filter {\n\tchain input {\n\t\ttype filter hook input priority filter; policy " policy \
	";\n" rules "\t}\n\n\tchain forward {\n\t\ttype filter hook forward priority filter; policy drop;\n\t}\n}\n"

static const struct { enum firewall kind; const char *rules; bool blocks; } rows[] = {
	{ FIREWALL_NONE,      "", false },
	{ FIREWALL_NFTABLES,  "", false },
	{ FIREWALL_NFTABLES,  CHAIN("accept", ""), false },
	{ FIREWALL_NFTABLES,  CHAIN("accept", "\t\ttcp dport 25 drop\n"), false },
	{ FIREWALL_NFTABLES,  CHAIN("accept", "\t\ttcp dport 22 accept\n\t\treject with icmp port-unreachable\n"), true },
	{ FIREWALL_NFTABLES,  CHAIN("drop", "\t\ttcp dport 22 accept\n"), true },
	{ FIREWALL_NFTABLES,  CHAIN("drop", "\t\tudp dport 5404-5412 accept\n"), true },
	{ FIREWALL_NFTABLES,  CHAIN("drop", "\t\tudp dport 5404-5412 accept\n\t\ttcp dport { 6487, 7500-7699 } accept\n"), false },
	{ FIREWALL_IPTABLES,  "-P INPUT ACCEPT\n-A INPUT -p tcp -m tcp --dport 25 -j DROP\n", false },
	{ FIREWALL_IPTABLES,  "-P INPUT DROP\n-A INPUT -i lo -j ACCEPT\n", true },
	{ FIREWALL_IPTABLES,  "-P INPUT ACCEPT\n-A INPUT -j REJECT --reject-with icmp-port-unreachable\n", true },
	{ FIREWALL_IPTABLES,  "-P INPUT DROP\n-A INPUT -p udp -m udp --dport 5404:5406 -j ACCEPT\n", true },
	{ FIREWALL_IPTABLES,  "-P INPUT DROP\n-A INPUT -p udp --dport 5404:5406 -j ACCEPT\n-A INPUT -p tcp --dport 7500:7699 -j ACCEPT\n", false },
	{ FIREWALL_UFW,       "Status: active\nDefault: deny (incoming), allow (outgoing)\n", true },
	{ FIREWALL_UFW,       "Status: active\nDefault: allow (incoming), allow (outgoing)\n", false },
	{ FIREWALL_UFW,       "Status: active\nDefault: deny (incoming)\n5404:5412/udp ALLOW IN\n6487,7500:7699/tcp ALLOW IN\n", false },
	{ FIREWALL_FIREWALLD, "public (active)\n  target: default\n  services: ssh\n", true },
	{ FIREWALL_FIREWALLD, "public (active)\n  target: default\n  services: high-availability ssh\n", true },
	{ FIREWALL_FIREWALLD, "public (active)\n  target: default\n  services: parhelion-manager ssh\n", true },
	{ FIREWALL_FIREWALLD, "public (active)\n  target: default\n  services: parhelion ssh\n", false },
	{ FIREWALL_FIREWALLD, "trusted (active)\n  target: ACCEPT\n", false },
};

static void test_blocks(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (firewall_blocks(rows[i].kind, rows[i].rules) != rows[i].blocks)
			fail_msg("row %zu: %s", i, rows[i].rules);
}

static void test_commands(void **state)
{
	static const struct { enum firewall kind; unsigned links; const char *adapters, *command; } commands[] = {
		{ FIREWALL_NFTABLES,  1, "", "nft insert rule inet filter input udp dport 5404-5405 accept && "
		  "nft insert rule inet filter input udp dport 5413 accept && "
		  "nft insert rule inet filter input tcp dport 6487 accept && nft insert rule inet filter input tcp dport 7500-7699 accept && "
		  "nft insert rule inet filter input ip saddr 10.77.0.0/16 accept" },
		{ FIREWALL_IPTABLES,  2, "eth1",
		  "iptables -I INPUT -p udp --dport 5404:5406 -j ACCEPT && iptables -I INPUT -p udp --dport 5413 -j ACCEPT && "
		  "iptables -I INPUT -p tcp --dport 6487 -j ACCEPT && "
		  "iptables -I INPUT -p tcp --dport 7500:7699 -j ACCEPT && iptables -I INPUT -s 10.77.0.0/16 -j ACCEPT && "
		  "iptables -I INPUT -i eth1 -j ACCEPT" },
		{ FIREWALL_FIREWALLD, 8, "eth1",
		  "firewall-cmd --permanent --add-port=5404-5412/udp && firewall-cmd --permanent --add-port=5413/udp && "
		  "firewall-cmd --permanent --add-port=6487/tcp && "
		  "firewall-cmd --permanent --add-port=7500-7699/tcp && firewall-cmd --permanent --zone=trusted --add-source=10.77.0.0/16 && "
		  "firewall-cmd --permanent --zone=trusted --change-interface=eth1 && firewall-cmd --reload" },
		{ FIREWALL_UFW,       2, "eth1 eth2", "ufw allow 5404:5406/udp && ufw allow 5413/udp && "
		  "ufw allow 6487/tcp && ufw allow 7500:7699/tcp && "
		  "ufw allow from 10.77.0.0/16 && ufw allow in on eth1 && ufw allow in on eth2" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
		_cleanup_(strlist_done) struct strlist adapters = { 0 };
		char *command;

		strlist_split(&adapters, commands[i].adapters, " ");
		command = firewall_command(commands[i].kind, &(struct firewall_needs) { commands[i].links, "10.77.0.0", &adapters });
		assert_string_equal(command, commands[i].command);
		free(command);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_blocks), cmocka_unit_test(test_commands) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
