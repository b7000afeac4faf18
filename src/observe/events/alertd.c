/* alertd: gives the events of the cluster to the programs in /etc/cluster/alerts.d.  It is a separate process, so that a slow program or disk
 * cannot block clusterd.  alert_queue.h says which node delivers an event.  Without programs it does not watch the cluster. */
#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <sched.h>

#include "base/control.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/varlink.h"
#include "observe/events/alert_queue.h"
#include "observe/events/alert_run.h"
#include "observe/events/lasting.h"
#include "observe/events/mirror.h"
#include "observe/events/status.h"

#define PROGRAMS_MAX 32
#define GATHER_MS    100                /* after a change in the directory, because more usually follow */
#define RESCAN_MS    60000              /* for changes that the kernel does not report: behind a link, or of a directory above */
#define RECEIPT_MS   2000               /* for clusterd to accept a receipt */

struct program {
	struct alertd *daemon;
	char    *name, *path;           /* NULL: the slot is free */
	struct alert_queue *queue;
	struct lasting problems;        /* its own, so that a new program learns of old problems */
	const struct event *running;          /* the event; the queue owns it */
	bool     present;               /* at the last scan */
	bool     announced;             /* in the log */
};

struct alertd {
	uv_loop_t *loop;
	struct program programs[PROGRAMS_MAX];
	struct strlist refusals;        /* of the last scan; each is logged once */
	struct mirror *mirror;
	uv_fs_event_t directory;
	uv_timer_t scan, due;
};

#define FOR_EACH_PROGRAM(p, d) for (struct program *p = (d)->programs; p < (d)->programs + PROGRAMS_MAX; p++) if (p->name)

/* ---- delivery ---- */

static void on_due(uv_timer_t *timer);
static void deliver_soon(struct alertd *d) { uv_timer_start(&d->due, on_due, 0, 0); }

static void send_receipt(const struct program *p)
{
	_cleanup_free_ char *key = xasprintf("%" PRIx64, alert_key(p->running));
	struct err err = { 0 };

	if (vl_call_sync(path_state(PATH_CLUSTERD_SOCK), "org.parhelion.Cluster.ConfirmAlert", ju_pack("{ss,ss}", "program", p->name, "key", key),
			 RECEIPT_MS, NULL, NULL, &err) < 0)
		log_warn("another node may deliver the last alert of %s again: %s", p->name, err.text);
}

static void on_done(void *ctx, const char *failure)
{
	struct program *p = ctx;

	if (failure)
		log_err("alert program %s did not deliver \"%s\": %s", p->name, p->running->text, failure);
	else if (streq(p->running->kind, "missed"))
		log_err("alert program %s: %s", p->name, p->running->text);
	else
		send_receipt(p);
	p->running = NULL;
	alert_queue_done(p->queue, !failure, uv_now(p->daemon->loop));
	deliver_soon(p->daemon);
}

/* Returns when to try again; 0: after the next event. */
static uint64_t deliver(struct program *p, const struct status_reply *status)
{
	_cleanup_json_ json_t *input = NULL;
	_cleanup_shape_ const struct event *event = NULL;
	uint64_t due_ms;

	p->running = alert_queue_next(p->queue, alert_rank(status), uv_now(p->daemon->loop), &due_ms);
	if (!p->running)
		return due_ms;
	input = ju_pack("{ss,ss,sI}", "cluster", status->cluster, "sender", status->self, "at",
			(json_int_t)time(NULL) * 1000);
	json_object_update(input, p->running->json);
	event = event_read(input);
	alert_run(p->daemon->loop, p->path, event, status, on_done, p);
	return 0;
}

static void on_due(uv_timer_t *timer)
{
	struct alertd *d = timer->data;
	uint64_t first_ms = UINT64_MAX;

	if (!d->mirror || !*mirror_state(d->mirror)->node)
		return;                 /* the first state has not arrived */
	FOR_EACH_PROGRAM(p, d) {
		uint64_t due_ms = p->present && !p->running ? deliver(p, &mirror_state(d->mirror)->status) : 0;

		if (!p->announced)
			log_notice("alert program %s gets the events from now on", p->name);
		p->announced = true;
		if (due_ms)
			first_ms = MIN(first_ms, due_ms);
	}
	if (first_ms != UINT64_MAX)
		uv_timer_start(timer, on_due, first_ms - uv_now(d->loop), 0);
}

static void on_event(void *ctx, const struct event *event)
{
	struct alertd *d = ctx;

	FOR_EACH_PROGRAM(p, d)
		alert_queue_add(p->queue, event, uv_now(d->loop));
}

/* A state follows each event, and has the rank that is valid for it. */
static void on_state(void *ctx, const struct mirror_state *state)
{
	struct alertd *d = ctx;

	FOR_EACH_PROGRAM(p, d) {
		_cleanup_json_ json_t *events = lasting_look(&p->problems, state, uv_now(d->loop));

		FOR_EACH_READ(event, event, events)
			alert_queue_add(p->queue, event, uv_now(d->loop));
	}
	deliver_soon(d);
}

static void on_reset(void *ctx)
{
	struct alertd *d = ctx;

	FOR_EACH_PROGRAM(p, d)
		alert_queue_missed(p->queue);
}

static void on_receipt(void *ctx, const struct receipt *receipt)
{
	struct alertd *d = ctx;

	FOR_EACH_PROGRAM(p, d)
		if (streq(receipt->program, p->name))
			alert_queue_receipt(p->queue, strtoull(receipt->key, NULL, 16), uv_now(d->loop));
}

/* ---- the directory ---- */

static bool is_ignored(const char *name)
{
	static const char *const patterns[] = { ".*", "*~", "*.bak", "*.dpkg-*", "*.rpm*" };

	for (size_t i = 0; i < ARRAY_SIZE(patterns); i++)
		if (fnmatch(patterns[i], name, 0) == 0)
			return true;
	return false;
}

static int keep_program(struct alertd *d, const char *name, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", path_state(PATH_ALERTS), name), *real = NULL;
	int r = alert_check(path, &real, err);

	FOR_EACH_PROGRAM(p, d)
		if (streq(p->name, name)) {
			p->present = true;      /* also if it has become unsafe: its events then count as not delivered */
			return r;
		}
	if (r < 0)
		return r;
	for (size_t i = 0; i < PROGRAMS_MAX; i++)
		if (!d->programs[i].name) {
			d->programs[i] = (struct program) { d, xstrdup(name), TAKE_PTR(path), alert_queue_new(), .present = true };
			return 0;
		}
	return err_set(err, -ENOSPC, "there are %d programs already; remove one", PROGRAMS_MAX);
}

static void read_directory(struct alertd *d, DIR *dir)
{
	struct strlist refusals = { 0 };

	FOR_EACH_PROGRAM(p, d)
		p->present = false;
	for (struct dirent *entry; (entry = readdir(dir));) {
		struct err err = { 0 };

		if (is_ignored(entry->d_name) || keep_program(d, entry->d_name, &err) == 0)
			continue;
		if (!strlist_has(&d->refusals, err.text))
			log_err("alert program %s is refused: %s", entry->d_name, err.text);
		strlist_add(&refusals, err.text);
	}
	strlist_done(&d->refusals);
	d->refusals = refusals;
}

/* Returns the number of programs that are left. */
static unsigned forget_removed(struct alertd *d)
{
	unsigned left = 0;

	FOR_EACH_PROGRAM(p, d) {
		if (p->present || p->running) {
			left++;
			continue;
		}
		log_notice("alert program %s was removed", p->name);
		alert_queue_free(p->queue);
		lasting_done(&p->problems);
		free(p->path);
		free(TAKE_PTR(p->name));
	}
	return left;
}

static void on_scan(uv_timer_t *timer);

static void on_directory(uv_fs_event_t *handle, const char *name, int events, int status)
{
	struct alertd *d = handle->data;

	uv_timer_start(&d->scan, on_scan, GATHER_MS, RESCAN_MS);
}

static void on_scan(uv_timer_t *timer)
{
	const char *path = path_state(PATH_ALERTS);
	struct alertd *d = timer->data;
	DIR *dir;

	(void)path_mkdirs(path, 0755);                                  /* if it fails, opendir() does */
	uv_fs_event_stop(&d->directory);                                /* the directory may be a new one */
	(void)uv_fs_event_start(&d->directory, on_directory, path, 0);  /* if it fails, the next scan finds the changes */
	dir = opendir(path);
	if (!dir) {
		log_err("cannot read %s: %s", path, strerror(errno));
		return;
	}
	read_directory(d, dir);
	closedir(dir);
	if (!forget_removed(d))
		d->mirror = mirror_free(d->mirror);
	else if (!d->mirror)
		d->mirror = mirror_new(&(struct mirror_config) { d->loop, on_event, on_state, on_reset, on_receipt, d });
	deliver_soon(d);
}

/* ---- start ---- */

/* Has another alertd run for this clusterd?  Then its queues are lost. */
static bool is_restart(void)
{
	_cleanup_free_ char *mark = xasprintf("%s.%d", path_state("/run/cluster/alertd"), (int)getppid());
	_cleanup_close_ int fd = open(mark, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

	return fd < 0 && errno == EEXIST;
}

/* clusterd has nothing to ask.  The connection only ends this process together with it. */
static void on_request(const json_t *request) {}

int main(int argc, char **argv)
{
	struct alertd d = { uv_default_loop(), .directory.data = &d, .scan.data = &d, .due.data = &d };

	log_open("Cluster.alertd");
	if (argc > 1) {
		log_err("usage: alertd; clusterd starts it, with a socket as descriptor 0");
		return 2;
	}
	(void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param) { 0 });  /* programs must not inherit real-time priority */
	control_start(d.loop, on_request);
	uv_fs_event_init(d.loop, &d.directory);
	uv_timer_init(d.loop, &d.scan);
	uv_timer_init(d.loop, &d.due);
	uv_timer_start(&d.scan, on_scan, RESCAN_MS, RESCAN_MS);
	on_scan(&d.scan);
	if (is_restart())
		on_reset(&d);
	return uv_run(d.loop, UV_RUN_DEFAULT);
}
