/* Ends the sessions of clients before a planned stop. */
#include <inttypes.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "databases/engines/postgresql/pooler.h"

#define CHECKPOINT_MS 300000
#define MARK	      "drained" /* a file that is as old as the last checkpoint of a drain */
#define FRESH_MS      15000

static int checkpoint(struct instance *in, int64_t timeout_ms, struct err *err)
{
	return pg_connect_own(in, &pg.own, err)
		       ?: pg_query(in, &pg.own, "checkpoint; select pg_switch_wal(); checkpoint", timeout_ms,
				   NULL, err);
}

/* The checkpoint of the shutdown then has little to write.  And the last segment is nearly empty, which each
 * replica fetches twice from the next primary.  After a drain, the clients would wait for it. */
bool pg_prepare_stop(struct instance *in, int64_t end_ms)
{
	_cleanup_free_ char *mark = xasprintf("%s/" MARK, in->run_dir);
	struct stat st;
	bool is_fresh = lstat(mark, &st) == 0 && realtime_ms() - st.st_mtime * 1000 < FRESH_MS;

	(void)unlink(mark);
	if (is_fresh)
		(void)pg_connect_own(in, &pg.own, NULL);
	else
		(void)checkpoint(in, end_ms - monotonic_ms(), NULL);
	pooler_await_pause(in, end_ms);
	return false;
}

static int prepare(struct instance *in, bool primary, int64_t young_ms, struct err *err)
{
	_cleanup_free_ char *now = NULL;
	int r = primary ? checkpoint(in, CHECKPOINT_MS, err) : pg_connect_own(in, &pg.own, err);

	if (r < 0 || !primary)
		return r;
	now = xasprintf("%" PRId64 "\n", realtime_ms());
	return MIN(instance_write(in, MARK, now, err), 0);
}

/* A session is idle before it has sent its last answer, so it must also wait for its client.  The consumers
 * of slots are no client backends; the stop ends them in its own order.  The pooler closes its sessions
 * by itself, when it pauses. */
static int end_idle(struct instance *in, int64_t young_ms, int64_t busy_ms, struct sessions *ret,
		    struct err *err)
{
	_cleanup_free_ char *pool = pooler_network(in);
	_cleanup_free_ char *sql = xasprintf(
		"select count(*), count(*) filter (where client and young),"
		" count(*) filter (where client and not young and case when state = 'idle' and"
		" wait_event = 'ClientRead' then not pg_terminate_backend(pid) else coalesce(xact_start, "
		"now()) <="
		" now() - interval '%" PRId64 " ms' end)"
		" from (select *, backend_type = 'client backend' and usename not in ('" REPLICATION_USER
		"', '" PEER_USER "') and not client_addr <<= '%s'"
		" as client, backend_start > now() - interval '%" PRId64 " ms' as young"
		" from pg_stat_activity where client_port > 0) as sessions",
		busy_ms, pool ?: "0.0.0.0/32", young_ms);
	_cleanup_rows_ PGresult *rows = NULL;
	int r = pg_ask(in, sql, &rows, err);

	if (r == 0)
		*ret = (struct sessions){ strtoul(PQgetvalue(rows, 0, 0), NULL, 10),
					  strtoul(PQgetvalue(rows, 0, 1), NULL, 10),
					  strtoul(PQgetvalue(rows, 0, 2), NULL, 10) };
	return r;
}

const struct session_ender pg_sessions = { prepare, end_idle };
