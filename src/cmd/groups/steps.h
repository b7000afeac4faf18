/* Commands that run other commands of this program, and print them: an administrator can learn from that, and repeat them. */
#pragma once
#include "base/buf.h"
#include "cmd/common/options.h"

/* With --dry-run, the following steps run against one simulation of the cluster, so they are refused as in the real run.  Validate of a
 * resource really runs.  The steps must be subcommands that fit family_rehearse().  EXIT_OK, or the exit code after an error message. */
int  steps_rehearse(const struct cmdline *line);
/* Prints the command, and runs it unless --dry-run was given.  Returns its exit code.  Empties words. */
int  step_run(const struct cmdline *line, struct strlist *words);
/* Runs "command name". */
int  step_on(const struct cmdline *line, const char *command, const char *name);
/* True if the option -n names the node, or is not given. */
bool steps_use_node(const struct cmdline *line, const char *node);
void step_words(struct strlist *words, const char *text);       /* appends the words of a text without quotes */
void step_property(struct strlist *words, const char *name, const char *value);         /* -p NAME=VALUE */
