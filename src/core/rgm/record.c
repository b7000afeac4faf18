#include "core/rgm/record.h"

#include <inttypes.h>

#include "core/ccr/ccr.h"

char *record_table(const char *resource)
{
	return xasprintf(RECORD_TABLE "%s", resource);
}

static uint64_t get_number(const json_t *table, const char *key)
{
	return strtoull(ju_str(table, key, "0"), NULL, 10) & INT64_MAX;
}

static void set_number(json_t *table, const char *key, uint64_t value)
{
	_cleanup_free_ char *text = xasprintf("%" PRIu64, value);

	ju_set_str(table, key, text);
}

static uint32_t node_id(const char *text)
{
	int id;

	return number_parse(text, 1, CMM_NODE_ID_MAX, &id) == 0 ? (uint32_t)id : 0;
}

struct replica_record record_of(const struct rgm_rs *rs)
{
	const struct ccr *ccr = rs->rg->rgm->ccr;
	_cleanup_free_ char *name = record_table(rs->name);
	_cleanup_(strlist_done) struct strlist ids = { 0 };
	const json_t *loaded = ju_obj(rs->rg->rgm->records.names, rs->name), *table = ju_obj(loaded, "data");
	struct replica_record record = {
		.serial = (uint64_t)ju_int(loaded, "gen", ccr ? (int64_t)ccr_table_gen(ccr, name) : 0),
		.term = get_number(table, "term"),
		.holder = node_id(ju_str(table, "holder", "")),
		.acks = (int64_t)get_number(table, "acks"),
		.at = (int64_t)get_number(table, "at"),
		.first_term = get_number(table, "first_term"),
		.forced = get_number(table, "forced"),
		.position = { get_number(table, "major"), get_number(table, "minor") },
		.text = ju_str(table, "position", ""),
		.is_skipped = get_number(table, "skipped"),
		.end_term = get_number(table, "end_term"),
		.end = { get_number(table, "end_major"), get_number(table, "end_minor") },
	};

	strlist_split(&ids, ju_str(table, "members", ""), ",");
	FOR_ALL(text, ids) {
		uint32_t id = node_id(text);

		record.members |= id ? node_bit(id) : 0;
	}
	return record;
}

json_t *record_to_table(const struct replica_record *record)
{
	_cleanup_(buf_done) struct buf members = { 0 };
	json_t *table = json_object();

	FOR_EACH_NODE(id, record->members)
		buf_printf(&members, "%s%u", members.len ? "," : "", id);
	set_number(table, "term", record->term);
	set_number(table, "holder", record->holder);
	ju_set_str(table, "members", members.s ?: "");
	set_number(table, "acks", (uint64_t)record->acks);
	set_number(table, "at", (uint64_t)record->at);
	set_number(table, "forced", record->forced);
	set_number(table, "major", record->position.major);
	set_number(table, "minor", record->position.minor);
	ju_set_str(table, "position", record->text ?: "");
	if (record->first_term)
		set_number(table, "first_term", record->first_term);
	if (record->is_skipped)
		set_number(table, "skipped", 1);
	if (record->end_term) {
		set_number(table, "end_term", record->end_term);
		set_number(table, "end_major", record->end.major);
		set_number(table, "end_minor", record->end.minor);
	}
	return table;
}

/* Replicas may remember the terms of a deleted resource of this name.  Each of those took a commit, so the
 * number of the commit that removed its record is higher. */
uint64_t record_next_term(const struct replica_record *record)
{
	return (record->term ?: record->serial) + 1;
}

bool record_is_covered(const struct replica_record *record, nodeset nodes, nodeset nodelist)
{
	if (!record->term)
		return !(nodelist & ~nodes);
	return (record->holder && nodeset_has(nodes, record->holder)) ||
	       nodeset_count(record->members & ~nodes) < record->acks;
}

struct replica_record record_handed_over(const struct replica_record *record, uint32_t winner, bool forced,
					 bool holder_counts)
{
	struct replica_record next = { .holder = winner,
				       .first_term = record->first_term,
				       .forced = record->forced };

	if (forced)
		return next;
	next.end_term = record->end_term;
	next.end = record->end;
	if (record->acks > !holder_counts && record->holder) {
		next.members = (record->members | (holder_counts ? node_bit(record->holder) : 0)) &
			       ~node_bit(winner);
		next.acks = record->acks - !holder_counts;
	}
	return next;
}

struct position record_floor(const struct rgm_rs *rs, const struct replica_record *record)
{
	const struct ccr *ccr =
		rs->rg->rgm->is_forecast ? NULL : rs->rg->rgm->ccr; /* it makes positions up */
	const char *text = ju_strf(ccr ? ccr_table(ccr, SERVICE_TABLE) : NULL, "", FLOOR_KEY "%s", rs->name);
	char *rest;
	uint64_t term = strtoull(text, &rest, 10), major = strtoull(rest, &rest, 10);

	return record->term && term >= MAX(record->forced, record->first_term)
		       ? (struct position){ major, strtoull(rest, NULL, 10) }
		       : (struct position){ 0 };
}

char *record_floor_text(uint64_t term, struct position floor)
{
	return xasprintf("%" PRIu64 " %" PRIu64 " %" PRIu64, term, floor.major, floor.minor);
}

/* Keeps a copy: while a cluster forms, the repository gathers newer tables without an event. */
void record_loaded(struct rgm *rgm, const char *resource, uint64_t gen, const json_t *data)
{
	struct rgm_rs *rs = rs_find(rgm, resource);

	rgm->records.names = rgm->records.names ?: json_object();
	if (data)
		ju_set_new(rgm->records.names, resource,
			   ju_pack("{sI,so}", "gen", (json_int_t)gen, "data", json_deep_copy(data)));
	else
		json_object_del(rgm->records.names, resource);
	if (rs)
		rg_raise_version(rs->rg);
}

void record_commit(const struct rgm *rgm, const char *resource, const char *tx, const char *what,
		   json_t *data, struct core_update *u)
{
	_cleanup_free_ char *table = record_table(resource);

	core_push(&u->commit, ju_pack("{ss,s{so},ss,ss,si,sI,s[]}", "tx", tx, "tables", table, data, "by",
				      "clusterd", "cmd", what, "run", 0, "base",
				      (json_int_t)ccr_table_gen(rgm->ccr, table), "among"));
}

void records_prune(struct rgm *rgm, struct core_update *u)
{
	const char *name;
	json_t *kept;

	if (rgm->records.pruned || rgm->forming || rgm->records.tx[0])
		return;
	if (rgm->now_ms < rgm->records.after_ms) {
		rgm->retry_ms = MIN(rgm->retry_ms ?: INT64_MAX, rgm->records.after_ms);
		return;
	}
	json_object_foreach(rgm->records.names, name, kept) {
		if (rs_find(rgm, name))
			continue;
		text_printf(rgm->records.tx, sizeof rgm->records.tx, "prune-%u-%" PRId64 "-%" PRIu64,
			    rgm->self, rgm->now_ms, ++rgm->run_counter);
		record_commit(rgm, name, rgm->records.tx, "remove the record of a deleted resource",
			      json_null(), u);
		return;
	}
	rgm->records.pruned = true;
}

void records_committed(struct rgm *rgm, const struct core_commit *commit)
{
	if (!streq(rgm->records.tx, commit->tx))
		return;
	rgm->records.tx[0] = '\0';
	if (commit->error && !commit->stale)
		rgm->records.after_ms = rgm->now_ms + RECORD_PAUSE_MS;
}
