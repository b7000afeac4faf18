/* Exchanges hints with the waked of the other nodes. */
#pragma once
#include "base/err.h"
#include "base/shapes/daemons.h"
#include "network/wake/hints.h"

struct peers;
typedef void peers_held_fn(const struct connection *connection);
/* held gets the hints of the kind HINT_HELD.  The result is never freed. */
int peers_new(const struct waked_request *config, struct hints *hints, peers_held_fn *held,
	      struct peers **ret, struct err *err);
int peers_fd(const struct peers *peers);
/* The connections of a node that the configuration names no more become orphans. */
void peers_configure(struct peers *peers, const struct waked_request *config, uint64_t now_ms);
/* Gives the hints that have arrived to the table.  True: a node asks for a list with the orphans. */
bool peers_receive(struct peers *peers, uint64_t now_ms);

/* These two fill a datagram.  It leaves when it is full, or with peers_flush(). */
void peers_tell(struct peers *peers, const struct hint *hint);
void peers_begin_list(struct peers *peers, bool with_orphans);
/* Also asks the nodes that have sent no list yet.  Returns when it must be called again. */
uint64_t peers_flush(struct peers *peers, uint64_t now_ms);
