/* cfsd: the cluster file systems of one node.  clusterd starts it and talks to it over descriptor 0; README.md has the protocol. */
#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/random.h>

#include "base/buf.h"
#include "base/control.h"
#include "base/disk_names.h"
#include "base/log.h"
#include "base/paths.h"
#include "storage/cfs/errand.h"
#include "storage/cfs/hub.h"
#include "storage/cfs/mount.h"
#include "storage/cfs/native.h"
#include "storage/cfs/points.h"

#define MOUNTS_MAX 256
#define RETRY_MS   5000		/* after a failed mount */
#define REPAIR_MS  1000		/* after an umount by hand */

static struct {
	uv_loop_t *loop;
	struct cluster_keys keys;
	uint64_t life;                  /* of the last mount; always odd */
	struct mount *mount[MOUNTS_MAX];
	size_t mounts;
	const struct cfsd_request *config;      /* the last "configure"; NULL: none yet */
	uv_timer_t again;
} d;

static struct mount *find(const char *name)
{
	for (size_t i = 0; i < d.mounts; i++)
		if (streq(mount_name(d.mount[i]), name))
			return d.mount[i];
	return NULL;
}

static void say(const char *event, const char *name, const char *text)
{
	control_say(ju_pack("{s:s, s:s, s:s*}", "event", event, "name", name, "text", text));
}

static void configure(const json_t *json);

static void on_again(uv_timer_t *timer)
{
	if (d.config)
		configure(d.config->json);
}

static void mount_later(uint64_t ms) { (void)uv_timer_start(&d.again, on_again, ms, 0); }

static void on_mounted(const char *name)
{
	log_notice("%s: mounted", name);
	say("mounted", name, NULL);
}

static void on_unmounted(const char *name)
{
	log_notice("%s: unmounted", name);
	say("unmounted", name, NULL);
	mount_later(REPAIR_MS);
}

static void on_failed(const char *name, const char *text)
{
	log_err("%s: cannot mount it: %s", name, text);
	say("failed", name, text);
	mount_later(RETRY_MS);
}

static const struct mount_events events = { .mounted = on_mounted, .unmounted = on_unmounted, .failed = on_failed };

static void add_mount(const struct cfsd_filesystem *fs, int64_t node)
{
	struct link_hello self = { .node = (uint32_t)node, .life = d.life += 2 };
	const char *name = fs->name, *path = fs->path;
	struct cfs_options options = cfs_options_read(fs->options, NULL);
	struct mount *old = find(name);

	if (!*name || strlen(name) >= sizeof self.name || !self.node || !*path || (!old && d.mounts == MOUNTS_MAX)) {
		say("failed", name, "\"mount\" needs a name, a path and self");
		return;
	}
	if (old) {
		if (mount_again(old, path) < 0)
			say("failed", name, "it is mounted already");
		return;
	}
	text_printf(self.name, sizeof self.name, "%s", name);
	options.is_device = streq(fs->fstype, GLOBAL_DEVICE_TYPE);
	d.mount[d.mounts++] = mount_new(d.loop, &d.keys, &self, path, options, &events);
}

static void set_server(struct mount *mount, const struct cfsd_filesystem *fs)
{
	struct sockaddr_storage a[ERRAND_ADDRESSES_MAX];
	size_t n = errand_addresses(fs, a);

	mount_choose_tls(mount, fs->is_local, fs->is_in_other_site || fs->is_public);
	if (n)
		mount_set_server(mount, (uint32_t)fs->epoch, a, n, (size_t)fs->working);
	else
		say("failed", mount_name(mount), "\"server\" needs addresses");
}

/* Each server of a file system has a higher epoch than the one before.  If not, somebody has made a new file system on the device. */
static bool is_same(const struct cfsd_filesystem *old, const struct cfsd_filesystem *now)
{
	return old && now && streq(old->path, now->path) && streq(old->device, now->device) && streq(old->fstype, now->fstype) &&
	       streq(old->options, now->options) && (now->epoch > old->epoch || streq(now->found, old->found));
}

static void retire_others(const struct cfsd_request *config)
{
	for (size_t i = d.mounts; i-- > 0; ) {
		const char *name = mount_name(d.mount[i]);

		if (d.config && is_same(FIND(d.config->filesystems, name, name), FIND(config->filesystems, name, name)))
			continue;
		mount_retire(d.mount[i]);
		d.mount[i] = d.mount[--d.mounts];
	}
}

/* All file systems of the cluster.  Each is mounted here from its first server on, until it is no longer in the list. */
static void configure(const json_t *json)
{
	const struct cfsd_request *config = cfsd_request_read(json);

	hub_configure(d.loop, &d.keys, config);
	if (config->has.mount_points)
		points_configure(&config->mount_points);
	retire_others(config);
	native_configure(d.loop, &config->filesystems);
	shape_free(d.config);
	d.config = config;
	FOR_ALL(fs, config->filesystems) {
		struct mount *mount = find(fs->name);

		if (!fs->epoch)
			continue;
		(void)path_mkdirs(fs->path, 0755);              /* if it fails, so does the mount, with the reason */
		if (!mount)
			add_mount(fs, config->self);
		else
			(void)mount_again(mount, fs->path);     /* -EBUSY: it is still mounted */
		mount = find(fs->name);
		if (mount)
			set_server(mount, fs);
	}
	for (size_t i = 0; i < d.mounts; i++)
		mount_park(d.mount[i], config->parked);
}

static void on_request(const json_t *json)
{
	_cleanup_shape_ const struct cfsd_request *request = cfsd_request_read(json);
	_cleanup_shape_ const struct cfsd_filesystem *fs = cfsd_filesystem_read(json);
	const char *op = request->op, *name = request->name;
	struct mount *mount = find(name);
	int r;

	if (streq(op, "configure")) {
		configure(json);
	} else if (streq(op, "ping")) {
		control_say(ju_pack("{s:s}", "event", "pong"));
	} else if (streq(op, "mount")) {
		add_mount(fs, request->self);
	} else if (!mount) {
		say("failed", name, "there is no file system of this name");
	} else if (streq(op, "server")) {
		set_server(mount, fs);
	} else if (streq(op, "unmount")) {
		r = mount_end(mount);
		if (r < 0)
			say("failed", name, strerror(-r));
	} else {
		log_warn("%s: unknown request \"%s\"", name, op);
	}
}

int main(int argc, char **argv)
{
	struct err err = { 0 };

	log_open("Cluster.CFS.cfsd");
	if (argc > 1) {
		fprintf(stderr, "usage: cfsd; clusterd starts it, with a socket as descriptor 0\n");
		return 2;
	}
	/* Any user can keep cfsd busy, so it must not have the real-time priority of clusterd.  Lowering it always works. */
	(void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){ 0 });
	(void)signal(SIGPIPE, SIG_IGN);
	cfs_bytes_reuse_memory();
	if (cluster_keys_read(&d.keys, &err) < 0 || getrandom(&d.life, sizeof d.life, 0) != sizeof d.life) {
		log_err("%s", *err.text ? err.text : "no random numbers");
		return 1;
	}
	d.life |= 1;                    /* 0: none */
	d.loop = uv_default_loop();
	(void)uv_timer_init(d.loop, &d.again);          /* always succeeds */
	control_start(d.loop, on_request);
	return uv_run(d.loop, UV_RUN_DEFAULT);
}
