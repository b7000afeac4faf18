#include "storage/cfs/options.h"

#include <errno.h>
#include <fnmatch.h>
#include <sys/mount.h>

#include "storage/cfs/ask.h"

/* Not passed to the kernel. */
#define DIRECT  (1ul << 31)
#define SYNCDIR (1ul << 30)
#define STRIPE  (1ul << 29)
#define ENCRYPT (1ul << 28)

static const struct { const char *name; unsigned long set, clear; } known[] = {
	{ "nosuid", MS_NOSUID },     { "suid", 0, MS_NOSUID },
	{ "nodev", MS_NODEV },       { "dev", 0, MS_NODEV },
	{ "noexec", MS_NOEXEC },     { "exec", 0, MS_NOEXEC },
	{ "sync", MS_SYNCHRONOUS },  { "async", 0, MS_SYNCHRONOUS },
	{ "ro", MS_RDONLY },         { "rw", 0, MS_RDONLY },
	{ "forcedirectio", DIRECT }, { "noforcedirectio", 0, DIRECT },
	{ "syncdir", SYNCDIR },      { "nosyncdir", 0, SYNCDIR },
	{ "stripelinks", STRIPE },   { "encryptlinks", ENCRYPT },
	/* Always in force. */
	{ "" }, { "defaults" }, { "noatime" }, { "nodiratime" }, { "global" }, { "logging" },
};

struct cfs_options cfs_options_read(const char *text, struct strlist *rest)
{
	_cleanup_(strlist_done) struct strlist given = { 0 };
	unsigned long flags = 0;

	strlist_split(&given, text, ",");
	for (size_t i = 0; i < given.n; i++) {
		size_t k = 0;

		while (k < ARRAY_SIZE(known) && !streq(known[k].name, given.v[i]))
			k++;
		if (k < ARRAY_SIZE(known))
			flags = (flags | known[k].set) & ~known[k].clear;
		else if (rest)
			strlist_add(rest, given.v[i]);
	}
	return (struct cfs_options){ .flags = flags & ~(DIRECT | SYNCDIR | STRIPE | ENCRYPT), .direct = flags & DIRECT, .stripe = flags & STRIPE,
		                     .write_through = flags & (DIRECT | SYNCDIR | MS_SYNCHRONOUS), .encrypt = flags & ENCRYPT };
}

/* A list of the safe types, because a file system for one node is destroyed when all members mount it.  "none": a bind mount. */
int cfs_check_type(const char *fstype, struct err *err)
{
	static const char *const shared[] = { "nfs", "nfs4", "cifs", "smb3", "ceph", "glusterfs", "gfs2", "ocfs2", "lustre", "beegfs", "virtiofs",
					      "fuse.*", "none" };

	for (size_t i = 0; i < ARRAY_SIZE(shared); i++)
		if (fnmatch(shared[i], fstype, 0) == 0)
			return 0;
	if (*fstype && cfs_needs_server(fstype))
		return 0;
	return err_set(err, -EINVAL, "a cluster file system cannot have the type \"%s\": use ext4, xfs or btrfs, or a type for several nodes, "
		       "such as nfs, ceph, glusterfs, gfs2 or ocfs2", fstype);
}
