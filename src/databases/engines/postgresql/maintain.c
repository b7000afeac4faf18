/* Looks at what the promises of the cluster depend on in the database, and repairs the user for replication.
 */
#include <errno.h>

#include "base/log.h"
#include "databases/engines/postgresql/peer.h"
#include "databases/engines/postgresql/pooler.h"

/* ---- the user for replication ---- */

static char verified[sizeof((struct instance *)NULL)->secret]; /* the password of pg.verifier */

int pg_set_up_user(struct instance *in, struct err *err)
{
	_cleanup_rows_ PGresult *row = NULL;
	_cleanup_free_ char *sql = NULL, *settings = pg_role_settings(in, REPLICATION_USER);
	int r = pg_ask(in, "select from pg_roles where rolname = '" REPLICATION_USER "'", &row, err);
	_cleanup_free_ char *verifier = r < 0 ? NULL : pg_scram_verifier(in->secret);

	if (!verifier)
		return r ?: err_set(err, -EIO, "cannot encrypt the password for replication");
	text_printf(pg.verifier, sizeof pg.verifier, "%s", verifier);
	text_printf(verified, sizeof verified, "%s", in->secret);
	sql = xasprintf("%s role " REPLICATION_USER " login replication connection limit -1"
			" valid until 'infinity' password '%s'%s;"
			"grant execute on function " PG_COPY_FUNCTIONS " to " REPLICATION_USER ";"
			"grant connect on database postgres to " REPLICATION_USER ";"
			/* Replicas that have logged in as a user that was dropped would never count again. */
			"select pg_terminate_backend(pid) from pg_stat_replication where usename is null",
			PQntuples(row) ? "alter" : "create", verifier, settings);
	return pg_change(in, &pg.own, sql, err);
}

static int check_user(struct instance *in, struct findings *ret, struct err *err)
{
	static const char sql[] =
		"select rolpassword from pg_authid where rolname = '" REPLICATION_USER "' and rolcanlogin"
		" and rolreplication and rolconnlimit < 0 and rolvaliduntil = 'infinity'"
		" and has_database_privilege(oid, 'postgres', 'connect')"
		" and (select bool_and(has_function_privilege(oid, name || ')', 'execute'))"
		"  from unnest(string_to_array(rtrim('" PG_COPY_FUNCTIONS "', ')'), '), ')) as name)";
	_cleanup_rows_ PGresult *row = NULL;
	struct err why = { 0 };
	int r = pg_recall(in, sql, &row, err);
	bool is_rotated = !streq(verified, in->secret);

	if (r < 0 || (PQntuples(row) && streq(PQgetvalue(row, 0, 0), pg.verifier) && !is_rotated))
		return r;
	if (pg.set_up && is_rotated)
		log_notice("the cluster has a new key, so the user " REPLICATION_USER " gets a new password");
	else if (pg.set_up)
		log_warn("somebody has changed the user " REPLICATION_USER "; it is set up again");
	else if (!*pg.verifier)
		return err_set(err, -EINTR, "the first set-up is still to come");
	r = pg_set_up_user(in, &why);
	if (r == -EINTR)
		return err_set(err, r, "%s", why.text);
	if (r < 0)
		finding_add(ret->obstacle, "the user " REPLICATION_USER " cannot be set up: %s", why.text);
	return 0;
}

/* ---- commits that do not wait ---- */

static int check_commits(struct instance *in, struct findings *ret, struct err *err)
{
	static const char sql[] =
		"select null, sourcefile from pg_file_settings where applied and lower(name) = "
		"'synchronous_commit'"
		" and lower(setting) " PG_NOT_DURABLE " union all"
		" select concat_ws(' in ', 'the role ' || rolname, 'the database ' || datname), null"
		" from pg_db_role_setting cross join unnest(setconfig) as line"
		" left join pg_roles on pg_roles.oid = setrole left join pg_database on pg_database.oid = "
		"setdatabase"
		" where starts_with(line, 'synchronous_commit=') and lower(split_part(line, '=', "
		"2)) " PG_NOT_DURABLE;
	_cleanup_rows_ PGresult *rows = NULL;
	int r = pg_recall(in, sql, &rows, err);

	for (int i = 0; r == 0 && i < PQntuples(rows); i++) {
		const char *who = PQgetvalue(rows, i, 0);

		finding_add(ret->at_risk, PG_COMMITS_AT_RISK, *who ? who : "all clients");
		if (PQgetisnull(rows, i, 0))
			finding_add(ret->problem,
				    "postgresql.auto.conf turns synchronous_commit down on this node; run: "
				    "cluster database set -s synchronous_commit=on %s",
				    in->m->rs);
	}
	return r;
}

/* ---- transaction ids ---- */

/* Autovacuum keeps the age near its freeze_max_age.  Beyond a quarter of the rest, it has failed. */
static int check_wraparound(struct instance *in, struct findings *ret, struct err *err)
{
	static const char sql[] =
		"select datname, (stop - max(age) over ()) / 100000000 * 100, max(age) over () > stop - 1000"
		" from pg_database, (select 2147483647 - case when"
		"  current_setting('server_version_num')::int < 140000 then 1000000 else 3000000 end)"
		"  as limits (stop), lateral (values"
		"  (age(datfrozenxid)::int8, current_setting('autovacuum_freeze_max_age')::int8),"
		"  (mxid_age(datminmxid), current_setting('autovacuum_multixact_freeze_max_age')::int8))"
		"  as ids (age, usual) where age > usual + (stop - usual) / 4"
		" order by datallowconn desc, age desc limit 1";
	_cleanup_rows_ PGresult *row = NULL;
	int r = pg_recall(in, sql, &row, err);
	long millions;

	if (r < 0 || !PQntuples(row))
		return r;
	millions = strtol(PQgetvalue(row, 0, 1), NULL, 10) + 100;
	ret->refuses_writes = *PQgetvalue(row, 0, 2) == 't';
	if (ret->refuses_writes)
		finding_add(ret->problem,
			    "it refuses all writes, to avoid a wraparound of its transaction ids");
	else
		finding_add(
			ret->problem,
			"within %ld million transactions it will refuse all writes, to avoid a wraparound",
			millions);
	finding_add(ret->problem, "end old transactions and slots, and run VACUUM in the database %s",
		    PQgetvalue(row, 0, 0));
	return 0;
}

int pg_maintain(struct instance *in, bool primary, struct findings *ret, struct err *err)
{
	int r;

	pg_check_access(in, ret);
	pg_check_unused(in, ret);
	r = primary ? check_wraparound(in, ret, err) ?: check_user(in, ret, err) ?: pg_check_subscriptions(in, ret, err) : 0;
	r = r ?: primary ? pooler_maintain(in, ret, err) : pg_check_limits(in, ret, err);
	r = r ?: peer_maintain(in, primary, ret, err);
	r = r ?: check_commits(in, ret, err) ?: pg_maintain_tls(in, ret, err);
	r = r ?: pg_watch_certificate(in, ret, err);
	if (!primary)
		*ret->at_risk = '\0';
	return r;
}
