/* A file is read only when it has changed: SUMS has a sorted array of struct sum for each root. */
#include "node/files/large.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/digest.h"
#include "base/file.h"
#include "base/paths.h"
#include "base/text.h"
#include "node/files/attributes.h"
#include "node/files/tree.h"

#define SUMS PATH_FILES "/.sums"

constexpr size_t SUMS_BYTES_MAX = 1u << 30;

struct sum {
	int64_t inode, size, mtime_ns, ctime_ns;
	uint8_t content[16];
};

struct sums {
	char *old;
	size_t old_bytes;
	struct buf now;
	struct sha256_ctx all;
};

static int by_version(const void *a, const void *b)
{
	return memcmp(a, b, offsetof(struct sum, content));
}

static int by_name(const FTSENT **a, const FTSENT **b)
{
	return strcmp((*a)->fts_name, (*b)->fts_name);
}

static int64_t in_ns(struct timespec t)
{
	return t.tv_sec * 1000 * NS_PER_MS + t.tv_nsec;
}

/* A file that has gone meanwhile counts as empty. */
static int read_sum(const char *path, struct sum *sum)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	struct sha256_ctx hash;
	uint8_t part[65536];
	ssize_t n;

	if (fd < 0)
		return errno == ENOENT ? 0 : -errno;
	sha256_init(&hash);
	while ((n = read(fd, part, sizeof part)) > 0)
		sha256_update(&hash, (size_t)n, part);
	if (n < 0)
		return -errno;
	sha256_finish(&hash, sizeof sum->content, sum->content);
	return 0;
}

static int add_content(struct sums *s, const char *path, const struct stat *st)
{
	struct sum sum = { (int64_t)st->st_ino, st->st_size, in_ns(st->st_mtim), in_ns(st->st_ctim) };
	const struct sum *known =
		s->old ? bsearch(&sum, s->old, s->old_bytes / sizeof sum, sizeof sum, by_version) : NULL;
	int r = known ? 0 : read_sum(path, &sum);

	sum = known ? *known : sum;
	buf_add(&s->now, &sum, sizeof sum);
	sha256_update(&s->all, sizeof sum.content, sum.content);
	return r;
}

static int add_path(struct sums *s, const FTSENT *e)
{
	char target[PATH_MAX] = "";
	_cleanup_free_ char *line = NULL;

	if (e->fts_info == FTS_SL && readlink(e->fts_path, target, sizeof target - 1) < 0)
		return errno == ENOENT ? 0 : -errno;
	line = xasprintf("%o %s %s", e->fts_statp->st_mode, e->fts_path, target);
	sha256_update(&s->all, strlen(line) + 1, (const uint8_t *)line);
	return e->fts_info == FTS_F ? add_content(s, e->fts_path, e->fts_statp) : 0;
}

static int walk(struct sums *s, const char *root, const struct strlist *excluded, int64_t *mtime,
		struct err *err)
{
	FTS *fts = fts_open((char *[]){ (char *)root, NULL }, FTS_PHYSICAL | FTS_XDEV | FTS_NOCHDIR, by_name);
	int r = 0;

	if (!fts)
		return err_set(err, -errno, "cannot read %s: %s", root, strerror(errno));
	for (FTSENT *e; r == 0 && (e = fts_read(fts));) {
		if (tree_excludes(excluded, e->fts_path)) {
			(void)fts_set(fts, e, FTS_SKIP);
		} else if (e->fts_info == FTS_D || e->fts_info == FTS_F || e->fts_info == FTS_SL) {
			*mtime = MAX(*mtime, in_ns(e->fts_statp->st_mtim) / NS_PER_MS);
			r = add_path(s, e);
		} else if (e->fts_errno != ENOENT) {
			r = -e->fts_errno;
		}
		if (r < 0)
			(void)err_set(err, r, "cannot read %s: %s", e->fts_path, strerror(-r));
	}
	(void)fts_close(fts);
	return r;
}

static char *sums_path(const char *root)
{
	struct sha256_ctx hash;
	uint64_t name;

	sha256_init(&hash);
	sha256_update(&hash, strlen(root), (const uint8_t *)root);
	sha256_finish(&hash, sizeof name, (uint8_t *)&name);
	return xasprintf(SUMS "/%llx", (unsigned long long)name);
}

/* Without that file the next digest only takes longer. */
static void keep_sums(struct sums *s, const char *path)
{
	if (!s->now.len)
		return;
	qsort(s->now.s, s->now.len / sizeof(struct sum), sizeof(struct sum), by_version);
	if (s->old && s->now.len == s->old_bytes && memcmp(s->now.s, s->old, s->old_bytes) == 0)
		return;
	(void)path_mkdirs(SUMS, 0700);
	(void)file_write(path, s->now.s, s->now.len, 0600, true, NULL);
}

int large_digest(const char *root, const struct strlist *excluded, char **ret, int64_t *ret_mtime,
		 struct err *err)
{
	_cleanup_free_ char *path = sums_path(root);
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct sums s = { 0 };
	int r;

	(void)file_read(path, SUMS_BYTES_MAX, &s.old, &s.old_bytes, NULL);
	sha256_init(&s.all);
	*ret_mtime = 0;
	r = walk(&s, root, excluded, ret_mtime, err);
	if (r == 0) {
		keep_sums(&s, path);
		sha256_finish(&s.all, sizeof digest, digest);
		*ret = base64_text((const char *)digest, sizeof digest);
	}
	free(s.old);
	buf_done(&s.now);
	return r;
}
