/* Before a handover the primary asks the standby leader of its peer whether that could serve the clients.
 *
 * The clusters share only the link.  So the question is the application_name of a session there, and the
 * keeper answers by the setting parhelion.fitness: the question, a blank, and the obstacle if there is one.
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "databases/engines/postgresql/peer.h"
#include "operations/databases/peer_checks.h"

#define QUESTION  "parhelion:fit:"
#define LOGINS_MS 500 /* in one round of the keeper */
#define ANSWER_MS 120000
#define LOOK_MS	  100

/* ---- the standby leader ---- */

static struct {
	char question[64];
	bool is_answered;
	unsigned long tried; /* the oid of the last database that a login has worked for */
	char answer[2 * FINDING_BYTES];
} asked;

static void check_group(const struct instance *in, char obstacle[static FINDING_BYTES])
{
	_cleanup_shape_ const struct get_resource_reply *role = NULL;
	_cleanup_shape_ const struct get_group_reply *group = NULL;

	if (ASK_READ("GetResource", ju_pack("{ss}", "resource", method_str(in->m, "Role", "")),
		     get_resource_reply, &role, NULL) != SCHA_ERR_NOERR ||
	    ASK_READ("GetGroup", ju_pack("{ss}", "group", role->group), get_group_reply, &group, NULL) !=
		    SCHA_ERR_NOERR)
		finding_add(obstacle, "its cluster does not answer; see cluster status there");
	else if (strieq(ju_str_nocase(group->properties, "Suspend_automatic_recovery") ?: "", "TRUE"))
		finding_add(obstacle, "its group %1$s is suspended; run clrg resume %1$s there", group->name);
}

/* The access rules may keep our user out, and readers may have all connections.  Neither says anything about
 * a primary. 1: all databases have been tried. */
static int check_logins(struct instance *in, char obstacle[static FINDING_BYTES], struct err *err)
{
	_cleanup_free_ char *sql = xasprintf("select oid, datname from pg_database where datallowconn and "
					     "datconnlimit <> -2 and oid > %lu order by 1",
					     asked.tried);
	int64_t end_ms = monotonic_ms() + LOGINS_MS;
	_cleanup_rows_ PGresult *rows = NULL;
	int r = pg_ask(in, sql, &rows, err);

	for (int i = 0; r == 0 && i < PQntuples(rows) && !*obstacle; i++) {
		_cleanup_(pg_close) PGconn *conn = NULL;
		struct err why = { 0 };

		if (monotonic_ms() > end_ms && i)
			return 0;
		pg.unauthorized = false;
		(void)pg_log_in(in, PQgetvalue(rows, i, 1), LOGIN_CLIENT, monotonic_ms() + PG_ANSWER_MS,
				&conn, &why);
		if (why.code == -EINTR)
			return 0;
		if (why.code && why.code != -EMFILE && !pg.unauthorized)
			finding_add(obstacle,
				    "no client can log in to its database %s (%s); correct that there",
				    PQgetvalue(rows, i, 1), why.text);
		asked.tried = strtoul(PQgetvalue(rows, i, 0), NULL, 10);
	}
	return r ?: 1;
}

int fitness_answer(struct instance *in, struct err *err)
{
	static const char sql[] =
		"select application_name from pg_stat_activity where usename = '" PEER_USER "'"
		" and starts_with(application_name, '" QUESTION "') order by backend_start desc limit 1";
	char obstacle[FINDING_BYTES] = "";
	_cleanup_rows_ PGresult *row = NULL;
	int r = pg_ask(in, sql, &row, err);

	if (r < 0 || !PQntuples(row))
		return r;
	if (!streq(asked.question, PQgetvalue(row, 0, 0))) {
		memset(&asked, 0, sizeof asked);
		text_printf(asked.question, sizeof asked.question, "%s", PQgetvalue(row, 0, 0));
	}
	r = asked.is_answered ? 0 : check_logins(in, obstacle, err);
	if (r <= 0)
		return r;
	check_group(in, obstacle);
	asked.is_answered = true;
	text_printf(asked.answer, sizeof asked.answer, "%s %s", asked.question, obstacle);
	for (char *c = asked.answer; *c; c++)
		if (*c < ' ' || *c > '~')
			*c = '?';
	return pg_configure(in, err);
}

void fitness_add_setting(struct buf *text)
{
	pg_add_line(text, "parhelion.fitness", *asked.answer ? asked.answer : "-");
}

/* ---- the primary ---- */

char *fitness_ask(struct instance *in, PGconn **leader)
{
	_cleanup_free_ char *question = xasprintf(QUESTION "%" PRId64 ":%d", realtime_ms(), getpid());
	_cleanup_free_ char *sql =
		xasprintf("select current_setting('parhelion.fitness', true), pg_is_wal_replay_paused(),"
			  " pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn() > %" PRId64
			  ", set_config('application_name', '%s', false)",
			  HANDOVER_LAG, question);

	for (int64_t end_ms = monotonic_ms() + ANSWER_MS; monotonic_ms() < end_ms;
	     (void)poll(NULL, 0, LOOK_MS)) {
		_cleanup_rows_ PGresult *row = NULL;
		struct err err = { 0 };
		const char *answer;

		if (pg_query(in, leader, sql, PEER_ANSWER_MS, &row, &err) < 0 || PQntuples(row) != 1 ||
		    PQnfields(row) != 4)
			return xasprintf("it does not answer (%s); try again", err.text);
		if (*PQgetvalue(row, 0, 1) == 't')
			return xstrdup("its WAL replay is paused; run SELECT pg_wal_replay_resume() there");
		if (*PQgetvalue(row, 0, 2) == 't')
			return xstrdup(
				"its WAL replay is far behind; end long queries there, and try again later");
		answer = text_after(PQgetvalue(row, 0, 0), question);
		if (answer)
			return xstrdup(answer + (*answer == ' '));
	}
	return xstrdup("its keeper does not answer; see cluster database status there");
}
