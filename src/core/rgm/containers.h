/* Containers as nodes: "node1:web" is a node without a vote, and its machine tells whether it runs.  Private to src/core/rgm and src/core/ops. */
#pragma once
#include "core/rgm/model.h"

/* The node that a message is from: its sender, or the container that the sender speaks for.  0: the sender has no such container. */
uint32_t message_sender(const struct rgm *rgm, const struct message *message);
/* Do methods of this resource run on the machine, also if the group is in a container?  rs NULL: it does not exist yet. */
bool runs_on_machine(const struct rt *rt, const struct rgm_rs *rs);

/* ---- on the machine: it has a guest for each of its running containers ---- */
#define FOR_EACH_GUEST(name, machine) \
	FOR_EACH_NODE(name##_id, (machine)->containers) \
		for (struct rgm *name = (machine)->hosted[name##_id].guest; name; name = NULL)

/* Makes the guest, with the present replicated state. */
struct rgm *guest_new(struct rgm *rgm, uint32_t id);
/* Moves the update of a guest into that of its machine, which must have handled the same event before. */
void guest_take(struct rgm *rgm, const struct rgm *guest, struct core_update *of_guest, struct core_update *u);
void hosted_done(struct hosted *hosted);
void containers_work(struct rgm *rgm, const struct core_context *c, struct core_update *u);
void containers_worked(struct rgm *rgm, const struct core_context *c, const struct core_worked *worked, struct core_update *u);
