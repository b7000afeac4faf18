/* A file is named after its cluster: ID, a dot, and the name, with all characters except letters, digits, - and _ as %XX.  A long name is
 * cut and followed by its hash.  To replace a file, the new one is written under a temporary name, made durable, and renamed; then the
 * directory is made durable. */
#include "node/quorum/qs_store.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"

#define NAME_MAX_BYTES 200
#define FILE_MAX_BYTES (64u << 10)
#define SUFFIX         ".keys"
#define TEMPORARY      ".new"

static char *file_name(const struct qs_state *state)
{
	struct buf name = { 0 };

	buf_printf(&name, "%08X.", state->id);
	for (const char *p = state->cluster; *p; p++) {
		if (isalnum((unsigned char)*p) || *p == '-' || *p == '_')
			buf_add(&name, p, 1);
		else
			buf_printf(&name, "%%%02X", (unsigned char)*p);
	}
	if (name.len > NAME_MAX_BYTES) {
		name.len = NAME_MAX_BYTES;
		buf_printf(&name, "~%016llX", (unsigned long long)hash_text(HASH_START, state->cluster));
	}
	buf_puts(&name, SUFFIX);
	return buf_take(&name);
}

int qs_store_open(const char *dir, int *ret_fd, struct err *err)
{
	_cleanup_close_ int fd = -1;
	int r = path_mkdirs(dir, 0700);

	if (r < 0)
		return err_set(err, r, "cannot make %s: %s", dir, strerror(-r));
	fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return err_set(err, -errno, "cannot open %s: %s", dir, strerror(errno));
	if (flock(fd, LOCK_EX | LOCK_NB) < 0)
		return err_set(err, -EBUSY, "another quorum server uses %s", dir);
	*ret_fd = TAKE_FD(fd);
	return 0;
}

static int load_file(int dir_fd, const char *name, struct qs_state *ret, struct err *err)
{
	_cleanup_close_ int fd = openat(dir_fd, name, O_RDONLY | O_CLOEXEC);
	_cleanup_free_ char *text = xcalloc(1, FILE_MAX_BYTES);
	ssize_t n = fd < 0 ? -1 : read(fd, text, FILE_MAX_BYTES);
	json_t *o;
	int r;

	if (n < 0)
		return err_set(err, -errno, "cannot read it: %s", strerror(errno));
	o = json_loadb(text, (size_t)n, JSON_REJECT_DUPLICATES, NULL);
	r = json_is_object(o) ? qs_state_from_json(o, ret, err) : err_set(err, -EINVAL, "it is not a JSON object");
	json_decref(o);
	return r;
}

int qs_store_load(int dir_fd, const char *dir, void (*fn)(void *ctx, const struct qs_state *state), void *ctx, struct err *err)
{
	int copy = openat(dir_fd, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC), r = 0;
	DIR *stream = copy < 0 ? NULL : fdopendir(copy);
	struct dirent *entry;

	if (!stream)
		return err_set(err, -errno, "cannot read %s: %s", dir, strerror(errno));
	while (r == 0 && (entry = readdir(stream))) {
		struct qs_state state;

		if (text_ends_with(entry->d_name, TEMPORARY))
			(void)unlinkat(dir_fd, entry->d_name, 0);       /* of an unfinished write; the next one would replace it anyway */
		if (!text_ends_with(entry->d_name, SUFFIX))
			continue;
		r = load_file(dir_fd, entry->d_name, &state, err);
		if (r < 0)
			r = err_prefix(err, r, "%s/%s", dir, entry->d_name);
		else
			fn(ctx, &state);
	}
	(void)closedir(stream);
	return r;
}

int qs_store_save(int dir_fd, const struct qs_state *state, bool *ret_unsure, struct err *err)
{
	_cleanup_json_ json_t *o = qs_state_to_json(state);
	_cleanup_free_ char *name = file_name(state), *text = ju_dump(o);
	struct file_put to = { dir_fd, name, .durable = true };
	int r = file_put(&to, TEMPORARY, 0600, text);

	*ret_unsure = to.unsure;
	return r < 0 ? err_set(err, r, to.unsure ? "cannot replace %s: %s" : "cannot write %s" TEMPORARY ": %s", name, strerror(-r)) : 0;
}
