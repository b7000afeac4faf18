/* /run/cluster/hastorageplus/RESOURCE: lines in the form of /etc/vfstab.  A reboot removes the mounts and the file together. */
#include <errno.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "HAStoragePlus/storage.h"
#include "base/file.h"
#include "api/lib/ask.h"

#define RECORD_DIR "/run/cluster/hastorageplus"
#define HEAD       "# Written by the cluster: the file systems of a resource that are mounted here.  Postnet_stop_timeout: %lld\n"

static char *record_path(const char *rs, const char *suffix)
{
	_cleanup_free_ char *dir = ask_path(RECORD_DIR);

	return xasprintf("%s/%s%s", dir, rs, suffix);
}

void record_done(struct record *record) { mount_table_done(&record->files); }

int record_read(const char *rs, struct record *ret, struct err *err)
{
	_cleanup_free_ char *path = record_path(rs, ""), *text = NULL;
	FILE *f = fopen(path, "re");
	long long seconds = 0;
	size_t size = 0;
	ssize_t n;
	int r;

	*ret = (struct record) { 0 };
	if (!f)
		return errno == ENOENT ? 0 : err_set(err, -errno, "cannot read %s: %s", path, strerror(errno));
	n = getdelim(&text, &size, '\0', f);
	(void)fclose(f);
	if (n < 0 || sscanf(text, HEAD, &seconds) != 1)
		return err_set(err, -EBADMSG, "%s is damaged: unmount the file systems of resource %s by hand, then remove the file", path, rs);
	ret->timeout_ms = seconds * 1000;
	r = mount_table_read(text, "\n", &ret->files, err);
	return r < 0 ? err_prefix(err, r, "%s", path) : 0;
}

int record_write(const char *rs, const struct record *record, struct err *err)
{
	_cleanup_free_ char *path = record_path(rs, ""), *lines = mount_table_text(&record->files, "\n");
	_cleanup_free_ char *text = xasprintf(HEAD "%s", (long long)record->timeout_ms / 1000, lines);

	return file_replace(path, text, err);
}

void record_remove(const char *rs)
{
	_cleanup_free_ char *path = record_path(rs, ""), *lock = record_path(rs, ".lock");

	(void)unlink(path);
	(void)unlink(lock);
}

int record_lock(const char *rs, bool change)
{
	_cleanup_free_ char *path = record_path(rs, ".lock"), *dir = ask_path(RECORD_DIR);
	int fd;

	(void)mkdir(dir, 0755);                 /* HADS.loghost has only the lock here */
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	while (fd >= 0 && flock(fd, change ? LOCK_EX : LOCK_SH) < 0 && errno == EINTR)
		;
	return fd;
}
