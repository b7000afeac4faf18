#include "node/copies/seal.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>

#include "api/dsdl/local_files.h"
#include "base/file.h"
#include "base/paths.h"
#include "base/portable.h"
#include "base/program.h"
#include "base/scan.h"
#include "storage/mount/filesystem.h"
#include "storage/mount/guard.h"

constexpr int AS_DIRECTORY = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;

/* A user may own the parent, so all is reached by descriptors. */
struct place {
	const char *point;
	int tree; /* a copy of the mount of the parent, without the mounts below it */
	int directory, attic;
};

static void place_done(struct place *p)
{
	const int fds[] = { p->attic, p->directory, p->tree };

	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		if (fds[i] >= 0)
			close(fds[i]);
}

static int failed(const struct place *p, struct err *err)
{
	return err_set(err, -errno, "cannot change the directory below the mount point %s: %s", p->point,
		       strerror(errno));
}

/* 0: it has no such directory on a disk of this node. */
static int place_open(const char *point, bool creates, struct place *p, struct err *err)
{
	const char *name = strrchr(point, '/') + 1;
	_cleanup_free_ char *parent = xstrndup(point, (size_t)(name - point)),
			    *attic = xasprintf(".%s" ATTIC_SUFFIX, name);
	struct stat st;

	*p = (struct place){ point, -1, -1, -1 };
	if (!path_is_local(parent))
		return 0;
	if (creates)
		(void)path_mkdirs(parent, 0755); /* it may be in a sealed directory */
	p->tree = sys_open_tree(AT_FDCWD, parent, SYS_OPEN_TREE_CLONE | O_CLOEXEC);
	if (p->tree < 0)
		return errno == ENOENT ? 0 : failed(p, err);
	if (creates)
		(void)mkdirat(p->tree, name, 0755); /* it may exist */
	p->directory = openat(p->tree, name, AS_DIRECTORY);
	if (p->directory < 0)
		return 0;
	if (creates)
		(void)mkdirat(p->tree, attic, 0700);
	p->attic = openat(p->tree, attic, AS_DIRECTORY);
	if (p->attic < 0)
		return creates ? failed(p, err) : 0;
	if (fstat(p->attic, &st) < 0 || st.st_uid != 0 || (st.st_mode & 077))
		return err_set(err, -EPERM, "%s%s is not private to root; move it away", parent, attic);
	return 1;
}

static bool is_sealed(const struct place *p)
{
	struct statx st;

	return statx(p->directory, "", AT_EMPTY_PATH, STATX_MODE, &st) == 0 &&
	       (st.stx_attributes & STATX_ATTR_IMMUTABLE) && !(st.stx_mode & ACCESSPERMS);
}

static bool leads_into(const char *pid, const char *name, const char *point)
{
	_cleanup_free_ char *link = xasprintf("/proc/%s/%s", pid, name);
	char target[PATH_MAX] = "";

	return readlink(link, target, sizeof target - 1) > 0 && path_is_in(target, point);
}

static int need_no_user(const char *point, struct err *err)
{
	if (fs_is_mounted(point))
		return 0;
	FOR_NAMES(pid, "/proc") {
		bool uses = leads_into(pid, "cwd", point);

		FOR_NAMES(fd, "/proc/%s/fd", pid) {
			_cleanup_free_ char *name = xasprintf("fd/%s", fd);

			uses = uses || leads_into(pid, name, point);
		}
		if (uses && strtol(pid, NULL, 10) != getpid())
			return err_set(err, -EBUSY, "process %s uses an old copy of the data in %s; stop it",
				       pid, point);
	}
	return 0;
}

/* mv also copies, which an overlay needs. */
static int move_files(const struct place *p, struct err *err)
{
	_cleanup_free_ char *from = xasprintf("/proc/%d/fd/%d/", getpid(), p->directory), *to = NULL,
			    *first = NULL;
	char stamp[32];
	struct tm tm;

	if (program_do((const char *[]){ "find", from, "-mindepth", "1", "-print", "-quit", NULL }, &first,
		       err) < 0)
		return -EIO;
	if (!*first)
		return 0;
	(void)strftime(stamp, sizeof stamp, "%FT%H%M%SZ", gmtime_r(&(time_t){ time(NULL) }, &tm));
	(void)mkdirat(p->attic, stamp, 0700); /* else mv says why */
	to = xasprintf("/proc/%d/fd/%d/%s", getpid(), p->attic, stamp);
	return program_do((const char *[]){ "find", from, "-mindepth", "1", "-maxdepth", "1", "-exec", "mv",
					    "--backup=numbered", "-t", to, "{}", "+", NULL },
			  NULL, err);
}

static int write_notes(const struct place *p, mode_t mode, struct err *err)
{
	_cleanup_free_ char *number = xasprintf("%o\n", mode);
	_cleanup_free_ char *text = xasprintf(
		"%s is the mount point of a file system that moves between the nodes of a cluster.\n"
		"The data are on that file system.  The folders here have older files, which were below it.\n"
		"To use the directory without that file system: chattr -i %s && chmod %o %s\n",
		p->point, p->point, mode, p->point);

	errno = -(file_put(&(struct file_put){ p->attic, "README" }, ".new", 0600, text)
			  ?: file_put(&(struct file_put){ p->attic, "mode", true }, ".new", 0600, number));
	return errno ? failed(p, err) : 0;
}

/* A spare node needs its own files there, such as the keys of its administrators. */
static bool serves_the_node(const char *point)
{
	return *point != '/' ||
	       text_has_word("/ /etc /home /opt /root /usr /usr/local /var /var/lib /var/log", " ", point);
}

int seal(const char *point, struct err *err)
{
	_cleanup_(place_done) struct place p = { point, -1, -1, -1 };
	int r = serves_the_node(point) ? 0 : place_open(point, true, &p, err);
	struct stat st;

	if (r <= 0 || is_sealed(&p))
		return r;
	if (fstat(p.directory, &st) < 0)
		return failed(&p, err);
	r = need_no_user(point, err)
		    ?: st.st_mode & ACCESSPERMS ? write_notes(&p, st.st_mode & ALLPERMS, err)
						: 0;
	r = r ?: mount_point_guard(point, false, err) ?: move_files(&p, err);
	if (r == 0 && fchmod(p.directory, 0) < 0)
		return failed(&p, err);
	return r ?: mount_point_guard(point, true, err) ?: 1;
}

int unseal(const char *point, struct err *err)
{
	_cleanup_(place_done) struct place p = { point, -1, -1, -1 };
	int r = *point == '/' ? place_open(point, false, &p, err) : 0;
	char number[16];

	if (r <= 0 || !is_sealed(&p))
		return MIN(r, 0);
	if (mount_point_guard(point, false, err) < 0)
		return -EIO;
	(void)scan_text(number, sizeof number, "/proc/self/fd/%d/mode", p.attic);
	return fchmod(p.directory, (mode_t)strtol(number, NULL, 8) ?: 0700) < 0 ? failed(&p, err) : 1;
}

bool is_sealed_point(const char *point)
{
	_cleanup_(place_done) struct place p = { point, -1, -1, -1 };

	return *point == '/' && place_open(point, false, &p, NULL) > 0 && is_sealed(&p);
}
