/* Where the log of a server ends, and whether it is a part of the primary's. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>

#include "base/clock.h"
#include "base/log.h"
#include "replicas/mariadb/maria.h"

#define LOOK_MS	      2
#define START_MS      10000
#define START_LOOK_MS 20

/* A list of domain-server-number.  Each transaction raises the number of one domain, and so their sum. */
struct log_position maria_parse_position(const char *gtids)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };
	struct log_position position = { .major = 1 };

	strlist_split(&list, gtids, ",");
	FOR_ALL(gtid, list) {
		uint64_t number = strrchr(gtid, '-') ? strtoull(strrchr(gtid, '-') + 1, NULL, 10) : 0;

		position.minor += number;
		if (strtoul(gtid, NULL, 10) == MARIA_TERM_DOMAIN)
			position.major = number;
	}
	text_printf(position.text, sizeof position.text, "GTID %s", *gtids ? gtids : "none");
	return position;
}

static int read_position(struct instance *in, struct log_position *ret, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = maria_ask(in, "select @@gtid_binlog_pos as gtids", &row, err);

	if (r == 0)
		*ret = maria_parse_position(maria_text(row, "gtids"));
	return r;
}

static int check_applied(struct instance *in, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *status = NULL;
	struct log_position applied = { 0 };
	int r = maria_ask(in, "show slave status", &status, err) ?: read_position(in, &applied, err);

	if (r < 0 || applied.minor >= maria_parse_position(maria_text(status, "Gtid_IO_Pos")).minor)
		return r;
	if (streq(maria_text(status, "Slave_SQL_Running"), "Yes"))
		return err_set(err, -EAGAIN, "the server is still applying its relay log");
	return err_set(err, -ENODATA, "the server cannot apply its relay log: %s",
		       *maria_text(status, "Last_SQL_Error") ? maria_text(status, "Last_SQL_Error")
							     : "replication was stopped");
}

int maria_settle(struct instance *in, int64_t timeout_ms, struct err *err)
{
	int64_t end_ms = monotonic_ms() + timeout_ms;
	int r;

	if (!maria.receives)
		return 0;
	r = maria_change(in, "stop slave io_thread", MARIA_CHANGE_MS, err);
	if (r < 0)
		return r;
	while ((r = check_applied(in, err)) == -EAGAIN && monotonic_ms() < end_ms)
		(void)poll(NULL, 0, LOOK_MS);
	r = r ?: maria_change(in, "stop slave", MARIA_CHANGE_MS, err) ?: maria_note_receiving(in, false, err);
	maria.receives = r < 0;
	return r;
}

/* A server that is starting is waited for, so that a group can go online right after its instances. */
int maria_position(struct instance *in, struct log_position *ret, struct err *err)
{
	int64_t end_ms = monotonic_ms() + START_MS;
	int r = maria_settle(in, MARIA_ANSWER_MS, err);

	if (r < 0)
		return r;
	do
		r = read_position(in, ret, err);
	while (r < 0 && monotonic_ms() < end_ms && !server_has_ended(in, START_LOOK_MS));
	return r;
}

/* The row of each term says where the term before it has ended. */
static int find_fit(struct instance *in, struct comparison *c, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	_cleanup_free_ char *sql = NULL;
	struct err why = { 0 };
	int settled = maria_settle(in, MARIA_ANSWER_MS, &why), r;

	if (settled < 0 && settled != -ENODATA)
		return err_set(err, settled, "%s", why.text);
	if (read_position(in, &c->own, err) < 0)
		return err_set(err, -EINTR, "the server is starting"); /* no fault: the keeper asks again */
	sql = xasprintf("select from_minor from " MARIA_TERMS " where from_major = %" PRIu64, c->own.major);
	r = maria_query(in, &maria.remote, sql, &row, err);
	if (r < 0)
		return r;
	c->fork = c->own.major == c->primary.major ? c->primary.minor : maria_number(row, "from_minor");
	if (settled < 0)
		log_err("%s", why.text);
	if (settled < 0 || c->own.minor > c->fork)
		c->fit = FIT_DIVERGED_FAR;
	else
		c->fit = maria.refused ? FIT_TOO_OLD : FIT_FOLLOWS;
	return 0;
}

int maria_compare(struct instance *in, uint32_t primary, bool own, struct comparison *ret, struct err *err)
{
	static const char sql[] = "select @@gtid_binlog_pos as gtids, identity from " MARIA_TERMS
				  " where not @@read_only order by major desc limit 1";
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = maria_connect_remote(in, primary, err) ?: maria_query(in, &maria.remote, sql, &row, err);

	if (r < 0)
		return r;
	if (!mysql_num_rows(row))
		return err_set(err, -EAGAIN, "%s is not the primary yet", in->names[primary]);
	*ret = (struct comparison){ .fit = FIT_FOLLOWS,
				    .primary = maria_parse_position(maria_text(row, "gtids")) };
	text_printf(ret->identity, sizeof ret->identity, "%s", maria_text(row, "identity"));
	if (own && !streq(ret->identity, in->memory.identity))
		return err_set(err, -EEXIST, "%s has another database than the primary; move it away",
			       in->data_dir);
	return own ? find_fit(in, ret, err) : 0;
}
