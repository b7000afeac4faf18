/* PARHELION.pooler: PgBouncer in front of the primary.  "The pooler" in ../README.md has the design. */
#pragma once
#include "databases/engines/postgresql/pg.h"

#define POOLER_SCHEMA	   "parhelion_pooler"
#define POOLER_CHANNEL	   "parhelion_pooler" /* of NOTIFY */
#define POOLER_APPLICATION "parhelion pooler" /* the name of the session of the supervisor */
#define POOLER_PROBE_USER  "parhelion_probe"  /* it can only log in */

/* ---- pooler_primary.c: in the keeper ---- */

/* Where its connections come from; NULL: there is no pooler.  Caller frees. */
char *pooler_network(const struct instance *in);
/* The lines of pg_hba.conf that admit the pooler, for these rules of the user.  Caller frees. */
char *pooler_server_rules(const struct instance *in, const char *rules);
/* Stores the rules in force where the pooler can read them. */
int pooler_offer_rules(const struct instance *in, const char *rules, struct err *err);
int pooler_maintain(struct instance *in, struct findings *ret, struct err *err); /* of a primary */
void pooler_await_pause(struct instance *in, int64_t end_ms);

/* ---- pgbouncer.c: the process and its console ---- */

#define PGBOUNCER_PREPARES 12200 /* from this version on, clients keep their prepared statements */

struct pooler_access;

struct pgbouncer {
	struct method *m;	  /* of the pooler */
	struct method instances;  /* of its database */
	struct instance in;	  /* the user and the nodes of the database; run_dir and log of the pooler */
	char *addresses;	  /* that it listens on */
	pid_t pid;		  /* 0: there is no process yet */
	int pidfd;		  /* -1 until then */
	PGconn *console, *pauser; /* the second one waits for the end of PAUSE */
	bool has_started, is_paused;
	int version;		   /* 12401 is 1.24.1 */
	bool tracks_search_path;   /* by our setting, which only a start can change */
	int server_connections;	   /* that the primary has for clients; 0: unknown */
	int pool_size, lifetime_s; /* in force; 0: unknown */
	int64_t password_ms;	   /* of the last change of a password since the last pause; 0: none */
	int64_t crowded_ms;	   /* when clients last waited because of server_connections; 0: never */
};

int pgbouncer_init(struct pgbouncer *b, struct method *m, const struct database *db, struct err *err);
void pgbouncer_done(struct pgbouncer *b);
const char *pgbouncer_program(struct err *err); /* NULL: it is not installed */
int pgbouncer_find_version(struct pgbouncer *b, struct err *err);
const char *pgbouncer_defect(const struct pgbouncer *b); /* of its version; "": none */
int pgbouncer_port(const struct method *m);
char *pgbouncer_socket(const struct method *m);			    /* of the console; caller frees */
int pgbouncer_find_addresses(struct pgbouncer *b, struct err *err); /* fails if the port is taken */
/* Starts it, or makes it take the settings and the access, which may leave it paused.  host: of the primary.
 */
int pgbouncer_configure(struct pgbouncer *b, const char *host, const struct pooler_access *access,
			struct strlist *ret_unsupported, struct err *err);
int pgbouncer_reload(struct pgbouncer *b, struct err *err);	/* leaves PgBouncer paused */
int pgbouncer_size_pools(struct pgbouncer *b, struct err *err); /* called each second */
int pgbouncer_check(struct pgbouncer *b, struct err *err);	/* fails if it hangs */
/* From then on no transaction begins; those that run go on.  Both can be repeated. */
int pgbouncer_pause(struct pgbouncer *b, struct err *err);
int pgbouncer_resume(struct pgbouncer *b, struct err *err);
/* Pauses, and closes all server connections, at end_ms also those with a transaction. */
int pgbouncer_drain(struct pgbouncer *b, int64_t end_ms, struct err *err);

/* ---- pgbouncer_files.c ---- */

enum { CHANGED_NOTHING, CHANGED_PASSWORDS, CHANGED_MORE };
/* Returns what has changed. */
int pgbouncer_write_files(const struct pgbouncer *b, const char *host, const struct pooler_access *access,
			  struct strlist *ret_unsupported, struct err *err);
/* more: lines that win over the others.  1: the file has changed. */
int pgbouncer_write_settings(const struct pgbouncer *b, const char *host, const struct pooler_access *access,
			     const char *more, struct err *err);

/* ---- pooler_probe.c ---- */

struct pooler_probe {
	PGconn *conn; /* NULL: it rests */
	short events; /* that it waits for */
	int64_t due_ms;
	unsigned failures; /* in a row */
	char why[200];	   /* of the last failure */
};

void pooler_probe_step(struct pooler_probe *probe, const struct pgbouncer *b);
void pooler_probe_end(struct pooler_probe *probe);

/* ---- pooler_supervisor.c, pooler_methods.c ---- */

#define POOLER_STOP_SIGNAL SIGWINCH /* it goes to PgBouncer, too, which ignores this one */

int pooler_supervise(struct pgbouncer *b, struct err *err); /* until that signal */
int pooler_main(int argc, char **argv);
