#include "observe/events/changes.h"

#include "base/impairment.h"
#include "base/shapes/effects.h"
#include "observe/events/routine.h"
#include "observe/events/status.h"

/* What is remembered about a group. */
struct memory {
	const struct group_status *group;
	json_t *warned;                 /* {"RESOURCE NODE": true}: a bad status that has had no all-clear */
	struct interruption {           /* while it is online nowhere; see also follow_restart() */
		char *node;             /* NULL: there is none */
		int64_t since_ms;
		const char *cause;      /* NULL: not known yet */
		struct strlist stopped;
		bool started;
	} gap;
};

struct changes {
	const struct status_reply *head;
	json_t *facts;                  /* "KIND NODE NAME" -> its state; see facts_of() */
	json_t *heard;                  /* machine -> when it fell silent last */
	json_t *index;                  /* group -> its place in `groups` */
	struct memory *groups;
};

/* The words for a state.  The last row has no state, and stands for all others. */
struct wording { const char *state, *severity, *words; };

static const struct wording node_words[] = {
	{ "UP",      "notice",  "is a member of the cluster" },
	{ "JOINING", "info",    "is joining the cluster" },
	{ "SILENT",  "info",    "does not answer" },
	{ "LOST",    "info",    "is lost, and may still run services" },
	{ "OVERDUE", "error",   "cannot be fenced, so no other node takes its services" },
	{ NULL,      "warning", "is down" },
}, group_words[] = {
	{ "ONLINE",                 "info",    "is online" },
	{ "PENDING_ONLINE",         "info",    "is starting" },
	{ "PENDING_OFFLINE",        "info",    "is stopping" },
	{ "PENDING_ONLINE_BLOCKED", "info",    "waits for a resource of another group" },
	{ "ONLINE_FAULTED",         "error",   "runs with a failed resource" },
	{ "ERROR_STOP_FAILED",      "error",   "failed to stop" },
	{ "UNMANAGED",              "info",    "is unmanaged" },
	{ NULL,                     "info",    "is offline" },
}, resource_words[] = {
	{ "ONLINE",               "info", "is online" },
	{ "ONLINE_NOT_MONITORED", "info", "is online without its monitor" },
	{ "STARTING",             "info", "is starting" },
	{ "STOPPING",             "info", "is stopping" },
	{ "START_FAILED",         "info", "failed to start" },          /* the event of the method is the warning */
	{ "STOP_FAILED",          "info", "failed to stop" },
	{ "MONITOR_FAILED",       "info", "runs, but its monitor failed" },
	{ NULL,                   "info", "is offline" },
}, status_words[] = {
	{ "OK",       "info",    "works" },
	{ "DEGRADED", "warning", "is degraded" },
	{ "FAULTED",  "warning", "is faulted" },
	{ "OFFLINE",  "info",    "does not run" },
	{ NULL,       "info",    "has an unknown status" },
}, part_words[] = {
	{ "Online",       "notice",  "works" },
	{ "Path online",  "notice",  "works" },
	{ "Ok",           "notice",  "works" },
	{ "Path waiting", "info",    "is not in use" },
	{ "Path unknown", "info",    "is not seen from this node" },
	{ "Disabled",     "info",    "is not in use" },
	{ "Unmonitored",  "info",    "is not monitored" },
	{ NULL,           "warning", "has failed" },
};

static const struct wording *wording(const struct wording *table, const char *state)
{
	while (table->state && !streq(table->state, state))
		table++;
	return table;
}

static const char *or_null(const char *text) { return text && *text ? text : NULL; }

/* Members that are NULL are left out, and so are an empty "from" and "why". */
static _printf_(3, 4) void add_event(json_t *events, struct event e, const char *fmt, ...)
{
	_cleanup_free_ char *text = NULL;
	json_t *event;

	e.text = text = XFORMAT(fmt);
	e.from = or_null(e.from);
	e.why = or_null(e.why);
	event = event_json(&e);
	json_object_del(event, "n");
	json_object_del(event, "at");
	ju_push(events, event);
}

#define EVENT(of_kind, of_severity, ...) ((struct event) { .kind = of_kind, .severity = of_severity, __VA_ARGS__ })
/* An event with the reason of a group. */
#define ABOUT(of_group) .group = (of_group)->name, .why = (of_group)->why, .reason = (of_group)->reason

/* ---- the head ---- */

static void add_node_facts(json_t *facts, const struct node_status *node)
{
	bool silent = streq(node->state, "UP") && !node->reachable;
	const char *state = silent ? "SILENT" : node->overdue ? "OVERDUE" : node->state, *name = node->name;
	const struct wording *w = wording(node_words, state);

	add_event(facts, EVENT("node", w->severity, .node = name, .to = state), "%s %s", name, w->words);
	if (*node->fenced)
		add_event(facts, EVENT("fencing", "warning", .node = name, .to = "FENCED"), "%s was fenced %s", name, node->fenced);
	if (streq(state, "UP"))
		add_event(facts, EVENT("evacuation", "info", .node = name, .to = node->held_until ? "HELD" : "OPEN"), "%s %s", name,
			  node->held_until ? "is kept free of groups for a while" : "takes groups again");
}

static void add_part_fact(json_t *facts, struct event e, const char *noun)
{
	const struct wording *w = wording(part_words, e.to);

	e.severity = w->severity;
	add_event(facts, e, "%s %s%s%s %s", noun, e.name, e.node ? " of " : "", e.node ? e.node : "", w->words);
}

/* The links, adapters and disks of a node that is down are left out: their state is a consequence.  A link keeps its known state,
 * so that a failure that was told is followed by its end. */
static void add_hardware_facts(json_t *facts, const struct status_reply *head, json_t *known)
{
	FOR_ALL(path, head->paths) {
		_cleanup_free_ char *name = xasprintf("%s - %s", path->a, path->b);
		const char *state = path_joins_members(head, path) ? path->status : ju_strf(known, NULL, "link  %s", name);

		if (state)
			add_part_fact(facts, EVENT("link", NULL, .name = name, .to = state), "the link");
	}
	FOR_ALL(a, head->ipmp) {
		add_part_fact(facts, EVENT("adapter", NULL, .node = a->node, .name = a->adapter, .to = a->adapter_status), "public adapter");
		if (a->active)
			add_event(facts, EVENT("network", "info", .node = a->node, .name = a->group, .to = a->adapter),
				  "%s now uses public adapter %s", a->node, a->adapter);
	}
	FOR_ALL(device, head->quorum.devices)
		add_part_fact(facts, EVENT("quorum_device", NULL, .name = device->name, .why = device->message,
					   .to = device->enabled ? device->status : "Disabled"), "quorum device");
	FOR_ALL(disk, head->disks)
		FOR_ALL(path, disk->paths)
			if (!streq(path->status, "Unknown"))
				add_part_fact(facts, EVENT("disk", NULL, .node = path->node, .name = disk->name, .to = path->status,
							   .why = path->fault), "disk");
}

/* known: the facts before.  The head has only the file systems that lack room, so one that has gone from it has room, or is not needed there. */
static void add_space_facts(json_t *facts, const struct node_status *node, json_t *known)
{
	_cleanup_free_ char *prefix = xasprintf("space %s ", node->name);
	const char *thing, *path;
	json_t *state;

	FOR_ALL(low, node->low_space)
		add_event(facts, EVENT("space", low->full ? "error" : "warning", .node = node->name, .name = low->path,
				       .to = low->full ? "FULL" : "LOW", .group = or_null(low->group)),
			  "%s on %s has %s free %s", low->path, node->name, low->full ? "no" : "few", low->lacks);
	json_object_foreach(known, thing, state)
		if ((path = text_after(thing, prefix)) && !streq(json_string_value(state), "OK") && !FIND(node->low_space, path, path))
			add_event(facts, EVENT("space", "notice", .node = node->name, .name = path, .to = "OK"),
				  "%s no longer lacks room on %s", path, node->name);
}

/* The same for impairments.  Each kind is a thing of its own. */
static void add_impairment_facts(json_t *facts, const struct node_status *node, json_t *known)
{
	for (enum impairment_kind kind = IMPAIRMENT_NONE + 1; kind < IMPAIRMENT_COUNT; kind++) {
		const char *code = impairment_codes[kind];
		const struct impairment *found = FIND(node->impairments, kind, code);

		if (found)
			add_event(facts, EVENT("impairment", impairment_stops_writes(kind) ? "error" : "warning", .node = node->name, .name = code,
					       .to = "IMPAIRED", .why = found->subject), "%s %s", node->name, impairment_words[kind].state);
		else if (!streq(ju_strf(known, "OK", "impairment %s %s", node->name, code), "OK"))
			add_event(facts, EVENT("impairment", "notice", .node = node->name, .name = code, .to = "OK"),
				  "%s no longer has the impairment %s", node->name, code);
	}
}

/* For each thing in the head, the event that would report its present state. */
static json_t *facts_of(const struct status_reply *head, json_t *known)
{
	_cleanup_shape_ const struct node_status_list *nodes = status_all_nodes(head);
	_cleanup_free_ char *votes = xasprintf("%d of %d", (int)head->quorum.present, (int)head->quorum.possible);
	json_t *facts = json_array();

	FOR_ALL(node, *nodes)
		add_node_facts(facts, node);
	add_event(facts, EVENT("quorum", "info", .to = votes), "%s votes are present, %d are needed", votes, (int)head->quorum.needed);
	add_event(facts, EVENT("president", "info", .to = head->president), "%s is president", or_null(head->president) ?: "no node");
	add_hardware_facts(facts, head, known);
	FOR_ALL(node, head->nodes)
		if (node->member) {
			add_space_facts(facts, node, known);
			add_impairment_facts(facts, node, known);
		}
	return facts;
}

/* A thing that is seen for the first time (before: NULL) is news only if it has failed.  A new node is always down. */
static bool is_news(const struct event *fact, const char *before)
{
	return before ? !streq(fact->to, before)
		      : streq(fact->kind, "space") || streq(fact->kind, "impairment") ||
			(streq(fact->severity, "warning") && !streq(fact->kind, "node"));
}

static void compare_facts(struct changes *c, const struct status_reply *head, json_t *events)
{
	_cleanup_json_ json_t *all = facts_of(head, c->facts), *known = c->facts;
	_cleanup_shape_ const struct event_list *facts = event_list_read(all);
	json_t *event;

	c->facts = json_object();
	FOR_ALL(fact, *facts) {
		_cleanup_free_ char *thing = xasprintf("%s %s %s", fact->kind, fact->node, fact->name);
		const char *before = ju_str(known, thing, NULL);

		ju_set_str(c->facts, thing, fact->to);
		if (c->head->ready ? !is_news(fact, before) : !(head->ready && streq(fact->kind, "node") && streq(head->self, fact->node)))
			continue;
		ju_push(events, event = json_copy(fact->json));
		if (before)
			ju_set_str(event, "from", before);
	}
}

/* Only the first cause is a warning.  A node that is not a member says nothing. */
static void compare_contact(const struct status_reply *old, const struct status_reply *head, json_t *events)
{
	struct event e = EVENT("contact", old->has.stale ? "info" : "warning", .node = head->self, .why = head->stale.what,
			       .from = old->has.stale ? old->stale.code : "current", .to = head->has.stale ? head->stale.code : "current");

	if (!old->ready || !head->ready || streq(e.from, e.to))
		return;
	e.severity = head->has.stale ? e.severity : "notice";
	add_event(events, e, "%s %s", head->self, head->has.stale ? "has lost contact with the cluster" : "has contact with the cluster again");
}

/* A member without contact would blame the others.  So it keeps its old facts, and compares with them when it is back. */
json_t *changes_of_head(struct changes *c, json_t *json)
{
	const struct status_reply *head = status_reply_read(json);
	json_t *events = json_array();

	compare_contact(c->head, head, events);
	if (!head->ready || !head->has.stale)
		compare_facts(c, head, events);
	shape_free(c->head);
	c->head = head;
	return events;
}

json_t *changes_of_formation(void)
{
	json_t *events = json_array();

	add_event(events, EVENT("cluster", "warning", .to = "FORMED"), "the whole cluster was down, and has formed anew");
	return events;
}

json_t *changes_of_pause(const char *node, int64_t ms)
{
	json_t *events = json_array();

	add_event(events, EVENT("pause", "info", .node = node, .ms = ms, .has.ms = true), "%s was silent for %.2f s", node, (double)ms / 1000);
	return events;
}

/* ---- groups ---- */

/* Remembers a warning.  True: this is the first good status after one; other states may have come between them.
 * The stop of a monitor also sets the status OK, but that is no good news. */
static bool follow_warning(struct memory *m, const struct event *e, const struct resource_on_node *on)
{
	_cleanup_free_ char *key = xasprintf("%s %s", e->resource, e->node);

	if (!streq(e->severity, "warning"))
		return streq(on->status, "OK") && (streq(e->kind, "status") || streq(e->to, "ONLINE")) && json_object_del(m->warned, key) == 0;
	ju_set_bool(m->warned, key, true);
	return false;
}

static const struct resource_status *resource_of(const struct group_status *group, const char *name)
{
	return FIND(group->resources, name, name) ?: &no_resource_status;
}

static void compare_resource(struct memory *m, json_t *events, const struct group_status *group, const struct resource_status *resource)
{
	FOR_ALL(on, resource->nodes) {
		const struct resource_on_node *before = resource_on(resource_of(m->group, resource->name), on->node);
		struct event e = EVENT("resource", NULL, ABOUT(group), .node = on->node, .resource = resource->name,
				       .from = before->json ? before->state : "OFFLINE", .to = on->state);
		const struct wording *w = wording(resource_words, e.to);
		bool routine = resource_does_routine_work(on), routine_ends = !routine && resource_does_routine_work(before);

		if (streq(e.from, e.to) || streq(on->status, "FAULTED")) {
			e.why = on->message;
			e.reason = no_reason;
		}
		if (streq(e.from, e.to)) {      /* a new state brings a new status; that is no event of its own */
			e.kind = "status";
			e.from = before->json ? before->status : "OFFLINE";
			e.to = on->status;
			w = wording(status_words, e.to);
			if (streq(e.from, e.to) && streq(before->message, e.why) && !routine_ends)
				continue;
		}
		e.severity = routine || (streq(e.from, e.to) && !routine_ends) ? "info" : w->severity;
		if (follow_warning(m, &e, on))
			e.severity = "notice";
		add_event(events, e, "resource %s %s on %s", e.resource, w->words, e.node);
	}
}

/* True: the state has changed on some node. */
static bool compare_states(json_t *events, const struct group_status *old, const struct group_status *group)
{
	bool changed = false;

	FOR_ALL(on, group->nodes) {
		const struct group_on_node *before = group_on(old, on->node);
		const struct wording *w = wording(group_words, on->state);

		if (!before->json || streq(before->state, on->state))
			continue;
		add_event(events, EVENT("group", w->severity, ABOUT(group), .node = on->node, .from = before->state, .to = on->state),
			  "%s %s on %s", group->name, w->words, on->node);
		changed = true;
	}
	return changed;
}

static void compare_decisions(json_t *events, const struct group_status *old, const struct group_status *group, bool why_is_told)
{
	struct event e = EVENT("decision", "info", ABOUT(group));
	bool new_reason = !streq(old->why, group->why);

	if (group->admin_offline != old->admin_offline) {
		e.to = group->admin_offline ? "OFF" : "ON";
		add_event(events, e, "%s was switched %s", e.group, group->admin_offline ? "off" : "on");
	} else if (new_reason && group_is_given_up(group)) {
		e.to = "DOWN";
		e.severity = group_why_offline(old) ? "info" : reason_rows[group_why_offline(group)].severity;
		add_event(events, e, "%s is down", e.group);
	} else if (new_reason && !why_is_told) {
		add_event(events, e, "there is a new decision about %s", e.group);
	}
}

static void forget_interruption(struct interruption *gap)
{
	free(gap->node);
	strlist_done(&gap->stopped);
	*gap = (struct interruption) { 0 };
}

/* An interruption that began as the restart of a resource keeps its time. */
static void begin_interruption(const struct changes *c, struct interruption *gap, const char *node, uint64_t now_ms)
{
	const struct node_status *machine = status_machine(c->head, node);
	int64_t since_ms = gap->node ? gap->since_ms : machine->member ? (int64_t)now_ms : ju_int(c->heard, machine->name, (int64_t)now_ms);

	forget_interruption(gap);
	*gap = (struct interruption) { xstrdup(node), since_ms, machine->member ? NULL : "node_failure" };
}

static void end_interruption(json_t *events, const struct interruption *gap, const struct group_status *group, const char *node, uint64_t now_ms)
{
	struct event e = EVENT("recovery", "notice", ABOUT(group), .node = node, .from = gap->node, .to = node, .has.ms = true,
			       .ms = (int64_t)now_ms - gap->since_ms, .name = gap->cause ?: streq(gap->node, node) ? "restart" : "move");

	add_event(events, e, "%s runs again on %s, after %.2f s", e.group, node, (double)e.ms / 1000);
}

/* A group stays ONLINE while its resources restart.  Its interruption then has `stopped`, the resources that do not run yet, and `started` once one
 * of them starts: a resource that is disabled, or only loses its monitor, is STOPPING, too.  True: the restart goes on. */
static bool follow_restart(const struct changes *c, struct memory *m, const struct group_status *group, const char *node, uint64_t now_ms)
{
	struct strlist stopped = { 0 };
	bool started = m->gap.started;

	FOR_ALL(resource, group->resources) {
		const struct resource_on_node *on = resource_on(resource, node);

		if (resource_runs_on(on) || strlist_has(&resource->disabled_on, node))
			continue;
		if (strlist_has(&m->gap.stopped, resource->name) || resource_runs_on(resource_on(resource_of(m->group, resource->name), node))) {
			strlist_add(&stopped, resource->name);
			started |= streq(on->state, "STARTING");
		}
	}
	if (!stopped.n) {
		if (!started)
			forget_interruption(&m->gap);
		return false;
	}
	begin_interruption(c, &m->gap, node, now_ms);
	m->gap.stopped = stopped;
	m->gap.started = started;
	return true;
}

/* The reason at the end does not tell: it may be the command of the person who has mended the fault. */
static void note_resource_failure(struct interruption *gap, const struct group_status *group)
{
	const char *fault = gap->node && !gap->cause ? reason_row(group->reason.code)->fault : NULL;

	if (fault && streq(fault, "resource_failure"))
		gap->cause = fault;
}

static void follow_interruption(const struct changes *c, struct memory *m, json_t *events, const struct group_status *group, uint64_t now_ms)
{
	const struct group_on_node *was = FIND(m->group->nodes, state, "ONLINE"), *is = FIND(group->nodes, state, "ONLINE");

	if (was && is && group_primaries(c->head, group) <= 1 && follow_restart(c, m, group, is->node, now_ms))
		return;
	if (is && m->gap.node) {
		end_interruption(events, &m->gap, group, is->node, now_ms);
		json_object_clear(m->warned);   /* that event is the all-clear */
	}
	if (is || !group_is_wanted(group))
		forget_interruption(&m->gap);
	else if (was)
		begin_interruption(c, &m->gap, was->node, now_ms);
	note_resource_failure(&m->gap, group);
}

static struct memory *memory_of(struct changes *c, const char *name)
{
	size_t n = json_object_size(c->index), at = (size_t)ju_int(c->index, name, (int64_t)n);

	if (at == n) {
		c->groups = xrealloc(c->groups, (n + 1) * sizeof *c->groups);
		c->groups[n] = (struct memory) { .warned = json_object() };
		ju_set_int(c->index, name, (int64_t)n);
	}
	return &c->groups[at];
}

json_t *changes_of_group(struct changes *c, const struct group_status *group, uint64_t now_ms, bool report)
{
	struct memory *m = memory_of(c, group->name);
	json_t *events = json_array();

	if (report && m->group) {       /* the commit reports a new group */
		FOR_ALL(resource, group->resources)
			compare_resource(m, events, group, resource);
		compare_decisions(events, m->group, group, compare_states(events, m->group, group));
		follow_interruption(c, m, events, group, now_ms);
	}
	shape_free(m->group);
	m->group = group;
	return events;
}

static void memory_done(struct memory *m)
{
	shape_free(m->group);
	json_decref(m->warned);
	forget_interruption(&m->gap);
}

/* The last group takes its place. */
void changes_forget_group(struct changes *c, const char *name)
{
	struct memory *m = memory_of(c, name), gone = *m;

	*m = c->groups[json_object_size(c->index) - 1];
	if (m->group)
		ju_set_int(c->index, m->group->name, m - c->groups);
	json_object_del(c->index, name);
	memory_done(&gone);
}

void changes_node_fell_silent(struct changes *c, const char *node, uint64_t heard_ms) { ju_set_int(c->heard, node, (int64_t)heard_ms); }

/* ---- methods and commits ---- */

json_t *changes_of_methods(const char *node, const json_t *report)
{
	_cleanup_shape_ const struct ended_method_list *runs = ended_method_list_read(ju_arr(report, "runs"));
	json_t *events = json_array();

	FOR_ALL(run, *runs)
		add_event(events, EVENT("method", run->ok ? "info" : "warning", .node = node, .group = ju_str(report, "rg", ""), .resource = run->rs,
					.name = run->method, .to = run->ok ? "OK" : run->timed_out ? "TIMED_OUT" : "FAILED",
					.why = run->has.stuck ? run->stuck : run->output, .ms = (int64_t)(run->ms + 0.5), .has.ms = true),
			  "%s of resource %s on %s %s %.0f ms", run->method, run->rs, node,
			  run->ok ? "took" : run->timed_out ? "timed out after" : "failed after", run->ms);
	return events;
}

json_t *changes_of_commit(const json_t *json)
{
	_cleanup_shape_ const struct history_entry *commit = history_entry_read(json);
	const char *group = text_after(commit->table, "rgm_rg_"), *type = text_after(commit->table, "rgm_rt_");
	const char *verb = commit->made ? "created" : commit->removed ? "removed" : "changed";
	json_t *events = json_array();

	add_event(events, EVENT("config", "info", .group = group, .name = commit->table, .to = verb, .commit = commit->n, .has.commit = true,
				.why = commit->has.message ? commit->message : commit->cmd),
		  "%s %s %s %s", or_null(commit->by) ?: "the cluster", verb, group ? "group" : type ? "resource type" : "table",
		  group ?: type ?: commit->table);
	return events;
}

/* ---- life ---- */

struct changes *changes_new(void)
{
	struct changes *c = xcalloc(1, sizeof *c);

	*c = (struct changes) { .head = status_reply_read(NULL), .heard = json_object(), .index = json_object() };
	return c;
}

struct changes *changes_free(struct changes *c)
{
	if (!c)
		return NULL;
	for (size_t i = 0; i < json_object_size(c->index); i++)
		memory_done(&c->groups[i]);
	free(c->groups);
	shape_free(c->head);
	json_decref(c->facts);
	json_decref(c->heard);
	json_decref(c->index);
	free(c);
	return NULL;
}
