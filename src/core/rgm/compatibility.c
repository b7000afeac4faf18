#include "core/rgm/compatibility.h"

#include "base/feature.h"
#include "base/infrastructure.h"
#include "core/rgm/model.h"

#define FIRST_COMMIT 2 /* the first infrastructure table has the generation 1, and no entry */

static bool has_feature(const json_t *infrastructure, enum feature feature)
{
	return level_has(infra_cluster_number(infrastructure, CLUSTER_LEVEL), feature);
}

const char *cluster_compatibility(const json_t *infrastructure)
{
	const char *stored = infra_cluster(infrastructure, CLUSTER_COMPATIBILITY);

	if (!has_feature(infrastructure, FEATURE_COMPATIBILITY))
		return has_feature(infrastructure, FEATURE_BEHAVIOUR_0_4) ? COMPATIBILITY_0_4
									  : COMPATIBILITY_0_3;
	if (streq(stored, COMPATIBILITY_UNKNOWN))
		return COMPATIBILITY_UNKNOWN;
	return streq(stored, COMPATIBILITY_0_3) ? COMPATIBILITY_0_3 : COMPATIBILITY_0_4;
}

bool cluster_is_as_0_3(const json_t *infrastructure)
{
	return streq(cluster_compatibility(infrastructure), COMPATIBILITY_0_3);
}

/* The history keeps only the newest commits, so an upgrade may have dropped out of it. */
static bool may_have_been_upgraded(const json_t *history)
{
	const json_t *entry;
	size_t i;

	json_array_foreach(history, i, entry)
		if (json_object_get(ju_obj(entry, "set"), "cluster.properties.level"))
			return true;
	return ju_int(json_array_get(history, 0), "n", 0) > FIRST_COMMIT;
}

void cluster_keep_compatibility(json_t *infrastructure, const json_t *history)
{
	bool is_unknown = !cluster_is_as_0_3(infrastructure) && may_have_been_upgraded(history);

	if (!has_feature(infrastructure, FEATURE_COMPATIBILITY))
		infra_set_cluster(infrastructure, CLUSTER_COMPATIBILITY,
				  is_unknown ? COMPATIBILITY_UNKNOWN : cluster_compatibility(infrastructure));
}

void group_mark_release(json_t *group, const char *release, const json_t *infrastructure)
{
	if (has_feature(infrastructure, FEATURE_COMPATIBILITY) && !ju_str_nocase(group, COMPATIBILITY_KEY) &&
	    !streq(release, cluster_compatibility(infrastructure)))
		ju_set_str(group, COMPATIBILITY_KEY, release);
}

bool rg_is_as_0_3(const struct rgm_rg *rg)
{
	const char *own = ju_str(rg->props, COMPATIBILITY, "Auto");

	return streq(streq(own, "Auto") ? rg->rgm->compatibility ?: "" : own, COMPATIBILITY_0_3);
}

bool rgm_is_as_0_3(const struct rgm *rgm, const char *group)
{
	const struct rgm_rg *rg = rg_find(rgm, group);

	return rg && rg_is_as_0_3(rg);
}
