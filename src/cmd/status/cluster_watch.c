/* cluster watch: on a terminal the overview in place, with the latest events below it.  Else the state once, and then a line for each event. */
#include <errno.h>
#include <stdio.h>
#include <time.h>

#include "base/plain.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/output.h"
#include "cmd/status/overview.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "observe/events/mirror.h"

#define EVENTS_KEPT 100
#define EVENT_ROWS  5                   /* rows of the screen that are reserved for events */

struct watch {
	const struct cmdline *line;
	struct mirror *mirror;
	enum { IN_PLACE, AS_TEXT, AS_JSON } mode;
	json_t *events;                 /* IN_PLACE: the latest lines */
	bool printed, live, missed;     /* a state was printed; it was live; events were missed since */
	int code;
};

static void add_time_of_day(struct buf *out, int64_t wall_ms)
{
	time_t seconds = (time_t)(wall_ms / 1000);
	struct tm tm = { 0 };

	(void)localtime_r(&seconds, &tm);
	buf_printf(out, "%02d:%02d:%02d.%03d", tm.tm_hour, tm.tm_min, tm.tm_sec, (int)(wall_ms % 1000));
}

static char *event_line(const struct event *event)
{
	_cleanup_free_ char *why = cl_words(event->why);
	_cleanup_(buf_done) struct buf line = { 0 };

	add_time_of_day(&line, event->at);
	buf_printf(&line, *why ? "  %s (%s)" : "  %s%s", event->text, why);
	return plain_text(line.s);
}

static char *state_text(const struct mirror_state *state, const struct screen *screen)
{
	const struct view view = { .status = &state->status };
	const struct screen grey = { screen->rows, screen->columns };
	struct buf out = { 0 };

	if (!json_object_size(state->status.json))
		return xasprintf("The state of the cluster is unknown: %s\n", state->why_not_live);
	if (!state->live && state->since) {
		buf_puts(&out, "NOT LIVE. This is the state of ");
		add_time_of_day(&out, state->since);
		buf_puts(&out, ".\n");
	}
	if (!state->live)
		screen = &grey;
	overview_write(&out, screen, &view, &state->problems);
	return buf_take(&out);
}

static void flush(struct watch *w)
{
	if (w->code != EXIT_OK || (fflush(stdout) == 0 && !ferror(stdout)))
		return;
	w->code = command_failed(w->line, EXIT_IO, "write the output", strerror(errno));
	uv_stop(uv_default_loop());
}

static void draw_event(const char *line, const struct screen *screen)
{
	_cleanup_free_ char *shown = xstrndup(line, MAX(screen->columns ? screen->columns : 80, 10u) - strlen("  ..."));

	text_trim(shown);
	(void)printf("\033[K  %s%s\n", shown, streq(shown, line) ? "" : "...");
}

/* The terminal cuts long lines.  It is in its normal mode again after each picture, so any signal may end or stop this command. */
static void draw(struct watch *w)
{
	struct screen screen = screen_of_stdout();
	_cleanup_free_ char *text = state_text(mirror_state(w->mirror), &screen);
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	size_t rows = MAX(screen.rows ? screen.rows : 24, EVENT_ROWS + 4u) - 1, events = json_array_size(w->events), shown;

	strlist_split(&lines, text, "\n");
	shown = MIN(lines.n, rows - EVENT_ROWS - 1);
	(void)printf("\033[?7l\033[H");
	for (size_t i = 0; i < shown - 1; i++)
		(void)printf("\033[K%s\n", lines.v[i]);
	if (shown < lines.n)
		(void)printf("\033[K  ... %zu more lines: cluster status --short", lines.n - shown);
	(void)printf("\033[K\n\033[KEvents (Ctrl-C ends)\n");
	for (size_t i = events - MIN(events, rows - shown - 1); i < events; i++)
		draw_event(json_string_value(json_array_get(w->events, i)), &screen);
	(void)printf("\033[J\033[?7h");
	flush(w);
}

static void add_line(struct watch *w, const char *line)
{
	if (w->mode == AS_TEXT)
		(void)puts(line);
	else
		ju_push(w->events, ju_string(line));
	if (json_array_size(w->events) > EVENTS_KEPT)
		json_array_remove(w->events, 0);
}

/* The steps of single resources would push the rest off the screen. */
static bool is_detail(const struct event *event) { return event->has.resource && streq(event->severity, "info"); }

static void on_event(void *ctx, const struct event *event)
{
	struct watch *w = ctx;

	if (w->mode == AS_JSON) {
		print_json(event->json);
	} else if (w->mode == AS_TEXT || !is_detail(event)) {
		_cleanup_free_ char *line = event_line(event);

		add_line(w, line);
	}
	flush(w);
}

static void print_state(const struct watch *w, const struct mirror_state *state)
{
	if (w->mode == AS_JSON) {
		_cleanup_json_ json_t *line = json_copy(state->json);

		ju_set_str(line, "kind", "state");
		ju_set_bool(line, "missed", w->missed);
		print_json(line);
	} else {
		_cleanup_free_ char *text = state_text(state, &(struct screen) { 0 });

		(void)puts(text);
	}
}

static void on_state(void *ctx, const struct mirror_state *state)
{
	struct watch *w = ctx;

	if (w->mode == IN_PLACE)
		draw(w);
	else if (!w->printed || w->missed || state->live != w->live)
		print_state(w, state);
	w->printed = true;
	w->missed = false;
	w->live = state->live;
	flush(w);
}

static void on_reset(void *ctx)
{
	struct watch *w = ctx;

	w->missed = true;
	if (w->mode != AS_JSON)
		add_line(w, "(events may be missing here)");
}

static void on_resize(uv_signal_t *handle, int signum) { draw(handle->data); }
static void on_deadline(uv_timer_t *timer) { uv_stop(timer->loop); }

int cluster_watch(const struct cmdline *line)
{
	static char picture[1 << 16];   /* one write for each picture, so that it does not flicker */
	static uv_signal_t resize;
	static uv_timer_t deadline;
	_cleanup_json_ json_t *cluster = NULL, *events = json_array();
	struct watch w = { line, .mode = cmdline_has(line, OPT_JSON) ? AS_JSON : isatty(STDOUT_FILENO) ? IN_PLACE : AS_TEXT, .events = events };
	/* Without a daemon it fails as other commands do.  Later it waits for the daemon to come back. */
	int r = client_call(line, "watch the cluster", "org.parhelion.Cluster.GetCluster", NULL, &cluster);

	if (r != EXIT_OK)
		return r;
	if (w.mode == IN_PLACE)
		output_allow_controls();
	(void)setvbuf(stdout, picture, _IOFBF, sizeof picture);
	w.mirror = mirror_new(&(struct mirror_config) { uv_default_loop(), on_event, on_state, on_reset, .ctx = &w });
	if (w.mode == IN_PLACE) {
		resize.data = &w;
		uv_signal_init(uv_default_loop(), &resize);
		uv_signal_start(&resize, on_resize, SIGWINCH);
	}
	if (cmdline_has(line, OPT_DEADLINE)) {
		uv_timer_init(uv_default_loop(), &deadline);
		uv_timer_start(&deadline, on_deadline, (uint64_t)client_time_left(line), 0);
	}
	uv_run(uv_default_loop(), UV_RUN_DEFAULT);
	mirror_free(w.mirror);
	return w.code;
}
