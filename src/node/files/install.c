#include "node/files/install.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <grp.h>
#include <linux/openat2.h>
#include <pwd.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/paths.h"
#include "base/scan.h"
#include "node/files/attributes.h"
#include "node/files/bundle.h"
#include "storage/mount/table.h"

#define VERSIONS_KEPT 10

struct step {
	const char *path;
	const struct file_entry *is, *wanted;
	uid_t uid;
	gid_t gid;
	char temporary[sizeof TEMPORARY_NAME + 20]; /* "": none was written */
};

struct work {
	const struct comparison *c;
	struct step *v;
	size_t n;
	struct err *err;
};

static bool is_directory(const struct file_entry *entry)
{
	return streq(entry->kind, KIND_DIRECTORY);
}

static const char *name_of(const char *path)
{
	return strrchr(path, '/') + 1;
}

static char *parent_of(const char *path)
{
	return xstrndup(path, (size_t)(name_of(path) - path));
}

static int failed(struct work *w, const char *verb, const char *path)
{
	return err_set(w->err, -errno, "cannot %s %s: %s", verb, path, strerror(errno));
}

/* Follows links only above the root of the path.  -1: see errno. */
static int open_parent(const struct work *w, const char *path)
{
	struct open_how how = { .flags = O_RDONLY | O_DIRECTORY | O_CLOEXEC,
				.resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS };
	_cleanup_free_ char *above = NULL, *parent = parent_of(path);
	_cleanup_close_ int fd = -1;
	const char *root = "/";

	FOR_ALL(each, w->c->wanted->roots)
		root = path_is_in(path, each) && strlen(each) > strlen(root) ? each : root;
	above = parent_of(root);
	(void)path_mkdirs(above, 0755); /* else open() says why */
	fd = open(above, (int)how.flags);
	if (fd < 0 || streq(above, parent))
		return TAKE_FD(fd);
	return (int)syscall(SYS_openat2, fd, parent + strlen(above), &how, sizeof how);
}

static int find_owner(struct work *w, struct step *s)
{
	const struct passwd *user = getpwnam(s->wanted->user);
	const struct group *group = getgrnam(s->wanted->group);
	int uid = user ? (int)user->pw_uid : 0, gid = group ? (int)group->gr_gid : 0;

	if ((!user && number_parse(s->wanted->user, 0, INT32_MAX, &uid) < 0) ||
	    (!group && number_parse(s->wanted->group, 0, INT32_MAX, &gid) < 0))
		return err_set(w->err, -ENOENT,
			       "%s belongs to %s:%s; create that user and group on this node", s->path,
			       s->wanted->user, s->wanted->group);
	s->uid = (uid_t)uid;
	s->gid = (gid_t)gid;
	return 0;
}

/* ---- the versions that are replaced ---- */

static int remove_one(const char *path, const struct stat *st, int kind, struct FTW *at)
{
	return remove(path);
}

static void drop_old_versions(const char *directory)
{
	_cleanup_json_ json_t *set = json_object();
	_cleanup_free_ const char **names = NULL;

	FOR_NAMES(name, "%s", directory)
		ju_set_bool(set, name, true);
	names = ju_keys(set);
	for (size_t i = 0; i + VERSIONS_KEPT < json_object_size(set); i++) {
		_cleanup_free_ char *path = xasprintf("%s/%s", directory, names[i]);

		(void)nftw(path, remove_one, 16, FTW_DEPTH | FTW_PHYS); /* it only takes room */
	}
}

static int keep_version(struct work *w, const struct step *s, const char *directory)
{
	_cleanup_free_ char *path = xasprintf("%s%s", directory, s->path), *parent = parent_of(path);
	_cleanup_(buf_done) struct buf data = { 0 };
	_cleanup_close_ int fd = -1;
	int r = base64_bytes(s->is->data, &data, w->err);

	(void)path_mkdirs(parent, 0700); /* else the next call says why */
	if (r == 0 && streq(s->is->kind, KIND_LINK))
		return symlink(data.s, path) < 0 ? failed(w, "write", path) : 0;
	r = r ?: file_write(path, data.s, data.len, (mode_t)s->is->mode & ACCESSPERMS, true, w->err);
	fd = r == 0 ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	if (fd >= 0) /* the file system of the store may have no attributes */
		(void)attributes_write(fd, s->is->attributes, path, NULL);
	return r;
}

static int keep_versions(struct work *w, const char *group, char **ret_kept)
{
	_cleanup_free_ char *all = store_path(group, "replaced");
	char stamp[32];
	int64_t now = realtime_ms();
	struct tm tm;

	(void)strftime(stamp, sizeof stamp, "%FT%H%M%S", gmtime_r(&(time_t){ now / 1000 }, &tm));
	for (const struct step *s = w->v; s < w->v + w->n; s++) {
		if (!s->is->json || is_directory(s->is))
			continue;
		*ret_kept = *ret_kept ?: xasprintf("%s/%s.%03lldZ", all, stamp, (long long)(now % 1000));
		if (keep_version(w, s, *ret_kept) < 0)
			return -EIO;
	}
	drop_old_versions(all);
	return 0;
}

/* ---- the new versions ---- */

/* In this order: a new owner removes capabilities, and the mode without its ACL would open the file to its
 * group.  If the entry has no attributes, the file keeps its own. */
static int set_attributes(struct work *w, int fd, const struct step *s)
{
	const struct timespec mtime = { s->wanted->mtime / 1000,
					MAX(s->wanted->mtime % 1000, INT64_C(0)) * NS_PER_MS };
	const json_t *attributes = s->wanted->attributes
					   ?: streq(s->is->kind, s->wanted->kind) ? s->is->attributes
										  : NULL;

	if (fchown(fd, s->uid, s->gid) < 0)
		return failed(w, "write", s->path);
	if (attributes && attributes_write(fd, attributes, s->path, w->err) < 0)
		return -EIO;
	if (fchmod(fd, (mode_t)s->wanted->mode & ALLPERMS) < 0 ||
	    futimens(fd, (struct timespec[]){ mtime, mtime }) < 0 || fsync(fd) < 0)
		return failed(w, "write", s->path);
	return 0;
}

static int make_directory(struct work *w, int dir_fd, const struct step *s)
{
	const char *name = name_of(s->path);
	_cleanup_close_ int fd = -1;

	if (!is_directory(s->is) &&
	    ((s->is->json && unlinkat(dir_fd, name, 0) < 0) || mkdirat(dir_fd, name, 0700) < 0))
		return failed(w, "make", s->path);
	fd = openat(dir_fd, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0 || fsync(dir_fd) < 0)
		return failed(w, "make", s->path);
	return set_attributes(w, fd, s);
}

static int write_temporary(struct work *w, int dir_fd, const struct step *s, const struct buf *data)
{
	_cleanup_close_ int fd = -1, old_fd = -1;

	(void)unlinkat(dir_fd, s->temporary, 0); /* a crash may have left one */
	if (streq(s->wanted->kind, KIND_LINK))
		return symlinkat(data->s, dir_fd, s->temporary) < 0 ||
				       fchownat(dir_fd, s->temporary, s->uid, s->gid, AT_SYMLINK_NOFOLLOW) < 0
			       ? failed(w, "write", s->path)
			       : 0;
	fd = openat(dir_fd, s->temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return failed(w, "write", s->path);
	errno = -file_write_fd(fd, data->s, data->len);
	if (errno)
		return failed(w, "write", s->path);
	if (streq(s->is->kind, KIND_FILE))
		old_fd = openat(dir_fd, name_of(s->path), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	if (old_fd >= 0)
		attributes_keep_label(old_fd, fd);
	return set_attributes(w, fd, s);
}

static int prepare(struct work *w, struct step *s)
{
	_cleanup_close_ int dir_fd = open_parent(w, s->path);
	_cleanup_(buf_done) struct buf data = { 0 };

	if (dir_fd < 0)
		return failed(w, "open the directory of", s->path);
	if (is_directory(s->wanted))
		return make_directory(w, dir_fd, s);
	if (base64_bytes(s->wanted->data, &data, w->err) < 0)
		return -EBADMSG;
	text_printf(s->temporary, sizeof s->temporary, TEMPORARY_NAME "%td", s - w->v);
	return write_temporary(w, dir_fd, s, &data);
}

static void drop_temporary(const struct work *w, const struct step *s)
{
	_cleanup_close_ int dir_fd = *s->temporary ? open_parent(w, s->path) : -1;

	if (dir_fd >= 0)
		(void)unlinkat(dir_fd, s->temporary, 0); /* it may not exist */
}

/* A directory that still has excluded files stays. */
static int put_in_place(struct work *w, const struct step *s)
{
	_cleanup_close_ int dir_fd = open_parent(w, s->path);
	const char *name = name_of(s->path);

	if (dir_fd < 0)
		return failed(w, "open the directory of", s->path);
	if (is_directory(s->is) && unlinkat(dir_fd, name, AT_REMOVEDIR) < 0 && errno != ENOTEMPTY)
		return failed(w, "remove", s->path);
	if (s->wanted->json && renameat(dir_fd, s->temporary, dir_fd, name) < 0)
		return failed(w, "replace", s->path);
	if (!s->wanted->json && !is_directory(s->is) && unlinkat(dir_fd, name, 0) < 0)
		return failed(w, "remove", s->path);
	return 0;
}

static int flush(struct work *w, const struct step *s)
{
	_cleanup_close_ int dir_fd = open_parent(w, s->path); /* -1: it was removed, too */

	return dir_fd >= 0 && fsync(dir_fd) < 0 ? failed(w, "write the directory of", s->path) : 0;
}

static int take_steps(struct work *w, const char *group, char **ret_kept)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < w->n; i++)
		r = w->v[i].wanted->json ? find_owner(w, &w->v[i]) : 0;
	r = r ?: keep_versions(w, group, ret_kept);
	for (size_t i = 0; r == 0 && i < w->n; i++)
		r = w->v[i].wanted->json ? prepare(w, &w->v[i]) : 0;
	for (size_t i = w->n; r == 0 && i-- > 0;) /* children first */
		r = is_directory(w->v[i].wanted) ? 0 : put_in_place(w, &w->v[i]);
	for (size_t i = 0; r == 0 && i < w->n; i++)
		r = flush(w, &w->v[i]);
	return r;
}

int install_paths(const char *group, const struct comparison *c, const struct strlist *paths, char **ret_kept,
		  struct err *err)
{
	struct work w = { c, xcalloc(paths->n + 1, sizeof *w.v), paths->n, err };
	int r;

	for (size_t i = 0; i < w.n; i++)
		w.v[i] = (struct step){ paths->v[i], tree_entry(c->present, paths->v[i]),
					tree_entry(c->wanted->entries, paths->v[i]) };
	r = take_steps(&w, group, ret_kept);
	for (const struct step *s = w.v; s < w.v + w.n; s++) {
		if (r < 0)
			drop_temporary(&w, s);
		shape_free(s->is);
		shape_free(s->wanted);
	}
	free(w.v);
	return r;
}

/* A path that has gone meanwhile needs nothing, and a link only its directory. */
static int flush_edit(struct work *w, const char *path)
{
	_cleanup_close_ int dir_fd = open_parent(w, path);
	_cleanup_close_ int fd =
		dir_fd < 0 ? -1
			   : openat(dir_fd, name_of(path), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

	if ((fd >= 0 && fsync(fd) < 0) || (dir_fd >= 0 && fsync(dir_fd) < 0))
		return errno == EINVAL || errno == EROFS
			       ? 0
			       : failed(w, "write", path); /* a read-only file system */
	return 0;
}

static int flush_edits(const struct comparison *c, struct err *err)
{
	const json_t *last = (c->last ?: &no_file_bundle)->entries;
	_cleanup_json_ json_t *both = json_copy(c->present);
	struct work w = { c, .err = err };
	const char *path;
	json_t *entry;

	json_object_update_missing(both, (json_t *)last);
	json_object_foreach(both, path, entry)
		if (tree_difference(c->present, last, path) && flush_edit(&w, path) < 0)
			return -EIO;
	return 0;
}

/* An edit that a power cut took back would look like a new one, and the status would advise to spread it. */
int keep_edits(const char *group, const struct file_bundle *own, struct err *err)
{
	_cleanup_free_ char *installed = store_installed(group);
	_cleanup_shape_ const struct file_bundle *last = bundle_read(group, installed);

	return flush_edits(&(struct comparison){ own, last, own->entries }, err);
}
