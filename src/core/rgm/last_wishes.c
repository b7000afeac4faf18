/* Last wishes: what services do on a node that must end, but still works.
 *
 *     Abort_net of each resource ──> the addresses go down ──> Abort of each resource ──> the node panics
 *
 * There are two reasons: a stop method failed with Failover_mode HARD, or the node has lost all public networks.  Other panics come at once,
 * because the lease is over or the node cannot run methods.  Meanwhile the node renews its lease, starts nothing, and the others wait for its end. */
#include "core/rgm/containers.h"
#include "core/rgm/decide.h"
#include "core/rgm/last_wishes.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/placement.h"
#include "core/rgm/services.h"

#include <stdio.h>

#define CUT_OFF_MS 5000         /* a node without public network ends after this time; a switch may reboot */

static bool is_here(const struct rgm_rs *rs) { return rs->here.phase > PHASE_OFF || rs->here.ran; }

/* One call for a service, not one for each of its logical hosts. */
static bool is_called_already(const struct rgm_rs *rs)
{
	const struct rgm *rgm = rs->rg->rgm;

	for (size_t g = 0; g < rgm->rg_count && rt_is_service(rs->rt) && rgm->rgs[g] != rs->rg; g++)
		for (size_t i = 0; i < rgm->rgs[g]->rs_count; i++)
			if (rgm->rgs[g]->rs[i]->rt == rs->rt && is_here(rgm->rgs[g]->rs[i]))
				return true;
	return false;
}

static enum rt_method method_of(const struct rgm_rs *rs, unsigned step)
{
	if (rs_is_address(rs))          /* its monitor would bring the address back */
		return step == 0 ? METHOD_MONITOR_STOP : step == 1 ? METHOD_STOP : METHOD_COUNT;
	return step == 0 ? METHOD_ABORT_NET : step == 2 ? METHOD_ABORT : METHOD_COUNT;
}

static void launch(struct rgm *rgm, struct rgm_rs *rs, enum rt_method method, struct core_update *u)
{
	uint64_t run = ++rgm->run_counter;
	int64_t timeout = MIN(rs_method_timeout(rs, method), (int64_t)LAST_WISHES_MS / 1000);

	rgm->end.runs = xrealloc(rgm->end.runs, (rgm->end.run_count + 1) * sizeof *rgm->end.runs);
	rgm->end.runs[rgm->end.run_count++] = run;
	core_note(u, "notice", "launching method <%s> for resource <%s>, resource group <%s>: this node is about to end", rt_method_names[method],
		  rs->name, rs->rg->name);
	exec_launch(rgm, runs_on_machine(rs->rt, rs),
		    (struct method_run) { .run = (int64_t)run, .rg = rs->rg->name, .rs = rs->name, .method = rt_method_names[method],
					  .timeout = timeout, .last = true }, method_argv(rgm, rs->rt, method, rs->name, rs->rg->name), u);
}

static void next_step(struct rgm *rgm, struct core_update *u)
{
	for (; rgm->end.run_count == 0 && rgm->end.step < 3; rgm->end.step++)
		for (size_t g = 0; g < rgm->rg_count; g++)
			for (size_t i = 0; i < rgm->rgs[g]->rs_count; i++) {
				struct rgm_rs *rs = rgm->rgs[g]->rs[i];
				enum rt_method method = method_of(rs, rgm->end.step);

				if (method != METHOD_COUNT && rs->rt->methods[method] && is_here(rs) && !is_called_already(rs))
					launch(rgm, rs, method, u);
			}
	if (rgm->end.run_count == 0)
		(void)snprintf(u->panic, sizeof u->panic, "%s", rgm->end.why);
}

static bool has_wishes(const struct rgm *rgm, nodeset node)
{
	for (size_t g = 0; g < rgm->rg_count; g++)
		for (size_t i = 0; i < rgm->rgs[g]->rs_count; i++) {
			const struct rt *rt = rgm->rgs[g]->rs[i]->rt;

			if ((rt->methods[METHOD_ABORT] || rt->methods[METHOD_ABORT_NET]) && (rg_nodes_in(rgm->rgs[g], ~IN(RG_OFFLINE)) & node))
				return true;
		}
	return false;
}

void wishes_begin(struct rgm *rgm, const char *why, struct core_update *u)
{
	if (rgm->end.why || rgm->container_ended)
		return;
	if (!has_wishes(rgm, node_bit(rgm->self))) {
		(void)snprintf(u->panic, sizeof u->panic, "%s", why);
		return;
	}
	core_note(u, "error", "%s  First the services on this node get %u s to clean up.", why, LAST_WISHES_MS / 1000);
	for (size_t g = 0; g < rgm->rg_count; g++)
		exec_kill(rgm->rgs[g], u);
	set_text(&rgm->end.why, why);
	rgm->end.at_ms = rgm->now_ms + LAST_WISHES_MS;
	next_step(rgm, u);
}

bool wishes_ran(struct rgm *rgm, uint64_t run, struct core_update *u)
{
	for (size_t i = 0; i < rgm->end.run_count; i++)
		if (rgm->end.runs[i] == run) {
			rgm->end.runs[i] = rgm->end.runs[--rgm->end.run_count];
			next_step(rgm, u);
			return true;
		}
	return false;
}

uint64_t wishes_left_ms(struct rgm *rgm, struct core_update *u)
{
	if (!rgm->end.why)
		return 0;
	if (rgm->now_ms < rgm->end.at_ms)
		return (uint64_t)(rgm->end.at_ms - rgm->now_ms);
	(void)snprintf(u->panic, sizeof u->panic, "%s", rgm->end.why);
	return 0;
}

/* ---- a node without public network ---- */

static bool another_can_serve(const struct rgm *rgm, uint32_t id, nodeset cut_off)
{
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (nodeset_has(rg_nodes_in(rgm->rgs[g], RG_MASK_ONLINE), id) &&
		    rg_giveover_target(rgm, rgm->rgs[g], id, &(struct giveover) { .refused = cut_off }))
			return true;
	return false;
}

static bool must_end(const struct rgm *rgm, const struct cmm *cmm, uint32_t id, nodeset cut_off)
{
	FOR_EACH_NODE(other, rgm->configured)
		if (rgm_is_ending(rgm, other))
			return false;
	return rgm->node[id].state == NODE_UP && has_wishes(rgm, node_bit(id)) && another_can_serve(rgm, id, cut_off) &&
	       (!cmm || cmm_can_spare(cmm, id));
}

bool wishes_to_come(const struct rgm *rgm, uint32_t id)
{
	return rgm->cut_off_ms[id] && rgm->now_ms < rgm->cut_off_ms[id] + CUT_OFF_MS + 1000 && has_wishes(rgm, node_bit(id));
}

uint64_t wishes_end_cut_off(struct rgm *rgm, const struct cmm *cmm, nodeset cut_off, struct core_update *u)
{
	uint64_t due_ms = 0;

	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++) {
		int64_t *since = &rgm->cut_off_ms[id];

		*since = !nodeset_has(cut_off, id) ? 0 : *since ? *since : rgm->now_ms;
		if (!*since)
			continue;
		if (rgm->now_ms >= *since + CUT_OFF_MS && must_end(rgm, cmm, id, cut_off)) {
			u_send(u, RGM_END, &(struct rgm_end) { .node = id, .why = "it has lost all public networks, and other nodes have not" });
			*since = rgm->now_ms;
		}
		if (rgm->now_ms < *since + CUT_OFF_MS)
			due_ms = MAX(due_ms, (uint64_t)(*since + CUT_OFF_MS - rgm->now_ms));
	}
	return due_ms;
}
