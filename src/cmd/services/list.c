/* cluster service list, and cluster service status. */
#include <stdio.h>

#include "base/shapes/commands.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/services/service.h"
#include "observe/events/status.h"

/* The first of these that a node has. */
static const char *state_of(const struct resource_status *status)
{
	static const char *const words[][2] = { { "STOP_FAILED", "stop_failed" },
						{ "STARTING", "starting" },
						{ "STOPPING", "stopping" },
						{ "START_FAILED", "start_failed" } };
	const char *state = "offline";

	FOR_ALL(on, status->nodes)
		if (resource_runs_on(on) && (streq(state, "offline") || streq(state, "online")))
			state = streq(on->status, "FAULTED")	? "faulted"
				: streq(on->status, "DEGRADED") ? "degraded"
								: "online";
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (FIND(status->nodes, state, words[i][0]) && (i == 0 || streq(state, "offline")))
			return words[i][1];
	return state;
}

static json_t *describe(const struct objects *objects, const struct resource_config *rs)
{
	const struct resource_status *status = resource_status(objects, rs->name);
	const struct group_config *group = group_config(objects, rs->group);
	_cleanup_free_ char *needs = service_needs(rs);
	const char *front = service_front(objects, rs);
	_cleanup_(strlist_done) struct strlist nodes = { 0 }, standbys = { 0 }, with_address = { 0 };
	_cleanup_list_ struct resource_on_node_list with_clients = { 0 };
	_cleanup_json_ json_t *notes = json_array();

	group_masters(objects, front ?: "", &with_address);
	FOR_ALL(on, status->nodes) {
		bool stands_by = front && !strlist_has(&with_address, on->node);

		if (resource_runs_on(on))
			strlist_add(stands_by ? &standbys : &nodes, on->node);
		if (!stands_by || (!with_address.n && !resource_runs_on(on)))
			LIST_ADD(with_clients, on);
		if (*on->message && !streq(on->state, "OFFLINE"))
			ju_push(notes, service_note_json(&(struct service_note){ .node = on->node,
										 .text = on->message }));
	}
	const struct group_binding *bound = &group_status(objects, rs->group)->bound;
	_cleanup_free_ char *binding = xasprintf("The service is bound to its data in %s", bound->places);

	if (bound->json)
		ju_push(notes,
			service_note_json(&(struct service_note){ .node = bound->node, .text = binding }));
	FOR_ALL(finding, group_status(objects, rs->group)->findings)
		ju_push(notes, service_note_json(&(struct service_note){ .node = finding->node,
									 .text = finding->text }));
	_cleanup_shape_ const struct service_note_list *note_list = service_note_list_read(notes);

	return service_listing_json(&(struct service_listing){
		.name = rs->name,
		.group = rs->group,
		.type = rs->type,
		.state = state_of(&(struct resource_status){ .nodes = with_clients }),
		.address = resource_prop(service_address(objects, rs), "HostnameList")->value,
		.why = group_status(objects, front ?: rs->group)->why,
		.standbys = standbys,
		.has.standbys = front,
		.nodes = nodes,
		.notes = *note_list,
		.needs = needs,
		.ports = resource_prop(rs, "Port_list")->value,
		.run = resource_prop(rs, "Start_command")->value,
		.user = resource_prop(rs, "User")->value,
		.dir = resource_prop(rs, "Working_directory")->value,
		.env_file = resource_prop(rs, "Environment_file")->value,
		.probe = resource_prop(rs, "Probe_command")->value,
		.reload = resource_prop(rs, "Reload_command")->value,
		.files = group_prop(group, "Compared_files"),
		.exclude = group_prop(group, "Excluded_files"),
		.local = resource_prop(rs, "Local_files")->value,
		.nodelist = group_prop(group, "Nodelist"),
	});
}

static void print_table(const struct service_listing_list *services)
{
	static const struct cl_column columns[] = {
		{ "Service", 14 }, { "State", 10 }, { "Node", 12 }, { "Address", 16 }, { "Ports", 5 }
	};
	struct cl_table table = { columns, ARRAY_SIZE(columns) };

	FOR_ALL(service, *services) {
		_cleanup_free_ char *nodes = strlist_join(&service->nodes, ",");
		const char *cells[] = { service->name, service->state, nodes, service->address,
					service->ports };

		for (size_t k = 0; k < ARRAY_SIZE(cells); k++)
			cl_cell(&table, *cells[k] ? cells[k] : "-");
	}
	cl_table_print(&table);
}

static void print_row(const char *label, const char *value)
{
	if (*value)
		(void)printf("  %-17s %s\n", label, value);
}

static void print_blocks(const struct service_listing_list *services)
{
	FOR_ALL(service, *services) {
		_cleanup_free_ char *nodes = strlist_join(&service->nodes, ","),
				    *standbys = strlist_join(&service->standbys, ","),
				    *why = cl_words(service->why);

		(void)printf("%s%s: %s%s%s\n", service == services->v[0] ? "" : "\n", service->name,
			     service->state, *nodes ? " on " : "", nodes);
		print_row("Why", why);
		if (service->has.standbys)
			print_row("Hot standby", *standbys ? standbys : "none runs");
		FOR_ALL(note, service->notes)
			print_row(note->node, note->text);
		print_row("Group", service->group);
		print_row("Needs", service->needs);
		print_row("Type", service->type);
		print_row("Address", service->address);
		print_row("Ports", service->ports);
		print_row("Command", service->run);
		print_row("User", service->user);
		print_row("Directory", service->dir);
		print_row("Environment file", service->env_file);
		print_row("Probe", service->probe);
		print_row("Reload", service->reload);
		print_row("Files", service->files);
		print_row("Excluded files", service->exclude);
		print_row("Local files", service->local);
		print_row("Nodes", service->nodelist);
	}
}

static int show(const struct cmdline *line, void (*print)(const struct service_listing_list *services))
{
	static const char what[] = "show the services";
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_json_ json_t *services = json_array();
	_cleanup_shape_ const struct service_listing_list *listed = NULL;
	const struct resource_config *named;
	int r = objects_read(line, &objects) ?: client_need_current(line, what, objects.status);

	FOR_ALL(name, line->operands)
		r = r ?: service_find(line, what, &objects, name, &named);
	if (r != EXIT_OK)
		return r;
	FOR_ALL(group, objects.config->groups)
		FOR_ALL(rs, group->resources)
			if (resource_is_service(rs) &&
			    (!line->operands.n || strlist_has(&line->operands, rs->name)))
				ju_push(services, describe(&objects, rs));
	listed = service_listing_list_read(services);
	if (cmdline_has(line, OPT_JSON))
		print_json(services);
	else if (listed->n)
		print(listed);
	else
		command_note(line, "There is no service yet; cluster service add makes one");
	return EXIT_OK;
}

int cluster_service_list(const struct cmdline *line)
{
	return show(line, print_table);
}

int cluster_service_status(const struct cmdline *line)
{
	return show(line, print_blocks);
}
