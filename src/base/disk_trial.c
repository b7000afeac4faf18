#include "base/disk_trial.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <poll.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include "base/clock.h"
#include "base/paths.h"

#define PAGE_FILE  "/run/cluster/disk-trial"
#define TRIAL_FILE "/var/cluster/disk-trial"
#define PAUSE_MS   20 /* between two trials, however many processes ask */
#define LOOK_MS	   10

struct page {
	_Atomic uint32_t is_asked; /* a futex */
	_Atomic int32_t error;
	_Atomic uint64_t running_since_ns; /* 0: no trial runs */
	_Atomic uint64_t began_ns;
};

/* File scope: a process maps the file once, and keeps it. */
static struct page *page;
static const char *trial_path;

static int map_page(int flags)
{
	_cleanup_close_ int fd = open(path_state(PAGE_FILE), O_RDWR | O_CLOEXEC | flags, 0600);
	void *p = MAP_FAILED;
	struct stat st;

	if (fd < 0 || (flags && (errno = posix_fallocate(fd, 0, sizeof *page)) != 0) || fstat(fd, &st) < 0)
		return -errno;
	if ((size_t)st.st_size < sizeof *page)
		return -EAGAIN;
	p = mmap(NULL, sizeof *page, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (p == MAP_FAILED)
		return -errno;
	page = p;
	return 0;
}

struct disk_trial disk_trial_ask(void)
{
	uint64_t now_ns = clock_ns(CLOCK_MONOTONIC), since_ns;
	struct disk_trial trial = { .began_ns = now_ns };

	if (!page && map_page(0) < 0)
		return trial;
	since_ns = atomic_load(&page->running_since_ns);
	if (!since_ns && !atomic_exchange(&page->is_asked, 1))
		(void)syscall(SYS_futex, &page->is_asked, FUTEX_WAKE, 1, NULL, NULL, 0);
	trial.stalls = since_ns && now_ns > since_ns + DISK_STALL_MS * NS_PER_MS;
	trial.began_ns = atomic_load(&page->began_ns);
	trial.error = atomic_load(&page->error);
	return trial;
}

/* Returns an empty trial if none has ended in time. */
static struct disk_trial await_trial(void)
{
	uint64_t asked_ns = clock_ns(CLOCK_MONOTONIC);

	for (unsigned ms = 0; ms < DISK_STALL_MS + 5 * PAUSE_MS; ms += LOOK_MS) {
		struct disk_trial trial = disk_trial_ask();

		if (trial.stalls || trial.began_ns >= asked_ns)
			return trial;
		(void)poll(NULL, 0, LOOK_MS);
	}
	return (struct disk_trial){ 0 };
}

bool disk_trial_finds_stall(void)
{
	return await_trial().stalls;
}

/* Each member has this file.  The read must not come from the page cache. */
static bool read_fails(void)
{
	_cleanup_close_ int fd = open(path_state(PATH_EPOCH), O_RDONLY | O_CLOEXEC);
	char byte;

	if (fd >= 0)
		(void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
	return (fd < 0 || read(fd, &byte, 1) < 0) && errno == EIO;
}

/* A container sees neither failfastd nor the files of its machine. */
static bool own_program_is_unreadable(void)
{
	static alignas(4096) char block[4096];
	_cleanup_close_ int fd = open("/proc/self/exe", O_RDONLY | O_DIRECT | O_CLOEXEC);

	return (fd < 0 || read(fd, block, sizeof block) < 0) && errno == EIO;
}

bool disk_trial_finds_unreadable(void)
{
	struct disk_trial trial = await_trial();

	if (!page)
		return own_program_is_unreadable();
	return trial.error && !trial.stalls && read_fails();
}

/* The file stays when its owner ends, because other processes have it mapped. */
int disk_trial_own(void)
{
	int r = map_page(O_CREAT);

	trial_path = path_state(TRIAL_FILE);
	if (r == 0)
		atomic_store(&page->running_since_ns, 0);
	return r;
}

/* The new times make fsync() commit the journal of the file system.  A full disk still answers. */
static int write_synced(void)
{
	_cleanup_close_ int fd = open(trial_path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	if (fd >= 0 && futimens(fd, NULL) == 0 && fsync(fd) == 0)
		return 0;
	return errno == EIO || errno == EROFS ? -errno : 0;
}

void *disk_trial_serve(void *unused)
{
	for (;;) {
		uint64_t began_ns;

		while (!atomic_exchange(&page->is_asked, 0))
			(void)syscall(SYS_futex, &page->is_asked, FUTEX_WAIT, 0, NULL, NULL, 0);
		began_ns = clock_ns(CLOCK_MONOTONIC);
		atomic_store(&page->running_since_ns, began_ns);
		atomic_store(&page->error, write_synced());
		atomic_store(&page->began_ns, began_ns);
		atomic_store(&page->running_since_ns, 0);
		(void)poll(NULL, 0, PAUSE_MS);
	}
	return NULL;
}
