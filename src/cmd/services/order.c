#include "cmd/services/order.h"

#include <stdio.h>

#include "cmd/disks/device_groups.h"
#include "cmd/groups/steps.h"
#include "cmd/operations/order.h"

void service_order_done(struct service_order *order)
{
	json_decref(TAKE_PTR(order->facts.edits));
}

/* ---- collecting ---- */

static void add_edit(struct service_order *order, const struct service_edit *edit)
{
	order->facts.edits = order->facts.edits ?: json_array();
	ju_push(order->facts.edits, service_edit_json(edit));
}

void order_request(struct service_order *order, json_t *request, bool starts)
{
	add_edit(order, &(struct service_edit){ .request = request, .starts = starts });
	json_decref(request);
}

static void add_batch(const struct cmdline *line, struct service_order *order, struct service_edit edit)
{
	_cleanup_json_ json_t *request = change_of_batch(line->batch);

	edit.request = request;
	if (line->batch->steps.n)
		add_edit(order, &edit);
}

void order_batch(const struct cmdline *line, struct service_order *order, struct service_edit edit)
{
	add_batch(line, order, edit);
	batch_done(line->batch);
}

int order_checked_batch(const struct cmdline *line, struct service_order *order, bool starts)
{
	struct cmdline trial = *line;
	int r;

	add_batch(line, order, (struct service_edit){ .starts = starts, .was_checked = true });
	trial.count[OPT_SHOW_ONLY] = 1;
	r = change_submit_batch(&trial);
	if (r != EXIT_OK && !cmdline_has(line, OPT_SHOW_ONLY))
		(void)fputs("Nothing was changed.\n", stderr);
	return r;
}

void order_switch_resources(const struct cmdline *line, struct service_order *order,
			    const struct strlist *names, bool enables)
{
	_cleanup_free_ char *list = strlist_join(names, " ");
	json_t *steps;

	if (!names->n)
		return;
	step_print(line, enables ? "clresource enable" : "clresource disable", list);
	steps = json_array();
	FOR_ALL(group, order->objects->config->groups) {
		_cleanup_(strlist_done) struct strlist own = { 0 };

		FOR_ALL(rs, group->resources)
			if (strlist_has(names, rs->name))
				strlist_add(&own, rs->name);
		if (own.n)
			ju_push(steps, change_step_json(&(struct change_step){
					       .op = enables ? "resource_enable" : "resource_disable",
					       .names = own }));
	}
	order_request(order, ju_pack("{ss,so}", "op", "config_change", "steps", steps), enables);
}

void order_restart(const struct cmdline *line, struct service_order *order,
		   const struct resource_config *service)
{
	order->facts.restarts = true;
	if (order->facts.is_alone && !order->facts.front)
		step_print(line, "clresourcegroup restart", service->group);
	else
		step_print(line, "cluster service restart", service->name);
}

void order_watch(const struct cmdline *line, struct service_order *order, bool is_program)
{
	struct change_facts *f = &order->facts;

	f->watch_ms = cmdline_has(line, OPT_KEEP) ? 0 : SERVICE_WATCH_MS;
	if (!f->why_kept && is_program && service_has_storage(order->objects, f->group) &&
	    !cmdline_has(line, OPT_GO_BACK))
		f->why_kept =
			"the new version may have converted its data. If the old one can still read them, "
			"change it back; with --go-back the cluster does that by itself";
	f->goes_back = f->watch_ms && !f->why_kept;
}

static int order_new_device_group(const struct cmdline *line, struct service_order *order,
				  const struct service_data *data)
{
	const struct device_group_change wish = { .name = data->device_group,
						  .Kind = strchr(data->disks, ':') ? "drbd" : "rawdisk",
						  .Devices = data->disks,
						  .Nodelist = cmdline_get(line, 'n') ?: data->nodes,
						  .MountPoint = data->directory,
						  .Owner = cmdline_get(line, OPT_USER),
						  .Size = data->size_mib };
	_cleanup_json_ json_t *requests = NULL;
	struct cmdline printing = *line;
	int r;

	printing.count[OPT_SHOW_ONLY] = 1;
	(void)step_device_group(&printing, data);
	r = cmdline_has(line, OPT_SHOW_ONLY) && !wish.Size
		    ? EXIT_OK
		    : device_group_copy_requests(line, &wish, &requests);
	if (requests) { /* creation, check, switch, copy, end of Format.  Inserting NULL does nothing */
		(void)json_array_insert_new(requests, 2,
					    volume_copy_request(order->objects, data, wish.Nodelist));
		(void)json_array_insert_new(requests, 1,
					    volume_check_request(order->objects, data, wish.Nodelist));
	}
	for (size_t i = 0; i < json_array_size(requests); i++)
		add_edit(order, &(struct service_edit){ .request = json_array_get(requests, i),
							.was_checked = i == 0 && wish.Size,
							.prepares = true,
							.lasts = i + 1 == json_array_size(requests) });
	return r;
}

int order_device_group(const struct cmdline *line, struct service_order *order,
		       const struct service_data *data)
{
	if (data->disks)
		return order_new_device_group(line, order, data);
	if (data->device_group) {
		order_volume_check(order, data);
		order_volume_copy(line, order, data);
	}
	return EXIT_OK;
}

/* ---- carrying out ---- */

int order_check_options(const struct cmdline *line)
{
	if (cmdline_has(line, OPT_KEEP) && cmdline_has(line, OPT_GO_BACK))
		return command_usage(line, "give --keep or --go-back, not both");
	return EXIT_OK;
}

bool order_meets_open(const struct cmdline *line, const struct service_order *order, int *ret_code)
{
	_cleanup_free_ char *subject = xasprintf(SERVICE_SUBJECT "%s", order->name);

	return operation_meets_open(
		line, &(struct operation_target){ order->objects->status, subject, order->name },
		&(struct operation_order){ order->kind, line->text }, ret_code);
}

int order_run(const struct cmdline *line, const struct service_order *order)
{
	_cleanup_free_ char *subject = xasprintf(SERVICE_SUBJECT "%s", order->name);
	const struct cmdline patient = cmdline_without_deadline(line);

	if (cmdline_has(line, OPT_SHOW_ONLY))
		return EXIT_OK;
	return operation_carry_out(
		&patient, &(struct operation_target){ order->objects->status, subject, order->name },
		&(struct operation_order){ order->kind, line->text,
					   .facts = ORDER_FACTS(change_facts, &order->facts) },
		false);
}
