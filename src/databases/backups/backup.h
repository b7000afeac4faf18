/* Backups and restores: what they need from a database, and what the parts in this folder share.
 * "Backups" in ../README.md has the design. */
#pragma once
#include "databases/backups/backlog.h"
#include "databases/backups/catalog.h"
#include "databases/backups/lineage.h"
#include "databases/instance/database.h"

#define RESTORE_TO_END INT64_MAX
#define NOT_OWNER      (-EREMCHG) /* this cluster may only read the repository */

/* The place that the property Backup names. */
struct repository {
	struct instance *in;
	char *place;
	char *bucket, *path;	   /* bucket NULL: the path is a directory */
	char *key_id, *key_secret; /* for S3 */
	char *passphrase;	   /* NULL: it is not encrypted */
	char *config;		   /* the file for the programs that use it */
	int config_fd;		   /* not 0: that file is only in memory */
	char identity[40];	   /* of this cluster; "": it has none */
	/* Called each second while such a program runs.  May be NULL. */
	void (*tick)(struct repository *repo);
	const void *tick_data;
};

/* The running database whose log is archived. */
struct source {
	char series[64];
	struct lineage lineage;
};

static inline bool source_has(const struct source *source, const struct backup *backup)
{
	return streq(backup->series, source->series) &&
	       lineage_has(&source->lineage, backup->major, backup->last);
}

struct recovery {
	struct backup backup;
	struct lineage lineage; /* of the log that is replayed */
	int64_t to_us;		/* or RESTORE_TO_END */
	uint64_t major;		/* of the result */
	const char *dir;	/* of the result */
	uint64_t reach; /* a backup from before to_us ends at this `minor`, so the log must not end earlier */
	int64_t resumes; /* the next backup has another history, as after a restore, and ends then; or 0 */
	struct backups spares; /* that give the same result, the best one first */
	bool is_trial;
};

/* Of an engine whose server keeps its log until it is archived.  None of these needs the server. */
struct log_keeper {
	const char *dir;					       /* in data_dir */
	void (*measure)(const struct instance *in, struct backlog *b); /* its files */
	void (*drop)(const struct instance *in); /* the files that wait count as archived */
	/* About so many bytes of the oldest files that neither a recovery nor a consumer needs. */
	void (*delete_archived)(const struct instance *in, uint64_t bytes);
	/* writer: the node of the last primary. */
	int (*archive)(struct repository *repo, uint32_t writer, struct err *err);
};

/* All of these may take any time, and never run in the keeper. */
struct backup_engine {
	bool has_differential;
	const struct log_keeper *log; /* NULL: the log expires anyway */
	/* Whether this node has the programs, and the settings fit. */
	int (*validate)(struct repository *repo, struct err *err);
	void (*add_config)(const struct repository *repo, struct buf *text);

	int (*list)(struct repository *repo, struct backups *ret, struct err *err);
	/* Appends the names in the directory of a series, among them MAJOR.history in hexadecimal. */
	int (*list_series)(struct repository *repo, const char *series, struct strlist *ret, struct err *err);
	uint64_t (*major_of_log)(const char *name); /* of one of these names; 0: it is no log */
	int (*read_history)(struct repository *repo, const char *series, uint64_t major, char **ret,
			    struct err *err);
	int (*write_history)(struct repository *repo, const struct source *source, struct err *err);

	/* Makes the repository take the log of this server, whose version or identity may be new.
	 * -EAGAIN: the server must restart first. */
	int (*open)(struct repository *repo, struct source *ret, struct err *err);
	/* Called each second.  1: the archive has all finished files of the log. */
	int (*archive)(struct repository *repo, const struct source *source, struct err *err);
	/* Called in its place without the ownership: the server must not keep its log.  May be NULL. */
	void (*drop_log)(const struct instance *in);
	/* Commits a transaction, and finishes the present file of the log. */
	int (*finish_file)(struct instance *in, struct err *err);
	/* On a replica, called each second.  May be NULL. */
	int (*stand_by)(struct repository *repo, uint32_t primary, struct err *err);
	/* 1: the archive has the log from that backup on, up to the files that wait to be archived. */
	int (*has_log_since)(struct repository *repo, const struct source *source,
			     const struct backup *backup, struct err *err);
	int (*take)(struct repository *repo, const struct source *source, bool full, struct err *err);
	/* Deletes the first `count` backups, and the log that only they need. */
	int (*expire)(struct repository *repo, const struct backups *backups, size_t count, struct err *err);

	/* Fails if a recovery on this node could not work, or could write into the present data.
	 * backup NULL: of any backup. */
	int (*check_recovery)(struct instance *in, const struct backup *backup, struct err *err);
	int (*unpack)(struct repository *repo, const struct recovery *recovery, struct err *err);
	/* Replays the log, and leaves a database that was shut down in order.  -ENODATA: the log is at fault.
	 */
	int (*replay)(struct repository *repo, const struct recovery *recovery, struct err *err);
	/* After replay(): logs in to each database, and runs the checks of the server.  -EUCLEAN: they find
	 * damage.  -ENOEXEC: they could not run. */
	int (*check_data)(struct repository *repo, const struct recovery *recovery, struct err *err);
	/* Other data have replaced those of the instance.  May be NULL. */
	int (*forget_data)(struct instance *in, struct err *err);
};

static inline bool backup_is_set(const struct instance *in)
{
	return *method_str(in->m, "Backup", "");
}

/* The log of a follower is its peer's to archive. */
static inline bool backup_is_active(const struct instance *in)
{
	return backup_is_set(in) && !method_bool(in->m, "Follows", false);
}

/* ---- repository.c ---- */

/* name: of the file of the configuration in run_dir; NULL: one that ends with this process. */
int repository_init(struct repository *repo, struct instance *in, const char *name, struct err *err);
void repository_done(struct repository *repo);
char *repository_work_dir(const struct instance *in); /* the user may write it; caller frees */
/* Runs a program as the user of the database.  *ret_output (may be NULL): all that it has printed. */
int repository_run(struct repository *repo, const char *const argv[], char **ret_output, struct err *err);
int repository_remove_dir(struct repository *repo, const char *dir, struct err *err); /* on this node */
int repository_list(struct repository *repo, struct backups *ret, struct err *err);   /* with the verdicts */

/* ---- plan.c ---- */

int repository_newest_major(struct repository *repo, const char *series, uint64_t *ret, struct err *err);
int repository_read_lineage(struct repository *repo, const char *series, uint64_t major, struct lineage *ret,
			    struct err *err);
#define NEWEST_BACKUP "" /* as a label: whatever its verdict */
/* The best backup that has ended before to_us, and the lineage that went on from it.  With a label there is
 * no choice, and there are no spares. */
int repository_plan(struct repository *repo, int64_t to_us, const char *label, struct recovery *ret,
		    struct err *err);
/* The log has ended before the target.  end: a clause that says where, or "". */
int recovery_refuse_late_time(const struct recovery *plan, const char *end, struct err *err);
void recovery_done(struct recovery *recovery);

/* ---- recover.c ---- */

struct room {
	uint64_t free, size; /* bytes */
};
struct room recovery_room(const struct instance *in); /* beside its data */
int recovery_check_room(const struct instance *in, uint64_t bytes, struct err *err);
int recovery_unpack(struct repository *repo, const struct recovery *plan, struct err *err); /* anew */
/* Unpacks and replays.  plan->backup may become one of the spares.  A failure leaves no directory. */
int recovery_run(struct repository *repo, struct recovery *plan, struct err *err);
/* As instance_spawn(), but in an empty network namespace.  -ENOTSUP: this node cannot make one. */
pid_t spawn_without_network(const struct instance *in, const char *const argv[], struct err *err);
int sync_dir(const char *dir, struct err *err);

/* ---- place.c ---- */

int place_parse(struct repository *repo, struct err *err);
int place_read_passphrase(struct repository *repo, struct err *err);
/* A text that is equal on the nodes that see the same directory; "" for S3.  Caller frees. */
int place_read_mark(const struct repository *repo, char **ret, struct err *err);
int place_make_mark(const struct repository *repo, struct err *err);
int place_refuse_strangers(struct instance *in, const struct backups *backups, struct err *err);
int backup_validate(struct instance *in, struct err *err);

/* ---- ledger.c ---- */

void ledger_add_config(const struct repository *repo, struct buf *text);
/* *ret NULL: there is no such file; caller decrefs. */
int ledger_read(struct repository *repo, const char *name, json_t **ret, struct err *err);
int ledger_write(struct repository *repo, const char *name, json_t *json /* taken */, struct err *err);
int ledger_read_trials(struct repository *repo, struct backups *backups, struct err *err);
int ledger_note_trial(struct repository *repo, const char *label, const struct trial_result *result,
		      struct err *err);

/* ---- owner.c ---- */

struct owner {
	bool is_us;
	bool is_offered; /* or it has no owner: a database that descends from its newest backup may have it */
	char cluster[48];
};
int owner_load_identity(struct repository *repo, bool creates, struct err *err);
int owner_read(struct repository *repo, struct owner *ret, struct err *err);
int owner_refuse(const struct repository *repo, const struct owner *owner, struct err *err);
int owner_check(struct repository *repo, struct err *err);
/* The engine's open(), if this cluster owns the repository or can inherit the ownership. */
int owner_open(struct repository *repo, struct source *ret, struct err *err);
int owner_take_over(struct repository *repo, struct err *err);
int owner_offer(struct instance *in, const json_t *request, json_t **ret, struct err *err);

/* ---- task.c: work in a child process, which a command asks for and watches through files in run_dir ---- */

typedef int task_fn(struct instance *in, const json_t *request, struct err *err);
/* name NULL: the task writes no reports.  No process of a task outlives it, or its parent. */
pid_t task_start(struct instance *in, const char *name, task_fn *work, const json_t *request);
bool task_has_ended(pid_t *pid);			 /* then *pid is 0 */
void task_progress(const char *fmt, ...) _printf_(1, 2); /* within a task */
void task_remark(const char *fmt, ...) _printf_(1, 2);	 /* for the user, if the task succeeds */
/* {id, state, text, pid}; the state is "running", "done" or "failed".  NULL: none.  Caller decrefs. */
json_t *task_report(const struct instance *in, const char *name);
bool task_is_running(const struct instance *in, const char *name);
json_t *task_take_request(const struct instance *in, const char *name); /* NULL: none; caller decrefs */
/* Without a code, the text of err is a remark for the user. */
void task_answer(const struct instance *in, const char *name, const json_t *request, const struct err *err);
/* Sends the request if it is new, and returns the report when its text differs from `seen`. */
int task_await(const struct instance *in, const char *name, const json_t *request, json_t **ret,
	       struct err *err);
/* A file of JSON in run_dir. */
json_t *run_file_read(const struct instance *in, const char *name, const char *suffix);
void run_file_write(const struct instance *in, const char *name, const char *suffix, const json_t *json);

/* ---- archiver.c, schedule.c ---- */

int archiver_start(const struct method *m, struct err *err);
int archiver_stop(const struct method *m, struct err *err);
int archiver_run(struct instance *in, struct err *err);
/* The request: {since_ms, archives, primary}; `primary` is the id of a node. */
task_fn schedule_run;

/* ---- reserve.c ---- */

task_fn reserve_run; /* the request: {archives, was_turned_off, limit_mib} */
/* In place of the schedule, while the backlog fills the disk.  The request: {writer}. */
task_fn rescue_run;

/* ---- properties.c ---- */

/* *stored: what the last call has stored; NULL at first. */
int properties_store(struct repository *repo, json_t **stored, struct err *err);
int properties_fetch(struct instance *in, const json_t *request, json_t **ret, struct err *err);

/* ---- trial.c, trial_schedule.c ---- */

task_fn trial_run;			    /* the request: {backup}, or {"do": "end-trial"} */
char *trial_dir(const struct instance *in); /* caller frees */
bool trial_fills_disk(const struct instance *in);

#define DAMAGED_TEXT                                                                                    \
	"the backup %s has damaged data; check the primary with cluster database compare, switch to a " \
	"sound copy, and take a new backup"

/* What the primary knows of the trials. */
struct trials {
	struct backup full;	     /* the newest full backup of its lineage; ended 0: none */
	struct backup judged;	     /* the newest backup from that one on that has a verdict */
	struct backup proved;	     /* the newest one of the lineage that has passed */
	int64_t good_at;	     /* the end of the newest one that is not bad */
	size_t held;		     /* outdated backups that must stay */
	char untried[FINDING_BYTES]; /* why `full` is */
	bool is_pending;
	int64_t look_ms;
};
void trials_survey(struct trials *t, const struct backups *backups, const struct source *source,
		   int64_t oldest);
void trials_begin_if_due(struct trials *t, const struct instance *in);
void trials_add_problems(const struct trials *t, const struct instance *in,
			 char problem[static FINDING_BYTES]);

/* ---- restore.c ---- */

int restore_plan(struct instance *in, const json_t *request, json_t **ret, struct err *err);
task_fn restore_prepare, restore_remove_remains;
int restore_state(struct instance *in, const json_t *request, json_t **ret, struct err *err);
int restore_commit(struct instance *in, const json_t *request, json_t **ret, struct err *err);
int restore_yield(struct instance *in, const json_t *request, json_t **ret, struct err *err);
int restore_install(struct instance *in, const json_t *request, json_t **ret, struct err *err);
int restore_finish(struct instance *in, const json_t *request, json_t **ret, struct err *err);
int restore_undo(struct instance *in, const json_t *request, json_t **ret, struct err *err);
void restore_find_remains(const struct instance *in, char problem[static FINDING_BYTES]);
char *time_text(int64_t seconds); /* in UTC; caller frees */

/* ---- tool.c ---- */

int backup_tool_run(struct instance *in, struct err *err);
