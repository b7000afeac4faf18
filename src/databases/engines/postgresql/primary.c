/* The server as the primary. */
#include <errno.h>
#include <signal.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/log.h"
#include "databases/engines/postgresql/peer.h"
#include "databases/engines/postgresql/pgbackrest.h"

#define SET_UP_AFTER_MS 500 /* the first commits of a new primary come first */
#define ASK_EVERY_MS	1
#define DELAYS_EVERY_MS 25

/* ---- promotion ---- */

/* The server takes the first number for which it finds no history.  A lower one may be in use on a node that
 * was promoted and lost before anybody heard of it. */
static int reserve_timelines(const struct instance *in, uint32_t from, uint32_t wanted, struct err *err)
{
	AS_USER(in);

	for (uint32_t timeline = from + 1; timeline < wanted; timeline++) {
		static const char text[] = "# This number is not used.\n";
		_cleanup_free_ char *path = xasprintf("%s/pg_wal/%08X.history", in->data_dir, timeline);
		int r = file_write(path, text, strlen(text), 0600, false, err);

		if (r < 0 && r != -EEXIST)
			return r;
	}
	return 0;
}

static bool is_promoted(struct instance *in, const struct log_position *from)
{
	_cleanup_rows_ PGresult *row = NULL;

	if (monotonic_ms() >= pg.end_delays_ms) {
		pg_end_delays(in);
		pg.end_delays_ms = monotonic_ms() + DELAYS_EVERY_MS;
	}
	return pg_ask(in, "select pg_is_in_recovery()", &row, NULL) == 0 && *PQgetvalue(row, 0, 0) == 'f';
}

/* Before that, the server would take a reserved timeline for its own, or give up looking for its checkpoint.
 * If the log ends with a segment, the title of the process names the next one, which is missing. */
static bool reads_its_log(struct instance *in, const struct log_position *from)
{
	_cleanup_free_ char *file = NULL, *last = NULL;
	char wanted[17];

	if (pg.own || pg_find_process(in, "startup recovering", NULL))
		return true;
	if (!pg_find_process(in, "startup waiting for", &file) || sscanf(file, "%*8s%16s", wanted) != 1)
		return false;
	last = pg_segment_of(in, from->minor - 1);
	return strspn(wanted, "0123456789ABCDEF") == strlen(last) && strcmp(wanted, last) > 0;
}

static int await(struct instance *in, bool (*is_done)(struct instance *in, const struct log_position *from),
		 const struct log_position *from, int64_t end_ms, struct err *err)
{
	while (!is_done(in, from)) {
		if (server_has_ended(in, ASK_EVERY_MS)) {
			_cleanup_free_ char *why = server_last_error(in);

			return err_set(err, -ECHILD, "the server has ended: %s", why);
		}
		if (monotonic_ms() > end_ms)
			return err_set(err, -ETIMEDOUT, "the server is still replaying its WAL");
	}
	return 0;
}

static int check_promotion(const struct instance *in, const struct log_position *from, uint32_t timeline,
			   struct err *err)
{
	_cleanup_free_ char *promote = xasprintf("%s/promote", in->data_dir), *history = NULL;
	uint64_t end;
	AS_USER(in);

	(void)unlink(promote);
	history = history_read(in->data_dir, timeline);
	end = history ? history_end_of(history, (uint32_t)from->major) : 0;
	if (wal_newest_timeline(in->data_dir) != timeline || !end)
		return err_set(err, -EIO, "the server has not begun timeline %u", timeline);
	if (end < from->minor)
		return err_set(err, -ENODATA,
			       "the server has replayed its WAL only to " LSN_FORMAT ", not to " LSN_FORMAT,
			       LSN(end), LSN(from->minor));
	return 0;
}

/* Without hot_standby a server may have lower limits than the last primary. */
static int start_cold(struct instance *in, int64_t end_ms, struct err *err)
{
	server_stop(in, end_ms);
	pg.cold = true;
	return server_start(in, false, err);
}

static int promote_server(struct instance *in, const struct log_position *from, uint32_t timeline,
			  struct ack_set set, int64_t end_ms, struct err *err)
{
	int r;

	wal_hold_end(in);
	pg.waited = set;
	r = pg_reload(in, err) ?: await(in, reads_its_log, from, end_ms, err);
	r = r ?: reserve_timelines(in, (uint32_t)from->major, timeline, err);
	r = r ?: pg_keep_last_segment(in, from, err);
	r = r ?: pg_put_file(in, "promote", "", err);
	if (r < 0)
		return r;
	(void)kill(in->server, SIGUSR1);
	pg.end_delays_ms = monotonic_ms() + 2 * (int64_t)DELAYS_EVERY_MS;
	return await(in, is_promoted, from, end_ms, err);
}

int pg_promote(struct instance *in, const struct log_position *from, uint64_t major, struct ack_set set,
	       int64_t end_ms, struct err *err)
{
	int r = *pg.raised ? -ECHILD : promote_server(in, from, (uint32_t)major, set, end_ms, err);
	_cleanup_free_ char *begun = NULL;

	{
		AS_USER(in);

		begun = r == -ECHILD ? history_read(in->data_dir, (uint32_t)major) : NULL;
	}
	if (r == -ECHILD && !begun)
		r = start_cold(in, end_ms, err)
			    ?: promote_server(in, from, (uint32_t)major, set, end_ms, err);
	r = unlogged_reveal(in, r < 0 ? NULL : err) ?: r ?: check_promotion(in, from, (uint32_t)major, err);
	pg.set_up_ms = monotonic_ms() + SET_UP_AFTER_MS;
	if (r == 0 &&
	    in->peer.promotion.id) /* the user may have the password of the peer's cluster, or be missing */
		(void)pg_set_up_user(in, NULL);
	return r;
}

/* ---- checkpoints ---- */

/* 1: the last checkpoint that was asked for has ended. */
static int run_checkpoints(struct instance *in, struct err *err)
{
	int r = pg.background ? pg_has_ended(&pg.background, err) : 1;

	if (r != 1)
		return r;
	if (pg.background && pg.checkpoints)
		pg.checkpoints--;
	if (!pg.checkpoints) {
		pg_close(&pg.background);
		return 1;
	}
	r = pg_connect_own(in, &pg.background, err);
	if (r == 0 && !PQsendQuery(pg.background, "checkpoint"))
		pg_close(&pg.background);
	return r;
}

/* ---- the replicas that commits wait for ---- */

#define NOT_READ UINT64_MAX

/* Whether commits wait at all is set by the checkpointer, which reads its settings between two checkpoints.
 * The one that runs may have begun just before the signal. */
int pg_wait_for(struct instance *in, struct ack_set set, struct err *err)
{
	bool begins = set.acks && !pg.waited.acks;
	pid_t checkpointer;
	int r;

	if (set.acks > MAX(pg.waited.acks, 1))
		pg.recounted = NOT_READ;
	pg.waited = set;
	r = pg_reload(in, err);
	if (r < 0 || !begins)
		return r;
	checkpointer = pg_find_process(in, "checkpointer", NULL);
	if (!checkpointer || kill(checkpointer, SIGHUP) < 0) {
		pg.waited = one_of(0);
		return err_set(err, -ESRCH, "the server has no checkpointer");
	}
	pg_close(&pg.background);
	pg.checkpoints = 2;
	return 0;
}

/* A new session has the new setting only when the server has signalled it to all senders.  Each reads it
 * after its next piece of log, before it takes another answer.  The checkpoint writes such a piece. */
static int begin_recount(struct instance *in, const char *names, struct err *err)
{
	_cleanup_rows_ PGresult *rows = NULL;
	int r;

	pg_close(&pg.own);
	r = pg_ask(in, "select current_setting('synchronous_standby_names'), pg_current_wal_flush_lsn()",
		   &rows, err);
	if (r == 0 && streq(PQgetvalue(rows, 0, 0), names)) {
		pg.recounted = lsn_parse(PQgetvalue(rows, 0, 1));
		pg.checkpoints = 1;
	}
	return r;
}

/* Each sender takes a new setting in its own time.  One between two streams (startup) keeps its old priority,
 * for hours if its replica has died.  But it releases no commit, and takes the setting when it streams. */
int pg_waits_for(struct instance *in, struct ack_set set, struct err *err)
{
	static const char sql[] = "select current_setting('synchronous_standby_names'), null union all"
				  " select application_name, sent_lsn from pg_stat_replication"
				  " where sync_priority > 0 and state <> 'startup'";
	_cleanup_free_ char *names = pg_standby_names(in, set);
	_cleanup_rows_ PGresult *rows = NULL;
	bool in_force = false, stranger = false;
	int r = run_checkpoints(in, err);

	if (r == 1 && pg.recounted == NOT_READ)
		return begin_recount(in, names, err);
	if (r != 1 || (r = pg_ask(in, sql, &rows, err)) < 0)
		return r;
	for (int i = 0; i < PQntuples(rows); i++) {
		uint32_t id = instance_node(in, PQgetvalue(rows, i, 0));

		if (streq(PQgetvalue(rows, i, 0), names))
			in_force = true;
		else
			stranger |= !id || !nodeset_has(set.members, id) ||
				    (pg.recounted && lsn_parse(PQgetvalue(rows, i, 1)) <= pg.recounted);
	}
	if (in_force && !stranger)
		pg.recounted = 0;
	return in_force && !stranger;
}

static void set_up(struct instance *in)
{
	struct err err = { 0 };

	if (!pg.set_up && monotonic_ms() >= pg.set_up_ms) {
		pg.set_up = pg_set_up_user(in, &err) == 0;
		pg.set_up_ms = monotonic_ms() + PG_ANSWER_MS;
		pg.checkpoints += pg.set_up && !pg.checkpoints;
		if (!pg.set_up && err.code != -EINTR)
			log_err("cannot set up the user " REPLICATION_USER ": %s", err.text);
	}
	(void)run_checkpoints(in, NULL);
}

/* The last two columns of the rows are the name of a sender and its position. */
static void add_senders(const struct instance *in, const PGresult *rows, struct replicas *ret)
{
	for (int i = 0, last = PQnfields(rows) - 1; i < PQntuples(rows); i++) {
		uint32_t id = instance_node(in, PQgetvalue(rows, i, last - 1));

		if (!id)
			continue;
		ret->streaming |= node_bit(id);
		ret->has[id] = MAX(ret->has[id], lsn_parse(PQgetvalue(rows, i, last)));
	}
}

static int look_as_leader(struct instance *in, struct replicas *ret, struct err *err)
{
	static const char sql[] =
		"select greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()), application_name, "
		"flush_lsn"
		" from (select) as server left join pg_stat_replication on state = 'streaming'";
	_cleanup_rows_ PGresult *rows = NULL;
	int r = pg_ask(in, sql, &rows, err);

	if (r < 0)
		return r;
	*ret = (struct replicas){ .flushed = lsn_parse(PQgetvalue(rows, 0, 0)), .waits_as_told = true };
	add_senders(in, rows, ret);
	return 0;
}

/* The place of the next record lies behind the header of a page that is still empty. */
static uint64_t end_of_last_record(const struct instance *in, uint64_t insert_lsn)
{
	constexpr uint64_t page = 8192;
	constexpr uint64_t page_header = 24;
	constexpr uint64_t segment_header = 40;
	uint64_t offset = insert_lsn % page;
	bool is_empty = offset == page_header ||
			(offset == segment_header && insert_lsn % (pg_segment_size(in) ?: page) == offset);

	return insert_lsn - (is_empty ? offset : 0);
}

static int look_as_primary(struct instance *in, struct replicas *ret, struct err *err)
{
	static const char sql[] =
		"select substr(pg_walfile_name(pg_current_wal_flush_lsn()), 1, 8), "
		"pg_current_wal_flush_lsn(),"
		" current_setting('synchronous_standby_names'),"
		" (select sum(oid::int8) from pg_subscription where " PG_SUBSCRIPTION_AT_RISK "),"
		" pg_current_wal_insert_lsn(), application_name, flush_lsn"
		" from (select) as server left join pg_stat_replication"
		" on state = 'streaming' and usename = '" REPLICATION_USER "'";
	_cleanup_free_ char *names = pg_standby_names(in, pg.waited);
	_cleanup_rows_ PGresult *rows = NULL;
	int r = pg_recall(in, sql, &rows, err);

	/* The server may not have read our last change yet.  A new session has what the server has. */
	if (r == 0 && !streq(PQgetvalue(rows, 0, 2), names)) {
		PQclear(TAKE_PTR(rows));
		pg_close(&pg.own);
		r = pg_ask(in, sql, &rows, err);
	}
	if (r < 0)
		return r;
	*ret = (struct replicas){ .major = strtoull(PQgetvalue(rows, 0, 0), NULL, 16),
				  .flushed = lsn_parse(PQgetvalue(rows, 0, 1)),
				  .boundary = end_of_last_record(in, lsn_parse(PQgetvalue(rows, 0, 4))),
				  .risks = strtoull(PQgetvalue(rows, 0, 3), NULL, 10),
				  .waits_as_told = streq(PQgetvalue(rows, 0, 2), names) };
	if (!ret->waits_as_told)
		pg.waited = one_of(0); /* so the next set comes into force with all precautions */
	add_senders(in, rows, ret);
	set_up(in);
	return 0;
}

int pg_look_at_replicas(struct instance *in, struct replicas *ret, struct err *err)
{
	return in->peer.leads ? look_as_leader(in, ret, err) : look_as_primary(in, ret, err);
}

/* The last checkpoint begins when all sessions have ended. */
static bool shuts_down(struct instance *in, const struct log_position *from)
{
	struct control control;
	AS_USER(in);

	pg_end_consumers(in);
	return control_read(in->data_dir, false, &control, NULL) == 0 &&
	       (control.state == CONTROL_SHUTTING_DOWN || control.state == CONTROL_SHUT_DOWN);
}

bool pg_end_sessions(struct instance *in, int64_t end_ms)
{
	if (!in->server)
		return true;
	pg_stop(in, 0);
	return await(in, shuts_down, NULL, end_ms, NULL) == 0;
}
