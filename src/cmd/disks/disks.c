#include "cmd/disks/disks.h"

#include <stdio.h>

#include "base/disk_names.h"
#include "base/json.h"
#include "base/paths.h"
#include "cmd/common/client.h"
#include "cmd/common/props.h"

#define INTERFACE "org.parhelion.Cluster."

/* ---- names ---- */

char *disk_path_text(const json_t *disk, const json_t *path)
{
	return xasprintf("%s:%s", ju_str(path, "node", ""), ju_str(path, "path", ju_str(disk, "path", "")));
}

static const json_t *find_by_path(const json_t *disks, const char *given)
{
	const json_t *disk, *path, *found = NULL;
	size_t i, k;

	json_array_foreach((json_t *)disks, i, disk)
		json_array_foreach(ju_arr(disk, "paths"), k, path) {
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

const json_t *disk_find(const json_t *disks, const char *given)
{
	_cleanup_free_ char *name = read_name(given);
	const json_t *disk = view_find(disks, name);

	return disk ? disk : find_by_path(disks, given);
}

const json_t *disk_find_part(const json_t *disks, const char *given, const char **ret_name)
{
	const char *name = disk_name_in(given) ? disk_name_in(given) : given;
	_cleanup_free_ char *whole = disk_name_whole(name);
	const json_t *named = view_find(disks, whole), *disk = named ? named : disk_find(disks, given);

	*ret_name = named ? name : ju_str(disk, "name", "");
	return disk;
}

json_t *disks_pick(const struct cmdline *line, const struct view *view, int *ret_code)
{
	json_t *all = view_disks(view), *ret = json_array();

	*ret_code = EXIT_OK;
	if (cmdline_all(line))
		json_array_extend(ret, all);
	for (size_t i = 0; !cmdline_all(line) && i < line->operands.n; i++) {
		const json_t *found = disk_find(all, line->operands.v[i]);
		_cleanup_free_ char *what = xasprintf("find disk %s", line->operands.v[i]);

		if (found)
			json_array_append(ret, (json_t *)found);
		else
			*ret_code = command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
	}
	return ret;
}

/* ---- device ids ---- */

static bool has_path(const json_t *disk, const char *text)
{
	const json_t *path;
	size_t i;

	json_array_foreach(ju_arr(disk, "paths"), i, path) {
		_cleanup_free_ char *known = disk_path_text(disk, path);

		if (streq(known, text))
			return true;
	}
	return false;
}

const char *disk_instance(const json_t *disk)
{
	const char *name = ju_str(disk, "name", "");

	return name[0] == 'd' && name[1] && strspn(name + 1, "0123456789") == strlen(name + 1) ? name + 1 : name;
}

static void print_new(const json_t *before, const json_t *after)
{
	const json_t *disk, *path;
	size_t i, k;

	json_array_foreach((json_t *)after, i, disk) {
		const json_t *old = view_find(before, ju_str(disk, "name", ""));

		if (!old)
			(void)printf("did instance %s created.\n", disk_instance(disk));
		json_array_foreach(ju_arr(disk, "paths"), k, path) {
			_cleanup_free_ char *text = disk_path_text(disk, path);

			if (!has_path(old, text))
				(void)printf("did subpath %s created for instance %s.\n", text, disk_instance(disk));
		}
	}
}

/* {"nodes":[...]} with the nodes of -n; without -n: {}.  NULL after an error message. */
static json_t *option_nodes(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	if (line->operands.n && !cmdline_all(line)) {
		(void)command_usage(line, "It looks at all disks, so \"%s\" is not expected here", line->operands.v[0]);
		return NULL;
	}
	if (cmdline_list(line, 'n', &nodes) < 0)
		return NULL;
	return nodes.n ? ju_pack("{so}", "nodes", strings_json(&nodes)) : json_object();
}

int disks_populate(const struct cmdline *line)
{
	struct view before = { 0 }, after = { 0 };
	json_t *body = option_nodes(line);
	int r = body ? view_read(line, false, &before) : EXIT_USAGE;

	if (r == EXIT_OK) {
		ju_set_str(body, "op", "disk_populate");
		r = request_run(line, json_incref(body), "give device ids to the disks");
	}
	json_decref(body);
	if (r == EXIT_OK)
		r = view_read(line, false, &after);
	if (r == EXIT_OK)
		print_new(view_disks(&before), view_disks(&after));
	view_done(&before);
	view_done(&after);
	return r;
}

int disks_check(const struct cmdline *line)
{
	json_t *reply = NULL, *note, *params = option_nodes(line);
	int r = params ? client_call(line, "check the device ids", INTERFACE "CheckDisks", params, &reply) : EXIT_USAGE;
	size_t i;

	json_array_foreach(ju_arr(reply, "notes"), i, note) {
		command_note(line, "%s", json_string_value(note));
		r = EXIT_STATE;
	}
	json_decref(reply);
	return r;
}
