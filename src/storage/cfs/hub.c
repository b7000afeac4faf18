#include "storage/cfs/hub.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/disk_names.h"
#include "base/line_stream.h"
#include "base/lines.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/psk.h"
#include "base/scan.h"
#include "storage/cfs/errand.h"

#define LINE_MAX_BYTES 65536
#define BACKLOG 64
#define PING_MS 1000

enum wait { SERVES, WAIT_LISTENING, WAIT_OPEN, WAIT_GROW, WAIT_TRIM, WAIT_COUNT };
static const char *const wait_names[WAIT_COUNT] = { "", "listening", "open", "grow", "trim" };

struct caller {
	struct caller *next;
	uv_pipe_t pipe;
	struct buf input;
	char     *name;         /* of the file system; NULL: has not said it */
	enum wait wait;         /* SERVES: a server */
	struct errand *errand;  /* to a server, for WAIT_GROW and WAIT_TRIM */
	/* of a server: */
	bool      open;
	unsigned  silent_s;     /* pings without an answer */
	char     *found;        /* what the other nodes must know; NULL: does not listen yet */
	json_t   *values;       /* the same by name */
};

static enum wait read_wait(const char *name)
{
	for (int w = WAIT_LISTENING; w < WAIT_COUNT; w++)
		if (streq(wait_names[w], name))
			return (enum wait)w;
	return WAIT_COUNT;
}

static struct {
	uv_pipe_t listener;
	uv_timer_t ping;
	struct caller *callers;
	struct cluster_keys *keys;
	const struct cfsd_request *config;
} hub;

/* ---- sending ---- */

static void say(struct caller *c, json_t *object)
{
	line_stream_send((uv_stream_t *)&c->pipe, object);
	json_decref(object);
}

static void answer_with(struct caller *c, const struct hub_answer *answer)
{
	say(c, hub_answer_json(answer));
	c->wait = WAIT_COUNT;                   /* answered; the caller closes the connection */
}

static void answer(struct caller *c, const char *result, const char *text, json_t *values)
{
	answer_with(c, &(struct hub_answer) { .result = result, .text = text, .values = values });
}

/* ---- waiting ---- */

static struct caller *server_of(const char *name)
{
	for (struct caller *c = hub.callers; c; c = c->next)
		if (c->name && c->wait == SERVES && streq(c->name, name))
			return c;
	return NULL;
}

static void look(struct caller *c)
{
	const struct caller *server = c->name ? server_of(c->name) : NULL;

	if (c->wait == WAIT_LISTENING && server && server->found)
		answer(c, "ok", server->found, server->values);
	else if (c->wait == WAIT_OPEN && server && server->open)
		answer(c, "ok", "", NULL);
}

static void look_at_all(void)
{
	for (struct caller *c = hub.callers; c; c = c->next)
		look(c);
}

/* Those that wait for this server need not wait any longer. */
static void tell_failure(const char *name, const char *text, int64_t error_number)
{
	for (struct caller *c = hub.callers; c; c = c->next)
		if (c->name && streq(c->name, name) && (c->wait == WAIT_LISTENING || c->wait == WAIT_OPEN))
			answer_with(c, &(struct hub_answer) { .result = "error", .text = text, .error_number = error_number });
}

static void on_errand_done(void *owner, int error, const char *text)
{
	struct caller *c = owner;

	c->errand = NULL;
	answer_with(c, &(struct hub_answer) { .result = error ? "error" : "ok", .text = text, .error_number = -error });
}

static void begin_errand(struct caller *c, const struct cfsd_filesystem *fs)
{
	c->errand = errand_start(c->pipe.loop, hub.keys, fs, wait_names[c->wait], on_errand_done, c);
	if (!c->errand)
		answer(c, "error", "it has no server yet: try again when its group is online", NULL);
}

/* ---- servers ---- */

/* 0: a file system remembers its last epoch.  A global device has no room for that, so it follows the last epoch that the members were told. */
static int next_epoch(const struct cfsd_filesystem *fs) { return streq(fs->fstype, GLOBAL_DEVICE_TYPE) ? (int)fs->epoch + 1 : 0; }

static void begin_server(struct caller *c)
{
	_cleanup_free_ char *directory = xasprintf("%s/%s", path_state(PATH_CFS), c->name);
	const struct cfsd_filesystem *fs = FIND(hub.config->filesystems, name, c->name);
	int r = path_mkdirs(directory, 0700);

	if (!fs || r < 0) {
		log_err("%s: %s", c->name, fs ? strerror(-r) : "a server has started, but there is no such file system");
		uv_read_stop((uv_stream_t *)&c->pipe);
		say(c, ju_pack("{ss}", "op", "drain"));         /* as the first request, this ends the server */
		return;
	}
	say(c, cfs_server_order_json(&(struct cfs_server_order) {
		.op = "serve", .name = c->name, .self = hub.config->self, .members = hub.config->members, .device = fs->device, .fstype = fs->fstype,
		.options = fs->options, .directory = directory, .epoch = next_epoch(fs), .has.epoch = true }));
}

static void on_event(struct caller *c, const json_t *json)
{
	_cleanup_shape_ const struct cfs_server_event *event = cfs_server_event_read(json);

	c->silent_s = 0;
	if (streq(event->event, "listening")) {
		free(c->found);
		json_decref(c->values);
		/* After mkfs a server can have the epoch and the port of the last one.  Its life tells the two apart. */
		c->found = xasprintf("epoch %d, port %d, life %lld", (int)event->epoch, (int)event->port, (long long)event->life);
		c->values = ju_pack("{so,so,so}", "epoch", json_sprintf("%d", (int)event->epoch), "port", json_sprintf("%d", (int)event->port),
				    "life", json_sprintf("%lld", (long long)event->life));
	} else if (streq(event->event, "state")) {
		c->open = streq(event->state, "open");
	} else if (streq(event->event, "failed")) {
		tell_failure(c->name, event->text, event->error_number);
	}
	look_at_all();
}

/* The process monitor starts a new server.  Until a server listens, the time-out of its start method watches it.  On a parked node it is frozen. */
static void ping_servers(uv_timer_t *timer)
{
	for (struct caller *c = hub.callers; c && !hub.config->parked; c = c->next) {
		struct ucred peer;
		int fd;

		if (!c->found || uv_fileno((uv_handle_t *)&c->pipe, &fd) < 0 ||
		    getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof peer }) < 0)
			continue;
		if (scan_hangs(peer.pid, c->silent_s++)) {
			log_err("%s: the server has not answered for %u s, and is killed", c->name, c->silent_s - 1);
			(void)kill(peer.pid, SIGKILL);
		} else {
			say(c, cfs_server_order_json(&(struct cfs_server_order) { .op = "ping" }));
		}
	}
}

/* ---- callers ---- */

static void on_freed(uv_handle_t *handle)
{
	struct caller *c = handle->data;

	buf_done(&c->input);
	free(c->name);
	free(c->found);
	json_decref(c->values);
	free(c);
}

static void end_caller(struct caller *c)
{
	for (struct caller **at = &hub.callers; *at; at = &(*at)->next)
		if (*at == c) {
			*at = c->next;
			break;
		}
	if (c->name && c->wait == SERVES)
		tell_failure(c->name, "the server has ended", EIO);
	if (c->errand)
		errand_cancel(c->errand);
	uv_close((uv_handle_t *)&c->pipe, on_freed);
}

static void on_first(struct caller *c, const json_t *json)
{
	_cleanup_shape_ const struct hub_greeting *request = hub_greeting_read(json);
	const struct cfsd_filesystem *fs = FIND(hub.config->filesystems, name, request->name);

	c->name = xstrdup(request->name);
	if (streq(request->op, "serve")) {
		begin_server(c);
		return;
	}
	c->wait = read_wait(request->for_);
	if (c->wait == WAIT_COUNT)
		answer(c, "error", "\"for\" must be listening, open, grow or trim", NULL);
	else if (!fs)
		answer(c, "error", "there is no cluster file system of this name", NULL);
	else if (c->wait == WAIT_GROW || c->wait == WAIT_TRIM)
		begin_errand(c, fs);
	else
		look(c);
}

static void on_line(void *ctx, const char *line, size_t length)
{
	struct caller *c = ctx;
	_cleanup_json_ json_t *o = json_loadb(line, length, 0, NULL);

	if (!json_is_object(o))
		log_warn("a caller has sent a line that is not a JSON object");
	else if (!c->name)
		on_first(c, o);
	else if (c->wait == SERVES)
		on_event(c, o);
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
	struct caller *c = stream->data;

	if (n > 0)
		buf_add(&c->input, buf->base, (size_t)n);
	free(buf->base);
	lines_read(&c->input, on_line, c);
	if (n < 0 || c->input.len > LINE_MAX_BYTES)
		end_caller(c);
}

static void on_connection(uv_stream_t *listener, int status)
{
	struct caller *c = xcalloc(1, sizeof *c);

	c->next = hub.callers;
	hub.callers = c;
	(void)uv_pipe_init(listener->loop, &c->pipe, 0);        /* always succeeds */
	c->pipe.data = c;
	if (status < 0 || uv_accept(listener, (uv_stream_t *)&c->pipe) < 0 || uv_read_start((uv_stream_t *)&c->pipe, line_stream_alloc, on_read) < 0)
		end_caller(c);
}

static void open_socket(uv_loop_t *loop)
{
	const char *path = path_state(PATH_CFSD_SOCK);
	mode_t old = umask(0177);               /* only root may connect */
	int r;

	(void)unlink(path);                     /* of the last cfsd */
	(void)uv_pipe_init(loop, &hub.listener, 0);
	r = uv_pipe_bind(&hub.listener, path);
	if (r == 0)
		r = uv_listen((uv_stream_t *)&hub.listener, BACKLOG, on_connection);
	(void)umask(old);
	(void)uv_timer_init(loop, &hub.ping);
	(void)uv_timer_start(&hub.ping, ping_servers, PING_MS, PING_MS);
	if (r < 0)
		log_err("cannot listen on %s: %s", path, uv_strerror(r));
}

static bool is_same_list(struct intlist a, struct intlist b) { return a.n == b.n && (!a.n || memcmp(a.v, b.v, a.n * sizeof *a.v) == 0); }

void hub_configure(uv_loop_t *loop, struct cluster_keys *keys, const struct cfsd_request *config)
{
	bool changed = !hub.config || !is_same_list(hub.config->members, config->members);

	if (!hub.config)
		open_socket(loop);
	hub.keys = keys;
	hub.config = config;
	for (struct caller *c = hub.callers; c && changed; c = c->next)
		if (c->name && c->wait == SERVES)
			say(c, cfs_server_order_json(&(struct cfs_server_order) { .op = "members", .members = config->members }));
}
