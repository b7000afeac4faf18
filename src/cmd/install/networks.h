/* Chooses the interconnect from the IPv4 addresses of the machines.  Pure.
 *
 * A network is text: "10.88.1.0/24".  The addresses of a machine are an array of
 *   { "adapter": "eth1", "address": "10.88.1.1", "network": "10.88.1.0/24", "public": false }
 * and `machines` is an object with such an array for each name. */
#pragma once
#include "base/buf.h"
#include "base/err.h"
#include "base/json.h"

/* "10.88.1.7/24" -> "10.88.1.0/24"; caller frees.  NULL: the text is no such address. */
char *network_parse(const char *text);
bool network_has(const char *network, const char *address);
/* {"adapter","address"} of the first address in the network, after network_check(); caller decrefs. */
json_t *network_link(const json_t *addresses, const char *network);
/* Fails unless each machine has an address of its own in the network. */
int network_check(const json_t *machines, const char *network, struct err *err);
bool network_is_public(const json_t *machines, const char *network);
/* Takes up to two private networks that all machines share.  If there is none, it takes a public one. */
int networks_propose(const json_t *machines, struct strlist *ret, struct err *err);
