/* Holds back the new TCP connections to an address or a port (src/network/drain/README.md). */
#pragma once
#include "network/gate/syn_maps.h"
#include "network/net/ip.h"

/* A descriptor of the table of holds, or a negative errno.  The functions below accept that, too. */
int syn_holds_open(void);

struct syn_key syn_key_of_address(const struct net_ip *ip);
struct syn_key syn_key_of_port(int port);

/* Returns 0, or a negative errno. */
int syn_hold_set(int table, struct syn_key key, enum syn_mode mode, int64_t duration_ms);
enum syn_mode syn_hold_mode(int table, struct syn_key key); /* SYN_NONE also without a hold */
void syn_hold_end(int table, struct syn_key key);	    /* leaves one of the mode SYN_NONE */
void syn_holds_end_all(int table);

/* Start of an address calls the first function before it adds the address, and Stop the second one after
 * it has removed the address.  Neither reports an error: without a hold, clients are refused for a moment. */
void syn_hold_until_served(const struct net_ip *ip, enum syn_mode mode);
void syn_hold_watch_late_clients(const struct net_ip *ip);
