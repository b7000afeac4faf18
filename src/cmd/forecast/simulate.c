#include "cmd/forecast/simulate.h"

#include <pwd.h>
#include <stdio.h>

#include "base/json.h"
#include "cmd/timeline/timeline_story.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"
#include "observe/events/takeover.h"
#include "core/rgm/rgm.h"
#include "scha_err.h"

#define KEPT_MAX 20             /* number of recent runs that determine the duration of a method */
#define TIME_WIDTH 10

struct simulate {
	json_t *snapshot, *status;
	json_t *history;                /* "resource.method" -> [[node id, ms], ...], oldest first */
	json_t *names;                  /* id -> name */
	json_t *before;                 /* Status of the groups at the beginning */
	struct simulation *r;
	nodeset members;
	nodeset containers;            /* that run */
	int64_t *requests;              /* request numbers since the last simulate_settle() */
	size_t  request_count;
	bool    settled;
	char    trouble[200];           /* why the simulation failed; "": it did not */
};

/* ---- measured times ---- */

static void remember_runs(struct simulate *f, const json_t *entry)
{
	const json_t *message = ju_obj(entry, "msg");
	json_t *run;
	size_t i;

	if (!streq(ju_str(entry, "e", ""), "msg") || !streq(ju_str(message, "t", ""), "rgm.rep"))
		return;
	json_array_foreach(ju_arr(message, "runs"), i, run) {
		_cleanup_free_ char *key = xasprintf("%s.%s", ju_str(run, "rs", ""), ju_str(run, "method", ""));

		if (!ju_bool(run, "ok", false))
			continue;
		if (!ju_arr(f->history, key))
			ju_set_new(f->history, key, json_array());
		ju_push(ju_arr(f->history, key), ju_pack("[I,f]", (json_int_t)ju_int(entry, "from", 0),
							 json_number_value(json_object_get(run, "ms"))));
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

static void end_method(void *ctx, const struct simulation_run *run, struct simulation_end *ret)
{
	struct simulate *f = ctx;
	_cleanup_free_ char *key = xasprintf("%s.%s", run->rs, run->method);
	double ms = median_ms(ju_arr(f->history, key), run->node);

	if (ms < 0)
		ms = median_ms(ju_arr(f->history, key), 0);
	ret->measured = ms >= 0;
	ret->ms = ret->measured ? (int64_t)(ms + 0.5) : 0;
}

/* ---- life ---- */

struct simulate *simulate_free(struct simulate *f)
{
	if (!f)
		return NULL;
	simulation_free(f->r);
	json_decref(f->snapshot);
	json_decref(f->status);
	json_decref(f->history);
	json_decref(f->names);
	json_decref(f->before);
	free(f->requests);
	free(f);
	return NULL;
}

static void load_tables(struct simulate *f)
{
	json_t *v;
	size_t i;

	json_array_foreach(ju_arr(f->snapshot, "tables"), i, v) {
		const json_t *data = ju_obj(v, "data");

		simulation_table(f->r, ju_str(v, "table", ""), (uint64_t)ju_int(v, "generation", 0), data);
		if (!streq(ju_str(v, "table", ""), "infrastructure"))
			continue;
		for (unsigned id = infra_next_node(data, 0); id; id = infra_next_node(data, id))
			ju_set_strf(f->names, infra_node(data, id, NODE_NAME), "%u", id);
	}
}

static int begin_simulation(const struct cmdline *line, struct simulate *f)
{
	const struct simulation_config config = { .wall_ms = ju_int(f->snapshot, "at", 0),
						 .detect_ms = (uint32_t)ju_int(f->snapshot, "detect_ms", 0),
						 .takeover_ms = (uint32_t)ju_int(f->snapshot, "takeover_ms", 0),
						 .heartbeat_ms = (uint32_t)ju_int(f->snapshot, "heartbeat_ms", 0),
						 .fenced = nodeset_from_json(ju_arr(f->snapshot, "fenced")),
						 .parked = nodeset_from_json(ju_arr(f->snapshot, "parked")),
						 .exposed = nodeset_from_json(ju_arr(f->snapshot, "exposed")),
						 .method = end_method, .ctx = f };
	struct err err = { 0 };
	json_t *status;

	f->r = simulation_new(&config);
	load_tables(f);
	if (simulation_continue(f->r, ju_obj(f->snapshot, "state"), &err) < 0)
		return command_failed(line, EXIT_STATE, "look ahead", err.text);
	if (!simulation_rgm(f->r))
		return command_failed(line, EXIT_NOT_MEMBER, "look ahead", "the cluster has no member");
	f->members = simulation_members(f->r);
	status = rgm_status(simulation_rgm(f->r));
	f->before = json_incref(ju_arr(status, "groups"));
	(void)json_array_extend(f->before, ju_arr(status, "device_groups"));
	for (size_t i = 0; i < json_array_size(ju_arr(status, "containers")); i++) {
		const json_t *container = json_array_get(ju_arr(status, "containers"), i);
		uint32_t id = (uint32_t)ju_int(container, "id", 0);

		ju_set_strf(f->names, ju_str(container, "name", ""), "%u", id);
		f->containers |= ju_bool(container, "member", false) ? node_bit(id) : 0;
	}
	json_decref(status);
	return EXIT_OK;
}

int simulate_new(const struct cmdline *line, struct simulate **ret)
{
	struct simulate *f = xcalloc(1, sizeof *f);
	json_t *journal = NULL, *entry;
	size_t i;
	int r;

	f->history = json_object();
	f->names = json_object();
	r = client_call(line, "read the state of the cluster", "org.parhelion.Cluster.Snapshot", NULL, &f->snapshot);
	if (r == EXIT_OK)
		r = client_call(line, "read the status", "org.parhelion.Cluster.Status", NULL, &f->status);
	if (r == EXIT_OK)
		r = client_call(line, "read the journal", "org.parhelion.Cluster.Journal", ju_pack("{si}", "since_ms", 0), &journal);
	json_array_foreach(ju_arr(journal, "entries"), i, entry)
		remember_runs(f, entry);
	json_decref(journal);
	if (r == EXIT_OK)
		r = begin_simulation(line, f);
	if (r != EXIT_OK) {
		simulate_free(f);
		return r;
	}
	*ret = f;
	return EXIT_OK;
}

struct simulation *simulate_simulation(struct simulate *f) { return f->r; }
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

/* ---- requests ---- */

void simulate_ask(struct simulate *f, const json_t *request)
{
	uint32_t self = simulate_node(f, ju_str(f->snapshot, "self", ""));
	const struct passwd *user = getpwuid(geteuid());
	_cleanup_free_ char *by = xasprintf("%s@%s", user ? user->pw_name : "somebody", ju_str(f->snapshot, "self", ""));

	if (f->settled)
		f->request_count = 0;
	f->settled = false;
	f->requests = xrealloc(f->requests, (f->request_count + 1) * sizeof *f->requests);
	f->requests[f->request_count++] = simulation_request(f->r, self ? self : nodeset_next(f->members, 0), request, by);
}

void simulate_settle(struct simulate *f)
{
	struct err err = { 0 };

	if (simulation_settle(f->r, &err) < 0)
		(void)snprintf(f->trouble, sizeof f->trouble, "%s", err.text);
	f->settled = true;
}

int64_t simulate_answer(const struct simulate *f, size_t i, char **ret_reason)
{
	const json_t *facts = simulation_facts(f->r);
	json_t *fact;
	size_t k;

	json_array_foreach((json_t *)facts, k, fact)
		if (streq(ju_str(fact, "e", ""), "answer") && i < f->request_count && ju_int(fact, "request", 0) == f->requests[i]) {
			*ret_reason = xstrdup(ju_str(fact, "text", ""));
			return ju_int(fact, "code", 0);
		}
	*ret_reason = xstrdup("the simulation does not end: it waits for something that does not happen by itself");
	return SCHA_ERR_TIMEOUT;
}

/* ---- what it means for each group ---- */

static json_t *online_nodes(const json_t *group)
{
	json_t *nodes = json_array(), *v;
	size_t i;

	json_array_foreach(ju_arr(group, "nodes"), i, v)
		if (streq(ju_str(v, "state", ""), "ONLINE") || streq(ju_str(v, "state", ""), "ONLINE_FAULTED") ||
		    streq(ju_str(v, "state", ""), "PENDING_ONLINE_BLOCKED"))
			ju_push(nodes, ju_string(ju_str(v, "node", "")));
	return nodes;
}

static void drop_name(json_t *names, const char *name, bool with_containers)
{
	for (size_t i = json_array_size(names); i-- > 0;) {
		const char *other = json_string_value(json_array_get(names, i));

		if (with_containers ? timeline_is_on(other, name) : streq(other, name))
			json_array_remove(names, i);
	}
}

/* The nodes where the group is online after this event. */
static void follow(json_t *online, const char *group, const json_t *fact)
{
	const char *e = ju_str(fact, "e", ""), *state = ju_str(fact, "state", ""), *node = ju_str(fact, "node", "");

	if (streq(e, "node") && (streq(state, "dies") || streq(state, "dead") || streq(state, "left"))) {
		drop_name(online, node, true);
	} else if (streq(e, "group") && streq(ju_str(fact, "rg", ""), group)) {
		drop_name(online, node, false);
		if (streq(state, "ONLINE") || streq(state, "ONLINE_FAULTED") || streq(state, "PENDING_ONLINE_BLOCKED"))
			ju_push(online, ju_string(node));
	}
}

static int64_t last_ms(const struct simulate *f)
{
	const json_t *facts = simulation_facts(f->r);
	size_t n = json_array_size(facts);

	return n ? ju_int(json_array_get(facts, n - 1), "at", 0) : 0;
}

/* Is a node of the group lost in this simulation? */
static bool is_taken_over(const struct simulate *f, const json_t *nodes)
{
	json_t *fact, *node;
	size_t i, k;

	json_array_foreach((json_t *)simulation_facts(f->r), i, fact)
		json_array_foreach((json_t *)nodes, k, node)
			if (streq(ju_str(fact, "e", ""), "node") && streq(ju_str(fact, "state", ""), "dead") &&
			    timeline_is_on(json_string_value(node), ju_str(fact, "node", "")))
				return true;
	return false;
}

/* NULL: the group is not affected.  interrupted_ms: time without any online node; back: it is online again. */
static json_t *group_story(const struct simulate *f, const json_t *group)
{
	const char *name = ju_str(group, "name", "");
	json_t *before = online_nodes(group), *now = json_deep_copy(before), *fact, *ret = NULL;
	int64_t down_since = -1, down_ms = 0;
	bool was = json_array_size(before) > 0;
	size_t i;

	json_array_foreach((json_t *)simulation_facts(f->r), i, fact) {
		follow(now, name, fact);
		if (was && !json_array_size(now) && down_since < 0)
			down_since = ju_int(fact, "at", 0);
		if (json_array_size(now) && down_since >= 0) {
			down_ms += ju_int(fact, "at", 0) - down_since;
			down_since = -1;
		}
	}
	if (!json_equal(before, now) || down_ms || down_since >= 0)
		ret = ju_pack("{ss,sO,sO,sb,sb,sI}", "group", name, "before", before, "after", now, "interrupted",
			      down_ms > 0 || down_since >= 0, "back", down_since < 0, "interrupted_ms",
			      (json_int_t)(down_ms + (down_since >= 0 ? last_ms(f) - down_since : 0)));
	if (ret && is_taken_over(f, before))
		ju_set_new(ret, "takeover", takeover_of(f->status, group));
	json_decref(before);
	json_decref(now);
	return ret;
}

static void add_name(json_t *names, const char *name)
{
	json_t *v;
	size_t i;

	json_array_foreach(names, i, v)
		if (streq(json_string_value(v), name))
			return;
	ju_push(names, ju_string(name));
}

json_t *simulate_json(const struct simulate *f)
{
	json_t *groups = json_array(), *restarted = json_array(), *unknown = json_array(), *v;
	size_t i;

	json_array_foreach(f->before, i, v) {
		json_t *story = group_story(f, v);

		if (story)
			ju_push(groups, story);
	}
	json_array_foreach((json_t *)simulation_facts(f->r), i, v) {
		_cleanup_free_ char *name = xasprintf("%s.%s", ju_str(v, "rs", ""), ju_str(v, "method", ""));

		if (!streq(ju_str(v, "e", ""), "run"))
			continue;
		if (streq(ju_str(v, "method", ""), "Start") || streq(ju_str(v, "method", ""), "Prenet_start"))
			add_name(restarted, ju_str(v, "rs", ""));
		if (!ju_bool(v, "measured", false))
			add_name(unknown, name);
	}
	return ju_pack("{sO,so,so,sf,so}", "steps", (json_t *)simulation_facts(f->r), "groups", groups, "resources_restarted", restarted,
		       "seconds", (double)last_ms(f) / 1000, "no_history", unknown);
}

/* ---- printing ---- */

static char *names_text(const json_t *names)
{
	return json_array_size(names) ? names_joined(names, ", ") : xstrdup("no node");
}

static const struct { const char *state, *text; } node_texts[] = {
	{ "dies", "dies" }, { "lost", "is detected as missing" }, { "dead", "is known to be dead" },
	{ "left", "has left" }, { "stays", "stays, because its groups could not be moved away" }, { "panics", "panics" }, { "joins", "joins" },
};

static char *step_text(const json_t *step)
{
	const char *e = ju_str(step, "e", ""), *node = ju_str(step, "node", ""), *what = ju_str(step, "do", "");

	for (size_t i = 0; streq(e, "node") && i < ARRAY_SIZE(node_texts); i++)
		if (streq(node_texts[i].state, ju_str(step, "state", "")))
			return xasprintf("%s %s", node, node_texts[i].text);
	if (streq(e, "decision") && (streq(what, "online") || streq(what, "offline")))
		return xasprintf("%s goes %s on %s: %s", ju_str(step, "rg", ""), what, node, ju_str(step, "why", ""));
	if (streq(e, "decision") && streq(what, "rest"))
		return xasprintf("%s: %s", ju_str(step, "rg", ""), ju_str(step, "why", ""));
	if (streq(e, "run") && ju_str(step, "fails", NULL))
		return xasprintf("%s: %s of %s fails: %s", node, ju_str(step, "method", ""), ju_str(step, "rs", ""), ju_str(step, "fails", ""));
	if (streq(e, "run") && ju_bool(step, "measured", false))
		return xasprintf("%s: %s of %s, %.3f s", node, ju_str(step, "method", ""), ju_str(step, "rs", ""),
				 (double)ju_int(step, "ms", 0) / 1000);
	if (streq(e, "run"))
		return xasprintf("%s: %s of %s, no history", node, ju_str(step, "method", ""), ju_str(step, "rs", ""));
	if (streq(e, "group") && (strncmp(ju_str(step, "state", ""), "PENDING_O", 9) != 0 || strstr(ju_str(step, "state", ""), "BLOCKED")))
		return xasprintf("%s is %s on %s", ju_str(step, "rg", ""), ju_str(step, "state", ""), node);
	return NULL;
}

static void print_group(const json_t *story)
{
	_cleanup_free_ char *before = names_text(ju_arr(story, "before")), *after = names_text(ju_arr(story, "after"));
	double seconds = (double)ju_int(story, "interrupted_ms", 0) / 1000;

	(void)printf("  %s: online on %s, before on %s", ju_str(story, "group", ""), after, before);
	if (!ju_bool(story, "interrupted", false))
		(void)printf("\n");
	else if (ju_bool(story, "back", false))
		(void)printf("; interrupted for %.3f s\n", seconds);
	else
		(void)printf("; interrupted, and not online again\n");
	if (ju_obj(story, "takeover")) {
		_cleanup_free_ char *text = takeover_text(ju_obj(story, "takeover"));
		const char *cure = ju_str(ju_obj(story, "takeover"), "cure", "");

		(void)printf("    takeover %s%s%s\n", text, *cure ? "; to improve: " : "", cure);
	}
}

static void print_sum(const json_t *sum)
{
	size_t interrupted = 0, lost = 0, i;
	bool unknown = json_array_size(ju_arr(sum, "no_history")) > 0;
	json_t *v;

	json_array_foreach(ju_arr(sum, "groups"), i, v) {
		interrupted += ju_bool(v, "interrupted", false);
		lost += ju_bool(v, "interrupted", false) && !ju_bool(v, "back", false);
	}
	(void)printf("Groups interrupted: %zu, of these not online again: %zu. Resources restarted: %zu. Complete after %s%.3f s.\n",
		     interrupted, lost, json_array_size(ju_arr(sum, "resources_restarted")), unknown ? "at least " : "",
		     json_real_value(json_object_get(sum, "seconds")));
	if (unknown) {
		_cleanup_free_ char *names = names_text(ju_arr(sum, "no_history"));

		(void)printf("No history, assumed to take 0 s: %s.\n", names);
	}
}

void simulate_print(const struct simulate *f)
{
	json_t *sum, *v;
	size_t i, steps = 0;

	(void)printf("What would happen:\n");
	if (!f) {
		(void)printf("  nothing\n");
		return;
	}
	sum = simulate_json(f);
	json_array_foreach(ju_arr(sum, "steps"), i, v) {
		_cleanup_free_ char *text = step_text(v), *at = xasprintf("  +%.3f", (double)ju_int(v, "at", 0) / 1000);

		if (!text)
			continue;
		print_padded(TIME_WIDTH, at);
		(void)printf("%s\n", text);
		steps++;
	}
	if (!steps)
		(void)printf("  nothing\n");
	if (json_array_size(ju_arr(sum, "groups")))
		(void)printf("Groups:\n");
	json_array_foreach(ju_arr(sum, "groups"), i, v)
		print_group(v);
	print_sum(sum);
	if (f->trouble[0])
		(void)printf("%s\n", f->trouble);
	json_decref(sum);
}
