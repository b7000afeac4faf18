/* cluster database backup and restore --to.  The tool "backup" does their work on the nodes. */
#pragma once
#include "base/shapes/operations.h"
#include "cmd/databases/database.h"

#define OPT_BACKUP	      'B'
#define OPT_BACKUP_KEY	      'K'
#define OPT_BACKUP_PASSPHRASE 'E'
#define OPT_FROM_BACKUPS      'B'

/* ---- database_backup.c ---- */

/* Fails unless the database has a place for backups. */
int backup_need_place(const struct cmdline *line, const char *what, const struct database_view *db);
/* Runs a step of the tool, or fails with its message.
 * *ret (may be NULL): its answer; caller decrefs. */
int backup_run_step(const struct cmdline *line, const char *what, const char *node, const char *step,
		    json_t *request, json_t **ret);
int backup_need_writable(const struct cmdline *line, const char *what, const struct database_view *db);
char *backup_time_text(int64_t seconds); /* in the local time zone; caller frees */
/* For cluster database set.  *ret_key_file: the value of Backup_key_file, or NULL; caller frees. */
int backup_prepare_set(const struct cmdline *line, char **ret_key_file);
int backup_add_passphrase(const struct cmdline *line, struct strlist *words);
void backup_add_to_json(const struct database_view *db, json_t *database);
void backup_print_lack(const struct database_view *db); /* if it has no backups */
void backup_print_status(const struct database_view *db);
int cluster_database_backup(const struct cmdline *line);
int cluster_database_take_over(const struct cmdline *line);
int cluster_database_list_backups(const struct cmdline *line);

/* ---- database_from_backups.c ---- */

char *from_backups_place(const struct cmdline *line); /* caller frees */
/* Before anything is written; it can only look into a directory. */
int from_backups_check(const struct cmdline *line, const char *what, const char *name);
void from_backups_add_facts(const struct cmdline *line, struct create_facts *facts);
int from_backups_print_end(const struct cmdline *line, const struct database_view *db, const char *node);

/* ---- database_recover.c ---- */

int cluster_database_recover(const struct cmdline *line);

/* ---- database_verify.c ---- */

int cluster_database_verify(const struct cmdline *line);
void verify_add_to_json(const struct instance_report *primary, json_t *backup);
void verify_print_status(const struct database_view *db);
