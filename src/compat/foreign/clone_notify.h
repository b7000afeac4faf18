/* Notifications between the instances of a promotable clone.
 *
 * The node that acts publishes an event.  On each node a listener runs the action notify for it, and then
 * publishes its id.  An event stays until the next one of its node.  So an instance that was starting
 * meanwhile, and for which nobody has waited, still learns of a promotion. */
#pragma once
#include "compat/foreign/clone_state.h"
#include "compat/foreign/ocf_resource.h"

/* Gives the agent the lists of instances, as they are before the instance on this node does the action. */
int clone_describe(struct ocf_resource *rs, const char *action, struct err *err);
/* Has every active instance notified, and waits for them: for Clone_notify_timeout, and a third of the time
 * until `end` at most.  when: "pre" or "post".  Failures are only logged. */
void clone_announce(const struct ocf_resource *rs, const char *when, const char *action, int64_t end);
/* Counts the present events as done, because the action start sees their results. */
void clone_skip_events(struct clone_edit *edit);

int clone_start_listener(const struct ocf_resource *rs, struct err *err);
int clone_stop_listener(const struct ocf_resource *rs, int64_t end, struct err *err);
/* The listener.  Returns only after an error; the process monitor then starts it again. */
int clone_listen(struct scds *s, struct err *err);
