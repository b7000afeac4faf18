/* cluster service move, and cluster service restart. */
#include "base/dependency.h"
#include "cmd/common/client.h"
#include "cmd/groups/steps.h"
#include "cmd/services/service.h"
#include "observe/events/status.h"

/* NULL: there is none. */
static const char *next_node(const struct objects *objects, const struct group_status *group)
{
	FOR_ALL(on, group->nodes) {
		const struct node_status *node = FIND(objects->status->nodes, name, on->node);

		if (node && node->member && !*node->standby && streq(on->state, "OFFLINE") &&
		    !group_is_unfit_on(group, on->node))
			return on->node;
	}
	return NULL;
}

static int move(const struct cmdline *line, const char *what, const struct objects *objects,
		const struct resource_config *service)
{
	const char *node =
		cmdline_get(line, 'n') ?: next_node(objects, group_status(objects, service->group));
	struct strlist words = { 0 };
	int code;

	if (streq(group_prop(group_config(objects, service->group), "RG_mode"), "Scalable"))
		return command_failed(line, EXIT_STATE, what,
				      "it runs on all its nodes; change them with cluster service set -n");
	if (!node)
		return command_failed(line, EXIT_STATE, what,
				      "no other node can take it now; see cluster service status");
	step_words(&words, cmdline_has(line, OPT_UNFIT) ? "clresourcegroup switch --force -n"
							: "clresourcegroup switch -n");
	strlist_add(&words, node);
	strlist_add(&words, service->group);
	code = step_in_time(line, &words);
	return step_exit(code);
}

static int wait_for(const struct cmdline *line, const char *command, const struct strlist *names)
{
	struct strlist words = { 0 };

	step_words(&words, command);
	FOR_ALL(name, *names)
		strlist_add(&words, name);
	return step_in_time(line, &words);
}

/* The resources that the cluster would not leave enabled without those in `names`. */
static void add_dependents(const struct objects *objects, struct strlist *names)
{
	_cleanup_list_ struct resource_config_list all = objects_resources(objects);

	for (size_t i = 0; i < names->n; i++)
		FOR_ALL(rs, all) {
			_cleanup_(strlist_done) struct strlist needed = { 0 };

			dependency_names(resource_prop(rs, "Resource_dependencies")->value, &needed);
			dependency_names(resource_prop(rs, "Resource_dependencies_restart")->value, &needed);
			if (rs->enabled && strlist_has(&needed, names->v[i]) && !strlist_has(names, rs->name))
				strlist_add(names, rs->name);
		}
}

/* Other services in its group go on, unless they depend on it.  A failure must not leave it disabled. */
int step_restart(const struct cmdline *line, const struct objects *objects,
		 const struct resource_config *service)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	bool is_alone = !service_companion(objects, service);
	int stopped, started;

	strlist_add(&names, is_alone ? service->group : service->name);
	if (is_alone)
		return wait_for(line, "clresourcegroup restart", &names);
	add_dependents(objects, &names);
	stopped = wait_for(line, "clresource disable", &names);
	started = wait_for(line, "clresource enable", &names);
	return stopped ?: started;
}

static int restart(const struct cmdline *line, const char *what, const struct objects *objects,
		   const struct resource_config *service)
{
	_cleanup_(strlist_done) struct strlist masters = { 0 };
	_cleanup_free_ char *why =
		xasprintf("it runs on no node; start it: clresourcegroup online -e %s", service->group);
	int code;

	group_masters(objects, service->group, &masters);
	if (!masters.n || !service->enabled)
		return command_failed(line, EXIT_STATE, what, why);
	code = step_restart(line, objects, service);
	return step_exit(code);
}

static int on_service(const struct cmdline *line, const char *verb, typeof(move) *run)
{
	_cleanup_free_ char *what = xasprintf("%s service %s", verb, line->operands.v[0]);
	_cleanup_(objects_done) struct objects objects = { 0 };
	const struct resource_config *service;

	return objects_read(line, &objects) ?: client_need_current(line, what, objects.status)
	       ?: service_find(line, what, &objects, line->operands.v[0], &service) ?: run(line, what, &objects, service);
}

int cluster_service_move(const struct cmdline *line)
{
	return on_service(line, "move", move);
}

int cluster_service_restart(const struct cmdline *line)
{
	return on_service(line, "restart", restart);
}
