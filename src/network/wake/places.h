/* The logical and shared addresses of this node, in the network namespace of the machine and in those of
 * its containers.  May block. */
#pragma once
#include "network/net/tcp_sockets.h"
#include "network/wake/event.h"

struct places;
/* addresses: a descriptor of the table of the gate.  The result is never freed. */
struct places *places_new(int addresses);
/* The next question reads the addresses from the kernel again. */
void places_expire(struct places *places);
/* The cookie of the namespace that has the address of the server on an adapter; 0: none has. */
uint32_t places_network_of(struct places *places, const struct connection *connection);
/* Sends the segments that make the client ask for its connection.  Nothing without the address. */
void places_wake(struct places *places, const struct connection *connection, bool briefly);
/* Lists the sockets whose clients may wait, if this node has any guarded address.
 * The ctx of fn points to the cookie of their namespace, a uint32_t. */
void places_list_sockets(const struct places *places, tcp_socket_fn *fn);
