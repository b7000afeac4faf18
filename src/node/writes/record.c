#include "node/writes/record.h"

#include <unistd.h>

#include "api/dsdl/local_files.h"
#include "base/file.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/scan.h"

#define DIRECTORIES_MAX 64

static bool is_beside(const char *other, const char *file)
{
	size_t length = (size_t)(strrchr(file, '/') - file) + 1;

	return strncmp(other, file, length) == 0 && !strchr(other + length, '/');
}

void record_add(const char *resource, const char *file)
{
	_cleanup_free_ char *path = xasprintf(PATH_WRITES "/%s", resource);
	_cleanup_(buf_done) struct buf text = { 0 };
	struct err err = { 0 };
	unsigned count = 1;

	buf_printf(&text, "%s\n", file);
	FOR_LINES(line, "%s", path) {
		if (streq(line, file))
			return;
		if (!is_beside(line, file) && count++ < DIRECTORIES_MAX)
			buf_printf(&text, "%s\n", line);
	}
	if (file_replace(path, text.s, &err) < 0)
		log_warn("%s", err.text);
}

void records_keep(const struct strlist *resources)
{
	(void)path_mkdirs(PATH_WRITES, 0700);
	FOR_NAMES(name, "%s", PATH_WRITES) {
		_cleanup_free_ char *path = xasprintf(PATH_WRITES "/%s", name);

		if (!strlist_has(resources, name))
			(void)unlink(path);
	}
}
