/* Functions that the methods share: arguments, properties, messages, commands.  Most of them are in agent.c. */
#ifndef AGENT_H
#define AGENT_H

#include <scha.h>
#include <stdbool.h>
#include <stddef.h>

#define RUN_DIR "/run/SAMPLEpostgresql"         /* files that must not survive a reboot */
#define TEXT_MAX 1024                           /* maximum length of a property value, a path or a tag */
#define GIVEN_MAX 128                           /* maximum number of -r and -x options of Validate */

struct agent {
	const char *resource, *group, *type;    /* -R -G -T; they point into argv */
	const char *method;                     /* the name by which the program was called: postgresql_svc_start, ... */
	const char *given[GIVEN_MAX];           /* "NAME=VALUE" that Validate has to check; they point into argv */
	int         given_cnt;
	char        bin[TEXT_MAX];              /* directory of the methods */
	char        svc[TEXT_MAX], mon[TEXT_MAX];       /* tags of the server and the fault monitor */
	char        up[TEXT_MAX];               /* a file that exists from a successful start until the stop */
};

/* Writes an error to the log and to standard error, which the administrator sees.  Returns 1, the exit status of a failed method. */
int fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Writes to the log.  priority: see syslog(3). */
void note(int priority, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Sets the status of the resource, which the administrator sees. */
void set_status(const struct agent *a, scha_rsstatus_t status, const char *text);

/* Copies the value of a property as text; the elements of an array are separated by commas.  Uses the value that Validate was given, or
 * else the value in the cluster.  1: the property does not exist, or its value is too long; then value is "". */
int property(const struct agent *a, const char *name, char *value, size_t size);
/* The value of an integer property, or `otherwise` if the cluster does not answer. */
int number(const struct agent *a, const char *name, int otherwise);
/* The port of Port_list.  0 if there is not exactly one port, or if it is not a tcp port. */
int port(const struct agent *a);
/* Copies the host names of the address resources of the group, separated by commas.  1: there are none. */
int hosts(const struct agent *a, char *names, size_t size);

/* Runs a command and waits for its end.  argv[0] is the full path.  user: the user that runs it; NULL: root.  Discards its output, but not its
 * errors.  Returns the exit status; 128 + n if signal n ended it; -1 if it cannot be run; RUN_TIMEOUT if it was killed after limit_s. */
#define RUN_TIMEOUT (-2)
int run(const char *user, int limit_s, const char *const argv[]);
/* Runs pmfadm OPTION TAG [WORDS] and returns its exit status.  words ends with NULL; it may be NULL. */
int pmf(const char *option, const char *tag, const char *const words[]);
bool pmf_has(const char *tag);
/* Ends the processes of a tag: sends the signal, and KILL if they still run after limit_s.  0: no process is left. */
int pmf_end(const char *tag, const char *signal, int limit_s);

void pause_ms(int ms);

/* The methods.  Each returns its exit status. */
int validate(const struct agent *a);            /* validate.c: Validate and Monitor_check */
int svc_start(const struct agent *a);           /* server.c */
int svc_stop(const struct agent *a);
int action(const struct agent *a);
int monitor_start(const struct agent *a);       /* monitor.c */
int monitor_stop(const struct agent *a);
int update(const struct agent *a);
int monitor(const struct agent *a);

/* monitor.c; Start uses it, too.  Whether the server answers at each address, and to a query.  why: the reason if not; may be NULL. */
bool probe(const struct agent *a, char *why, size_t size);
/* Restarts a server that has died or hangs, on this node or on another.  tag: SCHA_RESOURCE_RESTART or SCHA_RESOURCE_IS_RESTARTED.
 * 0: it is restarted on this node. */
int recover(const struct agent *a, const char *tag);

#endif
