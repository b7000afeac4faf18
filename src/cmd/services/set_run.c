/* Carries out "cluster service set". */
#include "cmd/common/client.h"
#include "cmd/groups/steps.h"
#include "cmd/services/set.h"

/* One change, which is made as a whole or not at all.  A dry run has disabled nothing, so only try_disabled()
 * can check what needs that. */
static int set_all(const struct cmdline *line, const struct service_change *c)
{
	int code;

	steps_begin(line);
	code = service_set_steps(line, c);
	if (!line->batch->steps.n ||
	    (cmdline_has(line, OPT_SHOW_ONLY) && (c->needs_disabling || c->moves_address))) {
		batch_done(line->batch);
		line->batch->is_open = false;
		return step_exit(code);
	}
	return steps_end(line, code);
}

/* names: none runs nothing. */
static int step_on_all(const struct cmdline *line, const char *command, const struct strlist *names)
{
	struct strlist words = { 0 };
	int code;

	if (!names->n)
		return EXIT_OK;
	step_words(&words, command);
	FOR_ALL(name, *names)
		strlist_add(&words, name);
	code = step_run(line, &words);
	return step_exit(code);
}

/* A dry run, so that a mistake stops nothing. */
static int try_disabled(const struct cmdline *line, const struct service_change *c,
			const struct strlist *enabled)
{
	struct batch batch = { .is_trial = true, .may_stop = true };
	struct cmdline trial = *line;
	int code;

	trial.batch = &batch;
	trial.count[OPT_SHOW_ONLY] = 1;
	steps_begin(&trial);
	code = step_on_all(&trial, "clresource disable", enabled);
	if (!code)
		code = steps_end(&trial, service_set_steps(&trial, c));
	batch_done(&batch);
	return code;
}

/* Step by step, because Validate of the service needs the storage online. */
static int add_data(const struct cmdline *line, struct service_change *c)
{
	_cleanup_free_ char *storage = service_part_name(c->service->name, PART_STORAGE);
	_cleanup_free_ char *depend =
		xasprintf("clresource set -p Resource_dependencies_offline_restart+=%s", storage);
	int r = service_data_plan(line, c->objects, &c->data), code;

	if (r != EXIT_OK || !c->data.directory)
		return r;
	code = c->data.disks ? step_device_group(line, &c->data) : 0;
	code = code ?: service_set_group(line, c) ?: step_storage(line, c->objects, &c->data, c->service->group, storage);
	code = code ?: step_on(line, depend, c->service->name);
	return step_exit(code);
}

/* The resources are enabled again, also if the change is refused. */
static int set_while_disabled(const struct cmdline *line, struct service_change *c)
{
	_cleanup_list_ struct resource_config_list all = objects_resources(c->objects);
	_cleanup_(strlist_done) struct strlist related = { 0 }, enabled = { 0 };
	int r, again;

	strlist_add(&related, c->moves_address ? c->address->name : c->service->name);
	resources_add_related(&all, true, &related);
	FOR_ALL(name, related)
		if (resource_config(c->objects, name)->enabled)
			strlist_add(&enabled, name);
	r = try_disabled(line, c, &enabled);
	if (r != EXIT_OK)
		return r;
	r = step_on_all(line, "clresource disable", &enabled) ?: add_data(line, c) ?: set_all(line, c);
	again = step_on_all(line, "clresource enable", &enabled);
	return r ?: again;
}

static int set_while_running(const struct cmdline *line, const struct service_change *c)
{
	_cleanup_(strlist_done) struct strlist masters = { 0 };
	int code = set_all(line, c);

	group_masters(c->objects, c->service->group, &masters);
	if (code || !c->needs_restart || !masters.n || !c->service->enabled)
		return code;
	code = step_restart(line, c->objects, c->service);
	if (code)
		command_note(line,
			     "The change is made, but the restart has failed; see cluster service log %s",
			     c->service->name);
	return step_exit(code);
}

/* The change may be the cure for a start that hangs, or that has failed everywhere. */
static int set_and_start(const struct cmdline *line, const struct service_change *c)
{
	int r = service_end_start(line, c->objects, c->service->group) ?: set_all(line, c);
	int code = step_on(line, "clresourcegroup online", c->service->group);

	return r ?: step_exit(code);
}

static bool fails_to_start(const struct service_change *c)
{
	const struct group_status *group = group_status(c->objects, c->service->group);
	_cleanup_(strlist_done) struct strlist masters = { 0 };

	group_masters(c->objects, group->name, &masters);
	if (FIND(resource_status(c->objects, c->service->name)->nodes, state, "STARTING"))
		return FIND(group->nodes, state, "PENDING_ONLINE");
	return !masters.n && group->managed && !group->admin_offline && !group->suspended;
}

int service_set_run(const struct cmdline *line, const char *what, struct service_change *c)
{
	int r = EXIT_OK;

	if (c->needs_disabling || c->moves_address)
		return set_while_disabled(line, c);
	if (c->mends_start && fails_to_start(c))
		return set_and_start(line, c);
	if (!c->needs_restart) {
		_cleanup_free_ char *ports =
			cmdline_has(line, OPT_PORT) ? service_port_list(line, true) : NULL;

		r = service_try_checks(line, what, c->objects, c->service,
				       ports && c->address->json ? ports : "");
	}
	return r ?: set_while_running(line, c);
}
