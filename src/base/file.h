/* Reads and writes whole files; a file is never left half written. */
#pragma once
#include <sys/types.h>

#include "base/err.h"

/* -EFBIG: the file is longer than limit.  A NUL follows the text and is not counted. */
int file_read(const char *path, size_t limit, char **ret, size_t *ret_len, struct err *err);
/* The same for a text that a user names; "-" means standard input.  -EILSEQ: it is packed. */
int file_read_given(const char *path, size_t limit, char **ret, size_t *ret_len, struct err *err);
/* For a file that people write: file_read(), then text_decode() of text.h. */
int file_read_text(const char *path, size_t limit, char **ret, struct err *err);
/* Writes a temporary file, then fsync, rename, and fsync of the directory, which is created if missing.  replace false: -EEXIST when the file exists.
 */
int file_write(const char *path, const void *data, size_t len, mode_t mode, bool replace, struct err *err);
/* The same without fsync, for a file that a crash may lose.  The temporary file is PATH.new, so each path has one writer at a time. */
int file_replace(const char *path, const char *text, struct err *err);

struct file_put {
	int         dir_fd;
	const char *name;
	bool        durable, only_new;
	bool        unsure;     /* after an error: the file may have the new text */
};
/* For a program that knows its temporary files: writes NAME with this suffix, and renames it.  "": writes in place.  0, or a negative errno. */
int file_put(struct file_put *to, const char *suffix, mode_t mode, const char *text);

/* Writes all bytes, without fsync.  0, or a negative errno. */
int file_write_fd(int fd, const char *data, size_t len);
/* For a path that the user gave: follows symbolic links, replaces a regular file, and writes into anything else, such as a pipe or a device. */
int file_write_given(const char *path, const void *data, size_t len, mode_t mode, struct err *err);
