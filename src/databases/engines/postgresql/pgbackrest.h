/* Backups of PostgreSQL, by pgBackRest.  pgbackrest.c has the table of these functions. */
#pragma once
#include "databases/backups/backup.h"
#include "databases/engines/postgresql/pg.h"

/* Runs pgbackrest with these arguments. */
#define PGBACKREST(repo, ret_output, err, ...) \
	pgbackrest_run(repo, (const char *const[]){ __VA_ARGS__, NULL }, ret_output, err)

extern const struct backup_engine pg_backups;

/* ---- pgbackrest.c: the repository ---- */

int pgbackrest_run(struct repository *repo, const char *const arguments[], char **ret_output,
		   struct err *err);
/* Creates or upgrades the stanza, if this node's data need that. */
int pgbackrest_check_version(const struct instance *in, long server_version, struct err *err);
int pgbackrest_open_stanza(struct repository *repo, char series[static 64], struct err *err);
/* Unpacks a backup into an empty directory.  Fails if it has tablespaces. */
int pgbackrest_unpack(struct repository *repo, const struct backup *backup, const char *dir, struct err *err);

/* ---- segments.c ---- */

#define SEGMENT_NAME_BYTES 25
/* Segments count from the beginning of the log. */
struct segments {
	const struct lineage *lineage;
	uint64_t size;
	uint64_t first, missing;		 /* the archive has those from `first` up to `missing` */
	bool has_later;				 /* and some after that one */
	char last_file[SEGMENT_NAME_BYTES + 41]; /* SEGMENT-SHA1 of the one before `missing` */
};
void segment_name(const struct segments *segments, uint64_t number, char ret[static SEGMENT_NAME_BYTES]);
/* Sets `missing` and what follows it. */
int segments_find(struct repository *repo, const char *series, struct segments *segments, struct err *err);
/* For postgresql_pgbackrest: a line for each timeline, with its first segment that a later one replaces. */
void segments_add_limits(const struct lineage *lineage, uint64_t size, struct buf *text);
uint64_t pg_segment_size(const struct instance *in); /* of its data; 0: unknown */
/* The same for a directory that has no log yet. */
int pg_read_segment_size(struct repository *repo, const char *bin_dir, const char *dir, uint64_t *ret,
			 struct err *err);

/* ---- archive.c: the running server ---- */

void pg_add_archive_settings(const struct instance *in, struct buf *text);
void pg_stop_archiving(const struct instance *in);
int pg_keep_last_segment(const struct instance *in, const struct log_position *end, struct err *err);
int pg_open_archive(struct repository *repo, struct source *ret, struct err *err);
int pg_archive(struct repository *repo, const struct source *source, struct err *err);
void pg_drop_log(const struct instance *in);
int pg_finish_segment(struct instance *in, struct err *err);
int pg_stand_by(struct repository *repo, uint32_t primary, struct err *err);
int pg_archive_without_server(struct repository *repo, uint32_t writer, struct err *err);
int pg_has_log_since(struct repository *repo, const struct source *source, const struct backup *backup,
		     struct err *err);
int pg_read_primary_lineage(struct instance *in, uint64_t timeline, struct lineage *ret, struct err *err);

/* ---- backlog.c ---- */

extern const struct log_keeper pg_log_keeper;
/* state: ".ready" or ".done".  The oldest comes first. */
void pg_list_segments(const struct instance *in, const char *state, struct strlist *ret);
int64_t pg_segment_waited_s(const struct instance *in, const char *segment);

/* ---- recovery.c ---- */

int pg_check_recovery(struct instance *in, const struct backup *backup, struct err *err);
int pg_unpack(struct repository *repo, const struct recovery *recovery, struct err *err);
int pg_replay(struct repository *repo, const struct recovery *recovery, struct err *err);
int pg_check_data(struct repository *repo, const struct recovery *recovery, struct err *err);
/* Writes an empty history for each timeline below `end` that has none. */
int pg_fill_histories(const struct instance *in, uint64_t end, struct err *err);

/* ---- recovery_tail.c ---- */

bool pg_may_have_half_dropped(struct instance *stage); /* a database; asks the server of the recovery */
/* The LSN of the last commit before `end`; 0: none since the backup.  Overwrites WAL in plan->dir. */
int pg_find_last_commit(struct repository *repo, const struct recovery *plan, const struct segments *segments,
			uint64_t end, uint64_t *ret, struct err *err);

/* ---- catch_up.c ---- */

/* Starts the job of a copy.  It takes the data or the missing log from the archive if it can, and otherwise
 * runs `copy`. */
pid_t pg_begin_copy(struct instance *in, uint32_t primary, const struct comparison *with,
		    const char *const copy[], struct err *err);
