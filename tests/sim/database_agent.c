/* The agent of the database.  It keeps the rules of src/core/rgm/README.md, "Elections", and knows only what
 * its own node knows. */
#include "database.h"

const struct rgm_rs *db_role(uint32_t id)
{
	const struct sim_node *n = &w.node[id];

	return n->up && engine_is_ready(n->engine) ? rs_find(engine_rgm(n->engine), ROLE) : NULL;
}

static bool implies(struct db_set a, struct db_set b)
{
	return !b.acks || a.acks - nodeset_count(a.members & ~b.members) >= b.acks;
}

static bool is_same(struct db_set a, struct db_set b)
{
	return a.members == b.members && a.acks == b.acks;
}

static nodeset others_than(uint32_t id)
{
	nodeset nodes = 0;

	for (uint32_t k = 1; k <= w.nodes; k++)
		nodes |= k != id ? node_bit(k) : 0;
	return nodes;
}

/* ---- methods ---- */

static uint64_t status_term(const struct rgm_rs *rs)
{
	_cleanup_json_ json_t *status = election_status(rs);

	return (uint64_t)ju_int(status, "term", 0);
}

static char *report_position(uint32_t id)
{
	struct db_node *n = &db.node[id];
	const struct rgm_rs *rs = db_role(id);

	if (n->promoted)
		fail("node%u runs Position while it is the primary", id);
	if (rs && rs->rg->all.term && rs->rg->all.term < n->promised)
		fail("node%u is asked in term %" PRIu64 " after its answer in term %" PRIu64, id,
		     rs->rg->all.term, n->promised);
	if (!rs || !n->runs || n->blank || (!w.calm && chance(4)))
		return NULL;
	n->upstream = 0;
	n->promised = status_term(rs);
	return xasprintf("stopped\n" POSITION_LINE "%" PRIu64 " %" PRIu64 "\n", db_position(n).major,
			 db_position(n).minor);
}

static bool promote(uint32_t id)
{
	struct db_node *n = &db.node[id];
	const struct rgm_rs *rs = db_role(id);
	const struct replica_record record = rs ? record_of(rs) : (struct replica_record){ 0 };

	if (!rs || !n->runs || n->blank || (!w.calm && chance(4)))
		return false;
	if (record.holder != id || record.term < n->term)
		fail("node%u is to be promoted after its term %" PRIu64
		     ", but the record has node%u and term %" PRIu64,
		     id, n->term, record.holder, record.term);
	n->sure = record.term != n->term;
	if (n->sure)
		n->config = n->recorded = n->goal = (struct db_set){ record.members, record.acks };
	n->mark = n->log.len;
	db_promote(id, &record);
	return true;
}

char *end_database_method(uint32_t id, const char *rs, const char *method, int *code)
{
	struct db_node *n = &db.node[id];
	char *output = NULL;

	if (!streq(rs, INSTANCE) && !streq(rs, ROLE))
		return NULL;
	if (streq(method, "Position")) {
		output = report_position(id);
		*code = !output;
	} else if (streq(method, "Prenet_start")) {
		*code = !promote(id);
	} else if (streq(method, "Start")) {
		n->runs = *code == 0;
	} else if (streq(method, "Stop")) {
		n->runs &= streq(rs, ROLE);
		n->promoted = false;
		n->upstream = n->order.primary = 0;
		n->write = 0;
	}
	return output;
}

/* ---- the monitor ---- */

static json_t *write_request(uint32_t id, uint64_t term, struct db_set set)
{
	const struct rgm_rs *rs = db_role(id);

	return ju_pack("{ss,ss,sI,sI,so,sI}", "op", "record_write", "rs", ROLE, "term", (json_int_t)term,
		       "base", (json_int_t)record_of(rs).serial, "nodes",
		       rgm_node_names(rs->rg->rgm, set.members), "acks", (json_int_t)set.acks);
}

static void write_record(uint32_t id, struct db_set set)
{
	struct db_node *n = &db.node[id];

	n->written = set;
	n->write = w.counter + 1;
	admin_request(id, write_request(id, n->term, set), NULL);
}

void database_answered(uint32_t id, uint64_t request, int64_t code)
{
	struct db_node *n = &db.node[id];

	if (!has_database() || request != n->write)
		return;
	n->write = 0;
	n->sure = code == 0;
	n->recorded = n->written;
	w.records += code == 0;
}

static struct db_set some_set(uint32_t id)
{
	struct db_set set = { others_than(id) };

	if (chance(50))
		set.members &= rnd_upto(2 * node_bit(w.nodes));
	set.acks = !set.members ? 0
		   : chance(70) ? 1
				: (int64_t)rnd_range(1, (uint64_t)nodeset_count(set.members));
	return set;
}

/* One step towards the goal, by rules 1, 2 and 8. */
static void tend_record(uint32_t id, const struct replica_record *record)
{
	struct db_node *n = &db.node[id];
	int64_t fewer;

	if (w.calm)
		n->goal = (struct db_set){ others_than(id), 1 };
	else if (chance(n->recorded.acks ? 3 : 15))
		n->goal = some_set(id);
	fewer = MIN(n->goal.acks, n->recorded.acks);
	if (!n->sure) {
		if (record->term == n->term && chance(20))
			write_record(id, (struct db_set){ record->members, record->acks });
	} else if (!implies(n->goal, n->recorded)) {
		write_record(id, (struct db_set){ fewer ? n->goal.members | n->recorded.members : 0, fewer });
	} else if (!is_same(n->config, n->goal)) {
		n->config = n->goal;
		n->mark = n->log.len;
	} else if (!is_same(n->recorded, n->goal) && db_have(n, n->goal, n->mark)) {
		write_record(id, n->goal);
	}
}

static void tend_replica(uint32_t id, const struct rgm_rs *rs)
{
	struct db_node *n = &db.node[id];
	_cleanup_json_ json_t *status = election_status(rs);
	uint32_t primary = rgm_node_id(rs->rg->rgm, ju_str(status, "primary", ""));

	if (n->order.primary && n->order.term >= n->promised)
		db_follow(id);
	n->order.primary = primary != id ? primary : 0;
	n->order.term = (uint64_t)ju_int(status, "term", 0);
}

/* A monitor that has outlived its term, or that runs on the wrong node.  Its record would be a lie. */
static void write_wrongly(uint32_t id, const struct replica_record *record)
{
	uint64_t term = record->holder == id ? record->term - 1 : record->term;

	admin_request(id, write_request(id, term, (struct db_set){ others_than(id), 1 }),
		      ju_pack("{sb}", "forbidden", true));
}

void db_monitor(uint32_t id)
{
	const struct sim_node *machine = &w.node[id];
	const struct rgm_rs *rs = db_role(id);
	struct replica_record record;

	if (!rs || machine->frozen || machine->hung || machine->parked || lease_is_over(machine) ||
	    !chance(60))
		return;
	record = record_of(rs);
	if (!w.calm && record.term && chance(1))
		write_wrongly(id, &record);
	else if (!db.node[id].promoted)
		tend_replica(id, rs);
	else if (!db.node[id].write)
		tend_record(id, &record);
}
