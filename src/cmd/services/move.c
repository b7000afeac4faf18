/* cluster service move, restart, stop and start. */
#include "cmd/common/client.h"
#include "cmd/groups/steps.h"
#include "cmd/services/order.h"
#include "observe/events/status.h"

/* instances: of a service with a hot standby; else NULL.  Returns NULL if there is none. */
static const char *next_node(const struct objects *objects, const struct group_status *group,
			     const struct resource_status *instances)
{
	FOR_ALL(on, group->nodes) {
		const struct node_status *node = FIND(objects->status->nodes, name, on->node);

		if (node && node->member && !*node->standby && streq(on->state, "OFFLINE") &&
		    !group_is_unfit_on(group, on->node) &&
		    (!instances || streq(resource_on(instances, on->node)->status, "OK")))
			return on->node;
	}
	return NULL;
}

static int move(const struct cmdline *line, const char *what, const struct objects *objects,
		const struct resource_config *service)
{
	const char *front = service_front(objects, service), *group = front ?: service->group;
	const char *node = cmdline_get(line, 'n')
				   ?: next_node(objects, group_status(objects, group),
						front ? resource_status(objects, service->name) : NULL);
	struct strlist words = { 0 };
	int code;

	if (!node)
		return command_failed(line, EXIT_STATE, what,
				      "no other node can take it now; see cluster service status");
	step_words(&words, cmdline_has(line, OPT_UNFIT) ? "clresourcegroup switch --force -n"
							: "clresourcegroup switch -n");
	strlist_add(&words, node);
	strlist_add(&words, group);
	code = step_in_time(line, &words);
	return step_exit(code);
}

static int run_command(const struct cmdline *line, const char *command, const char *name)
{
	struct strlist words = { 0 };
	int code;

	step_words(&words, command);
	strlist_add(&words, name);
	code = step_in_time(line, &words);
	return step_exit(code);
}

/* Other services in its group go on, unless they depend on it. */
static int restart(const struct cmdline *line, const char *what, const struct objects *objects,
		   const struct resource_config *service)
{
	_cleanup_(service_order_done) struct service_order order = { &operation_service_restart, objects,
								     service->name,
								     .facts.group = service->group };
	_cleanup_(strlist_done) struct strlist masters = { 0 };
	_cleanup_free_ char *why =
		xasprintf("it runs on no node; start it: cluster service start %s", service->name);

	group_masters(objects, service->group, &masters);
	if (!masters.n || !service->enabled)
		return command_failed(line, EXIT_STATE, what, why);
	order.facts.front = service_front(objects, service);
	if (order.facts.front) {
		order.facts.watch_ms = SERVICE_WATCH_MS;
		order_restart(line, &order, service);
		return order_run(line, &order);
	}
	if (!service_companion(objects, service))
		return run_command(line, "clresourcegroup restart", service->group);
	if (cmdline_has(line, OPT_SHOW_ONLY) || masters.n > 1) {
		order_restart(line, &order, service);
		return order_run(line, &order);
	}
	return request_run(
		line,
		ju_pack("{ss,ss,ss}", "op", "resource_restart", "rs", service->name, "node", masters.v[0]),
		"%s", what);
}

static bool needs(const struct resource_config *user, const struct resource_config *service)
{
	_cleanup_free_ char *names = service_needs(user);

	return text_has_word(names, ",", service->name);
}

/* The cluster would refuse, too, but name only one dependent service, and no cure. */
static int refuse_if_needed(const struct cmdline *line, const char *what, const struct objects *objects,
			    const struct resource_config *service)
{
	_cleanup_(strlist_done) struct strlist users = { 0 };
	_cleanup_free_ char *names = NULL, *why = NULL;

	FOR_ALL(group, objects->config->groups)
		FOR_ALL(user, group->resources)
			if (user->enabled && resource_is_service(user) && needs(user, service))
				strlist_add(&users, user->name);
	if (!users.n || !service->enabled)
		return EXIT_OK;
	names = strlist_join(&users, " and ");
	why = xasprintf("it is needed by %s; first run: cluster service stop %s", names, users.v[0]);
	return command_failed(line, EXIT_REFUSED, what, why);
}

/* It stays stopped, also after a reboot of the cluster.  Its address and its data stay. */
static int stop(const struct cmdline *line, const char *what, const struct objects *objects,
		const struct resource_config *service)
{
	return refuse_if_needed(line, what, objects, service)
		       ?: run_command(line, "clresource disable", service->name);
}

/* front: the group of its address; may be NULL. */
static int start_all(const struct cmdline *line, const struct resource_config *service, const char *front)
{
	const char *const groups[] = { service->group, front, NULL };
	int code;

	steps_begin(line);
	code = step_on(line, "clresource enable", service->name);
	for (const char *const *group = groups; *group; group++) {
		step_print(line, "clresourcegroup online -M", *group);
		step_start_group(line, *group);
	}
	return steps_end(line, code);
}

static int start(const struct cmdline *line, const char *what, const struct objects *objects,
		 const struct resource_config *service)
{
	_cleanup_(strlist_done) struct strlist masters = { 0 };
	const struct resource_status *status = resource_status(objects, service->name);
	const char *front = service_front(objects, service);

	if (front && !group_is_wanted(group_status(objects, front)))
		return start_all(line, service, front);
	group_masters(objects, service->group, &masters);
	if (masters.n && service->enabled && FIND(status->nodes, state, "START_FAILED"))
		return restart(line, what, objects, service);
	if (masters.n)
		return run_command(line, "clresource enable", service->name);
	if (service->enabled && !service->disabled_on.n)
		return run_command(line, "clresourcegroup online -M", service->group);
	return start_all(line, service, NULL);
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

int cluster_service_start(const struct cmdline *line)
{
	return on_service(line, "start", start);
}

int cluster_service_stop(const struct cmdline *line)
{
	return on_service(line, "stop", stop);
}
