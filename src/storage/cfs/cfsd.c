/* cfsd: the cluster file systems of one node.  clusterd starts it and talks to it over descriptor 0; README.md has the protocol. */
#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/random.h>

#include "base/buf.h"
#include "base/control.h"
#include "base/log.h"
#include "base/paths.h"
#include "storage/cfs/hub.h"
#include "storage/cfs/mount.h"
#include "storage/cfs/native.h"
#include "storage/cfs/points.h"

#define MOUNTS_MAX 256
#define AGAIN_MS   5000

static struct {
	uv_loop_t *loop;
	struct pmf_key key;
	uint64_t life;                  /* of the last mount; always odd */
	struct mount *mount[MOUNTS_MAX];
	size_t mounts;
	json_t *config;                 /* the last "configure" */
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

static void configure(const json_t *request);

static void on_again(uv_timer_t *timer)
{
	_cleanup_json_ json_t *config = json_incref(d.config);

	if (config)
		configure(config);
}

/* After a failed mount, or an umount by hand. */
static void mount_later(void) { (void)uv_timer_start(&d.again, on_again, AGAIN_MS, 0); }

static void on_mounted(const char *name)
{
	log_notice("%s: mounted", name);
	say("mounted", name, NULL);
}

static void on_unmounted(const char *name)
{
	log_notice("%s: unmounted", name);
	say("unmounted", name, NULL);
	mount_later();
}

static void on_failed(const char *name, const char *text)
{
	log_err("%s: cannot mount it: %s", name, text);
	say("failed", name, text);
	mount_later();
}

static const struct mount_events events = { .mounted = on_mounted, .unmounted = on_unmounted, .failed = on_failed };

static void add_mount(const char *name, const json_t *request)
{
	struct link_hello self = { .node = (uint32_t)ju_int(request, "self", 0), .life = d.life += 2 };
	const char *path = ju_str(request, "path", "");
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
	d.mount[d.mounts++] = mount_new(d.loop, &d.key, &self, path, cfs_options_read(ju_str(request, "options", ""), NULL), &events);
}

static void set_server(struct mount *mount, const json_t *request)
{
	const json_t *list = ju_arr(request, "addresses"), *address;
	int port = (int)ju_int(request, "port", 0);
	struct sockaddr_storage a[8];
	size_t i, n = 0;

	json_array_foreach(list, i, address) {
		const char *text = json_string_value(address) ? json_string_value(address) : "";

		if (n < ARRAY_SIZE(a) && (uv_ip4_addr(text, port, (struct sockaddr_in *)&a[n]) == 0 ||
		                          uv_ip6_addr(text, port, (struct sockaddr_in6 *)&a[n]) == 0))
			n++;
	}
	if (n)
		mount_set_server(mount, (uint32_t)ju_int(request, "epoch", 0), a, n);
	else
		say("failed", mount_name(mount), "\"server\" needs addresses");
}

static const json_t *entry_of(const json_t *list, const char *name)
{
	const json_t *v;
	size_t i;

	json_array_foreach(list, i, v)
		if (streq(ju_str(v, "name", ""), name))
			return v;
	return NULL;
}

/* Each server of a file system has a higher epoch than the one before.  If not, somebody has made a new file system on the device. */
static bool is_same(const json_t *old, const json_t *now)
{
	static const char *const keys[] = { "path", "device", "fstype", "options" };

	if (!old || !now)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		if (!streq(ju_str(old, keys[i], ""), ju_str(now, keys[i], "")))
			return false;
	return ju_int(now, "epoch", 0) > ju_int(old, "epoch", 0) || streq(ju_str(now, "found", ""), ju_str(old, "found", ""));
}

static void retire_others(const json_t *list)
{
	for (size_t i = d.mounts; i-- > 0; ) {
		const char *name = mount_name(d.mount[i]);

		if (is_same(entry_of(ju_arr(d.config, "filesystems"), name), entry_of(list, name)))
			continue;
		mount_retire(d.mount[i]);
		d.mount[i] = d.mount[--d.mounts];
	}
}

/* All file systems of the cluster.  Each is mounted here from its first server on, until it is no longer in the list. */
static void configure(const json_t *request)
{
	json_t *list = ju_arr(request, "filesystems"), *fs;
	size_t i;

	hub_configure(d.loop, request);
	if (ju_arr(request, "mount_points"))    /* the clusterd of 0.1.0 does not send them */
		points_configure(ju_arr(request, "mount_points"));
	retire_others(list);
	native_configure(d.loop, list);
	json_decref(d.config);
	d.config = json_deep_copy(request);
	json_array_foreach(list, i, fs) {
		const char *name = ju_str(fs, "name", ""), *path = ju_str(fs, "path", "");
		struct mount *mount = find(name);

		if (!ju_int(fs, "epoch", 0))
			continue;
		(void)path_mkdirs(path, 0755);          /* if it fails, so does the mount, with the reason */
		ju_set_int(fs, "self", ju_int(request, "self", 0));
		if (!mount)
			add_mount(name, fs);
		else
			(void)mount_again(mount, path); /* -EBUSY: it is still mounted */
		mount = find(name);
		if (mount)
			set_server(mount, fs);
	}
	for (i = 0; i < d.mounts; i++)
		mount_park(d.mount[i], ju_bool(request, "parked", false));
}

static void on_request(const json_t *request)
{
	const char *op = ju_str(request, "op", ""), *name = ju_str(request, "name", "");
	struct mount *mount = find(name);
	int r;

	if (streq(op, "configure")) {
		configure(request);
	} else if (streq(op, "mount")) {
		add_mount(name, request);
	} else if (!mount) {
		say("failed", name, "there is no file system of this name");
	} else if (streq(op, "server")) {
		set_server(mount, request);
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
	if (pmf_key_read(&d.key, &err) < 0 || getrandom(&d.life, sizeof d.life, 0) != sizeof d.life) {
		log_err("%s", *err.text ? err.text : "no random numbers");
		return 1;
	}
	d.life |= 1;                    /* 0: none */
	d.loop = uv_default_loop();
	(void)uv_timer_init(d.loop, &d.again);          /* always succeeds */
	control_start(d.loop, on_request);
	return uv_run(d.loop, UV_RUN_DEFAULT);
}
