/* Plans the commits of a request.  Most need one.  Otherwise:
 *
 *   shrink  a group that loses its hot standby keeps one instance
 *   stop    up to three: applications, then cluster file systems, then device groups
 *   disable the resources of groups that have gone offline, so that nothing can start them; stops the
 *           monitor of an address that changes its group while it is up (core/rgm/handover.h)
 *   clear   removes resources whose Fini needs their group, or that are created anew
 *   create  one for each level of new storage, because Validate of its users needs it online */
#include "core/ops/plan.h"

#include "base/dependency.h"
#include "core/ccr/ccr.h"
#include "core/ccr/history.h"
#include "core/rgm/deps.h"
#include "core/rgm/handover.h"
#include "core/rgm/links.h"

enum layer { DEVICE_GROUP, FILE_SYSTEM, APPLICATION };

struct planning {
	struct rgm *rgm, *draft;
	const json_t *goal;
	json_t *online;		    /* to start at the end */
	json_t *leaving, *paused;   /* resources; see pause_resource() */
	json_t *changed;	    /* the tables that the stages so far have committed */
	json_t *waves;		    /* new resource -> the number of commits that create its storage */
	int after[APPLICATION + 1]; /* the first wave of each layer */
	json_t *stages, *late, *steps;
};

json_t *group_in(const json_t *tables, const char *group)
{
	_cleanup_free_ char *table = xasprintf(TABLE_RG "%s", group);

	return json_object_get(tables, table);
}

static void set_group(json_t *tables, const char *group, json_t *data /* taken */)
{
	_cleanup_free_ char *table = xasprintf(TABLE_RG "%s", group);

	ju_set_new(tables, table, data);
}

/* The table of the group in this set, else the present one. */
static const json_t *table_of(const json_t *tables, const struct rgm_rg *rg)
{
	_cleanup_free_ char *table = xasprintf(TABLE_RG "%s", rg->name);

	return json_object_get(tables, table) ? ju_obj(tables, table) : ccr_table(rg->rgm->ccr, table);
}

static bool has(const json_t *set, const struct rgm_rs *rs)
{
	return json_object_get(set, rs->name);
}

static enum layer layer_of(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->rt->is_device_group || rg->rs[i]->rt->is_filesystem)
			return rg->rs[i]->rt->is_filesystem ? FILE_SYSTEM : DEVICE_GROUP;
	return APPLICATION;
}

static bool is_storage(const struct rgm_rs *rs)
{
	return rs->rt->is_device_group || rs->rt->is_filesystem || rs->rt->is_loghost ||
	       rt_name_matches(rs->rt->name, "SUNW.HAStoragePlus");
}

/* ---- what is in the way ---- */

bool plan_changes(const struct rgm_rs *rs, const json_t *tables, enum tunable rule)
{
	_cleanup_json_ json_t *set = history_difference(table_of(NULL, rs->rg), table_of(tables, rs->rg));
	_cleanup_free_ char *prefix = xasprintf("rs.%s.", rs->name);
	const char *key;
	json_t *pair;

	json_object_foreach(set, key, pair) {
		const char *dot = strchr(text_after(key, prefix) ?: "", '.');
		const struct rt_param *p = dot ? rt_param_find(rs->rt, dot + 1) : NULL;
		const char *unset = p && p->has_default && !strchr(dot, '{') ? p->dflt : "";

		if (p && p->tunable == rule &&
		    !streq(json_string_value(json_array_get(pair, 0)) ?: unset,
			   json_string_value(json_array_get(pair, 1)) ?: unset))
			return true;
	}
	return false;
}

static const char *table_prop(const json_t *group, const char *name, const char *otherwise)
{
	return ju_strf(group, otherwise, "rg.prop.%s", name);
}

bool table_has_standbys(const json_t *group)
{
	return strieq(table_prop(group, "Hot_standby", ""), "TRUE");
}

static bool table_is_scalable(const json_t *group)
{
	const char *mode = table_prop(group, "RG_mode", "");
	int64_t most = strtoll(table_prop(group, "Maximum_primaries", "1"), NULL, 10);

	return table_has_standbys(group) || (*mode ? strieq(mode, "SCALABLE") : most > 1);
}

bool group_is_replaced(const struct rgm_rg *rg, const json_t *after)
{
	return !after || (rg_is_scalable(rg) != table_is_scalable(after) &&
			  rg->has_standbys == table_has_standbys(after));
}

bool group_loses_standbys(const struct rgm_rg *rg, const json_t *after)
{
	return after && rg->has_standbys && !table_is_scalable(after) &&
	       (rg_prop_int(rg, "Maximum_primaries") > 1 ||
		nodeset_count(rg_nodes_in(rg, ~IN(RG_OFFLINE))) > 1);
}

static bool is_redeclared(const struct rt *rt, const json_t *tables)
{
	_cleanup_free_ char *table = xasprintf(TABLE_RT "%s", rt->name);
	const char *text = ju_str(ju_obj(tables, table), "rtr", NULL);
	_cleanup_(rt_freep) struct rt *wanted = NULL;

	return text && rtr_parse(text, strlen(text), table, &wanted, NULL, NULL) == 0 &&
	       !rt_same_declaration(rt, wanted);
}

json_t *plan_leaving(const struct rgm *rgm, const json_t *tables)
{
	_cleanup_json_ json_t *redeclared = json_object();
	json_t *leaving = json_object();

	for (size_t i = 0; i < rgm->type_count; i++)
		ju_set_bool(redeclared, rgm->types[i].rt->name, is_redeclared(rgm->types[i].rt, tables));
	for (size_t i = 0; i < rgm->resource_count; i++) {
		const struct rgm_rs *rs = rgm->resources[i];
		const json_t *after = table_of(tables, rs->rg);

		if (ju_bool(redeclared, rs->rt->name, false) ||
		    (group_in(tables, rs->rg->name) &&
		     (group_is_replaced(rs->rg, after) ||
		      !rt_name_matches(rs->rt->name, ju_strf(after, "", "rs.%s.type", rs->name)) ||
		      plan_changes(rs, tables, TUNE_AT_CREATION))))
			ju_set_bool(leaving, rs->name, true);
	}
	return leaving;
}

static bool may_run(const struct rgm_rg *rg)
{
	return (rg->managed && !rg->all.admin_offline) || rg_nodes_in(rg, ~IN(RG_OFFLINE));
}

static bool goes_offline(const struct planning *p, const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (handover_is_possible(rg->rs[i], p->goal))
			return false;
	return group_goes_offline(rg, table_of(p->goal, rg));
}

static bool still_needs(const struct planning *p, const struct rgm_rs *user, const struct rgm_rs *rs)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	for (size_t i = 0; dependency_lists[i]; i++)
		dependency_names(ju_strf(table_of(p->goal, user->rg), "", "rs.%s.prop.%s", user->name,
					 dependency_lists[i]),
				 &names);
	return strlist_has(&names, rs->name);
}

/* The resource is disabled for a while.  So are those that cannot run without it, unless they lose that
 * dependency.  If its whole group goes offline, that comes first, for the order that agents expect; but not
 * if the resource needs one that is disabled at once. */
static void pause_resource(struct planning *p, const struct rgm_rs *rs, bool at_once)
{
	at_once |= !may_run(rs->rg) || !goes_offline(p, rs->rg);
	if (!switch_nodes(rs, &rs->enabled) ||
	    (has(p->paused, rs) && ju_bool(p->paused, rs->name, false) >= at_once))
		return;
	ju_set_bool(p->paused, rs->name, at_once);
	for (size_t i = 0; i < rs->user_count + rs->rg->rs_count; i++) {
		const struct rgm_rs *user =
			i < rs->user_count ? rs->users[i] : rs->rg->rs[i - rs->user_count];

		if (declared_dependency(user, rs) >= DEP_STRONG &&
		    (has(p->leaving, user) || still_needs(p, user, rs)))
			pause_resource(p, user, at_once);
	}
}

/* ---- stages ---- */

static json_t *stage_new(void)
{
	return ju_pack("{s{},s{},s{}}", "tables", "online", "moves");
}

static void stage_add(struct planning *p, json_t *stage /* taken */)
{
	json_object_update(p->changed, ju_obj(stage, "tables"));
	if (json_object_size(ju_obj(stage, "tables")) || json_object_size(ju_obj(stage, "online")))
		json_array_append(p->stages, stage);
	json_decref(stage);
}

/* The table of the group in this stage, to be changed. */
static json_t *edit(const struct planning *p, json_t *stage, const struct rgm_rg *rg)
{
	json_t *tables = ju_obj(stage, "tables");

	if (!group_in(tables, rg->name))
		set_group(tables, rg->name, json_copy((json_t *)table_of(p->changed, rg)));
	return group_in(tables, rg->name);
}

static void take_wanted(const struct planning *p, json_t *stage, const struct rgm_rg *rg,
			char *key /* taken */)
{
	const char *wanted = ju_str(table_of(p->goal, rg), key, "");

	if (!streq(wanted, ju_str(table_of(NULL, rg), key, "")))
		ju_set_str(edit(p, stage, rg), key, wanted);
	free(key);
}

/* What stays must not follow what stops, so it gets its new links and dependencies first. */
static void detach(const struct planning *p, json_t *stage, const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->link_count; i++)
		if (rg->links[i].target && may_run(rg->links[i].target) &&
		    goes_offline(p, rg->links[i].target)) {
			take_wanted(p, stage, rg, xstrdup("rg.prop.RG_dependencies"));
			take_wanted(p, stage, rg, xstrdup("rg.prop.RG_affinities"));
		}
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];
		bool loses = false;

		for (size_t k = 0; k < rs->dep_count && !has(p->leaving, rs); k++) {
			const struct rgm_rs *target = rs->deps[k].target;

			loses |= target && has(p->paused, target) && !still_needs(p, rs, target);
		}
		for (size_t k = 0; loses && dependency_lists[k]; k++)
			take_wanted(p, stage, rg, xasprintf("rs.%s.prop.%s", rs->name, dependency_lists[k]));
	}
}

static void take_offline(struct planning *p, json_t *stage, const struct rgm_rg *rg)
{
	ju_set_bool(ju_obj(stage, "online"), rg->name, false);
	if (rgm_table_is_managed(table_of(p->goal, rg)) && !rg->all.admin_offline)
		ju_set_bool(p->online, rg->name, true);
	if (!group_is_replaced(rg, table_of(p->goal, rg)))
		ju_push(p->steps, json_sprintf("take offline resource group %s", rg->name));
}

/* A group cannot lose the node where it runs.  So its Nodelist first gets the new nodes, and it moves. */
static void move(struct planning *p, json_t *stage, const struct rgm_rg *rg)
{
	_cleanup_(strlist_done) struct strlist names = { 0 }, to = { 0 };
	nodeset here = rg_nodes_in(rg, ~IN(RG_OFFLINE));
	const char *first_up = NULL;

	strlist_split(&names, ju_str(table_of(p->goal, rg), "rg.prop.Nodelist", ""), ",");
	FOR_ALL(name, names) {
		uint32_t id = rgm_node_id(p->rgm, name);

		if (nodeset_has(here, id))
			strlist_add(&to, name);
		if (!first_up && nodeset_has(rgm_up_nodes(p->rgm), id))
			first_up = name;
		here &= id ? ~node_bit(id) : here;
	}
	if (!first_up) {
		take_offline(p, stage, rg);
		return;
	}
	if (!to.n)
		strlist_add(&to, first_up);
	FOR_EACH_NODE(id, here)
		strlist_add(&names, rgm_node_name(p->rgm, id));
	_cleanup_free_ char *both = strlist_join(&names, ","), *target = strlist_join(&to, ",");

	ju_set_str(edit(p, stage, rg), "rg.prop.Nodelist", both);
	ju_set_new(ju_obj(stage, "moves"), rg->name, json_array());
	FOR_ALL(name, to)
		ju_push(ju_arr(ju_obj(stage, "moves"), rg->name), ju_string(name));
	ju_push(p->steps, json_sprintf("give resource group %s the nodes %s", rg->name, both));
	ju_push(p->steps, json_sprintf("switch resource group %s to %s", rg->name, target));
}

static void disable(struct planning *p, json_t *stage, const struct rgm_rg *rg, bool at_once)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (ju_bool(p->paused, rg->rs[i]->name, !at_once) == at_once)
			switch_to_table(edit(p, stage, rg), rg->rs[i]->name, "enabled",
					&(struct rs_switch){ 0 });
}

static void plan_stop(struct planning *p, enum layer layer)
{
	json_t *stage = stage_new();

	for (size_t g = 0; g < p->rgm->rg_count; g++) {
		const struct rgm_rg *rg = p->rgm->rgs[g];

		if (layer == APPLICATION && !group_is_replaced(rg, table_of(p->goal, rg)))
			detach(p, stage, rg);
		if (layer_of(rg) != layer)
			continue;
		disable(p, stage, rg, true);
		if (may_run(rg) && goes_offline(p, rg))
			take_offline(p, stage, rg);
		else if (group_in(p->goal, rg->name) &&
			 runs_outside(p->rgm, rg, ju_str(table_of(p->goal, rg), "rg.prop.Nodelist", "")))
			move(p, stage, rg);
	}
	stage_add(p, stage);
}

/* The instance with the clients stays. */
static void plan_standbys(struct planning *p)
{
	json_t *stage = stage_new();

	for (size_t g = 0; g < p->rgm->rg_count; g++) {
		const struct rgm_rg *rg = p->rgm->rgs[g];

		if (!group_loses_standbys(rg, table_of(p->goal, rg)))
			continue;
		ju_set_str(edit(p, stage, rg), "rg.prop.Maximum_primaries", "1");
		ju_set_str(edit(p, stage, rg), "rg.prop.Desired_primaries", "1");
		ju_push(p->steps, json_sprintf("stop the standbys of resource group %s", rg->name));
	}
	stage_add(p, stage);
}

static void plan_clear(struct planning *p)
{
	json_t *stage = stage_new();

	for (size_t g = 0; g < p->rgm->rg_count; g++)
		disable(p, stage, p->rgm->rgs[g], false);
	for (size_t i = 0; i < p->rgm->resource_count; i++)
		if (handover_is_possible(p->rgm->resources[i], p->goal))
			switch_to_table(edit(p, stage, p->rgm->resources[i]->rg), p->rgm->resources[i]->name,
					"monitored", &(struct rs_switch){ 0 });
	stage_add(p, stage);
	stage = stage_new();
	for (size_t i = 0; i < p->rgm->resource_count; i++) {
		const struct rgm_rs *rs = p->rgm->resources[i];
		const json_t *after = table_of(p->goal, rs->rg);
		bool returns = ju_strf(after, NULL, "rs.%s.type", rs->name) ||
			       (p->draft && rs_find(p->draft, rs->name));

		if (has(p->leaving, rs) &&
		    (returns || (!after && rs->rg->managed && rs->rt->methods[METHOD_FINI])))
			table_drop_resource(edit(p, stage, rs->rg), rs->name);
	}
	stage_add(p, stage);
}

static void tell_steps(struct planning *p, const struct rgm_rg *rg)
{
	if (group_is_replaced(rg, table_of(p->goal, rg))) {
		ju_push(p->steps, json_sprintf("%sdelete resource group %s",
					       goes_offline(p, rg) ? "stop and " : "", rg->name));
		return;
	}
	for (size_t i = 0; i < rg->rs_count; i++)
		if (has(p->leaving, rg->rs[i]) || has(p->paused, rg->rs[i]))
			ju_push(p->steps,
				json_sprintf("%s resource %s",
					     has(p->leaving, rg->rs[i]) ? "stop and delete" : "disable",
					     rg->rs[i]->name));
}

static void make_way(struct planning *p)
{
	const char *name;
	json_t *v;

	deps_index(p->rgm);
	for (size_t i = 0; i < p->rgm->resource_count; i++) {
		const struct rgm_rs *rs = p->rgm->resources[i];
		bool is_changed = group_in(p->goal, rs->rg->name);

		if (handover_is_possible(rs, p->goal))
			continue;
		if (has(p->leaving, rs) || (is_changed && ((rs->rg->managed && goes_offline(p, rs->rg)) ||
							   plan_changes(rs, p->goal, TUNE_WHEN_DISABLED))))
			pause_resource(p, rs, false);
	}
	plan_standbys(p);
	for (size_t g = 0; g < p->rgm->rg_count; g++)
		tell_steps(p, p->rgm->rgs[g]);
	for (int layer = APPLICATION; layer >= DEVICE_GROUP; layer--)
		plan_stop(p, (enum layer)layer);
	plan_clear(p);
	json_object_foreach(p->paused, name, v)
		if (!json_object_get(p->leaving, name) && p->draft &&
		    switch_nodes(rs_find(p->draft, name), &rs_find(p->draft, name)->enabled))
			ju_push(p->steps, json_sprintf("enable resource %s", name));
}

/* ---- new resources ---- */

static bool is_new(const struct planning *p, const struct rgm_rs *rs)
{
	return rs && (!rs_find(p->rgm, rs->name) || has(p->leaving, rs));
}

static int wave_of(struct planning *p, const struct rgm_rs *rs)
{
	int wave = (int)ju_int(p->waves, rs->name, -1);

	if (wave >= 0 || !is_new(p, rs))
		return MAX(wave, 0);
	wave = p->after[layer_of(rs->rg)];
	ju_set_int(p->waves, rs->name, wave);
	for (size_t i = 0; i < rs->dep_count; i++) {
		const struct rgm_rs *target = rs->deps[i].target;

		if (is_new(p, target))
			wave = MAX(wave, wave_of(p, target) + (is_storage(target) && target->rt != rs->rt &&
							       json_object_get(p->online, target->rg->name)));
	}
	for (size_t i = 0; i < rs->rg->rs_count && !is_storage(rs); i++)
		if (rs_depends_on_address(rs, rs->rg->rs[i]))
			wave = MAX(wave, wave_of(p, rs->rg->rs[i]));
	ju_set_int(p->waves, rs->name, wave);
	return wave;
}

/* Returns the last wave. */
static int find_waves(struct planning *p)
{
	int last = -1;

	deps_index(p->draft);
	for (int layer = DEVICE_GROUP; layer <= APPLICATION; layer++) {
		p->after[layer] = last + 1;
		for (size_t i = 0; i < p->draft->resource_count; i++)
			if (is_new(p, p->draft->resources[i]) &&
			    (int)layer_of(p->draft->resources[i]->rg) == layer)
				last = MAX(last, wave_of(p, p->draft->resources[i]));
	}
	return MAX(last, 0);
}

/* Validate of storage refuses what is still in use, so it waits until the old storage has stopped. */
static bool replaces_storage(const struct planning *p)
{
	for (size_t i = 0; i < p->rgm->resource_count; i++)
		if (has(p->leaving, p->rgm->resources[i]) && is_storage(p->rgm->resources[i]))
			return true;
	return false;
}

/* A group starts when it is complete, or earlier for the sake of its storage. */
static void plan_wave(struct planning *p, int wave, bool is_last)
{
	json_t *stage = stage_new(), *tables = ju_obj(stage, "tables"), *data;
	bool storage_waits = replaces_storage(p);
	const char *table;

	json_object_foreach(p->changed, table, data)
		ju_set_new(tables, table, json_copy((json_t *)ccr_table(p->rgm->ccr, table)) ?: json_null());
	json_object_update(tables, (json_t *)p->goal);
	if (!is_last)
		json_object_del(tables, "infrastructure"); /* it may have secrets, so it is never undone */
	json_object_update(ju_obj(stage, "online"), p->online);
	for (size_t g = 0; p->draft && g < p->draft->rg_count; g++) {
		const struct rgm_rg *rg = p->draft->rgs[g];
		json_t *early = NULL;
		bool has_storage = false;

		for (size_t i = 0; i < rg->rs_count; i++) {
			const struct rgm_rs *rs = rg->rs[i];
			int64_t own = ju_int(p->waves, rs->name, -1);

			if (own == wave && (wave || (storage_waits && is_storage(rs))))
				ju_set_int(p->late, rs->name, (int64_t)json_array_size(p->stages));
			has_storage |= own <= wave && is_storage(rs);
			if (own > wave)
				table_drop_resource(early = early ?: json_copy(group_in(tables, rg->name)),
						    rs->name);
		}
		if (early)
			set_group(tables, rg->name, early);
		if (early && !has_storage)
			json_object_del(ju_obj(stage, "online"), rg->name);
	}
	stage_add(p, stage);
}

json_t *plan_make(struct rgm *rgm, const json_t *tables, const json_t *online, bool may_stop,
		  struct rgm *draft)
{
	_cleanup_json_ json_t *starts = json_copy((json_t *)online), *paused = json_object(),
			      *changed = json_object(), *waves = json_object(),
			      *leaving = may_stop ? plan_leaving(rgm, tables) : NULL;
	struct planning p = { rgm,     draft, tables, starts,	    leaving,	   paused,
			      changed, waves, { 0 },  json_array(), json_object(), json_array() };
	int last;

	for (size_t i = 0; may_stop && i < rgm->resource_count; i++)
		if (handover_is_possible(rgm->resources[i], tables))
			json_object_del(leaving, rgm->resources[i]->name);
	last = draft ? find_waves(&p) : 0;
	if (may_stop)
		make_way(&p);
	for (int wave = 0; wave <= last; wave++)
		plan_wave(&p, wave, wave == last);
	return ju_pack("{so,so,so}", "stages", p.stages, "late", p.late, "steps", p.steps);
}
