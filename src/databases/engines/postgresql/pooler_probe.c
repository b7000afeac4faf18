/* A login through the pooler, and a query, as a client makes them.  It never waits. */
#include <poll.h>

#include "base/clock.h"
#include "base/slow_timer.h"
#include "databases/engines/postgresql/pooler.h"

#define EVERY_MS 10000
#define LIMIT_MS 10000

void pooler_probe_end(struct pooler_probe *probe)
{
	pg_close(&probe->conn);
	probe->due_ms = monotonic_ms() + slow_timer_ms("pooler-probe", EVERY_MS);
}

static void fail(struct pooler_probe *probe, const char *why)
{
	text_printf(probe->why, sizeof probe->why, "%.*s", (int)strcspn(why, "\n"), why);
	probe->failures++;
	pooler_probe_end(probe);
}

static void begin(struct pooler_probe *probe, const struct pgbouncer *b)
{
	static const char *const keys[] = { "dbname", "password", NULL };
	_cleanup_free_ char *conninfo =
		xasprintf("hostaddr=%.*s port=%d dbname=postgres user=" POOLER_PROBE_USER
			  " gssencmode=disable sslrootcert=/nonexistent sslcert=/nonexistent",
			  (int)strcspn(b->addresses, ","), b->addresses, pgbouncer_port(b->m));
	char password[DERIVED_BYTES];
	struct err err = { 0 };

	if (instance_derive(&b->in, POOLER_PROBE_USER, password, &err) < 0) {
		fail(probe, err.text);
		return;
	}
	probe->conn = PQconnectStartParams(keys, (const char *const[]){ conninfo, password }, 1);
	probe->events = POLLOUT;
	probe->due_ms = monotonic_ms() + LIMIT_MS;
	if (PQstatus(probe->conn) == CONNECTION_BAD)
		fail(probe, PQerrorMessage(probe->conn));
}

static void go_on_connecting(struct pooler_probe *probe)
{
	PostgresPollingStatusType state = PQconnectPoll(probe->conn);

	probe->events = state == PGRES_POLLING_WRITING ? POLLOUT : POLLIN;
	if (state == PGRES_POLLING_FAILED ||
	    (state == PGRES_POLLING_OK && !PQsendQuery(probe->conn, "select")))
		fail(probe, PQerrorMessage(probe->conn));
}

static void read_answer(struct pooler_probe *probe)
{
	struct err err = { 0 };
	int r = pg_has_ended(&probe->conn, &err);

	if (r < 0)
		fail(probe, err.text);
	if (r > 0) {
		probe->failures = 0;
		pooler_probe_end(probe);
	}
}

void pooler_probe_step(struct pooler_probe *probe, const struct pgbouncer *b)
{
	bool is_due = monotonic_ms() >= probe->due_ms;

	if (!probe->conn) {
		if (is_due)
			begin(probe, b);
	} else if (poll(&(struct pollfd){ PQsocket(probe->conn), probe->events }, 1, 0) <= 0) {
		if (is_due)
			fail(probe, "it gets no answer in 10 s");
	} else if (PQstatus(probe->conn) == CONNECTION_OK) {
		read_answer(probe);
	} else {
		go_on_connecting(probe);
	}
}
