#include "devicegroup/fstab.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/program.h"
#include "storage/mount/table.h"

#define FSTAB     "/etc/fstab"
#define BYTES_MAX (1 << 20)

static int read_table(char **ret, struct err *err)
{
	size_t size;
	int r = file_read(FSTAB, BYTES_MAX, ret, &size, err);

	if (r == -ENOENT)
		*ret = xstrdup("");
	return r == -ENOENT ? 0 : r;
}

int fstab_check_free(const char *point, struct err *err)
{
	_cleanup_(mount_line_done) struct mount_line line = { 0 };
	_cleanup_free_ char *text = NULL, *path = xstrdup(point);

	if (mount_point_check(path, err) < 0 || read_table(&text, err) < 0)
		return -EINVAL;
	if (mount_table_find(text, FSTAB, path, &line, NULL) != -ENOENT)
		return err_set(err, -EEXIST, FSTAB " has a line for %s already: remove it, or choose another mount point", path);
	return 0;
}

/* systemd may unmount a file system that contradicts the table that it has read. */
static int write_table(const char *text, struct err *err)
{
	_cleanup_free_ char *path = realpath(FSTAB, NULL);
	struct stat st;
	int r = file_write(path ? path : FSTAB, text, strlen(text), stat(FSTAB, &st) == 0 ? st.st_mode & 0777 : 0644, true, err);

	if (r < 0 || access("/run/systemd/system", F_OK) < 0)
		return r;
	return program_do((const char *[]) { "systemctl", "daemon-reload", NULL }, NULL, err);
}

/* point NULL: removes the line. */
static int change_table(const char *device, const char *point, struct err *err)
{
	_cleanup_close_ int lock = open("/run/cluster/fstab.lock", O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	_cleanup_(buf_done) struct buf others = { 0 };
	_cleanup_free_ char *text = NULL;
	size_t n = strlen(device), length;
	bool found = false;

	if (lock < 0 || flock(lock, LOCK_EX) < 0)       /* the methods of several groups run at the same time */
		return err_set(err, -errno, "cannot lock " FSTAB ": %s", strerror(errno));
	if (read_table(&text, err) < 0)
		return -EIO;
	for (const char *line = text; *line; line += length + (line[length] == '\n')) {
		length = strcspn(line, "\n");
		if (strncmp(line, device, n) == 0 && isblank((unsigned char)line[n]))
			found = true;
		else
			buf_printf(&others, "%.*s\n", (int)length, line);
	}
	if (found == (point != NULL))
		return 0;
	if (point)
		buf_printf(&others, "%s %s ext4 noauto 0 0\n", device, point);
	return write_table(others.s ? others.s : "", err);
}

int fstab_add(const char *device, const char *point, struct err *err) { return change_table(device, point, err); }
int fstab_remove(const char *device, struct err *err)                 { return change_table(device, NULL, err); }
