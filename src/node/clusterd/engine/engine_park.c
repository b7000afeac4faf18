/* An engine whose node parks: it starts no method meanwhile, and where that is enough it ends its
 * incarnation instead of the machine. */
#include "node/clusterd/engine/engine_state.h"

#include <stdio.h>

#include "base/json.h"

#define LATE_KEY "Failfast: Aborting because the lease ended while this node put its key on a disk."

void engine_park_await(struct engine *e, struct engine_time now, struct engine_update *u)
{
	const struct cmm_membership *ms = cmm_membership(e->cmm);
	nodeset absent = (ms->lost | ms->parked) & cmm_config_votes(e->cmm)->fence;
	nodeset awaited = absent && e->synced && cmm_is_president(e->cmm) ? rgm_awaited(e->rgm) & absent : 0;
	uint64_t due_ms = u->timer_ms;

	if (awaited == cmm_awaited(e->cmm))
		return;
	cmm_set_awaited(e->cmm, awaited);
	engine_cmm_event(e, now, &(struct cmm_event){ .type = CMM_EV_TIMER }, u);
	engine_wake_at(u, due_ms);
}

/* The take of a SCSI-2 disk lets this node in again, too: it needs no key. */
static bool is_register(const struct device_work *request)
{
	return streq(request->op, cmm_device_op_names[DEVICE_REGISTER]) ||
	       streq(request->op, SCSI2_OP "register") || streq(request->op, SCSI2_OP "take");
}

void engine_park_worked(struct engine *e, const struct device_work *request)
{
	e->park.registers -= is_register(request) && e->park.registers;
}

static void note_change(struct engine *e, struct engine_time now, bool parked, struct engine_update *u)
{
	const char *text = parked ? "CMM: No majority confirms this node; it is parked."
				  : "CMM: A majority confirms this node again; it goes on.";

	e->park.parked = parked;
	engine_note(u, "Cluster.CMM", parked ? "warning" : "notice", text);
	engine_journal(u, now, ju_pack("{ss, ss, ss}", "e", "cmm", "text", text, "code", ""));
}

static void end_incarnation(struct engine *e, struct engine_update *u)
{
	if (!e->park.expelled[0] || !cmm_parks(e->cmm))
		return;
	u->undo = rgm_undo_plan(e->rgm);
	/* On a disk that it uses, a reservation conflict is a panic, as in Sun Cluster. */
	if (e->park.conflict && ju_bool(u->undo, "fenced", false))
		json_decref(TAKE_PTR(u->undo));
	/* The methods that would take more are still held back. */
	if (!u->undo && e->park.load == LEASE_LOAD_NONE)
		u->undo = undo_plan_json(&(struct undo_plan){ .agents = true });
	if (!u->undo)
		return;
	text_printf(u->rejoin, sizeof u->rejoin, "%s.", e->park.expelled);
	u->panic[0] = '\0';
}

void engine_end_incarnation(struct engine *e, const char *cause, struct engine_update *u)
{
	if (u->panic[0])
		return;
	text_printf(u->panic, sizeof u->panic, "%s; aborting.", cause);
	text_printf(e->park.expelled, sizeof e->park.expelled, "%s", cause);
}

void engine_expel(struct engine *e, struct engine_time now, const char *cause, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	engine_end_incarnation(e, cause, u);
	engine_finish_event(e, now, u);
}

void engine_park_finish(struct engine *e, struct engine_time now, struct engine_update *u)
{
	bool parked = cmm_is_parked(e->cmm, now.mono_ms);

	if (u->panic[0]) {
		end_incarnation(e, u);
		return;
	}
	FOR_EACH_READ(device_work, request, u->device)
		e->park.registers += is_register(request);
	if (parked != e->park.parked)
		note_change(e, now, parked, u);
	core_move(&e->park.run, &u->run);
	core_move(&e->park.kill, &u->kill);
	if (!parked) {
		u->run = TAKE_PTR(e->park.run);
		u->kill = TAKE_PTR(e->park.kill);
		e->park.load = rgm_lease_load(e->rgm);
		cmm_set_undoes(e->cmm, e->park.load != LEASE_LOAD_NONE && rgm_can_undo(e->rgm));
	}
	/* The key could reach the disk after the others have removed it, and let this kernel write again. */
	if (parked && e->park.registers && e->park.load != LEASE_LOAD_NONE)
		(void)snprintf(u->panic, sizeof u->panic, "%s", LATE_KEY);
	u->parked = parked;
	u->load = e->park.load;
}
