#include "cmd/disks/disks.h"

#include <stdio.h>

#include "base/disk_names.h"
#include "base/json.h"
#include "base/paths.h"
#include "cmd/common/client.h"
#include "cmd/common/props.h"
#include "cmd/disks/device_groups.h"

/* ---- names ---- */

char *disk_path_text(const struct disk_status *disk, const struct disk_path *path)
{
	return xasprintf("%s:%s", path->node, path->has.path ? path->path : disk->path);
}

static const struct disk_status *find_by_path(const struct disk_status_list *disks, const char *given)
{
	const struct disk_status *found = NULL;

	FOR_ALL(disk, *disks)
		FOR_ALL(path, disk->paths) {
			_cleanup_free_ char *text = disk_path_text(disk, path);

			if (!streq(text, given) && !streq(strchr(text, ':') + 1, given))
				continue;
			if (found && found != disk)
				return NULL;
			found = disk;
		}
	return found;
}

/* "/dev/did/rdsk/d4s2" and "4" -> "d4" */
static char *read_name(const char *given)
{
	if (disk_name_in(given))
		return disk_name_whole(disk_name_in(given));
	return xasprintf("%s%s", *given && strspn(given, "0123456789") == strlen(given) ? "d" : "", given);
}

const struct disk_status *disk_find(const struct disk_status_list *disks, const char *given)
{
	_cleanup_free_ char *name = read_name(given);

	return FIND(*disks, name, name) ?: find_by_path(disks, given);
}

const struct disk_status *disk_find_part(const struct disk_status_list *disks, const char *given, const char **ret_name)
{
	const char *name = disk_name_in(given) ? disk_name_in(given) : given;
	_cleanup_free_ char *whole = disk_name_whole(name);
	const struct disk_status *named = FIND(*disks, name, whole), *disk = named ? named : disk_find(disks, given);

	*ret_name = named ? name : disk ? disk->name : "";
	return disk;
}

struct disk_status_list disks_pick(const struct cmdline *line, const struct view *view, int *ret_code)
{
	struct disk_status_list ret = { 0 };

	*ret_code = EXIT_OK;
	FOR_ALL(disk, view->status->disks)
		if (cmdline_all(line))
			LIST_ADD(ret, disk);
	for (size_t i = 0; !cmdline_all(line) && i < line->operands.n; i++) {
		const struct disk_status *found = disk_find(&view->status->disks, line->operands.v[i]);
		_cleanup_free_ char *what = xasprintf("find disk %s", line->operands.v[i]);

		if (found)
			LIST_ADD(ret, found);
		else
			*ret_code = command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
	}
	return ret;
}

bool disk_is_replaced(const struct disk_status *disk)
{
	FOR_ALL(path, disk->paths)
		if (streq(path->fault, "this is another disk"))
			return true;
	return false;
}

/* ---- device ids ---- */

static bool has_path(const struct disk_status *disk, const char *text)
{
	FOR_ALL(path, disk->paths) {
		_cleanup_free_ char *known = disk_path_text(disk, path);

		if (streq(known, text))
			return true;
	}
	return false;
}

const char *disk_instance(const struct disk_status *disk)
{
	const char *name = disk->name;

	return name[0] == 'd' && name[1] && strspn(name + 1, "0123456789") == strlen(name + 1) ? name + 1 : name;
}

static void print_new(const struct disk_status_list *before, const struct disk_status_list *after)
{
	FOR_ALL(disk, *after) {
		const struct disk_status *known = FIND(*before, name, disk->name), *old = known && !known->unclaimed ? known : NULL;

		if (disk->unclaimed)
			continue;
		if (!old)
			(void)printf("did instance %s created.\n", disk_instance(disk));
		FOR_ALL(path, disk->paths) {
			_cleanup_free_ char *text = disk_path_text(disk, path);

			if (!old || !has_path(old, text))
				(void)printf("did subpath %s created for instance %s.\n", text, disk_instance(disk));
		}
	}
}

/* {"nodes":[...]} with the nodes of -n; without -n: {}.  NULL after an error message. */
static json_t *option_nodes(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	if (cmdline_list(line, 'n', &nodes) < 0)
		return NULL;
	return nodes.n ? ju_pack("{so}", "nodes", strings_json(&nodes)) : json_object();
}

/* All nodes of the disk are members, and none reports its size. */
static bool is_gone(const struct view *view, const struct disk_status *disk)
{
	FOR_ALL(path, disk->paths)
		if (path->has.size || !(FIND(view->status->nodes, name, path->node) ?: &no_node_status)->member)
			return false;
	return *disk->identity;
}

int disks_check_clear(const struct cmdline *line, const struct view *view, const struct strlist *names)
{
	FOR_ALL(disk, view->status->disks) {
		const struct group_status *group = device_group_with_disk(&view->status->device_groups, disk->name);
		_cleanup_free_ char *what = NULL, *why = NULL;

		if (!group || !is_gone(view, disk) || (names && !strlist_has(names, disk->name)))
			continue;
		what = xasprintf("clear disk %s", disk->name);
		why = xasprintf("device group %s has it; remove the disk from the device group, or delete the group", group->name);
		return command_failed(line, EXIT_STATE, what, why);
	}
	return EXIT_OK;
}

int disk_claim(const struct cmdline *line, const struct disk_status *disk)
{
	if (!disk->unclaimed)
		return EXIT_OK;
	return request_run(line, ju_pack("{ss,ss}", "op", "disk_populate", "name", disk->name), "claim disk %s", disk->name);
}

static int claim_named(const struct cmdline *line, const struct view *view, const json_t *nodes)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int r;
	_cleanup_list_ struct disk_status_list disks = disks_pick(line, view, &r);

	FOR_ALL(disk, disks)
		strlist_add(&names, disk->name);
	return r == EXIT_OK ? requests_each(line, &names, "disk_populate", "name", nodes, "claim disk") : r;
}

int disks_populate(const struct cmdline *line)
{
	struct view before = { 0 }, after = { 0 };
	json_t *body = option_nodes(line);
	int r = body ? view_read(line, false, &before) : EXIT_USAGE;

	if (r == EXIT_OK && !cmdline_all(line)) {
		r = claim_named(line, &before, body);
	} else if (r == EXIT_OK) {
		ju_set_str(body, "op", "disk_populate");
		r = request_run(line, json_incref(body), "give device ids to the disks");
	}
	json_decref(body);
	if (r == EXIT_OK)
		r = view_read(line, false, &after);
	if (r == EXIT_OK)
		print_new(&before.status->disks, &after.status->disks);
	view_done(&before);
	view_done(&after);
	return r;
}

int disks_check(const struct cmdline *line)
{
	_cleanup_shape_ const struct check_disks_reply *reply = NULL;
	json_t *params;
	int r;

	if (!cmdline_all(line))
		return command_usage(line, "It looks at all disks, so \"%s\" is not expected here", line->operands.v[0]);
	params = option_nodes(line);
	r = params ? CLIENT_READ(line, "check the device ids", "CheckDisks", params, check_disks_reply, &reply) : EXIT_USAGE;
	if (r != EXIT_OK)
		return r;
	FOR_ALL(note, reply->notes)
		command_note(line, "%s", note);
	return reply->notes.n ? EXIT_STATE : EXIT_OK;
}
