/* The tool "log": prints the end of the log of the server. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>

#include "databases/instance/database.h"

#define TAIL_BYTES 60000 /* the output of a tool has at most 64 KiB */

int log_tail_run(const struct instance *in, struct err *err)
{
	_cleanup_close_ int fd = open(in->log_path, O_RDONLY | O_CLOEXEC);
	_cleanup_free_ char *text = xcalloc(1, TAIL_BYTES);
	off_t from = MAX(lseek(fd, 0, SEEK_END) - TAIL_BYTES, (off_t)0);
	ssize_t n = fd < 0 ? -1 : pread(fd, text, TAIL_BYTES, from);
	const char *cut = n > 0 && from ? memchr(text, '\n', (size_t)n) : NULL;
	size_t skipped = cut ? (size_t)(cut + 1 - text) : 0;

	if (n < 0)
		return err_set(err, -EIO, "cannot read %s: %s", in->log_path,
			       fd < 0 && access(in->log_path, F_OK) < 0 ? "no server has run here"
									: strerror(errno));
	(void)fwrite(text + skipped, 1, (size_t)n - skipped, stdout);
	return 0;
}
