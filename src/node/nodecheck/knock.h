/* Finds out whether a firewall keeps this node from a TCP port of another one. */
#pragma once

/* NULL: the other machine has answered, whether or not a server listens.  Else what has happened, as "...
 * gets no answer".  The server sees no connection. */
const char *knock(const char *host, int port);
