#include "cmd/common/client.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/varlink.h"
#include "cmd/forecast/simulate.h"
#include "core/ops/ops.h"
#include "observe/events/status.h"
#include "scha_err.h"

#define PARALLEL_MAX 128        /* connections at a time; further requests wait for a free one (clusterd takes 512) */
#define SLOW_MS 4000            /* without an answer for so long, a command asks whether the cluster waits for a disk */

int client_time_left(const struct cmdline *line)
{
	uint64_t ms = clock_ms(CLOCK_MONOTONIC);

	return line->deadline_ms > ms ? (int)MIN(line->deadline_ms - ms, (uint64_t)INT32_MAX) : 0;
}

/* ---- what went wrong, for people ---- */

static char *not_running(const struct cmdline *line, const struct err *err)
{
	(void)line;
	(void)err;
	return xasprintf("clusterd is not running on this node (no process listens at %s): start the cluster here, or run the "
			 "command on a node where it runs", path_state(PATH_CLUSTERD_SOCK));
}

static char *no_permission(const struct cmdline *line, const struct err *err)
{
	(void)line;
	(void)err;
	return xstrdup("permission denied: root and members of the group cluster-admin may change the cluster, members of cluster-operate may "
		       "start, stop and move its services");
}

static char *too_late(const struct cmdline *line, const struct err *err)
{
	(void)err;
	return line->form->privilege == PRIVILEGE_CHANGE ?
		xasprintf("not finished within %d s (--deadline); the cluster continues with what it has begun; see scstat", line->deadline_s) :
		xasprintf("clusterd did not answer within %d s (--deadline)", line->deadline_s);
}

static char *hung_up(const struct cmdline *line, const struct err *err)
{
	(void)line;
	(void)err;
	return xstrdup("clusterd ended before it answered; scstat on another node shows whether the change was made");
}

static char *as_told(const struct cmdline *line, const struct err *err)
{
	(void)line;
	return xstrdup(err->text);
}

static char *other_version(const struct cmdline *line, const struct err *err)
{
	(void)line;
	return xasprintf("clusterd on this node does not know this request (%s): it has another version than this command", err->text);
}

/* Found by errno; if that is -EREMOTEIO, also by the name of the Varlink error. */
static const struct failure {
	int errnum;
	const char *error;
	enum command_exit code;
	char *(*reason)(const struct cmdline *line, const struct err *err);
} failures[] = {
	{ -ENOENT,       NULL,                                        EXIT_NO_DAEMON,  not_running },
	{ -ECONNREFUSED, NULL,                                        EXIT_NO_DAEMON,  not_running },
	{ -EACCES,       NULL,                                        EXIT_PERMISSION, no_permission },
	{ -EPERM,        NULL,                                        EXIT_PERMISSION, no_permission },
	{ -ETIMEDOUT,    NULL,                                        EXIT_DEADLINE,   too_late },
	{ -ECONNRESET,   NULL,                                        EXIT_NO_DAEMON,  hung_up },
	{ -EPIPE,        NULL,                                        EXIT_NO_DAEMON,  hung_up },
	{ -EREMOTEIO,    "org.varlink.service.PermissionDenied",      EXIT_PERMISSION, no_permission },
	{ -EREMOTEIO,    "org.parhelion.Cluster.Withdrawn",           EXIT_DEADLINE,   as_told },
	{ -EREMOTEIO,    "org.varlink.service.MethodNotFound",        EXIT_REFUSED,    other_version },
	{ -EREMOTEIO,    "org.varlink.service.MethodNotImplemented",  EXIT_REFUSED,    other_version },
	{ 0,             NULL,                                        EXIT_REFUSED,    as_told },
};

static const struct failure *failure_find(int r, const char *error)
{
	const struct failure *f = failures;

	while (f->errnum && (f->errnum != r || (f->error && (!error || !streq(f->error, error)))))
		f++;
	return f;
}

/* Exit codes for refusals of the cluster, by the scha_err_t of the answer. */
static const struct { int scha; enum command_exit code; } refusals[] = {
	{ SCHA_ERR_NOMEM,    EXIT_NO_MEMORY },  { SCHA_ERR_INVAL,    EXIT_INVALID },   { SCHA_ERR_RECONF,  EXIT_NOT_MEMBER },
	{ SCHA_ERR_ACCESS,   EXIT_ACCESS },     { SCHA_ERR_STATE,    EXIT_STATE },     { SCHA_ERR_METHOD,  EXIT_METHOD },
	{ SCHA_ERR_NODE,     EXIT_NO_OBJECT },  { SCHA_ERR_RG,       EXIT_NO_OBJECT }, { SCHA_ERR_RT,      EXIT_TYPE },
	{ SCHA_ERR_RSRC,     EXIT_NO_OBJECT },  { SCHA_ERR_PROP,     EXIT_PROPERTY },  { SCHA_ERR_RSTATUS, EXIT_INVALID },
	{ SCHA_ERR_INTERNAL, EXIT_INTERNAL },   { SCHA_ERR_TIMEOUT,  EXIT_TIMEOUT },
};

enum command_exit refusal_code(int64_t scha)
{
	for (size_t i = 0; i < ARRAY_SIZE(refusals); i++)
		if (refusals[i].scha == scha)
			return refusals[i].code;
	return EXIT_REFUSED;
}

static int64_t refusal_of(const json_t *params)
{
	_cleanup_shape_ const struct refused_error *refused = refused_error_read(params);

	return refused->code;
}

static enum command_exit failure_code(const struct failure *f, const json_t *params)
{
	return f->code == EXIT_REFUSED ? refusal_code(refusal_of(params)) : f->code;
}

/* ---- an old state ---- */

/* File scope: whichever part of the command has read the state, the hint comes once, after all output. */
static struct {
	char *hint;                     /* NULL: there is none, or it has been told */
	bool is_shown, is_relied_on;    /* any answer was old; one about the configuration was, and no request has succeeded since */
} old;

static void remember_stale(const char *method, json_t *reply)
{
	_cleanup_shape_ const struct stale *stale = stale_read(json_object_get(reply, "stale"));
	const char *self = ju_str(reply, "self", path_hostname());

	if (!stale->json && !text_ends_with(method, ".Status"))
		return;
	client_forget_stale();
	old.is_shown = stale->json;
	old.is_relied_on = stale->json && (old.is_relied_on || text_ends_with(method, ".Config") || text_ends_with(method, ".ListTables"));
	if (reason_kind(stale->code) == REASON_OUTSIDE)
		old.hint = xasprintf("This node (%s) is not a member of the cluster and may show old data - %s", self, stale->what);
	else if (stale->json)
		old.hint = xasprintf("This node (%s) shows old data - %s; %s", self, stale->what, stale->cure);
}

void client_forget_stale(void) { free(TAKE_PTR(old.hint)); }
void client_accept_stale(void) { old.is_shown = old.is_relied_on = false; }

void client_tell_stale(const struct cmdline *line)
{
	if (old.hint)
		command_note(line, "%s", old.hint);
	client_forget_stale();
}

int client_end_stale(const struct cmdline *line, int code)
{
	bool only_reads = line->form->privilege == PRIVILEGE_NONE;
	bool fails = code == EXIT_OK && (only_reads ? old.is_shown : old.is_relied_on);

	if (fails || (only_reads && code != EXIT_NOT_MEMBER))
		client_tell_stale(line);
	client_accept_stale();
	return fails ? EXIT_NOT_MEMBER : code;
}

int client_need_current(const struct cmdline *line, const char *what, const struct status_reply *status)
{
	const struct stale *stale = &status->stale;
	bool outside = reason_kind(stale->code) == REASON_OUTSIDE;
	_cleanup_free_ char *why = outside ? xasprintf("this node is not a member of the cluster: %s", stale->what)
					   : xasprintf("%s; %s", stale->what, stale->cure);

	return stale->json ? command_failed(line, EXIT_NOT_MEMBER, what, why) : EXIT_OK;
}

/* ---- one call ---- */

int client_call(const struct cmdline *line, const char *what, const char *method, json_t *params, json_t **ret)
{
	_cleanup_free_ char *error = NULL;
	struct err err = { 0 };
	const struct failure *f;
	json_t *reply = NULL;
	enum command_exit code;
	int r;

	r = vl_call_sync(path_state(PATH_CLUSTERD_SOCK), method, params, client_time_left(line), &reply, &error, &err);
	if (r == 0) {
		remember_stale(method, reply);
		*ret = reply;
		return EXIT_OK;
	}
	f = failure_find(r, error);
	code = failure_code(f, reply);
	json_decref(reply);
	_cleanup_free_ char *reason = f->reason(line, &err);

	return command_failed(line, code, what, reason);
}

int client_probe(const struct cmdline *line, const char *method, json_t *params, bool *ret_missing)
{
	_cleanup_free_ char *error = NULL;
	json_t *reply = NULL;
	int r;

	r = vl_call_sync(path_state(PATH_CLUSTERD_SOCK), method, params, client_time_left(line), &reply, &error, NULL);
	json_decref(reply);
	*ret_missing = r == -EREMOTEIO && error && streq(error, "org.parhelion.Cluster.NotFound");
	return r == 0 ? EXIT_OK : (int)failure_find(r, error)->code;
}

/* ---- several requests ---- */

#define SEQUELS "sequels"       /* a parameter of the call; a body has it only until it is added */

static void requests_take(struct requests *requests, json_t *body, char *what)
{
	requests->v = xrealloc(requests->v, (requests->n + 1) * sizeof *requests->v);
	requests->v[requests->n++] = (struct request) { .what = what, .body = body, .sequels = json_incref(json_object_get(body, SEQUELS)) };
	json_object_del(body, SEQUELS);
}

json_t *with_sequels(json_t *request, json_t *sequels)
{
	ju_set_new(request, SEQUELS, sequels);
	return request;
}

json_t *with_sequel(json_t *request, const char *key, json_t *rest)
{
	return with_sequels(request, ju_pack("[{ss,so}]", "key", key, "requests", rest ?: json_array()));
}

json_t *with_force(const struct cmdline *line, json_t *request)
{
	if (cmdline_has(line, OPT_UNFIT))
		ju_set_bool(request, "force", true);
	return request;
}

void requests_add(struct requests *requests, json_t *body, const char *what_fmt, ...)
{
	requests_take(requests, body, XFORMAT(what_fmt));
}

void requests_done(struct requests *requests)
{
	for (size_t i = 0; i < requests->n; i++) {
		free(requests->v[i].what);
		free(requests->v[i].reason);
		json_decref(requests->v[i].body);
		json_decref(requests->v[i].sequels);
		json_decref(requests->v[i].answer);
		vl_conn_close(requests->v[i].conn);
	}
	free(requests->v);
	*requests = (struct requests) { 0 };
}

/* params: details of the error, may be NULL. */
static void request_end(const struct cmdline *line, struct request *q, int r, const char *error, const json_t *params,
			const struct err *err)
{
	_cleanup_shape_ const struct request_reply *reply = request_reply_read(params);

	q->undecided = q->conn && (r == -ETIMEDOUT || r == -ECONNRESET);
	vl_conn_close(q->conn);
	q->conn = NULL;
	q->answer = json_incref((json_t *)params);
	old.is_relied_on &= r < 0;
	if (r < 0) {
		const struct failure *f = failure_find(r, error);

		q->code = failure_code(f, params);
		q->refusal = refusal_of(params);
		q->reason = f->reason(line, err);
	} else if (*reply->warning) {
		q->reason = xstrdup(reply->warning);
	}
}

/* The user who runs this as root (sudo), for the history.  Root could forge this, but root could change the history, too. */
static const char *person(void)
{
	const char *name = getenv("SUDO_USER");

	return name && geteuid() == 0 && !streq(name, "root") ? name : NULL;
}

static void request_send(const struct cmdline *line, struct request *q)
{
	struct err err = { 0 };

	if (cmdline_has(line, OPT_MESSAGE))
		ju_set_str(q->body, "message", cmdline_get(line, OPT_MESSAGE));
	int r = vl_conn_open(path_state(PATH_CLUSTERD_SOCK), client_time_left(line), &q->conn, &err);

	if (r == 0)
		r = vl_conn_send(q->conn, "org.parhelion.Cluster.Request",
				 ju_pack("{sO, ss, sI, ss*, si, ss*, sO*}", "request", q->body, "cmd", line->text, "run", (json_int_t)line->run,
					 "person", person(), "wait_ms", MAX(client_time_left(line), 1), "method", getenv(ENV_METHOD),
					 SEQUELS, q->sequels), false, &err);
	if (r < 0)
		request_end(line, q, r, NULL, NULL, &err);
}

static void request_receive(const struct cmdline *line, struct request *q)
{
	_cleanup_free_ char *error = NULL;
	struct err err = { 0 };
	json_t *reply = NULL;
	int r = vl_conn_recv(q->conn, 0, &reply, &error, NULL, &err);

	if (r != -ETIMEDOUT)            /* otherwise only a part of the answer has arrived */
		request_end(line, q, r, error, reply, &err);
	json_decref(reply);
}

/* Drops the requests that have ended from the `count` of `owner`.  Returns how many are left. */
static size_t collect(struct request **owner, size_t count, struct pollfd *fds)
{
	size_t n = 0;

	for (size_t i = 0; i < count; i++)
		if (owner[i]->conn) {
			fds[n] = (struct pollfd) { .fd = vl_conn_fd(owner[i]->conn), .events = POLLIN };
			owner[n++] = owner[i];
		}
	return n;
}

static void give_up(const struct cmdline *line, struct requests *requests, size_t first_unsent)
{
	struct err err = { .text = "the request was not sent before the deadline" };

	for (size_t i = 0; i < requests->n; i++)
		if (requests->v[i].conn)
			request_end(line, &requests->v[i], -ETIMEDOUT, NULL, NULL, &err);
		else if (i >= first_unsent)
			request_end(line, &requests->v[i], -EREMOTEIO, "org.parhelion.Cluster.Withdrawn", NULL, &err);
}

int requests_report(const struct cmdline *line, const struct requests *requests)
{
	int code = EXIT_OK;

	for (size_t i = 0; i < requests->n; i++) {
		const struct request *q = &requests->v[i];

		if (q->code == EXIT_OK) {
			if (q->reason && *q->reason)
				command_note(line, "%s", q->reason);
			if (cmdline_has(line, 'v') && !cmdline_has(line, OPT_DRY_RUN))
				(void)printf("%s:  Done - %s.\n", command_word(line), q->what);
			continue;
		}
		(void)(q->undecided ? command_undecided : command_failed)(line, q->code, q->what, q->reason);
		if (code == EXIT_OK)
			code = (int)q->code;
		if (q->code == EXIT_NO_DAEMON || q->code == EXIT_PERMISSION)
			break;          /* all requests fail for this reason; report it once */
	}
	return code;
}

/* Nothing is changed; simulated answers are reported like real ones. */
static int simulate_event(const struct cmdline *line, struct requests *requests)
{
	int r = *line->simulate ? EXIT_OK : simulate_new(line, line->simulate);

	if (r != EXIT_OK)
		return r;
	for (size_t i = 0; i < requests->n; i++)
		simulate_ask(*line->simulate, requests->v[i].body);
	simulate_await(*line->simulate);
	for (size_t i = 0; i < requests->n; i++) {
		struct request *q = &requests->v[i];

		q->refusal = simulate_answer(*line->simulate, i, &q->reason);
		q->code = q->refusal ? refusal_code(q->refusal) : EXIT_OK;
	}
	return EXIT_OK;
}

/* True: the requests wait for a disk, and the user knows it now. */
static bool tell_awaited_disks(const struct cmdline *line)
{
	_cleanup_json_ json_t *json = NULL;
	int r = vl_call_sync(path_state(PATH_CLUSTERD_SOCK), "org.parhelion.Cluster.Status", NULL, MIN(client_time_left(line), SLOW_MS), &json,
			     NULL, NULL);
	_cleanup_shape_ const struct status_reply *status = status_reply_read(r == 0 ? json : NULL);
	bool told = false;

	FOR_ALL(node, status->nodes)
		if (node->disk_awaited) {
			command_note(line, "The cluster waits for the system disk of %s", node->name);
			told = true;
		}
	return told;
}

static int run_together(const struct cmdline *line, struct requests *requests)
{
	_cleanup_free_ struct pollfd *fds = xcalloc(PARALLEL_MAX, sizeof *fds);
	_cleanup_free_ struct request **owner = xcalloc(PARALLEL_MAX, sizeof *owner);
	size_t next = 0, open = 0;
	bool told = false;

	if (cmdline_has(line, OPT_DRY_RUN))
		return simulate_event(line, requests);
	for (;;) {
		while ((open = collect(owner, open, fds)) < PARALLEL_MAX && next < requests->n) {
			struct request *q = &requests->v[next++];

			request_send(line, q);
			owner[open++] = q;
			if (q->code == EXIT_NO_DAEMON)
				next = requests->n;
		}
		if (!open)
			break;
		bool looks = !told && client_time_left(line) > SLOW_MS;
		int n = poll(fds, open, looks ? SLOW_MS : client_time_left(line));

		if (n == 0 && looks) {
			told = tell_awaited_disks(line);
			continue;
		}
		if (n == 0) {
			give_up(line, requests, next);
			break;
		}
		for (size_t i = 0; n > 0 && i < open; i++)
			if (fds[i].revents)
				request_receive(line, owner[i]);
	}
	return EXIT_OK;
}

/* Was a group refused because of the state of the cluster?  Other requests of the same command may have changed that state since. */
static bool came_too_early(const struct request *q)
{
	const char *op = ju_str(q->body, "op", "");

	if (q->refusal == SCHA_ERR_STATE)       /* affinities, load limits */
		return streq(op, "group_switch");
	return q->refusal == SCHA_ERR_DEPEND && (streq(op, "group_switch") || streq(op, "group_offline") || streq(op, "group_bring"));
}

/* A group may have to wait for another one that the same command starts or stops.  So its request is repeated when the others are done. */
int requests_send(const struct cmdline *line, struct requests *requests)
{
	_cleanup_(requests_done) struct requests later = { 0 };
	int r = run_together(line, requests);

	for (size_t i = 0; i < requests->n; i++)
		if (came_too_early(&requests->v[i]))
			requests_take(&later, json_incref(requests->v[i].body), xstrdup(requests->v[i].what));
	if (r != EXIT_OK || later.n == 0 || later.n == requests->n)
		return r;
	r = requests_send(line, &later);
	for (size_t i = 0, k = 0; i < requests->n; i++)
		if (came_too_early(&requests->v[i])) {
			struct request refused = requests->v[i];

			requests->v[i] = later.v[k];
			later.v[k++] = refused;
		}
	return r;
}

/* ---- several requests with one commit ---- */

json_t *batch_request(const struct requests *steps)
{
	_cleanup_json_ json_t *sequels = json_array();
	json_t *bodies = json_array();

	for (size_t i = 0; i < steps->n; i++) {
		json_array_append(bodies, steps->v[i].body);
		if (steps->v[i].sequels)
			json_array_extend(sequels, steps->v[i].sequels);
	}
	return ju_pack("{ss,so,sO*}", "op", "config_change", "steps", bodies, SEQUELS, json_array_size(sequels) ? sequels : NULL);
}

static bool are_steps(const struct requests *requests)
{
	for (size_t i = 0; i < requests->n; i++)
		if (!ops_is_step(ju_str(requests->v[i].body, "op", "")))
			return false;
	return true;
}

/* False: the cluster has refused them as a whole, and nothing has changed.  A command goes on after an operand that fails, so each is sent by
 * itself then. */
static bool run_as_one(const struct cmdline *line, struct requests *requests, int *ret_code)
{
	_cleanup_(requests_done) struct requests whole = { 0 };

	if (requests->n < 2 || cmdline_has(line, OPT_DRY_RUN) || !are_steps(requests))
		return false;
	requests_add(&whole, batch_request(requests), "%s, with %zu more changes", requests->v[0].what, requests->n - 1);
	(void)requests_send(line, &whole);      /* only a dry run can fail */
	if (whole.v->code != EXIT_OK && !whole.v->undecided && whole.v->code != EXIT_DEADLINE)
		return false;
	FOR_EACH_READ(part_result, part, ju_arr(whole.v->answer, "results"))
		if ((size_t)part->step < requests->n) {
			requests->v[part->step].code = part->code ? refusal_code(part->code) : EXIT_OK;
			requests->v[part->step].reason = xstrdup(part->message);
		}
	*ret_code = requests_report(line, whole.v->code ? &whole : requests);
	return true;
}

/* Two addresses may both ask for the registration of their type. */
static void batch_add(struct batch *batch, const struct request *q)
{
	bool is_type = streq(ju_str(q->body, "op", ""), "type_add");

	for (size_t i = 0; is_type && i < batch->steps.n; i++)
		if (streq(ju_str(batch->steps.v[i].body, "rtr", ""), ju_str(q->body, "rtr", "")))
			return;
	requests_take(&batch->steps, json_incref(q->body), xstrdup(q->what));
	batch->steps.v[batch->steps.n - 1].sequels = json_incref(q->sequels);
}

bool batch_set_open(const struct cmdline *line, bool is_open)
{
	bool was = line->batch->is_open;

	line->batch->is_open = is_open;
	return was;
}

void batch_done(struct batch *batch)
{
	requests_done(&batch->steps);
	strlist_done(&batch->start);
	strlist_done(&batch->refused);
	batch->is_open = batch->may_stop = false;
}

static const char *object_of(const json_t *step)
{
	return json_string_value(json_array_get(ju_arr(step, "names"), 0)) ?: ju_str(step, "rs", ju_str(step, "rg", ju_str(step, "type", "")));
}

int batch_run(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist failed = { 0 };
	struct requests *steps = &line->batch->steps;
	int first = EXIT_OK, r = EXIT_OK;

	line->batch->is_open = false;
	if (!run_as_one(line, steps, &first))
		for (size_t i = 0; i < steps->n && !exit_is_hopeless(r); i++) {
			if (strlist_has(&failed, object_of(steps->v[i].body)))
				continue;
			r = requests_run(line, &(struct requests) { &steps->v[i], 1 });
			if (r != EXIT_OK)
				strlist_add(&failed, object_of(steps->v[i].body));
			first = first ?: r;
		}
	batch_done(line->batch);
	return first;
}

int requests_run(const struct cmdline *line, struct requests *requests)
{
	int r;

	if (line->batch && line->batch->is_open && are_steps(requests)) {
		for (size_t i = 0; i < requests->n; i++)
			batch_add(line->batch, &requests->v[i]);
		return EXIT_OK;
	}
	return run_as_one(line, requests, &r) ? r : requests_send(line, requests) ?: requests_report(line, requests);
}

int request_run(const struct cmdline *line, json_t *body, const char *what_fmt, ...)
{
	_cleanup_(requests_done) struct requests one = { 0 };

	requests_take(&one, body, XFORMAT(what_fmt));
	return requests_run(line, &one);
}

static json_t *bodies_from(const struct requests *requests, size_t first)
{
	json_t *bodies = json_array();

	for (size_t i = first; i < requests->n; i++)
		ju_push(bodies, json_deep_copy(requests->v[i].body));
	return bodies;
}

void batch_set_sequel(struct batch *batch, const char *key, const struct requests *rest)
{
	if (batch->steps.n && rest->n)
		batch->steps.v[batch->steps.n - 1].sequels = ju_pack("[{ss,so}]", "key", key, "requests", bodies_from(rest, 0));
}

int requests_run_in_turn(const struct cmdline *line, const char *key, const struct requests *requests)
{
	int r = EXIT_OK;

	for (size_t i = 0; r == EXIT_OK && i < requests->n; i++)
		r = request_run(line, with_sequel(json_incref(requests->v[i].body), key, bodies_from(requests, i + 1)), "%s", requests->v[i].what);
	return r;
}

int requests_in_turn(const struct cmdline *line, const char *key, json_t *bodies, const char *what)
{
	_cleanup_(requests_done) struct requests requests = { 0 };

	for (size_t i = 0; i < json_array_size(bodies); i++)
		requests_add(&requests, json_incref(json_array_get(bodies, i)), "%s", what);
	json_decref(bodies);
	return requests_run_in_turn(line, key, &requests);
}

int request_if_allowed(const struct cmdline *line, json_t *body, const char *what)
{
	_cleanup_(requests_done) struct requests one = { 0 };

	requests_take(&one, body, xstrdup(what));
	return requests_send(line, &one) ?: one.v[0].code == EXIT_PERMISSION ? EXIT_PERMISSION : requests_report(line, &one);
}

void client_finish_steps(void)
{
	sigset_t polite;

	(void)sigemptyset(&polite);
	(void)sigaddset(&polite, SIGINT);
	(void)sigaddset(&polite, SIGTERM);
	(void)sigaddset(&polite, SIGHUP);
	(void)sigprocmask(SIG_BLOCK, &polite, NULL);    /* child processes inherit it */
}

bool exit_is_hopeless(int code)
{
	return code == EXIT_NO_DAEMON || code == EXIT_PERMISSION || code == EXIT_NOT_MEMBER || code == EXIT_DEADLINE;
}

int requests_each(const struct cmdline *line, const struct strlist *names, const char *op, const char *member,
		  const json_t *extra, const char *what)
{
	int first = EXIT_OK, r = EXIT_OK;

	for (size_t i = 0; i < names->n && !exit_is_hopeless(r); i++) {
		json_t *body = ju_pack("{ss, ss}", "op", op, member, names->v[i]);

		json_object_update(body, (json_t *)extra);
		r = request_run(line, body, "%s %s", what, names->v[i]);
		first = first == EXIT_OK ? r : first;
	}
	return first;
}
