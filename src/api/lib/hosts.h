/* Looks up logical host names without the name service, which may have failed together with a node. */
#pragma once
#include <netdb.h>

/* As getaddrinfo(), with the addresses that the name had at the last start of its resource, on any node.
 * EAI_NONAME: the cluster knows none, or does not answer. */
int hosts_known(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **ret);
/* hosts_known(), else getaddrinfo().  For the probes of a service: they need the address that is up. */
int hosts_look_up(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **ret);
