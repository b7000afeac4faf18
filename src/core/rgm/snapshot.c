/* The snapshot contains all replicated state that is not in the repository.  It is for joiners, for simulations, and to compare states. */
#include "core/rgm/decide.h"
#include "core/rgm/holdings.h"

#include <stdio.h>
#include <string.h>

#define OPTIONAL .optional = true       /* members that are 0 or empty are left out */

static const struct record_field node_fields[] = {
	FIELD(struct rgm_node, state, OPTIONAL), FIELD(struct rgm_node, incarnation, OPTIONAL), FIELD(struct rgm_node, draining, OPTIONAL),
	FIELD(struct rgm_node, end_why, OPTIONAL), FIELD(struct rgm_node, cut_off, OPTIONAL), FIELD(struct rgm_node, stopped, OPTIONAL),
	NAME_FIELD(struct rgm_node, impairment, impairment_codes, OPTIONAL), { 0 }
};
static const struct record_field rs_fields[] = {
	FIELD(struct rs_replicated, found, OPTIONAL), FIELD(struct rs_replicated, found_on, OPTIONAL),
	FIELD(struct rs_replicated, gave_over, OPTIONAL), { 0 }
};
static const struct record_field rs_node_fields[] = {
	FIELD(struct rs_node, state, OPTIONAL), FIELD(struct rs_node, status, OPTIONAL), FIELD(struct rs_node, message, OPTIONAL),
	FIELD(struct rs_node, restarts, OPTIONAL), FIELD(struct rs_node, rg_restarts, OPTIONAL),
	FIELD(struct rs_node, unreached, OPTIONAL), FIELD(struct rs_node, forgiven, OPTIONAL), { 0 }
};
static const struct record_field rg_fields[] = {
	FIELD(struct rg_replicated, ver), FIELD(struct rg_replicated, moved, OPTIONAL),
	FIELD(struct rg_replicated, moved_ms, OPTIONAL), FIELD(struct rg_replicated, ended_ms, OPTIONAL),
	FIELD(struct rg_replicated, admin_offline, OPTIONAL),
	FIELD(struct rg_replicated, failback_due, OPTIONAL), FIELD(struct rg_replicated, fresh, OPTIONAL),
	FIELD(struct rg_replicated, quiesced, OPTIONAL), FIELD(struct rg_replicated, retries, OPTIONAL),
	FIELD(struct rg_replicated, fewer, OPTIONAL), FIELD(struct rg_replicated, intent, OPTIONAL),
	NODES_FIELD(struct rg_replicated, intent_nodes, OPTIONAL),
	NODES_FIELD(struct rg_replicated, restart, OPTIONAL), FIELD(struct rg_replicated, why, OPTIONAL),
	NODES_FIELD(struct rg_replicated, unfit, OPTIONAL), FIELD(struct rg_replicated, term, OPTIONAL),
	FIELD(struct rg_replicated, election_base, OPTIONAL), FIELD(struct rg_replicated, election_ms, OPTIONAL),
	FIELD(struct rg_replicated, forced, OPTIONAL), NODE_FIELD(struct rg_replicated, elected, OPTIONAL), { 0 }
};
static const struct record_field rg_node_fields[] = {
	FIELD(struct rg_node, state, OPTIONAL), TIMES_FIELD(struct rg_node, failures, OPTIONAL), FIELD(struct rg_node, gave_over, OPTIONAL),
	FIELD(struct rg_node, held_until, OPTIONAL), FIELD(struct rg_node, held_strictly, OPTIONAL), FIELD(struct rg_node, owed, OPTIONAL),
	FIELD(struct rg_node, prepared, OPTIONAL), FIELD(struct rg_node, settled, OPTIONAL), FIELD(struct rg_node, inherited, OPTIONAL),
	NAME_FIELD(struct rg_node, answer, answer_names, OPTIONAL), FIELD(struct rg_node, major, OPTIONAL), FIELD(struct rg_node, minor, OPTIONAL),
	FIELD(struct rg_node, said, OPTIONAL), FIELD(struct rg_node, asked, OPTIONAL), FIELD(struct rg_node, asked_ms, OPTIONAL),
	FIELD(struct rg_node, refusals, OPTIONAL), { 0 }
};

/* An array with a member for each node id, as an object: {"2":{...}}.  Members that are all 0 are left out. */
static void write_by_node(json_t *to, const struct record_field *fields, nodeset nodes, const void *array, size_t size)
{
	json_t *all = json_object();

	FOR_EACH_NODE(id, nodes) {
		const char *member = (const char *)array + id * size;
		_cleanup_json_ json_t *one = member[0] || memcmp(member, member + 1, size - 1) != 0 ? json_object() : NULL;
		char key[8];

		if (one)
			record_write(fields, member, one);
		if (!json_object_size(one))
			continue;
		(void)snprintf(key, sizeof key, "%u", id);
		json_object_set(all, key, one);
	}
	ju_set_new(to, "nodes", all);
}

static nodeset nodes_of(const json_t *from)
{
	nodeset nodes = 0;
	const char *name;
	json_t *v;

	json_object_foreach(ju_obj(from, "nodes"), name, v) {
		unsigned long id = strtoul(name, NULL, 10);

		nodes |= id >= 1 && id <= CMM_NODE_ID_MAX ? node_bit((uint32_t)id) : 0;
	}
	return nodes;
}

static int read_by_node(const json_t *from, const struct record_field *fields, nodeset nodes, void *array, size_t size, struct err *err)
{
	int r = 0;

	for (uint32_t id = nodeset_next(nodes, 0); id && r == 0; id = nodeset_next(nodes, id)) {
		char key[8];

		(void)snprintf(key, sizeof key, "%u", id);
		r = record_read(fields, MESSAGE_VERSION, ju_obj(ju_obj(from, "nodes"), key), (char *)array + id * size, err);
	}
	return r;
}

static void write_instance_values(json_t *to, const struct rgm_rs *rs)
{
	FOR_EACH_NODE(id, rs->rg->rgm->known)
		if (rs->all.on[id].values) {
			_cleanup_free_ char *key = xasprintf("values{%u}", id);

			json_object_set(to, key, rs->all.on[id].values);
		}
}

static void read_instance_values(const json_t *from, struct rgm_rs *rs)
{
	const char *key;
	json_t *values;
	uint32_t id;

	json_object_foreach((json_t *)from, key, values)
		if (text_after(key, "values") && node_suffix(text_after(key, "values"), &id) && json_is_object(values)) {
			rgm_know(rs->rg->rgm, node_bit(id));
			json_decref(rs->all.on[id].values);
			rs->all.on[id].values = json_deep_copy(values);
		}
}

/* with_codes: also what the digest leaves out. */
static json_t *group_snapshot(const struct rgm_rg *rg, bool with_codes)
{
	json_t *group = json_object(), *resources = json_object();

	record_write(rg_fields, &rg->all, group);
	if (with_codes && rg->all.reason)
		ju_set_new(group, "reason", json_incref(rg->all.reason));
	if (with_codes && rg->all.ran_on)
		ju_set_int(group, "ran_on", rg->all.ran_on);
	if (with_codes && rg->all.has_sessions)
		ju_set_bool(group, "has_sessions", true);
	if (with_codes && rg->all.findings)
		ju_set_new(group, "findings", json_incref(rg->all.findings));
	write_by_node(group, rg_node_fields, rg->rgm->known, rg->all.on, sizeof rg->all.on[0]);
	for (size_t i = 0; i < rg->rs_count; i++) {
		json_t *rs = json_object();

		record_write(rs_fields, &rg->rs[i]->all, rs);
		if (rg->rs[i]->all.seen)
			ju_set_new(rs, "seen", json_incref(rg->rs[i]->all.seen));
		if (with_codes && rg->rs[i]->all.values)
			ju_set_new(rs, "values", json_incref(rg->rs[i]->all.values));
		if (with_codes && rg->rs[i]->all.start_ms)
			ju_set_int(rs, "start_ms", rg->rs[i]->all.start_ms);
		if (with_codes)
			write_instance_values(rs, rg->rs[i]);
		write_by_node(rs, rs_node_fields, rg->rgm->known, rg->rs[i]->all.on, sizeof rg->rs[i]->all.on[0]);
		ju_set_new(resources, rg->rs[i]->name, rs);
	}
	ju_set_new(group, "rs", resources);
	return group;
}

static json_t *without_groups(const struct rgm *rgm)
{
	json_t *o = ju_pack("{sI,sb,sI,sI,s{}}", "epoch", (json_int_t)rgm->epoch, "forming", rgm->forming, "moves", (json_int_t)rgm->moves,
			    "reconfigured", (json_int_t)rgm->reconfigured, "groups");

	write_by_node(o, node_fields, ~(nodeset)0, rgm->node, sizeof rgm->node[0]);
	holdings_write(rgm, o);
	return o;
}

json_t *rgm_snapshot(const struct rgm *rgm)
{
	json_t *o = without_groups(rgm);

	for (size_t g = 0; g < rgm->rg_count; g++)
		ju_set_new(ju_obj(o, "groups"), rgm->rgs[g]->name, group_snapshot(rgm->rgs[g], true));
	return o;
}

int snapshot_nodes(const json_t *snapshot, struct rgm_node nodes[CMM_NODE_ID_MAX + 1], struct err *err)
{
	return read_by_node(snapshot, node_fields, ~(nodeset)0, nodes, sizeof nodes[0], err);
}

static int restore_resource(struct rgm_rs *rs, const json_t *o, struct err *err)
{
	struct rgm *rgm = rs->rg->rgm;
	int r;

	rgm_know(rgm, nodes_of(o));
	FOR_EACH_NODE(id, rgm->known)
		rs_node_clear(&rs->all.on[id]);
	json_decref(rs->all.values);
	rs->all.values = json_deep_copy(ju_obj(o, "values"));
	json_decref(rs->all.seen);
	rs->all.seen = json_deep_copy(ju_obj(o, "seen"));
	rs->all.start_ms = (uint32_t)ju_int(o, "start_ms", 0);
	read_instance_values(o, rs);
	r = record_read(rs_fields, MESSAGE_VERSION, o, &rs->all, err) ?:
	    read_by_node(o, rs_node_fields, rgm->known, rs->all.on, sizeof rs->all.on[0], err);
	FOR_EACH_NODE(id, rgm->known) {     /* record_read() only borrows JSON */
		json_incref(rs->all.on[id].restarts);
		json_incref(rs->all.on[id].rg_restarts);
	}
	return r;
}

static int restore_group(struct rgm_rg *rg, const json_t *o, struct err *err)
{
	int r = record_read(rg_fields, MESSAGE_VERSION, o, &rg->all, err);

	rgm_know(rg->rgm, nodes_of(o));
	rg->all.ran_on = (uint32_t)MIN((uint64_t)ju_int(o, "ran_on", 0), (uint64_t)CMM_NODE_ID_MAX);
	rg->all.has_sessions = ju_bool(o, "has_sessions", false);
	rg_set_findings(rg, ju_arr(o, "findings"));
	json_decref(rg->all.reason);
	rg->all.reason = json_incref(ju_obj(o, "reason"));
	if (r == 0)
		r = read_by_node(o, rg_node_fields, rg->rgm->known, rg->all.on, sizeof rg->all.on[0], err);
	for (size_t i = 0; i < rg->rs_count && r == 0; i++)
		r = restore_resource(rg->rs[i], ju_obj(ju_obj(o, "rs"), rg->rs[i]->name), err);
	return r < 0 ? err_prefix(err, r, "resource group %s", rg->name) : 0;
}

int rgm_restore(struct rgm *rgm, const json_t *snapshot, struct err *err)
{
	int r = snapshot_nodes(snapshot, rgm->node, err);

	rgm_know(rgm, nodes_of(snapshot));
	rgm->epoch = (uint64_t)ju_int(snapshot, "epoch", 0);
	rgm->forming = ju_bool(snapshot, "forming", false);
	rgm->moves = (uint64_t)ju_int(snapshot, "moves", 0);
	rgm->reconfigured = (uint64_t)ju_int(snapshot, "reconfigured", 0);
	for (size_t g = 0; g < rgm->rg_count && r == 0; g++) {
		const json_t *group = ju_obj(ju_obj(snapshot, "groups"), rgm->rgs[g]->name);

		if (group)
			r = restore_group(rgm->rgs[g], group, err);
	}
	holdings_read(rgm, snapshot);
	rgm->undecided.any = true;
	rgm->hold_ends_ms = next_hold_end(rgm, 0);
	return r;
}

/* The hash of ju_dump() of the snapshot without codes; members of all releases compare it.  Only one group is JSON at a time. */
uint64_t rgm_digest(const struct rgm *rgm)
{
	static const char opening[] = "\"groups\":{";
	_cleanup_json_ json_t *frame = without_groups(rgm);
	_cleanup_free_ char *text = ju_dump(frame);
	char *end = strstr(text, opening) + strlen(opening);
	uint64_t hash;

	*end = '\0';
	hash = hash_text(HASH_START, text);
	for (size_t g = 0; g < rgm->rg_count; g++) {
		_cleanup_json_ json_t *one = ju_pack("{so}", rgm->rgs[g]->name, group_snapshot(rgm->rgs[g], false));
		_cleanup_free_ char *member = ju_dump(one);

		member[strlen(member) - 1] = '\0';
		hash = hash_text(hash_text(hash, g ? "," : ""), member + 1);
	}
	*end = '}';
	return hash_text(hash, end);
}
