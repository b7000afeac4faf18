/* The server as a replica. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/portable.h"
#include "databases/engines/postgresql/peer.h"

#define DISCONNECT_MS 10000
#define DELAY_TRIES   5
#define EAGER_MS      1000
#define DISK_GAP_MS   2000 /* between two syncs of a replica that connects */

/* Without the password no new receiver gets in, whenever the server reads its new setting. */
int pg_disconnect(struct instance *in, struct err *err)
{
	_cleanup_free_ char *password = xasprintf("%s/" PG_RECEIVER_PASSWORD, in->run_dir);
	_cleanup_close_ int fd = -1;
	pid_t receiver;
	int r;

	if (unlink(password) < 0 && errno != ENOENT)
		return err_set(err, -errno, "cannot remove %s: %s", password, strerror(errno));
	peer_compare_end();
	receiver = pg_find_process(in, "walreceiver", NULL);
	fd = receiver ? pidfd_open(receiver, 0) : -1;
	pg.upstream = 0;
	pg_end_slot_sync(in);
	r = pg_reload(in, err);
	if (fd < 0)
		return r;
	(void)pidfd_send_signal(fd, SIGTERM, NULL, 0);
	if (poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, DISCONNECT_MS) > 0)
		return r;
	if (!pg_waits_for_disk(in, receiver))
		(void)pidfd_send_signal(fd, SIGKILL, NULL,
					0); /* the server ends, too, and is started again */
	return err_set(err, -ETIMEDOUT, "the process that receives the WAL does not end");
}

void pg_set_position(struct log_position *position, uint64_t timeline, uint64_t lsn)
{
	*position = (struct log_position){ .major = timeline, .minor = lsn };
	text_printf(position->text, sizeof position->text, LSN_FORMAT " on timeline %" PRIu64, LSN(lsn),
		    timeline);
}

/* Scans the WAL from the replay LSN.  If the session is closed or slow, the last known LSN is used, because
 * a scan from the restartpoint would prolong the outage. */
static int read_position(struct instance *in, struct log_position *ret, bool *ret_behind, struct err *err)
{
	_cleanup_rows_ PGresult *row = NULL;
	struct wal_end end;
	int r;

	if (pg.own && pg_query(in, &pg.own, "select pg_last_wal_replay_lsn()", 100, &row, NULL) == 0)
		pg.replayed = lsn_parse(PQgetvalue(row, 0, 0));
	AS_USER(in);

	if (!in->server)
		wal_drop_empty_timelines(in->data_dir);
	r = wal_find_end(in->data_dir, pg.replayed, &end, err);
	if (r < 0)
		return r;
	pg_set_position(ret, end.timeline, end.lsn);
	*ret_behind = pg.replayed && pg.replayed < end.lsn;
	pg.empty_timeline = in->server && wal_newest_timeline(in->data_dir) > end.timeline;
	return 0;
}

/* Whether it wins or follows, the server must first replay its log.  So that begins during the election. */
int pg_position(struct instance *in, struct log_position *ret, struct err *err)
{
	bool behind = false;
	int r = read_position(in, ret, &behind, err);

	if (behind)
		pg_end_delays(in);
	return r;
}

char *pg_segment_of(const struct instance *in, uint64_t lsn)
{
	AS_USER(in);
	uint64_t size = wal_segment_size(in->data_dir) ?: 1;

	return xasprintf("%08X%08X", (unsigned)(lsn >> 32), (unsigned)((lsn & UINT32_MAX) / size));
}

static int read_history(struct instance *in, uint64_t timeline, PGresult **ret, struct err *err)
{
	_cleanup_free_ char *sql = xasprintf(
		"select encode(pg_read_binary_file('pg_wal/%08X.history'), 'escape')", (unsigned)timeline);

	return pg_query(in, &pg.remote, sql, PG_ANSWER_MS, ret, err);
}

struct control pg_read_control(const struct instance *in)
{
	struct control control = { 0 };
	AS_USER(in);

	(void)control_read(in->data_dir, false, &control, NULL);
	return control;
}

int pg_check_rewind(const struct instance *in, bool checkpointed, struct err *err)
{
	if (!checkpointed)
		return err_set(err, -EAGAIN, "the rewind waits for the first checkpoint of the new primary");
	/* pg_rewind takes back only the part of the log that the control file knows of. */
	if (pg_read_control(in).state != CONTROL_IN_ARCHIVE_RECOVERY)
		return err_set(err, -EINPROGRESS,
			       "the rewind waits until the server has recovered from its crash");
	return 0;
}

/* oldest: the first segment that the primary has.  checkpointed: pg_rewind would see its timeline. */
static int find_fit(struct instance *in, const char *oldest, bool checkpointed, struct comparison *c,
		    struct err *err)
{
	_cleanup_rows_ PGresult *history = NULL;
	_cleanup_free_ char *needed = NULL;
	int r = pg_position(in, &c->own, err);

	if (r == -ENODATA && in->memory.state != DATA_COMPLETE) {
		c->fit = FIT_TOO_OLD;
		return 0;
	}
	r = r ?: read_history(in, c->primary.major, &history, err);
	if (r < 0)
		return r;
	c->fork = c->own.major == c->primary.major
			  ? c->primary.minor
			  : history_end_of(PQgetvalue(history, 0, 0), (uint32_t)c->own.major);
	needed = pg_segment_of(in, c->own.minor);
	if (c->own.minor <= c->fork)
		c->fit = strcmp(needed, oldest) < 0 ? FIT_TOO_OLD : FIT_FOLLOWS;
	else
		c->fit = c->fork && c->own.major != c->primary.major ? FIT_DIVERGED : FIT_DIVERGED_FAR;
	return c->fit == FIT_DIVERGED ? pg_check_rewind(in, checkpointed, err) : 0;
}

/* The server would notice a diverged log by itself, but only after it had reported its position to the
 * primary, which may take that for an acknowledgement. */
int pg_compare(struct instance *in, uint32_t primary, bool own, struct comparison *ret, struct err *err)
{
	static const char sql[] =
		"select substr(pg_walfile_name(pg_current_wal_flush_lsn()), 1, 8), "
		"pg_current_wal_flush_lsn(),"
		" (select system_identifier from pg_control_system()),"
		" (select timeline_id from pg_control_checkpoint()),"
		" (select min(substr(name, 9) collate \"C\") from pg_ls_waldir() where length(name) = 24)"
		" where not pg_is_in_recovery()";
	_cleanup_rows_ PGresult *row = NULL;
	int r;

	if (peer_may_have_written(in))
		return peer_compare(in, primary, own, ret, err);
	r = pg_connect_remote(in, primary, err) ?: pg_query(in, &pg.remote, sql, PG_ANSWER_MS, &row, err);
	if (r < 0)
		return r;
	if (!PQntuples(row))
		return err_set(err, -EAGAIN, "%s is not the primary yet", in->names[primary]);
	*ret = (struct comparison){ .fit = FIT_FOLLOWS };
	pg_set_position(&ret->primary, strtoull(PQgetvalue(row, 0, 0), NULL, 16),
			lsn_parse(PQgetvalue(row, 0, 1)));
	text_printf(ret->identity, sizeof ret->identity, "%llu", strtoull(PQgetvalue(row, 0, 2), NULL, 10));
	if (own && !streq(ret->identity, in->memory.identity))
		return err_set(err, -EEXIST, "%s has another database than the primary; move it away",
			       in->data_dir);
	return own ? find_fit(in, PQgetvalue(row, 0, 4),
			      strtoull(PQgetvalue(row, 0, 3), NULL, 10) == ret->primary.major, ret, err)
		   : 0;
}

/* A server that has heard of a timeline insists on it, even if that primary was lost before it sent a record.
 */
int pg_follow(struct instance *in, uint32_t primary, struct err *err)
{
	int r = pg_end_adoption(in, err);

	if (r == 0 && pg.empty_timeline) {
		server_stop(in, monotonic_ms() + DISCONNECT_MS);
		r = server_start(in, false, err);
	}
	r = r ?: pg_write_password(in, PG_RECEIVER_PASSWORD, primary, err);
	pg_close(&pg.remote);
	pg.upstream = primary;
	pg.hurries = true;
	pg.eager_until_ms = monotonic_ms() + EAGER_MS;
	return r < 0 ? r : pg_reload(in, err);
}

/* Readers that are idle hold nothing.  The replay would sleep up to a second before it looks again. */
void pg_end_delays(struct instance *in)
{
	static const char sql[] =
		"select pg_wal_replay_resume() where case when pg_is_in_recovery() then "
		"pg_is_wal_replay_paused() end;"
		"select (select count(pg_terminate_backend(pid)) from pg_stat_activity"
		"  where backend_type = 'client backend' and state <> 'idle' and pid <> pg_backend_pid())"
		" from pg_stat_activity where backend_type = 'startup'"
		" and (wait_event like 'RecoveryConflict%' or wait_event_type in ('Lock', 'BufferPin', "
		"'Buffer'))";

	for (int i = 0; i < DELAY_TRIES && pg.own; i++) {
		_cleanup_rows_ PGresult *row = NULL;
		pid_t replay;

		if (pg_ask(in, sql, &row, NULL) < 0 || !PQntuples(row))
			return;
		if (i == 0 && !streq(PQgetvalue(row, 0, 0), "0"))
			log_notice("ending %s sessions, because readers hold up the replay",
				   PQgetvalue(row, 0, 0));
		(void)poll(NULL, 0, 1);
		replay = pg_find_process(in, "startup", NULL);
		if (replay)
			(void)kill(replay, SIGHUP);
	}
}

/* A new timeline takes several syncs before its first record.  To end the receiver then costs a restart of
 * the server (pg_follow()). */
static bool is_held_up_by_disk(const struct instance *in, const struct upstream *look)
{
	if (pg.upstream && pg_waits_for_disk(in, look->streaming ? look->receiver : 0))
		pg.held_up_until_ms = monotonic_ms() + DISK_GAP_MS;
	return monotonic_ms() < pg.held_up_until_ms;
}

/* The log that has arrived may end within a record.  Then the server waits for the rest, and has no lag. */
static int look_upstream(struct instance *in, struct upstream *ret, struct err *err)
{
	static const char sql[] =
		"select received_tli, flushed_lsn, greatest(latest_end_lsn, flushed_lsn), replayed,"
		" status = 'streaming',"
		" flushed_lsn > replayed and not exists (select from pg_stat_activity"
		"  where backend_type = 'startup' and wait_event = 'RecoveryWalStream'), pid,"
		" now() - last_msg_receipt_time > nullif(current_setting('wal_receiver_timeout')::interval, "
		"'0')"
		" from pg_last_wal_replay_lsn() as replayed left join pg_stat_wal_receiver on true";
	_cleanup_rows_ PGresult *row = NULL;
	uint64_t sent;
	int r = pg_recall(in, sql, &row, err);

	if (r < 0)
		return r;
	ret->ready = true;
	ret->receiver = (pid_t)strtol(PQgetvalue(row, 0, 6), NULL, 10);
	/* The receiver has no time limit while it hangs, or asks a server that has died for its history. */
	ret->streaming = *PQgetvalue(row, 0, 4) == 't' && *PQgetvalue(row, 0, 7) != 't';
	ret->connecting = is_held_up_by_disk(in, ret);
	ret->received = ret->applied = pg.replayed = lsn_parse(PQgetvalue(row, 0, 3));
	if (pg.hurries != (pg.upstream && !ret->streaming)) {
		pg.hurries = !pg.hurries;
		(void)pg_reload(in, NULL); /* the next chores try again */
	}
	if (pg.hurries)
		pg_end_delays(in);
	if (!ret->streaming)
		return 0;
	sent = lsn_parse(PQgetvalue(row, 0, 2));
	ret->major = strtoull(PQgetvalue(row, 0, 0), NULL, 10);
	ret->flushed = MAX(lsn_parse(PQgetvalue(row, 0, 1)), ret->applied);
	ret->received = *PQgetvalue(row, 0, 5) == 't' ? ret->flushed : ret->applied;
	ret->lag = sent - MIN(sent, ret->applied);
	return 0;
}

int pg_look_upstream(struct instance *in, struct upstream *ret, struct err *err)
{
	int r = look_upstream(in, ret, err);

	wal_hold_follow_replica(in, ret);
	return r;
}
