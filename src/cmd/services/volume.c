/* The requests for the file system that --data has made: further directories, the ids of their owners, and
 * growth.  The tool `data` of the device group does the work (types/devicegroup/main.c). */
#include <fts.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>

#include "cmd/common/props.h"
#include "cmd/disks/device_groups.h"
#include "cmd/groups/resource_tool.h"
#include "cmd/groups/steps.h"
#include "cmd/services/order.h"

#define TOOL_S	   86400 /* a copy may be large */
#define OWNERS_MAX 200	 /* further ones are not compared */

static json_t *tool_request(const struct service_data *data, const char *input, const char *nodes)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split_list(&list, nodes);
	return ju_pack("{ss,so,ss,ss,so,si}", "op", "resource_tool", "rs",
		       json_sprintf("%s-devices", data->device_group), "tool", "data", "tool_input", input,
		       "nodes", strings_json(&list), "seconds", TOOL_S);
}

/* ---- owners ---- */

static void add_owner(struct strlist *seen, struct strlist *words, bool is_user, unsigned id)
{
	_cleanup_free_ char *key = xasprintf("%c%u", is_user ? 'u' : 'g', id);

	if (!id || seen->n >= OWNERS_MAX || strlist_has(seen, key))
		return;

	const struct passwd *user = is_user ? getpwuid(id) : NULL;
	const struct group *group = is_user ? NULL : getgrgid(id);

	strlist_add(seen, key);
	if (user || group)
		strlist_take(words, xasprintf("%s:%s:%u", user ? "user" : "group",
					      user ? user->pw_name : group->gr_name, id));
}

static void add_owners(const char *directory, struct strlist *seen, struct strlist *words)
{
	FTS *walk =
		fts_open((char *[]){ (char *)directory, NULL }, FTS_PHYSICAL | FTS_NOCHDIR | FTS_XDEV, NULL);

	for (const FTSENT *e; walk && (e = fts_read(walk));)
		if (e->fts_info != FTS_NS && e->fts_info != FTS_ERR) {
			add_owner(seen, words, true, e->fts_statp->st_uid);
			add_owner(seen, words, false, e->fts_statp->st_gid);
		}
	if (walk)
		(void)fts_close(walk);
}

/* NULL: there is nothing to check.  Caller frees. */
static char *check_input(const struct service_data *data)
{
	_cleanup_(strlist_done) struct strlist seen = { 0 }, words = { 0 };

	strlist_add(&words, "check");
	if (data->disks)
		add_owners(data->directory, &seen, &words);
	FOR_ALL(directory, data->further) {
		strlist_add(&words, directory);
		add_owners(directory, &seen, &words);
	}
	return words.n > 1 ? strlist_join(&words, ",") : NULL;
}

/* ---- requests ---- */

/* A node that is down has no say. */
static char *members_of(const struct objects *objects, const char *nodes)
{
	_cleanup_(strlist_done) struct strlist all = { 0 }, up = { 0 };

	strlist_split_list(&all, nodes);
	FOR_ALL(node, objects->status->nodes)
		if (node->member && strlist_has(&all, node->name))
			strlist_add(&up, node->name);
	return strlist_join(&up, ",");
}

json_t *volume_check_request(const struct objects *objects, const struct service_data *data,
			     const char *nodes)
{
	_cleanup_free_ char *input = check_input(data);
	_cleanup_free_ char *members = members_of(objects, nodes);

	return input ? tool_request(data, input, members) : NULL;
}

/* The same choice as disk_copy_plan().  Caller frees. */
static char *source_node(const struct objects *objects, const char *nodes)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split_list(&list, nodes);
	return xstrdup(!list.n || strlist_has(&list, objects->status->self) ? objects->status->self
									    : list.v[0]);
}

json_t *volume_copy_request(const struct objects *objects, const struct service_data *data, const char *nodes)
{
	_cleanup_free_ char *list = strlist_join(&data->further, ","), *input = xasprintf("copy,%s", list),
			    *source = source_node(objects, nodes);

	return data->further.n ? tool_request(data, input, source) : NULL;
}

void order_volume_check(struct service_order *order, const struct service_data *data)
{
	json_t *check = volume_check_request(order->objects, data, data->nodes);

	if (check)
		order_request(order, check, false);
}

void order_volume_copy(const struct cmdline *line, struct service_order *order,
		       const struct service_data *data)
{
	_cleanup_free_ char *source = source_node(order->objects, data->nodes),
			    *command = xasprintf("cldevicegroup switch -n %s", source);
	const struct group_status *group =
		FIND(order->objects->status->device_groups, name, data->device_group);
	const struct group_on_node *on = FIND((group ?: &no_group_status)->nodes, node, source);

	if (!data->further.n)
		return;
	if (!on || !streq(on->state, "ONLINE")) {
		step_print(line, command, data->device_group);
		order_request(order,
			      ju_pack("{ss,ss,s[s]}", "op", "group_switch", "rg", data->device_group, "nodes",
				      source),
			      false);
	}
	order_request(order, volume_copy_request(order->objects, data, data->nodes), false);
}

void order_volume_proof(struct service_order *order, const struct service_data *data)
{
	_cleanup_free_ char *list = strlist_join(&data->further, ","), *input = xasprintf("mounted,%s", list);

	order_request(order, tool_request(data, input, order->objects->status->self), false);
}

int volume_try_growth(const struct cmdline *line, const char *what, const struct objects *objects,
		      const struct service_data *data)
{
	_cleanup_free_ char *resource = xasprintf("%s-devices", data->device_group),
			    *input = xasprintf("room,%s", data->size_mib), *why = NULL;
	_cleanup_shape_ const struct request_reply *reply = NULL;
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	int r;

	strlist_split_list(&nodes, data->nodes);
	FOR_ALL(node, nodes)
		if (!why && !status_machine(objects->status, node)->member)
			why = xasprintf("%s is down, so its copy cannot grow; boot it first", node);
	if (why || !cmdline_has(line, OPT_SHOW_ONLY)) /* the operation asks for the room first */
		return why ? command_failed(line, EXIT_STATE, what, why) : EXIT_OK;
	r = resource_tool_run(line, &(struct tool_call){ resource, "data", input, &nodes, what }, &reply);
	if (r != EXIT_OK)
		return r;
	FOR_ALL(ran, reply->tool_output) {
		_cleanup_free_ char *text = tool_result_text(ran);

		if (!why && !ran->ok)
			why = xasprintf("on %s: %s", ran->node, text);
	}
	return why ? command_failed(line, EXIT_STATE, what, why) : EXIT_OK;
}

/* Each request can be repeated.  The property comes last, so it never promises more than there is. */
void order_volume_growth(struct service_order *order, const struct service_data *data)
{
	static const char *const verbs[] = { "room", "extend", "resize" };

	for (size_t i = 0; i < ARRAY_SIZE(verbs); i++) {
		_cleanup_free_ char *input = xasprintf("%s,%s", verbs[i], data->size_mib);

		order_request(order, tool_request(data, input, data->nodes), false);
	}
	order_request(order,
		      ju_pack("{ss,so,s{ss}}", "op", "resource_change", "rs",
			      json_sprintf("%s-devices", data->device_group), "ext", "Size", data->size_mib),
		      false);
}
