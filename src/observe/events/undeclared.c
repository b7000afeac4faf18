#include "observe/events/undeclared.h"

#include "base/disk_names.h"
#include "base/plain.h"
#include "observe/events/status.h"

enum { SOURCE, POINT, TYPE, OPTIONS, FIELDS };

static bool is_network_type(const char *type)
{
	static const char *const types[] = { "nfs",  "nfs4",  "cifs",  "smb3", "ceph", "fuse.glusterfs",
					     "gfs2", "ocfs2", "lustre" };

	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (streq(type, types[i]))
			return true;
	return false;
}

/* The disk itself, or one of its partitions: /dev/sdb1, /dev/nvme0n1p2. */
static bool is_on_disk(const char *source, const char *disk)
{
	const char *rest = *disk ? text_after(source, disk) : NULL;

	if (rest && *rest && strchr("0123456789", disk[strlen(disk) - 1]))
		rest = text_after(rest, "p");
	return rest && !rest[strspn(rest, "0123456789")];
}

static bool is_shared_disk(const json_t *status, const char *source)
{
	_cleanup_free_ char *name = disk_name_in(source) ? disk_name_whole(disk_name_in(source)) : NULL;
	const json_t *disk;

	FOR_EACH_IN(disk, status, "disks") {
		const json_t *own = find_in(disk, "paths", "node", ju_str(status, "self", ""));

		if (json_array_size(ju_arr(disk, "nodes")) >= 2 &&
		    ((name && streq(name, name_of(disk))) || is_on_disk(source, ju_str(own, "path", ""))))
			return true;
	}
	return false;
}

static bool is_declared(const json_t *status, const char *point)
{
	const json_t *path;

	FOR_EACH_IN(path, status, "declared_paths")
		if (streq(json_string_value(path), point))
			return true;
	return false;
}

void undeclared_mounts(const json_t *status, const char *mounts, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };

	strlist_split(&lines, mounts, "\n");
	for (size_t i = 0; i < lines.n; i++) {
		_cleanup_(strlist_done) struct strlist f = { 0 };
		_cleanup_free_ char *point = NULL;

		strlist_split(&f, lines.v[i], " ");
		if (f.n < FIELDS || !text_after(f.v[OPTIONS], "rw") || is_declared(status, f.v[POINT]) ||
		    !(is_network_type(f.v[TYPE]) || is_shared_disk(status, f.v[SOURCE])))
			continue;
		point = plain_text(f.v[POINT]);
		strlist_take(ret,
			     xasprintf("%s is shared, and no resource declares it. If a group writes there: "
				       "clresourcegroup set -p Takeover_after=Heartbeat_timeout GROUP",
				       point));
	}
}
