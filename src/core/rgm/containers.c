/* For each of its running containers a machine has a guest: a second struct rgm, whose `self` is the container.  The guest gets all events of the
 * machine, and runs methods like any node.  Its messages have the member "as" with the id of the container.
 *
 *      ABSENT ── it runs ──> ANNOUNCED ── "up" is back ──> RUNNING ── it has ended ──> STOPPED ── cleaned up ──> LEAVING ── "down" is back ──> ABSENT
 *                 send "up"                make the guest            send "stopped"                send "down"               free the guest
 *
 * The machine learns of start and end by requests in core_update.device: "await_start", "await_end".  "kill" is the panic of a container.
 *
 * 1. A container has ended only when none of its processes runs.  So resources inside it need no stop methods.
 * 2. Resources with Global_zone are on the machine.  Their stop methods run before their groups go elsewhere.
 * 3. A guest is freed when all its methods have ended.  So no method reaches the next life of the container. */
#include "core/rgm/containers.h"
#include "core/rgm/draft.h"
#include "core/rgm/method_exec.h"

#define RETRY_MS 1000           /* after a request has failed */
#define RUN_BITS 32             /* of the number of a method run; above them is the number of the guest */

uint32_t rgm_machine_of(const struct rgm *rgm, uint32_t id) { return nodeset_has(rgm->containers, id) ? rgm->node[id].machine : id; }

const char *rgm_container_name(const struct rgm *rgm, uint32_t id)
{
	return nodeset_has(rgm->containers, id) ? strchr(rgm->node[id].name, ':') + 1 : NULL;
}

nodeset rgm_with_containers(const struct rgm *rgm, nodeset nodes)
{
	FOR_EACH_NODE(id, rgm->containers)
		if (nodeset_has(nodes, rgm->node[id].machine))
			nodes |= node_bit(id);
	return nodes;
}

uint32_t message_sender(const struct rgm *rgm, const struct message *message)
{
	uint32_t id = (uint32_t)ju_int(message->json, "as", message->from);

	return rgm_machine_of(rgm, id) == message->from ? id : 0;
}

bool runs_on_machine(const struct rt *rt, const struct rgm_rs *rs)
{
	const char *override = rt->global_zone && rs ? rs_prop(rs, "Global_zone_override") : NULL;

	return rt->global_zone && !(override && strieq(override, "FALSE"));
}

const struct rgm *rgm_for_caller(const struct rgm *rgm, const char *zone, const char *resource)
{
	bool named = zone && *zone && !streq(zone, "global");
	const struct rgm_rs *rs = resource && rgm->containers ? rs_find(rgm, resource) : NULL;
	bool acts_for_guest = rs && runs_on_machine(rs->rt, rs) && rs->rg->all.on[rgm->self].state == RG_OFFLINE;

	FOR_EACH_GUEST(guest, rgm)
		if (named ? streq(zone, rgm_container_name(rgm, guest->self)) : acts_for_guest && rs->rg->all.on[guest->self].state != RG_OFFLINE)
			return guest;
	return named ? NULL : rgm;
}

uint32_t rgm_self(const struct rgm *rgm) { return rgm->self; }

/* ---- guests ---- */

struct rgm *guest_new(struct rgm *rgm, uint32_t id)
{
	struct rgm *guest = rgm_copy(rgm, id);

	guest->run_counter = ++rgm->guest_counter << RUN_BITS;
	rgm->hosted[id].phase = HOSTED_RUNNING;
	return rgm->hosted[id].guest = guest;
}

void hosted_done(struct hosted *h)
{
	rgm_free(h->guest);
	free(h->identity);
	*h = (struct hosted) { 0 };
}

static json_t *request(struct rgm *rgm, uint32_t id, const char *op)
{
	return device_work_json(&(struct device_work) { .core = rgm_core.name, .op = op, .container = id, .name = rgm_container_name(rgm, id),
							.identity = rgm->hosted[id].identity });
}

static bool has_note(const json_t *notes, const json_t *note)
{
	for (size_t i = json_array_size(notes); i-- > 0; )
		if (json_equal(json_array_get(notes, i), note))
			return true;
	return false;
}

void guest_take(struct rgm *rgm, const struct rgm *guest, struct core_update *of_guest, struct core_update *u)
{
	const char *name = rgm_container_name(rgm, guest->self);
	struct hosted *h = &rgm->hosted[guest->self];
	json_t *v;
	size_t i;

	json_array_foreach(of_guest->send, i, v)
		ju_set_int(v, "as", guest->self);
	core_move(&u->send, &of_guest->send);
	core_move(&u->run, &of_guest->run);
	core_move(&u->kill, &of_guest->kill);
	core_move(&u->release, &of_guest->release);
	FOR_EACH_READ(log_note, note, of_guest->notes)
		if (!has_note(u->notes, note->json))    /* both log the changes of the replicated state */
			core_note(u, note->level, "container %s: %s", name, note->text);
	if (of_guest->panic[0] && h->phase == HOSTED_RUNNING && !h->killed) {
		h->killed = true;
		core_note(u, "error", "container %s: %s", name, of_guest->panic);
		core_push(&u->device, request(rgm, guest->self, "kill"));
	}
	core_wake(u, of_guest->due_ms);
	core_update_done(of_guest);
}

/* ---- the life of a container ---- */

static void announce(struct rgm *rgm, uint32_t id, enum hosted_phase phase, enum container_event event, struct core_update *u)
{
	rgm->hosted[id].phase = phase;
	u_send(u, RGM_CONTAINER, &(struct rgm_container) { .node = id, .name = rgm_node_name(rgm, id), .event = event });
}

static bool is_cleaned_up(const struct rgm *guest)
{
	for (size_t g = 0; g < guest->rg_count; g++)
		if (guest->rgs[g]->here.directive != DIRECTIVE_NONE || guest->rgs[g]->here.job_count)
			return false;
	return guest->node[guest->self].stopped && !guest->ad_hoc;
}

void containers_work(struct rgm *rgm, const struct core_context *c, struct core_update *u)
{
	FOR_EACH_NODE(id, rgm->containers) {
		struct hosted *h = &rgm->hosted[id];

		if (rgm->node[id].machine != rgm->self || rgm->node[rgm->self].state != NODE_UP)
			continue;
		if (h->phase == HOSTED_STOPPED && is_cleaned_up(h->guest))
			announce(rgm, id, HOSTED_LEAVING, CONTAINER_DOWN, u);
		if (h->asks || (h->phase != HOSTED_ABSENT && h->phase != HOSTED_RUNNING))
			continue;
		h->asks = c->now_ms >= h->retry_ms;
		if (h->asks)
			core_push(&u->device, request(rgm, id, h->phase == HOSTED_ABSENT ? "await_start" : "await_end"));
		else
			core_wake(u, h->retry_ms);
	}
}

void containers_worked(struct rgm *rgm, const struct core_context *c, const struct core_worked *worked, struct core_update *u)
{
	uint32_t id = (uint32_t)worked->request->container;
	const char *name = rgm_container_name(rgm, id);
	struct hosted *h = &rgm->hosted[id];
	struct core_update of_guest = { 0 };

	if (!h->asks || !streq(name, worked->request->name) || !streq(worked->request->op, h->guest ? "await_end" : "await_start"))
		return;                 /* the answer to "kill", or the container was removed meanwhile */
	h->asks = false;
	if (worked->error) {
		h->retry_ms = c->now_ms + RETRY_MS;
	} else if (!h->guest) {
		set_text(&h->identity, worked->identity ?: "");
		announce(rgm, id, HOSTED_ANNOUNCED, CONTAINER_UP, u);
	} else {
		announce(rgm, id, HOSTED_STOPPED, CONTAINER_STOPPED, u);
		rgm_set_time(h->guest, rgm->now_ms);
		exec_container_ended(h->guest, &of_guest);
		guest_take(rgm, h->guest, &of_guest, u);
	}
}
