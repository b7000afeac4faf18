/* Reads and changes the replication slots of a server. */
#include <errno.h>

#include "base/log.h"
#include "databases/engines/postgresql/slots.h"

#define NODE_SLOT "parhelion_node"
#define REMOTE_MS 1000

/* As JSON, a column that an older version lacks is null. */
static const char slots_sql[] =
	"select pg_is_in_recovery() as in_recovery, current_setting('wal_level') = 'logical' as decodes,"
	" current_setting('server_version_num') as version, current_setting('max_replication_slots') as most,"
	" case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end"
	"  as end_lsn,"
	" pg_size_bytes(current_setting('wal_segment_size')) as segment,"
	" pg_size_bytes(current_setting('wal_keep_size')) as keep,"
	" pg_size_bytes(current_setting('max_slot_wal_keep_size')) as bound,"
	" current_setting('synchronized_standby_slots', true) as gate,"
	" slot_name, database, plugin, active, active_pid, temporary,"
	" restart_lsn, confirmed_flush_lsn, wal_status,"
	" j->>'failover' as failover, j->>'synced' as synced,"
	" j->>'conflicting' = 'true' or j->>'invalidation_reason' is not null as invalid,"
	" extract(epoch from now() - (j->>'inactive_since')::timestamptz)::bigint as idle"
	" from (select) as server"
	" left join (select *, to_jsonb(s) as j from pg_replication_slots s) as slots on true"
	" order by slot_name";

static const char *field(const PGresult *rows, int row, const char *name)
{
	return PQgetvalue(rows, row, PQfnumber(rows, name));
}

static struct slot parse_slot(const PGresult *rows, int i)
{
	const char *status = field(rows, i, "wal_status");

	return (struct slot){
		.name = field(rows, i, "slot_name"),
		.database = field(rows, i, "database"),
		.plugin = field(rows, i, "plugin"),
		.active = *field(rows, i, "active") == 't',
		.temporary = *field(rows, i, "temporary") == 't',
		.failover = *field(rows, i, "failover") == 't',
		.synced = *field(rows, i, "synced") == 't',
		.lost = streq(status, "lost") || *field(rows, i, "invalid") == 't',
		.losing = streq(status, "unreserved"),
		.extended = streq(status, "extended"),
		.restart = lsn_parse(field(rows, i, "restart_lsn")),
		.confirmed = lsn_parse(field(rows, i, "confirmed_flush_lsn")),
		.user = (int)strtol(field(rows, i, "active_pid"), NULL, 10),
		.idle_s = strtoll(field(rows, i, "idle"), NULL, 10),
	};
}

/* Takes the rows. */
static void parse_slots(PGresult *rows, struct slots *ret)
{
	*ret = (struct slots){
		.rows = rows,
		.v = xcalloc((size_t)PQntuples(rows), sizeof *ret->v),
		.in_recovery = *field(rows, 0, "in_recovery") == 't',
		.decodes = *field(rows, 0, "decodes") == 't',
		.version = strtol(field(rows, 0, "version"), NULL, 10),
		.most = strtol(field(rows, 0, "most"), NULL, 10),
		.end = lsn_parse(field(rows, 0, "end_lsn")),
		.segment_bytes = strtoull(field(rows, 0, "segment"), NULL, 10),
		.keep_bytes = strtoull(field(rows, 0, "keep"), NULL, 10),
		.bound_bytes = strtoll(field(rows, 0, "bound"), NULL, 10),
		.gate = field(rows, 0, "gate"),
	};
	for (int i = 0; i < PQntuples(rows); i++)
		if (*field(rows, i, "slot_name"))
			ret->v[ret->n++] = parse_slot(rows, i);
}

int slots_read_own(struct instance *in, struct slots *ret, struct err *err)
{
	PGresult *rows = NULL;
	int r = pg_recall(in, slots_sql, &rows, err);

	if (r == 0)
		parse_slots(rows, ret);
	return r;
}

int slots_read_remote(struct instance *in, uint32_t node, struct slots *ret, struct err *err)
{
	PGresult *rows = NULL;
	int r = pg_connect_remote(in, node, err)
			?: pg_query(in, &pg.remote, slots_sql, REMOTE_MS, &rows, err);

	if (r == 0)
		parse_slots(rows, ret);
	return r;
}

void slots_done(struct slots *slots)
{
	PQclear(slots->rows);
	free(slots->v);
	*slots = (struct slots){ 0 };
}

const struct slot *slots_find(const struct slots *slots, const char *name)
{
	for (size_t i = 0; i < slots->n; i++)
		if (streq(slots->v[i].name, name))
			return &slots->v[i];
	return NULL;
}

bool slots_have_failover(const struct slots *slots)
{
	for (size_t i = 0; i < slots->n; i++)
		if (slots->v[i].failover && slot_can_follow(&slots->v[i]))
			return true;
	return false;
}

uint64_t slot_kept_bytes(const struct slots *slots, const struct slot *slot)
{
	return slot->restart && !slot->lost ? slots->end - MIN(slot->restart, slots->end) : 0;
}

char *node_slot_name(uint32_t node)
{
	return xasprintf(NODE_SLOT "%u", node);
}

uint32_t slot_node(const char *name)
{
	int id = 0;

	return number_parse(text_after(name, NODE_SLOT) ?: "", 1, NODE_ID_MAX, &id) == 0 ? (uint32_t)id : 0;
}

bool slot_is_users(const struct slot *slot)
{
	return !slot->temporary && !slot_node(slot->name);
}

/* The server admits only small letters, digits and "_" in the name of a slot, so it needs no escapes. */
int slots_change(struct instance *in, struct findings *ret, const char *fmt, ...)
{
	_cleanup_free_ char *sql = XFORMAT(fmt);
	struct err err = { 0 };
	int r = pg_ask(in, sql, NULL, &err);

	if (r < 0 && r != -EINTR)
		finding_add(ret->problem, "cannot keep up the replication slots: %s", err.text);
	return r == -EINTR ? r : 0;
}

int slot_drop(struct instance *in, const struct slot *slot, struct findings *ret)
{
	log_notice("dropping the replication slot %s on this node", slot->name);
	return slots_change(in, ret, "select pg_drop_replication_slot('%s')", slot->name);
}
