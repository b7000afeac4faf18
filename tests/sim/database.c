/* The servers: writes, replication and acknowledgements.  They pay no heed to leases, pauses and partitions,
 * because the rules of elections must be safe without them. */
#include "database.h"

struct sim_database db;

bool has_database(void)
{
	return w.seed % 8 == 4 && !w.mixed_levels;
}

bool is_database_instance(const char *rs)
{
	return streq(rs, INSTANCE);
}

struct db_node *db_node(uint32_t id)
{
	return id == PEER ? &db.peer : &db.node[id];
}

void db_make_data(struct db_copy *copy, int64_t version)
{
	*copy = (struct db_copy){
		.version = version, .identity = ++db.identities, .progress = 1, .log.len = 1
	};
	copy->log.entry[0] = (struct db_entry){ ++db.entries, 1 };
}

/* A third of the engines is like MariaDB, the others like PostgreSQL. */
void database_begin(void)
{
	uint64_t kind = w.seed / 8 % 13;

	if (!has_database())
		return;
	memset(&db, 0, sizeof db);
	db.traits = kind < 4
			    ? (struct engine_traits){ .counts_transactions = true, .asks_for_position = true }
			    : (struct engine_traits){ .counts_acks = true, .copies_beside = true };
	db.is_async = kind == 4;
	db.has_peer = kind > 9 && !db_removes_role();
	db_make_data(&db.peer.data, DB_FIRST_VERSION);
	if (db.has_peer)
		db.peer.server = (struct db_server){ ++db.pids, .access = ACCESS_WRITERS, .promoted = true,
						     .major = 1 };
	for (uint32_t id = 1; id <= w.nodes && db_begins_restored(); id++)
		db.node[id].data = db.peer.data;
	schedule(1000, EV_DATABASE, 0, 0, NULL);
}

/* ---- logs ---- */

size_t db_common_length(const struct db_log *a, const struct db_log *b)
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

struct log_position db_position(const struct db_log *log)
{
	return (struct log_position){ log->len ? log->entry[log->len - 1].major : 0, log->len };
}

void db_write(uint32_t id)
{
	struct db_node *n = db_node(id);

	if (n->data.log.len == DB_LOG_MAX || db.entries + 1 == DB_ENTRIES_MAX)
		fail("the simulated log is full");
	else
		n->data.log.entry[n->data.log.len++] =
			(struct db_entry){ ++db.entries, n->server.major, n->server.term,
					   id == PEER ? 0 : id };
}

/* ---- what must hold ---- */

void db_note_record(const struct replica_record *record)
{
	const struct db_node *winner = &db.node[record->holder];

	for (size_t i = 0; winner->answered_term >= record->term && i < winner->answered.len; i++)
		db.was_chosen[winner->answered.entry[i].id] |= winner->answered.entry[i].term < record->term;
	db.newest_serial = MAX(db.newest_serial, record->serial);
	if (db.goes_back && winner->answered_term == record->term &&
	    winner->answered_version < db.backup.version) {
		db.goes_back = false;
		db.loss_term = record->term;
		db.acked.len = db_common_length(&db.acked, &winner->answered);
		w.losses++;
	}
	if (record->forced <= db.loss_term)
		return;
	if (!db.loss_asked)
		fail("term %" PRIu64 " began with a loss that nobody has accepted", record->forced);
	db.loss_term = record->forced;
	db.acked.len = record->forced == record->term && winner->answered_term == record->term
			       ? db_common_length(&db.acked, &winner->answered)
			       : 0;
	w.losses++;
}

/* Not at the election: a power cut may lose that commit, and the restore is then undone. */
static void note_restore(const struct replica_record *record)
{
	if (db.takes_back && record->position.major == db.restored_major && record->term > db.loss_term) {
		db.loss_term = record->term;
		db.acked.len = db_common_length(&db.acked, &db.backup.log);
		w.losses++;
	}
}

static void check_floor(uint32_t id, const struct replica_record *record)
{
	const struct db_log *log = &db.node[id].data.log;
	size_t floor = record_floor(db_role(id), record).minor;

	if (floor && record->holder == id &&
	    (log->len < floor || log->entry[floor - 1].id != db.floor_entry[floor - 1]))
		fail("node%u is promoted without the log up to the floor %zu", id, floor);
}

void db_promise_again(void)
{
	if (db.has_reverted)
		db.acked.len = 0;
	db.has_reverted = false;
}

/* A node that was replaced meanwhile may lack later commits. */
void db_check_promotion(uint32_t id)
{
	const struct db_server *s = &db.node[id].server;
	const struct replica_record record = record_of(db_role(id));
	size_t kept;

	note_restore(&record);
	kept = db_common_length(&db.acked, &db.node[id].data.log);
	if (db.has_reverted)
		check_floor(id, &record);
	else if (kept < db.acked.len && db.acked.entry[kept].term <= s->term && s->term >= db.loss_term)
		fail("node%u is promoted in term %u with %zu of %zu acknowledged commits", id, s->term, kept,
		     db.acked.len);
	if (s->term >= db.last_term && s->major <= db.last_major)
		fail("node%u takes major %u in term %u, after major %u in term %u", id, s->major, s->term,
		     db.last_major, db.last_term);
	if (s->term >= db.last_term) {
		db.last_term = s->term;
		db.last_major = s->major;
	}
	w.promotions++;
}

static const struct rgm_rs *newest_role(void)
{
	const struct rgm_rs *newest = NULL;

	for (uint32_t id = 1; id <= w.nodes; id++)
		if (db_can_ask_cluster(id) && db_role(id))
			newest = !newest || record_of(db_role(id)).serial > record_of(newest).serial
					 ? db_role(id)
					 : newest;
	return newest;
}

/* The promise of the record: each commit is on `acks` members, unless they know that they have lost it. */
static void check_record(void)
{
	const struct rgm_rs *role = newest_role();
	const struct replica_record newest = role ? record_of(role) : (struct replica_record){ 0 },
				    *record = &newest;
	int64_t lacking = 0;

	if (!role || db.is_async || db.takes_back || db.has_reverted || record->serial < db.newest_serial ||
	    record->forced > db.loss_term ||
	    strieq(rs_prop(rs_find(role->rg->rgm, INSTANCE), "Follows"), "TRUE"))
		return;
	FOR_EACH_NODE(id, record->members) {
		const struct db_node *n = &db.node[id];

		lacking += n->memory.state == DATA_COMPLETE && !n->loss_is_unseen &&
			   db_common_length(&db.acked, &n->data.log) < db.acked.len;
	}
	if (record->acks && lacking > nodeset_count(record->members) - record->acks)
		fail("%" PRId64 " members of the record lack some of the %zu acknowledged commits", lacking,
		     db.acked.len);
}

/* At the start of a server. */
void db_check_access(uint32_t id)
{
	const struct db_node *n = &db.node[id];
	const struct db_entry *last = &n->data.log.entry[n->data.log.len - 1];

	if (n->data.is_torn)
		fail("node%u starts a server with data that a job has left half done", id);
	if (n->server.access >= ACCESS_READERS && last->writer == id && !db.was_chosen[last->id])
		fail("node%u lets clients read entry %zu, which only it may have", id, n->data.log.len);
}

static bool is_on_replicas(const struct db_server *primary, size_t len)
{
	int count = 0;

	FOR_EACH_NODE(id, primary->waits.members)
		count += primary->known[id] >= len;
	return count >= primary->waits.acks;
}

/* The first entry of a term is no commit. */
void db_acknowledge(uint32_t id)
{
	const struct db_server *s = &db.node[id].server;
	const struct db_log *log = &db.node[id].data.log;
	size_t len = log->len, common = db_common_length(&db.acked, log);

	while (len > common && !is_on_replicas(s, len))
		len--;
	for (size_t i = common; i < len; i++)
		db.was_chosen[log->entry[i].id] = true;
	if (len == common || len < 2 || log->entry[len - 2].term != s->term || s->term < db.loss_term ||
	    db.is_async || db.has_reverted)
		return;
	if (common < db.acked.len) {
		fail("node%u acknowledges entry %zu in term %u, but another history was acknowledged", id,
		     common + 1, s->term);
		return;
	}
	w.commits += len - common;
	copy_log(&db.acked, log, len);
	for (uint32_t k = 1; k <= w.nodes; k++)
		if (db.node[k].server.promoted && db.node[k].server.term > s->term &&
		    db_common_length(&db.acked, &db.node[k].data.log) < len)
			fail("node%u acknowledges a commit that the later primary node%u lacks", id, k);
}

/* ---- the work of a server ---- */

static void receive(uint32_t id)
{
	struct db_node *n = &db.node[id], *from = db_node(n->server.upstream);
	struct db_log *log = &n->data.log;

	n->server.streams = from->server.access >= ACCESS_READERS &&
			    from->data.identity == n->data.identity &&
			    db_common_length(log, &from->data.log) == log->len &&
			    (from != &db.peer || w.now >= from->lags_until);
	if (!n->server.streams || w.now < n->lags_until)
		return;
	copy_log(log, &from->data.log,
		 chance(70) ? from->data.log.len : rnd_range(log->len, from->data.log.len));
	if (n->server.is_counted && chance(80))
		from->server.known[id] = log->len;
}

static void work(uint32_t id)
{
	struct db_node *n = &db.node[id];
	struct db_server *s = &n->server;

	if (!s->pid || w.now < s->ready_at)
		return;
	n->data.is_backup = false;
	n->data.progress += chance(2);
	if (w.now >= s->told_until)
		s->waits = s->told;
	if (s->promoted && !s->quiet && chance(w.calm ? 20 : 50))
		db_write(id);
	if (s->promoted)
		db_acknowledge(id);
	else if (s->upstream)
		receive(id);
}

void db_end_server(uint32_t id)
{
	db.node[id].server = (struct db_server){ 0 };
	for (uint32_t k = 1; k <= w.nodes; k++)
		db.node[k].server.known[id] = 0;
}

/* ---- faults ---- */

static void lose_data(uint32_t id)
{
	struct db_copy *data = &db.node[id].data;

	db_end_server(id);
	db.node[id].loss_is_unseen = true;
	if (chance(50) || !data->identity) {
		trace("node%u loses its database", id);
		*data = (struct db_copy){ 0 };
		return;
	}
	data->log.len = rnd_range(1, data->log.len);
	data->progress = 0;
	data->is_backup = !db.node[id].memory.progress;
	db.was_chosen[data->log.entry[data->log.len - 1].id] = true;
	trace("node%u gets old files with %zu entries", id, data->log.len);
}

/* As by a snapshot of the machine: its memory shows no loss. */
static void revert(uint32_t id)
{
	struct db_log *log = &db.node[id].data.log;

	db_kill_keeper(id);
	db_end_server(id);
	db.has_reverted = true;
	log->len = rnd_range(1, log->len);
	db.was_chosen[log->entry[log->len - 1].id] = true;
	trace("node%u reverts to %zu entries", id, log->len);
}

/* Without a record each copy counts for what it has.  So a seed that removes the role loses no data. */
static void cause_faults(uint32_t id)
{
	struct db_node *n = &db.node[id];

	if (chance(2))
		n->lags_until = w.now + rnd_range(100, 3000);
	if (rnd_upto(150) == 0)
		n->unfit_until = w.now + rnd_range(100, 2000);
	if (rnd_upto(800) == 0) {
		trace("the server of node%u crashes", id);
		db_end_server(id);
	}
	if (rnd_upto(1000) == 0)
		db_kill_keeper(id);
	if (!n->server.promoted && !n->job.kind && db.last_term && !db_removes_role() && rnd_upto(600) == 0) {
		db_kill_keeper(id);
		lose_data(id);
	}
	if (n->server.promoted && db_may_revert() && rnd_upto(150) == 0)
		revert(id);
	if (rnd_upto(200) == 0)
		db_write_wrongly(id);
}

/* Half of the primaries go on until their machine boots, like a paused virtual machine that is resumed. */
void database_off(uint32_t id)
{
	if (!has_database())
		return;
	db_forget_keeper(id);
	if (!db.node[id].server.promoted || chance(50))
		db_end_server(id);
}

void database_boots(uint32_t id)
{
	db_end_server(id);
}

void database_step(uint32_t keeper)
{
	if (keeper) {
		db_wake_keeper(keeper);
		return;
	}
	schedule(w.now + rnd_range(5, 80), EV_DATABASE, 0, 0, NULL);
	if (db.has_peer)
		db_work_as_peer();
	for (uint32_t id = 1; id <= w.nodes; id++) {
		work(id);
		if (!w.calm)
			cause_faults(id);
	}
	check_record();
	if (w.calm)
		db_repair();
}
