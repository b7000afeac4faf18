/* The observer of availability on one node.  It looks only at the groups that an event has changed.  Yet the
 * record must then say of each service what a look at all groups says. */
#include "sim.h"

#include "observe/availability/observer.h"

struct observed {
	struct observer *observer;
	struct transitions record;
};

struct observed *observed_free(struct observed *o)
{
	if (!o)
		return NULL;
	observer_free(o->observer);
	transitions_done(&o->record);
	free(o);
	return NULL;
}

static void compare_with_record(void *record, const struct service_view *view)
{
	const struct transition *last = transitions_last(transitions_find(record, view->name), INT64_MAX);
	enum availability_state state = last ? last->state : STATE_REMOVED;

	if ((view->serving == SERVING_YES) != (state == STATE_SERVING))
		fail("availability: %s serves: %s; the record has %s", view->name,
		     serving_names[view->serving], availability_states[state].name);
}

void check_observer(uint32_t id)
{
	_cleanup_(buf_done) struct buf lines = { 0 };
	struct sim_node *n = &w.node[id];
	const struct rgm *rgm = engine_rgm(n->engine);

	if (w.seed % 10 || id != 1 || !engine_is_ready(n->engine))
		return;
	if (!n->observed) {
		n->observed = xcalloc(1, sizeof *n->observed);
		n->observed->observer = observer_new();
	}
	observer_look(n->observed->observer,
		      &(struct sighting){ rgm, (int64_t)w.now, &n->observed->record, &lines });
	buf_done(&n->observed->record.added);
	(void)rgm_view_services(rgm, 0, compare_with_record, &n->observed->record);
}
