#include "core/rgm/guards.h"

#include <errno.h>

#include "base/feature.h"
#include "base/fence_agent.h"
#include "base/infrastructure.h"
#include "core/ccr/ccr.h"
#include "core/rgm/data.h"
#include "core/rgm/things.h"

static const json_t *table(const struct rgm *rgm, const char *name)
{
	return rgm->ccr ? ccr_table(rgm->ccr, name) : NULL;
}

const char *guard_of(const struct rgm *rgm, uint32_t id)
{
	return ju_strf(table(rgm, SERVICE_TABLE), "", GUARD_KEY "%u", id);
}

const char *guard_lack(const struct rgm *rgm, uint32_t id)
{
	const json_t *infrastructure = table(rgm, "infrastructure");
	const char *guard = guard_of(rgm, id),
		   *pauses = infra_cluster(infrastructure, CLUSTER_MACHINES_PAUSE);

	if (!level_has(infra_cluster_number(infrastructure, CLUSTER_LEVEL), FEATURE_GUARDS) ||
	    streq(infra_cluster(infrastructure, CLUSTER_ACCEPTS_UNFENCED), "yes"))
		return NULL;
	if (!*guard)
		return "has no watchdog";
	if (streq(pauses, "yes") || (streq(guard, GUARD_VIRTUAL) && !streq(pauses, "no")))
		return "is a machine that can be paused";
	return NULL;
}

void guards_load(struct rgm *rgm)
{
	rgm->data.unguarded = 0;
	FOR_EACH_NODE(id, rgm->configured)
		rgm->data.unguarded |= guard_lack(rgm, id) ? node_bit(id) : 0;
}

nodeset rgm_unguarded(const struct rgm *rgm)
{
	return rgm->data.unguarded;
}

/* DRBD is not among them: a primary that has lost its peer holds all writes back until the cluster answers.
 */
bool data_need_fencing(enum data_kind kind)
{
	return kind == DATA_NETWORK_FS || kind == DATA_UNKNOWN_DISK || kind == DATA_UNFENCED_DISK;
}

/* The first that its properties name; NULL: none.  A disk that the cluster does not know may be fenced. */
static const struct rgm_rs *unfenced_resource(const struct rgm_rg *rg, enum data_kind *ret_kind)
{
	if (rg->node_count < 2 || rg_is_scalable(rg) || strieq(rg_prop(rg, "Takeover_after"), "Lease"))
		return NULL;
	for (size_t i = 0; i < rg->rs_count; i++) {
		_cleanup_(taken_done) struct taken taken = { 0 };
		const char *key;
		json_t *kind;

		things_add_declared(rg->rs[i], &taken);
		json_object_foreach(taken.things, key, kind) {
			*ret_kind = thing_kind(kind);
			if (data_need_fencing(*ret_kind) && *ret_kind != DATA_UNKNOWN_DISK &&
			    !thing_is_local_disk(rg->rgm, key))
				return rg->rs[i];
		}
	}
	return NULL;
}

int guards_check(const struct rgm_rg *old, const struct rgm_rg *rg, struct err *err)
{
	const struct rgm *rgm = rg->rgm;
	enum data_kind kind;

	if (!rgm->data.unguarded)
		return 0;
	data_index(rgm);
	if ((old && unfenced_resource(old, &kind)) || !unfenced_resource(rg, &kind))
		return 0;
	for (size_t i = 0; i < rg->node_count; i++) {
		uint32_t id = rgm_machine_of(rgm, rg->nodelist[i]);

		if (nodeset_has(rgm->data.unguarded, id) &&
		    !fence_has_agent(table(rgm, "infrastructure"), id))
			return err_set(
				err, -EINVAL,
				"%s would have %s, and %s %s, so it could overwrite them after a failover; "
				"give each node a fence agent, or run: cluster set -p "
				"accept_unfenced_data=yes",
				rg->name,
				kind == DATA_NETWORK_FS ? "data on a file server"
							: "data on a disk without reservations",
				rgm_node_name(rgm, id), guard_lack(rgm, id));
	}
	return 0;
}
