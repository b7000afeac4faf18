/* Moves everything that an interface has to another interface on the same network: addresses with their flags, and routes. */
#pragma once
#include <stddef.h>

#include "base/err.h"

/* Routes that the new adapter has refused.  They are gone from the kernel, so the next net_move() tries them again. */
struct net_lost_routes { struct rtnl_route **v; size_t n; };

/* The addresses exist all the time, so connections go on.  Link-local addresses stay, because each interface has its own.  The neighbours do not
 * know it yet, see below.  May block.  -errno: all else has moved; call it again. */
int net_move(const char *from, const char *to, struct net_lost_routes *lost, struct err *err);
/* Announces all addresses of the interface to the neighbours, once.  Frames can be lost, so call it several times.  May block. */
void net_announce(const char *name);
