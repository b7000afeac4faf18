#include "observe/web/http/files.h"

#include <fts.h>
#include <zlib.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/log.h"

#define FILE_MAX    (4u << 20)
#define GZIP_WINDOW (MAX_WBITS + 16)    /* 16 asks zlib for a gzip header */

static const struct { const char *suffix, *type; } types[] = {
	{ ".html", "text/html; charset=utf-8" },
	{ ".js",   "text/javascript; charset=utf-8" },
	{ ".css",  "text/css; charset=utf-8" },
	{ ".svg",  "image/svg+xml" },
};

static void compress_file(struct file *file)
{
	z_stream z = { .next_in = (Bytef *)file->plain, .avail_in = (uInt)file->plain_size };
	int r = deflateInit2(&z, Z_BEST_COMPRESSION, Z_DEFLATED, GZIP_WINDOW, MAX_MEM_LEVEL, Z_DEFAULT_STRATEGY);

	assert(r == Z_OK);
	z.avail_out = (uInt)deflateBound(&z, z.avail_in);
	file->gzip = xcalloc(1, z.avail_out);
	z.next_out = (Bytef *)file->gzip;
	r = deflate(&z, Z_FINISH);
	assert(r == Z_STREAM_END);
	file->gzip_size = z.total_out;
	deflateEnd(&z);
}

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
	compress_file(&file);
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
