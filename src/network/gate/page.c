#include "network/gate/page.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/bpf.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#define PAGE_FILE "/run/cluster/gate"

bool gate_is_allowed(void)
{
	const char *root = getenv("PARHELION_ROOT");

	return !root || !*root;
}

static int map_page(int fd, bool writable, struct gate_page **ret, struct err *err)
{
	void *p = mmap(NULL, sizeof **ret, PROT_READ | (writable ? PROT_WRITE : 0), MAP_SHARED, fd, 0);

	if (p == MAP_FAILED)
		return err_set(err, -errno, "cannot map " PAGE_FILE ": %s", strerror(errno));
	*ret = p;
	return 0;
}

int gate_page_create(struct gate_page **ret, struct err *err)
{
	static const struct gate_page empty;
	_cleanup_close_ int fd = open(PAGE_FILE, O_RDWR | O_CREAT | O_CLOEXEC, 0644);

	if (fd < 0 || write(fd, &empty, sizeof empty) != sizeof empty)
		return err_set(err, -EIO, "cannot write " PAGE_FILE ": %s", strerror(errno));
	return map_page(fd, true, ret, err);
}

void gate_page_remove(void)
{
	(void)unlink(PAGE_FILE); /* the next failfastd empties a file that stays */
}

int gate_page_open(bool writable, struct gate_page **ret, struct err *err)
{
	_cleanup_close_ int fd = -1;
	struct stat st;

	if (!gate_is_allowed())
		return err_set(err, -ENOENT, "there is no gate, because PARHELION_ROOT is set");
	fd = open(PAGE_FILE, (writable ? O_RDWR : O_RDONLY) | O_CLOEXEC);
	if (fd < 0 || fstat(fd, &st) < 0)
		return err_set(err, -errno, "cannot open " PAGE_FILE ": %s", strerror(errno));
	if ((size_t)st.st_size < sizeof(struct gate_page))
		return err_set(err, -EBADMSG, PAGE_FILE " is too short");
	return map_page(fd, writable, ret, err);
}

void gate_page_closep(struct gate_page **page)
{
	if (*page)
		(void)munmap(*page, sizeof **page);
}

/* Without libbpf, which would make each command and each supervisor of pmfd larger. */
static int open_object(uint32_t id, bool is_map)
{
	union bpf_attr attr;
	long fd;

	memset(&attr, 0, sizeof attr);
	attr.start_id = id;
	fd = syscall(SYS_bpf, is_map ? BPF_MAP_GET_FD_BY_ID : BPF_PROG_GET_FD_BY_ID, &attr, sizeof attr);
	return fd < 0 ? -errno : (int)fd;
}

int gate_page_object(const struct gate_page *page, enum gate_object object)
{
	return open_object(page->id[object], object == GATE_ADDRESSES);
}

int gate_page_syn_object(const struct gate_page *page, enum syn_object object)
{
	return open_object(page->syn_id[object], object != SYN_PROGRAM);
}

void gate_page_set_gap(struct gate_page *page, enum gate_gap gap, const char *why)
{
	if (why)
		(void)snprintf(page->gap[gap].why, GATE_WHY_MAX, "%s", why);
	atomic_store(&page->gap[gap].is_set, why != NULL);
}

bool gate_page_has_gap(const struct gate_page *page, char ret[GATE_WHY_MAX])
{
	*ret = '\0';
	for (size_t i = 0; i < GATE_GAP_COUNT; i++)
		if (atomic_load(&page->gap[i].is_set)) {
			memcpy(ret, page->gap[i].why, GATE_WHY_MAX);
			ret[GATE_WHY_MAX - 1] = '\0';
			return true;
		}
	return false;
}
