#include "core/ops/votesteps.h"

#include <stdio.h>

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "core/ops/devicetable.h"
#include "core/cmm/cmm.h"

void votesteps_put_node(json_t *table, uint32_t id, uint32_t votes)
{
	char text[12];

	(void)snprintf(text, sizeof text, "%u", votes);
	infra_set_node(table, id, NODE_VOTES, text);
}

void votesteps_put_device(json_t *table, uint32_t id, uint32_t votes)
{
	char text[12];

	(void)snprintf(text, sizeof text, "%u", votes);
	infra_set_device(table, id, DEVICE_VOTES, text);
}

/* *ret: one vote closer to `then`.  False: the votes are equal, or must change in the other direction.  The caller first lowers all votes, then
 * raises them: that is safest for the quorum. */
static bool step_of(const char *now, const char *then, bool up, uint32_t *ret)
{
	uint32_t a = (uint32_t)strtoul(now, NULL, 10), b = (uint32_t)strtoul(then, NULL, 10);

	*ret = up ? a + 1 : a - 1;
	return a != b && (b > a) == up;
}

static bool next_node_vote(json_t *step, const json_t *goal, bool up)
{
	uint32_t votes;

	for (uint32_t id = infra_next_node(step, 0); id; id = infra_next_node(step, id))
		if (step_of(infra_node(step, id, NODE_VOTES), infra_node(goal, id, NODE_VOTES), up, &votes)) {
			votesteps_put_node(step, id, votes);
			return true;
		}
	return false;
}

static bool next_device_vote(json_t *step, const json_t *goal, bool up)
{
	uint32_t votes;

	for (uint32_t id = infra_next_device(step, 0); id; id = infra_next_device(step, id))
		if (step_of(infra_device(step, id, DEVICE_VOTES), infra_device(goal, id, DEVICE_VOTES), up, &votes)) {
			votesteps_put_device(step, id, votes);
			return true;
		}
	return false;
}

/* The nodes may be down, but the devices are present: raise votes of devices first, and lower them last. */
static bool next_vote(json_t *step, const json_t *goal, bool up)
{
	return up ? next_device_vote(step, goal, up) || next_node_vote(step, goal, up)
		  : next_node_vote(step, goal, up) || next_device_vote(step, goal, up);
}

/* The goal with the present votes.  New nodes and devices have none. */
static json_t *all_but_votes(const json_t *now, const json_t *goal)
{
	json_t *step = json_deep_copy(goal);

	for (uint32_t id = infra_next_node(goal, 0); id; id = infra_next_node(goal, id))
		infra_set_node(step, id, NODE_VOTES, *infra_node(now, id, NODE_NAME) ? infra_node(now, id, NODE_VOTES) : "0");
	for (uint32_t id = infra_next_device(goal, 0); id; id = infra_next_device(goal, id))
		infra_set_device(step, id, DEVICE_VOTES, infra_device(now, id, DEVICE_VOTES));
	return step;
}

/* The goal, plus the nodes and devices that will be removed.  These have no votes. */
static json_t *with_leavers(const json_t *now, const json_t *goal)
{
	json_t *o = json_deep_copy(goal);

	for (uint32_t id = infra_next_node(now, 0); id; id = infra_next_node(now, id))
		if (!*infra_node(goal, id, NODE_NAME)) {
			infra_copy_node(o, now, id);
			votesteps_put_node(o, id, 0);
		}
	for (uint32_t id = infra_next_device(now, 0); id; id = infra_next_device(now, id))
		if (!*devicetable_name(goal, id)) {
			infra_copy_device(o, now, id);
			votesteps_put_device(o, id, 0);
		}
	return o;
}

/* First votes go down, then the rest changes, then votes go up. */
json_t *votesteps_next(const json_t *now, const json_t *goal)
{
	json_t *aim = with_leavers(now, goal), *step = json_deep_copy(now), *rest;

	if (!next_vote(step, aim, false)) {
		json_decref(step);
		rest = all_but_votes(now, goal);
		if (!json_equal(rest, now)) {
			step = rest;
		} else {
			json_decref(rest);
			step = json_deep_copy(now);
			if (!next_vote(step, goal, true)) {
				json_decref(step);
				step = NULL;
			}
		}
	}
	json_decref(aim);
	return step;
}
