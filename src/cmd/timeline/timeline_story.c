/* An entry of the journal gives zero, one or several events.  For example, the report of a node has all methods since its last
 * report, with their start times.  Events are sorted by time; a gap of TIMELINE_GAP_MS ends an incident, but not during a takeover or a method. */
#include "cmd/timeline/timeline_story.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/type_name.h"
#include "cmd/common/view.h"
#include "core/ccr/ccr.h"
#include "core/migration/journal.h"

#define CLOCK_SLACK_MS 2000     /* a time stamp of another node is accepted if it differs by no more than this */
#define TAKEOVER_MAX_MS 300000  /* later events are not part of the incident of a lost node; the default of Start_timeout */

enum tone { TONE_PLAIN, TONE_GOOD, TONE_BAD, TONE_DIM, TONE_COUNT };
static const char *const tone_names[TONE_COUNT] = { "plain", "good", "bad", "dim" };

/* The event with the highest weight gives the incident its title. */
enum weight { WEIGHT_NONE, WEIGHT_DETAIL, WEIGHT_STATE, WEIGHT_DECISION, WEIGHT_REQUEST, WEIGHT_PROBLEM, WEIGHT_LOSS, WEIGHT_OUTAGE };

struct fact {
	int64_t     at_ms;
	size_t      order;              /* breaks a tie */
	const char *kind;
	enum tone   tone;
	enum weight weight;
	char       *group, *node, *text;        /* group, node: "" if the event has none */
	json_t     *details;            /* the parts of the text, for programs; may be NULL */
};

struct story {
	struct fact *facts;
	size_t  n;
	json_t *names;                  /* id -> name */
	json_t *addresses;              /* resource -> true: it is a logical hostname */
	json_t *owners;                 /* resource -> its group */
	json_t *request_texts, *request_groups;         /* by id */
	json_t *jobs, *job_requests;    /* sets: the resources; the ids of the requests of their schedulers */
	json_t *states;                 /* "group node" -> last reported state */
	const struct intlist *view;     /* node ids of the last view; NULL: none yet */
	int64_t now_ms;                 /* time of the current entry */
	int64_t alive_ms;               /* the last sign that the cluster ran; 0: none */
	int64_t epoch;                  /* the last one */
	bool    saw_end;                /* this node lost the quorum at alive_ms, and no other nodes went on */
	bool    forming;                /* a new cluster has no member yet */
};

static struct fact *fact_add(struct story *s, const char *kind, enum tone tone, enum weight weight, const char *group,
			     const char *node, const char *fmt, ...) _printf_(7, 8);
static struct fact *fact_add(struct story *s, const char *kind, enum tone tone, enum weight weight, const char *group,
			     const char *node, const char *fmt, ...)
{
	char *text;

	text = XFORMAT(fmt);
	if ((s->n & (s->n - 1)) == 0)
		s->facts = xrealloc(s->facts, MAX(s->n * 2, (size_t)1) * sizeof *s->facts);
	s->facts[s->n] = (struct fact) { .at_ms = s->now_ms, .order = s->n, .kind = kind, .tone = tone, .weight = weight,
					 .group = xstrdup(group), .node = xstrdup(node), .text = text };
	return &s->facts[s->n++];
}

/* These describe the event that was added last. */
static void fact_details(struct story *s, json_t *details /* taken */) { s->facts[s->n - 1].details = details; }
static void fact_routine(struct story *s, bool is_routine) { fact_details(s, is_routine ? ju_pack("{sb}", "routine", true) : NULL); }
static void fact_state(struct story *s, const char *state) { fact_details(s, ju_pack("{ss}", "state", state)); }

/* ---- names ---- */

static const char *node_name(struct story *s, int64_t id)
{
	char key[24];

	(void)snprintf(key, sizeof key, "%lld", (long long)id);
	if (!ju_str(s->names, key, NULL)) {
		_cleanup_free_ char *name = xasprintf("node %s", key);  /* the node was removed from the configuration */

		ju_set_str(s->names, key, name);
	}
	return ju_str(s->names, key, key);
}

static char *node_names(struct story *s, const struct intlist *ids)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	for (size_t i = 0; i < ids->n; i++)
		strlist_add(&names, node_name(s, ids->v[i]));
	return names.n ? strlist_join(&names, ", ") : xstrdup("none");
}

static bool has_id(const struct intlist *ids, int64_t id)
{
	for (size_t i = 0; i < ids->n; i++)
		if (ids->v[i] == id)
			return true;
	return false;
}

/* ---- membership ---- */

static void note_life(struct story *s)
{
	if (s->forming)
		return;
	s->alive_ms = s->now_ms;
	s->saw_end = false;
}

/* A cluster forms only if none runs.  A node that did not see the end of the old one knows only that it came after the last event. */
static void tell_outage(struct story *s, const char *first_member)
{
	fact_add(s, "outage", TONE_BAD, WEIGHT_OUTAGE, "", first_member, "the cluster has formed anew");
	fact_details(s, ju_pack("{sI,sb}", "since", (json_int_t)MIN(s->alive_ms, s->now_ms), "exact", s->saw_end));
}

static void tell_lost(struct story *s, int64_t id, const json_t *silent)
{
	_cleanup_free_ char *key = xasprintf("%lld", (long long)id);
	const json_t *ms = json_object_get(silent, key);

	if (ms)
		fact_add(s, "lost", TONE_BAD, WEIGHT_LOSS, "", node_name(s, id), "%s lost: last heard %lld ms before",
			 node_name(s, id), (long long)json_integer_value(ms));
	else
		fact_add(s, "lost", TONE_BAD, WEIGHT_LOSS, "", node_name(s, id), "%s lost", node_name(s, id));
	fact_details(s, ju_pack("{ss,sI}", "state", "LOST", "silent_ms", json_integer_value(ms)));
}

static void tell_view(struct story *s, const struct journal_entry *entry)
{
	const struct intlist *nodes = &entry->nodes;
	_cleanup_free_ char *names = node_names(s, nodes);
	const char *key;
	json_t *ms;

	if (entry->first)               /* this node has started again; the others were not lost */
		s->view = NULL;
	for (size_t i = 0; s->view && i < s->view->n; i++)
		if (!has_id(nodes, s->view->v[i]))
			tell_lost(s, s->view->v[i], entry->silent);
	if (!s->view)                   /* the journal begins here, so the last beat is unknown */
		json_object_foreach(entry->silent, key, ms)
			tell_lost(s, strtoll(key, NULL, 10), entry->silent);
	for (size_t i = 0; s->view && i < nodes->n; i++)
		if (!has_id(s->view, nodes->v[i]))
			fact_add(s, "reachable", TONE_GOOD, WEIGHT_STATE, "", node_name(s, nodes->v[i]),
				 "%s has become reachable", node_name(s, nodes->v[i]));
	fact_add(s, "view", TONE_PLAIN, WEIGHT_DETAIL, "", "", "new view: %s", names);
	s->view = nodes;
}

static void tell_epoch(struct story *s, const struct journal_entry *entry)
{
	_cleanup_free_ char *members = node_names(s, &entry->members), *lost = node_names(s, &entry->lost);
	json_t *names = json_object();

	fact_add(s, "epoch", TONE_PLAIN, WEIGHT_STATE, "", "", "epoch %lld in force%s: members %s, president %s%s%s",
		 (long long)entry->epoch, entry->formed ? " (new cluster)" : "", members, entry->president ? node_name(s, entry->president) : "none",
		 entry->lost.n ? ", not yet known dead: " : "", entry->lost.n ? lost : "");
	for (size_t i = 0; i < entry->members.n; i++)
		ju_set_bool(names, node_name(s, entry->members.v[i]), true);
	fact_details(s, ju_pack("{so}", "members", names));
	if (entry->epoch != s->epoch + 1)               /* other nodes may have had an epoch without this one */
		s->saw_end = false;
	s->epoch = entry->epoch;
	s->forming = entry->formed;
	note_life(s);
}

/* The timeline has its own text for changes of the membership. */
static void tell_note(struct story *s, const struct journal_entry *entry)
{
	const char *code = entry->has.code ? entry->code : old_note_code(entry->text);

	if (streq(code, "no_quorum")) {
		note_life(s);
		s->saw_end = true;
	}
	if (!streq(code, "membership"))
		fact_add(s, "cmm", TONE_PLAIN, WEIGHT_STATE, "", "", "%s", text_after(entry->text, "CMM: ") ?: entry->text);
}

/* "node2: interconnect priv0 to node1 lost" */
static void tell_net(struct story *s, const struct journal_entry *entry)
{
	const char *node = node_name(s, entry->node);

	FOR_ALL(v, entry->paths) {
		fact_add(s, "path", v->up ? TONE_GOOD : TONE_BAD, v->up ? WEIGHT_STATE : WEIGHT_PROBLEM, "", node,
			 "%s: interconnect %s to %s %s", node, v->adapter, node_name(s, v->to), v->up ? "restored" : "lost");
		fact_details(s, ju_pack("{ss,ss,ss}", "state", v->up ? "UP" : "LOST", "adapter", v->adapter, "peer", node_name(s, v->to)));
	}
	FOR_ALL(v, entry->adapters)
		fact_add(s, "adapter", v->up ? TONE_GOOD : TONE_BAD, v->up ? WEIGHT_STATE : WEIGHT_PROBLEM, "", node,
			 "%s: public adapter %s %s", node, v->name, v->up ? "restored" : "lost its link");
}

static void tell_dead(struct story *s, int64_t from, const struct journal_message *m)
{
	const char *node = node_name(s, m->node), *how = m->how;
	_cleanup_free_ char *silent = m->has.silent_ms ? xasprintf(" (silent for %lld ms)", (long long)m->silent_ms) : xstrdup("");

	(void)from;
	if (streq(how, "left"))
		fact_add(s, "dead", TONE_PLAIN, WEIGHT_PROBLEM, "", node, "%s has left in order%s", node, silent);
	else
		fact_add(s, "dead", TONE_BAD, WEIGHT_PROBLEM, "", node, "%s is dead: %s%s", node,
			 streq(how, "lease") ? "its lease has ended" : how, silent);
	fact_state(s, "DOWN");
}

static void tell_ready(struct story *s, int64_t from, const struct journal_message *m)
{
	(void)m;
	if (s->forming && s->alive_ms)
		tell_outage(s, node_name(s, from));
	s->forming = false;
	fact_add(s, "ready", TONE_GOOD, WEIGHT_STATE, "", node_name(s, from), "%s has joined the cluster", node_name(s, from));
}

static void tell_leave(struct story *s, int64_t from, const struct journal_message *m)
{
	(void)m;
	fact_add(s, "leave", TONE_PLAIN, WEIGHT_PROBLEM, "", node_name(s, from), "%s leaves the cluster", node_name(s, from));
}

/* ---- groups ---- */

static const struct { const char *what, *text; } decision_texts[] = {
	{ "online",     "goes online on" },
	{ "offline",    "goes offline on" },
	{ "switch",     "is switched to" },
	{ "off",        "goes offline everywhere" },
	{ "auto",       "goes online on its preferred nodes" },
	{ "restart",    "is restarted on" },
	{ "rs_restart", "has a resource restarted on" },
	{ "giveover",   "is given over to" },
	{ "failback",   "moves back to" },
	{ "retry",      "is tried again on" },
	{ "clear",      "has STOP_FAILED cleared on" },
};

/* The message repeats the reason of the decision before it, which may be that of the last failover. */
static void tell_election(struct story *s, const char *group, const char *asked_again)
{
	fact_add(s, "decision", TONE_PLAIN, WEIGHT_DECISION, group, asked_again, "decision: group %s %s%s", group,
		 *asked_again ? "asks again for the position of " : "holds an election", asked_again);
	fact_details(s, ju_pack("{ss,ss,so}", "do", "ask", "why", "", "reason", reason_new(REASON_NONE, FIELDS(0))));
}

static void tell_decision(struct story *s, int64_t from, const struct journal_message *m)
{
	const char *group = m->rg, *what = m->do_, *why = m->why, *text = what;
	_cleanup_free_ char *where = m->nodes.n ? node_names(s, &m->nodes) : m->node ? xstrdup(node_name(s, m->node)) : xstrdup("");

	(void)from;
	if (streq(what, "no_failback") || streq(what, "forgive"))
		return;
	if (streq(what, "ask")) {
		tell_election(s, group, where);
		return;
	}
	for (size_t i = 0; i < ARRAY_SIZE(decision_texts); i++)
		if (streq(decision_texts[i].what, what))
			text = decision_texts[i].text;
	fact_add(s, "decision", TONE_PLAIN, WEIGHT_DECISION, group, where, "decision: group %s %s%s%s%s%s", group, text,
		 *where ? " " : "", where, *why ? " - " : "", why);
	fact_details(s, ju_pack("{ss,ss,so*,ss*}", "do", what, "why", why, "reason", reason_or_old(m->reason.json, why), "resource",
				m->has.rs ? m->rs : NULL));
}

static void tell_method(struct story *s, const char *node, const char *group, const struct ended_method *run)
{
	int64_t ms = (int64_t)(run->ms + 0.5), at = run->at;
	bool ok = !run->timed_out && (run->ok || !run->has.ok);
	struct fact *f;

	if (at > s->now_ms || s->now_ms - at > ms + CLOCK_SLACK_MS)     /* the clock of that node is different */
		at = s->now_ms - ms;
	f = fact_add(s, "method", ok ? TONE_DIM : TONE_BAD, ok ? WEIGHT_DETAIL : WEIGHT_PROBLEM, group, node, "%s: %s of %s, %lld ms, %s%s%s", node,
		     run->method, run->rs, (long long)ms, ok ? "ok" : run->timed_out ? "timed out" : "failed", *run->stuck ? ": " : "", run->stuck);
	f->at_ms = at;
	fact_details(s, ju_pack("{ss,ss,sI,sb,sb,sI}", "resource", run->rs, "method", run->method, "ms", (json_int_t)ms, "ok", ok,
				"address", ju_bool(s->addresses, run->rs, false), "reported_at", (json_int_t)s->now_ms));
}

static bool is_bad_state(const char *state)
{
	return strstr(state, "FAILED") || strstr(state, "FAULTED") || strstr(state, "DEGRADED");
}

static void tell_resource(struct story *s, const char *node, const char *group, const char *rs, const json_t *json)
{
	_cleanup_shape_ const struct journal_resource *v = journal_resource_read(json);
	const char *state = v->s, *status = v->st, *message = v->m;
	bool up = streq(state, "ONLINE"), bad = is_bad_state(state) || is_bad_state(status);

	if (json_object_get(s->addresses, rs) && (up || streq(state, "OFFLINE")) && !bad)
		fact_add(s, "address", up ? TONE_GOOD : TONE_PLAIN, WEIGHT_STATE, group, node, "address %s %s on %s", rs,
			 up ? "up" : "down", node);
	else
		fact_add(s, "resource", bad ? TONE_BAD : up ? TONE_GOOD : TONE_DIM, bad ? WEIGHT_PROBLEM : WEIGHT_DETAIL, group, node,
			 "resource %s %s on %s%s%s", rs, *state ? state : status, node, *message ? " - " : "", message);
	fact_details(s, ju_pack("{ss,ss}", "resource", rs, "state", state));
}

static void tell_group_state(struct story *s, const char *node, const char *group, const struct journal_report *m)
{
	const char *state = m->state, *failed = m->failed;
	_cleanup_free_ char *key = xasprintf("%s %s", group, node);

	if (!*state || (streq(ju_str(s->states, key, ""), state) && !*failed))
		return;
	ju_set_str(s->states, key, state);
	fact_add(s, "group", streq(state, "ONLINE") ? TONE_GOOD : is_bad_state(state) ? TONE_BAD : TONE_PLAIN,
		 is_bad_state(state) || *failed ? WEIGHT_PROBLEM : WEIGHT_STATE, group, node, "group %s %s on %s%s%s", group, state,
		 node, *failed ? " - failed: " : "", failed);
	fact_state(s, state);
}

static void tell_report(struct story *s, int64_t from, const struct journal_message *m)
{
	_cleanup_shape_ const struct journal_report *report = journal_report_read(m->json);
	const char *node = node_name(s, from), *rs;
	json_t *v;

	FOR_ALL(run, report->runs)
		tell_method(s, node, report->rg, run);
	json_object_foreach(report->rs, rs, v)
		tell_resource(s, node, report->rg, rs, v);
	tell_group_state(s, node, report->rg, report);
}

static void tell_status(struct story *s, int64_t from, const struct journal_message *m)
{
	const char *node = node_name(s, from);

	fact_add(s, "status", streq(m->status, "OK") ? TONE_DIM : is_bad_state(m->status) ? TONE_BAD : TONE_PLAIN,
		 is_bad_state(m->status) ? WEIGHT_PROBLEM : WEIGHT_DETAIL, m->rg, node, "resource %s on %s says %s%s%s",
		 m->rs, node, m->status, *m->msg ? " - " : "", m->msg);
	fact_routine(s, json_object_get(s->jobs, m->rs) && streq(m->status, "OK"));
}

/* Validate, Update and Monitor_check: only a refusal is shown. */
static void tell_ran(struct story *s, int64_t from, const struct journal_message *m)
{
	const char *request = ju_str(s->request_texts, m->id, NULL), *output = m->timed_out ? m->stuck : m->output;

	if ((m->exit == 0 && !m->timed_out) || (request && !*request))
		return;
	fact_add(s, "check", TONE_BAD, WEIGHT_PROBLEM, ju_str(s->request_groups, m->id, ""), node_name(s, from), "%s %s%s%s%s%.*s",
		 node_name(s, from), m->timed_out ? "times out on" : "refuses", request ? " " : "", request ?: "", *output ? ": " : "",
		 (int)strcspn(output, "\n"), output);
}

/* ---- requests ---- */

/* Requests on resources do not contain the group. */
static const char *request_group(const struct story *s, const struct journal_request *q)
{
	return q->has.rg ? q->rg : ju_str(s->owners, q->has.rs ? q->rs : q->names.n ? q->names.v[0] : "", "");
}

static void tell_request(struct story *s, int64_t from, const struct journal_message *m)
{
	_cleanup_shape_ const struct journal_request *q = journal_request_read(m->json);
	const char *group = request_group(s, q), *object = *q->rs ? q->rs : *q->rg ? q->rg : *q->type ? q->type : q->node;
	_cleanup_free_ char *text = *q->cmd ? xstrdup(q->cmd) :
		xasprintf("%s%s%s%s%s", q->op, q->has.tag ? " " : "", q->tag, *object ? " " : "", object);
	bool changes_nothing = q->check || streq(q->op, "cluster_check") || streq(q->op, "rehearse") || streq(q->op, "operation_write") ||
			       streq(q->op, "record_floor") || (streq(q->op, "resource_tool") && !streq(q->tool, "recopy"));

	ju_set_str(s->request_texts, q->id, changes_nothing ? "" : text);
	if (changes_nothing)
		return;
	ju_set_str(s->request_groups, q->id, group);
	fact_add(s, "request", TONE_PLAIN, WEIGHT_REQUEST, group, node_name(s, from), "%s: %s", q->has.by ? q->by : "somebody", text);
	if (text_has_word("job_begin job_end job_schedule", " ", q->op))
		ju_set_bool(s->job_requests, q->id, true);
	fact_routine(s, json_object_get(s->job_requests, q->id));
}

static void tell_response(struct story *s, int64_t from, const struct journal_message *m)
{
	const char *what = ju_str(s->request_texts, m->id, "a request"), *group = ju_str(s->request_groups, m->id, "");

	(void)from;
	if (!*what)
		return;
	if (m->code == 0)
		fact_add(s, "answer", TONE_GOOD, WEIGHT_DETAIL, group, "", "done: %s", what);
	else
		fact_add(s, "answer", TONE_BAD, WEIGHT_PROBLEM, group, "", "failed: %s%s%s", what, *m->text ? " - " : "", m->text);
	fact_routine(s, m->code == 0 && json_object_get(s->job_requests, m->id));
}

static void tell_commit(struct story *s, int64_t from, const struct journal_message *m)
{
	const char *group = strncmp(m->table, "rgm_rg_", 7) == 0 ? m->table + 7 : "";

	(void)from;
	if (streq(m->table, OPERATION_TABLE) || streq(m->table, SERVICE_TABLE))
		return;
	fact_add(s, "configuration", TONE_DIM, WEIGHT_DETAIL, group, "", "configuration: table %s, generation %lld, by %s%s%s%s",
		 m->table, (long long)m->n, m->has.by ? m->by : "somebody", *m->cmd ? " (" : "", m->cmd, *m->cmd ? ")" : "");
}

static void tell_end(struct story *s, int64_t from, const struct journal_message *m)
{
	const char *node = node_name(s, m->node);

	(void)from;
	fact_add(s, "end", TONE_BAD, WEIGHT_PROBLEM, "", node, "%s must end: %s", node, m->why);
}

static void tell_pause(struct story *s, int64_t from, const struct journal_message *m)
{
	const char *node = node_name(s, m->node);

	fact_add(s, "pause", TONE_PLAIN, WEIGHT_STATE, "", node, "%s was silent for %lld ms, and has gone on", node, (long long)m->ms);
}

static void tell_container(struct story *s, int64_t from, const struct journal_message *m)
{
	const char *node = m->name, *event = m->event;

	if (streq(event, "up"))
		fact_add(s, "container", TONE_GOOD, WEIGHT_STATE, "", node, "container %s has joined", node);
	else if (streq(event, "stopped"))
		fact_add(s, "container", TONE_BAD, WEIGHT_PROBLEM, "", node, "container %s has stopped", node);
	else
		return;
	fact_state(s, streq(event, "up") ? "UP" : "DOWN");
}

static const struct { const char *type; void (*tell)(struct story *s, int64_t from, const struct journal_message *m); } messages[] = {
	{ "dead", tell_dead }, { "ready", tell_ready }, { "leave", tell_leave }, { "pause", tell_pause }, { "rgm.dec", tell_decision },
	{ "rgm.rep", tell_report }, { "rgm.status", tell_status }, { "rgm.ran", tell_ran }, { "rgm.req", tell_request },
	{ "rgm.rsp", tell_response }, { "ccr.prep", tell_commit }, { "rgm.end", tell_end }, { "rgm.container", tell_container },
};

static void tell_message(struct story *s, const struct journal_entry *entry)
{
	for (size_t i = 0; i < ARRAY_SIZE(messages); i++)
		if (streq(messages[i].type, entry->msg.t)) {
			messages[i].tell(s, entry->msg.has.as ? entry->msg.as : entry->from, &entry->msg);
			note_life(s);
		}
}

static const struct { const char *event; void (*tell)(struct story *s, const struct journal_entry *entry); } events[] = {
	{ "view", tell_view }, { "epoch", tell_epoch }, { "cmm", tell_note }, { "net", tell_net },
	{ "msg", tell_message },
};

/* ---- the whole ---- */

static void learn_names(struct story *s, const struct status_reply *status)
{
	_cleanup_shape_ const struct node_status_list *nodes = status_all_nodes(status);

	FOR_ALL(node, *nodes)
		ju_set_strf(s->names, node->name, "%lld", (long long)node->id);
	FOR_ALL(group, status->groups)
		FOR_ALL(rs, group->resources) {
			ju_set_str(s->owners, rs->name, group->name);
			if (text_after(rs->type, JOB_TYPE))
				ju_set_bool(s->jobs, rs->name, true);
			if (strstr(rs->type, "LogicalHostname") || strstr(rs->type, "SharedAddress"))
				ju_set_new(s->addresses, rs->name, json_true());
		}
}

static int by_time(const void *a, const void *b)
{
	const struct fact *x = a, *y = b;

	if (x->at_ms != y->at_ms)
		return x->at_ms < y->at_ms ? -1 : 1;
	return x->order < y->order ? -1 : x->order > y->order;
}

static bool concerns(const struct fact *f, const char *group)
{
	return !group || streq(f->group, group);
}

/* events[0..n) as one incident; NULL if the group is not involved. */
static json_t *incident(const struct fact *facts, size_t n, const char *group)
{
	const struct fact *title = &facts[0];
	json_t *list;
	bool part = !group;

	for (size_t i = 0; i < n; i++)
		part |= concerns(&facts[i], group);
	if (!part)
		return NULL;
	list = json_array();
	for (size_t i = 0; i < n; i++) {
		const struct fact *f = &facts[i];

		if (group && *f->group && !concerns(f, group))
			continue;
		if (f->weight > title->weight || (title->group[0] && !concerns(title, group)))
			title = f;
		ju_push(list, ju_pack("{sI,sI,ss,ss,ss,ss,ss}", "at", (json_int_t)f->at_ms, "delta_ms",
				      (json_int_t)(f->at_ms - facts[0].at_ms), "kind", f->kind, "group", f->group, "node", f->node,
				      "tone", tone_names[f->tone], "text", f->text));
		if (f->details)
			(void)json_object_update(json_array_get(list, json_array_size(list) - 1), f->details);
	}
	return ju_pack("{sI,sI,ss,so}", "at", (json_int_t)facts[0].at_ms, "ms",
		       (json_int_t)(facts[n - 1].at_ms - facts[0].at_ms), "title", title->text, "facts", list);
}

/* facts[first] is the loss of a node, or its death.  Returns the index of the last event of the takeover: each group of the node has gone
 * online elsewhere, or has stopped trying.  Deadlines and slow methods leave long gaps between these events. */
static size_t takeover_end(const struct story *s, size_t first)
{
	const char *node = s->facts[first].node;
	_cleanup_json_ json_t *starting = json_object();
	bool is_back = false;
	size_t last = first;

	for (size_t i = first + 1; i < s->n && s->facts[i].at_ms - s->facts[first].at_ms <= TAKEOVER_MAX_MS; i++) {
		const struct fact *f = &s->facts[i];
		const json_t *reason = ju_obj(f->details, "reason");

		if (streq(f->kind, "outage") || (is_back && !json_object_size(starting)))
			break;
		if (streq(f->kind, "reachable") || streq(f->kind, "ready")) {
			is_back |= streq(f->node, node);
		} else if (streq(f->kind, "dead")) {
			last = !is_back && streq(f->node, node) ? i : last;
		} else if (!is_back && reason_kind(ju_str(reason, "code", "")) == REASON_NODE_DIED && streq(ju_str(reason, "node", ""), node)) {
			ju_set_bool(starting, f->group, true);
			last = i;
		} else if (streq(f->kind, "group") && json_object_get(starting, f->group)) {
			if (text_after(ju_str(f->details, "state", ""), "ONLINE"))
				(void)json_object_del(starting, f->group);
			last = i;
		}
	}
	return last;
}

/* The index after the incident that begins with facts[begin]. */
static size_t incident_end(const struct story *s, size_t begin)
{
	int64_t busy_until = 0;
	size_t i = begin;

	for (size_t held = begin; i <= held || (i < s->n && s->facts[i].at_ms - busy_until <= TIMELINE_GAP_MS); i++) {
		int64_t ms = streq(s->facts[i].kind, "method") ? ju_int(s->facts[i].details, "ms", 0) : 0;

		busy_until = MAX(busy_until, s->facts[i].at_ms + ms);
		if (streq(s->facts[i].kind, "lost") || streq(s->facts[i].kind, "dead")) {
			size_t last = takeover_end(s, i);

			held = MAX(held, last);
		}
	}
	return i;
}

static json_t *split(const struct story *s, const char *group)
{
	json_t *incidents = json_array();

	for (size_t begin = 0, end; begin < s->n; begin = end) {
		json_t *one;

		end = incident_end(s, begin);
		one = incident(s->facts + begin, end - begin, group);
		if (one)
			ju_push(incidents, one);
	}
	return ju_pack("{so}", "incidents", incidents);
}

static void story_done(struct story *s)
{
	for (size_t i = 0; i < s->n; i++) {
		free(s->facts[i].group);
		free(s->facts[i].node);
		free(s->facts[i].text);
		json_decref(s->facts[i].details);
	}
	free(s->facts);
	json_decref(s->names);
	json_decref(s->addresses);
	json_decref(s->owners);
	json_decref(s->request_texts);
	json_decref(s->request_groups);
	json_decref(s->states);
	json_decref(s->jobs);
	json_decref(s->job_requests);
}

json_t *timeline_story(const json_t *entries, const struct status_reply *status, const char *group)
{
	_cleanup_(story_done) struct story s = { .names = json_object(), .addresses = json_object(), .owners = json_object(),
						 .request_texts = json_object(), .request_groups = json_object(), .states = json_object(),
						 .jobs = json_object(), .job_requests = json_object() };
	_cleanup_shape_ const struct journal_entry_list *journal = journal_entry_list_read(entries);

	learn_names(&s, status);
	FOR_ALL(entry, *journal) {
		s.now_ms = entry->w;
		for (size_t k = 0; k < ARRAY_SIZE(events); k++)
			if (streq(events[k].event, entry->e))
				events[k].tell(&s, entry);
	}
	if (s.n)
		qsort(s.facts, s.n, sizeof *s.facts, by_time);
	return split(&s, group);
}
