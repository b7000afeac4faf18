/* The life of a mount: its FUSE session and its connection to the server.  operations.c handles the requests. */
#include "storage/cfs/mount.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/mount.h>
#include <sys/statvfs.h>

#include "base/buf.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/psk.h"
#include "storage/cfs/operations.h"
#include "storage/cfs/undertaker.h"
#include "storage/mount/filesystem.h"

#define KEEP_BYTES   (64u << 20)        /* writes that are kept until they are on the disk */
#define EARLY_BYTES  (4u << 20)         /* writes that only this node has.  Other requests wait behind them in the connection */
#define COMMIT_MS    1000
#define RETRY_MS     100
#define FAILURES_TOLD 50                /* connections in a row; a failover takes fewer */
#define REQUESTS_MAX 64                 /* handled before the loop looks at other events */

/* ---- the session ---- */

/* After the unmount: a new session can begin. */
static void check_ended(struct mount *m)
{
	if (!m->ended || copies_is_dropping(m->copies))
		return;
	m->ended = false;
	fuse_session_destroy(TAKE_PTR(m->session));
	m->events->unmounted(m->end.self.name);
}

static void on_dropped(void *owner, uint64_t tag)
{
	struct mount *m = owner;
	struct cfs_output out = { 0 };

	if (tag == DROP_OF_PARKING)
		operations_drop_next(m);
	else
		inflight_dropped(m->inflight, tag, &out);
	operations_carry_out(m, &out);
	check_ended(m);
}

static void on_tick(void *owner)
{
	operations_go_on(owner);
	check_ended(owner);
}

static bool is_locked(void *owner, uint64_t directory) { return operations_has_change(owner, directory); }

static const struct copies_events copies_events = { .dropped = on_dropped, .tick = on_tick, .is_locked = is_locked };

static void on_poll_closed(uv_handle_t *handle) { free(handle); }

static void on_kernel(uv_poll_t *poll, int status, int events)
{
	struct mount *m = poll->data;
	struct cfs_output out = { 0 };

	for (int i = 0; i < REQUESTS_MAX && !fuse_session_exited(m->session); i++) {
		int n = fuse_session_receive_buf(m->session, &m->buffer);

		if (n == -EINTR)
			continue;
		if (n == -EAGAIN)
			return;
		if (n <= 0)
			break;
		extensions_translate(m, m->buffer.mem);
		fuse_session_process_buf(m->session, &m->buffer);
	}
	if (!fuse_session_exited(m->session))
		return;
	uv_close((uv_handle_t *)TAKE_PTR(m->poll), on_poll_closed);
	undertaker_stop(m->undertaker);
	inflight_abort(m->inflight, &out);
	operations_carry_out(m, &out);
	operations_go_on(m);
	operations_forget_inodes(m);
	m->ended = true;
	check_ended(m);
}

static int watch_session(struct mount *m)
{
	int fd = fuse_session_fd(m->session), r;

	if (fcntl(fd, F_SETFL, O_NONBLOCK) < 0 || extensions_attach(m->session) < 0)
		return -errno;
	m->undertaker = undertaker_start(m->path, fd);
	if (m->undertaker < 0)
		return m->undertaker;
	m->poll = xcalloc(1, sizeof *m->poll);
	r = uv_poll_init(m->loop, m->poll, fd);
	assert(r == 0);
	m->poll->data = m;
	return m->parked ? 0 : uv_poll_start(m->poll, UV_READABLE, on_kernel);
}

void mount_park(struct mount *m, bool parked)
{
	bool changes = parked != m->parked;

	m->parked = parked;
	if (!changes || !m->poll)
		return;
	if (parked) {
		(void)uv_poll_stop(m->poll);            /* neither call can fail on an open handle */
		operations_drop_all(m);
	} else {
		(void)uv_poll_start(m->poll, UV_READABLE, on_kernel);
	}
}

/* The kernel of each member enforces them.  The default of FUSE is nosuid,nodev. */
static int add_flags(const struct mount *m, struct fuse_args *args)
{
	unsigned long flags = m->options.flags;
	_cleanup_free_ char *text = xasprintf("-o%s,%s,%s,%s", flags & MS_NOSUID ? "nosuid" : "suid", flags & MS_NODEV ? "nodev" : "dev",
	                                      flags & MS_NOEXEC ? "noexec" : "exec", flags & MS_RDONLY ? "ro" : "rw");

	return fuse_opt_add_arg(args, text);
}

/* After "umount -l" the session lives as long as a program has a file open.  Linux 5.15 can mount it once more, so those programs go on, too. */
static void attach_again(struct mount *m)
{
	_cleanup_free_ char *options = NULL;

	if (!m->poll || m->retired || m->parked || fs_is_mounted(m->path))
		return;
	options = xasprintf("fd=%d", fuse_session_fd(m->session));
	if (mount(m->end.self.name, m->path, "fuse.cfs", m->options.flags & (MS_NOSUID | MS_NODEV | MS_NOEXEC | MS_RDONLY), options) == 0)
		log_warn("%s: another program has unmounted %s; it is mounted again", m->end.self.name, m->path);
}

static int mount_session(struct mount *m)
{
	_cleanup_free_ char *options = xasprintf("-oallow_other,default_permissions,subtype=cfs,max_read=%u,fsname=%s", TRANSFER_BYTES,
	                                         m->end.self.name);
	struct fuse_args args = FUSE_ARGS_INIT(0, NULL);
	struct statvfs st;
	int r;

	if (statvfs(m->path, &st) < 0 && errno == ENOTCONN)
		(void)umount2(m->path, MNT_DETACH);             /* its cfsd has died */
	if (fuse_opt_add_arg(&args, "cfsd") < 0 || fuse_opt_add_arg(&args, options) < 0 || add_flags(m, &args) < 0)
		return -ENOMEM;
	m->extensions = (struct extensions){ 0 };
	m->session = fuse_session_new(&args, &operations_table, sizeof operations_table, m);
	fuse_opt_free_args(&args);
	if (!m->session)
		return -EINVAL;
	r = fuse_session_mount(m->session, m->path) < 0 ? (errno ? -errno : -EINVAL) : watch_session(m);
	if (r < 0) {
		fuse_session_unmount(m->session);
		fuse_session_destroy(TAKE_PTR(m->session));
	}
	return r;
}

/* The first answer of a server. */
static void on_root(struct mount *m, int error)
{
	int r = error ? error : mount_session(m);

	m->mounting = false;
	if (r < 0)
		m->events->failed(m->end.self.name, strerror(-r));
	else
		m->events->mounted(m->end.self.name);
}

/* ---- the server ---- */

static void connect_server(struct mount *m);

static void on_retry(uv_timer_t *timer) { connect_server(timer->data); }

static struct link_end *on_hello(void *owner, const struct link_hello *other)
{
	struct mount *m = owner;

	return streq(other->name, m->end.self.name) && other->epoch == m->end.self.epoch ? &m->end : NULL;
}

/* One for each link of the interconnect that works, but the one that the connection uses. */
static void add_lanes(const struct mount *m)
{
	for (size_t i = 0; m->link && i < m->stripes; i++)
		if (i != (m->next_address - 1) % m->addresses)
			link_add_lane(m->link, i, (const struct sockaddr *)&m->address[i]);
}

static void on_ready(void *owner, struct link *link, const struct link_hello *other)
{
	struct mount *m = owner;

	m->link = link;
	add_lanes(m);
}

static void on_message(void *owner, const struct link_hello *other, const struct cfs_message *message)
{
	struct mount *m = owner;
	struct cfs_output out = { 0 };

	inflight_receive(m->inflight, message, &out);
	operations_carry_out(m, &out);
}

static void on_link_closed(void *owner, struct link *link, const char *why)
{
	struct mount *m = owner;

	bool was_ready = m->link;

	if (was_ready)
		log_notice("%s: the connection to the server has ended: %s", m->end.self.name, why);
	if (was_ready)          /* try the preferred link first, or the node would stay on the next link */
		m->next_address = 0;
	m->failures = was_ready ? 0 : m->failures + 1;
	if (m->failures == FAILURES_TOLD)
		log_err("%s: no connection to the server after %d tries (%s); programs on this node cannot use the file system.  If its group "
			"is online, look at the firewall, and at the log and the release of the primary", m->end.self.name, FAILURES_TOLD, why);
	m->connecting = m->link = NULL;
	if (!m->retired)
		(void)uv_timer_start(&m->retry, on_retry, was_ready ? 0 : RETRY_MS, 0);
}

static const struct link_events link_events = { .hello = on_hello, .ready = on_ready, .message = on_message, .closed = on_link_closed };

static void connect_server(struct mount *m)
{
	const struct sockaddr_storage *address = &m->address[m->next_address++ % m->addresses];

	m->connecting = link_connect(m->loop, (const struct sockaddr *)address, &m->end, &link_events, m);
}

void mount_set_server(struct mount *m, uint32_t epoch, const struct sockaddr_storage *addresses, size_t n, size_t working)
{
	size_t count = MIN(n, (size_t)ADDRESSES_MAX);
	size_t stripes = m->options.stripe ? MIN(working, count) : 0;
	bool moves = stripes != m->stripes || memcmp(m->address, addresses, MAX(stripes, (size_t)1) * sizeof *addresses) != 0;
	struct cfs_output out = { 0 };

	m->stripes = stripes;
	m->addresses = count;
	memcpy(m->address, addresses, m->addresses * sizeof *addresses);
	if (moves || epoch != m->end.self.epoch)
		m->next_address = 0;
	if (epoch != m->end.self.epoch) {
		if (m->connecting)
			link_close(m->connecting, "there is a new server");
		stream_done(&m->end.stream);
		m->end.self.epoch = epoch;
		inflight_server(m->inflight, epoch, &out);
		operations_carry_out(m, &out);
		if (m->options.is_device && (m->poll || m->catalog.is_reading))
			catalog_read(m);        /* the kernel of the new primary may know other partitions */
	}
	if (moves && m->connecting)
		link_close(m->connecting, "another link of the interconnect is preferred");
	(void)uv_timer_stop(&m->retry);
	if (!m->connecting)
		connect_server(m);
}

static void on_commit(uv_timer_t *timer)
{
	struct mount *m = timer->data;
	struct cfs_output out = { 0 };

	inflight_commit(m->inflight, &out);
	operations_carry_out(m, &out);
	operations_release_killed(m);
	operations_go_on(m);
	attach_again(m);
	add_lanes(m);
}

int mount_again(struct mount *m, const char *path)
{
	if (m->session || m->mounting)
		return -EBUSY;
	m->mounting = true;
	free(m->path);
	m->path = xstrdup(path);
	operations_find_root(m);
	return 0;
}

struct mount *mount_new(uv_loop_t *loop, struct cluster_keys *keys, const struct link_hello *self, const char *path,
	struct cfs_options options, const struct mount_events *events)
{
	struct mount *m = xcalloc(1, sizeof *m);
	int r;

	m->loop = loop;
	m->events = events;
	m->found_root = on_root;
	m->options = options;
	m->end.keys = keys;
	m->end.self = *self;
	/* Microseconds: higher than the ids of an earlier cfsd. */
	m->inflight = inflight_new(clock_ns(CLOCK_REALTIME) / 1000, KEEP_BYTES, EARLY_BYTES);
	m->names = names_new();
	m->copies = copies_new(loop, &copies_events, m);
	(void)uv_timer_init(loop, &m->commit);          /* always succeed */
	(void)uv_timer_init(loop, &m->retry);
	m->commit.data = m->retry.data = m;
	(void)uv_timer_start(&m->commit, on_commit, COMMIT_MS, COMMIT_MS);
	r = mount_again(m, path);
	assert(r == 0);
	return m;
}

void mount_choose_tls(struct mount *m, bool is_local, bool is_exposed)
{
	bool encrypted = m->end.tls == LINK_TLS_ALL;
	bool encrypts = !is_local && (m->options.encrypt || is_exposed);

	m->end.tls = encrypts ? LINK_TLS_ALL : LINK_TLS_HELLO;
	if (encrypts != encrypted && m->connecting)
		link_close(m->connecting, encrypts ? "the next one is encrypted" : "the next one needs no encryption");
}

const char *mount_name(const struct mount *m) { return m->end.self.name; }

int mount_end(struct mount *m)
{
	return m->session && umount2(m->path, 0) < 0 ? -errno : 0;
}

static void on_handle_closed(uv_handle_t *handle)
{
	struct mount *m = handle->data;

	if (--m->closing)
		return;
	operations_forget_inodes(m);            /* the root, if the mount has failed */
	map_done(&m->inodes);
	copies_free(m->copies);
	inflight_free(m->inflight);
	names_free(m->names);
	catalog_done(&m->catalog);
	stream_done(&m->end.stream);
	free(m->buffer.mem);
	free(m->stale);
	free(m->path);
	free(m);
}

static void free_if_unused(uv_timer_t *timer)
{
	struct mount *m = timer->data;
	void *handles[] = { &m->commit, &m->retry };

	if (m->session || m->connecting || copies_is_dropping(m->copies))
		return;
	m->closing = ARRAY_SIZE(handles);
	for (size_t i = 0; i < ARRAY_SIZE(handles); i++)
		uv_close(handles[i], on_handle_closed);
}

/* A connection stays until the server ends it: the server may need this node to finish what it has begun. */
void mount_retire(struct mount *m)
{
	m->retired = true;
	mount_park(m, false);           /* it has to read the end of the session */
	if (m->poll)
		(void)umount2(m->path, MNT_FORCE | MNT_DETACH);         /* MNT_FORCE ends all requests, also later ones */
	if (m->connecting && !m->link)
		link_close(m->connecting, "the file system is unmounted");
	(void)uv_timer_start(&m->retry, free_if_unused, 0, COMMIT_MS);
}
