/* Moves everything that an interface has to another interface on the same network: addresses with their flags, and routes. */
#pragma once
#include <stddef.h>

#include "base/err.h"

/* The addresses exist all the time, so connections go on.  Link-local addresses stay, because each interface has its own.  The neighbours do not
 * know it yet, see below.  May block.  -errno: some of the addresses may have moved. */
int net_move(const char *from, const char *to, struct err *err);
/* Announces all addresses of the interface to the neighbours, once.  Frames can be lost, so call it several times.  May block. */
void net_announce(const char *name);
