/* Guesses from the rules of the firewall whether it blocks the cluster; only for a hint.  Pure. */
#pragma once
#include "base/buf.h"

#define INTERCONNECT_PORT  5404u        /* UDP port of the lease; corosync uses the next port for its first link, and so on */
#define QUORUM_SERVER_PORT 9000u        /* TCP port on the quorum server */

enum firewall { FIREWALL_NONE, FIREWALL_NFTABLES, FIREWALL_IPTABLES, FIREWALL_FIREWALLD, FIREWALL_UFW, FIREWALL_COUNT };

struct firewall_needs {
	unsigned links;
	const char *private_net;                /* of the private host names, such as "172.16.0.0"; NULL: it gets no rule */
	const struct strlist *adapters;         /* only the interconnect uses them; scalable services need all their ports */
};

/* rules: output of "nft list ruleset", "iptables -S INPUT", "firewall-cmd --list-all" or "ufw status verbose". */
bool  firewall_is_active(enum firewall kind, const char *rules);
/* True: incoming packets are dropped by default, and the rules do not mention all ports. */
bool  firewall_blocks(enum firewall kind, const char *rules);
/* A line for the shell that lets all traffic of the cluster in; caller frees. */
char *firewall_command(enum firewall kind, const struct firewall_needs *needs);
