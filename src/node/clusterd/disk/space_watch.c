/* statvfs() may hang, so a worker calls it, for one directory after the other.  A round does not wait for a
 * directory that hangs: that one keeps its last result, and is not asked again until it has answered. */
#include "node/clusterd/disk/space_watch.h"

#include <sys/stat.h>
#include <sys/statvfs.h>

#include "base/paths.h"
#include "base/shapes/daemons.h"
#include "core/rgm/needed_paths.h"
#include "node/clusterd/disk/space.h"
#include "node/clusterd/node.h"

#define ROUND_MS     5000
#define WORKERS_MAX  4	/* with so many directories that hang, no other one is looked at */
#define REPORTED_MAX 16 /* file systems */

struct probe {
	struct probe *next;
	struct space_watch *watch;
	const struct needed_path *needed;
	bool wanted, due, busy, low;
	uv_work_t work;
	struct {
		char *path;
		bool writable;
		uint64_t id;
		struct space_use use;
	} job, result; /* only the worker touches job while busy is set; result has no path */
};

struct space_watch {
	struct node *node;
	uv_timer_t timer;
	struct probe *probes; /* those of the cluster first */
	struct probe *running;
	unsigned busy;
};

static void look(uv_work_t *work)
{
	struct probe *p = work->data;
	struct statvfs fs;
	struct stat st;

	p->job.writable =
		stat(p->job.path, &st) == 0 && statvfs(p->job.path, &fs) == 0 && !(fs.f_flag & ST_RDONLY);
	if (!p->job.writable)
		return;
	p->job.id = st.st_dev;
	p->job.use = (struct space_use){ (uint64_t)fs.f_blocks * fs.f_frsize,
					 (uint64_t)fs.f_bavail * fs.f_frsize, fs.f_files, fs.f_favail };
}

static bool is_listed(const struct space_watch *w, const struct probe *p)
{
	for (const struct probe *other = w->probes; other != p; other = other->next)
		if (other->low && other->result.id == p->result.id)
			return true;
	return false;
}

static void report(struct space_watch *w)
{
	_cleanup_json_ json_t *list = json_array();

	for (struct probe *p = w->probes; p; p = p->next) {
		const struct needed_path *needed = p->needed;
		struct low_space low = { .path = needed->path,
					 .group = needed->has.group ? needed->group : NULL,
					 .resource = needed->has.resource ? needed->resource : NULL };

		p->low = p->wanted && p->result.writable && space_is_low(&p->result.use, p->low, &low);
		if (p->low && json_array_size(list) < REPORTED_MAX && !is_listed(w, p))
			ju_push(list, low_space_json(&low));
	}
	if (w->node->net && !w->node->off)
		netstate_low_space(w->node->net, list);
}

static void on_looked(uv_work_t *work, int status);

static void look_at_next(struct space_watch *w)
{
	struct probe *p = w->probes;

	while (p && (!p->due || p->busy))
		p = p->next;
	w->running = w->busy < WORKERS_MAX ? p : NULL;
	if (!w->running) {
		report(w);
		return;
	}
	p->due = false;
	p->busy = true;
	w->busy++;
	uv_queue_work(w->node->loop, &p->work, look, on_looked);
}

static void on_looked(uv_work_t *work, int status)
{
	struct probe *p = work->data;

	(void)status;
	p->busy = false;
	p->watch->busy--;
	p->result = p->job;
	p->result.path = NULL;
	if (p->watch->running == p)
		look_at_next(p->watch);
}

/* Takes `needed`. */
static void want(struct space_watch *w, const struct needed_path *needed)
{
	struct probe **at = &w->probes, *p;

	while (*at && !streq((*at)->needed->path, needed->path))
		at = &(*at)->next;
	if (*at && (*at)->wanted) {
		shape_free(needed);
		return;
	}
	p = *at ?: xcalloc(1, sizeof *p);
	if (!*at)
		*p = (struct probe){ .watch = w,
				     .work.data = p,
				     .job.path = xstrdup(path_state(needed->path)) };
	*at = p;
	shape_free(p->needed);
	p->needed = needed;
	p->wanted = p->due = true;
}

static json_t *needed_paths(const struct node *node)
{
	static const char *const own[] = { "/etc/cluster", "/var/cluster", "/run/cluster" };
	json_t *list = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(own); i++)
		ju_push(list, needed_path_json(&(struct needed_path){ .path = own[i] }));
	if (engine_is_ready(node->engine)) {
		_cleanup_json_ json_t *of_resources = rgm_needed_paths(engine_rgm(node->engine));

		json_array_extend(list, of_resources);
	}
	return list;
}

static void drop_unwanted(struct space_watch *w)
{
	for (struct probe **at = &w->probes, *p; (p = *at);) {
		if (p->wanted || p->busy) {
			at = &p->next;
			continue;
		}
		*at = p->next;
		shape_free(p->needed);
		free(p->job.path);
		free(p);
	}
}

static void on_round(uv_timer_t *timer)
{
	struct space_watch *w = timer->data;
	_cleanup_json_ json_t *list = NULL;
	_cleanup_free_ char *waiting = NULL;

	/* A cluster file system would not answer, and a worker that waits for it would hold up a rejoin. */
	if (w->node->off || watch_stale_facts(w->node, &waiting).parked)
		return;
	if (w->node->net)
		netstate_read_manager_certificate(w->node->net); /* spares an idle node another timer */
	list = needed_paths(w->node);
	for (struct probe *p = w->probes; p; p = p->next)
		p->wanted = p->due = false;
	for (size_t i = 0; i < json_array_size(list); i++)
		want(w, needed_path_read(json_array_get(list, i)));
	drop_unwanted(w);
	look_at_next(w);
}

void space_watch_start(struct node *node)
{
	struct space_watch *w = xcalloc(1, sizeof *w);

	w->node = node;
	w->timer.data = w;
	uv_timer_init(node->loop, &w->timer);
	uv_timer_start(&w->timer, on_round, ROUND_MS, ROUND_MS);
}
