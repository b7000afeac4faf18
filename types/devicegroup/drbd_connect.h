/* Connects a DRBD resource through the netlink interface of the kernel's DRBD 8.4.  `drbdadm connect` does the same, but it passes the secret to
 * drbdsetup as an argument, which every user can read. */
#pragma once
#include <netinet/in.h>

#include "base/err.h"

#define DRBD_HMAC            "sha256"
#define DRBD_CONNECT_S       3          /* between attempts to connect */
#define DRBD_PING_S          1          /* between pings on an idle connection */
#define DRBD_PING_TIMEOUT_DS 10         /* tenths of a second.  DRBD needs this time to notice a death */

struct drbd_link {
	struct sockaddr_in own, peer;
	char secret[49];
};

/* Returns at once; the kernel tries until the other node answers.  -EIO: refused. */
int drbd_connect(const char *resource, const struct drbd_link *link, struct err *err);
/* For the next connection; the present one goes on.  Fails if the resource is StandAlone. */
int drbd_set_secret(const char *resource, const struct drbd_link *link, struct err *err);
