/* The database: writes, replication and acknowledgements.  It pays no heed to leases, pauses and partitions,
 * because the rules of elections must be safe without them. */
#include "database.h"

struct database db;

bool has_database(void)
{
	return w.seed % 8 == 4 && !w.mixed_levels;
}

bool is_database_instance(const char *rs)
{
	return streq(rs, INSTANCE);
}

void database_begin(void)
{
	if (!has_database())
		return;
	memset(&db, 0, sizeof db);
	schedule(1000, EV_DATABASE, 0, 0, NULL);
}

static size_t common_length(const struct db_log *a, const struct db_log *b)
{
	size_t len = MIN(a->len, b->len);

	while (len && a->entry[len - 1].id != b->entry[len - 1].id)
		len--;
	return len;
}

static void copy_log(struct db_log *to, const struct db_log *from, size_t len)
{
	for (; to->len < len; to->len++)
		to->entry[to->len] = from->entry[to->len];
}

struct position db_position(const struct db_node *n)
{
	return (struct position){ n->log.len ? n->log.entry[n->log.len - 1].term : 0, n->log.len };
}

bool db_have(const struct db_node *primary, struct db_set set, size_t len)
{
	int64_t count = 0;

	FOR_EACH_NODE(id, set.members)
		count += primary->known[id] >= len;
	return count >= set.acks;
}

void db_promote(uint32_t id, const struct replica_record *record)
{
	struct db_node *n = &db.node[id];
	size_t kept = common_length(&db.acked, &n->log);

	if (record->forced > db.loss_term) {
		if (!db.loss_asked)
			fail("term %" PRIu64 " began with a loss that nobody has accepted", record->forced);
		db.loss_term = record->forced;
		db.acked.len = kept;
		w.losses++;
	}
	/* A node that was replaced meanwhile may lack later commits. */
	if (kept < db.acked.len && db.acked.entry[kept].term <= record->term && record->term >= db.loss_term)
		fail("node%u is promoted in term %" PRIu64 " with %zu of %zu acknowledged commits", id,
		     record->term, kept, db.acked.len);
	trace("node%u is promoted in term %" PRIu64 " with %zu entries", id, record->term, n->log.len);
	n->promoted = true;
	n->term = record->term;
	n->upstream = n->order.primary = 0;
	memset(n->known, 0, sizeof n->known);
	w.promotions++;
}

void db_follow(uint32_t id)
{
	struct db_node *n = &db.node[id];
	const struct db_node *named = &db.node[n->order.primary];
	size_t common = common_length(&n->log, &named->log);

	if (common == n->log.len || (named->promoted && named->term == n->order.term)) {
		trace("node%u follows node%u with %zu of its %zu entries", id, n->order.primary, common,
		      n->log.len);
		n->log.len = common;
		n->upstream = n->order.primary;
	}
}

static void acknowledge_commits(uint32_t id)
{
	const struct db_node *n = &db.node[id];
	size_t len = n->log.len, common = common_length(&db.acked, &n->log);

	while (len > common && !db_have(n, n->config, len))
		len--;
	if (len == common || n->log.entry[len - 1].term != n->term || n->term < db.loss_term)
		return;
	if (common < db.acked.len) {
		fail("node%u acknowledges entry %zu in term %" PRIu64
		     ", but another history was acknowledged",
		     id, common + 1, n->term);
		return;
	}
	w.commits += len - common;
	copy_log(&db.acked, &n->log, len);
	for (uint32_t k = 1; k <= w.nodes; k++)
		if (db.node[k].promoted && db.node[k].term > n->term &&
		    common_length(&db.acked, &db.node[k].log) < len)
			fail("node%u acknowledges a commit that the later primary node%u lacks", id, k);
}

static void receive(uint32_t id)
{
	struct db_node *n = &db.node[id], *from = &db.node[n->upstream];

	if (!w.calm && chance(3))
		n->lags_until = w.now + rnd_range(100, 3000);
	if (!from->runs || w.now < n->lags_until || common_length(&n->log, &from->log) < n->log.len)
		return;
	copy_log(&n->log, &from->log, chance(70) ? from->log.len : rnd_range(n->log.len, from->log.len));
	if (from->promoted && n->log.len == from->log.len)
		n->blank = false;
	if (from->promoted && chance(80))
		from->known[id] = n->log.len;
}

static void wipe(uint32_t id)
{
	struct db_node *n = &db.node[id];

	trace("node%u loses its database", id);
	n->log.len = 0;
	n->blank = true;
	n->upstream = n->order.primary = 0;
}

/* Half of the primaries go on until their machine boots, like a paused virtual machine that is resumed. */
void database_off(uint32_t id)
{
	struct db_node *n = &db.node[id];

	if (!has_database())
		return;
	n->runs = n->promoted = n->promoted && chance(50);
	n->upstream = n->order.primary = 0;
	n->write = 0;
}

void database_boots(uint32_t id)
{
	db.node[id].runs = db.node[id].promoted = false;
}

void database_step(void)
{
	schedule(w.now + rnd_range(5, 80), EV_DATABASE, 0, 0, NULL);
	for (uint32_t id = 1; id <= w.nodes; id++) {
		struct db_node *n = &db.node[id];

		if (n->promoted && n->log.len < DB_LOG_MAX && chance(50))
			n->log.entry[n->log.len++] = (struct db_entry){ ++db.entries, (uint32_t)n->term };
		if (n->promoted)
			acknowledge_commits(id);
		else if (n->upstream)
			receive(id);
		if (!n->promoted && !w.calm && db.acked.len && rnd_upto(600) == 0)
			wipe(id);
		if (n->runs)
			db_monitor(id);
	}
	if (w.calm)
		db_repair();
}
