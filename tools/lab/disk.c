/* The cable between one node and one disk: a shared disk, or its system disk.
 *
 *   program in the node ── loop device ── FUSE file ── this process ── the file that all nodes share
 *
 * The process can let requests pass, fail them, delay syncs or leave requests without an answer.  When the node loses power, the process kills the
 * processes of the node and exits.  So the kernel cannot write the rest of its page cache to the disk, as on a real machine.
 *
 * The FUSE file system has only one file.  Its name, the label, also appears in /sys/block/loopN/loop/backing_file, so clusterlab finds the
 * loop devices of a lab without opening them: a loop device of somebody else may hang.  The protocol is in <linux/fuse.h>. */
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <linux/loop.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "base/macros.h"
#include "labnode.h"

#define REQUEST_MAX (1024 * 1024) /* bytes to read or write */
#define PAGES_MAX   (REQUEST_MAX / 4096)
#define HEADERS_MAX 4096
#define LOOP_TRIES  100 /* another program may take the free loop device first */
#define FOREVER_S   (1U << 30)
#define FILE_ID	    2
#define SLOW_MS	    1000

/* clusterlab sends these signals. */
enum cable { CABLE_OK = SIGUSR1, CABLE_PULLED = SIGUSR2, CABLE_HUNG = SIGHUP, CABLE_SLOW = SIGALRM };

struct disk {
	int fuse, file, signals;
	int life_line; /* closes when the node dies, see boot.c */
	const char *cgroup, *label;
	enum cable cable;
	bool committed; /* the last write was a commit record of ext4 */
	char *request; /* HEADERS_MAX + REQUEST_MAX bytes */
	char *data;
};

/* result: the number of bytes in data, or a negative errno */
static void reply(const struct disk *disk, uint64_t id, ssize_t result, const void *data)
{
	struct fuse_out_header header = {.unique = id, .len = sizeof header};
	struct iovec parts[] = {{&header, sizeof header}, {(void *)data, result > 0 ? (size_t)result : 0}};

	header.error = result < 0 ? (int)result : 0;
	header.len += (uint32_t)parts[1].iov_len;
	(void)!writev(disk->fuse, parts, ARRAY_SIZE(parts)); /* fails only if the request was interrupted */
}

static void reply_init(const struct disk *disk, uint64_t id, const struct fuse_init_in *in)
{
	struct fuse_init_out out = {
		.major = FUSE_KERNEL_VERSION,
		.minor = FUSE_KERNEL_MINOR_VERSION,
		.max_readahead = in->max_readahead,
		.flags = in->flags & (FUSE_ASYNC_DIO | FUSE_BIG_WRITES | FUSE_MAX_PAGES),
		.max_background = 64,
		.congestion_threshold = 48,
		.max_write = REQUEST_MAX,
		.max_pages = PAGES_MAX,
		.time_gran = 1,
	};

	reply(disk, id, sizeof out, &out);
}

static struct fuse_attr attributes(const struct disk *disk, uint64_t id)
{
	struct stat st = {0};

	if (id == FUSE_ROOT_ID)
		return (struct fuse_attr){.ino = id, .mode = S_IFDIR | 0700, .nlink = 2, .blksize = 4096};
	(void)fstat(disk->file, &st); /* cannot fail for an open file in a local file system */
	return (struct fuse_attr){.ino = id, .size = (uint64_t)st.st_size, .mode = S_IFREG | 0600, .nlink = 1, .blksize = 4096};
}

static void reply_lookup(const struct disk *disk, uint64_t id, const char *name)
{
	struct fuse_entry_out out = {.nodeid = FILE_ID, .attr_valid = FOREVER_S, .entry_valid = FOREVER_S, .attr = attributes(disk, FILE_ID)};

	if (streq(name, disk->label))
		reply(disk, id, sizeof out, &out);
	else
		reply(disk, id, -ENOENT, NULL);
}

static void reply_attributes(const struct disk *disk, const struct fuse_in_header *header)
{
	struct fuse_attr_out out = {.attr_valid = FOREVER_S, .attr = attributes(disk, header->nodeid)};

	reply(disk, header->unique, sizeof out, &out);
}

static ssize_t or_errno(ssize_t result)
{
	return result < 0 ? -errno : result;
}

/* The requests that reach the disk. */
static void transfer(const struct disk *disk, const struct fuse_in_header *header, const void *argument)
{
	const struct fuse_read_in *in = argument;
	const struct fuse_write_in *out = argument;
	const struct fuse_fallocate_in *space = argument;
	struct fuse_write_out written = {0};
	ssize_t n;

	switch (header->opcode) {
	case FUSE_READ:
		n = pread(disk->file, disk->data, MIN(in->size, (uint32_t)REQUEST_MAX), (off_t)in->offset);
		reply(disk, header->unique, or_errno(n), disk->data);
		return;
	case FUSE_WRITE:
		n = pwrite(disk->file, out + 1, out->size, (off_t)out->offset);
		written.size = (uint32_t)MAX(n, 0);
		reply(disk, header->unique, n < 0 ? -errno : (ssize_t)sizeof written, &written);
		return;
	case FUSE_FALLOCATE:
		n = fallocate(disk->file, (int)space->mode, (off_t)space->offset, (off_t)space->length);
		reply(disk, header->unique, or_errno(n), NULL);
		return;
	case FUSE_FSYNC: /* the host does not lose power, so the data need not be on its disk */
	case FUSE_FLUSH:
	case FUSE_RELEASE:
		reply(disk, header->unique, 0, NULL);
		return;
	default:
		reply(disk, header->unique, -ENOSYS, NULL);
		return;
	}
}

/* One fsync() on ext4 flushes the disk before its commit record and after it.  Only the first flush is slow. */
static void delay_sync(struct disk *disk, const struct fuse_in_header *header, const void *argument)
{
	static const uint8_t commit_record[] = {0xc0, 0x3b, 0x39, 0x98, 0, 0, 0, 2};
	struct pollfd fds[] = {{.fd = disk->life_line}, {.fd = disk->signals, .events = POLLIN}};
	const struct fuse_write_in *out = argument;

	if (header->opcode == FUSE_FSYNC && !disk->committed)
		(void)poll(fds, ARRAY_SIZE(fds), SLOW_MS);
	disk->committed = header->opcode == FUSE_WRITE && memcmp(out + 1, commit_record, sizeof commit_record) == 0;
}

static void answer(struct disk *disk, const struct fuse_in_header *header, const void *argument)
{
	const struct fuse_open_out opened = {.open_flags = FOPEN_DIRECT_IO}; /* otherwise the nodes would not see each other's writes */

	switch (header->opcode) {
	case FUSE_INIT:
		reply_init(disk, header->unique, argument);
		return;
	case FUSE_LOOKUP:
		reply_lookup(disk, header->unique, argument);
		return;
	case FUSE_GETATTR:
		reply_attributes(disk, header);
		return;
	case FUSE_OPEN:
		reply(disk, header->unique, sizeof opened, &opened);
		return;
	case FUSE_FORGET:
	case FUSE_BATCH_FORGET:
	case FUSE_INTERRUPT:
		return; /* these have no answer */
	default:
		if (disk->cable == CABLE_SLOW)
			delay_sync(disk, header, argument);
		if (disk->cable == CABLE_PULLED)
			reply(disk, header->unique, -EIO, NULL);
		else
			transfer(disk, header, argument);
		return;
	}
}

/* All processes of the node must have their SIGKILL before this process exits.  Otherwise they would see I/O errors. */
[[noreturn]] static void lose_power(const struct disk *disk)
{
	cgroup_kill(disk->cgroup);
	_exit(0);
}

[[noreturn]] static void serve(struct disk *disk)
{
	struct pollfd fds[] = {{.fd = disk->life_line}, {.fd = disk->signals, .events = POLLIN}, {.events = POLLIN}};

	for (;;) {
		struct signalfd_siginfo info;
		fds[2].fd = disk->cable == CABLE_HUNG ? -1 : disk->fuse; /* poll() ignores -1 */
		if (poll(fds, ARRAY_SIZE(fds), -1) < 0)
			continue;
		if (fds[0].revents)
			lose_power(disk);
		if (fds[1].revents && read(disk->signals, &info, sizeof info) == sizeof info) {
			disk->cable = (enum cable)info.ssi_signo;
			continue; /* requests that came after the signal must see its effect */
		}
		ssize_t n = fds[2].revents ? read(disk->fuse, disk->request, HEADERS_MAX + REQUEST_MAX) : 0;
		if (n < 0 && errno == ENODEV)
			_exit(0); /* the loop device was detached */
		if (n >= (ssize_t)sizeof(struct fuse_in_header))
			answer(disk, (struct fuse_in_header *)disk->request, disk->request + sizeof(struct fuse_in_header));
	}
}

static void mount_fuse(const struct disk *disk, const char *directory)
{
	_cleanup_free_ char *options = NULL;

	if (asprintf(&options, "fd=%d,rootmode=%o,user_id=0,group_id=0", disk->fuse, S_IFDIR) < 0 ||
	    mount("clusterlab", directory, "fuse", MS_NOSUID | MS_NODEV, options) < 0)
		die_errno("cannot mount a FUSE file system; does the kernel have FUSE?");
}

static int open_signals(void)
{
	sigset_t signals;

	sigemptyset(&signals);
	sigaddset(&signals, CABLE_OK);
	sigaddset(&signals, CABLE_PULLED);
	sigaddset(&signals, CABLE_HUNG);
	sigaddset(&signals, CABLE_SLOW);
	sigprocmask(SIG_BLOCK, &signals, NULL);
	return signalfd(-1, &signals, SFD_CLOEXEC);
}

[[noreturn]] static void be_cable(char **argv, int ready)
{
	const char *life_line = argv[3], *directory = argv[4], *path = argv[5];
	int keeper_cgroup = cgroup_open(argv[1]);
	struct disk disk = {
		.life_line = open(life_line, O_RDONLY | O_NONBLOCK | O_CLOEXEC), /* a FIFO has no writer yet */
		.file = open(path, O_RDWR | O_CLOEXEC),
		.fuse = open("/dev/fuse", O_RDWR | O_NONBLOCK | O_CLOEXEC), /* a request may be cancelled after poll() */
		.signals = open_signals(),
		.cgroup = argv[2],
		.label = argv[6],
		.cable = CABLE_OK,
		.request = malloc(HEADERS_MAX + REQUEST_MAX),
		.data = malloc(REQUEST_MAX),
	};

	if (disk.life_line < 0 || disk.file < 0 || disk.fuse < 0 || disk.signals < 0 || !disk.request || !disk.data)
		die_errno("cannot open %s, %s or /dev/fuse", life_line, path);
	mount_fuse(&disk, directory);
	setsid();
	cgroup_join(keeper_cgroup);
	stdio_to_null();
	if (write(ready, "R", 1) != 1)
		_exit(1);
	close(ready);
	serve(&disk);
}

/* Returns the number of the loop device, or -1. */
static int attach_loop(int file)
{
	struct loop_config config = {.fd = (uint32_t)file, .info.lo_flags = LO_FLAGS_PARTSCAN | LO_FLAGS_DIRECT_IO};
	_cleanup_close_ int control = open("/dev/loop-control", O_RDWR | O_CLOEXEC);

	for (int i = 0; i < LOOP_TRIES; i++) {
		int number = control < 0 ? -1 : ioctl(control, LOOP_CTL_GET_FREE);
		_cleanup_free_ char *path = NULL;
		if (number < 0 || asprintf(&path, "/dev/loop%d", number) < 0)
			break;
		_cleanup_close_ int loop = open(path, O_RDWR | O_CLOEXEC);
		if (loop >= 0 && ioctl(loop, LOOP_CONFIGURE, &config) == 0)
			return number;
		if (errno != EBUSY)
			break;
	}
	return -1;
}

/* Opens the file that the new process serves. */
static int open_label(const char *directory, const char *label)
{
	_cleanup_free_ char *path = NULL;

	return asprintf(&path, "%s/%s", directory, label) < 0 ? -1 : open(path, O_RDWR | O_CLOEXEC);
}

/* Prints the numbers of the process and of the loop device. */
int verb_disk(int argc, char **argv)
{
	const char *directory = argv[4], *label = argv[6];
	int ready, loop;
	pid_t pid;

	if (unshare(CLONE_NEWNS) < 0 || mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0)
		die_errno("cannot create a mount namespace");
	pid = fork_keeper(&ready);
	if (pid == 0)
		be_cable(argv, ready);
	if (wait_ready(ready) != 0)
		return 1; /* the process has printed the reason */
	loop = attach_loop(open_label(directory, label));
	if (loop < 0) {
		kill(pid, SIGKILL);
		die_errno("cannot set up a loop device");
	}
	(void)umount2(directory, MNT_DETACH); /* now only the loop device keeps the file system, so the process ends when it is detached */
	printf("%d %d\n", (int)pid, loop);
	return 0;
}
