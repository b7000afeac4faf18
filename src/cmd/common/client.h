/* Calls of the administration commands to clusterd, within the deadline of the command line.  Errors go to stderr. */
#pragma once
#include "base/shapes/cluster.h"
#include "cmd/common/options.h"

/* Sends one call.  Returns EXIT_OK and *ret (caller decrefs), or prints "Failed to WHAT - ..." and returns the exit code. */
int client_call(const struct cmdline *line, const char *what, const char *method, json_t *params /* taken */, json_t **ret);
/* The same for a method of org.parhelion.Cluster, with a typed reply: CLIENT_READ(line, what, "Status", NULL, status_reply, &status). */
#define CLIENT_READ(line, what, method, params, type, ret) \
	({ _cleanup_json_ json_t *json_ = NULL; int r_ = client_call(line, what, "org.parhelion.Cluster." method, params, &json_); \
	   if (r_ == EXIT_OK) *(ret) = type##_read(json_); \
	   r_; })
/* The same without error messages and without the answer.  *ret_missing: the object does not exist. */
int client_probe(const struct cmdline *line, const char *method, json_t *params /* taken */, bool *ret_missing);

/* Each command ends with this, which returns its exit code.  One that has only read an old copy of the state does not succeed. */
int  client_end_stale(const struct cmdline *line, int code);
void client_accept_stale(void);         /* the command is about this node alone, so it may succeed with the copy that it has read */
void client_tell_stale(const struct cmdline *line);     /* says on stderr that the state is not current */
void client_forget_stale(void);         /* the command has said it in its own way */
/* EXIT_OK, or EXIT_NOT_MEMBER after a message: the status is not current. */
int  client_need_current(const struct cmdline *line, const char *what, const struct status_reply *status);

/* Requests that are sent at the same time, each on a connection of its own. */
struct request {
	char       *what;               /* "switch resource group web-rg to node2" */
	json_t     *body;
	json_t     *sequels;            /* of with_sequel(); may be NULL */
	struct vl_conn *conn;           /* while the answer is awaited */
	enum command_exit code;
	char       *reason;             /* of a failure */
	bool        undecided;          /* it was sent, and no answer came */
	json_t     *answer;             /* the parameters of the reply or error; may be NULL */
	int64_t     refusal;            /* the scha_err_t of the answer */
};
struct requests { struct request *v; size_t n; };

/* Adds "force" to a request group_switch if the line has OPT_UNFIT; returns the request. */
json_t *with_force(const struct cmdline *line, json_t *request);
/* Adds the requests that the command will send next, if this one succeeds.  clusterd sends them if the command is killed.  The next request with
 * this key must have a sequel, too; that of the last one is NULL.  rest: an array; taken.  Returns the request. */
json_t *with_sequel(json_t *request, const char *key, json_t *rest);
json_t *with_sequels(json_t *request, json_t *sequels);      /* the same for an array of SequelOrder; taken */
/* Runs the requests of an array one after the other until one fails, each with the rest as its sequel.  Takes the array. */
int  requests_in_turn(const struct cmdline *line, const char *key, json_t *bodies, const char *what);
/* The same for requests with descriptions of their own. */
int  requests_run_in_turn(const struct cmdline *line, const char *key, const struct requests *requests);
void requests_add(struct requests *requests, json_t *body /* taken */, const char *what_fmt, ...) _printf_(3, 4);
/* Sends all requests, waits for every answer, and reports each failure.  Returns the exit code of the first failure.  With --dry-run nothing is sent:
 * the requests are simulated, and the command prints their effects at its end (simulate.h). */
int  requests_run(const struct cmdline *line, struct requests *requests);
/* The two halves of that.  The first fails only if a simulation cannot begin. */
int  requests_send(const struct cmdline *line, struct requests *requests);
int  requests_report(const struct cmdline *line, const struct requests *requests);
enum command_exit refusal_code(int64_t scha);
void requests_done(struct requests *requests);
/* Sends {op, member: name} for each name, one after the other.  extra: further members of each request, borrowed, may be NULL.  Goes on after a
 * failure, unless the next request must fail for the same reason.  Returns the exit code of the first failure. */
int  requests_each(const struct cmdline *line, const struct strlist *names, const char *op, const char *member,
		   const json_t *extra, const char *what);
int client_time_left(const struct cmdline *line);       /* until the deadline, in ms; 0: it is over */
/* For a change of several steps: Ctrl-C and other polite signals wait until the command ends, so that nothing is left half done. */
void client_finish_steps(void);
/* True when the next request would fail for the same reason: no daemon, no permission, no member, no time left. */
bool exit_is_hopeless(int code);
/* A single request; body is taken. */
int  request_run(const struct cmdline *line, json_t *body, const char *what_fmt, ...) _printf_(3, 4);
/* The same, but EXIT_PERMISSION comes without a message. */
int  request_if_allowed(const struct cmdline *line, json_t *body, const char *what);

/* While the batch of a line is open, requests that can be steps of config_change are only collected, and succeed.  Queries do not see them. */
struct batch {
	bool is_open, is_printed;       /* the second: as commands, by steps.h */
	bool is_trial;                  /* its steps are not printed */
	bool may_stop, changed;         /* the argument "stop"; the change was made, even if a start has failed */
	struct requests steps;
	struct strlist start;           /* groups to bring online */
	struct strlist refused;         /* the tables that a change has failed for */
};
bool batch_set_open(const struct cmdline *line, bool is_open);  /* returns what it was */
/* Closes the batch, and runs its steps: with one commit, unless one of them fails.  Returns the exit code of the first failure. */
int  batch_run(const struct cmdline *line);
/* After its last step: the command will run these requests in turn, if the change succeeds. */
void batch_set_sequel(struct batch *batch, const char *key, const struct requests *rest);
json_t *batch_request(const struct requests *steps);            /* caller decrefs */
void batch_done(struct batch *batch);
