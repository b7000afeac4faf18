/* Carries out "cluster service add" and "remove". */
#include <stdio.h>

#include "base/type_name.h"
#include "cmd/common/client.h"
#include "cmd/groups/client_steps.h"
#include "cmd/groups/steps.h"
#include "cmd/services/add.h"
#include "cmd/services/order.h"
#include "compat/known/neighbours.h"

/* The first start of a service that joins must not take the group of the other one away. */
static bool is_on_trial(const struct cmdline *line, const struct service *s)
{
	return s->host && !service_sets_property(line, "Failover_mode") &&
	       (!cmdline_has(line, 't') || service_is_unit(s));
}

/* A dry run of all that does not need the data, before a disk is formatted.  A type of a server reads its
 * files in Validate. */
static int try_without_data(const struct cmdline *line, const struct objects *objects,
			    const struct service *s)
{
	struct batch batch = { .is_trial = true };
	struct cmdline trial = *line;
	struct service without = *s;
	int code;

	trial.batch = &batch;
	trial.count[OPT_SHOW_ONLY] = 1;
	without.is_trial = true;
	code = service_add_steps(&trial, objects, &without);
	if (code || !cmdline_has(line, 't') || service_is_unit(s))
		code = steps_end(&trial, code);
	batch_done(&batch);
	return code;
}

static void tell_outcome(const struct cmdline *line, const struct service *s, int code)
{
	if (code && line->batch->changed)
		(void)fprintf(stderr,
			      "The service is configured, but it does not run.  See: clresource status -v -g "
			      "%s, and: "
			      "cluster service log %s.  "
			      "Fix the problem, then run: clresourcegroup online %s; or remove the service: "
			      "cluster service remove %s.\n",
			      s->group, s->name, s->group, s->name);
	else if (code && s->data.disks)
		(void)fprintf(stderr,
			      "Only the device group %s stays, with a copy of %s.  The corrected command "
			      "will use it.\n",
			      s->data.device_group, s->data.directory);
}

/* The configuration does not say on which addresses a program listens. */
static void warn_of_same_port(const struct cmdline *line, const struct service *s)
{
	const struct resource_config *other = NULL;
	struct objects now = { 0 };

	if (objects_read(line, &now) == EXIT_OK)
		FOR_ALL(rs, group_config(&now, s->group)->resources)
			if (streq(rs->name, s->name) && !neighbour_has_known_addresses(&NEIGHBOUR_OF(rs)))
				other = neighbour_with_port(now.config, &NEIGHBOUR_OF(rs));
	if (other)
		command_note(
			line,
			"%s has the same port as %s.  They can share a node only if each listens on its own "
			"address.  "
			"Otherwise change the port, or keep them apart: clrg set -p RG_affinities+=--%s %s",
			s->name, other->name, other->group, s->group);
	objects_done(&now);
}

/* Checks the service without its data first, so that a refused service formats no disk. */
static int add_with_disks(const struct cmdline *line, const struct service *s, struct service_order *order)
{
	struct objects now = { 0 };
	int code = try_without_data(line, order->objects, s) ?: order_device_group(line, order, &s->data);

	if (code && !cmdline_has(line, OPT_SHOW_ONLY))
		(void)fputs("Nothing was changed.\n", stderr);
	if (code)
		return code;
	code = service_add_steps(line, order->objects, s);
	order_batch(line, order,
		    (struct service_edit){
			    .starts = true }); /* the cluster cannot check it without the device group */
	code = code ? step_exit(code) : order_run(line, order);
	if (code && objects_read(line, &now) == EXIT_OK) {
		line->batch->changed = resource_config(&now, s->name)->json;
		if (line->batch->changed || FIND(now.status->device_groups, name, s->data.device_group))
			tell_outcome(line, s, code);
	}
	objects_done(&now);
	return code;
}

static int add_on_trial(const struct cmdline *line, const struct service *s, struct service_order *order)
{
	int code = service_add_steps(line, order->objects, s);

	order->facts.mode = "SOFT";
	order->facts.goes_back = true;
	code = code ? steps_end(line, code) : order_checked_batch(line, order, true);
	if (!code)
		step_print(line, "clresource set -p Failover_mode=SOFT", s->name);
	return code ?: order_run(line, order);
}

int service_add_run(const struct cmdline *line, const struct objects *objects, struct service *s)
{
	_cleanup_(service_order_done) struct service_order order = { &operation_service_add, objects, s->name,
								     .facts.group = s->group };
	_cleanup_free_ char *type = type_name_canonical(s->type);
	int code;

	if (order_meets_open(line, &order, &code))
		return code;
	s->only_logs = is_on_trial(line, s);
	code = service_program_check(line, type) ?: service_data_plan(line, objects, &s->data);
	code = code ?: service_container_check(line) ?: s->host ? EXIT_OK : service_forget_sync(line, s->group);
	code = code ?: service_refresh_type(line, objects, type);
	if (code)
		return code;
	if (s->only_logs)
		return add_on_trial(line, s, &order);
	if (s->data.disks || (s->data.device_group && s->data.further.n)) {
		code = add_with_disks(line, s, &order);
	} else {
		code = steps_end(line, service_add_steps(line, objects, s));
		tell_outcome(line, s, code);
	}
	if ((!code || line->batch->changed) && cmdline_has(line, OPT_PORT))
		warn_of_same_port(line, s);
	return code;
}

/* A service with a wrong port starts for minutes on each node.  Its removal would wait for that, and so would
 * all later changes. */
static int remove_while_starting(const struct cmdline *line, struct service_order *order,
				 const char *const *groups)
{
	order->facts.ends_start = true;
	steps_collect_deletion(line, order->objects, groups);
	order_batch(line, order, no_service_edit);
	return order_run(line, order);
}

static int remove_groups(const struct cmdline *line, struct service_order *order, const struct service *s)
{
	const struct objects *objects = order->objects;
	const struct group_config *health = group_config(objects, s->health_group);
	bool is_ours = health->resources.n == 1 && type_fits(health->resources.v[0]->type, HEALTH_CHECK_TYPE);
	const char *groups[] = { is_ours ? health->name : "", s->group,
				 group_config(objects, s->address_group)->name, NULL };
	bool starts = FIND(group_status(objects, s->group)->nodes, state, "PENDING_ONLINE");
	int code = starts && !cmdline_has(line, OPT_SHOW_ONLY) ? remove_while_starting(line, order, groups)
							       : steps_delete_groups(line, objects, groups);

	if (!code && !cmdline_has(line, OPT_SHOW_ONLY))
		service_data_tell_kept(line, objects, s->group);
	return code;
}

int service_remove_run(const struct cmdline *line, const struct objects *objects, const struct service *s)
{
	_cleanup_(service_order_done) struct service_order order = { &operation_service_remove, objects,
								     s->name, .facts.group = s->group };
	int code;

	if (order_meets_open(line, &order, &code))
		return code;
	return s->host ? step_exit(step_on(line, "clresource delete -F", s->name))
		       : remove_groups(line, &order, s);
}
