/* The parent of PgBouncer.  It has one rule:
 *
 *	PgBouncer runs transactions exactly while its supervisor has a session on the primary.
 *
 * Through that session it learns who may log in.  It opens one whenever the role is online, and closes it
 * when the keeper announces a stop, or when the node has lost the role.  So nobody has to send a "resume",
 * and nothing that dies or is cancelled can leave the pooler paused. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include "api/lib/ask.h"
#include "api/lib/group_watch.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/shapes/pooler.h"
#include "databases/engines/postgresql/pooler.h"
#include "databases/shell/role.h"

#define ASK_EVERY_MS   1000  /* so long the pooler may go by old passwords and rules */
#define ANSWER_MS      30000 /* a busy primary must not lose its clients */
#define RETRY_MS       50    /* doubles up to ASK_EVERY_MS */
#define TROUBLE_MS     5000  /* without a session, before that is a fault */
#define CROWDED_MS     60000 /* that the status remembers a lack of server connections */
#define PROBE_FAILURES 2     /* in a row, before the status tells */

#define SESSION_OPTIONS                                    \
	"-c statement_timeout=0 -c search_path=pg_catalog" \
	" -c tcp_keepalives_idle=10 -c tcp_keepalives_interval=2 -c tcp_keepalives_count=5"

struct session {
	enum { SESSION_NONE, SESSION_CONNECTS, SESSION_ASKS, SESSION_RESTS } state;
	PGconn *conn;
	short events;	/* that it waits for */
	int64_t due_ms; /* of the next attempt or question, or of the answer */
	int64_t retry_ms;
	const struct pooler_access *access; /* the last answer; NULL: none yet */
};

struct supervisor {
	struct pgbouncer *b;
	struct group_watch watch;
	const struct get_resource_reply *role;
	uint32_t primary; /* the node on which the role is online or stops; 0: none */
	bool is_online;
	struct session session;
	struct err trouble; /* why there is no session */
	int64_t served_ms;  /* when it last served, or had no primary to serve */
	struct strlist unsupported;
	struct pooler_probe probe;
	struct certificate_watch certificate;
	json_t *told; /* the last status */
};

static void session_close(struct session *s)
{
	pg_close(&s->conn);
	shape_free(TAKE_PTR(s->access));
	s->state = SESSION_NONE;
	s->due_ms = monotonic_ms() + s->retry_ms;
	s->retry_ms = MIN(2 * s->retry_ms, (int64_t)ASK_EVERY_MS);
}

static void supervisor_done(struct supervisor *s)
{
	session_close(&s->session);
	group_watch_done(&s->watch);
	shape_free(s->role);
	strlist_done(&s->unsupported);
	pooler_probe_end(&s->probe);
	json_decref(s->told);
}

static int64_t pause_end_ms(const struct supervisor *s)
{
	return monotonic_ms() + 1000 * method_int(s->b->m, "Pause_timeout", 0);
}

static bool is_follower(const struct supervisor *s)
{
	return method_bool(s->b->in.m, "Follows", false);
}

static int serve(struct supervisor *s, struct err *err)
{
	_cleanup_free_ char *host = instance_private_host(&s->b->in, s->primary);

	if (!host || !s->session.access)
		return 0;
	strlist_done(&s->unsupported);
	return pgbouncer_configure(s->b, host, s->session.access, &s->unsupported, err)
		       ?: pgbouncer_resume(s->b, err);
}

static bool is_serving(const struct supervisor *s)
{
	return s->b->pid && !s->b->is_paused;
}

static int watch_certificate(struct supervisor *s, struct err *err)
{
	_cleanup_free_ char *address = xstrndup(s->b->addresses, strcspn(s->b->addresses, ","));
	const struct tls_server server = { address, pgbouncer_port(s->b->m), pg_ask_for_tls };
	_cleanup_(strlist_done) struct strlist files = { 0 };

	strlist_add(&files, method_str(s->b->m, "Tls_cert_file", ""));
	strlist_add(&files, method_str(s->b->m, "Tls_key_file", ""));
	if (!*files.v[0] || !s->session.access || !s->session.access->has_tls)
		s->certificate = (struct certificate_watch){ 0 };
	else if (certificate_watch_look(&s->certificate, &files, &server))
		return pgbouncer_reload(s->b, err) ?: pgbouncer_resume(s->b, err);
	return 0;
}

static int tend_pgbouncer(struct supervisor *s, struct err *err)
{
	server_limit_log(&s->b->in);
	if (!is_serving(s))
		return pgbouncer_check(s->b, err);
	return pgbouncer_size_pools(s->b, err) ?: watch_certificate(s, err);
}

/* The primary makes the user of the probe only after it has learnt of the pooler. */
static void step_probe(struct supervisor *s)
{
	if (is_serving(s) && s->session.access && FIND(s->session.access->users, name, POOLER_PROBE_USER))
		pooler_probe_step(&s->probe, s->b);
	else
		pooler_probe_end(&s->probe);
}

/* ---- the cluster ---- */

static int read_role(struct supervisor *s, struct err *err)
{
	struct instance *in = &s->b->in;
	const struct get_resource_reply *role = NULL;
	int r = method_load(s->b->m, err) ?: method_load(in->m, err) ?: instance_load_nodes(in, err);

	if (r < 0 || ASK_READ("GetResource", ju_pack("{ss}", "resource", method_str(in->m, "Role", "")),
			      get_resource_reply, &role, err) != SCHA_ERR_NOERR)
		return -EIO;
	shape_free(s->role);
	s->role = role;
	return 0;
}

/* If the cluster does not answer, the clients go on with the last primary.  Returns 1 then. */
static int follow_role(struct supervisor *s, struct err *err)
{
	uint32_t before = s->primary;
	bool was_online = s->is_online;

	if (read_role(s, &s->trouble) < 0)
		return 1;
	s->primary = 0;
	s->is_online = false;
	FOR_ALL(on, s->role->nodes)
		if (!is_follower(s) && (text_after(on->state, "ONLINE") || streq(on->state, "STOPPING"))) {
			s->primary = instance_node(&s->b->in, on->node);
			s->is_online = text_after(on->state, "ONLINE");
		}
	if (s->primary != before || (s->is_online && !was_online)) {
		session_close(&s->session);
		s->session.retry_ms = RETRY_MS;
		s->session.due_ms = 0;
		s->served_ms = monotonic_ms();
		return pgbouncer_drain(s->b, 0, err);
	}
	return s->is_online ? serve(s, err) : 0;
}

/* ---- the session ---- */

/* Transactions that run go on: the primary may be sound. */
static int lose_session(struct supervisor *s, const char *why, struct err *err)
{
	(void)err_set(&s->trouble, -EIO, "%.*s", (int)strcspn(why, "\n"), why);
	if (s->session.access)
		log_notice("pausing, because the session on the primary has ended: %s", s->trouble.text);
	session_close(&s->session);
	return pgbouncer_pause(s->b, err);
}

static void expect(struct session *s, int state, short events)
{
	s->state = state;
	s->events = events;
	s->due_ms = monotonic_ms() + (state == SESSION_RESTS ? ASK_EVERY_MS : ANSWER_MS);
}

static int connect_session(struct supervisor *s, struct err *err)
{
	static const char *const keys[] = { "dbname", "password", "options", "application_name", NULL };
	struct instance *in = &s->b->in;
	_cleanup_free_ char *host = instance_private_host(in, s->primary), *conninfo = NULL;
	int r = instance_derive_secret(in, err);

	if (r < 0)
		return r;
	if (!host)
		return lose_session(s, "the node of the primary has no private address", err);
	conninfo = xasprintf("host=%s port=%d dbname=postgres user=" REPLICATION_USER
			     " client_encoding=SQL_ASCII gssencmode=disable%s",
			     host, in->port, pg_tls_options(in, instance_tls(in)));
	s->session.conn = PQconnectStartParams(
		keys, (const char *const[]){ conninfo, in->secret, SESSION_OPTIONS, POOLER_APPLICATION }, 1);
	if (PQstatus(s->session.conn) == CONNECTION_BAD)
		return lose_session(s, PQerrorMessage(s->session.conn), err);
	expect(&s->session, SESSION_CONNECTS, POLLOUT);
	return 0;
}

static int ask_for_access(struct supervisor *s, struct err *err)
{
	const struct pooler_access *known = s->session.access;
	_cleanup_free_ char *sql =
		xasprintf("%sselect " POOLER_SCHEMA ".access('%s')",
			  known ? "" : "listen " POOLER_CHANNEL "; ", known ? known->stamp : "");

	expect(&s->session, SESSION_ASKS, POLLIN);
	return PQsendQuery(s->session.conn, sql) ? 0 : lose_session(s, PQerrorMessage(s->session.conn), err);
}

static int go_on_connecting(struct supervisor *s, struct err *err)
{
	PostgresPollingStatusType state = PQconnectPoll(s->session.conn);

	s->session.events = state == PGRES_POLLING_WRITING ? POLLOUT : POLLIN;
	if (state == PGRES_POLLING_FAILED)
		return lose_session(s, PQerrorMessage(s->session.conn), err);
	return state == PGRES_POLLING_OK ? ask_for_access(s, err) : 0;
}

/* Names need not be in UTF-8. */
static int take_access(struct supervisor *s, const char *text, struct err *err)
{
	_cleanup_json_ json_t *mended = ju_string(text),
			      *json = json_loads(json_string_value(mended), 0, NULL);

	shape_free(s->session.access);
	s->session.access = pooler_access_read(json);
	s->session.retry_ms = RETRY_MS;
	return s->is_online ? serve(s, err) : 0;
}

static int read_answers(struct supervisor *s, struct err *err)
{
	int r = 0;

	while (r == 0 && s->session.state == SESSION_ASKS && !PQisBusy(s->session.conn)) {
		_cleanup_rows_ PGresult *result = PQgetResult(s->session.conn);

		if (!result)
			expect(&s->session, SESSION_RESTS, POLLIN);
		else if (PQresultStatus(result) == PGRES_FATAL_ERROR)
			r = lose_session(s, PQresultErrorMessage(result), err);
		else if (PQntuples(result) && !PQgetisnull(result, 0, 0))
			r = take_access(s, PQgetvalue(result, 0, 0), err);
	}
	return r;
}

/* Every user can send a notification, so it counts only while the role stops. */
static int read_session(struct supervisor *s, struct err *err)
{
	bool is_notified = false;
	int r = PQconsumeInput(s->session.conn) ? read_answers(s, err)
						: lose_session(s, PQerrorMessage(s->session.conn), err);

	for (PGnotify *one; (one = PQnotifies(s->session.conn)); PQfreemem(one))
		is_notified = true;
	if (r < 0 || !is_notified || s->is_online)
		return r;
	r = pgbouncer_drain(s->b, pause_end_ms(s), err);
	session_close(&s->session);
	return r;
}

static int step_session(struct supervisor *s, bool is_ready, struct err *err)
{
	if (is_ready && s->session.conn)
		return s->session.state == SESSION_CONNECTS ? go_on_connecting(s, err) : read_session(s, err);
	if (monotonic_ms() < s->session.due_ms)
		return 0;
	switch (s->session.state) {
	case SESSION_NONE:
		s->session.due_ms = monotonic_ms() + ASK_EVERY_MS;
		return pgbouncer_check(s->b, err) ?: s->is_online ? connect_session(s, err) : 0;
	case SESSION_RESTS:
		return tend_pgbouncer(s, err) ?: ask_for_access(s, err);
	default:
		return lose_session(s, "the primary does not answer", err);
	}
}

/* ---- the status ---- */

/* Returns whether there is a problem. */
static bool describe_service(const struct supervisor *s, struct buf *text)
{
	_cleanup_free_ char *list = strlist_join(&s->unsupported, ", ");
	_cleanup_free_ char *certificate =
		certificate_watch_problem(&s->certificate, method_str(s->b->m, "Tls_cert_file", ""));
	size_t sound_len;

	buf_printf(text, "Sends transactions to %s", s->b->in.names[s->primary]);
	if (*list)
		buf_printf(text, "; does not admit clients by rules with %s", list);
	sound_len = text->len;
	if (s->probe.failures >= PROBE_FAILURES)
		buf_printf(text, "; a login through it fails: %s", s->probe.why);
	if (s->b->crowded_ms && monotonic_ms() - s->b->crowded_ms < CROWDED_MS)
		buf_puts(text, "; clients have waited for server connections: raise max_connections, or "
			       "lower Pool_size");
	if (*certificate)
		buf_printf(text, "; %s", certificate);
	if (*pgbouncer_defect(s->b))
		buf_printf(text, "; %s", pgbouncer_defect(s->b));
	return text->len > sound_len;
}

static scha_rsstatus_t describe(const struct supervisor *s, struct buf *text)
{
	if (is_serving(s))
		return describe_service(s, text) ? SCHA_RSSTATUS_DEGRADED : SCHA_RSSTATUS_OK;
	if (monotonic_ms() - s->served_ms > TROUBLE_MS) {
		buf_printf(text, "Paused, because it cannot ask the primary %s: %s",
			   s->b->in.names[s->primary], s->trouble.text);
		return SCHA_RSSTATUS_FAULTED;
	}
	buf_printf(text, "Paused until the database %s", is_follower(s) ? "is promoted" : "has a primary");
	return SCHA_RSSTATUS_OK;
}

static json_t *status_values(const struct supervisor *s)
{
	int v = s->b->version;
	_cleanup_free_ char *version = xasprintf("%d.%d.%d", v / 10000, v / 100 % 100, v % 100);
	_cleanup_free_ char *until = xasprintf("%lld", (long long)s->certificate.expiry.at);

	return ju_pack("{ss,ss*,ss*,ss*}", "state", is_serving(s) ? "serving" : "paused", "version",
		       v ? version : NULL, "prepares",
		       !v			 ? NULL
		       : v >= PGBOUNCER_PREPARES ? "yes"
						 : "no",
		       "certificate_until", s->certificate.expiry.at ? until : NULL);
}

static void tell_status(struct supervisor *s)
{
	_cleanup_json_ json_t *values = status_values(s), *status = NULL;
	_cleanup_(buf_done) struct buf text = { 0 };
	scha_rsstatus_t level;

	if (is_serving(s) || !s->is_online)
		s->served_ms = monotonic_ms();
	level = describe(s, &text);
	status = ju_pack("[oO]", ju_string(text.s), values);
	if (json_equal(status, s->told))
		return;
	method_publish(s->b->m, level, text.s, NULL, values);
	json_decref(s->told);
	s->told = TAKE_PTR(status);
}

/* ---- the loop ---- */

static int run(struct supervisor *s, int stop_fd, struct err *err)
{
	bool is_ready = false, look_is_due = true;

	for (;;) {
		enum { STOP, ENDED, SESSION, PROBE, CLUSTER, FD_COUNT };
		struct pollfd fds[FD_COUNT];
		int64_t left_ms;
		int r = 0;

		if (group_watch_changed(&s->watch, s->b->m->rg, s->role->group) || look_is_due)
			r = follow_role(s, err);
		look_is_due = r == 1;
		r = MIN(r, 0) ?: step_session(s, is_ready, err);
		if (r < 0)
			return r;
		step_probe(s);
		tell_status(s);
		left_ms = MAX(s->session.due_ms - monotonic_ms(), INT64_C(0));
		fds[STOP] = (struct pollfd){ stop_fd, POLLIN };
		fds[ENDED] = (struct pollfd){ s->b->pidfd, POLLIN };
		fds[SESSION] = (struct pollfd){ PQsocket(s->session.conn), s->session.events };
		fds[PROBE] = (struct pollfd){ PQsocket(s->probe.conn), s->probe.events };
		fds[CLUSTER] = (struct pollfd){ group_watch_fd(&s->watch), POLLIN };
		(void)poll(fds, FD_COUNT, (int)MIN(left_ms, (int64_t)ASK_EVERY_MS));
		if (fds[ENDED].revents)
			return err_set(err, -ECHILD, "PgBouncer has ended; see %s", s->b->in.log_path);
		if (fds[STOP].revents)
			return pgbouncer_drain(s->b, pause_end_ms(s), err);
		is_ready = fds[SESSION].revents;
	}
}

/* After an error pmfd starts both anew.  If PgBouncer does not even start, another node gets a try. */
int pooler_supervise(struct pgbouncer *b, struct err *err)
{
	_cleanup_(supervisor_done) struct supervisor s = { b, .role = get_resource_reply_read(NULL),
							   .session.retry_ms = RETRY_MS };
	_cleanup_close_ int stop_fd = -1;
	sigset_t stop;
	int r;

	sigemptyset(&stop);
	sigaddset(&stop, POOLER_STOP_SIGNAL);
	(void)sigprocmask(SIG_BLOCK, &stop, NULL);
	stop_fd = signalfd(-1, &stop, SFD_CLOEXEC);
	r = run(&s, stop_fd, err);
	if (r < 0 && !b->has_started)
		(void)waitpid(role_ask_to_move(b->m->resource, err->text, false), NULL, 0);
	return r;
}
