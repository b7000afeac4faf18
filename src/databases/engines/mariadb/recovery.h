/* The parts of a recovery of MariaDB.  recovery.c uses them. */
#pragma once
#include "databases/engines/mariadb/store.h"

#define RELAY_NAME "replay" /* of the relay log, in the directory of the recovery */
#define RELAY_FILE RELAY_NAME ".000001"

/* A server on the recovered data that no client can reach. */
struct recovery_server {
	struct instance stage; /* the instance, with the log of the recovery */
	const struct recovery *plan;
	MYSQL *conn;
};

struct recovery_server recovery_server_of(const struct repository *repo, const struct recovery *plan);
void recovery_server_done(struct recovery_server *server); /* kills it */
int recovery_server_start(struct recovery_server *server, struct err *err);
int recovery_server_ask(struct recovery_server *server, const char *sql, MYSQL_RES **ret, struct err *err);
/* Lets the applier work through RELAY_FILE, which must have been there at the start. */
int recovery_server_apply(struct recovery_server *server, struct err *err);
int recovery_server_stop(struct recovery_server *server, struct err *err);
