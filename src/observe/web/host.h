/* The host part of a URL or of a Host header.  Pure. */
#pragma once
#include "base/macros.h"

#define HTTPS "https://"

/* "Node1:3000" -> "node1", "[::1]" -> "::1".  Caller frees.  NULL: the text is not HOST or HOST:PORT. */
char *host_parse(const char *text);
/* The same for "https://HOST:PORT". */
char *host_of_url(const char *url);
/* The length of the IP address in bytes, 4 or 16.  0: the host is a name. */
size_t host_address(const char *host, unsigned char ret[16]);
