#include "cmd/common/view.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <time.h>

#include "base/infrastructure.h"
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/nodes/quorum_type.h"
#include "observe/events/status.h"
#include "observe/events/timer_warning.h"

#define INTERFACE "org.parhelion.Cluster."

int view_read_table(const struct cmdline *line, struct view *view)
{
	json_t *reply = NULL;
	int r = client_call(line, "read the infrastructure table", INTERFACE "GetTable", ju_pack("{ss}", "table", "infrastructure"),
			    &reply);

	if (r == EXIT_OK)
		view->table = ju_obj(reply, "data") ? json_incref(ju_obj(reply, "data")) : json_object();
	json_decref(reply);
	return r;
}

int view_read_config(const struct cmdline *line, struct view *view)
{
	return client_call(line, "read the configuration", INTERFACE "Config", NULL, &view->config);
}

int view_read(const struct cmdline *line, bool with_table, struct view *ret)
{
	struct view view = { 0 };
	int r = client_call(line, "read the state of the cluster", INTERFACE "Status", NULL, &view.status);

	if (r == EXIT_OK && with_table)
		r = view_read_table(line, &view);
	if (r == EXIT_OK)
		*ret = view;
	else
		view_done(&view);
	return r;
}

void view_done(struct view *view)
{
	json_decref(view->status);
	json_decref(view->table);
	json_decref(view->config);
}

static void add_time(struct buf *b, int64_t wall_ms)
{
	time_t seconds = (time_t)(wall_ms / 1000);
	char text[64] = "?";
	struct tm tm;

	if (localtime_r(&seconds, &tm))
		(void)strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S", &tm);
	buf_puts(b, text);
}

/* Lists the release of each node while the members differ; then reminds of the commit. */
static void add_upgrade_notice(const struct view *view, struct strlist *ret)
{
	struct upgrade upgrade = status_upgrade(view->status);
	_cleanup_(buf_done) struct buf list = { 0 };
	const json_t *node, *first = NULL;
	bool differ = false;

	FOR_EACH_IN(node, view->status, "nodes") {
		if (!ju_bool(node, "member", false))
			continue;
		first = first ? first : node;
		differ |= !field_is(node, "commit", ju_str(first, "commit", "")) || !field_is(node, "release", ju_str(first, "release", ""));
		buf_printf(&list, "%s%s %s (%s)", list.len ? ", " : "", name_of(node), ju_str(node, "release", ""), ju_str(node, "commit", ""));
	}
	if (differ)
		strlist_take(ret, xasprintf("The nodes run different releases: %s", list.s));
	else if (upgrade.highest > upgrade.level && !upgrade.waits_for)
		strlist_add(ret, "All nodes are upgraded, but the cluster keeps the old level until scversions -c");
}

void view_notices(const struct view *view, struct strlist *ret)
{
	json_t *node;
	size_t i;

	if (ju_bool(ju_obj(view->status, "quorum"), "installmode", false))
		strlist_add(ret, "The cluster is in install mode, without default votes, until cluster set -p installmode=disabled");
	add_upgrade_notice(view, ret);
	json_array_foreach(view_nodes(view), i, node) {
		const char *name = ju_str(node, "name", ""), *standby = ju_str(node, "standby", "");

		if (*standby) {
			strlist_take(ret, xasprintf("Node %s is on standby: no group starts on it%s until clnode unstandby %s", name,
						    streq(standby, "strict") ? "" : " while another node is left", name));
		} else if (ju_int(node, "held_until", 0)) {
			_cleanup_(buf_done) struct buf until = { 0 };

			add_time(&until, ju_int(node, "held_until", 0));
			strlist_take(ret, xasprintf("Node %s was evacuated: %sno group returns to it automatically until %s", name,
						    ju_bool(node, "held_strictly", false) ? "" : "while another node is left ", until.s));
		}
	}
}

void view_notes(const struct cmdline *line, const struct view *view)
{
	_cleanup_(strlist_done) struct strlist notices = { 0 };
	_cleanup_free_ char *timers = timer_warning_text(view->status);
	const char *waiting = ju_str(view->status, "waiting_for", "");
	json_t *node;
	size_t i;

	if (*waiting)
		command_note(line, "This node (%s) is not a member of the cluster and may show old data - %s",
			     ju_str(view->status, "self", "?"), waiting);
	json_array_foreach(view_nodes(view), i, node)
		if (ju_bool(node, "quarantined", false))
			command_note(line, "Node %s is quarantined: it may not join until clnode unquarantine", ju_str(node, "name", ""));
		else if (*ju_str(node, "excluded", "") && !*waiting)
			command_note(line, "Node %s is excluded: %s", name_of(node), ju_str(node, "excluded", ""));
	json_array_foreach(view_nodes(view), i, node) {
		_cleanup_free_ char *others = names_joined(ju_arr(node, "unreachable"), ", ");

		if (*others)
			command_note(line, "Node %s cannot reach %s on the interconnect, and stays out of the cluster: check their cables",
				     name_of(node), others);
	}
	view_notices(view, &notices);
	if (timers)
		strlist_add(&notices, timers);
	if (status_needs_quorum_device(view->status))
		strlist_add(&notices,
			    "The cluster has two nodes and no quorum device: when one node fails, the other one stops, too. "
			    "Add a device: " QUORUM_ADD_EXAMPLE);
	for (i = 0; i < notices.n; i++)
		command_note(line, "%s", notices.v[i]);
}

json_t *status_all_nodes(const json_t *status)
{
	json_t *all = json_array();

	(void)json_array_extend(all, ju_arr(status, "nodes"));          /* fails if there are none */
	(void)json_array_extend(all, ju_arr(status, "containers"));
	return all;
}

const json_t *status_find_node(const json_t *status, const char *name)
{
	json_t *node;
	size_t i;

	json_array_foreach(ju_arr(status, "nodes"), i, node)
		if (infra_is_global_zone(name, ju_str(node, "name", "")))
			return node;
	return view_find(ju_arr(status, strchr(name, ':') ? "containers" : "nodes"), name);
}

json_t *view_nodes(const struct view *view)
{
	return ju_arr(view->status, "nodes");
}

json_t *view_devices(const struct view *view)
{
	return ju_arr(ju_obj(view->status, "quorum"), "devices");
}

json_t *view_disks(const struct view *view)
{
	return ju_arr(view->status, "disks");
}

const json_t *view_public_adapter(const struct view *view, const char *node, const char *adapter)
{
	json_t *v;
	size_t i;

	json_array_foreach(ju_arr(view->status, "ipmp"), i, v)
		if (streq(ju_str(v, "node", ""), node) && streq(ju_str(v, "adapter", ""), adapter))
			return v;
	return NULL;
}

bool view_has_other_public(const struct view *view, const char *node, const char *adapter)
{
	json_t *v;
	size_t i;

	json_array_foreach(ju_arr(view->status, "ipmp"), i, v)
		if (streq(ju_str(v, "node", ""), node) && !streq(ju_str(v, "adapter", ""), adapter) &&
		    streq(ju_str(v, "adapter_status", ""), "Online"))
			return true;
	return false;
}

const json_t *view_find(const json_t *objects, const char *name)
{
	const json_t *by_id = NULL;
	json_t *v;
	size_t i;

	json_array_foreach((json_t *)objects, i, v) {
		_cleanup_free_ char *id = xasprintf("%" PRId64, ju_int(v, "id", 0));

		if (streq(ju_str(v, "name", ""), name))
			return v;
		if (ju_int(v, "id", 0) && streq(id, name))
			by_id = v;              /* a node name that equals the id wins */
	}
	return by_id;
}

/* ---- operands ---- */

json_t *view_pick(const struct cmdline *line, const json_t *objects, const char *kind, int *ret_code)
{
	json_t *ret = json_array();

	*ret_code = EXIT_OK;
	if (cmdline_all(line))
		json_array_extend(ret, (json_t *)objects);
	for (size_t i = 0; !cmdline_all(line) && i < line->operands.n; i++) {
		const char *name = line->operands.v[i];
		const json_t *found = view_find(objects, name);
		_cleanup_free_ char *what = xasprintf("find %s %s", kind, name);

		if (found)
			json_array_append(ret, (json_t *)found);
		else
			*ret_code = command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
	}
	return ret;
}

int view_pick_names(const struct cmdline *line, const json_t *objects, const char *kind, struct strlist *ret)
{
	int code;
	json_t *picked = view_pick(line, objects, kind, &code), *v;
	size_t i;

	json_array_foreach(picked, i, v)
		strlist_add(ret, ju_str(v, "name", ""));
	json_decref(picked);
	return code;
}

char *names_joined(const json_t *array, const char *sep)
{
	struct buf b = { 0 };
	json_t *v;
	size_t i;

	json_array_foreach((json_t *)array, i, v)
		buf_printf(&b, "%s%s", i ? sep : "", json_is_string(v) ? json_string_value(v) : ju_str(v, "name", ""));
	return buf_take(&b);
}

bool names_have(const json_t *array, const char *name)
{
	json_t *v;
	size_t i;

	json_array_foreach((json_t *)array, i, v)
		if (json_is_string(v) && streq(json_string_value(v), name))
			return true;
	return false;
}

/* ---- nodes and devices in words ---- */

int64_t node_votes_present(const json_t *node)
{
	/* The votes of a node count as soon as it is heard; it is online when it is a member. */
	return ju_int(node, "votes_present", ju_bool(node, "reachable", false) ? ju_int(node, "votes", 0) : 0);
}

const char *node_status(const json_t *node)
{
	return ju_bool(node, "member", false) ? "Online" : "Offline";
}

char *node_story(const json_t *node)
{
	const char *fenced = ju_str(node, "fenced", "");
	const json_t *device;
	struct buf b = { 0 };
	size_t i;

	buf_printf(&b, "node ID %" PRId64 ", %s", ju_int(node, "id", 0), ju_str(node, "state", "?"));
	if (ju_int(node, "incarnation", 0))
		buf_printf(&b, ", incarnation %" PRId64, ju_int(node, "incarnation", 0));
	if (ju_int(node, "default_votes", ju_int(node, "votes", 0)) != ju_int(node, "votes", 0))
		buf_printf(&b, ", %" PRId64 " votes of %" PRId64 " by default", ju_int(node, "votes", 0),
			   ju_int(node, "default_votes", 0));
	if (*fenced)
		buf_printf(&b, "; fenced: %s", fenced);
	if (ju_bool(node, "quarantined", false))
		buf_puts(&b, "; quarantined");
	json_array_foreach(ju_arr(node, "fence_devices"), i, device) {
		buf_printf(&b, "; last answer of %s: ", ju_str(device, "name", ""));
		if (ju_int(device, "answered_ms", 0))
			add_time(&b, ju_int(device, "answered_ms", 0));
		else
			buf_puts(&b, "never");
	}
	return buf_take(&b);
}

char *device_story(const json_t *device)
{
	_cleanup_free_ char *ports = names_joined(ju_arr(device, "nodes"), " "), *keys = names_joined(ju_arr(device, "keys"), " ");
	int64_t proved_ms = ju_int(device, "proved_ms", 0), votes = ju_int(device, "votes", 0);
	const char *message = ju_str(device, "message", ""), *type = ju_str(device, "type", "?");
	const char *mode = ju_str(device, "access_mode", "");
	struct buf b = { 0 };

	buf_puts(&b, type);
	if (*mode && !streq(mode, type))
		buf_printf(&b, " %s", mode);
	buf_printf(&b, ", %s, %s; ports: %s; keys: %s; last access: ", ju_bool(device, "enabled", false) ? "enabled" : "disabled",
		   ju_bool(device, "held", false) ? "held" : "not held", *ports ? ports : "none", *keys ? keys : "none");
	if (proved_ms)
		add_time(&b, proved_ms);
	else
		buf_puts(&b, "never");
	if (ju_int(device, "default_votes", votes) != votes)
		buf_printf(&b, "; %" PRId64 " votes of %" PRId64 " by default", votes, ju_int(device, "default_votes", 0));
	if (*message)
		buf_printf(&b, "; %s", message);
	return buf_take(&b);
}
