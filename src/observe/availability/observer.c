#include "observe/availability/observer.h"

#define CLOCK_SLACK_MS 5000 /* the clock of the last president may be so far ahead */
#define WITNESS_MS     2000 /* the report of a pause comes within this time */

struct watched {
	char *name, *group;
	enum availability_state state;
	int64_t since_ms;
	char *detail; /* may be NULL */
	bool is_ill;
	bool was_parked;  /* with this node, and that is not written yet */
	nodeset vital;	  /* while it runs */
	uint64_t round;	  /* of the last look that found it */
	int64_t began_ms; /* when it was first seen to serve; 0: never */
};

struct observer {
	struct watched *services; /* by name */
	size_t n;
	uint64_t changes, round;
	int64_t last_beat_ms[NODE_ID_MAX + 1], paused_ms[NODE_ID_MAX + 1];
	int64_t parked_ms, resumed_ms; /* of this node; 0: not yet */
	const struct sighting *o;      /* during a look */
};

/* ---- writing ---- */

/* An interruption keeps its first cause, unless a person stops the service, or a start fails. */
static bool is_new_state(enum availability_state was, enum availability_state state, bool is_ill)
{
	if (was == state)
		return false;
	if (!state_is_interruption(was) || !state_is_interruption(state) || state == CAUSE_STOPPED)
		return true;
	return is_ill && (state_is_planned(was) || was == CAUSE_CLUSTER_DOWN);
}

static const struct transition *last_written(const struct sighting *o, const struct watched *w)
{
	return transitions_last(transitions_find(o->record, w->name), o->now_ms + CLOCK_SLACK_MS);
}

/* The record of a service begins when it first serves.  The president of that time may not have sent that. */
static void write_beginning(const struct sighting *o, const struct watched *w)
{
	const struct transition *last = last_written(o, w);

	if (w->began_ms && w->state != STATE_REMOVED && (!last || last->state == STATE_REMOVED))
		transitions_add(o->record, w->name, w->group, MAX(w->began_ms, last ? last->at + 1 : 0),
				STATE_SERVING, w->state == STATE_SERVING ? w->detail ?: "" : "", o->written);
}

static void write_state(const struct sighting *o, const struct watched *w)
{
	const struct transition *last;

	if (!o->written)
		return;
	write_beginning(o, w);
	last = last_written(o, w);
	if (last && last->state != STATE_REMOVED && is_new_state(last->state, w->state, w->is_ill))
		transitions_add(o->record, w->name, w->group, MAX(w->since_ms, last->at + 1), w->state,
				w->detail ?: "", o->written);
}

static void set_state(const struct sighting *o, struct watched *w, enum availability_state state,
		      int64_t at_ms, const char *detail)
{
	w->state = state;
	w->since_ms = MAX(at_ms, w->since_ms);
	if (state == STATE_SERVING && !w->began_ms)
		w->began_ms = w->since_ms;
	free(w->detail);
	w->detail = xstrdup(detail);
	write_state(o, w);
}

/* ---- looking ---- */

static int by_name(const void *name, const void *watched)
{
	return strcmp(name, ((const struct watched *)watched)->name);
}

static struct watched *find_watched(const struct observer *observer, const char *name)
{
	return observer->n
		       ? bsearch(name, observer->services, observer->n, sizeof *observer->services, by_name)
		       : NULL;
}

static struct watched *add_watched(struct observer *observer, const char *name)
{
	size_t i = observer->n++;

	observer->services = xrealloc(observer->services, observer->n * sizeof *observer->services);
	for (; i && by_name(name, &observer->services[i - 1]) < 0; i--)
		observer->services[i] = observer->services[i - 1];
	observer->services[i] = (struct watched){ xstrdup(name), xstrdup(""), STATE_REMOVED };
	return &observer->services[i];
}

static enum availability_state state_of(const struct service_view *view)
{
	static const enum availability_state causes[] = { [OBSTACLE_ILL] = CAUSE_SERVICE_FAILURE,
							  [OBSTACLE_NEEDS] = CAUSE_DEPENDENCY,
							  [OBSTACLE_SWITCHED_OFF] = CAUSE_STOPPED };
	enum reason_kind kind = view->reason;

	if (view->serving != SERVING_NO)
		return view->serving == SERVING_YES ? STATE_SERVING : STATE_UNKNOWN;
	if (view->obstacle != OBSTACLE_DECISION)
		return causes[view->obstacle];
	if (kind == REASON_NODE_DIED || kind == REASON_NODE_ENDED || kind == REASON_CONTAINER_ENDED ||
	    kind == REASON_CONTAINER_STOPPED)
		return CAUSE_NODE_FAILURE;
	return reason_rows[kind].fault ? CAUSE_SERVICE_FAILURE : CAUSE_PLANNED;
}

static void lose_node(struct observer *observer, struct watched *w, uint32_t node)
{
	const struct sighting *o = observer->o;
	_cleanup_free_ char *detail = xasprintf("%s was lost", rgm_node_name(o->rgm, node));

	set_state(o, w, CAUSE_NODE_FAILURE, observer->last_beat_ms[node] ?: o->now_ms, detail);
}

static void on_view(void *ctx, const struct service_view *view)
{
	struct observer *observer = ctx;
	const struct sighting *o = observer->o;
	struct watched *w = find_watched(observer, view->name) ?: add_watched(observer, view->name);
	enum availability_state state = state_of(view);
	bool runs = !state_is_interruption(state);
	int64_t silent_ms = view->silent_ms > 0 && view->silent_ms < o->now_ms ? view->silent_ms : 0;
	nodeset lost = runs || !w->vital ? 0 : w->vital & ~rgm_running_nodes(o->rgm);

	w->round = observer->round;
	w->vital = runs ? view->vital : 0;
	w->is_ill = !runs && view->obstacle == OBSTACLE_ILL;
	if (!streq(w->group, view->group)) {
		free(w->group);
		w->group = xstrdup(view->group);
	}
	if (lost)
		lose_node(observer, w, nodeset_next(lost, 0));
	else if (is_new_state(w->state, state, w->is_ill))
		set_state(o, w, state, o->now_ms - (runs ? 0 : silent_ms),
			  runs ? rgm_node_name(o->rgm, view->node) : view->why);
}

static void watched_done(struct watched *w)
{
	free(w->name);
	free(w->group);
	free(w->detail);
}

static void drop_removed(struct observer *observer)
{
	for (size_t i = observer->n; i-- > 0;) {
		struct watched *w = &observer->services[i];

		if (w->round == observer->round)
			continue;
		set_state(observer->o, w, STATE_REMOVED, observer->o->now_ms, "");
		watched_done(w);
		memmove(w, w + 1, (--observer->n - i) * sizeof *w);
	}
}

static bool look(struct observer *observer, const struct sighting *o, uint64_t since)
{
	bool saw_all;

	observer->o = o;
	observer->round++;
	saw_all = rgm_view_services(o->rgm, since, on_view, observer);
	if (saw_all)
		drop_removed(observer);
	observer->changes = rgm_changes(o->rgm);
	observer->o = NULL;
	return saw_all;
}

void observer_look(struct observer *observer, const struct sighting *o)
{
	if (observer->changes != rgm_changes(o->rgm))
		(void)look(observer, o, observer->changes);
}

void observer_review(struct observer *observer, const struct sighting *o)
{
	if (!look(observer, o, 0) || !o->written)
		return;
	for (size_t i = 0; i < observer->n; i++)
		write_state(o, &observer->services[i]);
	for (size_t i = 0; i < o->record->service_count; i++) {
		const struct service_record *record = &o->record->services[i];

		if (!find_watched(observer, record->name))
			write_state(o, &(struct watched){ record->name, record->group, STATE_REMOVED,
							  o->now_ms });
	}
}

/* ---- nodes ---- */

void observer_node_last_beat(struct observer *observer, uint32_t node, int64_t last_beat_ms)
{
	observer->last_beat_ms[node] = last_beat_ms;
}

void observer_members_agree(struct observer *observer)
{
	memset(observer->last_beat_ms, 0, sizeof observer->last_beat_ms);
}

void observer_node_paused(struct observer *observer, const struct sighting *o, uint32_t node, int64_t ms)
{
	_cleanup_free_ char *detail = xasprintf("%s was silent, and went on", rgm_node_name(o->rgm, node));

	if (o->now_ms - ms < observer->paused_ms[node]) /* a second witness of the same pause */
		return;
	observer->paused_ms[node] = o->now_ms;
	for (size_t i = 0; i < observer->n; i++) {
		struct watched *w = &observer->services[i];

		if (w->state != STATE_SERVING || !nodeset_has(w->vital, node))
			continue;
		set_state(o, w, CAUSE_NODE_PAUSE, o->now_ms - ms, detail);
		set_state(o, w, STATE_SERVING, o->now_ms, rgm_node_name(o->rgm, node));
	}
}

/* What the president has written about that time stays. */
static void write_parked_time(const struct observer *observer, const struct sighting *o,
			      const struct watched *w)
{
	const struct service_record *record = transitions_find(o->record, w->name);
	const struct transition *last = transitions_last(record, observer->parked_ms);
	const char *self = rgm_node_name(o->rgm, rgm_self(o->rgm));
	_cleanup_free_ char *detail = xasprintf("%s had no quorum", self);
	bool has_served_on = last == transitions_last(record, observer->resumed_ms);

	if (!last || last->state != STATE_SERVING)
		return;
	transitions_add(o->record, w->name, w->group, observer->parked_ms, CAUSE_CLUSTER_DOWN, detail,
			o->written);
	if (has_served_on)
		transitions_add(o->record, w->name, w->group, observer->resumed_ms, STATE_SERVING, self,
				o->written);
}

static void end_parking(struct observer *observer, const struct sighting *o)
{
	bool was_missed = observer->paused_ms[rgm_self(o->rgm)] >= observer->parked_ms;

	for (size_t i = 0; i < observer->n && !was_missed; i++)
		if (observer->services[i].was_parked)
			write_parked_time(observer, o, &observer->services[i]);
	observer->parked_ms = observer->resumed_ms = 0;
}

void observer_self_parked(struct observer *observer, const struct sighting *o)
{
	nodeset self = node_bit(rgm_self(o->rgm));

	if (observer->resumed_ms)
		end_parking(observer, o);
	observer->parked_ms = o->now_ms;
	for (size_t i = 0; i < observer->n; i++) {
		struct watched *w = &observer->services[i];

		w->was_parked = w->state == STATE_SERVING && (w->vital & self);
		if (w->was_parked && w->vital == self && transitions_find(o->record, w->name))
			transitions_add(o->record, w->name, w->group, o->now_ms, STATE_PARKED, "",
					o->written);
	}
}

void observer_self_goes_on(struct observer *observer, const struct sighting *o)
{
	if (observer->parked_ms && !observer->resumed_ms)
		observer->resumed_ms = MAX(o->now_ms, observer->parked_ms + 1);
	if (observer->resumed_ms && o->now_ms >= observer->resumed_ms + WITNESS_MS)
		end_parking(observer, o);
}

struct observer *observer_new(void)
{
	return xcalloc(1, sizeof(struct observer));
}

struct observer *observer_free(struct observer *observer)
{
	for (size_t i = 0; observer && i < observer->n; i++)
		watched_done(&observer->services[i]);
	free(observer ? observer->services : NULL);
	free(observer);
	return NULL;
}
