/* The users and access rules of a server, as files for PgBouncer.  Pure. */
#pragma once
#include "base/shapes/pooler.h"

/* Its auth_hba_file.  It admits no client that the server would refuse.  ret_unsupported gets the methods and
 * the kinds of names that it cannot follow.  Caller frees. */
char *pooler_hba_file(const struct pooler_access *access, struct strlist *ret_unsupported);
/* Lines of pg_hba.conf that admit the pooler from its network, but only as the users and to the databases
 * that `rules` may admit through it.  type: host or hostssl.  Caller frees. */
char *pooler_rules_of_server(const char *rules, const char *type, const char *network);
char *pooler_auth_file(const struct pooler_access *access); /* caller frees */
