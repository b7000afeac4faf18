/* The model: finds objects, reads their properties, and counts their versions. */
#include "base/infrastructure.h"
#include "core/rgm/containers.h"
#include "core/rgm/draft.h"
#include "core/rgm/holdings.h"
#include "core/rgm/load.h"
#include "core/rgm/method_exec.h"

#include <stdio.h>

const char *const rs_state_names[RS_STATE_COUNT] = {
	[RS_OFFLINE] = "OFFLINE", [RS_ONLINE] = "ONLINE", [RS_START_FAILED] = "START_FAILED",
	[RS_STOP_FAILED] = "STOP_FAILED", [RS_MONITOR_FAILED] = "MONITOR_FAILED",
	[RS_ONLINE_NOT_MONITORED] = "ONLINE_NOT_MONITORED", [RS_STARTING] = "STARTING", [RS_STOPPING] = "STOPPING",
};
const char *const rg_state_names[RG_STATE_COUNT] = {
	[RG_OFFLINE] = "OFFLINE", [RG_UNMANAGED] = "UNMANAGED", [RG_ONLINE] = "ONLINE",
	[RG_PENDING_ONLINE] = "PENDING_ONLINE", [RG_PENDING_OFFLINE] = "PENDING_OFFLINE",
	[RG_ERROR_STOP_FAILED] = "ERROR_STOP_FAILED", [RG_ONLINE_FAULTED] = "ONLINE_FAULTED",
	[RG_PENDING_ONLINE_BLOCKED] = "PENDING_ONLINE_BLOCKED",
};
const char *const rs_status_names[STATUS_COUNT] = {
	[STATUS_OFFLINE] = "OFFLINE", [STATUS_OK] = "OK", [STATUS_FAULTED] = "FAULTED", [STATUS_DEGRADED] = "DEGRADED",
	[STATUS_UNKNOWN] = "UNKNOWN",
};
const char *const node_state_names[NODE_STATE_COUNT] = {
	[NODE_DOWN] = "DOWN", [NODE_LOST] = "LOST", [NODE_JOINING] = "JOINING", [NODE_UP] = "UP",
};

void set_text(char **slot, const char *text)
{
	free(*slot);
	*slot = text && *text ? xstrdup(text) : NULL;
}

int name_index(const char *const *names, size_t n, const char *name)
{
	for (size_t i = 0; i < n; i++)
		if (names[i] && strieq(names[i], name))
			return (int)i;
	return -1;
}

/* ---- lookups ---- */

size_t rg_position(const struct rgm *rgm, const char *name)
{
	size_t lo = 0;

	for (size_t hi = rgm->rg_count; lo < hi;) {
		size_t mid = (lo + hi) / 2;

		if (strcmp(name, rgm->rgs[mid]->name) <= 0)
			hi = mid;
		else
			lo = mid + 1;
	}
	return lo;
}

struct rgm_rg *rg_find(const struct rgm *rgm, const char *name)
{
	size_t at = rg_position(rgm, name);

	return at < rgm->rg_count && streq(rgm->rgs[at]->name, name) ? rgm->rgs[at] : NULL;
}

struct rgm_rs *rg_rs_find(const struct rgm_rg *rg, const char *name)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (streq(rg->rs[i]->name, name))
			return rg->rs[i];
	return NULL;
}

/* Where that resource is in rgm->resources, or would be.  Tables from a disk may have one name in several groups. */
static size_t rs_position(const struct rgm *rgm, const char *name, const char *group)
{
	size_t lo = 0;

	for (size_t hi = rgm->resource_count; lo < hi;) {
		size_t mid = (lo + hi) / 2;

		if ((strcmp(name, rgm->resources[mid]->name) ?: strcmp(group, rgm->resources[mid]->rg->name)) <= 0)
			hi = mid;
		else
			lo = mid + 1;
	}
	return lo;
}

struct rgm_rs *rs_find(const struct rgm *rgm, const char *name)
{
	size_t at = rs_position(rgm, name, "");

	return at < rgm->resource_count && streq(rgm->resources[at]->name, name) ? rgm->resources[at] : NULL;
}

size_t type_resource_count(const struct rgm *rgm, const struct rt *rt)
{
	return (size_t)ju_int(rgm->type_uses, rt->name, 0);
}

static void count_use(struct rgm *rgm, const struct rt *rt, int change)
{
	int64_t uses = ju_int(rgm->type_uses, rt->name, 0) + change;

	if (!rgm->type_uses)
		rgm->type_uses = json_object();
	if (uses)
		ju_set_int(rgm->type_uses, rt->name, uses);
	else
		json_object_del(rgm->type_uses, rt->name);
}

void list_resources(struct rgm *rgm, const struct rgm_rg *rg /* may be NULL */)
{
	for (size_t i = 0; rg && i < rg->rs_count; i++) {
		size_t at = rs_position(rgm, rg->rs[i]->name, rg->name);

		rgm->resources = xrealloc(rgm->resources, (rgm->resource_count + 1) * sizeof(struct rgm_rs *));
		memmove(rgm->resources + at + 1, rgm->resources + at, (rgm->resource_count++ - at) * sizeof(struct rgm_rs *));
		rgm->resources[at] = rg->rs[i];
		count_use(rgm, rg->rs[i]->rt, 1);
	}
}

void unlist_resources(struct rgm *rgm, const struct rgm_rg *rg /* may be NULL */)
{
	for (size_t i = 0; rg && i < rg->rs_count; i++) {
		size_t at = rs_position(rgm, rg->rs[i]->name, rg->name);

		assert(at < rgm->resource_count && rgm->resources[at] == rg->rs[i]);
		memmove(rgm->resources + at, rgm->resources + at + 1, (--rgm->resource_count - at) * sizeof(struct rgm_rs *));
		count_use(rgm, rg->rs[i]->rt, -1);
	}
}

const struct rt *type_find(const struct rgm *rgm, const char *name)
{
	const struct rt *found = NULL;

	for (size_t i = 0; i < rgm->type_count; i++) {
		if (streq(rgm->types[i].rt->name, name))
			return rgm->types[i].rt;
		if (rt_name_matches(rgm->types[i].rt->name, name)) {
			if (found)
				return NULL;
			found = rgm->types[i].rt;
		}
	}
	return found;
}

const char *rgm_node_name(const struct rgm *rgm, uint32_t id)
{
	return id >= 1 && id <= CMM_NODE_ID_MAX && rgm->node[id].name ? rgm->node[id].name : "?";
}

json_t *rgm_node_names(const struct rgm *rgm, nodeset set)
{
	json_t *names = json_array();

	FOR_EACH_NODE(id, set)
		ju_push(names, ju_string(rgm_node_name(rgm, id)));
	return names;
}

uint32_t rgm_node_id(const struct rgm *rgm, const char *name_or_id)
{
	char *end;
	unsigned long id;

	FOR_EACH_NODE(n, rgm->configured | rgm->containers)
		if (streq(rgm->node[n].name, name_or_id) || infra_is_global_zone(name_or_id, rgm->node[n].name))
			return n;
	id = strtoul(name_or_id, &end, 10);
	return *name_or_id && !*end && id <= CMM_NODE_ID_MAX && nodeset_has(rgm->configured, (uint32_t)id) ? (uint32_t)id : 0;
}

const char *rs_prop(const struct rgm_rs *rs, const char *name)
{
	const struct rt_param *param = rt_param_find(rs->rt, name);
	const struct prop_info *info;
	const char *v;

	v = ju_str_nocase(rs->props, name);
	if (!v)
		v = ju_str_nocase(rs->ext, name);
	if (strieq(name, "Resource_project_name") && (!v || !*v))
		return rg_prop(rs->rg, "RG_project_name");
	if (v)
		return v;
	if (param)
		return param->has_default ? param->dflt : "";
	info = resource_prop_find(name);
	return info && info->always ? (info->dflt ? info->dflt : "") : NULL;
}

const char *rg_prop(const struct rgm_rg *rg, const char *name)
{
	const char *v = ju_str_nocase(rg->props, name);
	const struct prop_info *info;

	if (v)
		return v;
	info = group_prop_find(name);
	return info && info->dflt ? info->dflt : "";
}

bool rg_prop_bool(const struct rgm_rg *rg, const char *name)
{
	return strieq(rg_prop(rg, name), "TRUE");
}

bool rg_recovers(const struct rgm_rg *rg)
{
	return !rg->all.quiesced && !rg_prop_bool(rg, "Suspend_automatic_recovery");
}

int64_t rg_prop_int(const struct rgm_rg *rg, const char *name)
{
	return strtoll(rg_prop(rg, name), NULL, 10);
}

const struct rgm_rs *rs_server(const struct rgm_rs *rs)
{
	const struct rgm_rs *instances = rs->rt->methods[METHOD_POSITION] ? rs_find(rs->rg->rgm, rs_prop(rs, "Instances") ?: "") : NULL;

	return instances ?: rs;
}

bool rs_is_address(const struct rgm_rs *rs)
{
	return rs->rt->is_logical_hostname || rs->rt->is_shared_address;
}

bool rs_depends_on_address(const struct rgm_rs *rs, const struct rgm_rs *other)
{
	return rs != other && rs->rg == other->rg && rs_is_address(other) && !rs_is_address(rs) &&
	       rg_prop_bool(rs->rg, "Implicit_network_dependencies") && !rg_is_scalable(rs->rg);
}

int64_t rs_method_timeout(const struct rgm_rs *rs, enum rt_method method)
{
	_cleanup_free_ char *name = xasprintf("%s_timeout", rt_method_names[method]);
	const char *v = rs_prop(rs, name);

	return v && *v ? strtoll(v, NULL, 10) : 3600;
}

unsigned restarts_after(const json_t *times, int64_t after_ms)
{
	unsigned n = 0;

	for (size_t i = 0; i < json_array_size(times); i++)
		n += json_integer_value(json_array_get(times, i)) > after_ms;
	return n;
}

size_t rgm_node_slots(const struct rgm *rgm)
{
	return MAX(rgm->known ? (size_t)(CMM_NODE_ID_MAX - __builtin_clzll(rgm->known)) : 0, (size_t)rgm->self) + 1;
}

static void *grown(void *array, size_t old_size, size_t size)
{
	array = xrealloc(array, size);
	memset((char *)array + old_size, 0, size - old_size);
	return array;
}

void rgm_know(struct rgm *rgm, nodeset nodes)
{
	size_t before = rgm_node_slots(rgm), slots;

	rgm->known |= nodes;
	slots = rgm_node_slots(rgm);
	for (size_t g = 0; slots > before && g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];

		rg->all.on = grown(rg->all.on, before * sizeof(struct rg_node), slots * sizeof(struct rg_node));
		for (size_t i = 0; i < rg->rs_count; i++)
			rg->rs[i]->all.on = grown(rg->rs[i]->all.on, before * sizeof(struct rs_node), slots * sizeof(struct rs_node));
	}
}

void rs_node_clear(struct rs_node *on)
{
	free(on->message);
	free(on->unreached);
	json_decref(on->values);
	json_decref(on->restarts);
	json_decref(on->rg_restarts);
	*on = (struct rs_node) { .state = RS_OFFLINE, .status = STATUS_OFFLINE };
}

nodeset rg_nodelist(const struct rgm_rg *rg)
{
	nodeset set = 0;

	for (size_t i = 0; i < rg->node_count; i++)
		set |= node_bit(rg->nodelist[i]);
	return set;
}

/* A group may start on a node while a commit that drops this node from its Nodelist is on its way. */
nodeset rg_might_run(const struct rgm_rg *rg)
{
	nodeset set = 0;

	FOR_EACH_NODE(id, rg_nodelist(rg) | rg_nodes_in(rg, ~IN(RG_OFFLINE)))
		if (rg->rgm->node[id].state == NODE_LOST)
			set |= node_bit(id);
	return set;
}

bool switch_is_on(const struct rs_switch *s, uint32_t node)
{
	return nodeset_has(s->on, node) || (s->all && !nodeset_has(s->off, node));
}

nodeset switch_nodes(const struct rgm_rs *rs, const struct rs_switch *s)
{
	return rg_nodelist(rs->rg) & (s->on | (s->all ? ~s->off : 0));
}

struct rs_switch switch_changed(const struct rgm_rs *rs, const struct rs_switch *s, nodeset nodes, bool value)
{
	nodeset all = rg_nodelist(rs->rg), on = nodes ? switch_nodes(rs, s) : value ? all : 0;

	on = value ? on | nodes : on & ~nodes;
	if (!nodes || !on || on == all)
		return (struct rs_switch) { .all = nodes ? on != 0 : value };
	return (struct rs_switch) { .all = s->all, .on = s->all ? 0 : on, .off = s->all ? all & ~on : 0 };
}

bool node_suffix(const char *text, uint32_t *ret_id)
{
	unsigned id;
	int end = 0;

	if (sscanf(text, "{%u}%n", &id, &end) != 1 || !end || text[end] || id < 1 || id > CMM_NODE_ID_MAX)
		return false;
	*ret_id = id;
	return true;
}

void switch_to_table(json_t *table, const char *rs, const char *what, const struct rs_switch *s)
{
	_cleanup_free_ char *own = xasprintf("rs.%s.%s{", rs, what);
	const char *key;
	json_t *value;
	void *next;

	json_object_foreach_safe(table, next, key, value)
		if (text_after(key, own))
			json_object_del(table, key);
	ju_set_strf(table, s->all ? "TRUE" : "FALSE", "rs.%s.%s", rs, what);
	FOR_EACH_NODE(id, s->on | s->off)
		ju_set_strf(table, nodeset_has(s->on, id) ? "TRUE" : "FALSE", "%s%u}", own, id);
}

bool switch_in_table(const json_t *table, const char *rs, const char *what, uint32_t node)
{
	const char *own = ju_strf(table, NULL, "rs.%s.%s{%u}", rs, what, node);

	return streq(own ? own : ju_strf(table, "FALSE", "rs.%s.%s", rs, what), "TRUE");
}

bool rg_needs_network(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rs_is_address(rg->rs[i]))
			return true;
	return false;
}

const json_t *rs_values_on(const struct rgm_rs *rs, uint32_t id) { return rg_is_scalable(rs->rg) ? rs->all.on[id].values : rs->all.values; }

bool rgm_is_ending(const struct rgm *rgm, uint32_t id) { return rgm->node[id].end_why && rgm->node[id].state == NODE_UP; }

static nodeset impaired_up_to(const struct rgm *rgm, enum impairment_kind last)
{
	nodeset nodes = 0;

	FOR_EACH_NODE(id, rgm_running_nodes(rgm))
		nodes |= node_impairment(rgm, id) && node_impairment(rgm, id) <= last ? node_bit(id) : 0;
	return nodes;
}

nodeset rgm_impaired_nodes(const struct rgm *rgm) { return impaired_up_to(rgm, IMPAIRMENT_COUNT); }
nodeset rgm_hung_nodes(const struct rgm *rgm) { return impaired_up_to(rgm, IMPAIRMENT_DISK_HUNG); }

enum impairment_kind node_impairment(const struct rgm *rgm, uint32_t id) { return rgm->node[rgm_machine_of(rgm, id)].impairment; }

nodeset rgm_cut_off(const struct rgm *rgm)
{
	nodeset nodes = 0;

	FOR_EACH_NODE(id, rgm->configured)
		nodes |= rgm->node[id].cut_off ? node_bit(id) : 0;
	return nodes;
}

nodeset rgm_up_nodes(const struct rgm *rgm)
{
	nodeset set = 0;

	FOR_EACH_NODE(id, rgm->configured | rgm->containers)
		if (rgm->node[id].state == NODE_UP)
			set |= node_bit(id);
	return set;
}

nodeset rgm_running_nodes(const struct rgm *rgm)
{
	nodeset set = rgm_up_nodes(rgm);

	FOR_EACH_NODE(id, rgm->containers)
		if (rgm->node[id].stopped)
			set &= ~node_bit(id);
	return set;
}

nodeset rg_nodes_in(const struct rgm_rg *rg, unsigned states)
{
	nodeset set = 0;

	FOR_EACH_NODE(id, rg->rgm->known)
		if (states & IN(rg->all.on[id].state))
			set |= node_bit(id);
	return set;
}

nodeset rgm_draining_nodes(const struct rgm *rgm)
{
	nodeset set = 0;

	FOR_EACH_NODE(id, rgm->known)
		if (rgm->node[id].draining)
			set |= node_bit(id);
	return set;
}

nodeset rgm_serving(const struct rgm *rgm)
{
	nodeset set = 0;

	FOR_EACH_NODE(id, rgm->configured | rgm->containers)
		for (size_t g = 0; g < rgm->rg_count && !nodeset_has(set, id); g++)
			if ((RG_MASK_ONLINE | RG_MASK_PENDING) & IN(rgm->rgs[g]->all.on[id].state))
				set |= node_bit(id);
	FOR_EACH_NODE(id, set & rgm->containers)
		set |= node_bit(rgm->node[id].machine);
	return set & ~rgm->containers;
}

void rg_set_why(struct rgm_rg *rg, const char *why, json_t *reason)
{
	set_text(&rg->all.why, why);
	json_decref(rg->all.reason);
	rg->all.reason = reason;
}

void rg_because(struct rgm_rg *rg, enum reason_kind kind, const struct reason *fields)
{
	_cleanup_free_ char *why = reason_sentence(kind, fields);

	rg_set_why(rg, why, reason_new(kind, fields));
}

void rg_set_findings(struct rgm_rg *rg, const json_t *findings)
{
	rg->rgm->with_findings -= rg->all.findings != NULL;
	json_decref(rg->all.findings);
	rg->all.findings = json_array_size(findings) ? json_deep_copy(findings) : NULL;
	rg->rgm->with_findings += rg->all.findings != NULL;
}

void rg_raise_version(struct rgm_rg *rg)
{
	rg->all.ver++;
	rg_reconsider(rg);
}

/* Makes all earlier decisions stale, so that the president decides on every group again. */
void raise_all_versions(struct rgm *rgm)
{
	rgm->undecided.any = true;
	for (size_t g = 0; g < rgm->rg_count; g++)
		rgm->rgs[g]->all.ver++;
}

/* ---- life ---- */

struct rgm *rgm_new(uint32_t self)
{
	struct rgm *rgm = xcalloc(1, sizeof *rgm);

	rgm->self = self;
	rgm->spare = true;
	return rgm;
}

void rgm_set_ccr(struct rgm *rgm, const struct ccr *ccr)
{
	rgm->ccr = ccr;
}

void rgm_set_time(struct rgm *rgm, int64_t cluster_ms)
{
	rgm->now_ms = cluster_ms;
}

void rgm_set_spare(struct rgm *rgm, bool spare)
{
	rgm->spare = spare;
}

static void rgm_clear(struct rgm *rgm)
{
	for (size_t i = 0; i < rgm->rg_count; i++)
		rg_free(rgm->rgs[i]);
	free(rgm->rgs);
	free(rgm->resources);
	json_decref(rgm->type_uses);
	for (size_t i = 0; i < QUEUE_COUNT; i++)
		free(rgm->queues[i].v);
	free(rgm->special.v);
	free(rgm->changed_group);
	json_decref(rgm->records.names);
	json_decref(rgm->data.cluster_fs);
	holdings_free(rgm);
	drafts_drop(rgm, NULL, 0);
	for (size_t i = 0; i < rgm->type_count; i++) {
		rt_free(rgm->types[i].rt);
		free(rgm->types[i].path);
	}
	free(rgm->types);
	for (size_t i = 0; i < ARRAY_SIZE(rgm->node); i++) {
		free(rgm->node[i].name);
		free(rgm->node[i].end_why);
		hosted_done(&rgm->hosted[i]);
	}
	limits_done(rgm);
	exec_free(rgm);
	free(rgm->cluster_name);
	free(rgm->end.why);
	free(rgm->end.runs);
}

struct rgm *rgm_free(struct rgm *rgm)
{
	if (rgm)
		rgm_clear(rgm);
	free(rgm);
	return NULL;
}

void rgm_reset(struct rgm *rgm)
{
	const struct rgm old = *rgm;

	rgm_clear(rgm);
	*rgm = (struct rgm) { .self = old.self, .ccr = old.ccr, .now_ms = old.now_ms, .spare = old.spare, .changes = old.changes + 1 };
}

enum reason_kind rg_reason_kind(const struct rgm_rg *rg)
{
	return reason_kind(ju_str(rg->all.reason, "code", ""));
}
