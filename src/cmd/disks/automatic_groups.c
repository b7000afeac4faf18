#include "cmd/disks/automatic_groups.h"

#include "base/json.h"
#include "cmd/config/submit.h"
#include "cmd/disks/device_groups.h"
#include "cmd/disks/disks.h"
#include "core/dev/identity.h"

bool automatic_group_is_name(const char *name)
{
	return text_after(name, "dsk/") || text_after(name, "rmt/");
}

static char *automatic_name(const struct disk_status *disk)
{
	return streq(disk->type, "tape") ? xasprintf("rmt/%s", disk_instance(disk))
					 : xasprintf("dsk/%s", disk->name);
}

char *automatic_group_stored_name(const char *name)
{
	return xasprintf("disk-%s", strchr(name, '/') + 1);
}

/* ---- listings ---- */

static json_t *unused_group(const struct disk_status *disk, const char *name)
{
	_cleanup_free_ char *nodelist = strlist_join(&disk->nodes, ",");
	json_t *nodes = json_array();

	FOR_ALL(node, disk->nodes)
		ju_push(nodes, ju_pack("{ss,ss}", "node", node, "state", "OFFLINE"));
	return ju_pack("{ss,sb,sb,sb,si,si,ss,so,s[],s{ss,ss,ss,ss,ss,ss,ss}}", "name", name, "managed", true,
		       "admin_offline", true, "suspended", false, "moved", 0, "moved_at", 0, "why",
		       "it was never used", "nodes", nodes, "resources", "properties", "Kind", "rawdisk",
		       "Devices", disk->name, "Nodelist", nodelist, "Failback", "FALSE", "Preferenced",
		       "FALSE", "Numsecondaries", "1", "Autogen", "TRUE");
}

void automatic_groups_add(struct view *view, const struct strlist *names, bool all)
{
	_cleanup_json_ json_t *status = json_copy(view->status->json);
	json_t *groups = LIST_JSON(view->status->device_groups);

	FOR_ALL(disk, view->status->disks) {
		_cleanup_free_ char *name = automatic_name(disk), *stored = automatic_group_stored_name(name);
		const struct group_status *owner =
			device_group_with_disk(&view->status->device_groups, disk->name);
		bool named = strlist_has(names, name);

		if (!owner && (all || named)) {
			ju_push(groups, unused_group(disk, name));
		} else if (owner && named && streq(owner->name, stored)) {
			json_t *alias = json_copy(owner->json);

			ju_set_str(alias, "name", name);
			ju_push(groups, alias);
		}
	}
	ju_set_new(status, "device_groups", groups);
	shape_free(view->status);
	view->status = status_reply_read(status);
}

/* ---- the first use ---- */

static const struct disk_status *disk_of(const struct view *view, const char *name)
{
	FOR_ALL(disk, view->status->disks) {
		_cleanup_free_ char *its = automatic_name(disk);

		if (streq(its, name))
			return disk;
	}
	return NULL;
}

/* It stays offline. */
static int store(const struct cmdline *given, const struct disk_status *disk, const char *name,
		 const struct requests *sequel)
{
	_cleanup_(batch_done) struct batch batch = { .is_open = true };
	struct cmdline copy = *given, *line = &copy;
	_cleanup_free_ char *stored = automatic_group_stored_name(name),
			    *what = xasprintf("use device group %s", name);
	_cleanup_free_ char *nodelist = strlist_join(&disk->nodes, ",");
	_cleanup_json_ json_t *change =
		ju_pack("{ss,ss,ss,ss,ss,ss}", "do", "create", "name", stored, "Kind", "rawdisk", "Nodelist",
			nodelist, "Devices", disk->name, "Preferenced", "FALSE");
	int r;

	if (identity_is_drive(disk->type))
		return command_failed(
			line, EXIT_STATE, what,
			"a drive does not move between nodes; use it by its name in /dev/global");
	if (cmdline_has(line, OPT_DRY_RUN))
		return command_failed(
			line, EXIT_STATE, what,
			"its first use creates it, which a dry run cannot show; leave out --dry-run");
	copy.batch = &batch;
	r = device_group_collect(line, change);
	strlist_done(&batch.start);
	batch_set_sequel(&batch, name, sequel);
	return change_end(line, r);
}

int automatic_group_create(const struct cmdline *line, const char *name, const struct requests *sequel)
{
	_cleanup_(view_done) struct view view = { 0 };
	int r = view_read(line, false, &view);

	return r ?: store(line, disk_of(&view, name) ?: &no_disk_status, name, sequel);
}

int automatic_group_stored(const struct cmdline *line, const char *name, bool create, char **ret)
{
	_cleanup_(view_done) struct view view = { 0 };
	_cleanup_free_ char *what = xasprintf("use device group %s", name), *stored = NULL, *why = NULL;
	const struct disk_status *disk;
	const struct group_status *owner;
	int r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	disk = disk_of(&view, name);
	if (!disk)
		return command_failed(line, EXIT_NO_OBJECT, what, "there is no such disk; see cldevice list");
	stored = automatic_group_stored_name(name);
	owner = device_group_with_disk(&view.status->device_groups, disk->name);
	if (owner && !streq(owner->name, stored)) {
		why = xasprintf("disk %s is in device group %s; use that one", disk->name, owner->name);
		return command_failed(line, EXIT_NO_OBJECT, what, why);
	}
	if (!owner && create)
		r = store(line, disk, name, &(struct requests){ 0 });
	if (r == EXIT_OK)
		*ret = owner || create ? TAKE_PTR(stored) : NULL;
	return r;
}

static int resolve_list(const struct cmdline *line, json_t *properties, const char *key)
{
	_cleanup_(strlist_done) struct strlist items = { 0 };
	_cleanup_free_ char *joined = NULL;
	bool any = false;

	strlist_split(&items, ju_str(properties, key, ""), ",");
	for (size_t i = 0; i < items.n; i++) {
		char *stored = NULL;
		int r;

		if (!automatic_group_is_name(items.v[i]))
			continue;
		r = automatic_group_stored(line, items.v[i], true, &stored);
		if (r != EXIT_OK)
			return r;
		free(items.v[i]);
		items.v[i] = stored;
		any = true;
	}
	if (any) {
		joined = strlist_join(&items, ",");
		ju_set_str(properties, key, joined);
	}
	return EXIT_OK;
}

int automatic_groups_resolve(const struct cmdline *line, json_t *properties)
{
	const char *key;
	json_t *value;
	int r = EXIT_OK;

	json_object_foreach(properties, key, value)
		if (r == EXIT_OK && (strieq(key, "GlobalDevicePaths") || strieq(key, "ServicePaths")))
			r = resolve_list(line, properties, key);
	return r;
}
