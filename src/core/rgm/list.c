/* The model as JSON, for the daemon's socket: docs/api/org.parhelion.Cluster.varlink. */
#include "base/shapes/cluster.h"
#include "core/rgm/bindings.h"
#include "core/rgm/data.h"
#include "core/rgm/boot.h"
#include "core/rgm/election.h"
#include "core/rgm/guards.h"
#include "core/rgm/links.h"
#include "core/rgm/placement.h"
#include "core/rgm/standbys.h"
#include "core/ccr/ccr.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <strings.h>

#include "base/dependency.h"
#include "base/infrastructure.h"
#include "core/ccr/ccr.h"

/* "enabled": on at least one node; "disabled_on": the nodes of the Nodelist where it is not. */
static void add_switches(json_t *o, const struct rgm_rs *rs)
{
	const struct { const char *on, *off; const struct rs_switch *s; } all[] = {
		{ "enabled", "disabled_on", &rs->enabled }, { "monitored", "unmonitored_on", &rs->monitored },
	};

	for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
		nodeset on = switch_nodes(rs, all[i].s);

		ju_set_bool(o, all[i].on, on);
		ju_set_new(o, all[i].off, rgm_node_names(rs->rg->rgm, rg_nodelist(rs->rg) & ~on));
	}
}

/* The monitor of an instance cannot know that clients do not reach it. */
static bool shows_unreached(const struct rgm_rs *rs, const struct rs_node *on)
{
	if (on->unreached && rs->rg->has_standbys)
		return on->status == STATUS_OK && !stands_by(rs->rg, (uint32_t)(on - rs->all.on));
	return on->unreached && (on->status == STATUS_OK || rg_is_scalable(rs->rg));
}

static enum rs_status shown_status(const struct rgm_rs *rs, const struct rs_node *on)
{
	return !shows_unreached(rs, on) ? on->status : rg_is_scalable(rs->rg) && !rs->rg->has_standbys ? STATUS_FAULTED : STATUS_UNKNOWN;
}

static const char *shown_message(const struct rgm_rs *rs, const struct rs_node *on)
{
	return shows_unreached(rs, on) ? on->unreached : on->message ?: "";
}

static int64_t timeout_ms(const struct rgm_rs *rs, enum rt_method method)
{
	return rs->rt->methods[method] ? rs_method_timeout(rs, method) * 1000 : 0;
}

/* 0: it neither starts nor stops, or this node has joined since that began. */
static int64_t timeouts_end(const struct rgm_rs *rs, const struct rs_node *on)
{
	if (on->since_ms && on->state == RS_STARTING)
		return on->since_ms + timeout_ms(rs, METHOD_PRENET_START) + timeout_ms(rs, METHOD_START);
	return on->since_ms && on->state == RS_STOPPING ? on->since_ms + timeout_ms(rs, METHOD_STOP) + timeout_ms(rs, METHOD_POSTNET_STOP) : 0;
}

static int64_t restarted_at(const struct rs_node *on)
{
	return MAX(json_integer_value(json_array_get(on->restarts, 0)), json_integer_value(json_array_get(on->rg_restarts, 0)));
}

static json_t *rs_status_json(const struct rgm *rgm, const struct rgm_rs *rs)
{
	json_t *nodes = json_array(), *json;

	for (size_t i = 0; i < rs->rg->node_count; i++) {
		uint32_t id = rs->rg->nodelist[i];
		const struct rs_node *on = &rs->all.on[id];

		ju_push(nodes, ju_pack("{ss,ss,ss,ss,sO*}", "node", rgm_node_name(rgm, id), "state", rs_state_names[on->state],
				       "status", rs_status_names[shown_status(rs, on)], "message", shown_message(rs, on), "values", on->values));
		if (timeouts_end(rs, on))
			ju_set_int(json_array_get(nodes, i), "until", timeouts_end(rs, on));
		if (restarted_at(on))
			ju_set_int(json_array_get(nodes, i), "restarted_at", restarted_at(on));
	}
	json = ju_pack("{ss,ss,so,sO*,so*}", "name", rs->name, "type", rs->rt->name, "nodes", nodes, "values", rs->all.values, "election",
		       election_status(rs));
	if (rs_has_outage_limit(rs))
		ju_set_int(json, "outage_limit", strtoll(rs_prop(rs, "Outage_limit"), NULL, 10));
	add_switches(json, rs);
	return json;
}

/* Without those about a resource or node that has left the group since the check.  NULL: there are none. */
static json_t *findings_json(const struct rgm *rgm, const struct rgm_rg *rg)
{
	json_t *found = json_array();

	FOR_EACH_READ(group_finding, finding, rg->all.findings)
		if (rg_rs_find(rg, finding->resource) && nodeset_has(rg_nodelist(rg), rgm_node_id(rgm, finding->node)))
			json_array_append(found, finding->json);
	if (json_array_size(found))
		return found;
	json_decref(found);
	return NULL;
}

bool rgm_has_findings(const struct rgm *rgm) { return rgm->with_findings; }

static bool has_faulted_resource(const struct rgm_rg *rg, uint32_t id)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->all.on[id].state != RS_OFFLINE && shown_status(rg->rs[i], &rg->rs[i]->all.on[id]) == STATUS_FAULTED)
			return true;
	return false;
}

static json_t *rg_status_json(const struct rgm *rgm, const struct rgm_rg *rg)
{
	json_t *nodes = json_array(), *resources = json_array();

	for (size_t i = 0; i < rg->node_count; i++) {
		uint32_t id = rg->nodelist[i];

		ju_push(nodes, ju_pack("{ss,ss}", "node", rgm_node_name(rgm, id), "state",
				       rg->managed ? rg_state_names[rg->all.on[id].state] : rg_state_names[RG_UNMANAGED]));
		if (rg->all.on[id].state == RG_ONLINE && has_faulted_resource(rg, id))
			ju_set_bool(json_array_get(nodes, i), "faulted", true);
	}
	for (size_t i = 0; i < rg->rs_count; i++)
		ju_push(resources, rs_status_json(rgm, rg->rs[i]));
	return ju_pack("{ss,sI,sI,sb,sb,sb,ss,sO*,so,so,so*,so*}", "name", rg->name, "moved", (json_int_t)rg->all.moved, "moved_at",
		       (json_int_t)rg->all.moved_ms, "managed", rg->managed, "admin_offline", rg->all.admin_offline, "suspended",
		       rg_prop_bool(rg, "Suspend_automatic_recovery"), "why", rg->all.why ? rg->all.why : "", "reason", rg->all.reason,
		       "nodes", nodes, "resources", resources, "findings", rg->all.findings ? findings_json(rgm, rg) : NULL,
		       "bound", binding_json(rg));
}

/* ---- device groups ---- */

/* As a resource group, and the properties that an administrator sets. */
static json_t *device_group_json(const struct rgm *rgm, const struct rgm_rg *rg)
{
	static const char *const of_group[] = { "Nodelist", "Failback", "Takeover_after" };
	static const char *const of_resource[] = { "Kind", "Devices", "Preferenced", "Numsecondaries", "Minor", "MountPoint" };
	json_t *json = rg_status_json(rgm, rg), *props = json_object();

	for (size_t i = 0; i < ARRAY_SIZE(of_group); i++)
		ju_set_str(props, of_group[i], rg_prop(rg, of_group[i]));
	for (size_t i = 0; i < ARRAY_SIZE(of_resource); i++) {
		const char *value = rs_prop(rg->rs[0], of_resource[i]);

		ju_set_str(props, of_resource[i], value ? value : "");
	}
	ju_set_new(json, "properties", props);
	return json;
}

static json_t *device_groups(const struct rgm *rgm)
{
	json_t *groups = json_array();

	for (size_t i = 0; i < rgm->rg_count; i++)
		if (rg_is_device_group(rgm->rgs[i]))
			ju_push(groups, device_group_json(rgm, rgm->rgs[i]));
	return groups;
}

/* ---- the cluster ---- */

/* The time until which no group returns to an evacuated node by itself; 0: the node is not evacuated. */
static int64_t held_until(const struct rgm *rgm, uint32_t id, bool *ret_strictly)
{
	int64_t until = 0;

	*ret_strictly = false;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		until = MAX(until, rgm->rgs[g]->all.on[id].held_until);
		*ret_strictly |= rgm->rgs[g]->all.on[id].held_until && rgm->rgs[g]->all.on[id].held_strictly;
	}
	return until;
}

static json_t *containers_json(const struct rgm *rgm)
{
	json_t *list = json_array();

	for (uint32_t id = CMM_NODE_ID_MAX; id; id--)   /* the first container has the highest id */
		if (nodeset_has(rgm->containers, id))
			ju_push(list, ju_pack("{ss,sI,sI,ss,sb}", "name", rgm_node_name(rgm, id), "id", (json_int_t)id, "node_id",
					      (json_int_t)rgm->node[id].machine, "state",
					      node_state_names[rgm->node[id].stopped ? NODE_DOWN : rgm->node[id].state], "member",
					      nodeset_has(rgm_running_nodes(rgm), id)));
	return list;
}

static const char *site_or_null(const struct rgm *rgm, uint32_t id) { return *rgm->node[id].site ? rgm->node[id].site : NULL; }

/* NULL: there is none. */
static json_t *open_change_of(const struct rgm *rgm)
{
	json_t *plan = rgm->ccr ? (json_t *)ccr_table(rgm->ccr, PLAN_TABLE) : NULL, *v;
	_cleanup_(strlist_done) struct strlist groups = { 0 };
	const char *table;

	json_object_foreach(plan, table, v)
		if (text_after(table, TABLE_RG))
			strlist_add(&groups, text_after(table, TABLE_RG));
	return plan ? open_change_json(&(struct open_change) { .by = ju_str(plan, "by", ""), .groups = groups }) : NULL;
}

json_t *rgm_status_head(const struct rgm *rgm)
{
	static const char *const standby_names[] = { [STANDBY_NO] = "", [STANDBY_YES] = "yes", [STANDBY_STRICT] = "strict" };
	json_t *nodes = json_array();

	for (uint32_t id = nodeset_next(rgm->configured, 0); id; id = nodeset_next(rgm->configured, id)) {
		bool strictly;
		int64_t until = held_until(rgm, id, &strictly);

		ju_push(nodes, ju_pack("{ss,sI,ss,sI,sb,ss,sb,ss*,ss*,so*}", "name", rgm_node_name(rgm, id), "id", (json_int_t)id, "state",
				       node_state_names[rgm->node[id].state], "held_until", (json_int_t)until, "held_strictly", strictly, "standby",
				       standby_names[rgm->node[id].standby], "leaving", rgm->node[id].draining, "site", site_or_null(rgm, id),
				       "unguarded", guard_lack(rgm, id), "unconfirmed", nodeset_has(rgm->data.unconfirmed, id) ? json_true() : NULL));
	}
	return ju_pack("{ss,sI,so,so,so,so,so,so*}", "cluster", rgm->cluster_name ? rgm->cluster_name : "", "moves", (json_int_t)rgm->moves,
		       "nodes", nodes, "device_groups", device_groups(rgm), "containers", containers_json(rgm), "group_data", data_json(rgm),
		       "declared_paths", data_paths(rgm), "open_change", open_change_of(rgm));
}

json_t *rgm_group_status(const struct rgm *rgm, const char *name)
{
	const struct rgm_rg *rg = rg_find(rgm, name);

	return rg ? rg_status_json(rgm, rg) : NULL;
}

static uint64_t hash_number(uint64_t hash, uint64_t number) { return hash_text(hash ^ number, ","); }

static uint64_t hash_json(uint64_t hash, const json_t *json /* may be NULL */)
{
	_cleanup_free_ char *text = json ? ju_dump(json) : NULL;

	return hash_text(hash, text ?: "-");
}

/* Must cover all that rg_status_json() reads; the simulator checks that. */
static uint64_t rg_fingerprint(const struct rgm_rg *rg)
{
	_cleanup_free_ char *findings = rg->all.findings ? ju_dump(rg->all.findings) : NULL;
	uint64_t hash = hash_text(hash_text(HASH_START, findings ?: ""), rg->all.why ? rg->all.why : "");

	hash = hash_number(hash_text(hash, ju_str(rg->all.reason, "code", "")), json_object_size(rg->all.reason));
	hash = hash_number(hash_number(hash_number(hash, rg->gen), rg->all.moved), rg->all.admin_offline);
	hash = hash_number(hash_text(hash, rg->bound.places), 2 * (uint64_t)rg->bound.node + rg->bound.is_named);
	for (size_t n = 0; n < rg->node_count; n++) {
		uint32_t id = rg->nodelist[n];

		hash = hash_number(hash_text(hash, rgm_node_name(rg->rgm, id)), rg->all.on[id].state);
		for (size_t i = 0; i < rg->rs_count; i++) {
			const struct rs_node *on = &rg->rs[i]->all.on[id];

			hash = hash_text(hash_number(hash_number(hash, on->state), shown_status(rg->rs[i], on)), shown_message(rg->rs[i], on));
			hash = hash_json(hash_number(hash, (uint64_t)timeouts_end(rg->rs[i], on)), on->values);
			hash = hash_number(hash, (uint64_t)restarted_at(on));
		}
	}
	for (size_t i = 0; i < rg->rs_count; i++) {
		_cleanup_json_ json_t *election = election_status(rg->rs[i]);

		hash = hash_json(hash_json(hash, rg->rs[i]->all.values), election);
	}
	return hash;
}

uint64_t rgm_changes(const struct rgm *rgm) { return rgm->changes; }

bool rgm_changed_groups(const struct rgm *rgm, uint64_t since, void (*fn)(void *ctx, const char *name, uint64_t fingerprint), void *ctx)
{
	if (rgm->changes == since + 1 && rgm->changed_group) {
		const struct rgm_rg *rg = rg_find(rgm, rgm->changed_group);

		fn(ctx, rgm->changed_group, rg ? rg_fingerprint(rg) : 0);
		return false;
	}
	for (size_t i = 0; i < rgm->rg_count; i++)
		fn(ctx, rgm->rgs[i]->name, rg_fingerprint(rgm->rgs[i]));
	return true;
}

uint64_t rgm_nodes_fingerprint(const struct rgm *rgm)
{
	uint64_t hash = HASH_START;

	FOR_EACH_NODE(id, rgm->configured | rgm->containers) {
		hash = hash_number(hash_number(hash_number(hash, rgm->node[id].state), rgm->node[id].stopped), rgm->node[id].cut_off);
		hash = hash_number(hash, rgm->node[id].impairment);
	}
	return hash;
}

bool rgm_is_device_group(const struct rgm *rgm, const char *name)
{
	const struct rgm_rg *rg = rg_find(rgm, name);

	return rg && rg_is_device_group(rg);
}

json_t *rgm_status(const struct rgm *rgm)
{
	json_t *status = rgm_status_head(rgm), *groups = json_array();

	for (size_t i = 0; i < rgm->rg_count; i++)
		if (!rg_is_device_group(rgm->rgs[i]))
			ju_push(groups, rg_status_json(rgm, rgm->rgs[i]));
	ju_set_new(status, "groups", groups);
	return status;
}

void rgm_group_names(const struct rgm *rgm, struct strlist *names)
{
	for (size_t i = 0; i < rgm->rg_count; i++)
		if (!rg_is_device_group(rgm->rgs[i]))
			strlist_add(names, rgm->rgs[i]->name);
}

/* Node name -> value, for the nodes with a value of their own.  The table has it as "Workers{2}". */
static json_t *per_node_values(const struct rgm *rgm, const struct rgm_rs *rs, const struct rt_param *p)
{
	json_t *values = json_object(), *v;
	size_t n = strlen(p->name);
	const char *key;
	uint32_t id;

	json_object_foreach(rs->ext, key, v)
		if (strncasecmp(key, p->name, n) == 0 && node_suffix(key + n, &id))
			json_object_set(values, rgm_node_name(rgm, id), v);
	return values;
}

static json_t *value_json(const struct rt_param *p, const char *value)
{
	const struct prop_info *info = p->extension ? NULL : resource_prop_find(p->name);

	/* Most RTR files have no description of standard properties: use ours. */
	return ju_pack("{ss,ss,sb,ss,ss,ss}", "name", p->name, "value", value ? value : "", "extension", p->extension, "type",
		       prop_type_names[p->type], "tunable", tunable_names[p->tunable], "description",
		       *p->description || !info ? p->description : info->help);
}

static json_t *param_json(const struct rgm *rgm, const struct rgm_rs *rs, const struct rt_param *p)
{
	json_t *o = value_json(p, rs_prop(rs, p->name));

	if (p->per_node)
		ju_set_new(o, "values", per_node_values(rgm, rs, p));
	return o;
}

static json_t *rs_config_json(const struct rgm *rgm, const struct rgm_rs *rs)
{
	json_t *props = json_array(), *json;

	for (size_t i = 0; i < rs->rt->param_count; i++)
		ju_push(props, param_json(rgm, rs, &rs->rt->params[i]));
	json = ju_pack("{ss,ss,ss,ss,so}", "name", rs->name, "type", rs->rt->name, "type_version", rs->rt->version, "group", rs->rg->name,
		       "properties", props);
	add_switches(json, rs);
	if (rs->member.service)
		ju_set_str(json, "service", rs->member.service);
	if (rs->member.service || rs->member.is_stored)
		ju_set_str(json, "service_part", service_part_names[rs->member.part]);
	return json;
}

static json_t *rg_config_json(const struct rgm *rgm, const struct rgm_rg *rg)
{
	json_t *props = json_object(), *resources = json_array();
	struct strlist names = { 0 };

	for (size_t i = 0; i < group_prop_count(); i++)
		ju_set_str(props, group_prop_at(i)->name, rg_prop(rg, group_prop_at(i)->name));
	for (size_t i = 0; i < rg->node_count; i++)
		strlist_add(&names, rgm_node_name(rgm, rg->nodelist[i]));
	_cleanup_free_ char *nodelist = strlist_join(&names, ",");

	strlist_done(&names);
	ju_set_str(props, "RG_name", rg->name);
	ju_set_str(props, "RG_mode", rg_is_scalable(rg) ? "SCALABLE" : "FAILOVER");
	ju_set_str(props, "Nodelist", nodelist);
	ju_set_str(props, "RG_is_frozen", rgm_is_frozen(rgm, rg->name) ? "TRUE" : "FALSE");
	for (size_t i = 0; i < rg->rs_count; i++)
		ju_push(resources, rs_config_json(rgm, rg->rs[i]));
	return ju_pack("{ss,sb,so,so}", "name", rg->name, "managed", rg->managed, "properties", props, "resources", resources);
}

static json_t *rt_config_json(const struct rt *rt, const char *path)
{
	json_t *methods = json_object(), *nodes = json_array(), *pkgs = json_array(), *props = json_object();

	for (int m = 0; m < METHOD_COUNT; m++)
		if (rt->methods[m])
			ju_set_str(methods, rt_method_names[m], rt->methods[m]);
	for (size_t i = 0; i < type_prop_count(); i++) {
		_cleanup_free_ char *text = type_prop_text(rt, type_prop_at(i));

		ju_set_str(props, type_prop_at(i)->name, text);
	}
	for (size_t i = 0; i < rt->installed_nodes.n; i++)
		ju_push(nodes, ju_string(rt->installed_nodes.v[i]));
	for (size_t i = 0; i < rt->pkglist.n; i++)
		ju_push(pkgs, ju_string(rt->pkglist.v[i]));
	return ju_pack("{ss,ss,ss,ss,sI,sb,sb,sb,sb,sb,sb,sb,ss,so,so,so,ss,so}", "name", rt->name, "description", rt->description,
		       "version", rt->version, "basedir", rt->basedir, "api_version", (json_int_t)rt->api_version, "failover",
		       rt->failover, "single_instance", rt->single_instance, "system", rt->rt_system, "is_logical_hostname",
		       rt->is_logical_hostname, "is_shared_address", rt->is_shared_address, "proxy", rt->proxy, "global_zone",
		       rt->global_zone, "init_nodes", rt->init_nodes == INIT_RG_PRIMARIES ? "RG_PRIMARIES" : "RT_INSTALLED_NODES",
		       "methods", methods, "installed_nodes", nodes, "pkglist", pkgs, "path", path, "properties",
		       props);
}

json_t *rgm_rt_json(const struct rt *rt, const char *path)
{
	json_t *o = rt_config_json(rt, path), *params = json_array(), *group = json_object();

	for (size_t i = 0; i < rt->param_count; i++) {
		const struct rt_param *p = &rt->params[i];
		json_t *param = value_json(p, p->dflt);

		ju_set_bool(param, "has_default", p->has_default);
		ju_push(params, param);
	}
	for (size_t i = 0; i < group_prop_count(); i++)
		ju_set_str(group, group_prop_at(i)->name, group_prop_at(i)->dflt ? group_prop_at(i)->dflt : "");
	ju_set_new(o, "params", params);
	ju_set_new(o, "group", group);
	return o;
}

json_t *rgm_type_params(const struct rgm *rgm, const char *name)
{
	_cleanup_json_ json_t *type = rgm_rt_json(type_find(rgm, name), "");

	return json_incref(ju_arr(type, "params"));
}

json_t *rgm_config_head(const struct rgm *rgm)
{
	json_t *types = json_array();

	for (size_t i = 0; i < rgm->type_count; i++)
		ju_push(types, rt_config_json(rgm->types[i].rt, rgm->types[i].path));
	return ju_pack("{ss,so}", "cluster", rgm->cluster_name ? rgm->cluster_name : "", "types", types);
}

json_t *rgm_address_config(const struct rgm *rgm, const json_t *addresses)
{
	json_t *hosts = json_array();

	for (size_t i = 0; i < rgm->resource_count; i++) {
		const struct rgm_rs *rs = rgm->resources[i];
		_cleanup_(strlist_done) struct strlist names = { 0 };

		strlist_split(&names, rs_is_address(rs) ? rs_prop(rs, "HostnameList") ?: "" : "", ",");
		FOR_ALL(name, names) {
			bool may_be = inet_pton(AF_INET, name, &(struct in_addr) { 0 }) != 1;

			for (size_t k = 0; k < json_array_size(addresses); k++)
				may_be |= streq(json_string_value(json_array_get(addresses, k)) ?: "", name);
			if (may_be)
				ju_push(hosts, ju_pack("{ss,ss,ss}", "host", name, "resource", rs->name, "group", rs->rg->name));
		}
	}
	return ju_pack("{ss,s[],s[],so}", "cluster", rgm->cluster_name ?: "", "types", "groups", "hosts", hosts);
}

/* The agent publishes them as `found`: "host name www is 10.0.0.5 and fd00::5, host name ftp is 10.0.0.6". */
static void add_found(const struct rgm_rs *rs, const char *host, struct strlist *ret)
{
	_cleanup_free_ char *head = rs->all.found ? xasprintf("host name %s is ", host) : NULL, *text = NULL;
	const char *at = head ? strstr(rs->all.found, head) : NULL;
	_cleanup_(strlist_done) struct strlist words = { 0 };

	if (!at || !rs_is_address(rs) || !text_has_word(rs_prop(rs, "HostnameList") ?: "", ",", host))
		return;
	text = xstrndup(at + strlen(head), strcspn(at + strlen(head), ","));
	strlist_split(&words, text, " ");
	for (size_t k = 0; k < words.n; k += 2)
		if (!strlist_has(ret, words.v[k]))
			strlist_add(ret, words.v[k]);
}

json_t *rgm_known_addresses(const struct rgm *rgm, const char *host)
{
	_cleanup_(strlist_done) struct strlist found = { 0 };
	json_t *addresses = json_array();

	for (size_t i = 0; i < rgm->resource_count && !found.n; i++)
		add_found(rgm->resources[i], host, &found);
	FOR_ALL(address, found)
		ju_push(addresses, ju_string(address));
	return ju_pack("{so}", "addresses", addresses);
}

void rs_found_addresses(const struct rgm_rs *rs, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist hosts = { 0 };

	strlist_split(&hosts, rs_prop(rs, "HostnameList") ?: "", ",");
	FOR_ALL(host, hosts)
		add_found(rs, host, ret);
}

void rgm_arriving_addresses(const struct rgm *rgm, const char *resource, struct strlist *ret)
{
	const struct rgm_rs *rs = rs_find(rgm, resource);

	if (rs && rs_is_address(rs) && nodeset_has(rg_goal(rgm, rs->rg), rgm->self))
		rs_found_addresses(rs, ret);
}

json_t *rgm_group_config(const struct rgm *rgm, const char *name)
{
	const struct rgm_rg *rg = rg_find(rgm, name);

	return rg ? rg_config_json(rgm, rg) : NULL;
}

/* ---- one object, for libscha ---- */

/* Generation of the table of a type; 0: no tables (a test). */
static int64_t type_gen(const struct rgm *rgm, const struct rt *rt)
{
	_cleanup_free_ char *table = xasprintf("rgm_rt_%s", rt->name);

	return rgm->ccr ? (int64_t)ccr_table_gen(rgm->ccr, table) : 0;
}

json_t *rgm_network_resources(const struct rgm *rgm, const struct rgm_rs *rs)
{
	static const char *const lists[] = { "Network_resources_used", "Resource_dependencies", "Resource_dependencies_weak",
					     "Resource_dependencies_restart", "Resource_dependencies_offline_restart" };
	_cleanup_(strlist_done) struct strlist found = { 0 };
	json_t *names = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
		_cleanup_(strlist_done) struct strlist used = { 0 };
		const char *text = rs_prop(rs, lists[i]);

		dependency_names_on(text ? text : "", rgm_node_name(rgm, rgm->self), rgm->self, &used);
		for (size_t k = 0; k < used.n; k++) {
			const struct rgm_rs *other = rs_find(rgm, used.v[k]);

			if (strlist_has(&found, used.v[k]) || (i > 0 && !(other && rs_is_address(other))))
				continue;
			strlist_add(&found, used.v[k]);
			ju_push(names, ju_string(used.v[k]));
		}
	}
	return names;
}

static unsigned counted(const struct rgm_rs *rs, const json_t *times, int64_t now_ms)
{
	const char *interval = rs_prop(rs, "Retry_interval");

	return restarts_after(times, interval && *interval ? now_ms - strtoll(interval, NULL, 10) * 1000 : 0);
}

static json_t *probe_defaults(const struct rt *rt)
{
	static const char *const names[] = { "Thorough_probe_interval", "Probe_timeout" };
	json_t *json = json_object();

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		const struct rt_param *p = rt_param_find(rt, names[i]);

		if (p && p->has_default)
			ju_set_str(json, names[i], p->dflt);
	}
	return json;
}

/* As in src/core/patience, connections get four fifths of max_patience. */
static json_t *standby_json(const struct rgm *rgm, const struct rgm_rg *rg)
{
	_cleanup_list_ struct rs_list addresses = standbys_addresses(rg);
	_cleanup_(strlist_done) struct strlist hosts = { 0 };
	int64_t most_ms = rgm->ccr ? infra_cluster_number(ccr_table(rgm->ccr, "infrastructure"), CLUSTER_MAX_PATIENCE_MS) / 5 * 4 : 0;
	int64_t sessions_ms = 0;

	FOR_ALL(rs, addresses) {
		strlist_split(&hosts, rs_prop(rs, "HostnameList") ?: "", ",");
		rs_found_addresses(rs, &hosts);
		if (rs->rg->all.has_sessions)
			sessions_ms = MIN(most_ms, rg_prop_int(rs->rg, "Max_patience"));
	}
	return standby_view_json(&(struct standby_view) { .hosts = hosts, .has_clients = nodeset_has(standbys_client_nodes(rg), rgm->self),
							  .sessions_ms = sessions_ms });
}

json_t *rgm_resource_json(const struct rgm *rgm, const char *name, const char *group, int64_t now_ms)
{
	const struct rgm_rs *rs = rs_find(rgm, name);
	json_t *o, *own_values, *nodes = json_array();

	if (!rs || (group && !streq(rs->rg->name, group))) {
		json_decref(nodes);
		return rs ? NULL : boot_leaving(rgm, name, group);
	}
	o = rs_config_json(rgm, rs);
	own_values = rs->rg->has_standbys ? rs->all.on[rgm->self].values : rs->all.values;
	for (size_t i = 0; i < rs->rg->node_count; i++) {
		uint32_t id = rs->rg->nodelist[i];
		const struct rs_node *on = &rs->all.on[id];
		size_t restarts = counted(rs, on->restarts, now_ms), since_giveover = json_array_size(on->restarts) - on->forgiven;

		ju_push(nodes, ju_pack("{ss,ss,ss,ss,sb,sb,si,si,sO*}", "node", rgm_node_name(rgm, id), "state", rs_state_names[on->state],
				       "status", rs_status_names[shown_status(rs, on)], "message", shown_message(rs, on),
				       "enabled", rs_enabled(rs, id), "monitored", rs_monitored(rs, id), "num_resource_restarts",
				       (int)MIN(restarts, since_giveover), "num_rg_restarts",
				       (int)counted(rs, on->rg_restarts, now_ms), "values", on->values));
		if (node_impairment(rgm, id))
			ju_set_str(json_array_get(nodes, i), "impairment", impairment_codes[node_impairment(rgm, id)]);
		if (restarts > since_giveover)
			ju_set_int(json_array_get(nodes, i), "forgiven_restarts", (int64_t)(restarts - since_giveover));
	}
	ju_set_new(o, "nodes", nodes);
	ju_set_new(o, "network_resources", rgm_network_resources(rgm, rs));
	ju_set_int(o, "seq", (int64_t)rs->rg->gen);
	ju_set_int(o, "type_seq", type_gen(rgm, rs->rt));
	if (rs->rg->has_standbys)
		ju_set_new(o, "standby", standby_json(rgm, rs->rg));
	if (own_values)
		ju_set_new(o, "values", json_incref(own_values));
	if (rs->all.start_ms)
		ju_set_int(o, "start_ms", rs->all.start_ms);
	if (!rs->rt->methods[METHOD_MONITOR_START] && !rs->rt->proxy)
		ju_set_bool(o, "no_monitor", true);
	ju_set_int(o, "level", rgm->level);
	ju_set_new(o, "probe_defaults", probe_defaults(rs->rt));
	if (rs_is_elected(rs))
		ju_set_new(o, "election", election_status(rs));
	ju_set_str(o, "self", rgm_node_name(rgm, rgm->self));
	ju_set_int(o, "self_id", rgm->self);
	return o;
}

json_t *rgm_group_params(void)
{
	json_t *params = json_array();

	for (size_t i = 0; i < group_prop_count(); i++) {
		const struct prop_info *p = group_prop_at(i);

		if (!p->query_only)
			ju_push(params, ju_pack("{ss,ss,ss,ss}", "name", p->name, "type", prop_type_names[p->type], "tunable",
						tunable_names[p->tunable], "description", p->help));
	}
	return params;
}

static json_t *front_addresses(const struct rgm_rg *rg)
{
	_cleanup_list_ struct rs_list addresses = standbys_addresses(rg);
	json_t *names = json_array();

	FOR_ALL(rs, addresses)
		ju_push(names, ju_string(rs->name));
	return names;
}

json_t *rgm_group_json(const struct rgm *rgm, const char *name)
{
	const struct rgm_rg *rg = rg_find(rgm, name);
	json_t *o, *status, *names = json_array();

	if (!rg) {
		json_decref(names);
		return NULL;
	}
	o = rg_config_json(rgm, rg);
	status = rg_status_json(rgm, rg);
	for (size_t i = 0; i < rg->rs_count; i++)
		ju_push(names, ju_string(rg->rs[i]->name));
	ju_set_new(o, "resources", names);
	if (rg->has_standbys)
		ju_set_new(o, "front_addresses", front_addresses(rg));
	ju_set_new(o, "nodes", json_incref(json_object_get(status, "nodes")));
	ju_set_int(o, "seq", (int64_t)rg->gen);
	ju_set_str(o, "self", rgm_node_name(rgm, rgm->self));
	json_decref(status);
	return o;
}

json_t *rgm_type_brief(const struct rgm *rgm, const char *name)
{
	const struct rt *rt = type_find(rgm, name);
	json_t *o = NULL;

	for (size_t i = 0; rt && i < rgm->type_count; i++)
		if (rgm->types[i].rt == rt)
			o = rt_config_json(rt, rgm->types[i].path);
	if (!o)
		return NULL;
	ju_set_new(o, "resources", json_array());
	ju_set_int(o, "seq", type_gen(rgm, rt));
	return o;
}

json_t *rgm_type_json(const struct rgm *rgm, const char *name)
{
	const struct rt *rt = type_find(rgm, name);
	json_t *o = rgm_type_brief(rgm, name);

	for (size_t g = 0; o && g < rgm->rg_count; g++)
		for (size_t i = 0; i < rgm->rgs[g]->rs_count; i++)
			if (rgm->rgs[g]->rs[i]->rt == rt)
				ju_push(ju_arr(o, "resources"), ju_string(rgm->rgs[g]->rs[i]->name));
	return o;
}

/* The name of a node on the interconnect, as it was configured. */
static const char *private_name(const struct rgm *rgm, uint32_t id)
{
	const json_t *table = rgm->ccr ? ccr_table(rgm->ccr, "infrastructure") : NULL;

	return infra_node(table, id, NODE_PRIVATE_NAME);
}

static json_t *limits_json(const struct rgm *rgm, uint32_t id)
{
	json_t *limits = json_array();

	for (size_t i = 0; i < rgm->node[id].limit_count; i++)
		ju_push(limits, ju_pack("{ss,sI,sI}", "name", rgm->node[id].limits[i].name, "soft",
					(json_int_t)rgm->node[id].limits[i].soft, "hard", (json_int_t)rgm->node[id].limits[i].hard));
	return limits;
}

json_t *rgm_cluster_json(const struct rgm *rgm)
{
	json_t *nodes = json_array(), *groups = json_array(), *unmanaged = json_array(), *types = json_array();
	uint32_t machine = rgm_machine_of(rgm, rgm->self);

	for (uint32_t id = nodeset_next(rgm->configured, 0); id; id = nodeset_next(rgm->configured, id))
		ju_push(nodes, ju_pack("{ss,sI,ss,ss,so,ss*}", "name", rgm_node_name(rgm, id), "id", (json_int_t)id, "state",
				       node_state_names[rgm->node[id].state], "private_name", private_name(rgm, id), "loadlimits",
				       limits_json(rgm, id), "site", site_or_null(rgm, id)));
	for (size_t i = 0; i < rgm->rg_count; i++)
		if (!rg_is_device_group(rgm->rgs[i]))
			ju_push(rgm->rgs[i]->managed ? groups : unmanaged, ju_string(rgm->rgs[i]->name));
	for (size_t i = 0; i < rgm->type_count; i++)
		ju_push(types, ju_string(rgm->types[i].rt->name));
	return ju_pack("{ss,ss,sI,so,so,so,so,so,so,ss*}", "name", rgm->cluster_name ? rgm->cluster_name : "", "self",
		       rgm_node_name(rgm, machine), "self_id", (json_int_t)machine, "nodes", nodes, "groups", groups,
		       "unmanaged", unmanaged, "types", types, "filesystems", rgm_filesystems(rgm, NULL), "containers", containers_json(rgm), "zone",
		       rgm_container_name(rgm, rgm->self));
}
