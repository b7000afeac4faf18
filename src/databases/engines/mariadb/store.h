/* Backups of MariaDB: archives of mariadb-backup, and binary logs.  All files are compressed by gzip.
 *
 *     PLACE/mariadb/DATABASE/backup/LABEL.xb.gz       the backup
 *                            backup/LABEL.json.gz     its description, which is written last
 *                            log/IDENTITY/MAJOR.history
 *                            log/IDENTITY/MAJOR-FROM-TO-UNTIL.gz    see struct log_file
 *
 * A series is an identity.  store.c has the table of these functions. */
#pragma once
#include "databases/backups/backup.h"
#include "databases/engines/mariadb/maria.h"

/* Runs mariadb_store with an action and its arguments. */
#define STORE(repo, ret_output, err, ...) \
	store_run(repo, (const char *const[]){ __VA_ARGS__, NULL }, ret_output, err)

extern const struct backup_engine maria_backups;

/* A binary log of any node, so files may overlap.  `from` and `to` are the `minor` before and after it. */
struct log_file {
	uint64_t major; /* of the last transaction in the file */
	uint64_t from, to;
	int64_t until; /* not 0: the file is empty, and says that no commit before this time lies beyond `to`
			*/
};
struct log_files {
	struct log_file *v;
	size_t n;
};

/* ---- store.c ---- */

int store_run(struct repository *repo, const char *const arguments[], char **ret_output, struct err *err);
int store_read_gtids(struct repository *repo, const struct backup *backup, char **ret, struct err *err);
int store_list_log(struct repository *repo, const char *series, struct log_files *ret, struct err *err);
char *log_file_path(const char *series, const struct log_file *file); /* caller frees */
void log_files_done(struct log_files *files);
/* How far the file belongs to the lineage; its rest was never acknowledged.  0: not at all. */
uint64_t log_file_end(const struct log_file *file, const struct lineage *lineage);
/* The file that goes on farthest from this position; NULL: none does. */
const struct log_file *log_files_next(const struct log_files *files, const struct lineage *lineage,
				      uint64_t minor);
/* How far the files reach from there without a gap. */
uint64_t log_files_reach(const struct log_files *files, const struct lineage *lineage, uint64_t minor);

/* ---- archive.c ---- */

int maria_open_archive(struct repository *repo, struct source *ret, struct err *err);
int maria_archive(struct repository *repo, const struct source *source, struct err *err);
/* For the keeper.  A new copy has no binary log of the time before, so the archive must have that. */
void maria_archive_soon(const struct instance *in);
int maria_finish_file(struct instance *in, struct err *err);
int maria_has_log_since(struct repository *repo, const struct source *source, const struct backup *backup,
			struct err *err);

/* ---- recovery.c, recovery_server.c ---- */

int maria_check_recovery(struct instance *in, const struct backup *backup, struct err *err);
int maria_unpack(struct repository *repo, const struct recovery *recovery, struct err *err);
int maria_replay(struct repository *repo, const struct recovery *recovery, struct err *err);
int maria_check_data(struct repository *repo, const struct recovery *recovery, struct err *err);
int maria_forget_data(struct instance *in, struct err *err);
