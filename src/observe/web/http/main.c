/* webd-http: the part of the manager that speaks TLS and HTTP.  webd starts it without privileges.  One mirror serves all browsers. */
#include <stdio.h>
#include <sys/prctl.h>

#include "base/log.h"
#include "base/paths.h"
#include "observe/events/metrics.h"
#include "observe/events/mirror.h"
#include "observe/web/channel.h"
#include "observe/web/http/availability_poll.h"
#include "observe/web/http/http.h"
#include "observe/web/http/last_state.h"
#include "observe/web/web.h"

#define BEAT_MS 1000

struct app {
	uv_loop_t      *loop;
	uv_timer_t      beat;
	struct channel *channel;
	const struct web_setup *setup;
	struct http    *http;
	struct mirror  *mirror;
	struct metrics *metrics;
	struct availability_poll availability;
	char           *state;          /* as it is shown */
	struct last_state last;
	struct files    files;
	struct sse      sse;
};

/* ---- the cluster ---- */

static void on_event(void *ctx, const struct event *event)
{
	struct app *app = ctx;

	metrics_event(app->metrics, event);
	sse_add_change(&app->sse, event->json);
	http_wake_streams(app->http);
}

static void on_state(void *ctx, const struct mirror_state *state)
{
	struct app *app = ctx;

	free(app->state);
	app->state = last_state_merge(&app->last, state);
	sse_set_state(&app->sse, app->state);
	http_wake_streams(app->http);
}

static void on_reset(void *ctx)
{
	struct app *app = ctx;

	sse_reset(&app->sse);
}

static void on_beat(uv_timer_t *timer)
{
	struct app *app = timer->data;

	http_expire(app->http);
	sse_beat(&app->sse);
	http_wake_streams(app->http);
}

static char *make_state_text(void *ctx)
{
	const struct app *app = ctx;

	return app->state ? xstrdup(app->state) : ju_dump(mirror_state(app->mirror)->json);
}

static char *make_metrics_text(void *ctx)
{
	const struct app *app = ctx;

	return metrics_text(app->metrics, mirror_state(app->mirror));
}

static bool is_live(void *ctx) { return mirror_state(((const struct app *)ctx)->mirror)->live; }

/* ---- webd ---- */

static void send_request(void *ctx, json_t *request)
{
	struct app *app = ctx;

	channel_send(app->channel, request);
}

static void start_serving(struct app *app)
{
	app->http = http_new(&(struct http_config) {
		.loop = app->loop, .listen_fd = WEB_LISTEN_FD, .pem = app->setup->pem, .names = &app->setup->names,
		.files = &app->files, .sse = &app->sse, .ask = send_request, .state_text = make_state_text, .metrics_text = make_metrics_text,
		.is_live = is_live, .ctx = app,
	});
	if (!app->http || getentropy(&app->sse.epoch, sizeof app->sse.epoch) < 0) {
		log_err("cannot start the HTTPS server");
		_exit(1);
	}
	files_load(&app->files, PREFIX_LIB "/web");
	last_state_init(&app->last, app->loop);
	app->metrics = metrics_new();
	availability_poll_start(&app->availability, app->loop, app->metrics);
	app->mirror = mirror_new(&(struct mirror_config) {
		.loop = app->loop, .on_event = on_event, .on_state = on_state, .on_reset = on_reset, .ctx = app,
	});
	uv_timer_init(app->loop, &app->beat);
	uv_timer_start(&app->beat, on_beat, BEAT_MS, BEAT_MS);
}

static void on_message(void *ctx, const json_t *message)
{
	struct app *app = ctx;

	if (app->setup) {
		http_receive(app->http, message);
		return;
	}
	app->setup = web_setup_read(message);
	start_serving(app);
}

static void on_webd_gone(void *ctx) { _exit(0); }

/* Waits for libuv and libmicrohttpd together.  libuv runs first, because its callbacks resume connections. */
static void run_once(uv_loop_t *loop, struct MHD_Daemon *daemon)
{
	int highest = uv_backend_fd(loop), wait_ms = uv_backend_timeout(loop);
	fd_set reads = { 0 }, writes = { 0 }, errors = { 0 };
	MHD_UNSIGNED_LONG_LONG http_ms;

	FD_SET(highest, &reads);
	MHD_get_fdset(daemon, &reads, &writes, &errors, &highest);
	if (MHD_get_timeout(daemon, &http_ms) == MHD_YES && http_ms < (unsigned)wait_ms)
		wait_ms = (int)http_ms;
	if (select(highest + 1, &reads, &writes, &errors, &(struct timeval) { wait_ms / 1000, wait_ms % 1000 * 1000 }) < 0)
		return;
	uv_run(loop, UV_RUN_NOWAIT);
	MHD_run_from_select(daemon, &reads, &writes, &errors);
}

int main(int argc, char **argv)
{
	struct app app = { .loop = uv_default_loop(), .beat.data = &app };

	log_open(WEB_LOG_TAG);
	(void)signal(SIGPIPE, SIG_IGN);
	app.channel = channel_new(app.loop, STDIN_FILENO, &(struct channel_config) { SIZE_MAX, on_message, on_webd_gone, &app });
	if (!app.channel || geteuid() == 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0 || prctl(PR_SET_DUMPABLE, 0) < 0) {
		(void)fprintf(stderr, "webd-http: only webd starts this program\n");
		return 2;
	}
	while (!app.http)
		uv_run(app.loop, UV_RUN_ONCE);
	for (;;)
		run_once(app.loop, http_daemon(app.http));
}
