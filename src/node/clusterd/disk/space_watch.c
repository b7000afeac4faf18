/* statvfs() may hang, so a worker calls it, for one directory after the other.  A round does not wait for a
 * directory that hangs: that one keeps its last result, and is not asked again until it has answered.
 * In the directories of the system disk, the worker also writes a block. */
#include "node/clusterd/disk/space_watch.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/disk_trial.h"
#include "base/paths.h"
#include "base/shapes/daemons.h"
#include "core/rgm/needed_paths.h"
#include "node/clusterd/disk/space.h"
#include "node/clusterd/node.h"
#include "node/clusterd/self_test/freeze.h"
#include "node/clusterd/self_test/gauges.h"
#include "node/clusterd/self_test/rules.h"

#define ROUND_MS     5000
#define DOUBT_MS     1500 /* between the beginnings of two tests of a disk that may be slow */
#define WORKERS_MAX  4	  /* with so many directories that hang, only the system disk is looked at */
#define REPORTED_MAX 16	  /* file systems */
#define TEST_FILE    ".self_test"
#define TEST_BYTES   4096

/* The directories of the cluster.  The first two are on the system disk. */
enum { OWN_ETC, OWN_VAR, OWN_RUN, OWN_COUNT };
static const char *const own_paths[OWN_COUNT] = { "/etc/cluster", "/var/cluster", "/run/cluster" };

struct probe {
	struct probe *next;
	struct space_watch *watch;
	const struct needed_path *needed;
	bool wanted, due, busy, low;
	uv_work_t work;
	char *test_file; /* NULL: it is not on the system disk */
	uint64_t began_ms;
	struct verdict verdict;
	int error; /* the last one of a test */
	struct {
		char *path;
		bool writable;
		int error;
		bool writes;
		uint64_t tested_id; /* but not on this file system, which another probe tests */
		uint64_t took_ms;
		uint64_t id;
		struct space_use use;
	} job, result; /* only the worker touches job while busy is set; result has no path */
};

struct space_watch {
	struct node *node;
	uv_timer_t timer, early, again;
	struct probe *probes; /* those of the cluster first, in their order */
	struct probe *running;
	unsigned busy;
	struct gauges *gauges;
	struct freeze_watch *freeze;
	json_t *shortages; /* the impairments that the gauges have found in this round */
};

/* The file keeps its block, so the test needs no free space, and no commit of the journal.  It does not stay
 * open, because that would prevent a remount.  Returns an errno. */
static int write_block(const char *file)
{
	static const char block[TEST_BYTES];
	_cleanup_close_ int fd = open(file, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);

	return fd < 0 || pwrite(fd, block, sizeof block, 0) < 0 || fdatasync(fd) < 0 ? errno : 0;
}

static uint64_t ms_since(uint64_t began_ns)
{
	return (uv_hrtime() - began_ns) / 1000000;
}

static void look(uv_work_t *work)
{
	struct probe *p = work->data;
	uint64_t began_ns = uv_hrtime();
	struct statvfs fs;
	struct stat st;
	bool writes;

	p->job.writable = false;
	if (stat(p->job.path, &st) < 0 || statvfs(p->job.path, &fs) < 0) {
		p->job.error = errno;
		return;
	}
	p->job.id = st.st_dev;
	p->job.writable = !(fs.f_flag & ST_RDONLY);
	p->job.error = p->job.writable ? 0 : EROFS;
	writes = p->job.writable && p->job.writes && p->job.id != p->job.tested_id;
	if (writes)
		p->job.error = write_block(p->test_file);
	p->job.took_ms = ms_since(began_ns);
	if (writes && !p->job.error && disk_sample_is_unclear(p->job.took_ms)) {
		began_ns = uv_hrtime();
		p->job.error = write_block(p->test_file);
		p->job.took_ms = MAX(p->job.took_ms, ms_since(began_ns));
	}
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

static json_t *impairments(const struct space_watch *w)
{
	const struct probe *told = NULL;
	json_t *list = json_array();

	for (const struct probe *p = w->probes; p; p = p->next) {
		enum impairment_kind kind = p->verdict.kind;

		if (!kind || (told && told->verdict.kind == kind && told->result.id == p->result.id))
			continue;
		ju_push(list,
			impairment_json(&(struct impairment){
				.kind = impairment_codes[kind],
				.subject = p->needed->path,
				.error = kind == IMPAIRMENT_DISK_FAILING ? strerror(p->error) : NULL }));
		told = p;
	}
	json_array_extend(list, w->shortages);
	return list;
}

static void report(struct space_watch *w)
{
	_cleanup_json_ json_t *list = json_array(), *impaired = impairments(w);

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
		netstate_self_test(w->node->net, list, impaired);
}

static void on_looked(uv_work_t *work, int status);

static void look_at(struct space_watch *w, struct probe *p)
{
	p->busy = true;
	p->began_ms = uv_now(w->node->loop);
	/* One write for each file system.  It goes to /var, because tools watch /etc for changes. */
	p->job.tested_id = p == w->probes ? p->next->result.id : 0;
	p->job.writes = p->test_file && (p != w->probes || p->job.tested_id);
	w->busy++;
	uv_queue_work(w->node->loop, &p->work, look, on_looked);
}

static void look_at_next(struct space_watch *w)
{
	struct probe *p = w->probes;

	while (p && (!p->due || p->busy))
		p = p->next;
	w->running = p && (w->busy < WORKERS_MAX || p->test_file) ? p : NULL;
	if (!w->running) {
		report(w);
		return;
	}
	p->due = false;
	look_at(w, p);
}

static void on_doubt(uv_timer_t *timer)
{
	struct space_watch *w = timer->data;

	for (struct probe *p = w->probes; p; p = p->next)
		if (!p->busy && disk_is_in_doubt(&p->verdict))
			look_at(w, p);
}

static void on_looked(uv_work_t *work, int status)
{
	struct probe *p = work->data;

	(void)status;
	p->busy = false;
	p->watch->busy--;
	p->result = p->job;
	p->result.path = NULL;
	if (p->test_file) {
		p->error = p->result.error ?: p->error;
		judge_disk(&p->verdict,
			   &(struct disk_sample){ p->result.error, p->result.took_ms, p->result.use });
	}
	if (disk_is_in_doubt(&p->verdict))
		uv_timer_start(&p->watch->again, on_doubt,
			       DOUBT_MS - MIN(p->result.took_ms, (uint64_t)DOUBT_MS), 0);
	if (p->watch->running == p)
		look_at_next(p->watch);
	else
		report(p->watch);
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
	if (!*at && (streq(needed->path, own_paths[OWN_ETC]) || streq(needed->path, own_paths[OWN_VAR])))
		p->test_file = xasprintf("%s/" TEST_FILE, p->job.path);
	*at = p;
	shape_free(p->needed);
	p->needed = needed;
	p->wanted = p->due = true;
}

static json_t *needed_paths(const struct node *node)
{
	json_t *list = json_array();

	for (size_t i = 0; i < OWN_COUNT; i++)
		ju_push(list, needed_path_json(&(struct needed_path){ .path = own_paths[i] }));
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

static void find_hung_disks(struct space_watch *w)
{
	uint64_t now_ms = uv_now(w->node->loop);

	for (struct probe *p = w->probes; p; p = p->next)
		if (p->test_file && p->busy && now_ms - p->began_ms >= DISK_HUNG_MS) {
			judge_disk(&p->verdict, &(struct disk_sample){ .took_ms = now_ms - p->began_ms });
			(void)disk_trial_ask(); /* then the fault monitors see the stall without a wait */
		}
}

static void test_node(struct space_watch *w)
{
	find_hung_disks(w);
	freeze_watch_review(w->freeze);
	json_decref(w->shortages);
	w->shortages = json_array();
	gauges_read(w->gauges, uv_now(w->node->loop), w->shortages);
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
	test_node(w);
	report(w); /* the first directory of this round may hang */
	look_at_next(w);
}

static void on_early_test_due(uv_timer_t *timer)
{
	find_hung_disks(timer->data);
	report(timer->data);
}

void space_watch_test_disk(struct space_watch *w)
{
	struct probe *var = w && w->probes ? w->probes->next : NULL;

	if (!var)
		return;
	if (!var->busy)
		look_at(w, var);
	uv_timer_start(
		&w->early, on_early_test_due,
		var->began_ms + DISK_HUNG_MS - MIN(uv_now(w->node->loop), var->began_ms + DISK_HUNG_MS), 0);
}

struct space_watch *space_watch_start(struct node *node)
{
	struct space_watch *w = xcalloc(1, sizeof *w);

	w->node = node;
	w->gauges = gauges_new();
	w->freeze = freeze_watch_new(node);
	w->timer.data = w->early.data = w->again.data = w;
	uv_timer_init(node->loop, &w->again);
	uv_timer_init(node->loop, &w->early);
	uv_timer_init(node->loop, &w->timer);
	uv_timer_start(&w->timer, on_round, ROUND_MS, ROUND_MS);
	return w;
}
