/* A recovery to a time goes on until the first commit after that time.  But DROP DATABASE deletes its files
 * before it commits.  These functions notice that, and find the place where a second recovery must stop. */
#include "base/clock.h"
#include "databases/engines/postgresql/pgbackrest.h"

#define ASK_MS 60000

bool pg_may_have_half_dropped(struct instance *stage)
{
	static const char sql[] = "select 1 from pg_database where datconnlimit = -2 or "
				  "(pg_stat_file('base/' || oid || '/PG_VERSION', true)).size is null";
	_cleanup_(pg_close) PGconn *conn = NULL;
	_cleanup_rows_ PGresult *rows = NULL;

	return pg_log_in(stage, "postgres", LOGIN_KEEPER, monotonic_ms() + ASK_MS, &conn, NULL) < 0 ||
	       pg_query(stage, &conn, sql, ASK_MS, &rows, NULL) < 0 || PQntuples(rows) > 0;
}

static int fetch(struct repository *repo, const char *dir, const struct segments *segments, uint64_t number,
		 struct err *err)
{
	_cleanup_free_ char *data = xasprintf("--pg1-path=%s", dir), *path = NULL;
	char name[SEGMENT_NAME_BYTES];

	segment_name(segments, number, name);
	path = xasprintf("%s/pg_wal/%s", dir, name);
	return PGBACKREST(repo, NULL, err, "archive-get", data, name, path);
}

int pg_find_last_commit(struct repository *repo, const struct recovery *plan, const struct segments *segments,
			uint64_t end, uint64_t *ret, struct err *err)
{
	int r = 0;

	*ret = 0;
	for (uint64_t number = (end - 1) / segments->size; r == 0 && !*ret && number >= segments->first;
	     number--) {
		int fetched = fetch(repo, plan->dir, segments, number, err);
		AS_USER(repo->in);

		r = fetched
			    ?: wal_find_last_commit(plan->dir, (uint32_t)lineage_major(&plan->lineage),
						    number, end, ret, err);
	}
	return r;
}
