/* MariaDB for the keeper.  main.c has the table of these functions. */
#pragma once
#include <mysql.h>

#include "replicas/database.h"

#define MARIA_ANSWER_MS	  2000
#define MARIA_CHANGE_MS	  30000
#define MARIA_PASSWORD	  32			  /* characters of the secret; MASTER_PASSWORD is limited */
#define MARIA_TERM_DOMAIN 2000000000U		  /* its sequence number is `major` */
#define MARIA_ACK_USER	  REPLICATION_USER "_ack" /* the id of a node follows */
#define MARIA_TERMS	  "mysql.parhelion_terms"
#define MARIA_REPORTS	  "mysql.parhelion_replicas"

/* A process keeps one server. */
extern struct maria {
	MYSQL *own;    /* to this server */
	MYSQL *remote; /* to the primary */
	uint32_t remote_node;
	bool stopping;

	uint32_t upstream; /* 0: the server follows nobody */
	bool receives;	   /* its relay log may have transactions that are not applied */
	bool acknowledges;
	bool refused;	   /* the primary does not have the log that it needs */
	char read_at[128]; /* how far it had read the primary's log at the last look */
	int64_t read_ms, reported_ms;

	bool primary, quiet; /* quiet: no commit runs or can begin */
	nodeset waited;
	uint64_t last_login; /* the newest connection when accounts were dropped */
} maria;

static inline void maria_clear(MYSQL_RES **rows)
{
	mysql_free_result(*rows);
}
#define _cleanup_rows_ _cleanup_(maria_clear)

/* ---- sql.c: each call has a time limit, and closes a connection that has failed ---- */

int maria_connect(struct instance *in, MYSQL **conn, uint32_t node, const char *user, struct err *err);
int maria_connect_remote(struct instance *in, uint32_t node, struct err *err);
void maria_close(MYSQL **conn);
/* *ret (may be NULL): the last result, at its first row. */
int maria_query(struct instance *in, MYSQL **conn, const char *sql, MYSQL_RES **ret, struct err *err);
int maria_ask(struct instance *in, const char *sql, MYSQL_RES **ret, struct err *err); /* this server */
/* Changes this server.  If that takes too long, the server is killed, so that nothing takes effect later. */
int maria_change(struct instance *in, const char *sql, int64_t timeout_ms, struct err *err);
const char *maria_text(MYSQL_RES *rows, const char *column); /* of the first row; "": NULL, or no row */
uint64_t maria_number(MYSQL_RES *rows, const char *column);

extern const struct table_reader maria_tables; /* compare.c */

/* ---- config.c ---- */

char *maria_program(const struct instance *in, const char *name); /* its path; caller frees */
char *maria_socket(const struct instance *in);			  /* caller frees */
int maria_add_settings(const struct instance *in, struct strlist *argv, struct err *err);
int maria_write_settings(const struct instance *in, struct err *err);
bool maria_settings_differ(const struct instance *in); /* from those that were written */
void maria_add_fixed_settings(const struct instance *in, struct strlist *argv);

/* ---- server.c ---- */

int maria_inspect(struct instance *in, struct data_facts *ret, struct err *err);
pid_t maria_begin_job(struct instance *in, enum job job, uint32_t primary, const struct comparison *with,
		      struct err *err);
pid_t maria_start(struct instance *in, bool failed, struct err *err);
void maria_stop(struct instance *in, int64_t waited_ms);
void maria_ended(struct instance *in);
int maria_configure(struct instance *in, struct err *err);
int maria_note_receiving(struct instance *in, bool receives, struct err *err); /* beyond a reboot */

/* ---- position.c ---- */

struct log_position maria_parse_position(const char *gtids);
/* Ends replication after it has applied all that it has received.  -EAGAIN: not yet; -ENODATA: never. */
int maria_settle(struct instance *in, int64_t timeout_ms, struct err *err);
int maria_position(struct instance *in, struct log_position *ret, struct err *err);
int maria_compare(struct instance *in, uint32_t primary, bool own, struct comparison *ret, struct err *err);

/* ---- replica.c ---- */

int maria_disconnect(struct instance *in, struct err *err);
int maria_follow(struct instance *in, uint32_t primary, struct err *err);
int maria_look_upstream(struct instance *in, struct upstream *ret, struct err *err);

/* ---- primary.c ---- */

int maria_promote(struct instance *in, const struct log_position *from, uint64_t major, nodeset set,
		  int64_t end_ms, struct err *err);
int maria_wait_for(struct instance *in, nodeset set, struct err *err);
int maria_waits_for(struct instance *in, nodeset set, struct err *err);
int maria_look_at_replicas(struct instance *in, struct replicas *ret, struct err *err);
void maria_prepare_stop(struct instance *in, int64_t end_ms);

int maria_validate(struct instance *in, struct err *err);
