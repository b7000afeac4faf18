/* Finds the times in which a group ran on no node, and what took the time.
 *
 * An interruption begins with the last beat of the only node of the group, or with the decision to stop the group or to restart one of its
 * resources there.  It ends with the last start method before the group, or that resource, is online again. */
#include "cmd/timeline/timeline_story.h"

#include "base/buf.h"
#include "observe/events/status.h"

struct search {
	const json_t *facts;
	size_t  index;          /* of the current event */
	json_t *states;         /* before the current event */
	json_t *losses;         /* node -> its last event "lost" */
	json_t *open;           /* group -> its interruption that has not ended */
	json_t *found;
};

static int64_t at(const json_t *o)      { return ju_int(o, "at", 0); }
static int64_t end_of(const json_t *o)  { return at(o) + ju_int(o, "ms", 0); }
static bool is_start(const json_t *run) { return field_is(run, "method", "Start") || field_is(run, "method", "Prenet_start"); }
static bool is_stop(const json_t *run)  { return field_is(run, "method", "Stop") || field_is(run, "method", "Postnet_stop"); }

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
static json_t *begin(struct search *s, const json_t *fact, const char *group, const char *cause)
{
	const char *node = ju_str(fact, "node", "");
	json_t *gap;

	if (ju_obj(s->open, group) || !runs_only_on(s, group, node))
		return NULL;
	gap = ju_pack("{ss,ss,ss,sI,sI,s[],s[]}", "group", group, "from", node, "cause", cause, "at", (json_int_t)at(fact), "decided_at",
		      (json_int_t)at(fact), "methods", "phases");
	/* A node starts its methods before this node has read the decision, so some are sorted before it. */
	for (size_t i = s->index; i-- > 0;) {
		json_t *run = json_array_get(s->facts, i);

		if (at(fact) - at(run) > TIMELINE_GAP_MS)
			break;
		if (field_is(run, "group", group) && ju_int(run, "reported_at", 0) > at(fact))
			(void)json_array_insert(ju_arr(gap, "methods"), 0, run);
	}
	ju_set_new(s->open, group, json_incref(gap));
	ju_push(s->found, gap);
	return gap;
}

static void begin_by_death(struct search *s, const json_t *fact)
{
	const json_t *lost = ju_obj(s->losses, ju_str(fact, "node", ""));
	_cleanup_free_ char *cause = xasprintf("%s died", ju_str(fact, "node", ""));
	const char *node, *key;
	json_t *objects, *state;

	json_object_foreach(ju_obj(fact, "changes"), node, objects)
		json_object_foreach(objects, key, state) {
			json_t *gap = strncmp(key, "group ", 6) == 0 ? begin(s, fact, key + 6, cause) : NULL;

			if (gap && !ju_int(lost, "silent_ms", 0))
				ju_set_str(gap, "bound", "at least");
			if (gap && lost) {
				ju_set_int(gap, "at", at(lost) - ju_int(lost, "silent_ms", 0));
				ju_set_int(gap, "noticed_at", at(lost));
			}
		}
}

/* The phase begins where the one before it ends.  A phase without length is left out. */
static void add_phase(json_t *gap, const char *name, int64_t until)
{
	if (until <= end_of(gap))
		return;
	ju_push(ju_arr(gap, "phases"), ju_pack("{ss,sI,sI}", "name", name, "at", (json_int_t)end_of(gap), "ms", (json_int_t)(until - end_of(gap))));
	ju_set_int(gap, "ms", until - at(gap));
}

static void add_phases(json_t *gap)
{
	int64_t certain = ju_int(gap, "decided_at", 0), stopped = 0, failed = 0, last_try = 0, started = 0;
	json_t *run;
	size_t i;

	json_array_foreach(ju_arr(gap, "methods"), i, run) {
		ju_set_int(gap, "at", MIN(at(gap), at(run)));
		certain = MIN(certain, at(run));
		if (is_start(run) && ju_bool(run, "ok", false)) {
			last_try = last_try ? last_try : at(run);
			started = MAX(started, end_of(run));
		} else if (is_stop(run) && !started && !failed) {
			stopped = MAX(stopped, end_of(run));
		} else if (is_stop(run) || is_start(run)) {
			failed = MAX(failed, end_of(run));
			last_try = 0;
		}
	}
	add_phase(gap, "detection", ju_int(gap, "noticed_at", 0));
	add_phase(gap, "lease", certain);
	add_phase(gap, "stop", stopped);
	add_phase(gap, "failed", failed);
	if (last_try - end_of(gap) > TIMELINE_GAP_MS)
		add_phase(gap, "wait", last_try);
	add_phase(gap, "start", started);
}

/* A group stays ONLINE while its resources restart.  Then "restarting" has those that have not started yet. */
static void follow_open(struct search *s, json_t *gap, json_t *fact)
{
	json_t *restarting = ju_obj(gap, "restarting");
	bool ends;

	if (field_is(fact, "kind", "method"))
		ju_push(ju_arr(gap, "methods"), json_incref(fact));
	if (restarting && field_is(fact, "do", "rs_restart"))
		ju_set_bool(restarting, ju_str(fact, "resource", ""), true);
	if (restarting && field_is(fact, "method", "Start") && ju_bool(fact, "ok", false))
		(void)json_object_del(restarting, ju_str(fact, "resource", ""));
	ends = restarting ? json_object_size(restarting) == 0 : field_is(fact, "kind", "group") && field_is(fact, "state", "ONLINE");
	if (ends || field_is(fact, "do", "online"))
		(void)json_object_del(gap, "restarting");
	if (ends) {
		ju_set_str(gap, "to", ju_str(fact, "node", ""));
		(void)json_object_del(s->open, ju_str(fact, "group", ""));
	}
}

static void begin_by_decision(struct search *s, const json_t *fact)
{
	const char *why = ju_str(fact, "why", "");
	size_t n = strlen(why);
	_cleanup_free_ char *cause = xstrndup(why, n - (n && why[n - 1] == '.'));       /* it may end with a sentence of an agent */
	json_t *gap = begin(s, fact, ju_str(fact, "group", ""), cause);

	if (gap && strncmp(why, "resource ", 9) == 0)           /* its monitor has noticed a fault, which began at an unknown time */
		ju_set_str(gap, "bound", "at least");
	if (gap && field_is(fact, "do", "rs_restart"))
		ju_set_new(gap, "restarting", ju_pack("{sb}", ju_str(fact, "resource", ""), true));
}

static void add_outage(struct search *s, const json_t *fact)
{
	json_int_t since = ju_int(fact, "since", 0), until = at(fact);

	ju_push(s->found, ju_pack("{ss,ss,ss,sI,sI,sI,ss*,s[],s[]}", "group", "", "cause", "the whole cluster was down", "to",
				  ju_str(fact, "node", ""), "at", since, "ms", until - since, "decided_at", until, "bound",
				  ju_bool(fact, "exact", false) ? NULL : "at most", "methods", "phases"));
}

json_t *timeline_interruptions(const json_t *facts)
{
	_cleanup_json_ json_t *states = json_object(), *losses = json_object(), *open = json_object();
	struct search s = { .facts = facts, .states = states, .losses = losses, .open = open, .found = json_array() };
	json_t *fact, *gap;
	size_t i;

	json_array_foreach(facts, s.index, fact) {
		if (ju_bool(fact, "after_gap", false)) {
			(void)json_object_clear(open);
			(void)json_object_clear(losses);
		}
		gap = ju_obj(open, ju_str(fact, "group", ""));
		if (gap)
			follow_open(&s, gap, fact);
		else if (field_is(fact, "kind", "outage"))
			add_outage(&s, fact);
		else if (field_is(fact, "kind", "lost"))
			ju_set_new(losses, ju_str(fact, "node", ""), json_incref(fact));
		else if (field_is(fact, "kind", "ready"))
			(void)json_object_del(losses, ju_str(fact, "node", ""));
		else if (field_is(fact, "state", "DOWN"))
			begin_by_death(&s, fact);
		else if (field_is(fact, "do", "offline") || field_is(fact, "do", "restart") || field_is(fact, "do", "rs_restart"))
			begin_by_decision(&s, fact);
		timeline_apply(states, fact);
	}
	json_array_foreach(s.found, i, gap) {
		if (field_is(gap, "group", ""))
			continue;
		ju_set_int(gap, "ms", 0);
		add_phases(gap);
	}
	return s.found;
}
