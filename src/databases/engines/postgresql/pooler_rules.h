/* The users and access rules of a server, as files for PgBouncer.  Pure. */
#pragma once
#include "base/shapes/pooler.h"

/* Its auth_hba_file.  It admits no client that the server would refuse.  ret_unsupported gets the methods and
 * the kinds of names that it cannot follow.  Caller frees. */
char *pooler_hba_file(const struct pooler_access *access, struct strlist *ret_unsupported);
char *pooler_auth_file(const struct pooler_access *access); /* caller frees */
