#include "node/files/tree.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <grp.h>
#include <limits.h>
#include <linux/fs.h>
#include <nettle/base16.h>
#include <nettle/hmac.h>
#include <pwd.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include "base/digest.h"
#include "base/psk.h"
#include "base/text.h"
#include "node/files/attributes.h"
#include "node/files/large.h"

#define DEPTH_MAX    64
#define DIGEST_BYTES 12

struct walk {
	json_t *found;
	const struct strlist *excluded;
	struct omissions *omissions;
	dev_t device;
	size_t bytes, files; /* with those that the tree had before */
	struct err *err;
};

void omissions_add(struct omissions *omissions, const char *path, const char *reason)
{
	if (!omissions || !text_is_utf8(path) || !text_is_utf8(reason))
		return;
	if (!json_object_get(omissions->paths, reason))
		ju_set_new(omissions->paths, reason, json_object());
	ju_set_bool(json_object_get(omissions->paths, reason), path, true);
}

/* A pattern without "/" is for the last part of a path. */
static bool matches(const char *given, const char *path)
{
	_cleanup_free_ char *pattern = xstrndup(given, strlen(given) - text_ends_with(given, "/"));

	return *pattern &&
	       fnmatch(pattern, *pattern == '/' ? path : strrchr(path, '/') + 1, FNM_LEADING_DIR) == 0;
}

bool tree_excludes(const struct strlist *excluded, const char *path)
{
	FOR_ALL(pattern, *excluded)
		if (matches(pattern, path))
			return true;
	return false;
}

static void note_patterns(struct walk *w, const char *path)
{
	FOR_ALL(pattern, *w->excluded)
		if (w->omissions && matches(pattern, path) && !strlist_has(&w->omissions->patterns, pattern))
			strlist_add(&w->omissions->patterns, pattern);
}

static int cannot_read(struct walk *w, const char *path)
{
	return err_set(w->err, -errno, "cannot read %s: %s", path, strerror(errno));
}

static int read_content(struct walk *w, int fd, const char *path, struct buf *ret)
{
	char part[65536];
	ssize_t n;

	while ((n = read(fd, part, sizeof part)) > 0) {
		buf_add(ret, part, (size_t)n);
		if (w->bytes + ret->len > TREE_BYTES_MAX)
			return -EFBIG;
	}
	return n < 0 ? cannot_read(w, path) : 0;
}

static int read_attributes(struct walk *w, int fd, const char *path, const struct stat *st, json_t *ret)
{
	_cleanup_(strlist_done) struct strlist own = { 0 };
	int flags = 0, r = attributes_read(fd, ret, &own);

	FOR_ALL(name, own) {
		_cleanup_free_ char *reason =
			xasprintf("has the attribute %s, which stays on its node", name);

		omissions_add(w->omissions, path, reason);
	}
	if (S_ISREG(st->st_mode) && st->st_nlink > 1)
		omissions_add(w->omissions, path, "has hard links, which a sync turns into separate files");
	if (ioctl(fd, FS_IOC_GETFLAGS, &flags) == 0 && (flags & (FS_IMMUTABLE_FL | FS_APPEND_FL)))
		omissions_add(w->omissions, path, "has a flag of chattr, which stays on its node");
	errno = -r;
	return r < 0 ? cannot_read(w, path) : 0;
}

/* By name, because the id of a user may differ between nodes. */
static void add_entry(struct walk *w, const char *path, const struct stat *st, const struct buf *data,
		      json_t *attributes)
{
	const struct passwd *user = getpwuid(st->st_uid);
	const struct group *group = getgrgid(st->st_gid);
	_cleanup_free_ char *text = base64_text(data->s, data->len), *uid = xasprintf("%u", st->st_uid),
			    *gid = xasprintf("%u", st->st_gid);
	const struct file_entry entry = {
		.kind = S_ISDIR(st->st_mode)   ? KIND_DIRECTORY
			: S_ISLNK(st->st_mode) ? KIND_LINK
					       : KIND_FILE,
		.mode = st->st_mode & ALLPERMS,
		.user = user ? user->pw_name : uid,
		.group = group ? group->gr_name : gid,
		.mtime = st->st_mtim.tv_sec * 1000 + st->st_mtim.tv_nsec / NS_PER_MS,
		.data = text,
		.attributes = attributes,
	};

	ju_set_new(w->found, path, file_entry_json(&entry));
	w->bytes += data->len;
}

int tree_add_large(json_t *tree, const char *root, const struct strlist *excluded, struct err *err)
{
	_cleanup_free_ char *digest = NULL;
	struct file_entry entry = { .kind = KIND_LARGE, .user = "", .group = "" };
	int r = large_digest(root, excluded, &digest, &entry.mtime, err);

	entry.data = digest;
	if (r == 0 && entry.mtime)
		ju_set_new(tree, root, file_entry_json(&entry));
	return r;
}

static int visit(struct walk *w, int dir_fd, const char *name, const char *path, unsigned depth);

/* Takes the descriptor. */
static int visit_children(struct walk *w, int fd, const char *path, unsigned depth)
{
	DIR *dir = fdopendir(fd);
	int r = 0;

	if (!dir) {
		r = cannot_read(w, path);
		close(fd);
		return r;
	}
	for (const struct dirent *e; r == 0 && (e = readdir(dir));) {
		_cleanup_free_ char *below = xasprintf("%s/%s", path, e->d_name);

		if (!streq(e->d_name, ".") && !streq(e->d_name, "..") &&
		    !text_after(e->d_name, TEMPORARY_NAME))
			r = visit(w, dirfd(dir), e->d_name, below, depth + 1);
	}
	(void)closedir(dir);
	return r;
}

static int visit(struct walk *w, int dir_fd, const char *name, const char *path, unsigned depth)
{
	_cleanup_(buf_done) struct buf data = { 0 };
	_cleanup_json_ json_t *attributes = json_object();
	_cleanup_close_ int fd = -1;
	char target[PATH_MAX];
	struct stat st;
	int r = 0;

	if (tree_excludes(w->excluded, path)) {
		note_patterns(w, path);
		return 0;
	}
	if (fstatat(dir_fd, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
		return errno == ENOENT || errno == ENOTDIR ? 0 : cannot_read(w, path);
	w->device = depth ? w->device : st.st_dev;
	if (S_ISDIR(st.st_mode) ? st.st_dev != w->device : !S_ISREG(st.st_mode) && !S_ISLNK(st.st_mode)) {
		omissions_add(w->omissions, path,
			      S_ISDIR(st.st_mode)
				      ? "is another file system, so it is neither compared nor copied"
				      : "is a socket, pipe or device, so it is neither compared nor copied");
		return 0;
	}
	if (!text_is_utf8(path))
		return err_set(w->err, -EILSEQ, "the name %s is not UTF-8; rename or exclude it", path);
	if (++w->files > TREE_FILES_MAX || depth > DEPTH_MAX)
		return -EFBIG;
	if (S_ISREG(st.st_mode) && st.st_size > TREE_BYTES_MAX)
		return tree_add_large(w->found, path, w->excluded, w->err);
	if (S_ISLNK(st.st_mode))
		buf_add(&data, target,
			(size_t)MAX(readlinkat(dir_fd, name, target, sizeof target), (ssize_t)0));
	else if ((fd = openat(dir_fd, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)) < 0)
		return errno == ENOENT ? 0 : cannot_read(w, path);
	if (S_ISREG(st.st_mode))
		r = read_content(w, fd, path, &data);
	if (r == 0 && fd >= 0)
		r = read_attributes(w, fd, path, &st, attributes);
	if (r < 0)
		return r;
	add_entry(w, path, &st, &data, attributes);
	return S_ISDIR(st.st_mode) ? visit_children(w, TAKE_FD(fd), path, depth) : 0;
}

int tree_add(json_t *tree, const char *root, const struct strlist *excluded, struct omissions *omissions,
	     struct err *err)
{
	_cleanup_json_ json_t *found = json_object();
	struct walk w = { .found = found,
			  .excluded = excluded,
			  .omissions = omissions,
			  .files = json_object_size(tree),
			  .err = err };
	const char *path;
	json_t *entry;
	int r;

	if (json_object_get(tree, root))
		return 0;
	json_object_foreach(tree, path, entry)
		w.bytes += strlen(ju_str(entry, "data", "")) / 4 * 3;
	r = visit(&w, AT_FDCWD, root, root, 0);
	if (r == 0)
		json_object_update(tree, found);
	return r == -EFBIG ? tree_add_large(tree, root, excluded, err) : r;
}

bool tree_is_large(const json_t *tree, const char *path)
{
	_cleanup_free_ char *above = xstrdup(path);
	_cleanup_shape_ const struct file_entry *entry = NULL;

	while (*above && !json_object_get(tree, above))
		*strrchr(above, '/') = '\0';
	entry = tree_entry(tree, above);
	return streq(entry->kind, KIND_LARGE);
}

bool tree_has_large(const json_t *tree)
{
	const char *path;
	json_t *entry;

	json_object_foreach((json_t *)tree, path, entry)
		if (tree_is_large(tree, path))
			return true;
	return false;
}

const struct file_entry *tree_entry(const json_t *tree, const char *path)
{
	return file_entry_read(json_object_get(tree, path));
}

unsigned tree_difference(const json_t *a, const json_t *b, const char *path)
{
	_cleanup_shape_ const struct file_entry *x = tree_entry(a, path), *y = tree_entry(b, path);
	bool has_attributes = json_object_size(x->attributes) || json_object_size(y->attributes);

	if (!streq(x->kind, y->kind))
		return ASPECTS_ALL;
	return (streq(x->data, y->data) ? 0u : ASPECT_CONTENT) | (x->mode == y->mode ? 0u : ASPECT_MODE) |
	       (streq(x->user, y->user) && streq(x->group, y->group) ? 0u : ASPECT_OWNER) |
	       (has_attributes && !json_equal(x->attributes, y->attributes) ? ASPECT_ATTRIBUTES : 0u);
}

static char *entry_text(const json_t *tree, const char *path, bool with_attributes)
{
	_cleanup_shape_ const struct file_entry *e = tree_entry(tree, path);
	_cleanup_free_ char *more =
		with_attributes && json_object_size(e->attributes) ? ju_dump(e->attributes) : NULL;

	return xasprintf("%s %o %s:%s %s%s", e->kind, (unsigned)e->mode, e->user, e->group, e->data,
			 more ?: "");
}

char *tree_digest(const json_t *tree, const struct pmf_key *key, bool with_attributes)
{
	const struct psk secret = psk_derive(key, "digests of files");
	_cleanup_free_ const char **paths = ju_keys(tree);
	char digits[BASE16_ENCODE_LENGTH(DIGEST_BYTES) + 1] = "";
	uint8_t digest[DIGEST_BYTES];
	struct hmac_sha256_ctx hmac;

	hmac_sha256_set_key(&hmac, sizeof secret.bytes, secret.bytes);
	for (const char **path = paths; *path; path++) {
		_cleanup_free_ char *text = entry_text(tree, *path, with_attributes);

		hmac_sha256_update(&hmac, strlen(*path) + 1, (const uint8_t *)*path);
		hmac_sha256_update(&hmac, strlen(text) + 1, (const uint8_t *)text);
	}
	hmac_sha256_finish(&hmac, sizeof digest, digest);
	base16_encode_update(digits, sizeof digest, digest);
	return xasprintf("%s:%s", secret.identity.text, digits);
}
