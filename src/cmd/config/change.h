/* Changes of tables, for the commands on history and configuration as text: showing and sending them. */
#pragma once
#include "base/shapes/cluster.h"
#include "cmd/common/options.h"

/* Prints "table NAME" and a line for each key; nothing when set is empty. */
void change_print(const char *table, const json_t *set);
#define NOTHING_TO_CHANGE "Nothing to change: the cluster is as the file says."
/* The same for {TABLE: set, or null for a removal}.  then: a last line, or NULL. */
void changes_print(const json_t *changes, const char *then);
/* "root@node2 at 2026-11-21 12:00:01 with "scrgadm ..."" of a commit; caller frees. */
char *change_who(const struct history_entry *commit);
/* The command line of a commit, shortened for display; caller frees. */
char *change_command(const struct history_entry *commit);
/* Wall clock in ms -> "2026-11-21 12:00:01"; caller frees. */
char *change_time(int64_t wall_ms);

/* The known commits, newest first.  table NULL: all tables; limit 0: all commits.  Returns the exit code. */
int change_history(const struct cmdline *line, const char *table, int64_t after, int64_t limit, const struct history_reply **ret);
/* A table that does not exist has generation 0 and no data. */
int change_table(const struct cmdline *line, const char *table, const struct get_table_reply **ret);
/* The request table_change.  data NULL: remove the table.  check: only ask whether the change would be accepted. */
json_t *change_request(const char *table, int64_t base, const json_t *data, bool check);
