/* Whether the rules of nftables let new connections to a port in.  Pure. */
#pragma once
#include "base/json.h"

/* ruleset: the output of "nft --json list ruleset"; NULL: there are no rules.  protocol: "tcp" or "udp". */
bool ruleset_admits(const json_t *ruleset, const char *protocol, int port);
