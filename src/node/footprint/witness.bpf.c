/* Kernel programs that tell which cgroup has made a change.  The filter of a netlink socket runs in the
 * process that has caused the notification.
 *
 * Before Linux 6.4 a filter has no helper for cgroups.  With BY_BTF it reads the kernel's structs instead. */
#include <linux/bpf.h>
#include <linux/rtnetlink.h>

#include <bpf/bpf_core_read.h>
#include <bpf/bpf_helpers.h>

#include "node/footprint/witness_event.h"

/* When it is full, the makers of further changes stay unknown. */
struct {
	__uint(type, BPF_MAP_TYPE_RINGBUF);
	__uint(max_entries, 1 << 20);
} events SEC(".maps");

#ifdef BY_BTF
#pragma clang attribute push(__attribute__((preserve_access_index)), apply_to = record)
struct kernfs_node {
	__u64 id;
};
struct cgroup_subsys_state {
	struct cgroup *cgroup;
	struct cgroup_subsys_state *parent;
};
struct cgroup {
	struct cgroup_subsys_state self;
	int level;
	struct kernfs_node *kn;
};
struct css_set {
	struct cgroup *dfl_cgrp;
};
struct task_struct {
	struct css_set *cgroups;
};
#pragma clang attribute pop

static __always_inline void note_cgroups(struct witness_event *event)
{
	struct task_struct *task = (struct task_struct *)bpf_get_current_task();
	struct cgroup *cgroup = BPF_CORE_READ(task, cgroups, dfl_cgrp);

	for (int level = 2 * WITNESS_LEVELS; level > 0; level--) {
		int is_here = BPF_CORE_READ(cgroup, level) == level;

		if (level <= WITNESS_LEVELS)
			event->cgroups[level - 1] = is_here ? BPF_CORE_READ(cgroup, kn, id) : 0;
		if (is_here)
			cgroup = BPF_CORE_READ(cgroup, self.parent, cgroup);
	}
}

char program_license[] SEC("license") = "GPL"; /* no other program may read these structs */
#else
static __always_inline void note_cgroups(struct witness_event *event)
{
	for (int i = 0; i < WITNESS_LEVELS; i++)
		event->cgroups[i] = bpf_get_current_ancestor_cgroup_id(i + 1);
}
#endif

static __always_inline int is_of_routing_daemon(struct __sk_buff *skb)
{
	struct {
		struct nlmsghdr head;
		struct rtmsg route;
	} m;

	return bpf_skb_load_bytes(skb, 0, &m, sizeof m) == 0 &&
	       (m.head.nlmsg_type == RTM_NEWROUTE || m.head.nlmsg_type == RTM_DELROUTE) &&
	       m.route.rtm_protocol != RTPROT_BOOT && m.route.rtm_protocol != RTPROT_STATIC;
}

/* The socket itself gets nothing. */
SEC("socket")
int on_message(struct __sk_buff *skb)
{
	__u64 last = skb->len - 1;
	struct witness_event *event =
		is_of_routing_daemon(skb) ? 0 : bpf_ringbuf_reserve(&events, sizeof *event, 0);

	if (!event)
		return 0;
	last = last < WITNESS_MESSAGE_MAX ? last : WITNESS_MESSAGE_MAX - 1;
	barrier_var(last);
	last &= WITNESS_MESSAGE_MAX - 1; /* for the verifier */
	event->length = (__u32)last + 1;
	(void)bpf_skb_load_bytes(skb, 0, event->message, (__u32)last + 1);
	note_cgroups(event);
	bpf_ringbuf_submit(event, 0);
	return 0;
}

/* A mount opens its device, too.  All access is allowed. */
SEC("cgroup/dev")
int on_open(struct bpf_cgroup_dev_ctx *access)
{
	const __u32 wanted = BPF_DEVCG_ACC_WRITE << 16 | BPF_DEVCG_DEV_BLOCK;
	struct witness_event *event =
		(access->access_type & wanted) == wanted
			? bpf_ringbuf_reserve(&events, __builtin_offsetof(struct witness_event, message), 0)
			: 0;

	if (!event)
		return 1;
	event->major = access->major;
	event->minor = access->minor;
	event->length = 0;
	note_cgroups(event);
	bpf_ringbuf_submit(event, 0);
	return 1;
}
