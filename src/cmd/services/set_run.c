/* Carries out "cluster service set": as one request if the service goes on as it is, else as an operation. */
#include "cmd/common/client.h"
#include "cmd/groups/steps.h"
#include "cmd/services/order.h"
#include "cmd/services/set.h"
#include "observe/events/status.h"

static bool runs(const struct service_change *c)
{
	_cleanup_(strlist_done) struct strlist masters = { 0 };

	group_masters(c->objects, c->service->group, &masters);
	return masters.n;
}

/* ---- while it is disabled ---- */

/* A dry run, so that a mistake stops nothing. */
static int try_disabled(const struct cmdline *line, const struct service_change *c,
			const struct strlist *enabled)
{
	struct batch batch = { .is_trial = true, .may_stop = true };
	struct cmdline trial = *line;
	_cleanup_free_ char *names = strlist_join(enabled, " "),
			    *disable = xasprintf("clresource disable %s", names);
	struct strlist words = { 0 };
	int code = 0;

	trial.batch = &batch;
	trial.count[OPT_SHOW_ONLY] = 1;
	steps_begin(&trial);
	if (enabled->n) {
		step_words(&words, disable);
		code = step_run(&trial, &words);
	}
	code = steps_end(&trial, code ?: service_set_steps(&trial, c));
	batch_done(&batch);
	return code;
}

/* code: of the steps in the open batch. */
static int take_batch(const struct cmdline *line, struct service_order *order, int code)
{
	order_batch(line, order, no_service_edit);
	return step_exit(code);
}

/* Request by request, because Validate of the service needs the storage online. */
static int add_data(const struct cmdline *line, const struct service_change *c, struct service_order *order)
{
	_cleanup_free_ char *storage = service_part_name(c->service->name, PART_STORAGE);
	_cleanup_free_ char *depend =
		xasprintf("clresource set -p Resource_dependencies_offline_restart+=%s", storage);
	int r = order_device_group(line, order, &c->data);

	order->facts.is_one_way = true;
	order->facts.why_kept = "it may have written to its new data directory";
	steps_begin(line);
	r = r ?: take_batch(line, order, service_set_group(line, c));
	steps_begin(line);
	r = r
		    ?: take_batch(line, order,
				  step_storage(line, c->objects, &c->data, c->service->group, storage));
	steps_begin(line);
	return r ?: take_batch(line, order, step_on(line, depend, c->service->name));
}

/* The storage stays online, because other services of the group may use it. */
static int add_directories(const struct cmdline *line, const struct service_change *c,
			   struct service_order *order)
{
	struct strlist words = { 0 };
	int r;

	order->facts.is_one_way = true;
	order->facts.why_kept = "it may have written to its new data directory";
	order_volume_copy(line, order, &c->data);
	step_words(&words, "clresource set -p");
	strlist_take(&words, xasprintf("FilesystemMountPoints=%s", c->data.point));
	strlist_add(&words, "-p");
	strlist_take(&words, xasprintf("Directories_on=%s", c->data.directory));
	strlist_add(&words, c->storage->name);
	steps_begin(line);
	r = take_batch(line, order, step_run(line, &words));
	if (runs(c) && c->storage->enabled)
		order_volume_proof(order, &c->data);
	return r;
}

static int order_while_disabled(const struct cmdline *line, struct service_change *c,
				struct service_order *order)
{
	_cleanup_list_ struct resource_config_list all = objects_resources(c->objects);
	_cleanup_(strlist_done) struct strlist related = { 0 }, enabled = { 0 };
	int r, code;

	strlist_add(&related, c->moves_address ? c->address->name : c->service->name);
	resources_add_related(&all, true, &related);
	FOR_ALL(name, related)
		if (resource_config(c->objects, name)->enabled)
			strlist_add(&enabled, name);
	r = try_disabled(line, c, &enabled)
		    ?: c->storage->json ? EXIT_OK
					: service_data_plan(line, c->objects, &c->data);
	if (r != EXIT_OK)
		return r;
	if (c->storage->json && c->data.further.n)
		order_volume_check(order, &c->data);
	order_switch_resources(line, order, &enabled, false);
	if (c->storage->json)
		r = c->data.further.n ? add_directories(line, c, order) : EXIT_OK;
	else
		r = c->data.directory ? add_data(line, c, order) : EXIT_OK;
	steps_begin(line);
	code = r ? 0 : service_set_steps(line, c);
	order_batch(line, order, (struct service_edit){ .was_checked = true });
	order_switch_resources(line, order, &enabled, true);
	if (order->facts.front && c->moves_address) /* it may have bound the old one */
		order_restart(line, order, c->service);
	return r ?: step_exit(code);
}

/* ---- while it runs, or fails to start ---- */

static bool fails_to_start(const struct service_change *c)
{
	const struct group_status *group = group_status(c->objects, c->service->group);

	if (FIND(resource_status(c->objects, c->service->name)->nodes, state, "STARTING"))
		return !(group_has_standbys(group_config(c->objects, group->name)) &&
			 FIND(group->nodes, state, "ONLINE")) &&
		       FIND(group->nodes, state, "PENDING_ONLINE");
	return !runs(c) && group_is_wanted(group) && !group->suspended;
}

/* The change may be the cure for a start that hangs, or that has failed everywhere.  The cluster checks no
 * change during a start. */
static int order_with_start(const struct cmdline *line, const struct service_change *c,
			    struct service_order *order)
{
	const char *group = c->service->group;
	int code;

	steps_begin(line);
	code = service_set_steps(line, c);
	if (code || cmdline_has(line, OPT_SHOW_ONLY))
		code = steps_end(line, code);
	order_batch(line, order, no_service_edit);
	order->facts.ends_start = true;
	step_print(line, "clresourcegroup online", group);
	order_request(order, ju_pack("{ss,ss,sb}", "op", "group_switch", "rg", group, "preferred", true),
		      true);
	return code;
}

static int try_checks(const struct cmdline *line, const char *what, const struct service_change *c)
{
	_cleanup_free_ char *ports = cmdline_has(line, OPT_PORT) ? service_port_list(line, true) : NULL;

	return service_try_checks(line, what, c->objects, c->service, ports && c->address->json ? ports : "");
}

/* Only a restart, or another way to check it, can make a service fail. */
static bool can_fail(const struct cmdline *line, const struct service_change *c)
{
	bool checks_change =
		cmdline_has(line, OPT_PROBE) || cmdline_has(line, OPT_PORT) || cmdline_has(line, 'p');

	return runs(c) && c->service->enabled &&
	       (c->needs_restart || (c->mends_start && checks_change && !cmdline_has(line, OPT_KEEP)));
}

static int order_while_running(const struct cmdline *line, const struct service_change *c,
			       struct service_order *order)
{
	int code;

	steps_begin(line);
	code = service_set_steps(line, c);
	code = code ? steps_end(line, code) : order_checked_batch(line, order, false);
	if (!code && c->needs_restart)
		order_restart(line, order, c->service);
	return code;
}

int service_set_run(const struct cmdline *line, const char *what, struct service_change *c)
{
	_cleanup_(service_order_done) struct service_order order = {
		&operation_service_set, c->objects, c->service->name,
		.facts = { .group = c->service->group,
			   .front = service_front(c->objects, c->service),
			   .is_alone = !service_companion(c->objects, c->service),
			   .sets_mode = service_sets_property(line, "Failover_mode") }
	};
	int r = order_check_options(line);

	if (r != EXIT_OK || order_meets_open(line, &order, &r))
		return r;
	if (c->data.size_mib && (r = volume_try_growth(line, what, c->objects, &c->data)) != EXIT_OK)
		return r;
	c->needs_restart |= c->mends_start &&
			    FIND(resource_status(c->objects, c->service->name)->nodes, state, "STARTING");
	if (c->data.size_mib) /* first, because a further directory may need the room */
		order_volume_growth(&order, &c->data);
	if (c->needs_disabling || c->moves_address) {
		r = order_while_disabled(line, c, &order);
	} else if (c->mends_start && fails_to_start(c)) {
		r = order_with_start(line, c, &order);
	} else {
		r = c->needs_restart ? EXIT_OK : try_checks(line, what, c);
		if (r == EXIT_OK && !can_fail(line, c) && !c->data.size_mib) {
			steps_begin(line);
			return steps_end(line, service_set_steps(line, c));
		}
		r = r ?: order_while_running(line, c, &order);
	}
	if (!c->data.size_mib || c->needs_disabling || c->moves_address || can_fail(line, c))
		order_watch(line, &order, c->needs_restart || cmdline_has(line, 'p'));
	return r ?: order_run(line, &order);
}
