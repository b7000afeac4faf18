/* Changes of mounts and addresses cause a look at once.  Routes, links and rules may change all the time, so
 * their events are read only at the begin and at the end of a method. */
#include "node/footprint/watch.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>

#include "base/log.h"
#include "network/net/objects.h"
#include "node/footprint/blame.h"
#include "node/footprint/look.h"
#include "node/footprint/witness.h"

#define MOUNTINFO "/proc/self/mountinfo"
#define TIDY_MS	  600000 /* between two clean-ups of what the witness has seen */

/* The kernel reports a change of the mounts once for each open file, so the loop needs one of its own. */
enum source { MOUNTS, MOUNTS_OF_LOOP, ADDRESSES, ROUTES, FILTERS, SOURCE_COUNT };

struct footprint_watch {
	struct footprint_config config;
	int fd[SOURCE_COUNT]; /* FILTERS: negative if the kernel has none */
	uv_poll_t mounts, addresses, witnessed;
	uv_timer_t tidy;
	struct witness *witness; /* NULL: the kernel has none */
	json_t *blame;
	uint64_t begun, ended; /* numbers of looks */
	bool is_stale;	       /* the kernel has changed since the last look began */
	bool has_failed;       /* the last look */

	uv_work_t work; /* the rest belongs to the worker while a look runs */
	struct look_settings settings;
	json_t *result;
	struct err err;
};

static void read_events(struct footprint_watch *w)
{
	struct pollfd mounts = { .fd = w->fd[MOUNTS], .events = POLLPRI };

	w->is_stale |= poll(&mounts, 1, 0) != 0;
	for (enum source s = ADDRESSES; s < SOURCE_COUNT; s++)
		w->is_stale |= w->fd[s] >= 0 && net_objects_changed(w->fd[s]);
}

static void work(uv_work_t *request)
{
	struct footprint_watch *w = request->data;

	(void)look(&w->settings, &w->result, &w->err); /* a failure leaves w->result NULL */
}

static void on_looked(uv_work_t *request, int status);

static void begin_look(struct footprint_watch *w)
{
	if (w->begun != w->ended || !w->is_stale)
		return;
	w->is_stale = false;
	w->begun++;
	w->settings.private_network = w->config.private_network(w->config.ctx);
	(void)uv_queue_work(w->config.loop, &w->work, work, on_looked); /* fails only without a callback */
}

static void on_looked(uv_work_t *request, int status)
{
	struct footprint_watch *w = request->data;
	_cleanup_json_ json_t *result = TAKE_PTR(w->result);

	w->ended = w->begun;
	if (!result && !w->has_failed)
		log_err("%s; what services do to the kernel cannot be watched", w->err.text);
	w->has_failed = !result;
	if (w->witness)
		witness_read(w->witness);
	if (result)
		blame_look(w->blame, result);
	w->config.looked(w->config.ctx);
	begin_look(w);
}

static void on_event(uv_poll_t *poll, int status, int events)
{
	struct footprint_watch *w = poll->data;

	read_events(w);
	if (status < 0) /* events were lost, and libuv has stopped the poll */
		(void)uv_poll_start(poll, poll == &w->mounts ? UV_PRIORITIZED : UV_READABLE, on_event);
	begin_look(w);
}

/* True: the last look shows the kernel as it was at the first call, or later. */
static bool has_fresh_look(struct footprint_watch *w, struct footprint_window *window)
{
	if (!window->look) {
		read_events(w);
		w->is_stale |= w->has_failed;
		window->look = w->begun + w->is_stale;
		begin_look(w);
	}
	if (w->ended < window->look)
		return false;
	window->look = 0;
	window->has_failed |= w->has_failed;
	return true;
}

bool footprint_open(struct footprint_watch *w, struct footprint_window *window, int64_t run,
		    const char *resource, const json_t *watch)
{
	if (!window->is_open && has_fresh_look(w, window)) {
		blame_open(w->blame, run, resource, watch);
		window->is_open = true;
	}
	return window->is_open;
}

bool footprint_close(struct footprint_watch *w, struct footprint_window *window, int64_t run)
{
	if (window->is_open && has_fresh_look(w, window)) {
		blame_close(w->blame, run);
		window->is_open = false;
	}
	return !window->is_open;
}

const json_t *footprint_blame(const struct footprint_watch *w)
{
	return w->blame;
}

static void on_change(void *ctx, const char *what, bool is_removed, const char *resource)
{
	blame_witness(((struct footprint_watch *)ctx)->blame, what, is_removed, resource);
}

static void on_witnessed(uv_poll_t *poll, int status, int events)
{
	witness_read(((struct footprint_watch *)poll->data)->witness);
}

static void on_tidy(uv_timer_t *timer)
{
	struct footprint_watch *w = timer->data;

	witness_tidy(w->witness);
	read_events(w);
	begin_look(w);
}

static void call_witness(struct footprint_watch *w)
{
	struct err err = { 0 };

	if (witness_new(on_change, w, &w->witness, &err) < 0) {
		log_warn("%s; so less of what services leave can be undone", err.text);
		return;
	}
	w->witnessed.data = w->tidy.data = w;
	(void)uv_poll_init(w->config.loop, &w->witnessed, witness_fd(w->witness)); /* these cannot fail */
	(void)uv_poll_start(&w->witnessed, UV_READABLE, on_witnessed);
	(void)uv_timer_init(w->config.loop, &w->tidy);
	(void)uv_timer_start(&w->tidy, on_tidy, TIDY_MS, TIDY_MS);
}

static int open_sources(int fd[SOURCE_COUNT], struct err *err)
{
	fd[MOUNTS] = open(MOUNTINFO, O_RDONLY | O_CLOEXEC);
	fd[MOUNTS_OF_LOOP] = open(MOUNTINFO, O_RDONLY | O_CLOEXEC);
	if (fd[MOUNTS] < 0 || fd[MOUNTS_OF_LOOP] < 0)
		return err_set(err, -errno, "cannot open " MOUNTINFO ": %s", strerror(errno));
	fd[ADDRESSES] = net_objects_subscribe(1u << NET_ADDRESS);
	fd[ROUTES] = net_objects_subscribe(1u << NET_ROUTE | 1u << NET_RULE | 1u << NET_LINK);
	fd[FILTERS] = net_objects_subscribe(1u << NET_FILTER);
	for (enum source s = ADDRESSES; s < SOURCE_COUNT; s++)
		if (fd[s] < 0 && fd[s] != -EPROTONOSUPPORT)
			return err_set(err, fd[s], "cannot watch the network: %s", strerror(-fd[s]));
	return 0;
}

int footprint_watch_new(const struct footprint_config *config, struct footprint_watch **ret, struct err *err)
{
	_cleanup_free_ struct footprint_watch *w = xcalloc(1, sizeof *w);
	_cleanup_json_ json_t *first = NULL, *disks = json_object();
	int r;

	*w = (struct footprint_watch){ .config = *config,
				       .fd = { -1, -1, -1, -1, -1 },
				       .begun = 1,
				       .ended = 1,
				       .settings = { config->private_network(config->ctx), disks } };
	r = open_sources(w->fd, err);
	if (r == 0)
		r = look(&w->settings, &first, err);
	for (enum source s = 0; s < SOURCE_COUNT && r < 0; s++)
		closep(&w->fd[s]);
	if (r < 0)
		return r;
	json_incref(disks);
	w->blame = blame_new(first);
	w->mounts.data = w->addresses.data = w->work.data = w;
	(void)uv_poll_init(config->loop, &w->mounts, w->fd[MOUNTS_OF_LOOP]); /* these cannot fail here */
	(void)uv_poll_init(config->loop, &w->addresses, w->fd[ADDRESSES]);
	(void)uv_poll_start(&w->mounts, UV_PRIORITIZED, on_event);
	(void)uv_poll_start(&w->addresses, UV_READABLE, on_event);
	call_witness(w);
	*ret = TAKE_PTR(w);
	return 0;
}
