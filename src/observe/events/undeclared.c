#include "observe/events/undeclared.h"

#include "base/buf.h"
#include "base/disk_names.h"
#include "base/plain.h"
#include "observe/events/status.h"

static bool is_network_type(const char *type)
{
	static const char *const types[] = { "nfs",  "nfs4",  "cifs",  "smb3", "ceph", "fuse.glusterfs",
					     "gfs2", "ocfs2", "lustre" };

	return IS_ONE_OF(type, types);
}

/* The disk itself, or one of its partitions: /dev/sdb1, /dev/nvme0n1p2. */
static bool is_on_disk(const char *source, const char *disk)
{
	const char *rest = *disk ? text_after(source, disk) : NULL;

	if (rest && *rest && strchr("0123456789", disk[strlen(disk) - 1]))
		rest = text_after(rest, "p");
	return rest && !rest[strspn(rest, "0123456789")];
}

static bool is_shared_disk(const struct status_reply *status, const char *source)
{
	_cleanup_free_ char *name = disk_name_in(source) ? disk_name_whole(disk_name_in(source)) : NULL;

	FOR_ALL(disk, status->disks) {
		const struct disk_path *own = FIND(disk->paths, node, status->self) ?: &no_disk_path;

		if (disk->nodes.n >= 2 &&
		    ((name && streq(name, disk->name)) || is_on_disk(source, own->path)))
			return true;
	}
	return false;
}

bool mount_is_shared(const struct status_reply *status, const struct mount_entry *m)
{
	return is_network_type(m->type) || is_shared_disk(status, m->source);
}

void undeclared_mounts(const struct status_reply *status, const struct mountinfo *mounts, struct strlist *ret)
{
	for (size_t i = 0; i < mounts->n; i++) {
		const struct mount_entry *m = &mounts->v[i];
		_cleanup_free_ char *point = plain_text(m->point);

		if (m->writable && !strlist_has(&status->declared_paths, m->point) &&
		    mount_is_shared(status, m))
			strlist_take(
				ret,
				xasprintf(
					"%s is shared, and no resource declares it. If a group writes there: "
					"clresourcegroup set -p Takeover_after=Heartbeat_timeout GROUP",
					point));
	}
}
