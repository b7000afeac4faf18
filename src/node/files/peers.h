/* Gives orders to service_files on the other nodes of a group. */
#pragma once
#include "node/files/roots.h"

/* nodes NULL: all others.  Only members of the cluster have a result.  The caller calls shape_free(). */
[[nodiscard]] int peers_order(const struct group_tree *t, const struct strlist *nodes, const char *order,
			      int seconds, const struct request_reply **ret, struct err *err);

/* These need the digests of t. */
bool peers_are_equal(const struct group_tree *t); /* all other members, and there is one */
/* Adds the roots that are as on a member which has installed the last sync. */
void peers_equal_roots(const struct group_tree *t, struct strlist *ret);
