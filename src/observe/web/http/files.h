/* The files of the page.  They are read and compressed at the start, so the path of a request never reaches the file system. */
#pragma once
#include "base/macros.h"

struct file {
	char       *path;       /* as in a URL: "/views/group.js" */
	const char *type;
	char        etag[24];
	char       *plain, *gzip;
	size_t      plain_size, gzip_size;
};
struct files { struct file *v; size_t n; };

/* Takes the files of known types, also from subdirectories.  Logs those that cannot be read. */
void files_load(struct files *files, const char *directory);
const struct file *files_find(const struct files *files, const char *path);     /* "/" is index.html; NULL: there is none */
