#include "observe/web/http/files.h"

#include <fts.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/log.h"
#include "observe/web/http/gzip.h"

#define FILE_MAX    (4u << 20)

static const struct { const char *suffix, *type; } types[] = {
	{ ".html", "text/html; charset=utf-8" },
	{ ".js",   "text/javascript; charset=utf-8" },
	{ ".css",  "text/css; charset=utf-8" },
	{ ".svg",  "image/svg+xml" },
};

static void add_file(struct files *files, const char *source, const char *path, const char *type)
{
	struct file file = { .type = type };
	struct err err = { 0 };

	if (file_read(source, FILE_MAX, &file.plain, &file.plain_size, &err) < 0) {
		log_err("%s; the page is not complete", err.text);
		return;
	}
	file.path = xstrdup(path);
	text_printf(file.etag, sizeof file.etag, "W/\"%016llx\"", (unsigned long long)hash_text(HASH_START, file.plain));
	file.gzip = gzip_whole(file.plain, file.plain_size, true, &file.gzip_size);
	files->v = xrealloc(files->v, (files->n + 1) * sizeof file);
	files->v[files->n++] = file;
}

void files_load(struct files *files, const char *directory)
{
	FTS *tree = fts_open((char *[]) { (char *)directory, NULL }, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, NULL);

	assert(tree);
	for (const FTSENT *entry; (entry = fts_read(tree));)
		for (size_t i = 0; entry->fts_info == FTS_F && i < ARRAY_SIZE(types); i++)
			if (streq(strrchr(entry->fts_name, '.') ?: "", types[i].suffix))
				add_file(files, entry->fts_path, entry->fts_path + strlen(directory), types[i].type);
	fts_close(tree);
}

const struct file *files_find(const struct files *files, const char *path)
{
	for (size_t i = 0; i < files->n; i++)
		if (streq(files->v[i].path, streq(path, "/") ? "/index.html" : path))
			return &files->v[i];
	return NULL;
}
