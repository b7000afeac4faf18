/* In one seed of eight the application of g0 keeps data on its node.  Once the cluster has confirmed that, it
 * must not start anywhere else. */
#include "core/rgm/model.h"
#include "sim.h"

#define BOUND "g0-app"

void binding_method_begins(uint32_t id, const char *rs, const char *method)
{
	if (w.bound_to && id != w.bound_to && streq(rs, BOUND) && streq(method, "Start"))
		fail("node%u starts %s, whose data are on node%u", id, rs, w.bound_to);
}

void binding_method_ends(uint32_t id, const char *rs, const char *method)
{
	if (w.seed % 8 == 7 && w.seed % 15 != 2 /* a roll */ && !w.mixed_levels && !w.load_limit &&
	    streq(rs, BOUND) && streq(method, "Monitor_start"))
		admin_request(id,
			      ju_pack("{ss,ss,s[s]}", "op", "service_bind", "rs", rs, "names", "/srv/app"),
			      ju_pack("{sb}", "binds", true));
}

/* A real node holds its stop back until the answer; here a move may overtake the request. */
void binding_answered(uint32_t id)
{
	const struct rgm_rg *rg = rg_find(engine_rgm(w.node[id].engine), "g0");

	if (rg && rg->bound.node == id && rg->all.on[id].state == RG_ONLINE)
		w.bound_to = id;
}
