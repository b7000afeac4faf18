#include "HAStoragePlus/probe.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/portable.h"
#include "storage/mount/disk.h"
#include "storage/mount/mountinfo.h"
#include "storage/mount/namespaces.h"

#define BLOCK 4096              /* O_DIRECT needs whole blocks; no disk has larger ones */

/* ---- in the child: each returns 0 or an errno ---- */

static int read_device(const char *path)
{
	static char block[BLOCK] __attribute__((aligned(BLOCK)));
	int fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	ssize_t n;

	if (fd < 0 && errno == EINVAL)          /* a disk image on a file system without O_DIRECT */
		fd = open(path, O_RDONLY | O_CLOEXEC);
	n = fd < 0 ? -1 : read(fd, block, sizeof block);
	return n < 0 ? errno : n == 0 ? ENODEV : 0;     /* a device that has lost its disk has no bytes */
}

static int read_directory(const char *path)
{
	DIR *d = opendir(path);

	errno = 0;
	return !d || (!readdir(d) && errno) ? errno : 0;
}

/* After errors the kernel makes a file system read-only (errors=remount-ro in ext4(5)), or shuts it down.  Files in memory can still be read
 * then.  fsync() writes nothing of ours, but fails after a shutdown. */
static int check_writable(const char *path)
{
	int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct statvfs st;

	if (fd < 0 || fstatvfs(fd, &st) < 0)
		return errno;
	if (st.f_flag & ST_RDONLY)
		return EROFS;
	return fsync(fd) < 0 && errno != EINVAL ? errno : 0;    /* EINVAL: this type has no fsync() for directories */
}

/* A full disk still works. */
static int write_file(const char *path)
{
	int fd = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600), r = 0;

	if (fd < 0 || write(fd, "probe\n", 6) < 0 || fsync(fd) < 0)
		r = errno == ENOSPC || errno == EDQUOT ? 0 : errno;
	(void)unlink(path);
	return r;
}

static int work(const struct probe *p)
{
	int r = p->is_directory ? read_directory(p->what) : 0;

	if (r == 0 && p->must_write)
		r = check_writable(p->what);
	if (r == 0 && p->device)
		r = read_device(p->device);
	if (r == 0 && p->scratch)
		r = write_file(p->scratch);
	return r;
}

/* ---- in the parent ---- */

static void start(struct probe *p)
{
	pid_t pid = fork();

	if (pid == 0)
		_exit(MIN(work(p), 255));               /* an errno fits into an exit status */
	p->since_ms = monotonic_ms();
	p->fd = pid < 0 ? -1 : pidfd_open(pid, 0);
	p->result = p->fd < 0 ? 0 : ETIMEDOUT;          /* no process could be started: that says nothing about the disk */
}

/* Reads the result if the child has ended. */
static void collect(struct probe *p, int64_t wait_ms)
{
	struct pollfd ended = { .fd = p->fd, .events = POLLIN };
	siginfo_t how = { 0 };

	if (p->fd < 0 || poll(&ended, 1, (int)MAX(wait_ms, (int64_t)0)) <= 0)
		return;
	if (waitid(SYS_P_PIDFD, (id_t)p->fd, &how, WEXITED) == 0)
		p->result = how.si_code == CLD_EXITED ? how.si_status : EIO;
	closep(&p->fd);
	p->fd = -1;
}

void probes_run(struct probes *probes, int64_t timeout_ms)
{
	for (size_t i = 0; i < probes->n; i++) {
		collect(&probes->v[i], 0);              /* one that hung may have ended by now */
		if (probes->v[i].fd < 0)
			start(&probes->v[i]);
	}
	for (size_t i = 0; i < probes->n; i++)
		collect(&probes->v[i], probes->v[i].since_ms + timeout_ms - monotonic_ms());
}

int probe_again(struct probe *p, int64_t timeout_ms)
{
	collect(p, 0);
	if (p->fd < 0)
		start(p);
	collect(p, timeout_ms);
	return p->result;
}

static struct probe *add(struct probes *probes, const char *what)
{
	probes->v = xrealloc(probes->v, (probes->n + 1) * sizeof *probes->v);
	probes->v[probes->n] = (struct probe) { .what = xstrdup(what), .fd = -1 };
	return &probes->v[probes->n++];
}

static void add_devices(const struct storage *storage, struct probes *ret)
{
	for (size_t i = 0; i < storage->devices.n; i++)
		if (strchr(storage->devices.v[i], '/'))         /* devd watches the disks of device groups */
			add(ret, storage->devices.v[i])->device = xstrdup(storage->devices.v[i]);
}

void probes_new(const struct storage *storage, const char *write_as, struct probes *ret)
{
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };

	*ret = (struct probes) { 0 };
	add_devices(storage, ret);
	(void)mountinfo_load(0, &info);
	for (size_t i = 0; i < storage->files.n; i++) {
		const struct mount_line *line = &storage->files.v[i];
		const struct mount_entry *entry = mountinfo_at(&info, line->point);
		struct disk disk = { 0 };
		struct probe *p;

		if (!entry)
			continue;
		p = add(ret, line->point);
		disk_locate(entry->source, &disk);
		p->is_directory = true;
		p->must_write = !mount_line_has(line, "ro");
		p->device = TAKE_PTR(disk.node);
		p->scratch = write_as && p->must_write ? xasprintf("%s/.%s.probe", line->point, write_as) : NULL;
	}
}

void probes_done(struct probes *probes)
{
	for (size_t i = 0; i < probes->n; i++) {
		if (probes->v[i].fd >= 0)
			(void)pidfd_send_signal(probes->v[i].fd, SIGKILL, NULL, 0);
		closep(&probes->v[i].fd);
		free(probes->v[i].what);
		free(probes->v[i].device);
		free(probes->v[i].scratch);
	}
	free(probes->v);
	*probes = (struct probes) { 0 };
}

int probe_disks(const struct storage *storage, int64_t timeout_ms, struct err *err)
{
	_cleanup_(probes_done) struct probes probes = { 0 };

	add_devices(storage, &probes);
	for (size_t i = 0; i < storage->files.n; i++) {
		const struct mount_line *line = &storage->files.v[i];

		if (mount_line_has_disk(line))
			add(&probes, line->point)->device = disk_path(line->device);
	}
	probes_run(&probes, timeout_ms);
	for (size_t i = 0; i < probes.n; i++)
		if (probes.v[i].result)
			return err_set(err, -EIO, "the disk of %s does not work on this node: %s", probes.v[i].what, strerror(probes.v[i].result));
	return 0;
}
