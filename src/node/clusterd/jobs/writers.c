/* Tells write_watcher (src/node/writes) whose files would stay behind. */
#include "base/paths.h"
#include "base/shapes/daemons.h"
#include "core/rgm/model.h"
#include "network/gate/page.h"
#include "node/clusterd/jobs/child.h"
#include "node/clusterd/node.h"

/* The groups change a little later than the number of their commit. */
static uint64_t digest_of_tables(const struct engine *engine)
{
	const struct rgm *rgm = engine_rgm(engine);
	uint64_t digest = ccr_last_commit(engine_ccr(engine));

	for (size_t g = 0; g < rgm->rg_count; g++)
		digest = digest * 1000003 + rgm->rgs[g]->gen;
	return digest;
}

void writers_look(struct node *node)
{
	uint64_t digest = digest_of_tables(node->engine);
	_cleanup_(strlist_done) struct strlist names = { 0 };
	const struct rgm *rgm = engine_rgm(node->engine);

	if (!engine_is_ready(node->engine) || digest == node->writers_digest || !gate_is_allowed())
		return;
	node->writers_digest = digest;
	for (size_t g = 0; g < rgm->rg_count; g++)
		for (size_t i = 0; i < rgm->rgs[g]->rs_count && !rg_is_scalable(rgm->rgs[g]); i++)
			if (rs_prop(rgm->rgs[g]->rs[i], "Local_files"))
				strlist_add(&names, rgm->rgs[g]->rs[i]->name);
	if (!node->write_watcher && names.n)
		node->write_watcher = child_new(node->loop, PREFIX_SC "/write_watcher", NULL, NULL);
	if (node->write_watcher)
		child_configure(node->write_watcher,
				watched_writers_json(&(struct watched_writers){ .resources = names }));
}
