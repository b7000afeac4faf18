/* Corosync and the disk may block, so each has a worker.  The loop does not touch the members of a worker
 * while it runs. */
#include "clusterd/delay_watch.h"

#include <corosync/cmap.h>
#include <errno.h>
#include <stdio.h>
#include <time.h>

#include "base/file.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "clusterd/delay_meter.h"
#include "clusterd/delay_status.h"
#include "clusterd/node.h"

#define DELAYS_FILE    "/var/cluster/delays"
#define FILE_BYTES_MAX 65536
#define HOUR_MS	       3600000
#define LINKS_MS       1000u
#define REPORT_MS      10000u /* the least time between two reports, and between two writes of the file */

/* While corosync synchronizes a new ring, it answers only on new connections.  On a slow network that may
 * never end.  So a spare reader connects anew for each sample while the first one waits. */
struct link_reader {
	uv_work_t work;
	struct delay_meter *meter;
	bool is_spare;
	bool busy, good;
	cmap_handle_t cmap; /* 0: not open */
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
	struct link_reader reader, spare;
	struct writer writer;
	json_t *report;
	char *damage; /* why the file could not be read; NULL: it could */
};

/* ---- the links ---- */

/* A link that corosync does not know counts as down. */
static uint32_t read_round_trip_us(cmap_handle_t cmap, uint32_t node, unsigned link)
{
	char key[CMAP_KEYNAME_MAXLEN];
	uint8_t up = 0;
	uint32_t us = 0;

	(void)snprintf(key, sizeof key, "stats.knet.node%u.link%u.connected", node, link);
	if (cmap_get_uint8(cmap, key, &up) != CS_OK || !up)
		return 0;
	(void)snprintf(key, sizeof key, "stats.knet.node%u.link%u.latency_ave", node, link);
	return cmap_get_uint32(cmap, key, &us) == CS_OK ? us : 0;
}

static void disconnect(struct link_reader *r)
{
	(void)cmap_finalize(r->cmap);
	r->cmap = 0;
}

static void read_links(uv_work_t *work)
{
	struct link_reader *r = work->data;

	r->good = false;
	r->links = (struct delay_links){ 0 };
	if (!r->cmap && cmap_initialize_map(&r->cmap, CMAP_MAP_STATS) != CS_OK) {
		r->cmap = 0;
		return;
	}
	if (cmap_get_uint64(r->cmap, "stats.srp.gather_entered", &r->links.rings_begun) != CS_OK ||
	    cmap_get_uint64(r->cmap, "stats.srp.operational_entered", &r->links.rings_completed) != CS_OK) {
		disconnect(r);
		return;
	}
	FOR_EACH_NODE(id, r->peers)
		for (unsigned link = 0; link < LINKS_MAX; link++)
			if (r->used >> link & 1)
				r->links.round_trip_us[id][link] = read_round_trip_us(r->cmap, id, link);
	r->good = true;
	if (r->is_spare)
		disconnect(r);
}

static void on_links(uv_work_t *work, int status)
{
	struct link_reader *r = work->data;

	r->busy = false;
	if (status == 0 && r->good)
		delay_meter_links(r->meter, &r->links);
}

static void begin_reading(struct delay_watch *w)
{
	const json_t *table = ccr_table(engine_ccr(w->node->engine), "infrastructure");
	struct link_reader *r = w->reader.busy ? &w->spare : &w->reader;

	if (r->busy || w->node->local)
		return;
	r->busy = true;
	r->used = infra_used_links(table);
	r->peers = cmm_lease_setting(engine_cmm(w->node->engine)).nodes & ~node_bit(w->node->self);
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
	struct timespec busy = { 0 };

	(void)clock_gettime(CLOCK_THREAD_CPUTIME_ID, &busy);
	return (struct delay_tick){
		.now_ms = now.mono_ms,
		.busy_ms = (uint64_t)busy.tv_sec * 1000 + (uint64_t)busy.tv_nsec / 1000000,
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
	w->spare = (struct link_reader){ .work.data = &w->spare, .meter = &w->meter, .is_spare = true };
	w->writer.path = path_state(DELAYS_FILE);
	w->meter.last.hour = node_now().wall_ms / HOUR_MS;
	load_file(w);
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
