/* Checks this machine before it becomes a node.  Changes nothing. */
#pragma once
#include "cmd/install/join.h"

/* Negative errno: the machine cannot be this node; err says why.  Doubtful findings are added to notes, one sentence each. */
int  machine_check(const struct share *share, struct strlist *notes, struct err *err);
bool machine_has_systemd(void);
/* Runs a program without a shell and waits for its end.  Returns its exit status, or -errno.  ret_output: its standard output, or NULL. */
int  machine_run(const char *const argv[], char **ret_output);
/* Like machine_run(), but the program reads `input` from its standard input, and ret_output includes its standard error. */
int  machine_run_with(const char *const argv[], const char *input, char **ret_output);
/* The last line of such an output, for a message.  Cuts the newline and a period off the text. */
const char *machine_last_line(char *output);
