/* The accounts of the cluster.  A dump that is loaded replaces the tables of accounts, while the server keeps
 * the old ones in its memory.  So an account is right only if both have it. */
#include <errno.h>
#include <inttypes.h>
#include <nettle/sha1.h>

#include "base/digest.h"
#include "databases/engines/mariadb/maria.h"

/* Bits of "access" in mysql.global_priv. */
#define MAY_SELECT    (UINT64_C(1) << 0)
#define MAY_REPLICATE (UINT64_C(1) << 19)
#define MAY_MONITOR   (UINT64_C(1) << 20)
#define MAY_CONNECT   (UINT64_C(1) << 32)
#define MAY_ALL	      ((UINT64_C(1) << 30) - 1)
#define ACCESS	      "cast(json_value(priv, '$.access') as unsigned)"
#define IS_UNLOCKED   "ifnull(json_extract(priv, '$.account_locked'), 'false') <> 'true'"

#define ACK_RIGHTS	   "replication slave, connection admin"
#define REPLICATION_RIGHTS "select, binlog monitor, binlog admin, " ACK_RIGHTS

enum { ACCOUNT_NAME, ACCOUNT_IS_RIGHT };

uint32_t maria_node_of_account(const char *user)
{
	const char *rest = user ? text_after(user, MARIA_ACK_USER) : NULL;
	int id;

	return rest && number_parse(rest, 1, NODE_ID_MAX, &id) == 0 ? (uint32_t)id : 0;
}

/* What the server stores of the password; caller frees. */
static char *password_hash(const struct instance *in)
{
	uint8_t digest[SHA1_DIGEST_SIZE];
	struct buf text = { 0 };
	struct sha1_ctx sha;

	sha1_init(&sha);
	sha1_update(&sha, MARIA_PASSWORD, (const uint8_t *)in->secret);
	sha1_finish(&sha, sizeof digest, digest);
	sha1_update(&sha, sizeof digest, digest);
	sha1_finish(&sha, sizeof digest, digest);
	buf_puts(&text, "*");
	for (size_t i = 0; i < sizeof digest; i++)
		buf_printf(&text, "%02X", digest[i]);
	return buf_take(&text);
}

/* Each account that is in the table or in the memory.  names: a pattern of LIKE. */
static int list_accounts(struct instance *in, const char *names, uint64_t access, MYSQL_RES **ret,
			 struct err *err)
{
	_cleanup_free_ char *hash = password_hash(in);
	_cleanup_free_ char *sql = xasprintf(
		"select name, max(stored) and max(loaded) from (select user as name, ifnull(" IS_UNLOCKED
		" and ifnull(json_value(priv, '$.x509_issuer'), '') = '%s' and"
		" json_value(priv, '$.authentication_string') = '%s' and " ACCESS " & %" PRIu64 " = %" PRIu64
		", 0) as stored, 0 as loaded from mysql.global_priv where host = '%%' union all"
		" select substring_index(substr(grantee, 2), '''', 1), 0, privilege_type = 'REPLICATION "
		"SLAVE'"
		" from information_schema.user_privileges where right(grantee, 4) = '@''%%''') as accounts"
		" where name like '%s' group by name",
		maria_required_issuer(in), hash, access, access, names);

	return maria_ask(in, sql, ret, err);
}

static void add_account(const struct instance *in, const char *name, const char *rights, struct buf *sql)
{
	_cleanup_free_ char *hash = password_hash(in);
	const char *issuer = maria_required_issuer(in);

	buf_printf(sql, "drop user if exists %s; grant %s on *.* to %s identified by password '%s'", name,
		   rights, name, hash);
	if (*issuer)
		buf_printf(sql, " require issuer '%s'", issuer);
	buf_puts(sql, ";");
}

int maria_plan_replication_account(struct instance *in, struct buf *sql, struct err *err)
{
	static const char may_report[] =
		"select 1 from mysql.tables_priv where user = '" REPLICATION_USER
		"' and concat(db, '.', table_name)"
		" = '" MARIA_REPORTS
		"' and find_in_set('Insert', table_priv) and find_in_set('Update', table_priv)";
	_cleanup_rows_ MYSQL_RES *rows = NULL, *grant = NULL;
	int r = list_accounts(in, REPLICATION_USER, MAY_SELECT | MAY_REPLICATE | MAY_MONITOR | MAY_CONNECT,
			      &rows, err)
			?: maria_ask(in, may_report, &grant, err);
	MYSQL_ROW row = r == 0 ? mysql_fetch_row(rows) : NULL;

	if (r < 0 || (row && streq(row[ACCOUNT_IS_RIGHT], "1") && mysql_num_rows(grant)))
		return r;
	add_account(in, REPLICATION_USER, REPLICATION_RIGHTS, sql);
	buf_puts(sql, "grant insert, update on " MARIA_REPORTS " to " REPLICATION_USER ";");
	return 0;
}

static int plan_may_ack(struct instance *in, nodeset set, struct buf *sql, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = maria_ask(in, "select bit_or(1 << (node - 1)) as nodes from " MARIA_REPORTS " where may_ack",
			  &row, err);

	if (r < 0 || maria_number(row, "nodes") == set)
		return r;
	buf_puts(sql, "begin; update " MARIA_REPORTS " set may_ack = 0;");
	FOR_EACH_NODE(id, set)
		buf_printf(sql,
			   "insert into " MARIA_REPORTS " (node, may_ack) values (%u, 1)"
			   " on duplicate key update may_ack = 1;",
			   id);
	buf_puts(sql, "commit;");
	return 0;
}

int maria_plan_ack_accounts(struct instance *in, nodeset set, struct buf *sql, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	int r = list_accounts(in, MARIA_ACK_USER "%", MAY_REPLICATE | MAY_CONNECT, &rows, err);
	nodeset missing = set;

	if (r < 0)
		return r;
	for (MYSQL_ROW row; (row = mysql_fetch_row(rows));) {
		uint32_t id = maria_node_of_account(row[ACCOUNT_NAME]);

		if (id && !nodeset_has(set, id))
			buf_printf(sql, "drop user if exists %s;", row[ACCOUNT_NAME]);
		else if (id && streq(row[ACCOUNT_IS_RIGHT], "1"))
			missing &= ~node_bit(id);
	}
	FOR_EACH_NODE(id, missing) {
		_cleanup_free_ char *name = xasprintf(MARIA_ACK_USER "%u", id);

		add_account(in, name, ACK_RIGHTS, sql);
	}
	return plan_may_ack(in, set, sql, err);
}

/* ---- the keeper's own account.  The name of a user of the system has no quotes. ---- */

char *maria_keeper_account_sql(const struct instance *in)
{
	return xasprintf(
		"set @repair = if(exists(select 1 from mysql.global_priv where user = '%s' and host ="
		" 'localhost'), 'do 0', 'grant all on *.* to `%s`@localhost identified via unix_socket"
		" with grant option');\n"
		"execute immediate @repair;\n",
		in->user, in->user);
}

/* The open session keeps its rights. */
int maria_plan_keeper_account(struct instance *in, struct buf *sql, struct err *err)
{
	_cleanup_free_ char *check = xasprintf(
		"select priv like '%%\"unix_socket\"%%' and " IS_UNLOCKED " as logs_in, " ACCESS " & %" PRIu64
		" = %" PRIu64 " as may_all from mysql.global_priv where user = '%s' and host = 'localhost'",
		MAY_ALL, MAY_ALL, in->user);
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = maria_ask(in, check, &row, err);

	if (r == 0 && !maria_number(row, "logs_in"))
		buf_printf(sql, "create or replace user `%s`@localhost identified via unix_socket;",
			   in->user);
	if (r == 0 && (!maria_number(row, "logs_in") || !maria_number(row, "may_all")))
		buf_printf(sql, "grant all on *.* to `%s`@localhost with grant option;", in->user);
	return r;
}
