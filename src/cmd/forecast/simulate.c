#include "cmd/forecast/simulate.h"

#include <pwd.h>
#include <stdio.h>

#include "api/lib/ask.h"
#include "base/json.h"
#include "cmd/timeline/timeline_story.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"
#include "observe/events/status.h"
#include "observe/events/takeover.h"
#include "core/rgm/rgm.h"
#include "core/rgm/waits.h"
#include "scha_err.h"

#define KEPT_MAX 20             /* number of recent runs that determine the duration of a method */
#define TIME_WIDTH 10

struct simulate {
	const struct snapshot_reply *snapshot;
	const struct status_reply *status;
	json_t *history;                /* "resource.method" -> [[node id, ms], ...], oldest first */
	json_t *names;                  /* id -> name */
	json_t *address_groups;         /* rgm_address_groups() */
	json_t *file_servers;           /* rgm_file_servers() */
	const struct status_reply *before;      /* of the simulation, at its beginning */
	const struct forecast_step_list *steps; /* until the last advance() */
	struct simulation *r;
	nodeset members;
	nodeset containers;            /* that run */
	int64_t *requests;              /* request numbers since the last advance() */
	size_t  request_count;
	bool    settled;
	char    trouble[200];           /* why the simulation failed; "": it did not */
};

/* ---- measured times ---- */

static void remember_runs(struct simulate *f, const struct journal_entry *entry)
{
	_cleanup_shape_ const struct journal_report *report = NULL;

	if (!streq(entry->e, "msg") || !streq(entry->msg.t, "rgm.rep"))
		return;
	report = journal_report_read(entry->msg.json);
	FOR_ALL(run, report->runs) {
		_cleanup_free_ char *key = xasprintf("%s.%s", run->rs, run->method);
		json_t *runs = ju_arr(f->history, key);

		if (!run->ok)
			continue;
		if (!runs)
			ju_set_new(f->history, key, runs = json_array());
		ju_push(runs, ju_pack("[I,f]", (json_int_t)entry->from, run->ms));
	}
}

static int compare_ms(const void *a, const void *b)
{
	double x = *(const double *)a, y = *(const double *)b;

	return x < y ? -1 : x > y;
}

/* The median of the recent runs on this node, or with 0 on all nodes; negative: no history. */
static double median_ms(const json_t *runs, uint32_t node)
{
	double ms[KEPT_MAX];
	size_t n = 0;

	for (size_t i = json_array_size(runs); i-- > 0 && n < KEPT_MAX;) {
		json_t *run = json_array_get(runs, i);

		if (!node || json_integer_value(json_array_get(run, 0)) == (json_int_t)node)
			ms[n++] = json_number_value(json_array_get(run, 1));
	}
	if (!n)
		return -1;
	qsort(ms, n, sizeof *ms, compare_ms);
	return ms[n / 2];
}

/* If the election record has no members, each node but the last primary lacks commits. */
static bool is_behind(const struct simulate *f, const struct simulation_run *run)
{
	FOR_ALL(group, f->status->groups) {
		const struct election_record *record = &(FIND(group->resources, name, run->rs) ?: &no_resource_status)->election.record;

		if (record->term)
			return !record->members.n && !streq(record->holder, ju_strf(f->names, "", "%u", run->node));
	}
	return false;
}

static void end_method(void *ctx, const struct simulation_run *run, struct simulation_end *ret)
{
	struct simulate *f = ctx;
	_cleanup_free_ char *key = xasprintf("%s.%s", run->rs, run->method);
	const json_t *runs = ju_arr(f->history, key);
	double ms = median_ms(runs, run->node);

	if (ms < 0)
		ms = median_ms(runs, 0);
	if (streq(run->method, "Position"))
		ret->position = is_behind(f, run) ? 0 : run->lacks_replica ? 1 : 2;
	ret->measured = ms >= 0;
	ret->ms = ret->measured ? (int64_t)(ms + 0.5) : 0;
}

/* ---- life ---- */

struct simulate *simulate_free(struct simulate *f)
{
	if (!f)
		return NULL;
	simulation_free(f->r);
	shape_free(f->snapshot);
	shape_free(f->status);
	json_decref(f->history);
	json_decref(f->names);
	json_decref(f->address_groups);
	json_decref(f->file_servers);
	shape_free(f->before);
	shape_free(f->steps);
	free(f->requests);
	free(f);
	return NULL;
}

static void load_tables(struct simulate *f)
{
	FOR_ALL(v, f->snapshot->tables) {
		simulation_table(f->r, v->table, (uint64_t)v->generation, v->data);
		if (!streq(v->table, "infrastructure"))
			continue;
		for (unsigned id = infra_next_node(v->data, 0); id; id = infra_next_node(v->data, id))
			ju_set_strf(f->names, infra_node(v->data, id, NODE_NAME), "%u", id);
	}
}

static nodeset set_of(const struct intlist *ids)
{
	nodeset set = 0;

	for (size_t i = 0; i < ids->n; i++)
		set |= ids->v[i] >= 1 && ids->v[i] <= NODE_ID_MAX ? node_bit((uint32_t)ids->v[i]) : 0;
	return set;
}

static int begin_simulation(const struct cmdline *line, struct simulate *f)
{
	const struct snapshot_reply *s = f->snapshot;
	struct simulation_config config = { .wall_ms = s->at, .detect_ms = (uint32_t)s->detect_ms, .takeover_ms = (uint32_t)s->takeover_ms,
					    .heartbeat_ms = (uint32_t)s->heartbeat_ms, .fenced = set_of(&s->fenced),
					    .level = (uint32_t)f->status->level,
					    .parked = set_of(&s->parked), .exposed = set_of(&s->exposed), .unguarded = set_of(&s->unguarded),
					    .unconfirmed = set_of(&s->unconfirmed), .method = end_method, .ctx = f };
	_cleanup_json_ json_t *status = NULL;
	struct err err = { 0 };

	FOR_ALL(node, f->status->nodes)
		if (node->id >= 1 && node->id <= NODE_ID_MAX)
			config.patience_ms[node->id] = (uint32_t)node->patience.ms;
	f->r = simulation_new(&config);
	load_tables(f);
	if (simulation_continue(f->r, s->state, &err) < 0)
		return command_failed(line, EXIT_STATE, "look ahead", err.text);
	if (!simulation_rgm(f->r))
		return command_failed(line, EXIT_NOT_MEMBER, "look ahead", "the cluster has no member");
	f->members = simulation_members(f->r);
	f->steps = forecast_step_list_read(simulation_facts(f->r));
	status = rgm_status(simulation_rgm(f->r));
	f->before = status_reply_read(status);
	f->address_groups = rgm_address_groups(simulation_rgm(f->r));
	f->file_servers = rgm_file_servers(simulation_rgm(f->r));
	FOR_ALL(container, f->before->containers) {
		ju_set_strf(f->names, container->name, "%u", (uint32_t)container->id);
		f->containers |= container->member ? node_bit((uint32_t)container->id) : 0;
	}
	return EXIT_OK;
}

static int read_state(const struct cmdline *line, struct simulate *f)
{
	int r = CLIENT_READ(line, "read the state of the cluster", "Snapshot", NULL, snapshot_reply, &f->snapshot);

	if (r == EXIT_OK)
		r = CLIENT_READ(line, "read the status", "Status", NULL, status_reply, &f->status);
	return r ?: client_need_current(line, "look ahead", f->status);
}

static bool has_unfit_member(const struct status_reply *status, const struct group_status_list *groups)
{
	FOR_ALL(group, *groups)
		FOR_ALL(finding, group->findings)
			if (finding->unfit && status_machine(status, finding->node)->member)
				return true;
	return false;
}

/* Without the right to check, the old findings stay. */
static int renew_findings(const struct cmdline *line, struct simulate *f)
{
	if (!has_unfit_member(f->status, &f->status->groups) && !has_unfit_member(f->status, &f->status->device_groups))
		return EXIT_OK;
	(void)ask_cluster(ASK_CLUSTER("Request"), ju_pack("{s{ss,sb}}", "request", "op", "cluster_check", "again", true), client_time_left(line),
			  NULL, NULL);
	shape_free(TAKE_PTR(f->snapshot));
	shape_free(TAKE_PTR(f->status));
	return read_state(line, f);
}

static int make(const struct cmdline *line, bool timed, struct simulate **ret)
{
	struct simulate *f = xcalloc(1, sizeof *f);
	_cleanup_shape_ const struct journal_reply *journal = NULL;
	int r;

	f->history = json_object();
	f->names = json_object();
	r = read_state(line, f);
	if (r == EXIT_OK && timed)
		r = renew_findings(line, f);
	if (r == EXIT_OK && timed)
		r = CLIENT_READ(line, "read the journal", "Journal", ju_pack("{si}", "since_ms", 0), journal_reply, &journal);
	if (r == EXIT_OK) {
		_cleanup_shape_ const struct journal_entry_list *entries = journal_entry_list_read(timed ? journal->entries : NULL);

		FOR_ALL(entry, *entries)
			remember_runs(f, entry);
		r = begin_simulation(line, f);
	}
	if (r != EXIT_OK) {
		simulate_free(f);
		return r;
	}
	*ret = f;
	return EXIT_OK;
}

int simulate_new(const struct cmdline *line, struct simulate **ret) { return make(line, true, ret); }
int simulate_new_untimed(const struct cmdline *line, struct simulate **ret) { return make(line, false, ret); }

struct simulation *simulate_simulation(struct simulate *f) { return f->r; }
const struct status_reply *simulate_status(const struct simulate *f) { return f->status; }
nodeset simulate_members(const struct simulate *f) { return f->members; }

const char *simulate_node_name(const struct simulate *f, uint32_t id)
{
	char text[12];

	(void)snprintf(text, sizeof text, "%u", id);
	return ju_str(f->names, text, "?");
}

uint32_t simulate_node(const struct simulate *f, const char *name)
{
	FOR_EACH_NODE(id, f->members | f->containers)
		if (streq(simulate_node_name(f, id), name))
			return id;
	return 0;
}

json_t *simulate_node_names(const struct simulate *f, nodeset nodes)
{
	json_t *names = json_array();

	FOR_EACH_NODE(id, nodes)
		ju_push(names, ju_string(simulate_node_name(f, id)));
	return names;
}

/* ---- quorum ---- */

int simulate_side(const struct cmdline *line, const struct simulate *f, nodeset nodes, nodeset others, json_t *lost, struct side *ret)
{
	nodeset leaving = 0;
	const char *fate;
	int r;

	FOR_ALL(node, f->status->nodes)
		leaving |= node->leaving ? node_bit((uint32_t)node->id) : 0;
	nodes &= ~leaving;
	if (!nodes)
		return EXIT_OK;
	r = CLIENT_READ(line, "ask which side survives", "Split",
			ju_pack("{so,so,sO*}", "side", simulate_node_names(f, nodes), "others", simulate_node_names(f, others & ~leaving), "lost",
				json_array_size(lost) ? lost : NULL),
			split_reply, &ret->split);
	if (r != EXIT_OK)
		return r;
	fate = ret->split->fate;
	ret->nodes = nodes;
	ret->survives = streq(fate, "goes_on") || streq(fate, "takes_device") || (streq(fate, "races") && ret->split->favoured);
	return EXIT_OK;
}

/* ---- requests ---- */

void simulate_ask(struct simulate *f, const json_t *request)
{
	uint32_t self = simulate_node(f, f->snapshot->self);
	const struct passwd *user = getpwuid(geteuid());
	_cleanup_free_ char *by = xasprintf("%s@%s", user ? user->pw_name : "somebody", f->snapshot->self);

	if (f->settled)
		f->request_count = 0;
	f->settled = false;
	f->requests = xrealloc(f->requests, (f->request_count + 1) * sizeof *f->requests);
	f->requests[f->request_count++] = simulation_request(f->r, self ? self : nodeset_next(f->members, 0), request, by);
}

static void advance(struct simulate *f, int (*run)(struct simulation *, struct err *))
{
	struct err err = { 0 };

	if (run(f->r, &err) < 0)
		(void)snprintf(f->trouble, sizeof f->trouble, "%s", err.text);
	shape_free(f->steps);
	f->steps = forecast_step_list_read(simulation_facts(f->r));
	f->settled = true;
}

void simulate_await(struct simulate *f) { advance(f, simulation_await); }

void simulate_settle(struct simulate *f)
{
	if (f && !f->trouble[0])
		advance(f, simulation_settle);
}

int64_t simulate_answer(const struct simulate *f, size_t i, char **ret_reason)
{
	FOR_ALL(fact, *f->steps)
		if (streq(fact->e, "answer") && i < f->request_count && fact->request == f->requests[i]) {
			*ret_reason = xstrdup(fact->text);
			return fact->code;
		}
	*ret_reason = xstrdup("the simulation does not end: it waits for something that does not happen by itself");
	return SCHA_ERR_TIMEOUT;
}

/* ---- what it means for each group ---- */

static bool is_online(const char *state)
{
	return streq(state, "ONLINE") || streq(state, "ONLINE_FAULTED") || streq(state, "PENDING_ONLINE_BLOCKED");
}

static void drop_name(struct strlist *names, const char *name, bool with_containers)
{
	_cleanup_(strlist_done) struct strlist all = *names;

	*names = (struct strlist) { 0 };
	FOR_ALL(other, all)
		if (!(with_containers ? timeline_is_on(other, name) : streq(other, name)))
			strlist_add(names, other);
}

/* The nodes where the group is online after this event. */
static void follow(struct strlist *online, const char *group, const struct forecast_step *step)
{
	if (streq(step->e, "node") && (streq(step->state, "dies") || streq(step->state, "dead") || streq(step->state, "left"))) {
		drop_name(online, step->node, true);
	} else if (streq(step->e, "group") && streq(step->rg, group)) {
		drop_name(online, step->node, false);
		if (is_online(step->state))
			strlist_add(online, step->node);
	}
}

static int64_t last_ms(const struct simulate *f) { return f->steps->n ? f->steps->v[f->steps->n - 1]->at : 0; }

/* The name of a group -> the numbers of the steps that change its state.  "" has the steps of nodes. */
static json_t *index_steps(const struct simulate *f)
{
	json_t *index = json_object();

	for (size_t i = 0; i < f->steps->n; i++) {
		const struct forecast_step *step = f->steps->v[i];
		const char *key = streq(step->e, "group") ? step->rg : streq(step->e, "node") ? "" : NULL;

		if (!key)
			continue;
		if (!ju_arr(index, key))
			ju_set_new(index, key, json_array());
		ju_push(ju_arr(index, key), json_integer((json_int_t)i));
	}
	return index;
}

/* A group serves its clients only while all of these are online: itself first, the group of its address, the servers of its file systems. */
static struct group_status_list needs_of(const struct simulate *f, const struct group_status *group)
{
	const struct group_status *of_address = FIND(f->before->groups, name, ju_str(f->address_groups, group->name, ""));
	struct group_status_list needs = { 0 };
	json_t *server;
	size_t i;

	LIST_ADD(needs, group);
	if (of_address && of_address != group)
		LIST_ADD(needs, of_address);
	json_array_foreach(ju_arr(f->file_servers, group->name), i, server) {
		const struct group_status *found = FIND(f->before->groups, name, json_string_value(server));

		if (found && !FIND(needs, name, found->name))
			LIST_ADD(needs, found);
	}
	return needs;
}

/* The steps of the nodes and of these groups, in their order. */
static struct forecast_step_list steps_of(const struct simulate *f, const json_t *index, const struct group_status_list *groups)
{
	_cleanup_free_ size_t *at = xcalloc(groups->n + 1, sizeof *at);
	struct forecast_step_list steps = { 0 };

	for (;;) {
		size_t first = f->steps->n, from = 0;

		for (size_t k = 0; k <= groups->n; k++) {
			const json_t *next = json_array_get(ju_arr(index, k < groups->n ? groups->v[k]->name : ""), at[k]);

			if (next && (size_t)json_integer_value(next) < first) {
				first = (size_t)json_integer_value(next);
				from = k;
			}
		}
		if (first == f->steps->n)
			return steps;
		LIST_ADD(steps, f->steps->v[first]);
		at[from]++;
	}
}

static void add_online_nodes(const struct group_status *group, struct strlist *nodes)
{
	FOR_ALL(on, group->nodes)
		if (is_online(on->state))
			strlist_add(nodes, on->node);
}

static bool all_are_online(const struct strlist *nodes, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (!nodes[i].n)
			return false;
	return true;
}

/* Is a node of the group lost in these steps? */
static bool is_taken_over(const struct forecast_step_list *steps, const struct strlist *nodes)
{
	FOR_ALL(step, *steps)
		FOR_ALL(node, *nodes)
			if (streq(step->e, "node") && streq(step->state, "dead") && timeline_is_on(node, step->node))
				return true;
	return false;
}

static bool gets_blocked(const struct forecast_step_list *steps, const char *group, const char *node)
{
	bool blocked = false;

	FOR_ALL(step, *steps)
		if (streq(step->e, "group") && streq(step->rg, group) && streq(step->node, node))
			blocked = streq(step->state, "PENDING_ONLINE_BLOCKED");
	return blocked;
}

/* A simulated start succeeds in spite of an obstacle.  NULL: the group would serve on one of the nodes `after`.  The caller frees. */
static char *find_obstacle(const struct simulate *f, const struct forecast_step_list *steps, const struct group_status *group,
			   const struct strlist *after)
{
	_cleanup_free_ char *first = NULL;

	if (FIND(group->nodes, state, "PENDING_ONLINE_BLOCKED") && !FIND(group->nodes, state, "ONLINE"))
		return NULL;    /* the event is not the cause */
	FOR_ALL(node, *after) {
		bool is_new = !is_online((FIND(group->nodes, node, node) ?: &no_group_on_node)->state);
		_cleanup_free_ char *why = is_new ? simulation_obstacle(f->r, group->name, node) : NULL;

		if (!why && simulation_stalls_commits(f->r, group->name))
			why = reason_sentence(REASON_LAST_REPLICA, NULL);
		if (!why && !gets_blocked(steps, group->name, node))
			return NULL;
		first = first ?: xasprintf("%s: %s", node, why ?: "the group would wait there for a resource of another group");
	}
	return TAKE_PTR(first);
}

bool forecast_strands(const struct group_forecast *group) { return group->before.n && (!group->back || !group->after.n); }

/* Appends a struct group_forecast, if the group is affected. */
static void add_story(const struct simulate *f, const json_t *index, const struct group_status *group, json_t *stories)
{
	_cleanup_(strlist_done) struct strlist before = { 0 }, now = { 0 };
	_cleanup_list_ struct group_status_list needs = needs_of(f, group);
	_cleanup_list_ struct forecast_step_list steps = steps_of(f, index, &needs);
	_cleanup_free_ struct strlist *online = xcalloc(needs.n, sizeof *online);       /* of each of them */
	_cleanup_shape_ const struct takeover *takeover = NULL;
	_cleanup_free_ char *obstacle = NULL;
	int64_t down_since = -1, down_ms = 0;
	bool moved, served;

	add_online_nodes(group, &before);
	for (size_t i = 0; i < needs.n; i++)
		add_online_nodes(needs.v[i], &online[i]);
	served = all_are_online(online, needs.n);
	FOR_ALL(step, steps) {
		for (size_t i = 0; i < needs.n; i++)
			follow(&online[i], needs.v[i]->name, step);
		if (served && !all_are_online(online, needs.n) && down_since < 0)
			down_since = step->at;
		if (all_are_online(online, needs.n) && down_since >= 0) {
			down_ms += step->at - down_since;
			down_since = -1;
		}
	}
	now = online[0];
	for (size_t i = 1; i < needs.n; i++)
		strlist_done(&online[i]);
	obstacle = find_obstacle(f, &steps, group, &now);
	if (obstacle && before.n && down_since < 0)
		down_since = last_ms(f);
	moved = before.n != now.n;
	for (size_t i = 0; !moved && i < now.n; i++)
		moved = !streq(before.v[i], now.v[i]);
	if (!moved && !down_ms && down_since < 0)
		return;
	if (is_taken_over(&steps, &before))
		takeover = takeover_of(f->status, group);
	ju_push(stories, group_forecast_json(&(struct group_forecast) {
		.group = group->name, .before = before, .after = now, .interrupted = down_ms > 0 || down_since >= 0, .back = down_since < 0,
		.interrupted_ms = down_ms + (down_since >= 0 ? last_ms(f) - down_since : 0),
		.takeover = *(takeover ?: &no_takeover), .has.takeover = takeover != NULL, .obstacle = obstacle }));
}

/* seen: the names that the list has. */
static void add_once(struct strlist *names, json_t *seen, const char *name)
{
	if (!json_object_get(seen, name))
		strlist_add(names, name);
	ju_set_bool(seen, name, true);
}

json_t *simulate_json(const struct simulate *f)
{
	_cleanup_(strlist_done) struct strlist restarted = { 0 }, unknown = { 0 };
	_cleanup_json_ json_t *index = index_steps(f), *seen_restarted = json_object(), *seen_unknown = json_object();
	json_t *groups = json_array(), *ret;

	FOR_ALL(group, f->before->groups)
		add_story(f, index, group, groups);
	FOR_ALL(group, f->before->device_groups)
		add_story(f, index, group, groups);
	FOR_ALL(step, *f->steps) {
		_cleanup_free_ char *name = xasprintf("%s.%s", step->rs, step->method);

		if (!streq(step->e, "run"))
			continue;
		if (streq(step->method, "Start") || streq(step->method, "Prenet_start"))
			add_once(&restarted, seen_restarted, step->rs);
		if (!step->measured)
			add_once(&unknown, seen_unknown, name);
	}
	ret = forecast_json(&(struct forecast) { .steps = *f->steps, .resources_restarted = restarted, .seconds = (double)last_ms(f) / 1000,
						 .no_history = unknown });
	ju_set_new(ret, "groups", groups);
	return ret;
}

/* ---- printing ---- */

static char *names_text(const struct strlist *names)
{
	return names->n ? strlist_join(names, ", ") : xstrdup("no node");
}

static const struct { const char *state, *text; } node_texts[] = {
	{ "dies", "dies" }, { "lost", "is detected as missing" }, { "dead", "is known to be dead" },
	{ "left", "has left" }, { "stays", "stays, because its groups could not be moved away" }, { "panics", "panics" }, { "joins", "joins" },
};

static char *step_text(const struct forecast_step *step)
{
	const char *e = step->e, *node = step->node, *what = step->do_;

	for (size_t i = 0; streq(e, "node") && i < ARRAY_SIZE(node_texts); i++)
		if (streq(node_texts[i].state, step->state))
			return xasprintf("%s %s", node, node_texts[i].text);
	if (streq(e, "decision") && (streq(what, "online") || streq(what, "offline")))
		return xasprintf("%s goes %s on %s: %s", step->rg, what, node, step->why);
	if (streq(e, "decision") && streq(what, "rest"))
		return xasprintf("%s: %s", step->rg, step->why);
	if (streq(e, "run") && step->has.fails)
		return xasprintf("%s: %s of %s fails: %s", node, step->method, step->rs, step->fails);
	if (streq(e, "run") && step->measured)
		return xasprintf("%s: %s of %s, %.3f s", node, step->method, step->rs, (double)step->ms / 1000);
	if (streq(e, "run"))
		return xasprintf("%s: %s of %s, no history", node, step->method, step->rs);
	if (streq(e, "group") && (strncmp(step->state, "PENDING_O", 9) != 0 || strstr(step->state, "BLOCKED")))
		return xasprintf("%s is %s on %s", step->rg, step->state, node);
	return NULL;
}

static void print_group(const struct group_forecast *story)
{
	_cleanup_free_ char *before = names_text(&story->before), *after = names_text(&story->after);
	double seconds = (double)story->interrupted_ms / 1000;

	(void)printf("  %s: online on %s, before on %s", story->group, after, before);
	if (!story->interrupted)
		(void)printf("\n");
	else if (story->back)
		(void)printf("; interrupted for %.3f s\n", seconds);
	else if (story->has.obstacle)
		(void)printf("; interrupted\n");
	else
		(void)printf("; interrupted, and not online again\n");
	if (story->has.obstacle)
		(void)printf("    but it may not serve on %s\n", story->obstacle);
	if (story->has.takeover) {
		_cleanup_free_ char *text = takeover_text(&story->takeover);

		(void)printf("    takeover %s%s%s\n", text, *story->takeover.cure ? "; to improve: " : "", story->takeover.cure);
	}
}

static void print_sum(const struct forecast *sum)
{
	size_t interrupted = 0, lost = 0;

	FOR_ALL(group, sum->groups) {
		interrupted += group->interrupted;
		lost += group->interrupted && !group->back;
	}
	(void)printf("Groups interrupted: %zu, of these not online again: %zu. Resources restarted: %zu. Complete after %s%.3f s.\n",
		     interrupted, lost, sum->resources_restarted.n, sum->no_history.n ? "at least " : "", sum->seconds);
	if (sum->no_history.n) {
		_cleanup_free_ char *names = names_text(&sum->no_history);

		(void)printf("No history, assumed to take 0 s: %s.\n", names);
	}
}

void simulate_print(const struct simulate *f)
{
	_cleanup_json_ json_t *json = f ? simulate_json(f) : NULL;
	_cleanup_shape_ const struct forecast *sum = forecast_read(json);
	size_t steps = 0;

	(void)printf("What would happen:\n");
	if (!f) {
		(void)printf("  nothing\n");
		return;
	}
	FOR_ALL(v, sum->steps) {
		_cleanup_free_ char *text = step_text(v), *at = xasprintf("  +%.3f", (double)v->at / 1000);

		if (!text)
			continue;
		print_padded(TIME_WIDTH, at);
		(void)printf("%s\n", text);
		steps++;
	}
	if (!steps)
		(void)printf("  nothing\n");
	if (sum->groups.n)
		(void)printf("Groups:\n");
	FOR_ALL(v, sum->groups)
		print_group(v);
	print_sum(sum);
	if (f->trouble[0])
		(void)printf("%s\n", f->trouble);
}

void simulate_print_json(const struct simulate *f)
{
	_cleanup_json_ json_t *json = f ? simulate_json(f) : forecast_json(&(struct forecast) { 0 });

	print_json(json);
}
