/* An instance of a service with a hot standby.  Its floating address may be on another node, where a probe
 * would find another instance.  For other resources these functions change nothing. */
#pragma once
#include <netdb.h>

#include "api/lib/method.h"

/* Lets the program bind the floating address on any node, until the second function is called. */
void standby_plumb(const struct method *m);
void standby_unplumb(const struct method *m);

/* list: the addresses of `host`.  If that is floating, they become those of the loopback interface, unless
 * the program listens only on them. */
void standby_redirect(const struct method *m, const char *host, struct addrinfo *list);
/* True: the program listens only on a floating address that this node lacks, so no probe reaches it. */
bool standby_is_out_of_reach(const struct method *m);

/* The command to run in the place of a Probe_command that asks for a URL of the floating address.  NULL: it
 * is another command.  Caller frees. */
char *standby_probe_command(const struct method *m, const char *command);
