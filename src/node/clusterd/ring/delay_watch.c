/* Corosync and the disk may block, so each has a worker.  The loop does not touch the members of a worker
 * while it runs. */
#include "node/clusterd/ring/delay_watch.h"

#include <errno.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "node/clusterd/node.h"
#include "node/clusterd/ring/corosync_stats.h"
#include "node/clusterd/ring/delay_meter.h"
#include "node/clusterd/ring/delay_status.h"

#define DELAYS_FILE    "/var/cluster/delays"
#define FILE_BYTES_MAX 65536
#define HOUR_MS	       3600000
#define LINKS_MS       1000u
#define REPORT_MS      10000u /* the least time between two reports, and between two writes of the file */

struct link_reader {
	uv_work_t work;
	struct delay_meter *meter;
	bool busy, good;
	struct corosync_stats *stats;
	nodeset peers;
	unsigned used; /* bit N: link N */
	struct delay_links links;
};

struct writer {
	uv_work_t work;
	const char *path;
	char *text; /* NULL: the worker does not run */
	struct err err;
	bool failed; /* the last time */
};

struct delay_watch {
	struct node *node;
	uv_timer_t timer;
	uint64_t links_due_ms, report_due_ms;
	struct delay_meter meter;
	struct link_reader reader;
	struct writer writer;
	json_t *report;
	char *damage; /* why the file could not be read; NULL: it could */
};

/* ---- the links ---- */

static int read_round_trip(struct link_reader *r, uint32_t node, unsigned link)
{
	bool up = false;

	if (corosync_stats_link_up(r->stats, node, link, &up) < 0)
		return -EAGAIN;
	return up ? corosync_stats_round_trip_us(r->stats, node, link, &r->links.round_trip_us[node][link])
		  : 0;
}

static void read_links(uv_work_t *work)
{
	struct link_reader *r = work->data;

	r->links = (struct delay_links){ 0 };
	r->good = corosync_stats_rings(r->stats, &r->links.rings_begun, &r->links.rings_completed) == 0;
	FOR_EACH_NODE(id, r->peers)
		for (unsigned link = 0; r->good && link < LINKS_MAX; link++)
			if (r->used >> link & 1)
				r->good = read_round_trip(r, id, link) == 0;
}

static void on_links(uv_work_t *work, int status)
{
	struct link_reader *r = work->data;

	r->busy = false;
	corosync_stats_end(r->stats);
	if (status == 0 && r->good)
		delay_meter_links(r->meter, &r->links);
}

static void begin_reading(struct delay_watch *w)
{
	const json_t *table = ccr_table(engine_ccr(w->node->engine), "infrastructure");
	struct link_reader *r = &w->reader;

	if (r->busy || w->node->local)
		return;
	r->busy = true;
	r->used = infra_enabled_links(table);
	r->peers = cmm_lease_setting(engine_cmm(w->node->engine)).nodes & ~node_bit(w->node->self);
	corosync_stats_begin(r->stats);
	(void)uv_queue_work(w->node->loop, &r->work, read_links, on_links);
}

/* ---- the file ---- */

static void write_file(uv_work_t *work)
{
	struct writer *f = &((struct delay_watch *)work->data)->writer;

	f->err = (struct err){ 0 };
	(void)file_write(f->path, f->text, strlen(f->text), 0644, true,
			 &f->err); /* on_written() looks at err */
}

static void on_written(uv_work_t *work, int status)
{
	struct delay_watch *w = work->data;

	if (w->writer.err.code && !w->writer.failed)
		log_warn("the delays of the last week will not survive a reboot: %s", w->writer.err.text);
	w->writer.failed = w->writer.err.code;
	w->meter.changed |= w->writer.failed;
	free(TAKE_PTR(w->writer.text));
}

static void begin_writing(struct delay_watch *w)
{
	w->meter.changed |= w->meter.week.last_pause_ms != engine_last_pause_ms(w->node->engine);
	w->meter.week.last_pause_ms = engine_last_pause_ms(w->node->engine);
	if (w->writer.text || !w->meter.changed)
		return;
	w->meter.changed = false;
	w->writer.text = delay_week_format(&w->meter.week);
	(void)uv_queue_work(w->node->loop, &w->writer.work, write_file, on_written);
}

static void load_file(struct delay_watch *w)
{
	const char *path = w->writer.path;
	_cleanup_free_ char *text = NULL, *aside = xasprintf("%s.damaged", path);
	struct err err = { 0 };
	size_t len = 0;
	int r = file_read(path, FILE_BYTES_MAX, &text, &len, &err);

	if (r == -ENOENT || (r == 0 && delay_week_parse(text, len, &w->meter.week, &err) == 0))
		return;
	w->damage = xasprintf("%s could not be used (%s), so the delays before the last start are unknown",
			      path, err.text);
	if (rename(path, aside) == 0)
		log_warn("%s; the file is now %s", w->damage, aside);
	else
		log_warn("%s", w->damage);
}

/* ---- samples and reports ---- */

static json_t *make_report(const struct delay_watch *w)
{
	json_t *report = delay_meter_report(&w->meter);

	if (w->damage)
		ju_set_str(report, "damage", w->damage);
	return report;
}

static struct delay_tick take_sample(struct node *node)
{
	struct engine_time now = node_time(node);
	const struct cmm *cmm = engine_cmm(node->engine);

	return (struct delay_tick){
		.now_ms = now.mono_ms,
		.busy_ms = clock_ms(CLOCK_THREAD_CPUTIME_ID),
		.hour = now.wall_ms / HOUR_MS,
		.member = engine_is_ready(node->engine),
		.view = cmm_view(cmm),
		.lease_until_ms = now.lease->until_ms,
		.lease_ms = cmm_timers(cmm)->lease_ms,
		.beat_ms = cmm_timers(cmm)->beat_ms,
	};
}

static void on_tick(uv_timer_t *timer)
{
	struct delay_watch *w = timer->data;
	struct delay_tick tick;

	if (w->node->off)
		return;
	tick = take_sample(w->node);
	delay_meter_tick(&w->meter, &tick);
	if (tick.now_ms >= w->links_due_ms) {
		w->links_due_ms = tick.now_ms + LINKS_MS;
		begin_reading(w);
	}
	if (tick.now_ms >= w->report_due_ms) {
		w->report_due_ms = tick.now_ms + REPORT_MS;
		json_decref(w->report);
		w->report = make_report(w);
		begin_writing(w);
	}
}

struct delay_watch *delay_watch_new(struct node *node)
{
	struct delay_watch *w = xcalloc(1, sizeof *w);

	w->node = node;
	w->timer.data = w->writer.work.data = w;
	w->reader = (struct link_reader){ .work.data = &w->reader, .meter = &w->meter };
	w->reader.stats = corosync_stats_new(node->loop);
	w->writer.path = path_state(DELAYS_FILE);
	w->meter.last.hour = node_now().wall_ms / HOUR_MS;
	load_file(w);
	engine_load_last_pause(node->engine, w->meter.week.last_pause_ms);
	w->report = make_report(w);
	(void)uv_timer_init(node->loop, &w->timer);
	(void)uv_timer_start(&w->timer, on_tick, DELAY_TICK_MS, DELAY_TICK_MS);
	return w;
}

json_t *delay_watch_report(const struct delay_watch *watch)
{
	return watch->report;
}

void delay_watch_status(const struct delay_watch *watch, json_t *status)
{
	delay_status_add(status, make_report(watch));
}
