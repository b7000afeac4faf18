#include "node/writes/findings.h"

#include <fcntl.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

#include "api/dsdl/local_files.h"

#define DELETED " (deleted)"

constexpr int64_t SETTLE_MS = 2000; /* a temporary file is then renamed or removed */

static struct alias *alias_of(struct findings *f, uint64_t mount)
{
	for (size_t i = 0; i < ALIASES_MAX; i++)
		if (f->aliases[i].mount == mount && f->aliases[i].outside)
			return &f->aliases[i];
	return NULL;
}

static bool learn_alias(struct findings *f, pid_t pid, uint64_t mount)
{
	struct alias *next = &f->aliases[f->alias_count % ALIASES_MAX];

	if (alias_of(f, mount))
		return true;
	alias_done(next);
	f->alias_count++;
	return alias_find(pid, mount, next);
}

/* As the writer sees it. */
static void path_of(int fd, char ret[static PATH_MAX])
{
	char link[32];

	text_printf(link, sizeof link, "/proc/self/fd/%d", fd);
	ret[MAX(readlink(link, ret, PATH_MAX - 1), (ssize_t)0)] = '\0';
}

char *findings_directory_of(struct findings *f, int fd)
{
	const struct alias *alias = NULL;
	char path[PATH_MAX], *outside;
	struct statx st;

	path_of(fd, path);
	if (statx(fd, "", AT_EMPTY_PATH, STATX_MNT_ID, &st) == 0)
		alias = alias_of(f, st.stx_mnt_id);
	outside = alias ? alias_outside(alias, path) : xstrdup(path);
	if (outside && strrchr(outside, '/'))
		strrchr(outside, '/')[1] = '\0';
	return outside;
}

/* The file has lost this name, but has another: O_TMPFILE, or link() as in a Maildir.  That name is in the
 * same directory, or beside its "tmp". */
static void guess_other_name(char *path)
{
	*strrchr(path, '/') = '\0';
	if (text_ends_with(path, "/tmp") && !streq(path, "/tmp") && !streq(path, "/var/tmp"))
		*strrchr(path, '/') = '\0';
	text_printf(path + strlen(path), sizeof "/-", "/-");
}

/* inside, outside: the path of the file for the writer, and for the node. */
static void add_place(struct findings *f, const char *resource, const char *inside, const char *outside)
{
	_cleanup_free_ char *place = NULL, *key = NULL;

	if (path_is_scratch(inside) || path_is_scratch(outside))
		return;
	place = data_directory_of(outside);
	key = xasprintf("%s %s", resource, place);
	if (json_object_get(f->told, key))
		return;
	f->told = f->told ?: json_object();
	f->found = f->found ?: json_object();
	ju_set_bool(f->told, key, true);
	if (!json_object_get(f->found, resource))
		ju_set_new(f->found, resource, json_object());
	ju_set_bool(json_object_get(f->found, resource), place, true);
}

/* A deleted file counts if a new file has the same name, because some services replace their data file. */
static void add_successor(struct findings *f, const char *resource, const struct alias *alias,
			  const char *deleted)
{
	_cleanup_free_ char *inside = xstrndup(deleted, strlen(deleted) - strlen(DELETED));
	_cleanup_free_ char *outside = alias ? alias_outside(alias, inside) : xstrdup(inside);
	struct stat st;

	if (outside && lstat(outside, &st) == 0 && S_ISREG(st.st_mode))
		add_place(f, resource, inside, outside);
}

static void settle(struct findings *f, struct pending *p)
{
	struct alias *alias = p->mount ? alias_of(f, p->mount) : NULL;
	_cleanup_free_ char *resource = TAKE_PTR(p->resource), *outside = NULL;
	_cleanup_close_ int fd = TAKE_FD(p->fd);
	struct stat written, named;
	char inside[PATH_MAX];
	bool is_unnamed;

	p->inode = 0;
	path_of(fd, inside);
	if ((p->mount && !alias) || *inside != '/' || fstat(fd, &written) < 0)
		return;
	is_unnamed = text_ends_with(inside, DELETED);
	if (!written.st_nlink) {
		if (is_unnamed)
			add_successor(f, resource, alias, inside);
		return;
	}
	if (is_unnamed)
		guess_other_name(inside);
	outside = alias ? alias_outside(alias, inside) : xstrdup(inside);
	if (outside && (is_unnamed || (lstat(outside, &named) == 0 && named.st_ino == written.st_ino)))
		add_place(f, resource, inside, outside);
	else if (alias)
		alias_done(alias); /* the kernel uses the id of a mount again */
}

static void settle_first(struct findings *f)
{
	if (f->pending[f->first].resource)
		settle(f, &f->pending[f->first]);
	f->first = (f->first + 1) % PENDING_MAX;
	f->count--;
}

void findings_settle_resource(struct findings *f, const char *resource)
{
	for (struct pending *p = f->pending; p < f->pending + PENDING_MAX; p++)
		if (p->resource && streq(p->resource, resource))
			settle(f, p);
}

int64_t findings_settle(struct findings *f, int64_t now_ms)
{
	while (f->count && f->pending[f->first].due_ms <= now_ms)
		settle_first(f);
	return f->count ? f->pending[f->first].due_ms : INT64_MAX;
}

static bool is_pending(const struct findings *f, dev_t device, ino_t inode)
{
	for (size_t i = 0; i < f->count; i++) {
		const struct pending *p = &f->pending[(f->first + i) % PENDING_MAX];

		if (p->inode == inode && p->device == device)
			return true;
	}
	return false;
}

/* An open descriptor would keep a server from getting a lease on the file, so this takes one of O_PATH. */
void findings_add(struct findings *f, const char *resource, int fd, pid_t pid, int64_t now_ms)
{
	_cleanup_free_ char *link = xasprintf("/proc/self/fd/%d", fd);
	struct statx st;
	dev_t device;
	int own;

	if (statx(fd, "", AT_EMPTY_PATH, STATX_MNT_ID | STATX_INO | STATX_TYPE, &st) < 0 ||
	    !(S_ISREG(st.stx_mode) || S_ISLNK(st.stx_mode) || S_ISDIR(st.stx_mode)))
		return;
	device = (dev_t)st.stx_dev_major << 32 | st.stx_dev_minor;
	if ((pid && is_pending(f, device, st.stx_ino)) || (pid && !learn_alias(f, pid, st.stx_mnt_id)))
		return;
	own = pid ? open(link, O_PATH | O_CLOEXEC) : fcntl(fd, F_DUPFD_CLOEXEC, 0);
	if (own < 0)
		return;
	if (f->count == PENDING_MAX)
		settle_first(f);
	f->pending[(f->first + f->count++) % PENDING_MAX] =
		(struct pending){ own,	  now_ms + SETTLE_MS, xstrdup(resource), pid ? st.stx_mnt_id : 0,
				  device, st.stx_ino };
}
