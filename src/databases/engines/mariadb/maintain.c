/* Looks at what the cluster owns in a running server, and repairs it.  No repair is in the log. */
#include <errno.h>
#include <signal.h>

#include "base/clock.h"
#include "base/log.h"
#include "databases/engines/mariadb/maria.h"

#define DAMAGE_MS                                                                                 \
	1500 /* a dump that is loaded drops a table and brings it back; a repair would disturb it \
	      */
#define TERMS_MAX "1000"

/* ---- variables ---- */

static int repair_variables(struct instance *in, bool primary, struct err *err)
{
	_cleanup_free_ char *domain = xasprintf("%u", primary ? 0 : MARIA_OWN_DOMAIN);
	const struct {
		const char *name, *value;
	} variables[] = {
		{ "sync_binlog", "1" },
		{ "innodb_flush_log_at_trx_commit", "1" },
		{ "binlog_format", "ROW" },
		{ "gtid_strict_mode", "1" },
		{ "gtid_domain_id", domain },
		{ "rpl_semi_sync_slave_enabled", !primary && maria.acknowledges ? "1" : "0" },
		{ "event_scheduler", primary && maria_runs_events(in) ? "ON" : "OFF" },
		{ "read_only", primary ? "0" : "1" },
	};
	_cleanup_(buf_done) struct buf sql = { 0 };
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r;

	for (size_t i = 0; i < ARRAY_SIZE(variables); i++)
		buf_printf(&sql, "%s @@global.%s as %s", i ? "," : "select", variables[i].name,
			   variables[i].name);
	r = maria_ask(in, sql.s, &row, err);
	for (size_t i = 0; r == 0 && i < ARRAY_SIZE(variables); i++) {
		const char *name = variables[i].name, *value = variables[i].value,
			   *is = maria_text(row, name);
		_cleanup_free_ char *set = xasprintf("set global %s = %s", name, value);

		if (streq(is, value) || streq(is, streq(value, "1")   ? "ON"
						  : streq(value, "0") ? "OFF"
								      : value))
			continue;
		log_notice("setting %s to %s; it was %s", name, value, is);
		r = maria_change(in, set, err);
	}
	return r;
}

/* ---- tables and accounts ---- */

int maria_plan_tables(struct instance *in, struct buf *sql, struct err *err)
{
	_cleanup_free_ char *foreign =
		xasprintf(" from " MARIA_TERMS " where identity <> '%s'", in->memory.identity);
	_cleanup_free_ char *check =
		xasprintf("select 1 from " MARIA_REPORTS " limit 0; select 1%s", foreign);
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	struct err why = { 0 };
	int r = maria_ask(in, check, &rows, &why);

	if (r < 0 && r != -ENOENT)
		return err_set(err, r, "%s", why.text);
	if (r == -ENOENT)
		buf_puts(sql, "create table if not exists " MARIA_TERMS " (major bigint unsigned primary key,"
			      " from_major bigint unsigned, from_minor bigint unsigned, identity varchar(64))"
			      " engine = InnoDB;"
			      "create table if not exists " MARIA_REPORTS " (node int primary key,"
			      " session bigint unsigned, has bigint unsigned not null default 0,"
			      " may_ack bool not null default 0) engine = InnoDB;");
	if (r == -ENOENT || mysql_num_rows(rows))
		buf_printf(sql, "delete%s;", foreign);
	return 0;
}

int maria_read_terms(struct instance *in, char **ret, struct err *err)
{
	static const char sql[] =
		"select group_concat('(', concat_ws(',', major, from_major, from_minor, quote(identity)), ')'"
		" order by major) as terms from (select * from " MARIA_TERMS
		" order by major desc limit " TERMS_MAX ") as newest";
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = maria_ask(in, sql, &row, err);

	if (r == 0)
		*ret = xstrdup(maria_text(row, "terms"));
	return r;
}

static int plan_terms(struct instance *in, struct buf *sql, struct err *err)
{
	_cleanup_free_ char *terms = NULL;
	int r = maria_read_terms(in, &terms, err);

	assert(maria.terms);
	if (r == 0 && !streq(terms, maria.terms))
		buf_printf(sql,
			   "begin; delete from " MARIA_TERMS "; insert into " MARIA_TERMS
			   " values %s; commit;",
			   maria.terms);
	return r;
}

/* A replica has the account for replication, too, because the others connect before its promotion.
 * Returns 1 if a missing table hides the rest. */
static int plan_repair(struct instance *in, bool primary, struct buf *sql, struct err *err)
{
	int r = maria_plan_tables(in, sql, err);

	if (r == 0 && sql->len)
		return 1;
	r = r ?: maria_plan_keeper_account(in, sql, err) ?: maria_plan_replication_account(in, sql, err);
	if (r < 0 || !primary)
		return r;
	return plan_terms(in, sql, err) ?: maria_plan_ack_accounts(in, maria.waited, sql, err);
}

static int repair_objects(struct instance *in, bool primary, struct findings *ret, struct err *err)
{
	_cleanup_(buf_done) struct buf sql = { 0 }, rest = { 0 };
	int r = plan_repair(in, primary, &sql, err), more = r;

	if (r < 0)
		return r;
	maria.damaged_ms = sql.len ? maria.damaged_ms ?: monotonic_ms() : 0;
	if (!sql.len)
		return 0;
	if (monotonic_ms() - maria.damaged_ms < DAMAGE_MS) {
		finding_add(ret->problem,
			    "accounts or tables of the cluster were changed, and are being repaired");
		return 0;
	}
	log_notice("repairing accounts or tables of the cluster");
	r = maria_change(in, sql.s, err);
	if (r == 0 && more)
		r = MIN(plan_repair(in, primary, &rest, err), 0) ?: maria_change(in, rest.s, err);
	if (r == 0)
		maria.damaged_ms = 0;
	return r;
}

/* ---- the roles ---- */

static int check_replica(struct instance *in, struct findings *ret, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *status = NULL;
	int r = maria_ask(in, "show slave status", &status, err);

	if (maria.own_writes.differ)
		finding_add(ret->obstacle, "%s, so it needs a new copy",
			    maria.crash_damage ? "a crash or a replication filter may have cost it rows"
					       : "somebody has written to this replica");
	/* The text of the error may have data of users. */
	if (r == 0 && maria.receives && maria_number(status, "Last_SQL_Errno") &&
	    !streq(maria_text(status, "Slave_SQL_Running"), "Yes"))
		finding_add(ret->obstacle, "replication has failed with error %s; see %s",
			    maria_text(status, "Last_SQL_Errno"), in->log_path);
	return r;
}

/* No position counts MARIA_OWN_DOMAIN, and only a promotion can make it a part of the database. */
static int check_primary(struct instance *in, struct findings *ret, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = maria_ask(in, "select @@gtid_binlog_pos as gtids", &row, err);

	if (r == 0 && gtid_find(maria_text(row, "gtids"), MARIA_OWN_DOMAIN).number) {
		log_err("the primary is killed, because a client has written to the GTID domain %u",
			MARIA_OWN_DOMAIN);
		(void)kill(in->server, SIGKILL);
	}
	maria_offer_copies(in);
	if (r == 0 && maria.waited)
		r = MIN(maria_waits_for(in, one_of(maria.waited), err), 0);
	return r ?: maria_check_events(in, ret, err);
}

/* A lock only puts a repair off. */
int maria_maintain(struct instance *in, bool primary, struct findings *ret, struct err *err)
{
	struct err why = { 0 };
	int r = repair_variables(in, primary, &why);

	assert(primary == maria.serving);
	if (r == 0 || r == -EBUSY)
		r = repair_objects(in, primary, ret, &why);
	if (r == -EBUSY && maria.damaged_ms) {
		maria.locked_out_ms = monotonic_ms();
		finding_add(ret->problem,
			    "a lock keeps the accounts or tables of the cluster from being repaired");
	}
	if (r == 0 || r == -EBUSY)
		r = primary ? check_primary(in, ret, &why) : check_replica(in, ret, &why);
	if (r == 0 || r == -EBUSY) {
		maria_watch_certificate(in, ret);
		maria_maintain_tls(in, ret);
	}
	if (!maria_has_backup(in))
		finding_add(ret->problem, "this node cannot send or get a new copy; install mariadb-backup");
	if (primary)
		maria_check_settings(in, ret);
	if (maria.own)
		(void)maria_connect_own(in, &maria.side, MARIA_ANSWER_MS, NULL); /* while there is room */
	return r == 0 || r == -EBUSY ? 0 : err_set(err, r, "%s", why.text);
}
