#include "cmd/groups/node_list.h"

#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"

static int add_containers(const struct cmdline *line, const char *list, struct strlist *added)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_(view_done) struct view view = { 0 };
	int r = view_read(line, false, &view);

	strlist_split(&nodes, list, ",");
	for (size_t i = 0; i < nodes.n && r == EXIT_OK; i++) {
		if (!strchr(nodes.v[i], ':') || status_find_node(view.status, nodes.v[i]).name || strlist_has(added, nodes.v[i]))
			continue;
		client_finish_steps();
		r = request_run(line, ju_pack("{ss,ss}", "op", "container_add", "name", nodes.v[i]), "add container %s", nodes.v[i]);
		if (r == EXIT_OK)
			strlist_add(added, nodes.v[i]);
	}
	return r;
}

int group_request_run(const struct cmdline *line, json_t *body, const char *verb)
{
	_cleanup_(strlist_done) struct strlist added = { 0 };
	_cleanup_json_ json_t *request = body;
	const char *list = ju_str_nocase(ju_obj(request, "props"), "Nodelist") ?: "";
	bool collects = batch_set_open(line, line->batch->is_open && !strchr(list, ':')); /* a failure removes new containers */
	int r = strchr(list, ':') ? add_containers(line, list, &added) : EXIT_OK;

	if (r == EXIT_OK)
		r = request_run(line, json_incref(request), "%s resource group %s", verb, ju_str(request, "rg", ""));
	(void)batch_set_open(line, collects);
	for (size_t i = 0; i < added.n; i++)
		if (r == EXIT_OK)
			command_note(line, "%s is a new container. It joins when sc_ng_zones runs in it; see clnode(1m)", added.v[i]);
		else if (!exit_is_hopeless(r))
			(void)request_run(line, ju_pack("{ss,ss}", "op", "container_remove", "name", added.v[i]), "remove container %s", added.v[i]);
	return r;
}
