#include "network/gate/gate.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>

#include "gate_program.h"
#include "syn_hold_program.h"

static const char *const names[GATE_OBJECT_COUNT] = {
	[GATE_ADDRESSES] = "addresses",
	[GATE_ADAPTER_PROGRAM] = "gate_adapter",
	[GATE_CGROUP_PROGRAM] = "gate_cgroup",
	[GATE_SHUT_PROGRAM] = "gate_shut",
};
static const char *const syn_names[SYN_OBJECT_COUNT] = {
	[SYN_TABLE] = "holds",
	[SYN_RING] = "held",
	[SYN_PROGRAM] = "syn_hold",
};

static void bpf_object_closep(struct bpf_object **object)
{
	bpf_object__close(*object);
}

static int keep(const struct bpf_object *object, const char *name, int *ret_fd, uint32_t *ret_id)
{
	struct bpf_prog_info program = { 0 };
	struct bpf_map_info map = { 0 };
	bool is_map = bpf_object__find_map_by_name(object, name);
	uint32_t size = is_map ? sizeof map : sizeof program;
	int fd = is_map ? bpf_object__find_map_fd_by_name(object, name)
			: bpf_program__fd(bpf_object__find_program_by_name(object, name));

	if (bpf_obj_get_info_by_fd(fd, is_map ? (void *)&map : (void *)&program, &size) < 0)
		return -errno;
	*ret_id = is_map ? map.id : program.id;
	*ret_fd = fcntl(fd, F_DUPFD_CLOEXEC, 3);
	return *ret_fd < 0 ? -errno : 0;
}

/* If the kernel refuses, the page has no ids, and a drain says that it cannot hold clients. */
static void load_syn_hold(struct gate *gate, struct gate_page *page)
{
	_cleanup_(bpf_object_closep) struct bpf_object *object =
		bpf_object__open_mem(syn_hold_program, sizeof syn_hold_program, NULL);
	uint32_t ids[SYN_OBJECT_COUNT];
	int r = object ? bpf_object__load(object) : -errno;

	for (enum syn_object i = 0; r == 0 && i < SYN_OBJECT_COUNT; i++)
		r = keep(object, syn_names[i], &gate->syn_fd[i], &ids[i]);
	if (r == 0)
		memcpy(page->syn_id, ids, sizeof ids);
}

int gate_load(struct gate *gate, struct gate_page *page, struct err *err)
{
	_cleanup_(bpf_object_closep) struct bpf_object *object = NULL;
	uint32_t ids[GATE_OBJECT_COUNT];
	void *closes;
	int r;

	(void)libbpf_set_print(NULL);
	object = bpf_object__open_mem(gate_program, sizeof gate_program, NULL);
	r = object ? bpf_object__load(object) : -errno;
	for (enum gate_object i = 0; r == 0 && i < GATE_OBJECT_COUNT; i++)
		r = keep(object, names[i], &gate->fd[i], &ids[i]);
	if (r != 0)
		return err_set(err, r, "the kernel refuses the eBPF programs of the gate: %s", strerror(-r));
	closes = mmap(NULL, sizeof *gate->closes_ns, PROT_READ | PROT_WRITE, MAP_SHARED,
		      bpf_object__find_map_fd_by_name(object, "closes"), 0);
	if (closes == MAP_FAILED)
		return err_set(err, -errno, "cannot map the eBPF table of the gate: %s", strerror(errno));
	gate->closes_ns = closes;
	gate_close_at(gate, GATE_OPEN);
	memcpy(page->id, ids, sizeof ids);
	load_syn_hold(gate, page);
	return 0;
}

void gate_close_at(struct gate *gate, uint64_t boot_ns)
{
	if (gate->closes_ns)
		atomic_store(gate->closes_ns, boot_ns);
}
