#include "devicegroup/further.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sched.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include "base/program.h"
#include "devicegroup/new_filesystem.h"
#include "storage/mount/directories.h"
#include "storage/mount/filesystem.h"

#define TOP "/run/cluster/copy" /* only this process sees the file system there */

#define RUN(err, ...) program_do((const char *[]){ __VA_ARGS__, NULL }, NULL, err)

/* The file system stores the number, not the name. */
static int check_id(const char *word, struct err *err)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 };

	strlist_split(&parts, word, ":");
	if (parts.n != 3)
		return err_set(err, -EINVAL, "\"%s\" is neither a directory nor an owner", word);

	const char *kind = parts.v[0], *name = parts.v[1], *id = parts.v[2];
	const struct passwd *user = streq(kind, "user") ? getpwnam(name) : NULL;
	const struct group *group = streq(kind, "group") ? getgrnam(name) : NULL;
	unsigned here = user ? user->pw_uid : group ? group->gr_gid : 0;

	if (!user && !group)
		(void)printf("%s %s owns files of the service, and is missing; create it with the id %s\n",
			     kind, name, id);
	else if (here != strtoul(id, NULL, 10))
		return err_set(err, -EINVAL,
			       "%s %s has the id %u, but its files have %s; give it the same id on each node "
			       "(%s %s %s), and chown its files there",
			       kind, name, here, id, user ? "usermod -u" : "groupmod -g", id, name);
	return 0;
}

int further_check(const struct strlist *words, struct err *err)
{
	int r = 0;

	FOR_ALL(word, *words)
		r = r ?: *word == '/' ? filesystem_check_further(word, err) : check_id(word, err);
	return r;
}

/* A second mount shares the state of the first, if there is one, but has no cover. */
static int mount_privately(const struct devices *d, struct err *err)
{
	_cleanup_free_ char *device = strchr(d->disks.v[0], ':')
					      ? xasprintf("/dev/drbd%d", d->minor)
					      : xasprintf(PATH_DID "/dsk/%s", d->disks.v[0]);

	if (path_mkdirs(TOP, 0700) < 0 || unshare(CLONE_NEWNS) < 0 ||
	    mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) < 0 || mount(device, TOP, "ext4", 0, NULL) < 0)
		return err_set(err, -EIO, "cannot mount %s: %s", device, strerror(errno));
	(void)mkdir(TOP "/" DIRECTORIES_FOLDER, 0700); /* the next line reports a failure */
	return directories_check_folder(TOP, err);
}

static int make_empty(const char *path, const char *owner, struct err *err)
{
	const struct passwd *user = *owner ? getpwnam(owner) : NULL;

	if (mkdir(path, 0755) < 0 || chmod(path, 0755) < 0 ||
	    (user && chown(path, user->pw_uid, user->pw_gid) < 0))
		return err_set(err, -errno, "cannot create %s: %s", path, strerror(errno));
	return 0;
}

static int copy_one(const struct devices *d, const char *directory, struct err *err)
{
	_cleanup_free_ char *used = directory_path(TOP, "", directory),
			    *copy = directory_path(TOP, DIRECTORY_IS_NEW, directory);
	const char *part = TOP "/" DIRECTORIES_FOLDER "/part";
	int r;

	if (access(used, F_OK) == 0) {
		(void)printf("%s is on the device group %s already, so the service gets those files\n",
			     directory, d->name);
		return 0;
	}
	r = filesystem_check_not_sealed(directory, err) ?: filesystem_check_no_writer(directory, err);
	r = r ?: RUN(err, "rm", "-rf", part, copy);
	if (r == 0)
		r = access(directory, F_OK) == 0 ? RUN(err, "cp", "-aT", "--preserve=xattr", directory, part)
						 : make_empty(part, d->owner, err);
	r = r ?: RUN(err, "sync", "-f", part) ?: RUN(err, "mv", "-T", part, copy) ?: RUN(err, "sync", "-f", copy);
	if (r == 0)
		return 0;
	bool is_full = d->size_mib && strstr(err->text, strerror(ENOSPC));

	(void)RUN(NULL, "rm", "-rf", part); /* the service needs the space; the first error counts */
	return is_full ? err_set(err, -ENOSPC,
				 "%s does not fit on the volume of %lld MiB; give a larger --size", directory,
				 (long long)d->size_mib)
		       : err_prefix(err, r, "cannot copy %s", directory);
}

int further_copy(const struct devices *d, const struct strlist *words, struct err *err)
{
	int r = mount_privately(d, err);
	/* An operation that is resumed on another node starts the tool again, while it may still run. */
	_cleanup_close_ int lock = r ? -1 : open(TOP "/" DIRECTORIES_FOLDER, O_RDONLY | O_CLOEXEC);

	if (r == 0 && flock(lock, LOCK_EX) < 0)
		return err_set(err, -errno, "cannot lock the file system: %s", strerror(errno));
	FOR_ALL(word, *words)
		r = r ?: copy_one(d, word, err);
	return r;
}

int further_are_mounted(const struct strlist *words, struct err *err)
{
	FOR_ALL(word, *words)
		if (!fs_is_mounted(word))
			return err_set(err, -ENOENT,
				       "%s was not mounted; the log of this node has the reason", word);
	return 0;
}
