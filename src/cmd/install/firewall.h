/* Guesses from the rules of the firewall whether it blocks the cluster; only for a hint.  Pure. */
#pragma once
#include "base/macros.h"

#define INTERCONNECT_PORT  5404u        /* UDP port of the lease; corosync uses the next port for its first link, and so on */
#define QUORUM_SERVER_PORT 9000u        /* TCP port on the quorum server */

enum firewall { FIREWALL_NONE, FIREWALL_NFTABLES, FIREWALL_IPTABLES, FIREWALL_FIREWALLD, FIREWALL_COUNT };

/* rules: output of "nft list ruleset", "iptables -S INPUT" or "firewall-cmd --list-all".  True: incoming packets are dropped by default, and no rule
 * mentions the ports. */
bool  firewall_blocks(enum firewall kind, const char *rules);
/* The command that opens the ports for this number of links; caller frees. */
char *firewall_command(enum firewall kind, unsigned links);
