/* PostgreSQL for the keeper.  main.c has the table of these functions. */
#pragma once
#include <libpq-fe.h>
#include <limits.h>

#include "databases/engines/postgresql/programs.h"
#include "databases/engines/postgresql/wal.h"
#include "databases/instance/database.h"

#define PG_RECEIVER_PASSWORD "receiver.pgpass"
#define PG_JOB_PASSWORD	     "job.pgpass"
#define PG_ANSWER_MS	     2000
#define PG_SAFE_SENDERS	     32
#define PG_STATE_DIR	     "/var/cluster/replicas"
#define DEBIAN_CLUSTERS	     "/etc/postgresql"

/* What the keeper knows of the replication slots of its server (slots.h). */
struct pg_slots {
	bool exist;
	bool gated;	       /* it has slots for the other nodes, and as a primary makes consumers wait */
	nodeset gate, covered; /* they wait for these nodes; those have all log that a consumer has got */
	uint64_t mark;	       /* the end of the log after this gate came into force; 0: not read yet */
	unsigned differed;     /* looks in a row at which the server had another gate */
	int64_t unused_ms[NODE_ID_MAX + 1]; /* since when a node of the gate has not used its slot */
	bool copies;			    /* of a replica: its primary may have slots */
	bool attached, syncs; /* it receives through its slot; its server copies logical slots */
	bool unread;	      /* two looks at the primary have failed in a row */
	int64_t read_ms, retry_ms;
	pid_t safe_senders[PG_SAFE_SENDERS]; /* of the first logical slots that are safe; 0: none */
	int64_t stop_ms;		     /* during a stop: since when the control file has stop_state */
	int stop_state;
};

/* A process keeps one server. */
extern struct pg {
	PGconn *own;	    /* to this server */
	PGconn *background; /* the same, for checkpoints */
	PGconn *remote;	    /* to the primary */
	uint32_t remote_node;
	uint32_t upstream; /* 0: the server follows nobody */
	struct ack_set waited;
	struct pg_slots slots;
	/* After `acks` has risen: a sender that has sent beyond this position counts anew.  0: all do. */
	uint64_t recounted;
	uint64_t replayed;   /* the replay LSN that this server has last reported; 0: unknown */
	char raised[64];     /* NAME=VALUE of a limit that a replica needs above its setting; "": none */
	bool archives;	     /* it may have archive_mode from the property Backup */
	bool cold;	     /* it has started without hot_standby */
	bool empty_timeline; /* at the last position, the server had the history of a later timeline */
	bool set_up;	     /* the primary has its user for replication, and a checkpoint in its timeline */
	int64_t set_up_ms;   /* when that is due */
	int64_t eager_until_ms;	  /* so long it tries often to reach a primary that is being promoted */
	int64_t held_up_until_ms; /* the receiver counts as waiting for its disk */
	int64_t shut_down_ms;
	int64_t end_delays_ms; /* during a promotion: when it looks next for readers that are in the way */
	bool hurries;	   /* it must connect to its primary, and only does so when it has replayed its log */
	bool locked_out;   /* the last login waited for a lock */
	bool unauthorized; /* the last refusal of a login came from the access rules */
	bool tls_has_failed;	/* at the last try */
	char ca_file[PATH_MAX]; /* its ssl_ca_file at the last look; "": none */
	char verifier[256];	/* of the password that the user for replication was last given */
	unsigned checkpoints;	/* that must still end before the setting is in force */
} pg;

static inline void pg_clear(PGresult **result)
{
	PQclear(*result);
}
#define _cleanup_rows_ _cleanup_(pg_clear)

/* ---- sql.c: each call ends after timeout_ms, and closes a connection that has failed ---- */

/* A new connection to this server.  -EMFILE: all are taken.  -EBUSY: a lock or a rule is in the way. */
enum login { LOGIN_CLIENT, LOGIN_KEEPER, LOGIN_RESERVED /* as the keeper; clients cannot take these */ };
int pg_log_in(struct instance *in, const char *database, enum login as, int64_t end_ms, PGconn **conn,
	      struct err *err);
int pg_connect_own(struct instance *in, PGconn **conn, struct err *err);
int pg_connect_remote(struct instance *in, uint32_t node, struct err *err);
int pg_connect_sender(struct instance *in, uint32_t node,
		      struct err *err); /* it takes replication commands */
int pg_connect_peer(struct instance *in, const char *application, PGconn **conn, struct err *err);
int pg_try_tls(struct instance *in, struct err *err); /* logs in to this server as a replica would */
void pg_close(PGconn **conn);
/* These two leave the connection open. */
int pg_await_input(const struct instance *in, PGconn *conn, int64_t end_ms);
int pg_next_result(const struct instance *in, PGconn *conn, int64_t end_ms, PGresult **ret);
/* *ret (may be NULL): the result of the last statement. */
int pg_query(struct instance *in, PGconn **conn, const char *sql, int64_t timeout_ms, PGresult **ret,
	     struct err *err);
int pg_ask(struct instance *in, const char *sql, PGresult **ret, struct err *err); /* this server */
/* For a commit on this server.  It waits for a slow disk, because a second try would be late, too. */
int pg_change(struct instance *in, PGconn **conn, const char *sql, struct err *err);
/* 1: the statement that was sent on the connection has ended; 0: not yet. */
int pg_has_ended(PGconn **conn, struct err *err);
char *pg_pid_file_line(const struct instance *in, int number); /* "": none; caller frees */

extern const struct table_reader pg_tables; /* compare.c */
extern const struct upgrader pg_upgrader;   /* upgrade.c */

/* ---- session.c ---- */

/* The options of a superuser's session on this node; `more` win over them.  Caller frees. */
char *pg_session_options(const struct instance *in, const char *more);
void pg_add_session_environment(const struct instance *in, struct strlist *argv); /* before a program */
/* The same for a role that logs in from other nodes: statements to append to another one.  Caller frees. */
char *pg_role_settings(const struct instance *in, const char *role);

/* ---- rest.c ---- */

/* As pg_ask(), but only once in a rest.  sql is a constant, and its result changes only with a sign. */
int pg_recall(struct instance *in, const char *sql, PGresult **ret, struct err *err);
bool pg_list_signs(struct instance *in, struct signs *ret);

/* ---- config.c: the files in run_dir ---- */

long pg_data_version(const struct instance *in);	       /* 0: unknown */
char *pg_program(const struct instance *in, const char *name); /* its path; caller frees */
char *pg_program_of(const struct instance *in, long version, const char *name);
char *pg_conninfo(const struct instance *in, uint32_t node, const char *password_file,
		  const char *application);
char *pg_standby_names(const struct instance *in, struct ack_set set);
int pg_write_password(const struct instance *in, const char *file, uint32_t node, struct err *err);
void pg_add_line(struct buf *text, const char *name, const char *value);	   /* of postgresql.conf */
bool pg_is_own_setting(const char *name);					   /* the cluster sets it */
int pg_add_settings(const struct instance *in, struct buf *text, struct err *err); /* as lines of a file */
void pg_add_fixed_settings(const struct instance *in, struct strlist *argv);
/* 1: the file has changed.  A job must see which certificates the user has named. */
int pg_write_settings(struct instance *in, bool for_job, struct err *err);
int pg_write_files(struct instance *in, struct err *err); /* 1: one has changed */
int pg_reload(struct instance *in, struct err *err);	  /* pg_write_files(), then a reload */

/* ---- auto_conf.c ---- */

#define AUTO_CONF_LOCK "postgresql.auto.conf.tmp"

int auto_conf_clean(struct instance *in, struct err *err); /* 1: the file has changed */
int auto_conf_lock(const struct instance *in, struct strlist *argv, struct err *err); /* before a start */
void auto_conf_unlock(const struct instance *in);

/* ---- access.c ---- */

int pg_write_access(struct instance *in, struct err *err); /* 1: the file has changed */
/* Gives changed rules to a running server, if it accepts them.  Only this function does. */
void pg_check_access(struct instance *in, struct findings *ret);

/* ---- tls.c, certificate.c ---- */

const char *pg_tls_options(const struct instance *in, enum tls_state state); /* the end of a conninfo */
const char *pg_tls_rule_type(const struct instance *in);		     /* in pg_hba.conf */
bool pg_line_ends_tls(const struct instance *in, const char *line);	     /* of postgresql.auto.conf */
bool pg_can_offer_tls(const struct instance *in);
int pg_add_tls_settings(const struct instance *in, struct buf *text, struct err *err);
/* Makes a file with a certificate and its key, unless it exists.  *ret_path is always set; caller frees. */
int pg_own_certificate(const struct instance *in, char **ret_path, struct err *err);
int pg_add_own_certificate(const struct instance *in, struct buf *text, struct err *err);
int pg_validate_tls(const struct instance *in, struct err *err);
bool pg_ask_for_tls(int fd);
int pg_watch_certificate(struct instance *in, struct findings *ret, struct err *err);
int pg_maintain_tls(struct instance *in, struct findings *ret, struct err *err);

/* ---- adoption.c ---- */

bool pg_adopts_here(const struct instance *in);
int pg_install_adoption(const struct instance *in, struct err *err); /* before each start */
void pg_leave_adoption(struct instance *in); /* lets the old server start again, as a primary */
int pg_end_adoption(const struct instance *in, struct err *err); /* there is no way back from now on */

/* ---- jobs.c ---- */

pid_t pg_begin_job(struct instance *in, enum job job, uint32_t primary, const struct comparison *with,
		   struct err *err);
int pg_copied_percent(struct instance *in, uint32_t primary);
void pg_check_unused(const struct instance *in, struct findings *ret); /* names what a copy has put aside */

/* ---- wal_hold.c ---- */

void wal_hold_begin(struct instance *in, uint32_t primary); /* anew */
void wal_hold_end(struct instance *in);
bool wal_hold_is_on(uint32_t primary);
void wal_hold_note_loss(struct instance *in, uint32_t primary); /* it lacks WAL that this node needs */
void wal_hold_follow_copy(const char *application);		/* of pg_basebackup */
void wal_hold_follow_replica(struct instance *in, const struct upstream *look);

/* ---- limits.c ---- */

void pg_raise_limits(const struct instance *in, struct strlist *argv); /* of a server that is to start */
int pg_check_limits(struct instance *in, struct findings *ret, struct err *err); /* of a replica */

/* ---- server.c ---- */

int pg_inspect(struct instance *in, struct data_facts *ret, struct err *err);
pid_t pg_start(struct instance *in, bool failed, struct err *err);
void pg_stop(struct instance *in, int64_t waited_ms);
void pg_ended(struct instance *in);
int pg_configure(struct instance *in, struct err *err);
/* A child of the server; 0: none.  *rest (may be NULL): what follows in its title; caller frees. */
pid_t pg_find_process(const struct instance *in, const char *title, char **rest);
/* Does this child of the server wait for a disk now?  0: any child. */
bool pg_waits_for_disk(const struct instance *in, pid_t only);
int pg_put_file(const struct instance *in, const char *name, const char *text,
		struct err *err); /* in data_dir */

/* ---- replica.c ---- */

struct control pg_read_control(const struct instance *in); /* zeros: there is none */
char *pg_segment_of(const struct instance *in,
		    uint64_t lsn); /* its name without the timeline; caller frees */
void pg_set_position(struct log_position *position, uint64_t timeline, uint64_t lsn);
/* Fails while pg_rewind would do wrong.  checkpointed: the source has a checkpoint in its timeline. */
int pg_check_rewind(const struct instance *in, bool checkpointed, struct err *err);
int pg_disconnect(struct instance *in, struct err *err);
int pg_position(struct instance *in, struct log_position *ret, struct err *err);
int pg_compare(struct instance *in, uint32_t primary, bool own, struct comparison *ret, struct err *err);
int pg_follow(struct instance *in, uint32_t primary, struct err *err);
int pg_look_upstream(struct instance *in, struct upstream *ret, struct err *err);
void pg_end_delays(struct instance *in); /* ends the sessions and the pause that hold up the replay */

/* ---- primary.c ---- */

int pg_promote(struct instance *in, const struct log_position *from, uint64_t major, struct ack_set set,
	       int64_t end_ms, struct err *err);
int pg_wait_for(struct instance *in, struct ack_set set, struct err *err);
int pg_waits_for(struct instance *in, struct ack_set set, struct err *err);
int pg_look_at_replicas(struct instance *in, struct replicas *ret, struct err *err);
bool pg_end_sessions(struct instance *in, int64_t end_ms);

/* ---- slots.c, slots_gate.c ---- */

int pg_keep_slots(struct instance *in, const struct slot_scene *scene, struct findings *ret, struct err *err);
void pg_add_slot_settings(struct instance *in, struct buf *text);
void pg_end_slot_sync(struct instance *in);
void pg_forget_copies(struct instance *in); /* the replica does not know the primary's slots */
void pg_forget_slots(struct instance *in);  /* the server has ended */
void pg_end_consumers(struct instance *in); /* called often during a stop */

/* ---- maintain.c, subscriptions.c, probe.c ---- */

#define PG_NOT_DURABLE		"not in ('on', 'remote_apply', 'true', 'yes', '1')" /* of synchronous_commit */
#define PG_SUBSCRIPTION_AT_RISK "subenabled and lower(subsynccommit) " PG_NOT_DURABLE
#define PG_COMMITS_AT_RISK	"the last commits of %s, for which synchronous_commit is not on"

#define PG_CLIENT_CONNECTIONS                                                                              \
	"current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int" \
	" - coalesce(current_setting('reserved_connections', true)::int, 0)"

#define PG_COPY_FUNCTIONS                                                                            \
	"pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text)," \
	" pg_read_binary_file(text, bigint, bigint, boolean), pg_ls_waldir(), pg_control_system(),"  \
	" pg_control_checkpoint()"

int pg_set_up_user(struct instance *in, struct err *err);
int pg_maintain(struct instance *in, bool primary, struct findings *ret, struct err *err);
int pg_check_subscriptions(struct instance *in, struct findings *ret, struct err *err); /* of a primary */
int pg_probe(struct instance *in, bool primary, int64_t end_ms, struct findings *ret, struct err *err);
void pg_find_missing_libraries(struct instance *in, PGconn **conn, struct findings *ret); /* libraries.c */
void pg_list_dirs(struct instance *in, struct strlist *dirs);

/* ---- unlogged.c ---- */

struct unlogged {
	struct strlist init_forks, databases; /* paths; numbers */
	bool has_rows, has_gist;
};
void pg_list_databases(const struct instance *in, struct strlist *dirs); /* in all tablespaces */
void unlogged_find(const struct instance *in, struct unlogged *ret);
void unlogged_done(struct unlogged *unlogged);
bool unlogged_can_be_kept(struct instance *in);
int unlogged_hide(const struct instance *in, struct err *err); /* if they can be kept */
int unlogged_reveal(const struct instance *in, struct err *err);
int unlogged_check_adoption(const struct instance *in, struct err *err);

char *pg_scram_verifier(const char *secret);	   /* caller frees; NULL: no random numbers */
char *pg_scram_fixed_verifier(const char *secret); /* the same at each call; only for a derived secret */
int pg_validate(struct instance *in, struct err *err);

/* drain.c */
extern const struct session_ender pg_sessions;
bool pg_prepare_stop(struct instance *in, int64_t end_ms);
