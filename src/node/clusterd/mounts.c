#include "node/clusterd/mounts.h"

#include <fnmatch.h>

#include "base/macros.h"
#include "storage/mount/mountinfo.h"

/* Types whose source is not a device. */
static const char *const lasting_types[] = {
	"nfs", "nfs4", "cifs",	   "smb3",	    "ceph",	  "lustre",
	"zfs", "9p",   "virtiofs", "fuse.gluster*", "fuse.ceph*",
};

static bool is_lasting(const struct mount_entry *m)
{
	for (size_t i = 0; i < ARRAY_SIZE(lasting_types); i++)
		if (fnmatch(lasting_types[i], m->type, 0) == 0)
			return true;
	return fnmatch("/dev/*", m->source, 0) == 0 && fnmatch("fuse.*", m->type, 0) != 0;
}

int mounts_read(struct strlist *mounts)
{
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };
	int r = mountinfo_load(0, &info);

	for (size_t i = 0; i < info.n; i++)
		if (info.v[i].writable && is_lasting(&info.v[i]))
			strlist_take(mounts, xasprintf("%s on %s", info.v[i].source, info.v[i].point));
	return r;
}

char *mounts_find_new(const struct strlist *before)
{
	_cleanup_(strlist_done) struct strlist now = { 0 };

	if (mounts_read(&now) < 0)
		return xstrdup("the mounts cannot be read");
	for (size_t i = 0; i < now.n; i++)
		if (!strlist_has(before, now.v[i]))
			return xasprintf("%s is mounted for writing", now.v[i]);
	return NULL;
}
