/* The authority of a database, and the certificate of this node.  Each node derives both keys from the key of
 * the cluster, so the nodes exchange nothing.  The certificates do not expire; a new key replaces them. */
#pragma once
#include "databases/instance/database.h"

#define AUTHORITY_NAME "Parhelion replication"

/* Both are PEM, and the same at each call; caller frees.  *ret_own: a key, and its certificate for this host.
 */
int certificates_derive(const struct instance *in, const char *host, const char *detour /* or "" */,
			char **ret_authority, char **ret_own, struct err *err);
