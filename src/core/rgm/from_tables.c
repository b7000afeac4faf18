/* Loads the CCR tables into the model.  An invalid table changes nothing. */
#include "base/infrastructure.h"
#include "base/shapes/cluster.h"
#include "core/ccr/ccr.h"
#include "core/rgm/bindings.h"
#include "core/rgm/boot.h"
#include "core/rgm/deps.h"
#include "core/rgm/election.h"
#include "core/rgm/guards.h"
#include "core/rgm/holdings.h"
#include "core/rgm/index.h"
#include "core/rgm/links.h"
#include "core/rgm/load.h"
#include "core/rgm/method_exec.h"

#include <errno.h>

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
		rgm->node[id].name =
			xasprintf("%s:%s", rgm->node[machine].name, infra_container_name(data, id));
		rgm->node[id].machine = machine;
		rgm->node[id].standby = rgm->node[machine].standby;
	}
	rgm_know(rgm, rgm->configured | rgm->containers);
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
		text_printf(rgm->node[id].site, sizeof rgm->node[id].site, "%s",
			    infra_node(data, id, NODE_SITE));
	}
	rgm->configured = configured;
	load_containers(rgm, data);
	limits_read(rgm, data);
}

/* ---- operations ---- */

static void load_roll(struct rgm *rgm, const json_t *data)
{
	_cleanup_json_ json_t *json = json_loads(ju_str(data, ROLL_RECORD, ""), 0, NULL);
	_cleanup_shape_ const struct operation_status *roll = operation_status_read(json);

	rgm->roll_pending = 0;
	FOR_ALL(name, roll->pending)
		if (!roll->has.ended && rgm_node_id(rgm, name))
			rgm->roll_pending |= node_bit(rgm_node_id(rgm, name));
}

/* ---- the state of services ---- */

/* The disks of a bound group follow it, so all groups may have to decide again. */
static void load_service_state(struct rgm *rgm)
{
	bool has_changed = false;

	guards_load(rgm);
	for (size_t g = 0; g < rgm->rg_count; g++)
		has_changed |= binding_load(rgm->rgs[g]);
	if (has_changed)
		raise_all_versions(rgm);
}

/* ---- types ---- */

/* Resources point to the type, so it keeps its address.  A new declaration may have a monitor, which starts
 * at once. */
static void replace_type(struct rgm *rgm, struct rt *type, struct rt *new /* taken */, struct core_update *u)
{
	struct managed_list *before = boot_before(rgm, NULL);
	bool redeclared = !rt_same_declaration(type, new);
	struct rt old = *type;

	*type = *new;
	*new = old;
	rt_free(new);
	rgm->special_stale = true;
	boot_after(rgm, NULL, before, u);
	for (size_t g = 0; redeclared && u && g < rgm->rg_count; g++)
		exec_run_next(rgm, rgm->rgs[g], u);
}

static int load_type(struct rgm *rgm, const char *name, const json_t *data, struct core_update *u,
		     struct err *err)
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
	rgm->types[rgm->type_count++] =
		(struct rgm_type){ .rt = rt, .path = xstrdup(ju_str(data, "path", "")) };
	return 0;
}

/* ---- groups ---- */

static void rs_free(struct rgm_rs *rs)
{
	FOR_EACH_NODE(id, rs->rg->rgm->known)
		rs_node_clear(&rs->all.on[id]);
	free(rs->all.on);
	json_decref(rs->props);
	json_decref(rs->ext);
	service_member_done(&rs->member);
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
	json_decref(rg->here.held);
	rg_set_findings(rg, NULL);
	rg_set_why(rg, NULL, NULL);
	FOR_EACH_NODE(id, rg->rgm->known)
		free(rg->all.on[id].said);
	free(rg->all.on);
	free(rg->here.hard);
	free(rg->name);
	free(rg);
	return NULL;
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
	rs->all.on = xcalloc(rgm_node_slots(rg->rgm), sizeof *rs->all.on);
	rg->rs = xrealloc(rg->rs, (rg->rs_count + 1) * sizeof(struct rgm_rs *));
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
			return err_set(
				err, -EINVAL,
				"resource group %s: resource %s has the type %s, which is not registered", rg,
				name, json_string_value(value));
	}
	return 0;
}

/* With other extension properties or another type, the next start may take other things. */
static json_t *identity_of(const struct rgm_rs *rs)
{
	return ju_pack("[s,O]", rs->rt->name, rs->ext);
}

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
		rs->enabled = rs->monitored = (struct rs_switch){ 0 };
		if (json_object_get(data, type_key)) {
			i++;
			continue;
		}
		rs_free(rs);
		memmove(rg->rs + i, rg->rs + i + 1, (--rg->rs_count - i) * sizeof(struct rgm_rs *));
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
		service_member_done(&rg->rs[i]->member);
		rg->rs[i]->member = service_member_of(rg->name, data, rg->rs[i]->name);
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
	if (names.n == 0) /* all nodes, by id */
		for (uint32_t id = nodeset_next(rgm->configured, 0); id;
		     id = nodeset_next(rgm->configured, id))
			rg->nodelist[rg->node_count++] = id;
	strlist_done(&names);
}

static struct rgm_rg *rg_new(struct rgm *rgm, const char *name)
{
	struct rgm_rg *rg = xcalloc(1, sizeof *rg);

	rg->rgm = rgm;
	rg->name = xstrdup(name);
	rg->all.on = xcalloc(rgm_node_slots(rgm), sizeof *rg->all.on);
	rg->all.admin_offline = true; /* a new group starts only by hand, or with the cluster */
	return rg;
}

struct rgm_rg *rg_swap(struct rgm *rgm, const char *name, struct rgm_rg *rg)
{
	struct rgm_rg *old = rg_find(rgm, name);
	size_t at = rg_position(rgm, name);

	if (old)
		index_remove(old);
	if (rg && !old) {
		rgm->rgs = xrealloc(rgm->rgs, (rgm->rg_count + 1) * sizeof(struct rgm_rg *));
		memmove(rgm->rgs + at + 1, rgm->rgs + at, (rgm->rg_count++ - at) * sizeof(struct rgm_rg *));
		rgm->rgs[at] = rg;
	} else if (rg) {
		rgm->rgs[at] = rg;
	} else if (old) {
		memmove(rgm->rgs + at, rgm->rgs + at + 1, (--rgm->rg_count - at) * sizeof(struct rgm_rg *));
	}
	unlist_resources(rgm, old);
	list_resources(rgm, rg);
	if (rg)
		index_follow(rg);
	return old;
}

static struct rgm_rg *rg_get_or_add(struct rgm *rgm, const char *name)
{
	if (!rg_find(rgm, name))
		(void)rg_swap(rgm, name, rg_new(rgm, name));
	return rg_find(rgm, name);
}

void rs_change_group(struct rgm_rs *rs, const char *name)
{
	struct rgm_rg *old = rs->rg, *new = rg_get_or_add(old->rgm, name);
	size_t at = 0;

	index_forget(old);
	index_forget(new);
	unlist_resources(old->rgm, old);
	unlist_resources(old->rgm, new);
	while (old->rs[at] != rs)
		at++;
	memmove(old->rs + at, old->rs + at + 1, (--old->rs_count - at) * sizeof(struct rgm_rs *));
	new->rs = xrealloc(new->rs, (new->rs_count + 1) * sizeof(struct rgm_rs *));
	new->rs[new->rs_count++] = rs;
	rs->rg = new;
	list_resources(old->rgm, old);
	list_resources(old->rgm, new);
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
	rg->managed = rgm_table_is_managed(data);
	rg->has_standbys = rg_prop_bool(rg, "Hot_standby");
	rg->data_left_on = (rg->data_left_on | rg_nodelist(rg)) & ~rgm_up_nodes(rgm);
	load_nodelist(rgm, rg);
	load_resources(rgm, rg, data);
	links_read(rg);
	loads_read(rg);
	rg->balances = rg_find_balanced(rg);
	(void)binding_load(rg);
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

static const char *elected_name(const struct rgm_rg *rg)
{
	return rg_elected_resource(rg) ? rg_elected_resource(rg)->name : "";
}

static int load_group(struct rgm *rgm, const char *name, uint64_t gen, const json_t *data,
		      struct core_update *u, struct err *err)
{
	_cleanup_free_ char *was_elected = NULL;
	struct managed_list *before;
	struct rgm_rg *rg;
	bool was_managed;
	int r;

	if (!data) {
		rg_free(rg_swap(rgm, name, NULL));
		return 0;
	}
	r = check_resources(rgm, name, data, err);
	if (r < 0)
		return r;
	rg = rg_get_or_add(rgm, name);
	was_managed = rg->managed;
	before = boot_before(rgm, rg);
	was_elected = xstrdup(elected_name(rg));
	index_forget(rg);
	unlist_resources(rgm, rg);
	rg_take_table(rgm, rg, data);
	list_resources(rgm, rg);
	index_follow(rg);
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

int rgm_load_table(struct rgm *rgm, const char *table, uint64_t gen, const json_t *data,
		   struct core_update *u, struct err *err)
{
	int r = 0;

	if (!text_after(table, TABLE_RG) && !text_after(table, RECORD_TABLE))
		rgm->data.indexed = false;
	if (!text_after(table, RECORD_TABLE))
		holdings_touch(rgm, text_after(table, TABLE_RG));
	if (streq(table, "infrastructure") && data) {
		load_infrastructure(rgm, data);
		for (size_t i = 0; i < rgm->rg_count; i++)
			load_nodelist(rgm, rgm->rgs[i]);
		guards_load(rgm);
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
		rgm->records.pruned = false;
	} else if (text_after(table, RECORD_TABLE)) {
		record_loaded(rgm, text_after(table, RECORD_TABLE), gen, data);
		rgm->records.pruned = false;
	} else if (streq(table, OPERATION_TABLE)) {
		load_roll(rgm, data);
	} else if (streq(table, SERVICE_TABLE)) {
		load_service_state(rgm);
	}
	if (u)
		exec_wake_waiting(rgm, u);
	return r;
}

bool rgm_table_is_managed(const json_t *group)
{
	return streq(ju_str(group, "rg.managed", ""), "TRUE");
}

void group_resources(const json_t *group, struct strlist *ret)
{
	const char *key, *rest;
	char name[256];
	json_t *value;

	json_object_foreach((json_t *)group, key, value)
		if (split_rs_key(key, name, &rest) && streq(rest, "type"))
			strlist_add(ret, name);
}
