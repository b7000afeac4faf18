/* After the calm phase: pauses that must cost nothing, and then a crash that must cost no more than the
 * status has said. */
#include "base/shapes/cluster.h"
#include "core/rgm/model.h"
#include "sim.h"

#define PATIENCE_MS 3000
#define SLACK_MS    500 /* for slow disks and deliveries */

void put_patience(json_t *infra)
{
	if (w.seed % 5)
		infra_set_cluster(infra, CLUSTER_MAX_PATIENCE_MS, "3000");
	if (w.seed % 5 > 2)
		infra_set_cluster(infra, CLUSTER_MACHINES_PAUSE, "yes");
}

static const struct cmm *cmm_of(uint32_t id)
{
	return engine_cmm(w.node[id].engine);
}

static uint32_t other_than(uint32_t id)
{
	return id % w.nodes + 1;
}

struct known {
	uint64_t patience_ms, pauses;
};

static struct known known_of(uint32_t id)
{
	_cleanup_json_ json_t *json = engine_status_head(w.node[other_than(id)].engine);
	_cleanup_shape_ const struct status_reply *status = status_reply_read(json);
	const struct node_status *node = status->nodes.v[id - 1];

	return (struct known){ (uint64_t)node->patience.ms, (uint64_t)node->pauses.count };
}

static bool others_go_on_without(uint32_t id)
{
	const struct cmm *cmm = cmm_of(other_than(id));

	return cmm_side(cmm, cmm_view(cmm) & ~node_bit(id), 0).fate != FATE_ENDS;
}

static void report_sessions(void)
{
	struct engine_update u;

	for (uint32_t id = 1; id <= w.nodes; id++) {
		engine_sessions_last(w.node[id].engine, clock_of(&w.node[id]), &u);
		take(id, &u);
	}
	run_until(w.now + SLACK_MS);
}

/* Its result needs a decision, which ends the wait. */
static bool runs_a_method(void)
{
	for (uint32_t id = 1; id <= w.nodes; id++)
		if (json_object_size(w.node[id].running))
			return true;
	return false;
}

/* The witness may know other start times than the node, and so have all of its patience already. */
static void report_freeze(uint32_t id)
{
	uint64_t before_ms = known_of(id).patience_ms;
	bool matters =
		engine_freeze_matters(w.node[id].engine) && !runs_a_method() && before_ms < PATIENCE_MS;
	struct engine_update u;

	engine_frozen(w.node[id].engine, clock_of(&w.node[id]), &u);
	take(id, &u);
	run_until(w.now + SLACK_MS);
	trace("node%u has reported a freeze: patience %" PRIu64 ", was %" PRIu64, id,
	      known_of(id).patience_ms, before_ms);
	if (matters && known_of(id).patience_ms <= before_ms)
		fail("the freeze of node%u has not raised its patience", id);
}

/* A node without a public network may have to end, which would be a second fault. */
bool plug_in_cables(void)
{
	for (uint32_t id = 1; id <= w.nodes && !w.failure[0]; id++)
		if (!has_public_network(id) && (w.node[id].engine || await_recovery())) {
			say_net(id);
			(void)await_recovery();
		}
	return !w.failure[0];
}

/* That of an earlier partition would cut a silence short. */
bool awaits_heal(void)
{
	for (size_t i = 0; i < w.heap_len; i++)
		if (w.heap[i].type == EV_HEAL)
			return true;
	return false;
}

/* Freezes the node, or cuts it off.  With a quorum device it is always frozen: a node that is cut off could
 * win the race for the device, and the other nodes would fall silent instead.
 * True: the node has ended while it was cut off, so the other nodes may never hear the end of the pause. */
static bool silence(uint32_t id, uint64_t ms)
{
	bool freezes = chance(50) || cmm_has_race(cmm_config_votes(cmm_of(id))) || awaits_heal();

	if (freezes) {
		freeze_for(id, ms);
	} else {
		for (uint32_t k = 1; k <= w.nodes; k++)
			w.hears[k] = k == id ? node_bit(id) : ~node_bit(id);
		component_changed();
		schedule(w.now + ms, EV_HEAL, 0, 0, NULL);
	}
	run_until(w.now + ms / 2);
	if (w.seed % 2) /* a primary sends that each minute, and it must not end the wait */
		admin_request(other_than(id),
			      ju_pack("{ss,ss,si,si,si}", "op", "record_floor", "rs", "none", "term", 1,
				      "major", 1, "minor", 1),
			      NULL);
	run_until(w.now + ms - ms / 2);
	return !freezes && !w.node[id].engine;
}

/* A group may start when the hold after an evacuation ends, with or without a pause. */
static bool awaits_end_of_hold(uint32_t id)
{
	return engine_rgm(w.node[id].engine)->hold_ends_ms;
}

static void pause_one(uint32_t id)
{
	uint64_t takeover_ms = cmm_timers(cmm_of(id))->takeover_ms, deaths = w.deaths, rejoins = w.rejoins;
	uint64_t ms = rnd_range(takeover_ms, cmm_heartbeat_ms(cmm_of(id)) / 2), runs = w.runs;
	struct known before = known_of(id);
	bool is_covered =
		ms + takeover_ms / 2 < before.patience_ms && !runs_a_method() && !awaits_end_of_hold(id);
	bool may_be_unheard;

	trace("node%u pauses for %" PRIu64 " ms; its patience is %" PRIu64, id, ms, before.patience_ms);
	may_be_unheard = silence(id, ms);
	if (!await_recovery())
		return;
	w.pauses += is_covered;
	if (is_covered && (deaths != w.deaths || rejoins != w.rejoins || runs != w.runs))
		fail("a pause of node%u within its patience has ended a node or run a method", id);
	else if (deaths == w.deaths && known_of(id).pauses != before.pauses + 1 &&
		 !(may_be_unheard && known_of(id).pauses == before.pauses))
		fail("the pause of node%u was not counted once", id);
}

static void crash_one(uint32_t id)
{
	const struct cmm *cmm = cmm_of(other_than(id));
	uint64_t began = w.now, takeover_ms = cmm_timers(cmm)->takeover_ms, dice = rnd_upto(3);
	uint64_t due_ms = dice == 0 ? 0 : known_of(id).patience_ms;
	uint64_t epoch_ms = cmm_timers(cmm)->formation_ms + SLACK_MS; /* if the survivor was parked */

	w.absent = id;
	w.absent_until = UINT64_MAX;
	if (dice == 0)
		say_farewell(id);
	crash(id, dice == 0 ? "it panics" : "power cut");
	if (dice == 1) {
		run_until(began + rnd_upto(due_ms + 1));
		admin_request(other_than(id), ju_pack("{ss,ss}", "op", "cluster_notice", "text", "now"),
			      NULL);
		due_ms = MAX(w.now - began, takeover_ms + CMM_HURRY_MS);
	}
	run_until(began + MAX(due_ms, takeover_ms) + SLACK_MS);
	if (w.node[other_than(id)].up && cmm_patient_until_ms(cmm_of(other_than(id))))
		fail("the members still wait for node%u %" PRIu64 " ms after its crash", id, w.now - began);
	run_until(w.now + epoch_ms);
	if (!w.node[other_than(id)].up || nodeset_has(cmm_membership(cmm_of(other_than(id)))->members, id))
		fail("node%u is still a member %" PRIu64 " ms after its crash", id, w.now - began);
}

/* The keeper of a database drops a silent replica, which needs a decision. */
void try_pauses(void)
{
	uint32_t id = (uint32_t)rnd_range(1, w.nodes);

	if (w.seed % 11 > 3 || has_database() || w.mixed_levels || !others_go_on_without(id) ||
	    cmm_heartbeat_ms(cmm_of(id)) < 3 * cmm_timers(cmm_of(id))->takeover_ms)
		return;
	report_sessions();
	if (chance(50) && plug_in_cables())
		report_freeze(id);
	for (unsigned i = 0; i < 3 && plug_in_cables(); i++)
		pause_one(id);
	if (plug_in_cables())
		crash_one(id);
}
