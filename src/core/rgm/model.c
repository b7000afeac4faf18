/* The model: loads the CCR tables, and finds objects.  An invalid table changes nothing. */
#include "base/infrastructure.h"
#include "core/rgm/boot.h"
#include "core/rgm/containers.h"
#include "core/rgm/deps.h"
#include "core/rgm/election.h"
#include "core/rgm/holdings.h"
#include "core/rgm/index.h"
#include "core/rgm/links.h"
#include "core/rgm/load.h"
#include "core/rgm/method_exec.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#define TABLE_RG "rgm_rg_"
#define TABLE_RT "rgm_rt_"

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

static void list_resources(struct rgm *rgm, const struct rgm_rg *rg /* may be NULL */)
{
	for (size_t i = 0; rg && i < rg->rs_count; i++) {
		size_t at = rs_position(rgm, rg->rs[i]->name, rg->name);

		rgm->resources = xrealloc(rgm->resources, (rgm->resource_count + 1) * sizeof(struct rgm_rs *));
		memmove(rgm->resources + at + 1, rgm->resources + at, (rgm->resource_count++ - at) * sizeof(struct rgm_rs *));
		rgm->resources[at] = rg->rs[i];
		count_use(rgm, rg->rs[i]->rt, 1);
	}
}

static void unlist_resources(struct rgm *rgm, const struct rgm_rg *rg /* may be NULL */)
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

nodeset rg_nodelist(const struct rgm_rg *rg)
{
	nodeset set = 0;

	for (size_t i = 0; i < rg->node_count; i++)
		set |= node_bit(rg->nodelist[i]);
	return set;
}

nodeset rg_might_run(const struct rgm_rg *rg)
{
	nodeset set = 0;

	for (size_t i = 0; i < rg->node_count; i++)
		if (rg->rgm->node[rg->nodelist[i]].state == NODE_LOST)
			set |= node_bit(rg->nodelist[i]);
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
	ju_set_strf(table, s->all ? "TRUE" : "FALSE", "rs.%s.%s", rs, what);
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++) {
		_cleanup_free_ char *key = xasprintf("rs.%s.%s{%u}", rs, what, id);

		json_object_del(table, key);
		if (nodeset_has(s->on | s->off, id))
			ju_set_str(table, key, nodeset_has(s->on, id) ? "TRUE" : "FALSE");
	}
}

bool switch_in_table(const json_t *table, const char *rs, const char *what, uint32_t node)
{
	const char *own = ju_strf(table, NULL, "rs.%s.%s{%u}", rs, what, node);

	return streq(own ? own : ju_strf(table, "FALSE", "rs.%s.%s", rs, what), "TRUE");
}

/* "enabled", "enabled{2}" */
static bool load_switch(struct rs_switch *s, const char *what, const char *rest, const char *value)
{
	size_t n = strlen(what);
	bool on = streq(value, "TRUE");
	uint32_t id;

	if (strncmp(rest, what, n) != 0)
		return false;
	if (!rest[n])
		s->all = on;
	else if (node_suffix(rest + n, &id))
		*(on ? &s->on : &s->off) |= node_bit(id);
	else
		return false;
	return true;
}

bool rg_needs_network(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rs_is_address(rg->rs[i]))
			return true;
	return false;
}

bool rgm_is_ending(const struct rgm *rgm, uint32_t id) { return rgm->node[id].end_why && rgm->node[id].state == NODE_UP; }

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

	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		if (states & IN(rg->all.on[id].state))
			set |= node_bit(id);
	return set;
}

nodeset rgm_draining_nodes(const struct rgm *rgm)
{
	nodeset set = 0;

	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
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

/* ---- infrastructure ---- */

static enum standby standby_of(const json_t *data, uint32_t id)
{
	const char *text = infra_node(data, id, NODE_STANDBY);

	return streq(text, "strict") ? STANDBY_STRICT : streq(text, "yes") ? STANDBY_YES : STANDBY_NO;
}

static void load_containers(struct rgm *rgm, const json_t *data)
{
	nodeset before = rgm->containers;

	rgm->containers = 0;
	FOR_EACH_NODE(id, ~rgm->configured) {
		uint32_t machine = infra_container_node(data, id);

		if (!nodeset_has(rgm->configured, machine))
			continue;
		rgm->containers |= node_bit(id);
		free(rgm->node[id].name);
		rgm->node[id].name = xasprintf("%s:%s", rgm->node[machine].name, infra_container_name(data, id));
		rgm->node[id].machine = machine;
		rgm->node[id].standby = rgm->node[machine].standby;
	}
	FOR_EACH_NODE(id, before & ~rgm->containers)
		container_clear(rgm, id);
	containers_follow_machines(rgm);
}

static void load_infrastructure(struct rgm *rgm, const json_t *data)
{
	nodeset configured = 0;

	set_text(&rgm->cluster_name, infra_cluster(data, CLUSTER_NAME));
	for (uint32_t id = infra_next_node(data, 0); id; id = infra_next_node(data, id)) {
		configured |= node_bit(id);
		set_text(&rgm->node[id].name, infra_node(data, id, NODE_NAME));
		rgm->node[id].standby = standby_of(data, id);
	}
	rgm->configured = configured;
	load_containers(rgm, data);
	limits_read(rgm, data);
}

/* ---- types ---- */

/* Resources point to the type, so it keeps its address.  A new declaration may have a monitor, which starts at once. */
static void replace_type(struct rgm *rgm, struct rt *type, struct rt *new /* taken */, struct core_update *u)
{
	struct managed_list *before = boot_before(rgm, NULL);
	bool redeclared = !rt_same_declaration(type, new);
	struct rt old = *type;

	*type = *new;
	*new = old;
	rt_free(new);
	rgm->layout++;
	boot_after(rgm, NULL, before, u);
	for (size_t g = 0; redeclared && u && g < rgm->rg_count; g++)
		exec_run_next(rgm, rgm->rgs[g], u);
}

static int load_type(struct rgm *rgm, const char *name, const json_t *data, struct core_update *u, struct err *err)
{
	const char *text = ju_str(data, "rtr", NULL);
	struct rt *rt = NULL;
	size_t at;
	int r;

	for (at = 0; at < rgm->type_count; at++)
		if (streq(rgm->types[at].rt->name, name))
			break;
	if (!data) {
		if (at == rgm->type_count)
			return 0;
		rt_free(rgm->types[at].rt);
		free(rgm->types[at].path);
		rgm->types[at] = rgm->types[--rgm->type_count];
		return 0;
	}
	if (!text)
		return err_set(err, -EINVAL, "resource type %s: the table has no \"rtr\"", name);
	r = rtr_parse(text, strlen(text), ju_str(data, "path", name), &rt, NULL, err);
	if (r < 0)
		return r;
	strlist_split(&rt->installed_nodes, ju_str(data, "installed_nodes", ""), ",");
	if (at < rgm->type_count) {
		replace_type(rgm, rgm->types[at].rt, rt, u);
		return 0;
	}
	rgm->types = xrealloc(rgm->types, (rgm->type_count + 1) * sizeof *rgm->types);
	rgm->types[rgm->type_count++] = (struct rgm_type) { .rt = rt, .path = xstrdup(ju_str(data, "path", "")) };
	return 0;
}

/* ---- groups ---- */

static void rs_free(struct rgm_rs *rs)
{
	for (size_t i = 0; i < ARRAY_SIZE(rs->all.on); i++) {
		free(rs->all.on[i].message);
		free(rs->all.on[i].unreached);
		json_decref(rs->all.on[i].values);
	}
	json_decref(rs->props);
	json_decref(rs->ext);
	deps_done(rs);
	free(rs->all.found);
	json_decref(rs->all.values);
	json_decref(rs->all.seen);
	free(rs->here.cause);
	free(rs->here.left_by);
	free(rs->name);
	free(rs);
}

struct rgm_rg *rg_free(struct rgm_rg *rg)
{
	if (!rg)
		return NULL;
	for (size_t i = 0; i < rg->rs_count; i++)
		rs_free(rg->rs[i]);
	free(rg->rs);
	links_done(rg);
	loads_done(rg);
	boot_forget(rg);
	json_decref(rg->props);
	json_decref(rg->here.runs);
	rg_set_findings(rg, NULL);
	rg_set_why(rg, NULL, NULL);
	for (size_t i = 0; i < ARRAY_SIZE(rg->all.on); i++)
		free(rg->all.on[i].said);
	free(rg->here.hard);
	free(rg->name);
	free(rg);
	return NULL;
}

/* "rs.NAME.KIND[.PROPERTY]" -> name and the rest; false: another kind of key. */
static bool split_rs_key(const char *key, char name[256], const char **ret_rest)
{
	const char *dot;

	if (strncmp(key, "rs.", 3) != 0)
		return false;
	dot = strchr(key + 3, '.');
	if (!dot || dot == key + 3 || dot - key - 3 > 255)
		return false;
	memcpy(name, key + 3, (size_t)(dot - key - 3));
	name[dot - key - 3] = '\0';
	*ret_rest = dot + 1;
	return true;
}

static struct rgm_rs *rs_get_or_add(struct rgm_rg *rg, const char *name)
{
	struct rgm_rs *rs = rg_rs_find(rg, name);

	if (rs)
		return rs;
	rs = xcalloc(1, sizeof *rs);
	rs->name = xstrdup(name);
	rs->rg = rg;
	rs->here.running = METHOD_COUNT;
	for (size_t i = 0; i < ARRAY_SIZE(rs->all.on); i++)
		rs->all.on[i].status = STATUS_OFFLINE;
	rg->rs = xrealloc(rg->rs, (rg->rs_count + 1) * sizeof *rg->rs);
	rg->rs[rg->rs_count++] = rs;
	return rs;
}

static int compare_rs(const void *a, const void *b)
{
	return strcmp((*(struct rgm_rs *const *)a)->name, (*(struct rgm_rs *const *)b)->name);
}

/* Checks the resources of a table before anything is changed. */
static int check_resources(const struct rgm *rgm, const char *rg, const json_t *data, struct err *err)
{
	const char *key, *rest;
	char name[256];
	json_t *value;

	json_object_foreach((json_t *)data, key, value) {
		if (!split_rs_key(key, name, &rest) || !streq(rest, "type"))
			continue;
		if (!type_find(rgm, json_string_value(value)))
			return err_set(err, -EINVAL, "resource group %s: resource %s has the type %s, which is not registered", rg, name,
				       json_string_value(value));
	}
	return 0;
}

/* With other extension properties or another type, the next start may take other things. */
static json_t *identity_of(const struct rgm_rs *rs) { return ju_pack("[s,O]", rs->rt->name, rs->ext); }

static void forget_seen(struct rgm_rs *rs, const json_t *identity_before)
{
	_cleanup_json_ json_t *identity = identity_before ? identity_of(rs) : NULL;

	if (!json_equal(identity, identity_before))
		json_decref(TAKE_PTR(rs->all.seen));
}

static void load_resources(const struct rgm *rgm, struct rgm_rg *rg, const json_t *data)
{
	_cleanup_json_ json_t *identities = json_object();
	const char *key, *rest;
	char name[256];
	json_t *value;

	for (size_t i = 0; i < rg->rs_count;) {
		struct rgm_rs *rs = rg->rs[i];
		_cleanup_free_ char *type_key = xasprintf("rs.%s.type", rs->name);

		if (rs->all.seen)
			ju_set_new(identities, rs->name, identity_of(rs));
		json_decref(rs->props);
		json_decref(rs->ext);
		rs->props = json_object();
		rs->ext = json_object();
		rs->enabled = rs->monitored = (struct rs_switch) { 0 };
		if (json_object_get(data, type_key)) {
			i++;
			continue;
		}
		rs_free(rs);
		memmove(rg->rs + i, rg->rs + i + 1, (--rg->rs_count - i) * sizeof *rg->rs);
	}
	json_object_foreach((json_t *)data, key, value)
		if (split_rs_key(key, name, &rest) && streq(rest, "type")) {
			struct rgm_rs *rs = rs_get_or_add(rg, name);

			rs->rt = type_find(rgm, json_string_value(value));
			if (!rs->props) {
				rs->props = json_object();
				rs->ext = json_object();
			}
		}
	json_object_foreach((json_t *)data, key, value) {
		if (!split_rs_key(key, name, &rest))
			continue;
		struct rgm_rs *rs = rg_rs_find(rg, name);

		if (!rs)
			continue;
		if (load_switch(&rs->enabled, "enabled", rest, json_string_value(value)) ||
		    load_switch(&rs->monitored, "monitored", rest, json_string_value(value)))
			continue;
		if (strncmp(rest, "prop.", 5) == 0)
			json_object_set(rs->props, rest + 5, value);
		else if (strncmp(rest, "ext.", 4) == 0)
			json_object_set(rs->ext, rest + 4, value);
	}
	if (rg->rs_count)
		qsort(rg->rs, rg->rs_count, sizeof(struct rgm_rs *), compare_rs);
	for (size_t i = 0; i < rg->rs_count; i++) {
		deps_read(rg->rs[i]);
		forget_seen(rg->rs[i], json_object_get(identities, rg->rs[i]->name));
	}
}

static void load_nodelist(const struct rgm *rgm, struct rgm_rg *rg)
{
	struct strlist names = { 0 };

	rg->node_count = 0;
	strlist_split(&names, rg_prop(rg, "Nodelist"), ",");
	for (size_t i = 0; i < names.n && rg->node_count < ARRAY_SIZE(rg->nodelist); i++) {
		uint32_t id = rgm_node_id(rgm, names.v[i]);

		if (id)
			rg->nodelist[rg->node_count++] = id;
	}
	if (names.n == 0)               /* all nodes, by id */
		for (uint32_t id = nodeset_next(rgm->configured, 0); id; id = nodeset_next(rgm->configured, id))
			rg->nodelist[rg->node_count++] = id;
	strlist_done(&names);
}

static struct rgm_rg *rg_new(struct rgm *rgm, const char *name)
{
	struct rgm_rg *rg = xcalloc(1, sizeof *rg);

	rg->rgm = rgm;
	rg->name = xstrdup(name);
	rg->all.admin_offline = true;       /* a new group starts only by hand, or with the cluster */
	return rg;
}

struct rgm_rg *rg_swap(struct rgm *rgm, const char *name, struct rgm_rg *rg)
{
	struct rgm_rg *old = rg_find(rgm, name);
	size_t at = rg_position(rgm, name);

	if (old && rgm->undecided.one == old)
		rgm->undecided = (__typeof__(rgm->undecided)) { .any = true };
	if (rg && !old) {
		rgm->rgs = xrealloc(rgm->rgs, (rgm->rg_count + 1) * sizeof *rgm->rgs);
		memmove(rgm->rgs + at + 1, rgm->rgs + at, (rgm->rg_count++ - at) * sizeof *rgm->rgs);
		rgm->rgs[at] = rg;
	} else if (rg) {
		rgm->rgs[at] = rg;
	} else if (old) {
		memmove(rgm->rgs + at, rgm->rgs + at + 1, (--rgm->rg_count - at) * sizeof *rgm->rgs);
	}
	unlist_resources(rgm, old);
	list_resources(rgm, rg);
	index_follow(rgm, rg_stands_alone(old), rg);
	return old;
}

static void rg_take_table(struct rgm *rgm, struct rgm_rg *rg, const json_t *data)
{
	const char *key;
	json_t *value;

	json_decref(rg->props);
	rg->props = json_object();
	json_object_foreach((json_t *)data, key, value)
		if (strncmp(key, "rg.prop.", 8) == 0)
			json_object_set(rg->props, key + 8, value);
	rg->managed = streq(ju_str(data, "rg.managed", "FALSE"), "TRUE");
	rg->data_left_on = (rg->data_left_on | rg_nodelist(rg)) & ~rgm_up_nodes(rgm);
	load_nodelist(rgm, rg);
	load_resources(rgm, rg, data);
	links_read(rg);
	loads_read(rg);
	rg->balances = rg_find_balanced(rg);
}

struct rgm_rg *rg_from_table(struct rgm *rgm, const char *name, const json_t *data)
{
	struct rgm_rg *rg;

	if (check_resources(rgm, name, data, NULL) < 0)
		return NULL;
	rg = rg_new(rgm, name);
	rg_take_table(rgm, rg, data);
	return rg;
}

static const char *elected_name(const struct rgm_rg *rg) { return rg_elected_resource(rg) ? rg_elected_resource(rg)->name : ""; }

static int load_group(struct rgm *rgm, const char *name, uint64_t gen, const json_t *data, struct core_update *u, struct err *err)
{
	struct rgm_rg *rg = rg_find(rgm, name);
	_cleanup_free_ char *was_elected = NULL;
	struct managed_list *before;
	bool was_managed, was_alone;
	int r;

	if (!data) {
		rg_free(rg_swap(rgm, name, NULL));
		return 0;
	}
	r = check_resources(rgm, name, data, err);
	if (r < 0)
		return r;
	if (!rg) {
		rg = rg_new(rgm, name);
		(void)rg_swap(rgm, name, rg);
	}
	was_managed = rg->managed;
	was_alone = rg_stands_alone(rg);
	before = boot_before(rgm, rg);
	was_elected = xstrdup(elected_name(rg));
	unlist_resources(rgm, rg);
	rg_take_table(rgm, rg, data);
	list_resources(rgm, rg);
	index_follow(rgm, was_alone, rg);
	if (!streq(was_elected, elected_name(rg)))
		election_forget(rg);
	if (!rg->managed && was_managed) {
		rg->all.admin_offline = true;
		rg->all.intent = INTENT_NONE;
		rg->all.restart = 0;
	}
	rg->gen = gen;
	rg_raise_version(rg);
	boot_after(rgm, rg, before, u);
	return 0;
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

void rg_reconsider(struct rgm_rg *rg)
{
	rg->rgm->undecided.any |= rg->rgm->undecided.one && rg->rgm->undecided.one != rg;
	rg->rgm->undecided.one = rg;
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

int rgm_load_table(struct rgm *rgm, const char *table, uint64_t gen, const json_t *data, struct core_update *u,
		   struct err *err)
{
	int r = 0;

	if (!text_after(table, TABLE_RG) && !text_after(table, RECORD_TABLE))
		rgm->data.indexed = 0;
	if (!text_after(table, RECORD_TABLE))
		holdings_touch(rgm, text_after(table, TABLE_RG));
	if (streq(table, "infrastructure") && data) {
		load_infrastructure(rgm, data);
		for (size_t i = 0; i < rgm->rg_count; i++)
			load_nodelist(rgm, rgm->rgs[i]);
		raise_all_versions(rgm);
	} else if (strncmp(table, TABLE_RT, strlen(TABLE_RT)) == 0) {
		r = load_type(rgm, table + strlen(TABLE_RT), data, u, err);
		if (r == 0)
			raise_all_versions(rgm);
	} else if (strncmp(table, TABLE_RG, strlen(TABLE_RG)) == 0) {
		struct rgm_rg *rg;

		r = load_group(rgm, table + strlen(TABLE_RG), gen, data, u, err);
		rg = rg_find(rgm, table + strlen(TABLE_RG));
		if (r == 0 && rg && u)
			exec_run_next(rgm, rg, u);
		rgm->all_states_changed = true;
		rgm->records.pruned = false;
	} else if (text_after(table, RECORD_TABLE)) {
		record_loaded(rgm, text_after(table, RECORD_TABLE), gen, data);
		rgm->records.pruned = false;
	}
	if (u)
		exec_wake_waiting(rgm, u);
	return r;
}

/* ---- life ---- */

struct rgm *rgm_new(uint32_t self)
{
	struct rgm *rgm = xcalloc(1, sizeof *rgm);

	rgm->self = self;
	rgm->spare = true;
	rgm->layout = 1;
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
	free(rgm->by_priority);
	free(rgm->special);
	free(rgm->changed_group);
	json_decref(rgm->records.names);
	json_decref(rgm->data.cluster_fs);
	holdings_free(rgm);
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
	*rgm = (struct rgm) { .self = old.self, .ccr = old.ccr, .now_ms = old.now_ms, .spare = old.spare, .layout = 1,
			      .changes = old.changes + 1 };
}
