/* Finds the times in which a group ran on no node, and what took the time.
 *
 * An interruption begins with the last beat of the only node of the group, or with the decision to stop the group or to restart one of its
 * resources there.  It ends with the last start method before the group, or that resource, is online again. */
#include "cmd/timeline/timeline_story.h"

#include "base/buf.h"
#include "base/json.h"
#include "base/reason.h"

struct search {
	const struct timeline_fact_list *facts;
	size_t  index;          /* of the current event */
	json_t *states;         /* before the current event */
	json_t *losses;         /* node -> the index of its last event "lost" */
	json_t *open;           /* group -> the index of its interruption that has not ended */
	struct { struct interruption **v; size_t n; } found;
};

static bool is_start(const struct timeline_fact *run) { return streq(run->method, "Start") || streq(run->method, "Prenet_start"); }
static bool is_stop(const struct timeline_fact *run)  { return streq(run->method, "Stop") || streq(run->method, "Postnet_stop"); }

static struct interruption *add_found(struct search *s, const struct timeline_fact *fact, const char *group, const char *cause)
{
	struct interruption *gap = xcalloc(1, sizeof *gap);

	*gap = (struct interruption) { .group = group, .cause = xstrdup(cause), .at = fact->at, .decided_at = fact->at };
	LIST_ADD(s->found, gap);
	return gap;
}

static void interruption_free(struct interruption *gap)
{
	FOR_ALL(phase, gap->phases)
		free((void *)phase);
	free(gap->phases.v);
	free(gap->methods.v);
	free((void *)gap->cause);
	json_decref(gap->restarting);
	free(gap);
}

/* Whether the group is online on this machine or container, and nowhere else. */
static bool runs_only_on(const struct search *s, const char *group, const char *machine)
{
	const char *node;
	json_t *objects;
	bool runs = false;

	json_object_foreach(s->states, node, objects) {
		if (strncmp(ju_strf(objects, "", "group %s", group), "ONLINE", 6) != 0)
			continue;
		if (!timeline_is_on(node, machine))
			return false;
		runs = true;
	}
	return runs;
}

/* NULL: the group is not interrupted by this event. */
static struct interruption *begin(struct search *s, const struct timeline_fact *fact, const char *group, const char *cause)
{
	struct interruption *gap;
	size_t i = s->index;

	if (json_object_get(s->open, group) || !runs_only_on(s, group, fact->node))
		return NULL;
	ju_set_int(s->open, group, (int64_t)s->found.n);
	gap = add_found(s, fact, group, cause);
	gap->from = fact->node;
	/* A node starts its methods before this node has read the decision, so some are sorted before it. */
	while (i > 0 && fact->at - s->facts->v[i - 1]->at <= TIMELINE_GAP_MS)
		i--;
	for (; i < s->index; i++)
		if (streq(s->facts->v[i]->group, group) && s->facts->v[i]->reported_at > fact->at)
			LIST_ADD(gap->methods, s->facts->v[i]);
	return gap;
}

static void begin_by_death(struct search *s, const struct timeline_fact *fact)
{
	int64_t loss = ju_int(s->losses, fact->node, -1);
	const struct timeline_fact *lost = loss < 0 ? NULL : s->facts->v[loss];
	_cleanup_free_ char *cause = xasprintf("%s died", fact->node);
	const char *node, *key;
	json_t *objects, *state;

	json_object_foreach(fact->changes, node, objects)
		json_object_foreach(objects, key, state) {
			struct interruption *gap = strncmp(key, "group ", 6) == 0 ? begin(s, fact, key + 6, cause) : NULL;

			if (gap && !(lost && lost->silent_ms))
				gap->bound = "at least";
			if (gap && lost) {
				gap->at = lost->at - lost->silent_ms;
				gap->noticed_at = lost->at;
			}
		}
}

/* The phase begins where the one before it ends.  A phase without length is left out. */
static void add_phase(struct interruption *gap, const char *name, int64_t until)
{
	struct interruption_phase *phase;

	if (until <= TIMELINE_END(gap))
		return;
	phase = xcalloc(1, sizeof *phase);
	*phase = (struct interruption_phase) { .name = name, .at = TIMELINE_END(gap), .ms = until - TIMELINE_END(gap) };
	LIST_ADD(gap->phases, phase);
	gap->ms = until - gap->at;
}

static void add_phases(struct interruption *gap)
{
	int64_t certain = gap->decided_at, stopped = 0, failed = 0, last_try = 0, started = 0;

	FOR_ALL(run, gap->methods) {
		gap->at = MIN(gap->at, run->at);
		certain = MIN(certain, run->at);
		if (is_start(run) && run->ok) {
			last_try = last_try ? last_try : run->at;
			started = MAX(started, TIMELINE_END(run));
		} else if (is_stop(run) && !started && !failed) {
			stopped = MAX(stopped, TIMELINE_END(run));
		} else if (is_stop(run) || is_start(run)) {
			failed = MAX(failed, TIMELINE_END(run));
			last_try = 0;
		}
	}
	add_phase(gap, "detection", MIN(gap->noticed_at, certain));     /* a busy node may note the loss after others have acted on it */
	add_phase(gap, "lease", certain);
	add_phase(gap, "stop", stopped);
	add_phase(gap, "failed", failed);
	if (last_try - TIMELINE_END(gap) > TIMELINE_GAP_MS)
		add_phase(gap, "wait", last_try);
	add_phase(gap, "start", started);
}

/* A group stays ONLINE while its resources restart.  Then "restarting" has those that have not started yet. */
static void follow_open(struct search *s, struct interruption *gap, const struct timeline_fact *fact)
{
	bool ends;

	if (streq(fact->kind, "method"))
		LIST_ADD(gap->methods, fact);
	if (gap->restarting && streq(fact->do_, "rs_restart"))
		ju_set_bool(gap->restarting, fact->resource, true);
	if (gap->restarting && streq(fact->method, "Start") && fact->ok)
		(void)json_object_del(gap->restarting, fact->resource);
	ends = gap->restarting ? json_object_size(gap->restarting) == 0 : streq(fact->kind, "group") && streq(fact->state, "ONLINE");
	if (ends || streq(fact->do_, "online"))
		json_decref(TAKE_PTR(gap->restarting));
	if (ends) {
		gap->to = fact->node;
		(void)json_object_del(s->open, fact->group);
	}
}

static void begin_by_decision(struct search *s, const struct timeline_fact *fact)
{
	size_t n = strlen(fact->why);
	_cleanup_free_ char *cause = xstrndup(fact->why, n - (n && fact->why[n - 1] == '.'));   /* it may end with a sentence of an agent */
	struct interruption *gap = begin(s, fact, fact->group, cause);

	/* A monitor has noticed a fault, which began at an unknown time. */
	if (gap && (fact->reason.has.resource || reason_kind(fact->reason.code) == REASON_FOLLOWER_FAILED))
		gap->bound = "at least";
	if (!gap || !streq(fact->do_, "rs_restart"))
		return;
	FOR_ALL(run, gap->methods)              /* even its Start may be sorted before the decision */
		if (streq(run->method, "Start") && run->ok && streq(run->resource, fact->resource))
			gap->to = run->node;
	if (gap->to)
		(void)json_object_del(s->open, fact->group);
	else
		gap->restarting = ju_pack("{sb}", fact->resource, true);
}

static void add_outage(struct search *s, const struct timeline_fact *fact)
{
	struct interruption *gap = add_found(s, fact, "", "the whole cluster was down");

	gap->to = fact->node;
	gap->at = fact->since;
	gap->ms = fact->at - fact->since;
	gap->bound = fact->exact ? NULL : "at most";
}

json_t *timeline_interruptions(const json_t *facts)
{
	_cleanup_shape_ const struct timeline_fact_list *all = timeline_fact_list_read(facts);
	_cleanup_json_ json_t *states = json_object(), *losses = json_object(), *open = json_object();
	struct search s = { .facts = all, .states = states, .losses = losses, .open = open };
	json_t *ret = json_array();

	for (; s.index < all->n; s.index++) {
		const struct timeline_fact *fact = all->v[s.index];
		int64_t gap;

		if (fact->after_gap) {
			(void)json_object_clear(open);
			(void)json_object_clear(losses);
		}
		gap = ju_int(open, fact->group, -1);
		if (gap >= 0)
			follow_open(&s, s.found.v[gap], fact);
		else if (streq(fact->kind, "outage"))
			add_outage(&s, fact);
		else if (streq(fact->kind, "lost"))
			ju_set_int(losses, fact->node, (int64_t)s.index);
		else if (streq(fact->kind, "ready"))
			(void)json_object_del(losses, fact->node);
		else if (streq(fact->state, "DOWN"))
			begin_by_death(&s, fact);
		else if (streq(fact->do_, "offline") || streq(fact->do_, "restart") || streq(fact->do_, "rs_restart"))
			begin_by_decision(&s, fact);
		timeline_apply(states, fact->changes);
	}
	FOR_ALL(gap, s.found) {
		if (*gap->group)
			add_phases(gap);
		ju_push(ret, interruption_json(gap));
		interruption_free(gap);
	}
	free(s.found.v);
	return ret;
}
