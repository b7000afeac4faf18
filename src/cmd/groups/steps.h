/* Commands that run other commands of this program, and print them: an administrator can learn from that, and repeat them. */
#pragma once
#include "base/buf.h"
#include "cmd/common/objects.h"
#include "cmd/config/submit.h"

/* The steps from here to steps_end() are one change, which is made as a whole or not at all.  They do not see what the earlier ones create. */
void steps_begin(const struct cmdline *line);
void step_online(const struct cmdline *line, const char *group);        /* such a step, for a new group */
void step_manage(const struct cmdline *line, const char *group);        /* the same, but the group stays offline */
void step_start_group(const struct cmdline *line, const char *group);   /* the same, but not printed */
/* code: of the last step; if it is 0, the change is made, or with --dry-run checked.  Returns the exit code. */
int  steps_end(const struct cmdline *line, int code);
/* A whole change that deletes these groups.  names: ends with NULL; "" is skipped.  Returns the exit code. */
int  steps_delete_groups(const struct cmdline *line, const struct objects *objects, const char *const *names);
/* The same, but the batch stays open. */
void steps_collect_deletion(const struct cmdline *line, const struct objects *objects, const char *const *names);
void step_print(const struct cmdline *line, const char *command, const char *names);
/* Prints the command, and runs it.  With --dry-run it runs only as a part of such a change.  Returns its exit code.  Empties words. */
int  step_run(const struct cmdline *line, struct strlist *words);
/* As step_run(), for a command that waits: it gets what is left of --deadline. */
int  step_in_time(const struct cmdline *line, struct strlist *words);
/* What a handler returns for the exit code of a step. */
static inline int step_exit(int code) { return code ? EXIT_NUMBER + code : EXIT_OK; }
/* Runs "command name". */
int  step_on(const struct cmdline *line, const char *command, const char *name);
int  step_register(const struct cmdline *line, const struct objects *objects, const char *type);     /* unless the type is registered */
/* True if the option -n names the node, or is not given. */
bool steps_use_node(const struct cmdline *line, const char *node);
void step_words(struct strlist *words, const char *text);       /* appends the words of a text without quotes */
void step_property(struct strlist *words, const char *name, const char *value);         /* -p NAME=VALUE */
/* Appends the Drain_timeout of a new service or database to the command that creates its group. */
void step_drain(struct strlist *words);
