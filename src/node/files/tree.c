#include "node/files/tree.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <grp.h>
#include <limits.h>
#include <nettle/base16.h>
#include <nettle/base64.h>
#include <nettle/hmac.h>
#include <pwd.h>
#include <sys/stat.h>

#include "base/digest.h"
#include "base/psk.h"
#include "base/text.h"

#define DEPTH_MAX    64
#define DIGEST_BYTES 12

struct walk {
	json_t *found;
	const struct strlist *excluded;
	dev_t device;
	size_t bytes, files; /* with those that the tree had before */
	struct err *err;
};

/* A pattern without "/" is for the last part of a path. */
bool tree_excludes(const struct strlist *excluded, const char *path)
{
	FOR_ALL(given, *excluded) {
		_cleanup_free_ char *pattern = xstrndup(given, strlen(given) - text_ends_with(given, "/"));

		if (*pattern &&
		    fnmatch(pattern, *pattern == '/' ? path : strrchr(path, '/') + 1, FNM_LEADING_DIR) == 0)
			return true;
	}
	return false;
}

static char *encoded(const char *bytes, size_t length)
{
	char *text = xcalloc(1, BASE64_ENCODE_RAW_LENGTH(length) + 1);

	base64_encode_raw(text, length, (const uint8_t *)bytes);
	return text;
}

int entry_data(const struct file_entry *entry, struct buf *ret, struct err *err)
{
	size_t length = strlen(entry->data), n = BASE64_DECODE_LENGTH(length);
	_cleanup_free_ uint8_t *bytes = xcalloc(1, n + 1);
	struct base64_decode_ctx decoder;

	base64_decode_init(&decoder);
	if (!base64_decode_update(&decoder, &n, bytes, length, entry->data))
		return err_set(err, -EBADMSG, "the bundle is damaged; repeat the sync");
	buf_add(ret, bytes, n);
	return 0;
}

static int too_large(struct walk *w, const char *path)
{
	return err_set(w->err, -EFBIG,
		       "with %s the service has more than %u MiB or %u files, which is too much for "
		       "configuration; exclude some, or keep them with --data",
		       path, TREE_BYTES_MAX >> 20, TREE_FILES_MAX);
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
			return too_large(w, path);
	}
	return n < 0 ? cannot_read(w, path) : 0;
}

/* By name, because the id of a user may differ between nodes. */
static void add_entry(struct walk *w, const char *path, const struct stat *st, const struct buf *data)
{
	const struct passwd *user = getpwuid(st->st_uid);
	const struct group *group = getgrgid(st->st_gid);
	_cleanup_free_ char *text = encoded(data->s, data->len), *uid = xasprintf("%u", st->st_uid),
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
	};

	ju_set_new(w->found, path, file_entry_json(&entry));
	w->bytes += data->len;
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
	_cleanup_close_ int fd = -1;
	char target[PATH_MAX];
	struct stat st;
	int r = 0;

	if (tree_excludes(w->excluded, path))
		return 0;
	if (fstatat(dir_fd, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
		return errno == ENOENT || errno == ENOTDIR ? 0 : cannot_read(w, path);
	w->device = depth ? w->device : st.st_dev;
	if (S_ISDIR(st.st_mode) ? st.st_dev != w->device : !S_ISREG(st.st_mode) && !S_ISLNK(st.st_mode))
		return 0;
	if (!text_is_utf8(path))
		return err_set(w->err, -EILSEQ, "the name %s is not UTF-8; rename or exclude it", path);
	if (++w->files > TREE_FILES_MAX || depth > DEPTH_MAX)
		return too_large(w, path);
	if (S_ISLNK(st.st_mode))
		buf_add(&data, target,
			(size_t)MAX(readlinkat(dir_fd, name, target, sizeof target), (ssize_t)0));
	else if ((fd = openat(dir_fd, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)) < 0)
		return errno == ENOENT ? 0 : cannot_read(w, path);
	if (S_ISREG(st.st_mode))
		r = read_content(w, fd, path, &data);
	if (r < 0)
		return r;
	add_entry(w, path, &st, &data);
	return S_ISDIR(st.st_mode) ? visit_children(w, TAKE_FD(fd), path, depth) : 0;
}

int tree_add(json_t *tree, const char *root, const struct strlist *excluded, struct err *err)
{
	_cleanup_json_ json_t *found = json_object();
	struct walk w = { .found = found, .excluded = excluded, .files = json_object_size(tree), .err = err };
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
	return r;
}

static char *without_time(const json_t *json)
{
	_cleanup_shape_ const struct file_entry *e = file_entry_read(json);

	return xasprintf("%s %o %s:%s %s", e->kind, (unsigned)e->mode, e->user, e->group, e->data);
}

bool entries_are_equal(const json_t *a, const json_t *b)
{
	_cleanup_free_ char *x = without_time(a), *y = without_time(b);

	return streq(x, y);
}

char *tree_digest(const json_t *tree, const struct pmf_key *key)
{
	const struct psk secret = psk_derive(key, "digests of files");
	_cleanup_free_ const char **paths = ju_keys(tree);
	char digits[BASE16_ENCODE_LENGTH(DIGEST_BYTES) + 1] = "";
	uint8_t digest[DIGEST_BYTES];
	struct hmac_sha256_ctx hmac;

	hmac_sha256_set_key(&hmac, sizeof secret.bytes, secret.bytes);
	for (const char **path = paths; *path; path++) {
		_cleanup_free_ char *text = without_time(json_object_get(tree, *path));

		hmac_sha256_update(&hmac, strlen(*path) + 1, (const uint8_t *)*path);
		hmac_sha256_update(&hmac, strlen(text) + 1, (const uint8_t *)text);
	}
	hmac_sha256_finish(&hmac, sizeof digest, digest);
	base16_encode_update(digits, sizeof digest, digest);
	return xasprintf("%s:%s", secret.identity.text, digits);
}
