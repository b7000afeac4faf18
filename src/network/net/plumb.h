/* Addresses that are "plumbed, but down": a server can bind them, and the node does not answer for them.
 *
 * Linux has no such state for one address: it answers ARP even for an address on an interface that is down.
 * So the setting ip_nonlocal_bind is on while any owner has a plumbed address.  If it was on already, it
 * stays on.  All functions act on the network namespace of the caller. */
#pragma once
#include "base/err.h"

/* family: AF_INET or AF_INET6.  owner: a file name.  A second call changes nothing. */
int net_plumb(const char *owner, int family, struct err *err);
/* Both families.  owner NULL: all owners. */
int net_unplumb(const char *owner, struct err *err);
