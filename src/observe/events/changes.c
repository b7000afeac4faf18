#include "observe/events/changes.h"

#include "base/buf.h"
#include "observe/events/status.h"

struct changes {
	json_t *head, *facts;           /* see facts_of() */
	json_t *groups;                 /* by name */
	json_t *heard;                  /* machine -> when it fell silent last */
	json_t *interruptions;          /* group -> {"since","node","cause"}, while it is online nowhere; see also follow_restart() */
	json_t *warned;                 /* group -> {"RESOURCE NODE": true}: a bad status that has had no all-clear */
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

/* Members that are NULL or empty are left out. */
struct event { const char *kind, *severity, *node, *group, *resource, *name, *from, *to, *why; };

static const char *or_null(const char *text) { return text && *text ? text : NULL; }

static _printf_(3, 4) json_t *add_event(json_t *events, struct event e, const char *fmt, ...)
{
	_cleanup_free_ char *text = NULL;
	json_t *event;
	va_list ap;

	va_start(ap, fmt);
	text = xvasprintf(fmt, ap);
	va_end(ap);
	event = ju_pack("{ss,ss,ss,ss*,ss*,ss*,ss*,ss*,ss*,ss*}", "kind", e.kind, "severity", e.severity, "text", text, "node", e.node,
			"group", e.group, "resource", e.resource, "name", e.name, "from", or_null(e.from), "to", e.to, "why", or_null(e.why));
	ju_push(events, event);
	return event;
}

/* ---- the head ---- */

static void add_node_facts(json_t *facts, const json_t *node)
{
	bool silent = field_is(node, "state", "UP") && !ju_bool(node, "reachable", true), held = ju_int(node, "held_until", 0);
	const char *name = name_of(node), *fenced = ju_str(node, "fenced", "");
	const char *state = silent ? "SILENT" : ju_bool(node, "overdue", false) ? "OVERDUE" : ju_str(node, "state", "");
	const struct wording *w = wording(node_words, state);

	add_event(facts, (struct event) { "node", w->severity, name, .to = state }, "%s %s", name, w->words);
	if (*fenced)
		add_event(facts, (struct event) { "fencing", "warning", name, .to = "FENCED" }, "%s was fenced %s", name, fenced);
	if (streq(state, "UP"))
		add_event(facts, (struct event) { "evacuation", "info", name, .to = held ? "HELD" : "OPEN" }, "%s %s", name,
			  held ? "is kept free of groups for a while" : "takes groups again");
}

static void add_part_fact(json_t *facts, struct event e, const char *noun)
{
	const struct wording *w = wording(part_words, e.to);

	e.severity = w->severity;
	add_event(facts, e, "%s %s%s%s %s", noun, e.name, e.node ? " of " : "", e.node ? e.node : "", w->words);
}

/* The links, adapters and disks of a node that is down are left out: their state is a consequence. */
static void add_hardware_facts(json_t *facts, const json_t *head)
{
	const json_t *v, *path;

	FOR_EACH_IN(v, head, "paths") {
		_cleanup_free_ char *name = xasprintf("%s - %s", ju_str(v, "a", ""), ju_str(v, "b", ""));

		if (path_joins_members(head, v))
			add_part_fact(facts, (struct event) { "link", .name = name, .to = ju_str(v, "status", "") }, "the link");
	}
	FOR_EACH_IN(v, head, "ipmp") {
		const char *adapter = ju_str(v, "adapter", "");

		add_part_fact(facts, (struct event) { "adapter", .node = node_of(v), .name = adapter, .to = ju_str(v, "adapter_status", "") },
			      "public adapter");
		if (ju_bool(v, "active", false))
			add_event(facts, (struct event) { "network", "info", node_of(v), .name = ju_str(v, "group", ""), .to = adapter },
				  "%s now uses public adapter %s", node_of(v), adapter);
	}
	FOR_EACH_IN(v, ju_obj(head, "quorum"), "devices")
		add_part_fact(facts, (struct event) { "quorum_device", .name = name_of(v), .why = ju_str(v, "message", ""),
						      .to = ju_bool(v, "enabled", true) ? ju_str(v, "status", "") : "Disabled" }, "quorum device");
	FOR_EACH_IN(v, head, "disks")
		FOR_EACH_IN(path, v, "paths")
			if (!field_is(path, "status", "Unknown"))
				add_part_fact(facts, (struct event) { "disk", .node = node_of(path), .name = name_of(v),
								      .to = ju_str(path, "status", ""), .why = ju_str(path, "fault", "") }, "disk");
}

/* For each thing in the head, the event that would report its present state: {"KIND NODE NAME": event}. */
static json_t *facts_of(const json_t *head)
{
	const json_t *quorum = ju_obj(head, "quorum");
	const char *president = ju_str(head, "president", "");
	_cleanup_free_ char *votes = xasprintf("%d of %d", (int)ju_int(quorum, "present", 0), (int)ju_int(quorum, "possible", 0));
	_cleanup_json_ json_t *facts = json_array();
	json_t *by_thing = json_object(), *v;
	size_t i;

	FOR_EACH_IN(v, head, "nodes")
		add_node_facts(facts, v);
	FOR_EACH_IN(v, head, "containers")
		add_node_facts(facts, v);
	add_event(facts, (struct event) { "quorum", "info", .to = votes }, "%s votes are present, %d are needed", votes,
		  (int)ju_int(quorum, "needed", 0));
	add_event(facts, (struct event) { "president", "info", .to = president }, "%s is president", *president ? president : "no node");
	add_hardware_facts(facts, head);
	json_array_foreach(facts, i, v) {
		_cleanup_free_ char *key = xasprintf("%s %s %s", ju_str(v, "kind", ""), node_of(v), name_of(v));

		ju_set_new(by_thing, key, json_incref(v));
	}
	return by_thing;
}

/* A thing that is seen for the first time is news only if it has failed.  A new node is always down. */
static bool is_news(const json_t *fact, const json_t *before)
{
	if (before)
		return !field_is(fact, "to", ju_str(before, "to", ""));
	return field_is(fact, "severity", "warning") && !field_is(fact, "kind", "node");
}

json_t *changes_of_head(struct changes *c, json_t *head)
{
	bool was_member = ju_bool(c->head, "ready", false), is_member = ju_bool(head, "ready", false);
	json_t *events = json_array(), *facts = facts_of(head), *fact, *event;
	const char *key;

	json_object_foreach(facts, key, fact) {
		const json_t *before = ju_obj(c->facts, key);
		bool joined = is_member && field_is(fact, "kind", "node") && field_is(head, "self", node_of(fact));

		if (was_member ? !is_news(fact, before) : !joined)
			continue;
		event = json_copy(fact);
		if (before)
			ju_set_str(event, "from", ju_str(before, "to", ""));
		ju_push(events, event);
	}
	json_decref(c->facts);
	json_decref(c->head);
	c->facts = facts;
	c->head = json_incref(head);
	return events;
}

json_t *changes_of_formation(void)
{
	json_t *events = json_array();

	add_event(events, (struct event) { "cluster", "warning", .to = "FORMED" }, "the whole cluster was down, and has formed anew");
	return events;
}

/* ---- groups ---- */

/* Remembers a warning.  True: this is the first good status after one; other states may have come between them.
 * The stop of a monitor also sets the status OK, but that is no good news. */
static bool follow_warning(struct changes *c, const struct event *e, const json_t *on)
{
	_cleanup_free_ char *key = xasprintf("%s %s", e->resource, e->node);

	if (!streq(e->severity, "warning"))
		return field_is(on, "status", "OK") && (streq(e->kind, "status") || streq(e->to, "ONLINE")) &&
		       json_object_del(ju_obj(c->warned, e->group), key) == 0;
	if (!ju_obj(c->warned, e->group))
		ju_set_new(c->warned, e->group, json_object());
	ju_set_bool(ju_obj(c->warned, e->group), key, true);
	return false;
}

static void compare_resource(struct changes *c, json_t *events, const json_t *group, const json_t *old, const json_t *resource)
{
	const json_t *on;

	FOR_EACH_IN(on, resource, "nodes") {
		const json_t *before = find_in(old, "nodes", "node", node_of(on));
		struct event e = { "resource", NULL, node_of(on), name_of(group), name_of(resource), .from = ju_str(before, "state", "OFFLINE"),
				   .to = ju_str(on, "state", ""), .why = ju_str(group, "why", "") };
		const struct wording *w = wording(resource_words, e.to);

		if (streq(e.from, e.to)) {      /* a new state brings a new status; that is no event of its own */
			e.kind = "status";
			e.from = ju_str(before, "status", "OFFLINE");
			e.to = ju_str(on, "status", "");
			e.why = ju_str(on, "message", "");
			w = wording(status_words, e.to);
			if (streq(e.from, e.to) && field_is(before, "message", e.why))
				continue;
		} else if (field_is(on, "status", "FAULTED")) {
			e.why = ju_str(on, "message", "");
		}
		e.severity = streq(e.from, e.to) ? "info" : w->severity;
		if (follow_warning(c, &e, on))
			e.severity = "notice";
		add_event(events, e, "resource %s %s on %s", e.resource, w->words, e.node);
	}
}

/* True: the state has changed on some node. */
static bool compare_states(json_t *events, const json_t *old, const json_t *group)
{
	bool changed = false;
	const json_t *on;

	FOR_EACH_IN(on, group, "nodes") {
		const char *to = ju_str(on, "state", ""), *from = ju_str(find_in(old, "nodes", "node", node_of(on)), "state", to);
		const struct wording *w = wording(group_words, to);

		if (streq(from, to))
			continue;
		add_event(events, (struct event) { "group", w->severity, node_of(on), name_of(group), .from = from, .to = to,
						   .why = ju_str(group, "why", "") }, "%s %s on %s", name_of(group), w->words, node_of(on));
		changed = true;
	}
	return changed;
}

static void compare_decisions(json_t *events, const json_t *old, const json_t *group, bool why_is_told)
{
	struct event e = { "decision", "info", .group = name_of(group), .why = ju_str(group, "why", "") };
	bool off = ju_bool(group, "admin_offline", false), new_reason = !field_is(old, "why", e.why);

	if (off != ju_bool(old, "admin_offline", false)) {
		e.to = off ? "OFF" : "ON";
		add_event(events, e, "%s was switched %s", e.group, off ? "off" : "on");
	} else if (new_reason && strstr(e.why, STAYS_OFFLINE) && group_is_wanted(group)) {
		e.to = "DOWN";
		e.severity = strstr(ju_str(old, "why", ""), STAYS_OFFLINE) ? "info" : "error";
		add_event(events, e, "%s is down", e.group);
	} else if (new_reason && !why_is_told) {
		add_event(events, e, "there is a new decision about %s", e.group);
	}
}

/* An interruption that began as the restart of a resource keeps its time. */
static json_t *begin_interruption(struct changes *c, const char *group, const char *node, uint64_t now_ms)
{
	bool failed = !status_is_member(c->head, node);
	int64_t since_ms = failed ? ju_int(c->heard, name_of(status_machine(c->head, node)), (int64_t)now_ms) : (int64_t)now_ms;

	since_ms = ju_int(ju_obj(c->interruptions, group), "since", since_ms);
	ju_set_new(c->interruptions, group, ju_pack("{sI,ss,ss*}", "since", (json_int_t)since_ms, "node", node, "cause",
						    failed ? "node_failure" : NULL));
	return ju_obj(c->interruptions, group);
}

static void end_interruption(json_t *events, const json_t *interruption, const json_t *group, const char *node, uint64_t now_ms)
{
	int64_t ms = (int64_t)now_ms - ju_int(interruption, "since", 0);
	const char *cause = ju_str(interruption, "cause", field_is(interruption, "node", node) ? "restart" : "move");
	struct event e = { "recovery", "notice", node, name_of(group), .name = cause, .from = node_of(interruption), .to = node,
			   .why = ju_str(group, "why", "") };

	ju_set_int(add_event(events, e, "%s runs again on %s, after %.2f s", e.group, node, (double)ms / 1000), "ms", ms);
}

static const json_t *resource_on(const json_t *group, const char *resource, const char *node)
{
	return find_in(find_in(group, "resources", "name", resource), "nodes", "node", node);
}

static bool is_disabled_on(const json_t *resource, const char *node)
{
	const json_t *name;

	FOR_EACH_IN(name, resource, "disabled_on")
		if (streq(json_string_value(name), node))
			return true;
	return false;
}

/* A group stays ONLINE while its resources restart.  Its interruption then has "stopped", the resources that do not run yet, and "started" once one
 * of them starts: a resource that is disabled, or only loses its monitor, is STOPPING, too.  True: the restart goes on. */
static bool follow_restart(struct changes *c, const json_t *old, const json_t *group, const char *node, uint64_t now_ms)
{
	json_t *interruption = ju_obj(c->interruptions, name_of(group));
	_cleanup_json_ json_t *stopped = json_object();
	bool started = ju_bool(interruption, "started", false);
	const json_t *resource;

	FOR_EACH_IN(resource, group, "resources") {
		const json_t *on = find_in(resource, "nodes", "node", node);
		const char *name = name_of(resource);

		if (resource_runs_on(on) || is_disabled_on(resource, node))
			continue;
		if (ju_bool(ju_obj(interruption, "stopped"), name, false) || resource_runs_on(resource_on(old, name, node))) {
			ju_set_bool(stopped, name, true);
			started |= field_is(on, "state", "STARTING");
		}
	}
	if (!json_object_size(stopped)) {
		if (!started)
			json_object_del(c->interruptions, name_of(group));
		return false;
	}
	interruption = begin_interruption(c, name_of(group), node, now_ms);
	ju_set_new(interruption, "stopped", TAKE_PTR(stopped));
	ju_set_bool(interruption, "started", started);
	return true;
}

/* The reason at the end does not tell: it may be the command of the person who has mended the fault. */
static void note_resource_failure(json_t *interruption, const char *why)
{
	if (interruption && !ju_str(interruption, "cause", NULL) && (strstr(why, " gave over from ") || strstr(why, " failed to start on ")))
		ju_set_str(interruption, "cause", "resource_failure");
}

static void follow_interruption(struct changes *c, json_t *events, const json_t *old, const json_t *group, uint64_t now_ms)
{
	const json_t *was = find_in(old, "nodes", "state", "ONLINE"), *is = find_in(group, "nodes", "state", "ONLINE");
	const json_t *interruption;

	if (was && is && group_primaries(c->head, group) <= 1 && follow_restart(c, old, group, node_of(is), now_ms))
		return;
	interruption = ju_obj(c->interruptions, name_of(group));
	if (is && interruption) {
		end_interruption(events, interruption, group, node_of(is), now_ms);
		json_object_del(c->warned, name_of(group));     /* that event is the all-clear */
	}
	if (is || !group_is_wanted(group))
		json_object_del(c->interruptions, name_of(group));
	else if (was)
		begin_interruption(c, name_of(group), node_of(was), now_ms);
	note_resource_failure(ju_obj(c->interruptions, name_of(group)), ju_str(group, "why", ""));
}

json_t *changes_of_group(struct changes *c, json_t *group, uint64_t now_ms, bool report)
{
	const json_t *old = ju_obj(c->groups, name_of(group)), *resource;
	json_t *events = json_array();

	if (report && old) {            /* the commit reports a new group */
		FOR_EACH_IN(resource, group, "resources")
			compare_resource(c, events, group, find_in(old, "resources", "name", name_of(resource)), resource);
		compare_decisions(events, old, group, compare_states(events, old, group));
		follow_interruption(c, events, old, group, now_ms);
	}
	ju_set_new(c->groups, name_of(group), json_incref(group));
	return events;
}

void changes_forget_group(struct changes *c, const char *name)
{
	json_object_del(c->groups, name);
	json_object_del(c->warned, name);
	json_object_del(c->interruptions, name);
}

void changes_node_fell_silent(struct changes *c, const char *node, uint64_t heard_ms) { ju_set_int(c->heard, node, (int64_t)heard_ms); }

/* ---- methods and commits ---- */

json_t *changes_of_methods(const char *node, const json_t *report)
{
	json_t *events = json_array(), *run;

	FOR_EACH_IN(run, report, "runs") {
		bool ok = ju_bool(run, "ok", false), timed_out = ju_bool(run, "timed_out", false);
		double ms = json_number_value(json_object_get(run, "ms"));
		struct event e = { "method", ok ? "info" : "warning", node, ju_str(report, "rg", ""), ju_str(run, "rs", ""),
				   ju_str(run, "method", ""), .to = ok ? "OK" : timed_out ? "TIMED_OUT" : "FAILED",
				   .why = ju_str(run, "stuck", ju_str(run, "output", "")) };

		ju_set_int(add_event(events, e, "%s of resource %s on %s %s %.0f ms", e.name, e.resource, node,
				     ok ? "took" : timed_out ? "timed out after" : "failed after", ms), "ms", (int64_t)(ms + 0.5));
	}
	return events;
}

static const char *after_prefix(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix) : NULL;
}

json_t *changes_of_commit(const json_t *commit)
{
	const char *table = ju_str(commit, "table", ""), *group = after_prefix(table, "rgm_rg_"), *type = after_prefix(table, "rgm_rt_");
	const char *verb = ju_bool(commit, "made", false) ? "created" : ju_bool(commit, "removed", false) ? "removed" : "changed";
	const char *by = or_null(ju_str(commit, "by", ""));
	struct event e = { "config", "info", .group = group, .name = table, .to = verb, .why = ju_str(commit, "message", ju_str(commit, "cmd", "")) };
	json_t *events = json_array();

	ju_set_int(add_event(events, e, "%s %s %s %s", by ? by : "the cluster", verb, group ? "group" : type ? "resource type" : "table",
			     group ? group : type ? type : table), "commit", ju_int(commit, "n", 0));
	return events;
}

/* ---- life ---- */

struct changes *changes_new(void)
{
	struct changes *c = xcalloc(1, sizeof *c);

	*c = (struct changes) { .groups = json_object(), .heard = json_object(), .interruptions = json_object(), .warned = json_object() };
	return c;
}

struct changes *changes_free(struct changes *c)
{
	if (!c)
		return NULL;
	json_decref(c->head);
	json_decref(c->facts);
	json_decref(c->groups);
	json_decref(c->heard);
	json_decref(c->warned);
	json_decref(c->interruptions);
	free(c);
	return NULL;
}
