/* Finds out whether a firewall keeps this node from a TCP port of another one. */
#pragma once

/* NULL: the other machine has answered, whether or not a server listens.  Else what has happened, as "...
 * gets no answer".  The server sees no connection. */
const char *knock(const char *host, int port);
/* Begins such a knock without waiting.  Returns a socket that becomes writable if a server listens, or -1.
 * Close it at once then. */
int knock_begin(const char *address /* numeric */, int port);
