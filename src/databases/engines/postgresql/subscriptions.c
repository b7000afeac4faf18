/* The workers of a subscription have a synchronous_commit of their own, which is off by default.  They then
 * tell the publisher that they have rows which no replica has, and after a failover it does not send those
 * again. */
#include <errno.h>

#include "base/clock.h"
#include "base/log.h"
#include "databases/engines/postgresql/pg.h"

#define RETRY_MS 10000 /* after a change has failed */

enum column { NAME, DATABASE, IS_DEFAULT };

/* The catalog is shared, but only a session in its own database can alter a subscription. */
static int make_durable(struct instance *in, const char *quoted_name, const char *database, struct err *err)
{
	_cleanup_free_ char *sql =
		xasprintf("alter subscription %s set (synchronous_commit = on)", quoted_name);
	_cleanup_(pg_close) PGconn *conn = NULL;

	return pg_log_in(in, database, LOGIN_KEEPER, monotonic_ms() + PG_ANSWER_MS, &conn, err)
		       ?: pg_change(in, &conn, sql, err);
}

static void repair(struct instance *in, const char *quoted_name, const char *database, struct findings *ret)
{
	static struct err why;
	static int64_t retry_ms;

	if (monotonic_ms() >= retry_ms) {
		why = (struct err){ 0 };
		if (make_durable(in, quoted_name, database, &why) == 0)
			log_notice("the subscription %s now has synchronous_commit = on, so a failover loses "
				   "none of its rows",
				   quoted_name);
		else if (why.code != -EINTR)
			retry_ms = monotonic_ms() + RETRY_MS;
	}
	if (monotonic_ms() < retry_ms)
		finding_add(ret->problem,
			    "run ALTER SUBSCRIPTION %s SET (synchronous_commit = on) in %s; the cluster "
			    "cannot: %s",
			    quoted_name, database, why.text);
}

/* "local" and the like are a user's choice.  One change in a step keeps the keeper quick. */
int pg_check_subscriptions(struct instance *in, struct findings *ret, struct err *err)
{
	static const char sql[] =
		"select quote_ident(subname), datname, subsynccommit = 'off' from pg_subscription"
		" join pg_database on pg_database.oid = subdbid"
		" where " PG_SUBSCRIPTION_AT_RISK " order by pg_subscription.oid";
	bool repairs = !strieq(method_str(in->m, "Durability", ""), "ASYNC");
	_cleanup_rows_ PGresult *rows = NULL;
	int r = pg_recall(in, sql, &rows, err);

	for (int i = 0; r == 0 && i < PQntuples(rows); i++) {
		_cleanup_free_ char *who = xasprintf("the subscription %s", PQgetvalue(rows, i, NAME));

		finding_add(ret->at_risk, PG_COMMITS_AT_RISK, who);
		if (repairs && *PQgetvalue(rows, i, IS_DEFAULT) == 't') {
			repair(in, PQgetvalue(rows, i, NAME), PQgetvalue(rows, i, DATABASE), ret);
			repairs = false;
		}
	}
	return r;
}
