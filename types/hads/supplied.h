/* A supplied 2.x service on one logical host, as a resource of a type of types/servers.  The registration has
 * none of the properties of that type: they follow from the files of the logical host. */
#pragma once
#include "servers/server.h"

struct supplied {
	struct agent agent; /* owns the strings */
	const char *service, *host;
	const char *directory; /* PATHPREFIX/SERVICE */
	const char *config;    /* the file that the server needs */
};

/* timeout_s: of the method; 0: none.  -ENOSYS: there is no such service.  Call supplied_close() also after an
 * error. */
int supplied_open(struct supplied *ret, const char *service, const char *host, const char *method,
		  int timeout_s, struct err *err);
void supplied_close(struct supplied *s);
/* Does the logical host use the service?  Only its master can tell. */
bool supplied_is_used(const struct supplied *s);
