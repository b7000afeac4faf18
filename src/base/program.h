/* Runs a program and waits until it ends.  Not for daemons, which must not wait. */
#pragma once
#include <sys/types.h>

#include "base/err.h"

#define PROGRAM_OUTPUT_MAX 65536        /* bytes; further output is dropped */

/* argv[0] is searched in the PATH.  ret_output: its standard output, without newlines at the end; caller frees; NULL: it writes to ours.
 * *ret_status is that of wait(2).  Negative errno: it could not be run. */
int program_run(const char *const argv[], char **ret_output, int *ret_status, struct err *err);
/* As program_run(), but the program gets only these three descriptors, as standard input, output and error.  -1: /dev/null. */
int program_run_on(const char *const argv[], int in, int out, int errors, int *ret_status, struct err *err);
/* As program_run(), but another exit status than 0 is an error, too: -EIO.  err then quotes the standard error of the program;
 * what it does not quote in full goes to ours. */
int program_do(const char *const argv[], char **ret_output, struct err *err);
/* Only starts it, and returns its process id or a negative errno.  ret_output: a pipe with its standard output; caller closes; may be NULL. */
pid_t program_start(const char *const argv[], int *ret_output, struct err *err);
/* To compare the copies of a program on several nodes: "has 1234 bytes (checksum 89abcdef)"; caller frees.  NULL: it is no executable file. */
char *program_version(const char *path);
