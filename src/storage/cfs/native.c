#include "storage/cfs/native.h"

#include <fcntl.h>
#include <stdio.h>

#include "base/log.h"
#include "base/paths.h"
#include "storage/cfs/ask.h"
#include "storage/mount/filesystem.h"

#define RETRY_MS 5000

struct native {
	struct native *next;
	const struct cfsd_filesystem *fs;
	uv_timer_t retry;
	uv_process_t process;
	bool wanted, runs;      /* runs: mount or umount */
	bool reported;          /* the cluster knows that it is mounted */
	bool told;              /* the failure is in the log */
};

static struct native *first;

static void step_all(void);

static void on_retry(uv_timer_t *timer)
{
	(void)timer;
	step_all();
}

static void on_reaped(uv_handle_t *process)
{
	struct native *n = process->data;

	n->runs = false;
	if (n->wanted ? n->reported : !n->told || !fs_is_mounted(n->fs->path))
		step_all();
	else
		(void)uv_timer_start(&n->retry, on_retry, RETRY_MS, 0);
}

static void on_exit_of(uv_process_t *process, int64_t status, int sig)
{
	struct native *n = process->data;
	const char *path = n->fs->path, *verb = n->wanted ? "mount" : "unmount";

	if (status == 0 && sig == 0)
		log_notice("%s: %sed %s", n->fs->name, verb, path);
	else if (!n->told)
		log_err("%s: cannot %s %s; trying again every %d s", n->fs->name, verb, path, RETRY_MS / 1000);
	n->told = status || sig;
	n->reported = !n->told;
	uv_close((uv_handle_t *)process, on_reaped);
}

static void run(struct native *n, const char *const *argv)
{
	uv_stdio_container_t stdio[] = { { .flags = UV_IGNORE }, { .flags = UV_INHERIT_FD, .data.fd = 2 }, { .flags = UV_INHERIT_FD, .data.fd = 2 } };
	const uv_process_options_t options = {
		.file = argv[0], .args = (char **)(uintptr_t)argv, .exit_cb = on_exit_of, .stdio = stdio, .stdio_count = ARRAY_SIZE(stdio),
	};
	int r = uv_spawn(n->retry.loop, &n->process, &options);

	n->process.data = n;
	n->runs = true;
	n->reported = false;
	if (r < 0) {
		n->told = true;
		log_err("cannot run %s: %s", argv[0], uv_strerror(r));
		uv_close((uv_handle_t *)&n->process, on_reaped);
	}
}

static void on_forgotten(uv_handle_t *timer)
{
	struct native *n = timer->data;

	shape_free(n->fs);
	free(n);
	step_all();             /* another file system may be waiting for this path */
}

static void forget(struct native *n)
{
	struct native **at = &first;

	while (*at != n)
		at = &(*at)->next;
	*at = n->next;
	uv_close((uv_handle_t *)&n->retry, on_forgotten);
}

/* An earlier file system at the same path is not gone yet. */
static bool is_taken(const char *path)
{
	for (const struct native *n = first; n; n = n->next)
		if (!n->wanted && streq(n->fs->path, path))
			return true;
	return false;
}

/* Mounts or unmounts, if that is due. */
static void step(struct native *n)
{
	const char *path = n->fs->path, *options = n->fs->options;
	bool mounted = fs_is_mounted(path);

	if (n->runs)
		return;
	if (n->wanted && !(mounted && n->reported) && !is_taken(path)) {
		const char *program = PREFIX_SC "/cfs_native";

		run(n, (const char *const[]) { program, n->fs->name, n->fs->group, n->fs->fstype, options, n->fs->device, path, NULL });
	} else if (!n->wanted && mounted) {
		run(n, (const char *const[]) { "umount", "--lazy", "--no-canonicalize", path, NULL });
	} else if (!n->wanted) {
		forget(n);
	}
}

static void step_all(void)
{
	for (struct native *n = first, *next; n; n = next) {
		next = n->next;
		step(n);
	}
}

/* With another device it is another file system, also if the resource has the same name. */
static struct native *find(const struct cfsd_filesystem *fs)
{
	for (struct native *n = first; n; n = n->next)
		if (json_equal(n->fs->json, fs->json))
			return n;
	return NULL;
}

static struct native *add(uv_loop_t *loop, const struct cfsd_filesystem *fs)
{
	struct native *n = xcalloc(1, sizeof *n);

	n->next = first;
	n->fs = cfsd_filesystem_read(fs->json);
	(void)uv_timer_init(loop, &n->retry);           /* always succeeds */
	n->retry.data = n;
	return first = n;
}

/* Somebody may have unmounted one. */
static void on_mounts_changed(uv_poll_t *poll, int status, int events)
{
	for (struct native *n = first; n; n = n->next)
		if (!uv_is_active((uv_handle_t *)&n->retry))
			(void)uv_timer_start(&n->retry, on_retry, RETRY_MS, 0);
}

static void watch_mounts(uv_loop_t *loop)
{
	static uv_poll_t poll;
	int fd = poll.loop ? -1 : open("/proc/self/mountinfo", O_RDONLY | O_CLOEXEC);

	if (fd >= 0 && uv_poll_init(loop, &poll, fd) == 0)
		(void)uv_poll_start(&poll, UV_PRIORITIZED, on_mounts_changed);  /* fails only for a descriptor that is watched already */
}

void native_configure(uv_loop_t *loop, const struct cfsd_filesystem_list *filesystems)
{
	watch_mounts(loop);
	for (struct native *n = first; n; n = n->next) {
		n->reported &= n->wanted;
		n->wanted = false;
	}
	FOR_ALL(fs, *filesystems)
		if (!cfs_needs_server(fs->fstype)) {
			struct native *n = find(fs);

			n = n ? n : add(loop, fs);
			n->wanted = true;
		}
	step_all();
}
