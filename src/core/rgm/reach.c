#include "core/rgm/reach.h"

#include "base/plain.h"
#include "core/rgm/message.h"

uint32_t reach_probed_node(const struct rgm_rs *rs)
{
	const struct rgm *rgm = rs->rg->rgm;
	nodeset able = rgm_up_nodes(rgm) & ~rgm_cut_off(rgm) & ~rgm->containers;
	nodeset ring = able & rg_nodelist(rs->rg);

	if (nodeset_count(ring) < 2) /* a single instance needs a prober, too */
		ring = able;
	if (rgm->level < 2 || !nodeset_has(ring, rgm->self))
		return 0;
	return nodeset_next(ring, rgm->self) ?: nodeset_next(ring, 0);
}

static bool is_news(const struct rs_node *on, const char *fault)
{
	return (IN(on->state) & RS_MASK_SERVING) && !streq(on->unreached ?: "", fault);
}

json_t *rgm_reach_message(const struct rgm *rgm, const char *resource, uint32_t node, const char *fault)
{
	const struct rgm_rs *rs = rs_find(rgm, resource);
	uint32_t next = rs ? reach_probed_node(rs) : 0;

	if (!next || (node && node != next) || !is_news(&rs->all.on[next], fault))
		return NULL;
	return message_write(
		&rgm_messages[RGM_REACH],
		&(struct rgm_reach){ .rg = rs->rg->name, .rs = rs->name, .fault = fault, .node = next });
}

void reach_on_message(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_reach *said = message_body(message);
	struct rgm_rg *rg = rg_find(rgm, said->rg);
	struct rgm_rs *rs = rg ? rg_rs_find(rg, said->rs) : NULL;
	struct rs_node *on = rs && nodeset_has(rgm->known, said->node) ? &rs->all.on[said->node] : NULL;

	if (!on || !is_news(on, said->fault))
		return;
	free(on->unreached);
	on->unreached = *said->fault ? plain_text(said->fault) : NULL;
	core_note(u, on->unreached ? "warning" : "notice", "resource %s on node %s: %s", said->rs,
		  rgm_node_name(rgm, said->node), on->unreached ?: "the fault on the way to it has ended");
}

void reach_state_changed(struct rs_node *on)
{
	if (!(IN(on->state) & RS_MASK_SERVING))
		free(TAKE_PTR(on->unreached));
}
