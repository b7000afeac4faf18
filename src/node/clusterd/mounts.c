#include "node/clusterd/mounts.h"

#include <errno.h>
#include <fnmatch.h>
#include <mntent.h>
#include <stdio.h>

#include "base/macros.h"

/* Types whose source is not a device. */
static const char *const lasting_types[] = {
	"nfs", "nfs4", "cifs",	   "smb3",	    "ceph",	  "lustre",
	"zfs", "9p",   "virtiofs", "fuse.gluster*", "fuse.ceph*",
};

static bool is_lasting(const struct mntent *m)
{
	for (size_t i = 0; i < ARRAY_SIZE(lasting_types); i++)
		if (fnmatch(lasting_types[i], m->mnt_type, 0) == 0)
			return true;
	return fnmatch("/dev/*", m->mnt_fsname, 0) == 0 && fnmatch("fuse.*", m->mnt_type, 0) != 0;
}

int mounts_read(struct strlist *mounts)
{
	FILE *f = setmntent("/proc/self/mounts", "re");

	if (!f)
		return -errno;
	for (const struct mntent *m; (m = getmntent(f));)
		if (hasmntopt(m, MNTOPT_RW) && is_lasting(m))
			strlist_take(mounts, xasprintf("%s on %s", m->mnt_fsname, m->mnt_dir));
	(void)endmntent(f);
	return 0;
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
