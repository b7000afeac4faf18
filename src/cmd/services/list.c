/* cluster service list, and cluster service status.  A service is the resource NAME of the group NAME-rg, or
 * one that has joined such a group. */
#include <stdio.h>

#include "base/json.h"
#include "base/type_name.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/databases/database.h"
#include "cmd/services/service.h"
#include "observe/events/status.h"

bool service_has_joined(const struct resource_config *resource)
{
	return text_after(resource_prop(resource, "R_description")->value, JOINED_MARK);
}

static bool is_service(const struct objects *objects, const struct resource_config *rs)
{
	struct database_view db;

	return rs->json && (streq(text_after(rs->group, rs->name) ?: "", "-rg") || service_has_joined(rs)) &&
	       !type_fits(rs->type, JOB_TYPE) && !type_fits(rs->type, "PARHELION.health_check") &&
	       !database_find(objects, rs->name, &db);
}

const char *service_companion(const struct objects *objects, const struct resource_config *service)
{
	FOR_ALL(rs, group_config(objects, service->group)->resources)
		if (!streq(rs->name, service->name) && is_service(objects, rs))
			return rs->name;
	return NULL;
}

const struct resource_config *service_address(const struct objects *objects,
					      const struct resource_config *service)
{
	_cleanup_free_ char *name =
		xasprintf("%.*s-ip", (int)(strlen(service->group) - strlen("-rg")), service->group);

	return resource_config(objects, name);
}

int service_find(const struct cmdline *line, const char *what, const struct objects *objects,
		 const char *name, const struct resource_config **ret)
{
	_cleanup_free_ char *why = NULL;
	struct database_view db;

	*ret = resource_config(objects, name);
	if (is_service(objects, *ret))
		return EXIT_OK;
	why = database_find(objects, name, &db)
		      ? xasprintf("%s is a replicated database; use cluster database", name)
	      : type_fits((*ret)->type, JOB_TYPE)
		      ? xasprintf("%s is a job; use cluster job", name)
		      : xasprintf("there is no service %s; cluster service list shows them", name);
	return command_failed(line, EXIT_NO_OBJECT, what, why);
}

/* ---- the listings ---- */

static const struct {
	const char *key, *label, *property;
	bool of_group;
} settings[] = {
	{ "ports", "Ports", "Port_list" },
	{ "run", "Command", "Start_command" },
	{ "user", "User", "User" },
	{ "dir", "Directory", "Working_directory" },
	{ "env_file", "Environment file", "Environment_file" },
	{ "probe", "Probe", "Probe_command" },
	{ "reload", "Reload", "Reload_command" },
	{ "files", "Files", "Compared_files", true },
	{ "exclude", "Excluded files", "Excluded_files", true },
	{ "nodelist", "Nodes", "Nodelist", true },
};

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
	_cleanup_free_ char *needs = service_needs(rs);
	json_t *nodes = json_array(), *notes = json_array();
	json_t *json = ju_pack("{ss,ss,ss,ss,ss,ss,so,so}", "name", rs->name, "group", rs->group, "type",
			       rs->type, "state", state_of(status), "address",
			       resource_prop(service_address(objects, rs), "HostnameList")->value, "why",
			       group_status(objects, rs->group)->why, "nodes", nodes, "notes", notes);

	FOR_ALL(on, status->nodes) {
		if (resource_runs_on(on))
			ju_push(nodes, ju_string(on->node));
		if (*on->message && !streq(on->state, "OFFLINE"))
			ju_push(notes, ju_pack("{ss,ss}", "node", on->node, "text", on->message));
	}
	FOR_ALL(finding, group_status(objects, rs->group)->findings)
		ju_push(notes, ju_pack("{ss,ss}", "node", finding->node, "text", finding->text));
	ju_set_str(json, "needs", needs);
	for (size_t i = 0; i < ARRAY_SIZE(settings); i++)
		ju_set_str(json, settings[i].key,
			   settings[i].of_group
				   ? group_prop(group_config(objects, rs->group), settings[i].property)
				   : resource_prop(rs, settings[i].property)->value);
	return json;
}

static char *nodes_text(const json_t *service)
{
	struct buf b = { 0 };
	const json_t *node;
	size_t i;

	json_array_foreach(json_object_get(service, "nodes"), i, node)
		buf_printf(&b, "%s%s", i ? "," : "", json_string_value(node));
	return b.len ? buf_take(&b) : xstrdup("-");
}

static void print_table(const json_t *services)
{
	static const struct cl_column columns[] = {
		{ "Service", 14 }, { "State", 10 }, { "Node", 12 }, { "Address", 16 }, { "Ports", 5 }
	};
	struct cl_table table = { columns, ARRAY_SIZE(columns) };
	const json_t *service;
	size_t i;

	json_array_foreach(services, i, service) {
		_cleanup_free_ char *nodes = nodes_text(service);
		const char *cells[] = { ju_str(service, "name", ""), ju_str(service, "state", ""), nodes,
					ju_str(service, "address", ""), ju_str(service, "ports", "") };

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

static void print_blocks(const json_t *services)
{
	const json_t *service, *note;
	size_t i, k;

	json_array_foreach(services, i, service) {
		_cleanup_free_ char *nodes = nodes_text(service), *why = cl_words(ju_str(service, "why", ""));
		bool runs = json_array_size(json_object_get(service, "nodes"));

		(void)printf("%s%s: %s%s%s\n", i ? "\n" : "", ju_str(service, "name", ""),
			     ju_str(service, "state", ""), runs ? " on " : "", runs ? nodes : "");
		print_row("Why", why);
		json_array_foreach(json_object_get(service, "notes"), k, note)
			print_row(ju_str(note, "node", ""), ju_str(note, "text", ""));
		print_row("Group", ju_str(service, "group", ""));
		print_row("Needs", ju_str(service, "needs", ""));
		print_row("Type", ju_str(service, "type", ""));
		print_row("Address", ju_str(service, "address", ""));
		for (k = 0; k < ARRAY_SIZE(settings); k++)
			print_row(settings[k].label, ju_str(service, settings[k].key, ""));
	}
}

static int show(const struct cmdline *line, void (*print)(const json_t *services))
{
	static const char what[] = "show the services";
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_json_ json_t *services = json_array();
	const struct resource_config *named;
	int r = objects_read(line, &objects) ?: client_need_current(line, what, objects.status);

	FOR_ALL(name, line->operands)
		r = r ?: service_find(line, what, &objects, name, &named);
	if (r != EXIT_OK)
		return r;
	FOR_ALL(group, objects.config->groups)
		FOR_ALL(rs, group->resources)
			if (is_service(&objects, rs) &&
			    (!line->operands.n || strlist_has(&line->operands, rs->name)))
				ju_push(services, describe(&objects, rs));
	if (cmdline_has(line, OPT_JSON))
		print_json(services);
	else if (json_array_size(services))
		print(services);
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
