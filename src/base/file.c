#include "base/file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/buf.h"
#include "base/paths.h"
#include "base/text.h"

static int read_all(int fd, const char *path, size_t limit, char **ret, size_t *ret_len, struct err *err)
{
	struct buf text = { 0 };
	char chunk[16384];
	ssize_t n;

	while ((n = read(fd, chunk, sizeof chunk)) > 0 && text.len <= limit)
		buf_add(&text, chunk, (size_t)n);
	if (n < 0 || text.len > limit) {
		int r = n < 0 ? -errno : -EFBIG;

		buf_done(&text);
		return r == -EFBIG ? err_set(err, r, "%s is longer than %zu bytes", path, limit)
				   : err_set(err, r, "cannot read %s: %s", path, strerror(-r));
	}
	*ret_len = text.len;
	*ret = buf_take(&text);
	return 0;
}

int file_read(const char *path, size_t limit, char **ret, size_t *ret_len, struct err *err)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct stat st;

	if (fd < 0)
		return err_set(err, -errno, "cannot open %s: %s", path, strerror(errno));
	if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
		return err_set(err, -EINVAL, "%s is not a regular file", path);
	return read_all(fd, path, limit, ret, ret_len, err);
}

int file_read_given(const char *path, size_t limit, char **ret, size_t *ret_len, struct err *err)
{
	const char *name = streq(path, "-") ? "standard input" : path;
	int r = streq(path, "-") ? read_all(STDIN_FILENO, name, limit, ret, ret_len, err) : file_read(path, limit, ret, ret_len, err);

	if (r < 0 || text_check_unpacked(*ret, *ret_len, err) == 0)
		return r;
	free(TAKE_PTR(*ret));
	*ret_len = 0;
	return -EILSEQ;
}

int file_read_text(const char *path, size_t limit, char **ret, struct err *err)
{
	_cleanup_free_ char *bytes = NULL;
	size_t len = 0;
	int r = file_read(path, limit, &bytes, &len, err);

	return r < 0 ? r : text_decode(bytes, len, path, ret, err);
}

int file_write_fd(int fd, const char *data, size_t len)
{
	while (len > 0) {
		ssize_t n = write(fd, data, len);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return -errno;
		data += n;
		len -= (size_t)n;
	}
	return 0;
}

static int write_all(int fd, const char *data, size_t len)
{
	int r = file_write_fd(fd, data, len);

	if (r < 0)
		return r;
	return fsync(fd) < 0 && errno != EINVAL ? -errno : 0;   /* EINVAL: a pipe or a device has nothing to sync */
}

/* NFS and 9p have no RENAME_NOREPLACE, but a link never replaces a file either. */
static int give_name(const char *temporary, const struct file_put *to)
{
	if (renameat2(to->dir_fd, temporary, to->dir_fd, to->name, to->only_new ? RENAME_NOREPLACE : 0) == 0)
		return 0;
	if (errno != EINVAL || !to->only_new || linkat(to->dir_fd, temporary, to->dir_fd, to->name, 0) < 0)
		return -errno;
	(void)unlinkat(to->dir_fd, temporary, 0);
	return 0;
}

/* Writes to fd, the open temporary file, and renames it.  Removes it if that fails. */
static int put(int fd, const char *temporary, const void *data, size_t len, struct file_put *to)
{
	int r = to->durable ? write_all(fd, data, len) : file_write_fd(fd, data, len);

	to->unsure = r == 0;
	r = r ?: give_name(temporary, to);
	if (r < 0) {
		(void)unlinkat(to->dir_fd, temporary, 0);
		return r;
	}
	if (to->durable && fsync(to->dir_fd) < 0)
		return -errno;
	to->unsure = false;
	return 0;
}

int file_put(struct file_put *to, const char *suffix, mode_t mode, const char *text)
{
	_cleanup_free_ char *temporary = xasprintf("%s%s", to->name, suffix);
	_cleanup_close_ int fd = openat(to->dir_fd, temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, mode);

	return fd < 0 ? -errno : put(fd, temporary, text, strlen(text), to);
}

/* Creates the directory of a file.  *ret_dir is set also after an error; caller frees. */
static int make_parent(const char *path, char **ret_dir, struct err *err)
{
	_cleanup_free_ char *copy = xstrdup(path);
	int r;

	*ret_dir = xstrdup(dirname(copy));
	r = path_mkdirs(*ret_dir, 0755);
	return r < 0 ? err_set(err, r, "cannot make %s: %s", *ret_dir, strerror(-r)) : 0;
}

int file_write(const char *path, const void *data, size_t len, mode_t mode, bool replace, struct err *err)
{
	_cleanup_free_ char *dir = NULL, *temporary = xasprintf("%s.XXXXXX", path);
	_cleanup_close_ int fd = -1, dir_fd = -1;
	const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
	int r = make_parent(path, &dir, err);

	if (r < 0)
		return r;
	dir_fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	fd = dir_fd < 0 ? -1 : mkostemp(temporary, O_CLOEXEC);
	if (fd < 0)
		return err_set(err, -errno, "cannot write in %s: %s", dir, strerror(errno));
	if (fchmod(fd, mode) == 0) {
		r = put(fd, temporary + (name - path), data, len, &(struct file_put) { dir_fd, name, .durable = true, .only_new = !replace });
	} else {
		r = -errno;
		(void)unlink(temporary);
	}
	return r < 0 ? err_set(err, r, "cannot write %s: %s", path, strerror(-r)) : 0;
}

int file_replace(const char *path, const char *text, struct err *err)
{
	_cleanup_free_ char *dir = NULL;
	int r = make_parent(path, &dir, err);

	if (r < 0)
		return r;
	r = file_put(&(struct file_put) { .dir_fd = AT_FDCWD, .name = path }, ".new", 0666, text);
	return r < 0 ? err_set(err, r, "cannot write %s: %s", path, strerror(-r)) : 0;
}

/* The descriptor of standard output or standard error if it is this file; -1: neither is. */
static int own_output(const struct stat *file)
{
	struct stat st;

	for (int fd = STDOUT_FILENO; fd <= STDERR_FILENO; fd++)
		if (fstat(fd, &st) == 0 && st.st_dev == file->st_dev && st.st_ino == file->st_ino &&
		    (fcntl(fd, F_GETFL) & O_ACCMODE) != O_RDONLY)
			return fd;
	return -1;
}

int file_write_given(const char *path, const void *data, size_t len, mode_t mode, struct err *err)
{
	_cleanup_free_ char *target = NULL;
	_cleanup_close_ int opened = -1;
	struct stat st;
	int fd = -1, r;

	if (lstat(path, &st) < 0 || S_ISREG(st.st_mode))
		return file_write(path, data, len, mode, true, err);
	if (stat(path, &st) == 0) {
		fd = own_output(&st);
		target = fd < 0 && S_ISREG(st.st_mode) ? realpath(path, NULL) : NULL;
	}
	if (target)
		return file_write(target, data, len, mode, true, err);
	if (fd < 0)
		fd = opened = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOCTTY | O_CLOEXEC, mode);
	r = fd < 0 ? -errno : write_all(fd, data, len);
	return r < 0 ? err_set(err, r, "cannot write %s: %s", path, strerror(-r)) : 0;
}
