/* A server asks its primary for WAL only when it has replayed all that it has.  After a copy or a rewind that
 * may take long.  So a temporary slot on the primary holds the rest, until the replica has caught up.
 * The slot ends with its session, so no failure leaves it behind. */
#include <inttypes.h>

#include "base/clock.h"
#include "base/log.h"
#include "databases/engines/postgresql/slots.h"

#define HOLD_SLOT	"parhelion_copy_"
#define BOUND		"10GB" /* in place of an unlimited max_slot_wal_keep_size */
#define SPARE_SLOTS	"3"    /* for pg_basebackup */
#define CAUGHT_UP_BYTES (4 << 20)
#define ADVANCE_MS	1000

/* It outlasts the servers of this node. */
static struct {
	PGconn *conn;
	uint32_t node; /* 0: this replica has caught up */
	int64_t advance_ms;
} hold;

/* ---- on the replica ---- */

void wal_hold_end(struct instance *in)
{
	pg_close(&hold.conn);
	hold.node = 0;
	*in->copy_problem = '\0';
}

/* The copy goes on without a slot: wal_keep_size is often enough. */
void wal_hold_begin(struct instance *in, uint32_t primary)
{
	static const char sql[] =
		"set tcp_keepalives_idle = 10; set tcp_keepalives_interval = 5; set tcp_keepalives_count = 6;"
		"select pg_create_physical_replication_slot('" HOLD_SLOT "' || pg_backend_pid(), true, true)"
		" from pg_replication_slots"
		" having count(*) + " SPARE_SLOTS " < current_setting('max_replication_slots')::int";
	_cleanup_rows_ PGresult *made = NULL;
	struct err err = { .text = "raise max_replication_slots" };

	pg_close(&hold.conn);
	hold.node = primary;
	if (pg_connect_remote(in, primary, &err) == 0 &&
	    pg_query(in, &pg.remote, sql, PG_ANSWER_MS, &made, &err) == 0 && PQntuples(made))
		hold.conn = TAKE_PTR(pg.remote);
	else
		log_warn("%s holds no WAL for the copy: %s", in->names[primary], err.text);
}

bool wal_hold_is_on(uint32_t primary)
{
	return hold.node == primary && hold.conn && pg_has_ended(&hold.conn, NULL) >= 0;
}

void wal_hold_note_loss(struct instance *in, uint32_t primary)
{
	if (hold.node == primary)
		text_printf(in->copy_problem, sizeof in->copy_problem,
			    "the primary has removed WAL that the last copy needed; give %s more disk space, "
			    "max_slot_wal_keep_size or max_replication_slots, or wait for less load",
			    in->names[primary]);
}

/* lsn: an expression of SQL.  Nobody waits for the answer, because an interrupted wait would end the session.
 */
static void advance(const char *lsn)
{
	_cleanup_free_ char *sql = NULL;

	if (!hold.conn || monotonic_ms() < hold.advance_ms || pg_has_ended(&hold.conn, NULL) <= 0)
		return;
	hold.advance_ms = monotonic_ms() + ADVANCE_MS;
	sql = xasprintf(
		"select case when current_setting('max_slot_wal_keep_size') = '-1' and"
		"  case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end"
		"  - restart_lsn > pg_size_bytes('" BOUND "') then pg_terminate_backend(active_pid)::text"
		" when lsn > restart_lsn then pg_replication_slot_advance(slot_name, lsn)::text end"
		" from pg_replication_slots, (select (%s)::pg_lsn as lsn) as received"
		" where active_pid = pg_backend_pid()",
		lsn);
	if (!PQsendQuery(hold.conn, sql))
		pg_close(&hold.conn);
}

/* pg_basebackup receives the WAL of its own time through a slot. */
void wal_hold_follow_copy(const char *application)
{
	_cleanup_free_ char *lsn = xasprintf(
		"select min(restart_lsn) from pg_replication_slots join pg_stat_activity on pid = active_pid"
		" where application_name = '%s'",
		application);

	advance(lsn);
}

void wal_hold_follow_replica(struct instance *in, const struct upstream *look)
{
	_cleanup_free_ char *lsn = NULL;

	if (!hold.node)
		return;
	lsn = xasprintf("'" LSN_FORMAT "'", LSN(look->flushed));
	if (look->streaming &&
	    (pg.upstream != hold.node || (in->memory.state == DATA_COMPLETE && look->lag < CAUGHT_UP_BYTES)))
		wal_hold_end(in);
	else
		advance(lsn);
}

/* ---- on the primary ---- */

int wal_hold_limit(struct instance *in, const struct slots *own, struct findings *ret)
{
	for (const struct slot *slot = own->v; slot < own->v + own->n; slot++)
		if (slot->temporary && text_after(slot->name, HOLD_SLOT) &&
		    slot_outgrows_disk(in, own, slot)) {
			log_warn("a running copy retains more WAL than the disk has room for, so its "
				 "replication slot is dropped");
			return slots_change(in, ret, "select pg_terminate_backend(%d)", slot->user);
		}
	return 0;
}
