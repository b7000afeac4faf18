/* Conditions on the sessions of a server, in SQL. */
#pragma once
#include "databases/engines/mariadb/maria.h"

#define SESSIONS    " from information_schema.processlist where "
#define IS_SERVER   "(user in ('system user', 'event_scheduler') or command = 'Daemon')"
#define IS_REPLICA  "(user = '" REPLICATION_USER "' or user like '" MARIA_ACK_USER "%')"
#define IS_CLIENT   "not " IS_SERVER " and not " IS_REPLICA
#define IS_LOGIN    "(user = 'unauthenticated user')"
#define IS_LOCAL    "(user = substring_index(current_user(), '@', 1))" /* keeper, probe or mariadb-backup */
#define AWAITS_ACK  "(ifnull(state, '') like '%semi-sync ACK%')"
#define AWAITS_LOCK "(state like 'Waiting for%lock' or state = 'Waiting for table flush')"

/* Returns how many sessions met the condition.  The connections of this process are spared. */
int maria_kill_sessions(MYSQL **conn, const char *condition, struct err *err);
