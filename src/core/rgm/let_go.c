#include "core/rgm/let_go.h"

#include "base/paths.h"
#include "core/rgm/data.h"
#include "core/rgm/holdings.h"
#include "core/rgm/services.h"
#include "core/rgm/things.h"

#define LET_GO_TIMEOUT_S 300 /* an unmount writes the cache */

/* One call of a 2.x service starts it for all its logical hosts, so a thing may be that of any of them. */
static bool serves_other_hosts(const struct rgm_rs *rs)
{
	const struct rgm *rgm = rs->rg->rgm;

	for (size_t i = 0; rt_is_service(rs->rt) && i < rgm->resource_count; i++)
		if (rgm->resources[i] != rs && rgm->resources[i]->rt == rs->rt &&
		    rgm->resources[i]->here.phase != PHASE_OFF)
			return true;
	return false;
}

/* The instances of a scalable group hold their things together. */
static bool must_let_go(const struct rgm_rs *rs)
{
	return rs->rg->node_count > 1 && !rg_is_scalable(rs->rg) && !serves_other_hosts(rs) &&
	       !strieq(rs_prop(rs, "Stop_leftovers") ?: "", "KEEP");
}

static bool has_running_partner(const struct rgm_rs *rs, const struct kernel_thing *thing)
{
	const struct rgm *rgm = rs->rg->rgm;

	for (size_t i = 0; thing->shared && i < rgm->resource_count; i++) {
		const struct rgm_rs *other = rgm->resources[i];

		FOR_EACH_READ(kernel_thing, its, holdings_footprint(other))
			if (other != rs && other->here.phase != PHASE_OFF && streq(its->key, thing->key))
				return true;
	}
	return false;
}

/* A volume that other software may have mounted is most likely a local one. */
static bool may_be_shared_disk(const struct rgm *rgm, const struct kernel_thing *mount)
{
	data_index(rgm);
	return (mount->proven || thing_has_identity(mount->key)) && !thing_is_local_disk(rgm, mount->key) &&
	       !json_object_get(rgm->data.cluster_fs, mount->point);
}

static bool is_obstacle(const struct rgm_rs *rs, const struct kernel_thing *thing)
{
	return thing->exclusive && !thing->local && rs_is_watched(rs) && must_let_go(rs) &&
	       (!*thing->point || may_be_shared_disk(rs->rg->rgm, thing)) && !has_running_partner(rs, thing);
}

static char *name_of(const struct kernel_thing *thing)
{
	return thing_has_identity(thing->key) ? xasprintf("%.200s on %.200s", thing->key, thing->point)
					      : xasprintf("%.200s", thing->key);
}

char *let_go_obstacle(const struct rgm_rs *rs)
{
	FOR_EACH_READ(kernel_thing, thing, holdings_footprint(rs))
		if (is_obstacle(rs, thing))
			return name_of(thing);
	return NULL;
}

json_t *let_go_run(const struct rgm_rs *rs)
{
	_cleanup_json_ json_t *watch = holdings_watch(rs, METHOD_POSTNET_STOP);
	_cleanup_(strlist_done) struct strlist argv = { 0 };

	strlist_add(&argv, PREFIX_SC "/let_go");
	FOR_EACH_READ(kernel_thing, thing, holdings_footprint(rs))
		if (thing->proven && is_obstacle(rs, thing))
			strlist_add(&argv, *thing->point ? thing->point : thing->key);
	return method_run_json(&(struct method_run){ .run = (int64_t)rs->here.run,
						     .rg = rs->rg->name,
						     .rs = rs->name,
						     .method = LET_GO,
						     .argv = argv,
						     .timeout = LET_GO_TIMEOUT_S,
						     .watch = watch });
}

static void note_left(struct rgm_rs *rs, const struct kernel_thing *thing, struct core_update *u)
{
	_cleanup_free_ char *name = name_of(thing);
	_cleanup_free_ char *text = xasprintf("stopped, but this node still has %s from its start", name);

	set_text(&rs->here.left_by, text);
	core_note(u, "warning", "resource %s is %s; correct its stop method", rs->name, text);
}

void let_go_note_rest(struct rgm_rs *rs, struct core_update *u)
{
	if (!rs_is_watched(rs) || rs->here.stop_failed)
		return;
	FOR_EACH_READ(kernel_thing, thing, holdings_footprint(rs))
		if (!thing->local && !thing->shared && !is_obstacle(rs, thing))
			note_left(rs, thing, u);
}
