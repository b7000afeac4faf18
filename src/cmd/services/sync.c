/* cluster service sync.  src/node/files/README.md has its steps. */
#include <stdio.h>

#include "base/json.h"
#include "base/plain.h"
#include "cmd/cluster/cluster.h"
#include "cmd/groups/resource_tool.h"
#include "cmd/groups/steps.h"
#include "cmd/jobs/job.h"
#include "cmd/services/order.h"
#include "core/ops/service_state.h"
#include "observe/events/status.h"

#define OPT_FORCE 'F'

/* "": there was none.  Caller frees. */
static char *last_bundle(const struct cmdline *line, const char *group)
{
	_cleanup_shape_ const struct get_table_reply *table = NULL;

	(void)job_records_read(line, &table); /* after an error the next request fails, too */
	return xstrdup(synced_bundle(table ? table->data : NULL, group));
}

int service_forget_sync(const struct cmdline *line, const char *group)
{
	_cleanup_free_ char *last = last_bundle(line, group);

	if (!*last || cmdline_has(line, OPT_SHOW_ONLY))
		return EXIT_OK;
	return request_run(line, ju_pack("{ss}", "op", "service_forget"),
			   "forget the files of the earlier group %s", group);
}

struct sync {
	const struct cmdline *line;
	const char *what;
	const struct resource_config *service;
	struct strlist self, others, members, absent; /* its nodes */
	char *id;
	struct strlist differing; /* the others whose files would change */
	struct strlist editors;	  /* those with edits that would be replaced */
	struct strlist ahead;	  /* those with edits that stay */
	size_t changes, large;
};

static void sync_done(struct sync *s)
{
	strlist_done(&s->self);
	strlist_done(&s->others);
	strlist_done(&s->absent);
	strlist_done(&s->members);
	strlist_done(&s->differing);
	strlist_done(&s->editors);
	strlist_done(&s->ahead);
	free(s->id);
}

/* Gives the order to the nodes, and the output of each to take(), which may be NULL. */
static int order(struct sync *s, const struct strlist *nodes, const char *verb, const char *argument,
		 void (*take)(struct sync *s, const char *node, const char *output))
{
	_cleanup_free_ char *text = xasprintf("%s %s", verb, argument);
	_cleanup_shape_ const struct request_reply *reply = NULL;
	int r;

	if (!nodes->n)
		return EXIT_OK;
	r = resource_tool_run(s->line, &(struct tool_call){ s->service->name, "files", text, nodes, s->what },
			      &reply);
	if (r != EXIT_OK)
		return r;
	FOR_ALL(node, *nodes) {
		const struct tool_result *result = FIND(reply->tool_output, node, node);
		_cleanup_free_ char *what = xasprintf("%s on %s", s->what, node);
		_cleanup_free_ char *said = tool_result_text(result);

		if (!result || !result->ok)
			r = command_failed(s->line, EXIT_METHOD, what, said);
		else if (take)
			take(s, node, result->output);
	}
	return r;
}

static void take_id(struct sync *s, const char *node, const char *output)
{
	s->id = xstrndup(output, strcspn(output, "\n"));
}

/* This node has changes, too, if it has missed a sync. */
static void take_plan(struct sync *s, const char *node, const char *output)
{
	_cleanup_json_ json_t *json = json_loads(output, 0, NULL);
	_cleanup_shape_ const struct file_changes *plan = file_changes_read(json);

	FOR_ALL(change, plan->changes) {
		_cleanup_free_ char *path = plain_text(change->path);

		(void)printf("%s: %s %s%s\n", node, path, change->change,
			     change->is_edit ? " (it was edited there)" : "");
		s->large += change->is_large;
		if (change->is_large)
			continue;
		s->changes += !change->stays;
		if (change->stays || change->is_edit)
			strlist_add_once(change->stays ? &s->ahead : &s->editors, node);
		if (!change->stays && !strlist_has(&s->self, node))
			strlist_add_once(&s->differing, node);
	}
	if (plan->unlisted)
		(void)printf("%s: and %lld more\n", node, (long long)plan->unlisted);
}

static void take_result(struct sync *s, const char *node, const char *output)
{
	_cleanup_free_ char *said = plain_text(output);

	if (*said)
		(void)printf("%s: %s\n", node, said);
}

static void sort_nodes(struct sync *s, const struct objects *objects)
{
	FOR_ALL(on, group_status(objects, s->service->group)->nodes) {
		const struct node_status *node = FIND(objects->status->nodes, name, on->node);

		if (node)
			strlist_add(streq(on->node, objects->status->self) ? &s->self
				    : node->member			   ? &s->others
									   : &s->absent,
				    on->node);
	}
	FOR_ALL(node, s->self)
		strlist_add(&s->members, node);
	FOR_ALL(node, s->others)
		strlist_add(&s->members, node);
}

static int find_nodes(struct sync *s, const struct objects *objects)
{
	sort_nodes(s, objects);
	return s->self.n ? EXIT_OK
			 : command_failed(s->line, EXIT_STATE, s->what,
					  "the service cannot run on this node; run the command on the node "
					  "that has the right files");
}

/* Prints what these nodes do not compare or copy, and adds the exclusions that match there.  False: a node
 * has not told. */
static bool show_notes(const struct sync *s, const struct strlist *nodes, struct strlist *ret_matched)
{
	_cleanup_shape_ const struct request_reply *reply = NULL;
	_cleanup_(strlist_done) struct strlist shown = { 0 };
	bool is_complete = true;

	if (resource_tool_run(s->line,
			      &(struct tool_call){ s->service->name, "files", "notes", nodes, s->what },
			      &reply) != EXIT_OK)
		return false;
	FOR_ALL(result, reply->tool_output) {
		_cleanup_json_ json_t *json = json_loads(result->output, 0, NULL);
		_cleanup_shape_ const struct file_notes *told = file_notes_read(json);

		is_complete &= result->ok;
		FOR_ALL(pattern, told->matched)
			strlist_add(ret_matched, pattern);
		FOR_ALL(note, told->notes) {
			_cleanup_free_ char *text = plain_text(note);

			if (!strlist_has(&shown, note))
				command_note(s->line, "On %s, %s", result->node, text);
			strlist_add(&shown, note);
		}
	}
	return is_complete;
}

static int show_difference(struct sync *s)
{
	_cleanup_(strlist_done) struct strlist matched = { 0 };
	_cleanup_free_ char *nodes = NULL, *why = NULL;
	int r = order(s, &s->members, "plan", s->id, take_plan);

	if (r != EXIT_OK)
		return r;
	if (!s->changes && !s->ahead.n && !s->large)
		(void)puts("The other members have the same files.");
	(void)fflush(stdout);
	(void)show_notes(s, &s->self, &matched); /* the sync does not depend on them */
	nodes = strlist_join(s->editors.n ? &s->editors : &s->ahead, " and ");
	if (s->editors.n && !cmdline_has(s->line, OPT_FORCE))
		why = xasprintf("that would replace files that were edited on %s; run the command there, or "
				"add --force on the node with the right ones",
				nodes);
	else if (s->ahead.n && !s->changes)
		why = xasprintf(
			"no file was changed on this node; run the command on %s, or add --force to undo "
			"the changes there",
			nodes);
	else if (s->ahead.n)
		command_note(s->line, "To spread the changes of %s, run the command there, too", nodes);
	return why ? command_failed(s->line, EXIT_STATE, s->what, why) : EXIT_OK;
}

static int install(struct sync *s, const char *last)
{
	const char *group = s->service->group;
	int r = request_run(
		s->line,
		ju_pack("{ss,ss,ss,ss}", "op", "files_synced", "rg", group, "name", s->id, "other", last),
		"%s", s->what);

	return r ?: order(s, &s->self, "install", s->id, take_result) ?: order(s, &s->others, "install", s->id, take_result);
}

/* The files before the sync are those of a node that has others, best of one that serves.  NULL: there are
 * none.  Caller frees. */
static char *pack_old_files(const struct sync *s, const struct resource_status *service)
{
	_cleanup_shape_ const struct request_reply *reply = NULL;
	_cleanup_(strlist_done) struct strlist one = { 0 };
	const char *best = NULL;

	FOR_ALL(node, s->differing)
		if (!best || resource_runs_on(resource_on(service, node)))
			best = node;
	if (!best)
		return NULL;
	strlist_add(&one, best);
	if (resource_tool_run(s->line, &(struct tool_call){ service->name, "files", "pack ", &one, s->what },
			      &reply) != EXIT_OK ||
	    !reply->tool_output.n || !reply->tool_output.v[0]->ok)
		return NULL;
	return xstrndup(reply->tool_output.v[0]->output, strcspn(reply->tool_output.v[0]->output, "\n"));
}

static int install_and_reload(const struct sync *s, struct service_order *order, const char *last)
{
	_cleanup_free_ char *before = NULL;

	if (resource_prop(s->service, "Reload_command")->json &&
	    !*resource_prop(s->service, "Reload_command")->value)
		order->facts.why_kept = "only the reload is missing; see cluster service restart";
	order_watch(s->line, order, true);
	if (order->facts.goes_back)
		before = pack_old_files(s, resource_status(order->objects, s->service->name));
	if (order->facts.goes_back && !before)
		order->facts.why_kept = "no other node had the earlier files";
	order->facts.goes_back = before;
	order->facts.sync =
		(struct service_sync){ .bundle = s->id, .last = last, .before = before, .nodes = s->members };
	order->facts.has.sync = true;
	return order_run(s->line, order);
}

/* Brings the findings in the status up to date. */
static int check_group(const struct sync *s)
{
	return request_run(s->line, ju_pack("{ss,s[s]}", "op", "cluster_check", "names", s->service->group),
			   "check %s", s->service->group);
}

/* A dry run of an empty change.  Unlike check_group(), it raises no alert for the files that still differ. */
static bool fails_validate_somewhere(const struct sync *s, const struct objects *objects)
{
	_cleanup_(requests_done) struct requests trial = { 0 };
	json_t *steps = json_array();

	FOR_ALL(rs, group_config(objects, s->service->group)->resources)
		ju_push(steps, ju_pack("{ss,ss}", "op", "resource_change", "rs", rs->name));
	requests_add(&trial, ju_pack("{ss,so,sb}", "op", "config_change", "steps", steps, "check", true),
		     "%s", s->what);
	return requests_send(s->line, &trial) == EXIT_OK && trial.v[0].code == EXIT_METHOD;
}

/* Files that the server refuses would leave no node on which it can start. */
static int need_valid_here(const struct sync *s)
{
	_cleanup_(objects_done) struct objects now = { 0 };
	int r = check_group(s) ?: objects_read(s->line, &now);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(finding, group_status(&now, s->service->group)->findings)
		if (streq(finding->check, "validate") && strlist_has(&s->self, finding->node)) {
			_cleanup_free_ char *why = xasprintf("%s would not start with the files of this node "
							     "(%s); correct them, or add --force",
							     finding->resource, finding->text);

			return command_failed(s->line, EXIT_METHOD, s->what, why);
		}
	return EXIT_OK;
}

static bool runs(const struct resource_status *service)
{
	FOR_ALL(on, service->nodes)
		if (resource_runs_on(on))
			return true;
	return false;
}

void service_review_files(const struct cmdline *line)
{
	_cleanup_free_ char *what = xasprintf("read the files of service %s", line->operands.v[0]),
			    *given = strlist_join(&line->values[OPT_EXCLUDE], ",");
	_cleanup_(strlist_done) struct strlist patterns = { 0 }, matched = { 0 };
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(sync_done) struct sync s = { .line = line, .what = what };

	if ((!cmdline_has(line, OPT_FILES) && !cmdline_has(line, OPT_EXCLUDE) &&
	     !cmdline_has(line, OPT_CONTAINER)) ||
	    cmdline_has(line, OPT_SHOW_ONLY) || objects_read(line, &objects) != EXIT_OK)
		return;
	s.service = resource_config(&objects, line->operands.v[0]);
	sort_nodes(&s, &objects);
	if (!s.members.n || !show_notes(&s, &s.members, &matched))
		return;
	strlist_split_list(&patterns, given);
	FOR_ALL(pattern, patterns)
		if (!strlist_has(&matched, pattern))
			command_note(
				line,
				"--exclude %s matches none of the compared files now. It takes a full path, "
				"or a name without \"/\"",
				pattern);
}

int cluster_service_sync(const struct cmdline *line)
{
	_cleanup_free_ char *what = xasprintf("sync service %s", line->operands.v[0]), *last = NULL;
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(sync_done) struct sync s = { .line = line, .what = what };
	_cleanup_(service_order_done) struct service_order reload = { &operation_service_sync, &objects,
								      line->operands.v[0] };
	bool is_suspect;
	int r = objects_read(line, &objects) ?: client_need_current(line, what, objects.status);

	if (r != EXIT_OK)
		return r;
	s.service = resource_config(&objects, line->operands.v[0]);
	if (!s.service->json)
		return command_failed(line, EXIT_NO_OBJECT, what,
				      "there is no service of this name; cluster service list shows them");
	if (!cmdline_has(line, OPT_RELOAD) && (cmdline_has(line, OPT_KEEP) || cmdline_has(line, OPT_GO_BACK)))
		return command_usage(line, "--keep and --go-back need --reload");
	r = order_check_options(line);
	if (r != EXIT_OK || order_meets_open(line, &reload, &r))
		return r;
	reload.facts.group = s.service->group;
	reload.facts.front = service_front(&objects, s.service);
	reload.facts.is_alone = !service_companion(&objects, s.service);
	last = last_bundle(line, s.service->group);
	r = find_nodes(&s, &objects)
		    ?: order(&s, &s.self, "pack", cmdline_has(line, OPT_FORCE) ? "force" : "", take_id);
	if (r != EXIT_OK)
		return r;
	r = show_difference(&s);
	is_suspect = r == EXIT_OK && s.changes && runs(resource_status(&objects, s.service->name)) &&
		     fails_validate_somewhere(&s, &objects);
	if (is_suspect && !cmdline_has(line, OPT_FORCE))
		r = need_valid_here(&s);
	if (r != EXIT_OK || cmdline_has(line, OPT_SHOW_ONLY)) {
		int dropped = order(&s, &s.self, "drop", s.id, NULL);

		return r ?: dropped;
	}
	r = cmdline_has(line, OPT_RELOAD) && runs(resource_status(&objects, s.service->name))
		    ? install_and_reload(&s, &reload, last)
		    : install(&s, last);
	FOR_ALL(node, s.absent)
		if (r == EXIT_OK)
			(void)printf("%s: gets the files when it is back\n", node);
	if (r == EXIT_OK && (is_suspect || group_status(&objects, s.service->group)->findings.n))
		r = check_group(&s);
	if (r == EXIT_OK && s.large)
		r = command_failed(
			line, EXIT_STATE, what,
			"the other files are in place, but large ones still differ; copy them with "
			"rsync, or leave them out with cluster service set --exclude");
	return r;
}
