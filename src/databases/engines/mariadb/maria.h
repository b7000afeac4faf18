/* MariaDB for the keeper.  main.c has the table of these functions. */
#pragma once
#include <mysql.h>

#include "databases/engines/mariadb/gtid.h"
#include "databases/instance/database.h"

#define MARIA_ANSWER_MS 2000
#define MARIA_CHANGE_MS 30000
#define MARIA_PASSWORD	32			/* characters of the secret; MASTER_PASSWORD is limited */
#define MARIA_ACK_USER	REPLICATION_USER "_ack" /* the id of a node follows */
/* From MariaDB 12 on, read_only is an enum, so "not @@read_only" is always true. */
#define MARIA_IS_WRITABLE "concat(@@read_only) in ('0', 'OFF')"

/* The sessions of the cluster must work whatever users set for the server. */
#define MARIA_SESSION                                                                                   \
	"set session transaction read write;"                                                           \
	"set names utf8mb4, autocommit = 1, sql_mode = '', completion_type = 0, sql_safe_updates = 0,"  \
	" sql_select_limit = 1000000000, sql_big_selects = 1, max_statement_time = 0,"                  \
	" wait_timeout = 2000000, idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0," \
	" idle_write_transaction_timeout = 0"

#define MARIA_TERMS	"mysql.parhelion_terms"
#define MARIA_REPORTS	"mysql.parhelion_replicas"
#define MARIA_CAN_SEND	"parhelion_sends_copies" /* a user lock that the keeper of a primary holds */
#define MARIA_NO_CHANGE "drop table if exists mysql.parhelion_nothing" /* only takes a GTID */
/* A dump that is loaded drops this table, and the applier needs it before the dump makes it again. */
#define MARIA_MAKE_SLAVE_POS                                                                                \
	"create table if not exists mysql.gtid_slave_pos (domain_id int unsigned not null, sub_id bigint"   \
	" unsigned not null, server_id int unsigned not null, seq_no bigint unsigned not null, primary key" \
	" (domain_id, sub_id)) engine = InnoDB;"

enum transport {
	TRANSPORT_PLAIN,
	TRANSPORT_UNCHECKED,
	TRANSPORT_CHECKED /* the certificate of the server */
};

/* A process keeps one server. */
extern struct maria {
	MYSQL *own;    /* to this server */
	MYSQL *side;   /* to this server, for the time while `own` waits */
	MYSQL *remote; /* to the primary */
	uint32_t remote_node;
	bool stopping;
	bool crash_damage;  /* that is why the data may differ */
	int64_t damaged_ms; /* since when an account or a table of the cluster is wrong */

	struct {
		bool is_on, is_users; /* the server has started with TLS; with the certificate of the user */
		bool must_reload;     /* a certificate is new */
		bool is_tried;	      /* a login with the present files has worked */
	} tls;

	enum transport transport; /* of the receiver */
	uint32_t upstream;	  /* 0: the server follows nobody */
	bool receives;		  /* its relay log may have transactions that are not applied */
	bool acknowledges;
	bool refused;			      /* the primary does not have the log that it needs */
	char read_at[128];		      /* the receiver's place in the log at the last look */
	int64_t read_ms, reported_ms, row_ms; /* row_ms: this node's row was last in MARIA_REPORTS */
	uint64_t received;		      /* the end of the relay log, when the receiver was stopped */
	uint64_t retried_at; /* the transaction for which the applier was last started again */
	int64_t leave_ms;    /* when it stops following, to get a new copy */

	struct {
		bool differ;	 /* the data may not be those of the primary */
		bool misplaced;	 /* some of the writes are in a domain of the primary */
		uint64_t judged; /* the writes up to this number have changed no data */
		char file[64];	 /* later ones are after this place in the log */
		uint64_t offset;
	} own_writes;

	bool primary, serving, quiet; /* serving: clients could write; quiet: no commit runs or can begin */
	nodeset waited;
	bool half_set;	     /* the accounts may not be those of `waited` */
	uint64_t last_login; /* the newest connection when accounts were dropped */
	char *terms;	     /* the rows of MARIA_TERMS, as SQL */

	int64_t watched_ms, jammed_ms, held_ms, locked_out_ms;
	uint64_t max_connections, raised_to; /* the user's limit, and the one in force */
	unsigned copies_cut;		     /* because they held up clients */
	struct {
		pid_t pid;
		uint64_t session; /* that has asked for the copy */
	} senders[NODE_ID_MAX + 1];
} maria;

static inline void maria_clear(MYSQL_RES **rows)
{
	mysql_free_result(*rows);
}
#define _cleanup_rows_ _cleanup_(maria_clear)

/* ---- sql.c: each call has a time limit, and closes a connection that is broken ----
 * Errors that the server reports: -EBUSY for a lock or a limit of connections, -ENOENT for a missing table,
 * else -EREMOTEIO. */

int maria_connect(struct instance *in, MYSQL **conn, uint32_t node, const char *user, struct err *err);
int maria_connect_own(struct instance *in, MYSQL **conn, int64_t timeout_ms, struct err *err);
int maria_connect_remote(struct instance *in, uint32_t node, struct err *err);
int maria_try_login(struct instance *in, enum transport transport, struct err *err); /* here, as a replica */
void maria_close(MYSQL **conn);
/* *ret (may be NULL): the last result, at its first row. */
int maria_query(struct instance *in, MYSQL **conn, const char *sql, MYSQL_RES **ret, struct err *err);
int maria_ask(struct instance *in, const char *sql, MYSQL_RES **ret, struct err *err); /* this server */
int maria_query_until(MYSQL **conn, const char *sql, int64_t end_ms, MYSQL_RES **ret, struct err *err);
/* Changes this server, and gives way to a lock after a second.  A server that does not answer at all is
 * killed, so that nothing takes effect later. */
int maria_change(struct instance *in, const char *sql, struct err *err);
/* The same, but it ends the sessions that are in its way. */
int maria_insist(struct instance *in, const char *sql, int64_t timeout_ms, struct err *err);
const char *maria_text(MYSQL_RES *rows, const char *column); /* of the first row; "": NULL, or no row */
uint64_t maria_number(MYSQL_RES *rows, const char *column);

extern const struct table_reader maria_tables; /* compare.c */

/* ---- sessions.c ---- */

/* If a lock holds up the applier or the keeper, ends the sessions that may have it. */
void maria_end_blockers(struct instance *in, int64_t waited_ms);
int maria_end_sessions(struct instance *in, bool replicas_too, struct err *err); /* before a promotion */
void maria_watch_sessions(struct instance *in, nodeset streaming);		 /* of a primary */
/* A sign is a user lock, by which a replica tells the primary something without a write. */
int maria_show_sign(struct instance *in, const char *sign, struct err *err);
int maria_find_signs(struct instance *in, const char *sign, uint64_t ret_sessions[NODE_ID_MAX + 1]);

/* ---- config.c ---- */

char *maria_program(const struct instance *in, const char *name); /* its path; caller frees */
char *maria_socket(const struct instance *in);			  /* caller frees */
int maria_settings(const struct instance *in, json_t **ret,
		   struct err *err); /* by plain names; caller decrefs */
/* As lines of an option file. */
int maria_add_settings(const struct instance *in, bool validates, struct buf *text, struct err *err);
void maria_setting_dirs(const struct instance *in, struct strlist *dirs); /* for data outside data_dir */
bool maria_runs_events(const struct instance *in);			  /* as the primary */
void maria_check_settings(const struct instance *in, struct findings *ret);
bool maria_is_reserved(const char *name);
int maria_write_settings(const struct instance *in, struct err *err);
bool maria_settings_differ(const struct instance *in); /* from those that were written */
void maria_add_fixed_settings(const struct instance *in, struct strlist *argv);

/* ---- tls.c ---- */

enum transport maria_transport_to(const struct instance *in, uint32_t node);
char *maria_host(const struct instance *in, uint32_t node, enum transport transport); /* caller frees */
int maria_set_transport(const struct instance *in, MYSQL *conn, enum transport transport, struct err *err);
/* As the end of CHANGE MASTER, and as lines of an option file; caller frees. */
char *maria_transport_sql(const struct instance *in, enum transport transport);
char *maria_transport_lines(const struct instance *in, enum transport transport);
const char *maria_required_issuer(const struct instance *in); /* of the certificate of a replica; "": none */
bool maria_can_offer_tls(const struct instance *in);
int maria_add_tls_settings(struct instance *in, struct strlist *argv, struct err *err); /* at the start */
void maria_watch_certificate(struct instance *in, struct findings *ret);
void maria_maintain_tls(struct instance *in, struct findings *ret);
int maria_validate_tls(const struct instance *in, struct err *err);

/* ---- server.c ---- */

int maria_inspect(struct instance *in, struct data_facts *ret, struct err *err);
pid_t maria_begin_job(struct instance *in, enum job job, uint32_t primary, const struct comparison *with,
		      struct err *err);
int maria_copied_percent(struct instance *in, uint32_t primary);
pid_t maria_start(struct instance *in, bool failed, struct err *err);
void maria_stop(struct instance *in, int64_t waited_ms);
void maria_ended(struct instance *in);
int maria_configure(struct instance *in, struct err *err);
int maria_note_receiving(struct instance *in, bool receives, struct err *err); /* beyond a reboot */

/* ---- copy.c ---- */

bool maria_has_backup(const struct instance *in);
/* Whether both nodes have what a copy needs.  -ENOTSUP: no. */
int maria_check_copy(struct instance *in, uint32_t primary, struct err *err);
pid_t maria_receive_copy(struct instance *in, uint32_t primary, const char *identity, struct err *err);
bool maria_other_is_copying(struct instance *in);
void maria_offer_copies(struct instance *in);
bool maria_send_copies(struct instance *in); /* begins those that were asked for; true: one is running */
void maria_end_copies(void);

/* ---- own_writes.c ---- */

/* Sets maria.own_writes, and removes writes that have changed no data from the log.  -EAGAIN: not yet. */
int maria_judge_own_writes(struct instance *in, struct err *err);
int maria_adopt_own_writes(struct instance *in, int64_t end_ms, struct err *err); /* before a promotion */

/* ---- position.c ---- */

/* The GTIDs that count as the position of a server that is not applying; caller frees. */
int maria_read_gtids(struct instance *in, char **ret, struct err *err);
int maria_read_applied(struct instance *in, struct log_position *ret, struct err *err);
/* Starts a stopped applier, once for each transaction.  False: that has not helped. */
bool maria_retry_applier(struct instance *in, MYSQL_RES *status, uint64_t applied);
/* Ends replication after it has applied all that it has received.  -EAGAIN: not yet; -ENODATA: never. */
int maria_settle(struct instance *in, int64_t timeout_ms, struct err *err);
int maria_position(struct instance *in, struct log_position *ret, struct err *err);
int maria_compare(struct instance *in, uint32_t primary, bool own, struct comparison *ret, struct err *err);

/* ---- replica.c ---- */

int maria_disconnect(struct instance *in, struct err *err);
int maria_follow(struct instance *in, uint32_t primary, struct err *err);
int maria_look_upstream(struct instance *in, struct upstream *ret, struct err *err);

/* ---- accounts.c ---- */

uint32_t maria_node_of_account(const char *user);	   /* 0: it is no account for acknowledgements */
char *maria_keeper_account_sql(const struct instance *in); /* makes it if it is missing; caller frees */
/* These add the statements that make something right, and nothing if it is. */
int maria_plan_keeper_account(struct instance *in, struct buf *sql, struct err *err);
int maria_plan_replication_account(struct instance *in, struct buf *sql, struct err *err);
int maria_plan_ack_accounts(struct instance *in, nodeset set, struct buf *sql, struct err *err);

/* ---- maintain.c ---- */

int maria_plan_tables(struct instance *in, struct buf *sql, struct err *err);
int maria_read_terms(struct instance *in, char **ret, struct err *err); /* caller frees */
int maria_maintain(struct instance *in, bool primary, struct findings *ret, struct err *err);

/* ---- damage.c ---- */

int maria_look_for_damage(struct instance *in, struct err *err); /* before a start */
/* status: of SHOW SLAVE STATUS.  -ENODATA: it skips transactions; the server is killed, and needs a copy. */
int maria_refuse_filters(struct instance *in, MYSQL_RES *status, struct err *err);
void maria_forget_damage(struct instance *in); /* before a new copy */
void maria_accept_damage(struct instance *in); /* in a promotion */

/* ---- events.c ---- */

void maria_mirror_events(struct instance *in);
int maria_check_events(struct instance *in, struct findings *ret, struct err *err);

/* ---- probe.c ---- */

int maria_probe(struct instance *in, bool primary, int64_t end_ms, struct findings *ret, struct err *err);
void maria_list_dirs(struct instance *in, struct strlist *dirs);

/* ---- primary.c ---- */

int maria_promote(struct instance *in, const struct log_position *from, uint64_t major, struct ack_set set,
		  int64_t end_ms, struct err *err);
int maria_wait_for(struct instance *in, struct ack_set set, struct err *err);
int maria_waits_for(struct instance *in, struct ack_set set, struct err *err);
int maria_look_at_replicas(struct instance *in, struct replicas *ret, struct err *err);
bool maria_prepare_stop(struct instance *in, int64_t end_ms);

/* ---- validate.c, adopt.c ---- */

int maria_check_adoption(const struct instance *in, struct err *err);
int maria_validate(struct instance *in, struct err *err);

/* drain.c */
extern const struct session_ender maria_sessions;
