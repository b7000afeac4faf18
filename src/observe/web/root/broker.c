#include "observe/web/root/broker.h"

#include "base/log.h"
#include "base/secret.h"
#include "observe/web/logout_list.h"
#include "observe/web/rate.h"
#include "observe/web/root/jobs.h"
#include "observe/web/root/logouts.h"
#include "observe/web/root/sessions.h"
#include "observe/web/web.h"

#define JOBS_MAX       64       /* at the same time; above these two limits a request gets 429 */
#define JOBS_USER_MAX  16       /* of one user; all logins with a password count as one user */
#define LOGIN_LIMIT_S  30
#define JOB_LIMIT_S    (WEB_WAIT_S + 10)
#define EXPIRE_MS      10000    /* between two searches for expired sessions */
#define CHECK_MS       50000    /* between two checks of the account of a session */
#define CHECKS_MAX     8        /* such checks in EXPIRE_MS; the others come later */
#define SHARED_BYTES   (16u << 20)      /* of the kept answers; above that they are all forgotten */
#define DELIVERY_MS    500      /* for webd-http to send an answer */
#define TOKEN_MIN      16       /* bytes; a shorter token for metrics is never accepted */

/* Limits of wrong passwords.  The strict one is for a user at one address, so that a single attacker cannot lock the user out everywhere. */
enum { BY_BOTH, BY_ADDRESS, BY_USER, BY_COUNT };
static const struct rate login_limits[BY_COUNT] = { [BY_BOTH] = { 5, 30000 }, [BY_ADDRESS] = { 20, 3000 }, [BY_USER] = { 50, 3000 } };

struct broker {
	uv_loop_t *loop;
	uv_timer_t expiry;
	const struct site *site;
	struct channel *channel;
	unsigned generation;            /* counts the channels */
	struct sessions sessions;
	struct logouts *logouts;
	struct rate logins[BY_COUNT];
	struct task *tasks[JOBS_MAX];   /* those with a running job */
	json_t *shared;                 /* key -> {status, body}: answers for all users, kept for EXPIRE_MS at most */
	size_t  shared_bytes;
	uint64_t delivered_ms;          /* by then webd-http has sent the last answer of a job that may have changed something */
};

/* One request. */
struct task {
	struct broker *broker;
	unsigned generation;
	int64_t  id;
	char     user[USER_MAX + 1], address[INET6_ADDRSTRLEN];
	struct token cookie;
	struct token login;             /* of a login with a ticket: the id of its session */
	bool     by_password;           /* a login whose user is not proven yet */
	bool     is_check;              /* of an account; the user cannot prevent it by running many jobs */
	bool     changes;               /* it must not run twice */
	int64_t  ends;                  /* of the session that a login begins; 0: this is not a login */
	char    *key;                   /* of a shared answer; NULL: the answer is for this user only */
	json_t  *followers;             /* ids of later requests with the same key */
};

/* ---- answers ---- */

static void send_message(const struct task *task, json_t *message)
{
	ju_set_int(message, "id", task->id);
	channel_send(task->generation == task->broker->generation ? task->broker->channel : NULL, message);
}

/* extra (taken): further members of the message. */
static void reply_with(const struct task *task, struct answer answer, json_t *extra)
{
	_cleanup_free_ char *body = ju_dump(answer.body);

	json_decref(answer.body);
	ju_set_int(extra, "status", answer.status);
	ju_set_str(extra, "body", body);
	send_message(task, extra);
}

static void reply(const struct task *task, struct answer answer) { reply_with(task, answer, json_object()); }

/* webd-http makes the answer itself. */
static void allow(const struct task *task) { send_message(task, ju_pack("{sb,ss}", "allowed", true, "user", task->user)); }

static struct answer describe_session(const struct broker *broker, const struct session *session)
{
	json_t *body = ju_pack("{ss,ss,ss}", "user", session->user, "role", roles[session->role].name, "csrf", session->csrf.text);

	json_object_update(body, broker->site->names->json);
	return answer_ok(body);
}

/* ---- limits of logins ---- */

static char *login_key(const struct task *task, int by)
{
	return xasprintf("%s %s", by == BY_ADDRESS ? "" : task->user, by == BY_USER ? "" : task->address);
}

static int login_wait_s(const struct task *task)
{
	int64_t longest_ms = 0;

	for (int by = 0; by < BY_COUNT; by++) {
		_cleanup_free_ char *key = login_key(task, by);

		longest_ms = MAX(longest_ms, rate_wait_ms(&task->broker->logins[by], key, (int64_t)uv_now(task->broker->loop)));
	}
	return (int)((longest_ms + 999) / 1000);
}

/* An attempt counts when it begins, so parallel attempts gain nothing.  A successful one is taken back. */
static void count_login(const struct task *task, int uses)
{
	for (int by = 0; task->by_password && by < BY_COUNT; by++) {
		_cleanup_free_ char *key = login_key(task, by);

		rate_count(&task->broker->logins[by], key, uses, (int64_t)uv_now(task->broker->loop));
	}
}

/* ---- shared answers: after a change, all pages ask the same questions ---- */

static void forget_shared(struct broker *broker)
{
	json_object_clear(broker->shared);
	broker->shared_bytes = 0;
}

/* True: the request has got a kept answer, or will get that of a running job. */
static bool use_shared(const struct task *task)
{
	json_t *kept = ju_obj(task->broker->shared, task->key);

	if (kept) {
		send_message(task, json_copy(kept));
		return true;
	}
	for (size_t i = 0; i < JOBS_MAX; i++) {
		struct task *running = task->broker->tasks[i];

		if (running && running->key && streq(running->key, task->key)) {
			ju_push(running->followers, json_integer(task->id));
			return true;
		}
	}
	return false;
}

static void share_answer(const struct task *task, json_t *answer)
{
	_cleanup_shape_ const struct web_verdict *verdict = web_verdict_read(answer);
	struct broker *broker = task->broker;
	struct task follower = *task;

	for (size_t i = 0; i < json_array_size(task->followers); i++) {
		follower.id = json_integer_value(json_array_get(task->followers, i));
		send_message(&follower, json_copy(answer));
	}
	if (verdict->status != 200)
		return;
	if (broker->shared_bytes > SHARED_BYTES)
		forget_shared(broker);
	json_object_set(broker->shared, task->key, answer);
	broker->shared_bytes += strlen(task->key) + strlen(verdict->body);
}

/* ---- jobs ---- */

/* The job of a login stays root, so its answer can be trusted. */
static void finish_login(const struct task *task, const char *body)
{
	_cleanup_json_ json_t *json = json_loads(body, 0, NULL);
	_cleanup_shape_ const struct web_account *account = web_account_read(json);
	struct session *session = session_begin(&task->broker->sessions, account->user, account->has.role ? account->role : ROLE_READ, task->ends);

	memcpy(session->address, task->address, sizeof session->address);
	if (!task->by_password)
		session->id = task->login;
	session->has_tickets = !task->by_password;
	session->checked_ms = uv_now(task->broker->loop);
	count_login(task, -1);
	log_notice("%s has logged in from %s with a %s, role %s", session->user, task->address, task->by_password ? "password" : "ticket",
		   roles[session->role].name);
	reply_with(task, describe_session(task->broker, session), ju_pack("{ss}", "cookie", session->cookie.text));
}

static void on_job_done(void *ctx, unsigned status, const char *body)
{
	_cleanup_free_ struct task *task = TAKE_PTR(*(struct task **)ctx);
	struct session *session = session_find(&task->broker->sessions, task->cookie.text, time(NULL));
	_cleanup_json_ json_t *answer = NULL;

	if (task->ends && status == 200) {
		finish_login(task, body);
		return;
	}
	if (task->ends)         /* the name is not logged, because it may be a password in the wrong field */
		log_warn("a login from %s has failed", task->address);
	if (session && status == 401)
		session_end(&task->broker->sessions, session);
	if (!status)
		body = "{\"error\":\"The request took too long, its answer is too large, or it has crashed. See the log of the node.\"}";
	answer = ju_pack("{si,ss}", "status", (int)status ?: 502, "body", body);
	send_message(task, json_copy(answer));
	if (task->changes)
		task->broker->delivered_ms = uv_now(task->broker->loop) + DELIVERY_MS;
	if (task->key)
		share_answer(task, answer);
	free(task->key);
	json_decref(task->followers);
}

/* NULL: too many jobs run. */
static struct task **find_place(const struct task *task)
{
	struct task **tasks = task->broker->tasks, **place = NULL;
	unsigned own = 0;

	for (size_t i = 0; i < JOBS_MAX; i++)
		if (!tasks[i])
			place = &tasks[i];
		else if (tasks[i]->by_password == task->by_password && (task->by_password || streq(tasks[i]->user, task->user)))
			own++;
	return own < JOBS_USER_MAX || task->is_check ? place : NULL;
}

/* role: that of the session.  password NULL: the user is proven. */
static void start_job(const struct task *task, const struct web_request *request, enum role role, const char *password)
{
	_cleanup_json_ json_t *order = web_order_json(&(struct web_order) {
		.user = task->user, .role = role, .password = password, .address = task->address, .method = request->method, .path = request->path,
		.body = request->body, .shared = task->key != NULL });
	struct task **place = find_place(task);
	int r;

	if (!place) {
		reply(task, answer_error(429, "Too many requests are running. Try again in a moment."));
		return;
	}
	r = job_start(task->broker->loop, order, task->ends ? LOGIN_LIMIT_S : JOB_LIMIT_S, on_job_done, place);
	if (r < 0) {
		reply(task, answer_error(503, "The node cannot start webd-job: %s.", strerror(-r)));
		return;
	}
	*place = xcalloc(1, sizeof *task);
	**place = *task;
	if (task->key) {
		(*place)->key = xstrdup(task->key);
		(*place)->followers = json_array();
	}
	count_login(task, 1);
}

/* ---- requests ---- */

static void login_by_ticket(struct task *task, const struct web_request *request)
{
	struct broker *broker = task->broker;
	_cleanup_shape_ const struct web_ticket *ticket = ticket_redeem(&broker->sessions, &broker->site->key, request->ticket, time(NULL));

	if (!ticket || logout_list_has(ticket->session) || logout_list_has(ticket->nonce)) {
		reply(task, answer_error(401, "The ticket is not valid any more. Log in with your password."));
		return;
	}
	text_printf(task->user, sizeof task->user, "%s", ticket->user);
	text_printf(task->login.text, sizeof task->login.text, "%s", ticket->session);
	task->ends = ticket->ends;
	start_job(task, request, ROLE_NONE, NULL);
}

static void login_by_password(struct task *task, const struct web_request *request)
{
	const char *user = request->user, *password = request->password;
	int wait_s;

	if (!user_is_valid(user) || !*password) {
		reply(task, answer_error(400, "Give a user name without blanks, and a password."));
		return;
	}
	text_printf(task->user, sizeof task->user, "%s", user);
	task->by_password = true;
	task->ends = time(NULL) + SESSION_S;
	wait_s = login_wait_s(task);
	if (wait_s)
		reply_with(task, answer_error(429, "Too many logins have failed. Try again in %d s.", wait_s), ju_pack("{si}", "retry_s", wait_s));
	else
		start_job(task, request, ROLE_NONE, password);
}

/* The file is read each time, so a new token is in force at once. */
static void check_metrics_token(const struct task *task, const char *given)
{
	_cleanup_free_ char *token = NULL;

	if (secret_file_read(WEB_TOKEN, &token, NULL) == 0 && strlen(token) >= TOKEN_MIN && token_matches(token, given))
		allow(task);
	else
		reply(task, answer_error(401, "Send the content of " WEB_TOKEN " as a bearer token."));
}

static void serve_shared(struct task *task, const struct web_request *request)
{
	_cleanup_free_ char *key = xasprintf("%u %s %zu %s %s", task->generation, request->shared, strlen(request->path), request->path,
					     request->body);

	task->key = key;
	if (!use_shared(task))
		start_job(task, request, ROLE_READ, NULL);
	task->key = NULL;
}

static void finish_logout(void *ctx, const json_t *request)
{
	const struct task task = { .broker = ctx, .generation = (unsigned)ju_int(request, "generation", 0), .id = ju_int(request, "id", 0) };

	reply_with(&task, answer_ok(json_object()), ju_pack("{ss}", "cookie", ""));
}

/* Ends the sessions and tickets of this login on all nodes.  The answer waits until they know. */
static void log_out(const struct task *task, struct session *session)
{
	_cleanup_json_ json_t *request = ju_pack("{sI,sI}", "generation", (json_int_t)task->generation, "id", (json_int_t)task->id);
	_cleanup_(strlist_done) struct strlist ids = { 0 };

	if (session->has_tickets)
		strlist_add(&ids, session->id.text);
	session_end(&task->broker->sessions, session);
	if (ids.n)
		logouts_add(task->broker->logouts, &ids, json_incref(request));
	else
		finish_logout(task->broker, request);
}

static void serve_user(struct task *task, const struct route *route, struct session *session, const struct web_request *request)
{
	_cleanup_free_ char *ticket = NULL;

	text_printf(task->user, sizeof task->user, "%s", session->user);
	task->cookie = session->cookie;
	switch (route->action) {
	case DO_STATE:
	case DO_EVENTS:
	case DO_METRICS:
	case DO_OPENAPI:
		allow(task);
		break;
	case DO_SESSION:
		reply(task, describe_session(task->broker, session));
		break;
	case DO_LOGOUT:
		log_out(task, session);
		break;
	case DO_TICKET:
		session->has_tickets = true;
		ticket = ticket_make(&task->broker->site->key, session, time(NULL));
		reply(task, answer_ok(ju_pack("{ss,si}", "ticket", ticket, "seconds", TICKET_S)));
		break;
	default:
		if (request->has.shared && route->role == ROLE_READ) {
			serve_shared(task, request);
		} else {
			task->changes = route_changes(route);
			start_job(task, request, session->role, NULL);
		}
	}
}

/* NULL: the user has logged out on another node, so the session has ended now.  session may be NULL. */
static struct session *unless_logged_out(struct broker *broker, struct session *session)
{
	if (!session || !session->has_tickets || !logout_list_has(session->id.text))
		return session;
	session_end(&broker->sessions, session);
	return NULL;
}

void broker_handle(struct broker *broker, const struct web_request *request)
{
	const struct route *route = route_find(request->method, request->path, NULL);
	struct session *session = unless_logged_out(broker, session_find(&broker->sessions, request->cookie, time(NULL)));
	struct task task = { .broker = broker, .generation = broker->generation, .id = request->id };

	text_printf(task.address, sizeof task.address, "%s", request->address);
	if (!route)
		reply(&task, answer_error(404, "There is nothing at this address."));
	else if (route->action == DO_ALIVE)
		allow(&task);
	else if (route->action == DO_LOGIN && request->has.ticket)
		login_by_ticket(&task, request);
	else if (route->action == DO_LOGIN)
		login_by_password(&task, request);
	else if (route->action == DO_METRICS && !session)
		check_metrics_token(&task, request->bearer);
	else if (!session)
		reply(&task, answer_error(401, "Log in first."));
	else if (route_changes(route) && !token_matches(session->csrf.text, request->csrf))
		reply(&task, answer_error(403, "The header X-CSRF-Token is missing or wrong. GET " WEB_API "session returns the token."));
	else if (session->role < route->role)
		reply(&task, answer_needs_role(route->role));
	else
		serve_user(&task, route, session, request);
}

/* ---- the broker ---- */

static void on_session_end(void *ctx, const struct session *session)
{
	struct broker *broker = ctx;

	channel_send(broker->channel, ju_pack("{ss}", "ended", session->cookie.text));
}

/* A page that only watches runs no job as its user.  This job ends its session if the account was revoked.  No client waits for the answer. */
static void check_next_account(struct broker *broker)
{
	struct task task = { .broker = broker, .is_check = true };
	struct session *oldest = NULL;

	for (struct session *s = broker->sessions.all; s < broker->sessions.all + SESSIONS_MAX; s++)
		if (*s->user && (!oldest || s->checked_ms < oldest->checked_ms))
			oldest = s;
	if (!oldest || uv_now(broker->loop) < oldest->checked_ms + CHECK_MS)
		return;
	oldest->checked_ms = uv_now(broker->loop);
	task.cookie = oldest->cookie;
	memcpy(task.user, oldest->user, sizeof task.user);
	memcpy(task.address, oldest->address, sizeof task.address);
	start_job(&task, &(struct web_request) { .method = "GET", .path = WEB_API "session", .body = "" }, oldest->role, NULL);
}

static void on_expiry(uv_timer_t *timer)
{
	struct broker *broker = timer->data;

	sessions_expire(&broker->sessions, time(NULL));
	for (size_t i = 0; i < SESSIONS_MAX; i++)
		(void)unless_logged_out(broker, &broker->sessions.all[i]);
	logouts_expire();
	forget_shared(broker);
	for (int i = 0; i < CHECKS_MAX; i++)
		check_next_account(broker);
}

struct broker *broker_new(uv_loop_t *loop, const struct site *site)
{
	struct broker *broker = xcalloc(1, sizeof *broker);

	broker->loop = loop;
	broker->site = site;
	broker->shared = json_object();
	broker->logouts = logouts_new(loop, finish_logout, broker);
	broker->sessions.started = time(NULL);
	broker->sessions.on_end = on_session_end;
	broker->sessions.ctx = broker;
	memcpy(broker->logins, login_limits, sizeof login_limits);
	uv_timer_init(loop, &broker->expiry);
	broker->expiry.data = broker;
	uv_timer_start(&broker->expiry, on_expiry, EXPIRE_MS, EXPIRE_MS);
	return broker;
}

bool broker_owes_answer(const struct broker *broker)
{
	for (size_t i = 0; i < JOBS_MAX; i++)
		if (broker->tasks[i] && broker->tasks[i]->changes)
			return true;
	return uv_now(broker->loop) < broker->delivered_ms;
}

void broker_connect(struct broker *broker, struct channel *channel)
{
	broker->channel = channel;
	broker->generation++;
}
