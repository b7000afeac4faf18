#include "network/gate/cgroup.h"

#include <errno.h>
#include <linux/bpf.h>
#include <sys/syscall.h>

#define PROGRAMS_MAX 64 /* of one cgroup; the kernel's limit */

static bool is_attached(uint32_t id, int cgroup_fd)
{
	uint32_t ids[PROGRAMS_MAX] = { 0 };
	union bpf_attr attr;

	memset(&attr, 0, sizeof attr);
	attr.query.target_fd = (uint32_t)cgroup_fd;
	attr.query.attach_type = BPF_CGROUP_INET_EGRESS;
	attr.query.prog_ids = (uintptr_t)ids;
	attr.query.prog_cnt = PROGRAMS_MAX;
	if (syscall(SYS_bpf, BPF_PROG_QUERY, &attr, sizeof attr) < 0)
		return false;
	for (size_t i = 0; i < PROGRAMS_MAX; i++)
		if (ids[i] == id)
			return true;
	return false;
}

/* With BPF_F_ALLOW_MULTI, a program of a cgroup below cannot replace this one. */
static int attach(const struct gate_page *page, enum gate_object program, int cgroup_fd, struct err *err)
{
	_cleanup_close_ int fd = gate_page_object(page, program);
	union bpf_attr attr;

	if (fd < 0)
		return err_set(err, fd, "cannot open the eBPF program of the gate: %s", strerror(-fd));
	if (is_attached(page->id[program], cgroup_fd))
		return 0;
	memset(&attr, 0, sizeof attr);
	attr.target_fd = (uint32_t)cgroup_fd;
	attr.attach_bpf_fd = (uint32_t)fd;
	attr.attach_type = BPF_CGROUP_INET_EGRESS;
	attr.attach_flags = BPF_F_ALLOW_MULTI;
	if (syscall(SYS_bpf, BPF_PROG_ATTACH, &attr, sizeof attr) < 0)
		return err_set(err, -errno, "cannot attach the gate to the cgroup: %s", strerror(errno));
	return 0;
}

int gate_cgroup_guard(const struct gate_page *page, int cgroup_fd, struct err *err)
{
	return attach(page, GATE_CGROUP_PROGRAM, cgroup_fd, err);
}

void gate_cgroup_unguard(const struct gate_page *page, int cgroup_fd)
{
	_cleanup_close_ int fd = gate_page_object(page, GATE_CGROUP_PROGRAM);
	union bpf_attr attr;

	memset(&attr, 0, sizeof attr);
	attr.target_fd = (uint32_t)cgroup_fd;
	attr.attach_bpf_fd = (uint32_t)fd;
	attr.attach_type = BPF_CGROUP_INET_EGRESS;
	(void)syscall(SYS_bpf, BPF_PROG_DETACH, &attr, sizeof attr); /* fails if the cgroup is gone */
}

int gate_cgroup_shut(const struct gate_page *page, int cgroup_fd, struct err *err)
{
	return attach(page, GATE_SHUT_PROGRAM, cgroup_fd, err);
}
