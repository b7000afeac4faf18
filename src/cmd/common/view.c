#include "cmd/common/view.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <time.h>

#include "base/impairment.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/nodes/quorum_type.h"
#include "observe/events/timer_warning.h"

int view_read_table(const struct cmdline *line, struct view *view)
{
	_cleanup_shape_ const struct get_table_reply *reply = NULL;
	int r = CLIENT_READ(line, "read the infrastructure table", "GetTable", ju_pack("{ss}", "table", "infrastructure"), get_table_reply, &reply);

	if (r == EXIT_OK)
		view->table = json_incref(reply->data) ?: json_object();
	return r;
}

int view_read_config(const struct cmdline *line, struct view *view)
{
	return CLIENT_READ(line, "read the configuration", "Config", NULL, config_reply, &view->config);
}

int view_read(const struct cmdline *line, bool with_table, struct view *ret)
{
	struct view view = { 0 };
	int r = CLIENT_READ(line, "read the state of the cluster", "Status", NULL, status_reply, &view.status);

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
	shape_free(view->status);
	json_decref(view->table);
	shape_free(view->config);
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
	const struct node_status *first = NULL;
	bool differ = false;

	FOR_ALL(node, view->status->nodes) {
		if (!node->member)
			continue;
		first = first ? first : node;
		differ |= !streq(node->commit, first->commit) || !streq(node->release, first->release);
		buf_printf(&list, "%s%s %s (%s)", list.len ? ", " : "", node->name, node->release, node->commit);
	}
	if (differ)
		strlist_take(ret, xasprintf("The nodes run different releases: %s", list.s));
	else if (upgrade.highest > upgrade.level && !upgrade.waits_for)
		strlist_add(ret, "All nodes are upgraded, but the cluster keeps the old level until scversions -c");
}

void view_notices(const struct view *view, struct strlist *ret)
{
	if (view->status->quorum.installmode)
		strlist_add(ret, "The cluster is in install mode, without default votes, until cluster set -p installmode=disabled");
	add_upgrade_notice(view, ret);
	FOR_ALL(node, view->status->nodes) {
		if (node->standby_by_roll) {
			strlist_take(ret, xasprintf("Node %s is on standby until cluster roll has finished it, or until clnode unstandby %s",
						    node->name, node->name));
		} else if (*node->standby) {
			strlist_take(ret, xasprintf("Node %s is on standby: no group starts on it%s until clnode unstandby %s", node->name,
						    streq(node->standby, "strict") ? "" : " while another node is left", node->name));
		} else if (node->held_until) {
			_cleanup_(buf_done) struct buf until = { 0 };

			add_time(&until, node->held_until);
			strlist_take(ret, xasprintf("Node %s was evacuated: %sno group returns to it automatically until %s", node->name,
						    node->held_strictly ? "" : "while another node is left ", until.s));
		}
	}
}

void view_notes(const struct cmdline *line, const struct view *view)
{
	const struct status_reply *status = view->status;
	_cleanup_(strlist_done) struct strlist notices = { 0 };
	_cleanup_free_ char *timers = timer_warning_text(status);

	client_tell_stale(line);
	FOR_ALL(node, status->nodes)
		if (node->quarantined)
			command_note(line, "Node %s is quarantined: it may not join until clnode unquarantine", node->name);
		else if (*node->excluded && !*status->waiting_for)
			command_note(line, "Node %s is excluded: %s", node->name, node->excluded);
	FOR_ALL(node, status->nodes) {
		_cleanup_free_ char *others = strlist_join(&node->unreachable, ", ");

		if (*others)
			command_note(line, "Node %s cannot reach %s on the interconnect, and stays out of the cluster: check their cables",
				     node->name, others);
	}
	FOR_ALL(node, status->nodes)
		FOR_ALL(fault, node->cpu_faults)
			command_note(line, "on %s, %s", node->name, fault);
	FOR_ALL(node, status->nodes)
		FOR_ALL(low, node->low_space)
			command_note(line, "%s on %s has %s free %s: remove files there, or enlarge the file system", low->path, node->name,
				     low->full ? "no" : "few", low->lacks);
	FOR_ALL(node, status->nodes)
		FOR_ALL(found, node->impairments)
			if (impairment_kind_of(found->kind))
				command_note(line, "%s %s (%s): see cluster status --short", node->name,
					     impairment_words[impairment_kind_of(found->kind)].state, found->subject);
	FOR_ALL(node, status->nodes)
		if (node->disk_awaited || node->disk_behind)
			command_note(line, "The cluster %s the system disk of %s", node->disk_awaited ? "waits for" : "goes on without", node->name);
	view_notices(view, &notices);
	if (timers)
		strlist_add(&notices, timers);
	if (status_needs_quorum_device(status))
		strlist_add(&notices,
			    "The cluster has two nodes and no quorum device: when one node fails, the other one stops, too. "
			    "Add a device: " QUORUM_ADD_EXAMPLE);
	FOR_ALL(notice, notices)
		command_note(line, "%s", notice);
}

static bool is_id(const char *text, int64_t id)
{
	_cleanup_free_ char *number = xasprintf("%" PRId64, id);

	return id && streq(number, text);
}

const struct node_status *node_find(const struct node_status_list *nodes, const char *name)
{
	const struct node_status *named = FIND(*nodes, name, name);

	FOR_ALL(node, *nodes)
		if (!named && is_id(name, node->id))
			return node;
	return named;
}

struct any_node status_find_node(const struct status_reply *status, const char *name)
{
	const struct container *container = FIND(status->containers, name, name);
	const struct node_status *found = node_find(&status->nodes, name);

	FOR_ALL(node, status->nodes)
		if (infra_is_global_zone(name, node->name))
			return (struct any_node) { node->name, node->state, node->member };
	if (container)
		return (struct any_node) { container->name, container->state, container->member };
	return found ? (struct any_node) { found->name, found->state, found->member } : (struct any_node) { .state = "" };
}

const struct adapter_status *view_public_adapter(const struct view *view, const char *node, const char *adapter)
{
	FOR_ALL(a, view->status->ipmp)
		if (streq(a->node, node) && streq(a->adapter, adapter))
			return a;
	return NULL;
}

bool view_has_other_public(const struct view *view, const char *node, const char *adapter)
{
	FOR_ALL(a, view->status->ipmp)
		if (streq(a->node, node) && !streq(a->adapter, adapter) && streq(a->adapter_status, "Online"))
			return true;
	return false;
}

/* ---- operands ---- */

static const char *name_at(const void *item, size_t name_offset) { return *(const char *const *)((const char *)item + name_offset); }

const void **view_pick(const struct cmdline *line, const void *items, size_t name_offset, const char *kind, size_t *ret_n, int *ret_code)
{
	struct { const void **v; size_t n; } all = { (const void **)items }, picked = { 0 };

	*ret_code = EXIT_OK;
	FOR_ALL(item, all)
		if (cmdline_all(line))
			LIST_ADD(picked, item);
	for (size_t i = 0; !cmdline_all(line) && i < line->operands.n; i++) {
		const char *name = line->operands.v[i];
		const void *found = streq(kind, "node") ? node_find(&(struct node_status_list) { (void *)items }, name)
							: shape_find(items, name_offset, name);
		_cleanup_free_ char *what = xasprintf("find %s %s", kind, name);

		if (found)
			LIST_ADD(picked, found);
		else
			*ret_code = command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
	}
	*ret_n = picked.n;
	return picked.v;
}

int view_pick_names(const struct cmdline *line, const void *items, size_t name_offset, const char *kind, struct strlist *ret)
{
	size_t n;
	int code;
	_cleanup_free_ const void **picked = view_pick(line, items, name_offset, kind, &n, &code);

	for (size_t i = 0; i < n; i++)
		strlist_add(ret, name_at(picked[i], name_offset));
	return code;
}

char *names_joined(const void *items, size_t name_offset, const char *sep)
{
	struct buf b = { 0 };

	for (const void *const *item = items; item && *item; item++)
		buf_printf(&b, "%s%s", item == items ? "" : sep, name_at(*item, name_offset));
	return buf_take(&b);
}

/* ---- nodes and devices in words ---- */

const char *node_status(const struct node_status *node) { return node->member ? "Online" : "Offline"; }

static void add_last_time(struct buf *b, int64_t wall_ms)
{
	if (wall_ms)
		add_time(b, wall_ms);
	else
		buf_puts(b, "never");
}

char *node_story(const struct node_status *node)
{
	struct buf b = { 0 };

	buf_printf(&b, "node ID %" PRId64 ", %s", node->id, node->state);
	if (node->incarnation)
		buf_printf(&b, ", incarnation %" PRId64, node->incarnation);
	if (node->default_votes != node->votes)
		buf_printf(&b, ", %" PRId64 " votes of %" PRId64 " by default", node->votes, node->default_votes);
	if (*node->fenced)
		buf_printf(&b, "; fenced: %s", node->fenced);
	if (node->quarantined)
		buf_puts(&b, "; quarantined");
	FOR_ALL(device, node->fence_devices) {
		buf_printf(&b, "; last answer of %s: ", device->name);
		add_last_time(&b, device->answered_ms);
	}
	return buf_take(&b);
}

char *device_story(const struct device_status *device)
{
	_cleanup_free_ char *ports = strlist_join(&device->nodes, " "), *keys = strlist_join(&device->keys, " ");
	struct buf b = { 0 };

	buf_puts(&b, device->type);
	if (*device->access_mode && !streq(device->access_mode, device->type))
		buf_printf(&b, " %s", device->access_mode);
	buf_printf(&b, ", %s, %s; ports: %s; keys: %s; last access: ", device->enabled ? "enabled" : "disabled",
		   device->held ? "held" : "not held", *ports ? ports : "none", *keys ? keys : "none");
	add_last_time(&b, device->proved_ms);
	if (device->default_votes != device->votes)
		buf_printf(&b, "; %" PRId64 " votes of %" PRId64 " by default", device->votes, device->default_votes);
	if (*device->message)
		buf_printf(&b, "; %s", device->message);
	return buf_take(&b);
}
