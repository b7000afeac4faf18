#include "network/wake/tracker.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>

#include "base/macros.h"
#include "tracker_program.h"

struct tracker {
	struct ring_buffer *ring;
	tracker_fn *fn;
};

static int on_event(void *ctx, void *data, size_t size)
{
	((const struct tracker *)ctx)->fn(data);
	return 0;
}

/* The program stays attached until this process ends. */
static int attach(struct bpf_object *object, int addresses)
{
	_cleanup_close_ int cgroup = open("/sys/fs/cgroup", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int r = cgroup < 0 ? -errno : 0;

	r = r ?: bpf_map__reuse_fd(bpf_object__find_map_by_name(object, "addresses"), addresses);
	r = r ?: bpf_object__load(object);
	if (r == 0 && !bpf_program__attach_cgroup(bpf_object__find_program_by_name(object, "track"), cgroup))
		r = -errno;
	return r;
}

int tracker_new(int addresses, tracker_fn *fn, struct tracker **ret, struct err *err)
{
	_cleanup_free_ struct tracker *tracker = xcalloc(1, sizeof *tracker);
	struct bpf_object *object;
	int r;

	(void)libbpf_set_print(NULL);
	object = bpf_object__open_mem(tracker_program, sizeof tracker_program, NULL);
	r = object ? attach(object, addresses) : -errno;
	if (r == 0) {
		tracker->ring = ring_buffer__new(bpf_object__find_map_fd_by_name(object, "events"), on_event,
						 tracker, NULL);
		r = tracker->ring ? 0 : -errno;
	}
	if (r < 0) {
		bpf_object__close(object);
		return err_set(err, r, "cannot attach an eBPF program to /sys/fs/cgroup: %s", strerror(-r));
	}
	tracker->fn = fn;
	*ret = TAKE_PTR(tracker);
	return 0;
}

int tracker_fd(const struct tracker *tracker)
{
	return ring_buffer__epoll_fd(tracker->ring);
}

bool tracker_read(struct tracker *tracker)
{
	return ring_buffer__consume(tracker->ring) > 0;
}
