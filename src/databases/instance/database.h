/* What the keeper needs from a database, and what it offers.  ../README.md has the design.
 * Functions that return int: 0 or more, or a negative errno with the reason in err. */
#pragma once
#include <sys/types.h>

#include "api/lib/method.h"
#include "base/buf.h"
#include "base/json.h"
#include "databases/core/facts.h"
#include "network/certificates/certificate.h"

#define REPLICATION_USER "parhelion"
#define PEER_USER	 "parhelion_peer" /* between two clusters */
#define LOG_DIR		 "/var/cluster/logs"
#define DERIVED_BYTES	 65 /* 64 hexadecimal digits */

struct peer {
	/* These two change only while the server is neither promoted nor follows anybody. */
	bool follows;
	struct anchor promotion;
	bool leads; /* this node is the standby leader */
	struct offer offer;
	char *password, *password_path; /* NULL: there is none, or `trouble` says why */
	struct err trouble;
};

/* A resource of the instances, on this node. */
struct instance {
	struct method *m;
	const struct database *db;
	char *run_dir, *data_dir, *user, *log_path;
	uid_t uid;
	gid_t gid;
	int port;
	uint32_t self;
	nodeset beside; /* the other nodes of its site */
	char *names[PEER + 1], *private_names[NODE_ID_MAX + 1];
	struct peer peer;
	char secret[DERIVED_BYTES]; /* password of REPLICATION_USER */
	struct memory memory;
	struct streams streams;
	struct certificate_watch certificate; /* of the user, in the present server */
	pid_t server;			      /* 0: none runs */
	int interrupt_fd; /* a wait for a database ends with -EINTR when this is readable; -1: it does not */
	struct instance_report
		report;	    /* what only the engine and the archiver know; the keeper adds the rest */
	uint32_t rest;	    /* while it is the same and not 0, the server has shown no sign of work */
	enum access access; /* only a start changes it to or from ACCESS_OWNER */
	bool always_waits;  /* as in struct stance */
	bool is_superseded; /* a primary that must not write */
	char copy_problem[FINDING_BYTES]; /* for the status, also while no server runs */
	bool needs_restart;
	bool offers_tls; /* with Replication_tls=AUTO; only the keeper finds that out */
	bool to_promote; /* the server is started only to be promoted */
};

/* Whatever changes the answers of an idle server to the keeper causes one of these. */
struct signs {
	struct strlist changed;	      /* a file in one of these directories changes */
	struct strlist opened;	      /* one of these files is opened */
	pid_t processes[NODE_ID_MAX]; /* one of these ends */
	size_t process_count;
};

/* The TCP connections of a server. */
struct sessions {
	size_t connections; /* all that it knows, also those of replicas */
	size_t young, busy; /* of clients, as struct session_ender counts them */
};

/* Runs in the drain tool, a process of its own.  `server` is set; the state of the keeper is not. */
struct session_ender {
	/* Does what takes time, while clients are still served. */
	int (*prepare)(struct instance *in, bool primary, int64_t young_ms, struct err *err);
	/* Ends the sessions of clients that are outside a transaction, and at least young_ms old.  Counts the
	 * younger ones, and the others that are left; it may leave out transactions younger than busy_ms. */
	int (*end_idle)(struct instance *in, int64_t young_ms, int64_t busy_ms, struct sessions *ret,
			struct err *err);
};

struct database {
	const char *error_marks[3]; /* a line of the log with one of these explains a failure */
	const char *noise_marks[2]; /* unless it has one of these */
	struct engine_traits traits;
	const struct table_reader *tables;   /* compare.h */
	const struct upgrader *upgrader;     /* upgrade.h; NULL if the type has no property Upgrade */
	const struct backup_engine *backups; /* backup/backup.h */
	const struct session_ender *sessions;
	int (*validate)(struct instance *in, struct err *err);
	/* False: the settings rule TLS out, or the server would not start with it. */
	bool (*can_offer_tls)(const struct instance *in);
	int (*peer_tool)(struct instance *in, struct err *err); /* NULL: it cannot have a peer */
	/* Returns the major position of a primary of the peer that has this database, and names it in
	 * names[PEER]; 0: none has answered until end_ms.  The next call goes on. */
	uint64_t (*sound_peer)(struct instance *in, int64_t end_ms);
	/* With is_superseded: ends the sessions of clients.  No commit ends from then on. */
	int (*refuse_writes)(struct instance *in, struct err *err);
	int (*inspect)(struct instance *in, struct data_facts *ret, struct err *err);
	/* JOB_CREATE also takes over data that exist, and finishes an interrupted run.  For the other jobs
	 * `with` is the last comparison. */
	pid_t (*begin_job)(struct instance *in, enum job job, uint32_t primary, const struct comparison *with,
			   struct err *err);
	int (*copied_percent)(struct instance *in, uint32_t primary); /* -1: unknown */

	/* True: a start would lose what only a start with to_promote keeps.  May be NULL. */
	bool (*start_loses)(struct instance *in);
	/* Always as a replica that follows nobody.  failed: the last start has. */
	pid_t (*start)(struct instance *in, bool failed, struct err *err);
	/* Called until the server has ended.  A primary first sends its log to the replicas. */
	void (*stop)(struct instance *in, int64_t waited_ms);
	void (*ended)(struct instance *in);
	/* The keeper ends, and no server runs.  May be NULL. */
	void (*leave)(struct instance *in);
	/* Makes changed properties and files known to the server, and sets needs_restart.  Called often. */
	int (*configure)(struct instance *in, struct err *err);
	/* Looks at what the cluster owns in the database, and repairs it.  Called as often.  After a failure
	 * the last findings stay for a few seconds. */
	int (*maintain)(struct instance *in, bool primary, struct findings *ret, struct err *err);
	/* After maintain(): lets replication slots follow the primary.  May be NULL. */
	int (*keep_slots)(struct instance *in, const struct slot_scene *scene, struct findings *ret,
			  struct err *err);
	/* False: it may change without a sign now.  NULL: it always may, so the keeper never rests. */
	bool (*list_signs)(struct instance *in, struct signs *ret);

	/* These two run in the probe, a process of its own that may hang.  `server` is set; the state of the
	 * keeper is not.  probe() logs in anew, as a client does, and changes nothing.  -EBUSY: the server is
	 * sound, but has no free connection, or a lock is in the way.  Other errors: it is sick. */
	int (*probe)(struct instance *in, bool primary, int64_t end_ms, struct findings *ret,
		     struct err *err);
	/* Adds the directories outside data_dir that the server writes. */
	void (*list_dirs)(struct instance *in, struct strlist *dirs);

	/* When it returns, the server gets and acknowledges nothing until the next follow(). */
	int (*disconnect)(struct instance *in, struct err *err);
	/* After disconnect(), or without a server.  All of that log is on the disk, and promote() keeps it.
	 */
	int (*position)(struct instance *in, struct log_position *ret, struct err *err);
	/* own false: the data are not compared.  Fails unless the other node is a primary.
	 * -EALREADY: the primary answers, but this server is still starting; that is no fault.
	 * -EINPROGRESS: the log has diverged, and the server must recover before it can be rewound. */
	int (*compare)(struct instance *in, uint32_t primary, bool own, struct comparison *ret,
		       struct err *err);
	/* Unless the data are complete, the primary must not count this replica. */
	int (*follow)(struct instance *in, uint32_t primary, struct err *err);
	int (*look_upstream)(struct instance *in, struct upstream *ret, struct err *err);

	/* From the first commit on it waits for `set`.  -ENODATA: a part of the log up to `from` is
	 * lost. */
	int (*promote)(struct instance *in, const struct log_position *from, uint64_t major,
		       struct ack_set set, int64_t end_ms, struct err *err);
	int (*wait_for)(struct instance *in, struct ack_set set, struct err *err);
	/* 1: no commit is acknowledged any more by an earlier setting; 0: not yet. */
	int (*waits_for)(struct instance *in, struct ack_set set, struct err *err);
	int (*look_at_replicas)(struct instance *in, struct replicas *ret, struct err *err);
	/* Makes the next stop short, while clients are still served.  True: each commit in the log is
	 * acknowledged, and no further one comes. */
	bool (*prepare_stop)(struct instance *in, int64_t end_ms);
	/* Begins the stop.  True: no client has a session or gets one.  May be NULL. */
	bool (*end_sessions)(struct instance *in, int64_t end_ms);
};

/* The main() of a database: its methods, and the keeper. */
int replica_main(const struct database *db, int argc, char **argv);

/* ---- instance.c ---- */

int instance_init(struct instance *in, struct method *m, const struct database *db, struct err *err);
void instance_done(struct instance *in);
/* Both from the present key of the cluster. */
int instance_derive(const struct instance *in, const char *what, char ret[static DERIVED_BYTES],
		    struct err *err);
int instance_derive_secret(struct instance *in, struct err *err);
bool instance_is_unset(const struct instance *in, const char *property); /* it has the default of the type */
int instance_load_nodes(struct instance *in, struct err *err);
uint32_t instance_node(const struct instance *in, const char *name);   /* 0: unknown */
char *instance_host(const struct instance *in, uint32_t node);	       /* for replication; caller frees */
char *instance_common_host(const struct instance *in, uint32_t node);  /* the same from all nodes */
char *instance_private_host(const struct instance *in, uint32_t node); /* its per-node address; NULL: none */
/* While no private link reaches a node, replication with TLS goes to its address on the public link.  This
 * node always has that address, if there is such a link.  NULL: none.  Caller frees. */
char *instance_detour(const struct instance *in, uint32_t node);
bool instance_takes_detour(const struct instance *in, uint32_t node);
/* Writes a file of run_dir that only the user of the database can read.  1: its text is new. */
int instance_write(const struct instance *in, const char *name, const char *text, struct err *err);

/* Makes a directory for the user of the database, unless it exists. */
int instance_make_dir(const struct instance *in, const char *path, mode_t mode, struct err *err);

/* Until the end of the block, this process has the rights of the user of the database, who can put links into
 * its directories. */
#define AS_USER(in) _cleanup_(instance_as_root) _unused_ bool was_root_ = instance_as_user(in)
bool instance_as_user(const struct instance *in);
void instance_as_root(const bool *was_root);

/* Starts a program as that user, with its output in the log.  It gets `death_signal` when the keeper ends.
 * env: more variables, or NULL. */
pid_t instance_spawn(const struct instance *in, const char *const argv[], const char *const env[],
		     int death_signal, struct err *err);
/* Runs a program as that user.  Returns its exit status; *ret_output has stdout and stderr; caller frees. */
int instance_run(const struct instance *in, const char *const argv[], char **ret_output, struct err *err);

/* ---- peer.c ---- */

void peer_load_password(struct instance *in); /* if it has changed, or is missing */
/* True: the data may have log whose major positions the elections of this cluster have not chosen. */
bool peer_may_have_written(const struct instance *in);
bool peer_is_cluster(const struct instance *in);

/* ---- secrets.c ---- */

/* The first line of the file that a property names; caller frees.  A missing file of the store for secrets is
 * fetched from the other nodes, which may take seconds. */
int instance_secret(const struct instance *in, const char *property, char **ret, struct err *err);
int instance_secret_at(const struct instance *in, const char *path, char **ret, struct err *err);

/* ---- settings.c ---- */

/* The properties Settings and Setting_files, as one object of names and values; caller decrefs.  It has
 * secrets, so it must not become a command line.  In Validate, it lacks those whose value is not known. */
int instance_settings(const struct instance *in, json_t **ret, struct err *err);
json_t *instance_setting_files(const struct instance *in); /* names and paths; caller decrefs */
int instance_validate_setting_files(const struct instance *in, struct err *err);
/* Replaces the values of secret settings in the output of a server. */
void instance_hide_secrets(const struct instance *in, char **text);

/* ---- tls.c ---- */

enum tls_state instance_tls(const struct instance *in); /* what the property asks for */
void instance_choose_tls(struct instance *in);		/* sets offers_tls */
struct instance_report instance_report_of(const struct instance *in, uint32_t node); /* as published */
/* obstacle: a setting with which the engine cannot have TLS, or NULL. */
int instance_validate_tls(const struct instance *in, const char *obstacle, struct err *err);

/* ---- certificate.c ---- */

char *instance_data_path(const struct instance *in, const char *name); /* "" for ""; caller frees */
/* files: as for certificate_watch_look(); none: the server has no certificate of the user.
 * True: the server must reload them. */
bool instance_watch_certificate(struct instance *in, const struct strlist *files, bool (*ask_for_tls)(int fd),
				struct findings *ret);

/* ---- log_tail.c ---- */

int log_tail_run(const struct instance *in, struct err *err);

/* ---- shared_data.c ---- */

int shared_data_check(const struct instance *in, struct err *err);

/* ---- server.c ---- */

int server_start(struct instance *in, bool failed, struct err *err);
/* Kills it at end_ms. */
void server_stop(struct instance *in, int64_t end_ms);
/* Waits at most so long for its end.  Then no process of it is left. */
bool server_has_ended(struct instance *in, int wait_ms);
/* The last line of the log that explains a failure; caller frees. */
char *server_last_error(const struct instance *in);
void server_limit_log(const struct instance *in);
