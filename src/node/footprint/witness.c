#include "node/footprint/witness.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/socket.h>

#include "network/gate/cgroup_owner.h"
#include "network/net/objects.h"
#include "node/footprint/witness_event.h"
#include "witness_by_btf.h"
#include "witness_by_helper.h"

struct witness {
	struct ring_buffer *ring;
	witness_fn *fn;
	void *ctx;
	char *resource;	 /* of the event that is being read */
	bool is_in_root; /* its process is in the root cgroup, as the threads of the kernel are */
};

/* Such a thread announces some IPv6 addresses, whoever has added them. */
static void on_object(void *ctx, const struct net_object *object, bool is_removed)
{
	const struct witness *w = ctx;

	if (!w->is_in_root || object->kind != NET_ADDRESS || object->ip.family != AF_INET6)
		w->fn(w->ctx, object->key, is_removed, w->resource);
}

static int on_event(void *ctx, void *data, size_t size)
{
	const struct witness_event *event = data;
	struct witness *w = ctx;

	for (size_t i = WITNESS_LEVELS; i-- > 0 && !w->resource;)
		w->resource = event->cgroups[i] ? cgroup_owner(event->cgroups[i]) : NULL;
	w->is_in_root = !event->cgroups[0];
	if (event->length) {
		net_objects_in_event(event->message, event->length, on_object, w);
	} else if (w->resource) {
		_cleanup_free_ char *device = xasprintf(WITNESS_DEVICE, event->major, event->minor);

		w->fn(w->ctx, device, false, w->resource);
	}
	free(TAKE_PTR(w->resource));
	return 0;
}

static int load(const void *program, size_t size, struct bpf_object **ret)
{
	struct bpf_object *object = bpf_object__open_mem(program, size, NULL);
	int r = object ? bpf_object__load(object) : -errno;

	if (r < 0)
		bpf_object__close(object);
	else
		*ret = object;
	return r;
}

static int attach_to_netlink(const struct bpf_object *object, unsigned kinds)
{
	int program = bpf_program__fd(bpf_object__find_program_by_name(object, "on_message"));
	_cleanup_close_ int fd = net_objects_subscribe(kinds);

	if (fd < 0)
		return fd == -EPROTONOSUPPORT ? 0 : fd;
	if (setsockopt(fd, SOL_SOCKET, SO_ATTACH_BPF, &program, sizeof program) < 0)
		return -errno;
	(void)TAKE_FD(fd);
	return 0;
}

static int attach_to_devices(const struct bpf_object *object)
{
	_cleanup_close_ int root = open("/sys/fs/cgroup", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const struct bpf_program *program = bpf_object__find_program_by_name(object, "on_open");

	return root >= 0 && bpf_program__attach_cgroup(program, root) ? 0 : -errno;
}

int witness_new(witness_fn *fn, void *ctx, struct witness **ret, struct err *err)
{
	_cleanup_free_ struct witness *w = xcalloc(1, sizeof *w);
	struct bpf_object *object = NULL;
	int r = 0;

	*w = (struct witness){ .fn = fn, .ctx = ctx };
	(void)libbpf_set_print(NULL);
	if (load(witness_by_helper, sizeof witness_by_helper, &object) < 0)
		r = load(witness_by_btf, sizeof witness_by_btf, &object);
	r = r ?: attach_to_netlink(object, 1u << NET_FILTER);
	r = r ?: attach_to_netlink(object, ~(1u << NET_FILTER));
	r = r ?: attach_to_devices(object);
	if (r == 0) {
		w->ring = ring_buffer__new(bpf_object__find_map_fd_by_name(object, "events"), on_event, w,
					   NULL);
		r = w->ring ? 0 : -errno;
	}
	if (r < 0) {
		bpf_object__close(object);
		return err_set(err, r, "the kernel does not tell who changes it: %s", strerror(-r));
	}
	cgroup_owners_begin();
	*ret = TAKE_PTR(w);
	return 0;
}

int witness_fd(const struct witness *witness)
{
	return ring_buffer__epoll_fd(witness->ring);
}

void witness_read(struct witness *witness)
{
	(void)ring_buffer__consume(witness->ring);
}

void witness_tidy(struct witness *witness)
{
	_cleanup_(strlist_done) struct strlist removed = { 0 };

	cgroup_owners_list_removed(&removed);
	witness_read(witness); /* their last events */
	cgroup_owners_forget(&removed);
}
