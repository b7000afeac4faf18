/* PostgreSQL and its peer: a server outside the cluster, which it follows or which follows it. */
#pragma once
#include "databases/engines/postgresql/pg.h"

#define PEER_HOSTS_MAX 16
#define PEER_ANSWER_MS 5000

/* ---- peer_link.c ---- */

/* For the replication between the nodes, too: a follower has only the users of its peer. */
const char *pg_replication_user(const struct instance *in);
const char *pg_replication_password(const struct instance *in);
/* "HOST", "HOST:PORT", "IPV6" or "[IPV6]:PORT".  Returns the host, which the caller frees; NULL: it is none.
 */
char *peer_split(const struct instance *in, const char *item, int *ret_port);
char *peer_conninfo(const struct instance *in, const char *item, const char *application); /* caller frees */
PGconn *peer_start_login(const struct instance *in, const char *item, const char *application);
char *peer_password_digest(const struct instance *in); /* "": none; caller frees */
/* Lines of postgresql.conf: those that the user's file may change, and the others. */
int peer_add_defaults(const struct instance *in, struct buf *text, struct err *err);
void peer_add_settings(const struct instance *in, struct buf *text);
char *peer_access_rules(const struct instance *in); /* caller frees */
int peer_maintain(struct instance *in, bool primary, struct findings *ret, struct err *err);

/* ---- peer_fitness.c ---- */

int fitness_answer(struct instance *in, struct err *err); /* on a standby leader; called often */
void fitness_add_setting(struct buf *text);
char *fitness_ask(struct instance *in, PGconn **leader); /* the obstacle; "": none.  Caller frees */

/* ---- peer_hosts.c ---- */

void peer_tell_hosts(struct instance *in); /* on a standby leader; called often */
void peer_end_telling(void);
int peer_hear_hosts(struct instance *in, struct findings *ret, struct err *err); /* on a primary */

/* ---- peer_search.c ---- */

/* What a server says about itself. */
struct server_facts {
	char identity[64];
	long version;
	bool in_recovery, leads;
	bool has_superuser; /* of the name of our property User */
	int64_t ticket;
	bool has_our_password;
	struct offer offer;
	uint64_t timeline, lsn; /* in recovery the timeline is unknown: 0 */
	uint64_t checkpoint_timeline;
};

int server_facts_read(struct instance *in, PGconn **conn, struct server_facts *ret, struct err *err);

/* One host of the property Peer. */
struct sounding {
	char *host;
	PGconn *conn;
	enum { SOUNDING_RESTS, SOUNDING_LOGS_IN, SOUNDING_ASKS } state;
	short waits_for;
	int64_t due_ms; /* when the rest, or the patience, ends */
	unsigned failures;
	bool is_done; /* it has `facts` or `err` */
	struct server_facts facts;
	struct err err;
};

struct peer_search {
	struct sounding hosts[PEER_HOSTS_MAX];
	size_t count;
};

void peer_search_begin(const struct instance *in, struct peer_search *search);
void peer_search_end(struct peer_search *search);
/* Asks all hosts at once, and again and again.  Returns one that has just answered or failed; NULL: the time
 * is over, or the keeper is needed. */
struct sounding *peer_search_next(struct instance *in, struct peer_search *search, int64_t end_ms);
void peer_search_all(struct instance *in, struct peer_search *search); /* until each host is done */
void peer_explain(const struct peer_search *search, struct err *err);  /* why none is a primary */

/* ---- peer_compare.c ---- */

int peer_compare(struct instance *in, uint32_t upstream, bool own, struct comparison *ret, struct err *err);
void peer_compare_end(void); /* closes the connections of the search */

/* ---- superseded.c ---- */

uint64_t peer_sound(struct instance *in, int64_t end_ms);
void peer_sounding_end(void);
int pg_refuse_writes(struct instance *in, struct err *err);

/* ---- peer_validate.c, peer_tool.c ---- */

int peer_validate(struct instance *in, struct err *err);
int peer_check_hosts(const struct instance *in, struct err *err);
bool peer_is_promotion(const struct instance *in); /* the change is that, and nothing else */
int peer_tool_run(struct instance *in, struct err *err);
int peer_check_follow(struct instance *in,
		      struct err *err); /* on the primary: as cluster database follow does */
