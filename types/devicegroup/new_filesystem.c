#include "devicegroup/new_filesystem.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <pwd.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/paths.h"
#include "base/program.h"
#include "base/scan.h"
#include "devicegroup/fstab.h"
#include "storage/mount/filesystem.h"
#include "storage/mount/guard.h"
#include "storage/mount/table.h"

#define BLOCK_BYTES 4096
#define FILLED_PCT  80 /* of the disk; ext4 needs the rest */

/* By default ext4 goes on after it has found damage, and looks full.  Read-only, it fails its probe, and fsck
 * runs before the next mount. */
#define MKFS "mkfs.ext4", "-q", "-b", "4096", "-e", "remount-ro"

#define RUN(err, ...) program_do((const char *[]){ __VA_ARGS__, NULL }, NULL, err)

static bool is_source(const struct devices *d)
{
	return streq(d->copy_from, d->self);
}

static bool has_files(const char *directory)
{
	DIR *dir = opendir(directory);
	int entries = 0;

	while (dir && entries <= 2 && readdir(dir))
		entries++;
	if (dir)
		(void)closedir(dir);
	return entries > 2; /* "." and ".." */
}

int filesystem_check_no_writer(const char *directory, struct err *err)
{
	FOR_NAMES(pid, "/proc")
		FOR_NAMES(fd, "/proc/%s/fd", isdigit((unsigned char)*pid) ? pid : "none") {
			_cleanup_free_ char *link = xasprintf("/proc/%s/fd/%s", pid, fd);
			char path[PATH_MAX] = "";
			struct stat st;

			if (readlink(link, path, sizeof path - 1) > 0 && path_is_in(path, directory) &&
			    lstat(link, &st) == 0 && (st.st_mode & S_IWUSR))
				return err_set(err, -EBUSY,
					       "process %s writes to %s; stop it before its files are copied",
					       pid, path);
		}
	return 0;
}

static uint64_t counted_bytes;

static int count_file(const char *path, const struct stat *st, int kind, struct FTW *at)
{
	counted_bytes += MAX((uint64_t)st->st_blocks * 512, (uint64_t)BLOCK_BYTES);
	return 0;
}

static int check_room(const struct devices *d, const char *device, struct err *err)
{
	const char *directory = d->mount_point;
	_cleanup_close_ int fd = open(device, O_RDONLY | O_CLOEXEC);
	off_t size = d->size_mib ? d->size_mib << 20 : lseek(fd, 0, SEEK_END);

	counted_bytes = 0;
	if (size < 0 || nftw(directory, count_file, 16, FTW_PHYS) < 0)
		return err_set(err, -errno, "cannot compare the sizes of %s and %s: %s", directory, device,
			       strerror(errno));
	if (counted_bytes <= (uint64_t)size / 100 * FILLED_PCT)
		return 0;
	return err_set(err, -ENOSPC, "the %llu MiB of %s do not fit on %s; choose a larger %s",
		       (unsigned long long)counted_bytes >> 20, directory,
		       d->size_mib ? "the volume" : device, d->size_mib ? "size" : "disk");
}

static int check_point(const char *point, struct err *err)
{
	_cleanup_free_ char *real = realpath(point, NULL);
	struct stat st;

	if (real && !streq(real, point))
		return err_set(err, -EINVAL, "%s is a link; give the directory itself, %s", point, real);
	if (real && (stat(point, &st) < 0 || !S_ISDIR(st.st_mode)))
		return err_set(err, -ENOTDIR, "%s is a file; give a directory", point);
	if (fs_is_mounted(point))
		return err_set(err, -EBUSY,
			       "a file system is mounted at %s; unmount it, or choose another directory",
			       point);
	return 0;
}

int filesystem_check_not_sealed(const char *directory, struct err *err)
{
	return !path_is_immutable(directory) ? 0
					     : err_set(err, -EPERM,
						       "the data of %s are on the disk of an earlier "
						       "service; name that disk, or begin "
						       "without them after: chattr -i %s && chmod 755 %s",
						       directory, directory, directory);
}

static int check_files(const struct devices *d, const char *device, struct err *err)
{
	const char *point = d->mount_point;

	if (!has_files(point))
		return *d->copy_from && is_source(d) ? filesystem_check_not_sealed(point, err) : 0;
	if (!*d->copy_from)
		return err_set(err, -EEXIST, "%s is not an empty directory: choose another mount point",
			       point);
	if (!is_source(d))
		(void)printf("caution: the files that %s has in %s are not copied, and the new file system "
			     "hides them\n",
			     d->self, point);
	if (d->size_mib && !d->format) /* the trial of a creation, while the service still runs */
		return is_source(d) ? check_room(d, device, err) : 0;
	return filesystem_check_no_writer(point, err) ?: is_source(d) ? check_room(d, device, err) : 0;
}

/* The file system stores the number, not the name. */
static int check_owner(const char *name, struct err *err)
{
	const struct passwd *user = *name ? getpwnam(name) : NULL;

	if (*name && !user)
		return err_set(err, -ENOENT,
			       "this node has no user %s; create it on each node, with the same id", name);
	if (user)
		(void)printf("same: user %s has the id %u\n", name, user->pw_uid);
	return 0;
}

/* A mount there would take the system from the node. */
static bool is_of_the_system(const char *point)
{
	static const char *const trees[] = { "/boot", "/dev",		"/etc/cluster", "/proc",   "/run",
					     "/sys",  PARHELION_PREFIX, "/var/cluster", PATH_SPACE };
	static const char *const directories[] = { "/bin",     "/home",	     "/lib",	  "/opt",
						   "/root",    "/sbin",	     "/tmp",	  "/usr/bin",
						   "/usr/lib", "/usr/local", "/usr/sbin", "/var/lib",
						   "/var/log" };
	bool found = IS_ONE_OF(point, directories);

	for (size_t i = 0; i < ARRAY_SIZE(trees); i++)
		found |= path_is_in(point, trees[i]) || path_is_in(trees[i], point);
	return found;
}

static int check_name(const char *point, bool is_copied, struct err *err)
{
	for (const char *c = point; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr("/._-", *c))
			return err_set(err, -EINVAL,
				       "the mount point may contain only letters, digits and the characters "
				       "/ . _ -");
	if (is_copied && is_of_the_system(point))
		return err_set(err, -EINVAL,
			       "the system needs %s; give a directory that only the service uses", point);
	return fstab_check_free(point, err);
}

int filesystem_check_new(const struct devices *d, const char *device, struct err *err)
{
	return check_name(d->mount_point, *d->copy_from, err) ?: check_owner(d->owner, err) ?: check_point(d->mount_point, err) ?:
	       check_files(d, device, err);
}

int filesystem_check_further(const char *directory, struct err *err)
{
	return check_name(directory, true, err) ?: check_point(directory, err);
}

/* mkfs.ext4 of Debian 12 cannot set the mode of the top directory.  Some servers refuse a data directory with
 * lost+found; e2fsck makes it again when it needs one. */
static int shape_top(const char *device, mode_t mode, struct err *err)
{
	_cleanup_free_ char *set_mode = xasprintf("set_inode_field / mode 0%o", mode);

	return RUN(err, "debugfs", "-w", "-R", set_mode, device)
		       ?: RUN(err, "debugfs", "-w", "-R", "rmdir lost+found", device);
}

static struct {
	const char *device;
	size_t top;
	struct err *err;
} dating; /* nftw() has no context */

/* mkfs.ext4 of Debian 12 keeps only 32 bits of a time. */
static int mend_date(const char *path, const struct stat *st, int kind, struct FTW *at)
{
	_cleanup_(buf_done) struct buf request = { 0 };

	if (st->st_mtime <= INT32_MAX)
		return 0;
	buf_puts(&request, "set_inode_field \"/.");
	for (const char *c = path + dating.top; *c; c++)
		buf_printf(&request, *c == '"' ? "%c\"" : "%c", *c);
	buf_printf(&request, "\" mtime @%lld", (long long)st->st_mtime);
	return RUN(dating.err, "debugfs", "-w", "-R", request.s, dating.device);
}

static int mend_dates(const char *directory, const char *device, struct err *err)
{
	dating.device = device;
	dating.top = strlen(directory);
	dating.err = err;
	return nftw(directory, mend_date, 16, FTW_PHYS) == 0 ? 0 : -EIO;
}

/* "cluster service add" compares the files of the directory with the time of this one. */
static void note_copy(const char *directory)
{
	_cleanup_free_ char *folder = xasprintf(PATH_COPIED "%s", directory),
			    *path = xasprintf("%s/time", folder);

	(void)path_mkdirs(folder, 0755);
	(void)file_write(path, "", 0, 0644, true, NULL); /* without it the command only warns */
}

static int make_copy(const struct devices *d, const char *device, struct err *err)
{
	const struct passwd *user = *d->owner ? getpwnam(d->owner) : NULL;
	struct stat st = { .st_mode = S_IFDIR | 0755 };
	bool exists = stat(d->mount_point, &st) == 0;
	_cleanup_free_ char *options =
		xasprintf("nodiscard,root_owner=%u:%u", user ? user->pw_uid : st.st_uid,
			  user && !exists ? user->pw_gid : st.st_gid);

	if (!is_source(d))
		return err_set(err, -EPERM, "only %s has the files for the new file system", d->copy_from);
	if (filesystem_check_no_writer(d->mount_point, err) < 0)
		return -EBUSY;
	note_copy(d->mount_point);
	/* Without the directory, the list of arguments ends before -d. */
	if (RUN(err, MKFS, "-I", "256", "-E", options, device, exists ? "-d" : NULL, d->mount_point) == 0 &&
	    shape_top(device, st.st_mode, err) == 0 &&
	    (!exists || mend_dates(d->mount_point, device, err) == 0))
		return 0;
	(void)RUN(NULL, "wipefs", "--quiet", "--all", device); /* nobody must take a part for the whole */
	return -EIO;
}

int filesystem_make(const struct devices *d, const char *device, struct err *err)
{
	_cleanup_free_ char *signatures = NULL;
	int r = program_do((const char *[]){ "wipefs", device, NULL }, &signatures, err);

	if (r < 0 || *signatures)
		return r;
	return *d->copy_from ? make_copy(d, device, err) : RUN(err, MKFS, "-E", "nodiscard", device);
}
