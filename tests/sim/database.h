/* A replicated database, in about one seed of eight.  The group "vi" has its instances, and "vr" its primary
 * role.  Each node runs the keeper of src/databases/core. */
#pragma once
#include "core/rgm/election.h"
#include "databases/core/keeper.h"
#include "sim.h"

#define INSTANCES "vi"
#define INSTANCE  "vi-db"
#define ROLES	  "vr"
#define ROLE	  "vr-primary"

enum {
	DB_LOG_MAX = 2048,
	DB_ENTRIES_MAX = 8192,
	DB_FIRST_VERSION = 15,
	DB_TICKET = 7,
	DB_UNSEEN_MAJORS = 100
};

/* The minor position is the length. */
struct db_log {
	size_t len;
	struct db_entry {
		uint32_t id;		      /* no two entries have the same */
		uint32_t major, term, writer; /* term and writer 0: the peer, or the creation */
	} entry[DB_LOG_MAX];
};

/* A data directory. */
struct db_copy {
	int64_t version;   /* 0: it is empty */
	uint32_t identity; /* 0: no server could start with it */
	uint64_t progress;
	bool is_backup, shut_down, disabled;
	bool is_torn; /* a job has changed it in part, and nothing shows that */
	struct db_log log;
};

struct db_server {
	pid_t pid; /* 0: none runs */
	uint64_t ready_at;
	enum access access;
	bool has_tls; /* since its start */
	/* A replica: */
	uint32_t upstream;
	bool is_counted, streams;
	pid_t receiver;
	/* A primary: */
	bool promoted, quiet; /* quiet: it writes nothing more */
	uint32_t term, major;
	struct ack_set waits, told; /* `told` comes into force a little later */
	uint64_t told_until;
	size_t known[NODES_MAX + 1]; /* the log length that each replica has reported */
};

struct db_node {
	struct db_copy data, spare;
	struct memory memory;
	bool loss_is_unseen; /* the keeper has not saved its memory since a fault has taken data */
	struct db_server server;
	struct db_job {
		enum job kind;
		enum upgrade_job upgrade;
		uint32_t source;
		uint64_t ends_at;
	} job;
	struct stance stance;
	uint64_t lags_until, unfit_until, copied_at;
	uint32_t seen_term;	 /* of the role, at the keeper's last look */
	enum tls_state seen_tls; /* the property, at that look */
	uint32_t answered_term;
	struct db_log answered; /* its log then */
	int64_t answered_version;
};

extern struct sim_database {
	struct db_node node[NODES_MAX + 1], peer;
	struct engine_traits traits;
	bool is_async, has_peer, peer_awaits_commands;
	struct db_log acked;
	bool was_chosen[DB_ENTRIES_MAX]; /* by id: it is acknowledged, or the winner of a later election has
					    had it */
	uint32_t entries, identities;
	pid_t pids;
	uint32_t last_term, last_major; /* of the promotion with the highest term */
	uint64_t loss_term;		/* earlier terms promise nothing any more */
	uint64_t newest_serial;		/* of the records that a keeper has seen */
	bool loss_asked;
	bool has_reverted; /* a primary has returned from a snapshot: only the floor is promised */
	uint32_t floor_entry[DB_LOG_MAX]; /* by position: the id of the last entry of such a floor */
	uint64_t next_repair;
	/* Of the operation: */
	struct db_copy backup;
	uint64_t restored_major;
	bool takes_back; /* so some nodes have older data on purpose */
	bool is_gone;	 /* the operation that was to make its data is undone */
	bool goes_back;	 /* until the old version has won an election */
} db;

/* database.c: the servers, their faults, and what must hold */
struct db_node *db_node(uint32_t id); /* also of PEER */
size_t db_common_length(const struct db_log *a, const struct db_log *b);
struct log_position db_position(const struct db_log *log);
void db_make_data(struct db_copy *copy, int64_t version);
void db_write(uint32_t id);
void db_acknowledge(uint32_t id);
void db_end_server(uint32_t id);
void db_note_record(const struct replica_record *record);
void db_promise_again(void); /* after a revert has been repaired */
void db_check_promotion(uint32_t id);
void db_check_access(uint32_t id);

/* database_engine.c, database_jobs.c: the actions of a keeper on its server and its data */
int db_act(uint32_t id, const struct keeper_effects *effects, struct keeper_event *ret);
enum tls_state db_tls(uint32_t id);
int db_act_on_data(uint32_t id, const struct keeper_action *action, struct keeper_event *ret);
void db_identity(const struct db_copy *copy, char ret[static IDENTITY_BYTES]);

/* database_keeper.c: the process of the keeper, and the methods */
extern char *const db_names[PEER + 1];
const struct rgm_rs *db_role(uint32_t id); /* as the node knows it; NULL: deleted, or no member */
bool db_keeper_runs(uint32_t id);
void db_wake_keeper(uint32_t id);
void db_kill_keeper(uint32_t id); /* it starts again */
void db_forget_keeper(uint32_t id);
bool db_can_ask_cluster(uint32_t id);
bool db_keeper_has_lock(uint32_t id);
bool db_ask_for_copy(uint32_t id); /* false: it is refused */
void db_order_copy(uint32_t id);   /* the same, without waiting */

/* database_peer.c */
void db_work_as_peer(void);
void db_make_peer_follow(void);
void db_promote_peer(uint32_t major);
json_t *db_report_on_peer(uint32_t id); /* the tool "peer" */

/* database_tools.c */
void db_tools_begin(void);
json_t *db_run_tool(uint32_t id, const char *tool, const char *input); /* its output; NULL: it fails */

/* database_admin.c */
json_t *db_add_role(void); /* the request */
bool db_removes_role(void);
bool db_begins_restored(void);
bool db_may_revert(void);
void db_write_wrongly(uint32_t id);
void db_repair(void);
