#include "node/copies/databases.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/fsuid.h>
#include <sys/stat.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/paths.h"

/* PostgreSQL refuses to start beside a recovery.conf, and names that file. */
static int lock_files(int fd, bool is_postgresql, const char *text)
{
	if (!is_postgresql && fchmodat(fd, "ibdata1", 0, 0) < 0)
		return -errno;
	return file_put(&(struct file_put){ fd, is_postgresql ? "recovery.conf" : DATABASE_LOCK_NOTE, true },
			"", 0644, text);
}

int database_lock(const char *directory, const char *primary, struct err *err)
{
	_cleanup_close_ int fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	bool is_postgresql = fd >= 0 && faccessat(fd, "PG_VERSION", F_OK, 0) == 0;
	_cleanup_free_ char *cure = NULL, *text = NULL;
	struct stat st;
	int r;

	if (fd < 0 || fstat(fd, &st) < 0 || (!is_postgresql && faccessat(fd, "ibdata1", F_OK, 0) < 0))
		return 0;
	cure = is_postgresql ? xasprintf("rm -f %s/recovery.conf %s/standby.signal", directory, directory)
			     : xasprintf("chmod 660 %s/ibdata1", directory);
	text = xasprintf(
		DATABASE_LOCK_HEAD
		"  %s may be an old copy of a database, so no server starts on it.\n"
		"# The last primary that this node has known is %s.  On the node with the newest data, "
		"and only there, run:\n#   %s\n",
		directory, primary, cure);
	(void)setfsgid(st.st_gid);
	(void)setfsuid(st.st_uid); /* that user can put links into the directory */
	r = lock_files(fd, is_postgresql, text);
	(void)setfsuid(0);
	(void)setfsgid(0);
	if (r < 0)
		return err_set(err, r, "cannot lock the database in %s: %s", directory, strerror(-r));
	(void)fputs(text, stdout);
	return 0;
}
