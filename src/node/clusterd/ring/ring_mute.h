/* Takes the corosync of this node out of the ring: a routing rule discards all packets that it sends.
 *
 *      1: from all iif lo ipproto udp sport 5405-5412 dport 5405-5412 blackhole
 *
 * The other nodes see a crash, and this node sees a partition.  The rule belongs to the kernel, so it stays
 * when clusterd restarts.  These calls may block. */
#pragma once

struct err;

/* Adds or removes the rule, for IPv4 and IPv6.  It is no error if that is done already. */
int ring_mute_set(bool mute, struct err *err);
bool ring_is_muted(void);
