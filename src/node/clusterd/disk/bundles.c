#include "node/clusterd/disk/bundles.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/json.h"
#include "base/scan.h"
#include "core/ccr/bundle.h"
#include "core/ccr/ccr.h"

#define INTENT	   ".intent"
#define BUNDLE_MAX ((size_t)4 * CCR_TABLE_BYTES_MAX)
#define SYNCS_AT_ONCE \
	8 /* files that one step settles: few, because a new epoch waits for the disk meanwhile */

/* The oldest bundle, while it is being settled. */
static struct {
	char *name;
	uint64_t gen;
	json_t *left; /* table -> text */
} oldest;

static int open_dir(const char *path)
{
	return open(path_state(path), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

int bundles_intend(const char *text)
{
	_cleanup_close_ int parent = open_dir(PATH_CCR), dir = open_dir(PATH_BUNDLES);

	if (dir < 0 && (mkdir(path_state(PATH_BUNDLES), 0700) < 0 || fsync(parent) < 0 ||
			(dir = open_dir(PATH_BUNDLES)) < 0))
		return -errno;
	return file_put(&(struct file_put){ dir, INTENT, .durable = true }, "", 0600, text);
}

int bundles_drop(void)
{
	return unlink(path_state(PATH_BUNDLES "/" INTENT)) < 0 && errno != ENOENT ? -errno : 0;
}

static int unpack(int dir, uint64_t gen, const char *table, const char *text)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", path_state(PATH_CCR), table), *file = NULL;
	size_t len;

	if (!ccr_table_name_ok(table))
		return -EBADMSG;
	(void)file_read(path, CCR_TABLE_BYTES_MAX, &file, &len, NULL); /* then the file is replaced */
	if (!bundle_replaces(gen, text, file))
		return 0;
	if (*text)
		return file_put(&(struct file_put){ dir, table }, ".tmp", 0600, text);
	return unlink(path) < 0 ? -errno : 0;
}

static int rename_intent(uint64_t gen)
{
	_cleanup_free_ char *name = xasprintf("%020" PRIu64, gen);
	_cleanup_close_ int dir = open_dir(PATH_BUNDLES);

	return dir < 0 || renameat(dir, INTENT, dir, name) < 0 || fsync(dir) < 0 ? -errno : 0;
}

int bundles_commit(const char *text, bool has_intent)
{
	_cleanup_close_ int tables = open_dir(PATH_CCR);
	_cleanup_json_ json_t *files = NULL;
	const char *table;
	uint64_t gen = 0;
	json_t *file;
	int r = ccr_parse(text, strlen(text), &gen, &files, NULL);

	if (r == 0 && gen == BUNDLE_SNAPSHOT) /* an older bundle must not undo it */
		r = bundles_settle();
	if (r == 0 && !has_intent)
		r = bundles_intend(text);
	r = r ?: rename_intent(gen);
	if (r < 0 || gen == BUNDLE_SNAPSHOT)
		return r ?: bundles_settle();
	json_object_foreach(files, table, file)
		(void)unpack(tables, gen, table, json_string_value(file)); /* settling tries again */
	return 0;
}

static int read_oldest(void)
{
	_cleanup_free_ char *path = NULL, *text = NULL;
	size_t len;

	free(TAKE_PTR(oldest.name));
	FOR_NAMES(name, "%s", path_state(PATH_BUNDLES))
		if (!oldest.name || strcmp(name, oldest.name) < 0) {
			free(oldest.name);
			oldest.name = xstrdup(name);
		}
	if (!oldest.name)
		return 0;
	path = xasprintf("%s/%s", path_state(PATH_BUNDLES), oldest.name);
	return file_read(path, BUNDLE_MAX, &text, &len, NULL)
		       ?: ccr_parse(text, len, &oldest.gen, &oldest.left, NULL);
}

static int settle_file(int dir, const char *table, const char *text)
{
	int r = unpack(dir, oldest.gen, table, text);
	_cleanup_close_ int fd = r == 0 && *text ? openat(dir, table, O_RDONLY | O_CLOEXEC) : -1;

	return r == 0 && *text && fsync(fd) < 0 ? -errno : r;
}

int bundles_settle_some(void)
{
	_cleanup_close_ int tables = open_dir(PATH_CCR), dir = open_dir(PATH_BUNDLES);
	int r = oldest.left ? 0 : read_oldest();

	if (r < 0 || !oldest.left)
		return r;
	for (int i = 0; i < SYNCS_AT_ONCE && json_object_size(oldest.left); i++) {
		void *first = json_object_iter(oldest.left);

		r = settle_file(tables, json_object_iter_key(first),
				json_string_value(json_object_iter_value(first)));
		if (r < 0)
			return r;
		json_object_del(oldest.left, json_object_iter_key(first));
	}
	if (json_object_size(oldest.left))
		return 1;
	json_decref(TAKE_PTR(oldest.left));
	return fsync(tables) < 0 || unlinkat(dir, oldest.name, 0) < 0 || fsync(dir) < 0 ? -errno : 1;
}

int bundles_settle(void)
{
	int r;

	while ((r = bundles_settle_some()) > 0)
		continue;
	return r;
}
