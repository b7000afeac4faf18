/* For bench/gate.py: takes the gate out of the way of this node's packets, or puts it back.
 *
 *   gate-switch on|off CGROUP      CGROUP is the directory of the cgroup of pmfd */
#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <stdio.h>

#include "network/gate/adapters.h"
#include "network/gate/cgroup.h"
#include "network/gate/tc_sizes.h"

static int put_back(const struct gate_page *page, int cgroup_fd, struct err *err)
{
	int r = gate_adapters_guard(page, err);

	return r < 0 ? r : gate_cgroup_guard(page, cgroup_fd, err);
}

static int take_out(const struct gate_page *page, int cgroup_fd, struct err *err)
{
	_cleanup_close_ int program = gate_page_object(page, GATE_CGROUP_PROGRAM);
	struct if_nameindex *adapters = if_nameindex();

	(void)libbpf_set_print(NULL);
	for (const struct if_nameindex *a = adapters; a && a->if_index; a++) {
		struct bpf_tc_hook hook = { .sz = TC_HOOK_SIZE,
					    .ifindex = (int)a->if_index,
					    .attach_point = BPF_TC_EGRESS };

		(void)bpf_tc_hook_destroy(&hook); /* not every adapter has a filter */
	}
	if (adapters)
		if_freenameindex(adapters);
	if (bpf_prog_detach2(program, cgroup_fd, BPF_CGROUP_INET_EGRESS) < 0)
		return err_set(err, -errno, "cannot detach the gate from the cgroup: %s", strerror(errno));
	return 0;
}

int main(int argc, char **argv)
{
	_cleanup_(gate_page_closep) struct gate_page *page = NULL;
	_cleanup_close_ int cgroup_fd = argc == 3 ? open(argv[2], O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
	struct err err = { 0 };

	if (cgroup_fd < 0 || !(streq(argv[1], "on") || streq(argv[1], "off"))) {
		(void)fputs("usage: gate-switch on|off CGROUP\n", stderr);
		return 2;
	}
	if (gate_page_open(false, &page, &err) < 0 ||
	    (streq(argv[1], "on") ? put_back : take_out)(page, cgroup_fd, &err) < 0) {
		(void)fprintf(stderr, "gate-switch: %s\n", err.text);
		return 1;
	}
	return 0;
}
