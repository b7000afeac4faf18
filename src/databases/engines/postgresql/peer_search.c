/* Asks the hosts of the peer what they are.  All at once: some may be dead, and each login costs seven round
 * trips.  A server that has answered keeps its session, and is asked again in one. */
#include <errno.h>
#include <poll.h>

#include "base/clock.h"
#include "databases/engines/postgresql/peer.h"

#define ASK_AGAIN_MS   50
#define FIRST_PAUSE_MS 40
#define EAGER_FAILURES 12 /* then the pause is long, for the sake of the peer's log */
#define LONG_PAUSE_MS  3000

/* Each function may be called by any user. */
static const char question[] =
	"select system_identifier, current_setting('server_version_num')::int / 10000, in_recovery,"
	" current_setting('parhelion.leads', true), current_setting('parhelion.ticket', true),"
	" current_setting('parhelion.offer', true),"
	" case when not in_recovery then substr(pg_walfile_name(pg_current_wal_flush_lsn()), 1, 8) end,"
	" case when in_recovery then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())"
	"  else pg_current_wal_flush_lsn() end,"
	" (select timeline_id from pg_control_checkpoint()),"
	" array(select rolname from pg_roles where rolsuper and rolcanlogin), "
	"current_setting('parhelion.digest', true)"
	" from pg_control_system(), pg_is_in_recovery() as in_recovery";

static struct offer parse_offer(const char *text)
{
	struct offer offer;
	char *at;

	offer.ticket = strtoll(text, &at, 10);
	offer.major = strtoull(at, &at, 10);
	offer.minor = strtoull(at, &at, 10);
	offer.next_major = strtoull(at, &at, 10);
	return offer.next_major > offer.major && offer.next_major < INT32_MAX ? offer : (struct offer){ 0 };
}

static int parse_facts(const struct instance *in, const PGresult *row, struct server_facts *ret,
		       struct err *err)
{
	_cleanup_free_ char *digest = peer_password_digest(in);

	if (PQresultStatus(row) != PGRES_TUPLES_OK || PQntuples(row) != 1 || PQnfields(row) != 11)
		return err_set(err, -EIO, "%.*s", (int)strcspn(PQresultErrorMessage(row), "\n"),
			       PQresultErrorMessage(row));
	*ret = (struct server_facts){
		.version = strtol(PQgetvalue(row, 0, 1), NULL, 10),
		.in_recovery = *PQgetvalue(row, 0, 2) == 't',
		.leads = streq(PQgetvalue(row, 0, 3), "yes"),
		.ticket = strtoll(PQgetvalue(row, 0, 4), NULL, 10),
		.has_our_password = *digest && streq(PQgetvalue(row, 0, 10), digest),
		.offer = parse_offer(PQgetvalue(row, 0, 5)),
		.timeline = strtoull(PQgetvalue(row, 0, 6), NULL, 16),
		.lsn = lsn_parse(PQgetvalue(row, 0, 7)),
		.checkpoint_timeline = strtoull(PQgetvalue(row, 0, 8), NULL, 10),
		.has_superuser = text_has_word(PQgetvalue(row, 0, 9), "{,}", in->user),
	};
	text_printf(ret->identity, sizeof ret->identity, "%llu", strtoull(PQgetvalue(row, 0, 0), NULL, 10));
	return 0;
}

int server_facts_read(struct instance *in, PGconn **conn, struct server_facts *ret, struct err *err)
{
	_cleanup_rows_ PGresult *row = NULL;

	return pg_query(in, conn, question, PG_ANSWER_MS, &row, err) ?: parse_facts(in, row, ret, err);
}

/* ---- one host; each function returns true if the host has just answered or failed ---- */

/* libpq has a line for each address of the host.  It goes on to the next one only if nobody listens. */
static bool fail(struct sounding *s, const char *cause)
{
	static const char end_of_address[] = "failed: ";

	for (const char *next; (next = strstr(cause, "\nconnection to "));)
		cause = next + 1;
	if (text_after(cause, "connection to ") && strstr(cause, end_of_address))
		cause = strstr(cause, end_of_address) + strlen(end_of_address);
	(void)err_set(&s->err, -ECONNREFUSED, "%.*s", (int)strcspn(cause, "\n"), cause);
	pg_close(&s->conn);
	s->state = SOUNDING_RESTS;
	s->due_ms = monotonic_ms() +
		    (++s->failures > EAGER_FAILURES ? LONG_PAUSE_MS : FIRST_PAUSE_MS * s->failures);
	return s->is_done = true;
}

static bool ask(struct sounding *s)
{
	s->state = SOUNDING_ASKS;
	s->waits_for = POLLIN;
	s->due_ms = monotonic_ms() + PEER_ANSWER_MS;
	return !PQsendQuery(s->conn, question) && fail(s, PQerrorMessage(s->conn));
}

static bool wake(const struct instance *in, struct sounding *s)
{
	if (s->conn)
		return ask(s);
	s->conn = peer_start_login(in, s->host, ":check");
	s->state = SOUNDING_LOGS_IN;
	s->waits_for = POLLOUT;
	s->due_ms = monotonic_ms() + PEER_ANSWER_MS;
	return PQstatus(s->conn) == CONNECTION_BAD && fail(s, PQerrorMessage(s->conn));
}

static bool go_on_logging_in(struct sounding *s)
{
	PostgresPollingStatusType state = PQconnectPoll(s->conn);

	s->waits_for = state == PGRES_POLLING_READING ? POLLIN : POLLOUT;
	if (state == PGRES_POLLING_FAILED)
		return fail(s, PQerrorMessage(s->conn));
	return state == PGRES_POLLING_OK && ask(s);
}

static bool read_answer(const struct instance *in, struct sounding *s)
{
	if (!PQconsumeInput(s->conn))
		return fail(s, PQerrorMessage(s->conn));
	while (!PQisBusy(s->conn)) {
		_cleanup_rows_ PGresult *row = PQgetResult(s->conn);
		struct err err = { 0 };

		if (row && parse_facts(in, row, &s->facts, &err) < 0)
			return fail(s, err.text);
		if (row)
			continue;
		s->err.code = 0;
		s->state = SOUNDING_RESTS;
		s->due_ms = monotonic_ms() + ASK_AGAIN_MS;
		return s->is_done = true;
	}
	return false;
}

static bool advance(const struct instance *in, struct sounding *s, bool is_ready)
{
	if (is_ready)
		return s->state == SOUNDING_ASKS ? read_answer(in, s) : go_on_logging_in(s);
	if (monotonic_ms() < s->due_ms)
		return false;
	return s->state == SOUNDING_RESTS ? wake(in, s) : fail(s, "it does not answer");
}

/* ---- all hosts ---- */

void peer_search_begin(const struct instance *in, struct peer_search *search)
{
	_cleanup_(strlist_done) struct strlist hosts = { 0 };

	method_list(in->m, "Peer", &hosts);
	*search = (struct peer_search){ .count = MIN(hosts.n, (size_t)PEER_HOSTS_MAX) };
	for (size_t i = 0; i < search->count; i++)
		search->hosts[i].host = xstrdup(hosts.v[i]);
}

void peer_search_end(struct peer_search *search)
{
	for (size_t i = 0; i < search->count; i++) {
		free(search->hosts[i].host);
		pg_close(&search->hosts[i].conn);
	}
	search->count = 0;
}

struct sounding *peer_search_next(struct instance *in, struct peer_search *search, int64_t end_ms)
{
	while (monotonic_ms() < end_ms) {
		struct pollfd fds[PEER_HOSTS_MAX + 1];
		int64_t due_ms = end_ms;

		for (size_t i = 0; i < search->count; i++) {
			const struct sounding *s = &search->hosts[i];

			fds[i] = (struct pollfd){ s->state == SOUNDING_RESTS ? -1 : PQsocket(s->conn),
						  s->waits_for };
			due_ms = MIN(due_ms, s->due_ms);
		}
		fds[search->count] = (struct pollfd){ in->interrupt_fd, POLLIN };
		(void)poll(fds, search->count + 1, (int)MAX(due_ms - monotonic_ms(), INT64_C(0)));
		if (fds[search->count].revents)
			break;
		for (size_t i = 0; i < search->count; i++)
			if (advance(in, &search->hosts[i], fds[i].revents))
				return &search->hosts[i];
	}
	return NULL;
}

void peer_search_all(struct instance *in, struct peer_search *search)
{
	for (size_t open = search->count; open;) {
		struct sounding *done = peer_search_next(in, search, monotonic_ms() + PEER_ANSWER_MS);

		if (done)
			done->due_ms = INT64_MAX;
		open -= done != NULL;
	}
}

static const char *answer_of(const struct sounding *s)
{
	return !s->is_done ? "no answer yet" : s->err.code ? s->err.text : "it is not a primary";
}

/* One line must do for all hosts, so those with the same answer share it. */
void peer_explain(const struct peer_search *search, struct err *err)
{
	_cleanup_(buf_done) struct buf text = { 0 };

	for (const struct sounding *s = search->hosts, *end = s + search->count; s < end; s++)
		if (s + 1 < end && streq(answer_of(s), answer_of(s + 1)))
			buf_printf(&text, "%s, ", s->host);
		else
			buf_printf(&text, "%s: %s%s", s->host, answer_of(s), s + 1 < end ? "; " : "");
	(void)err_set(err, -EAGAIN, "%s", text.s ?: "the property Peer is empty");
}
