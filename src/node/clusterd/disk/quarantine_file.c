#include "node/clusterd/disk/quarantine_file.h"

#include <errno.h>
#include <stdio.h>

#include "base/file.h"
#include "base/log.h"
#include "base/paths.h"
#include "node/clusterd/node.h"

#define STARTS_DIR  "/var/cluster/cmm"
#define TEXT_MAX    8192                /* more than the longest list needs */

/* The list only protects the other nodes from disturbances, so a damaged one does not keep this node out. */
static void read_starts(struct quarantine *q)
{
	_cleanup_free_ char *text = NULL, *copy = xasprintf("%s.damaged", path_state(PATH_STARTS));
	size_t len = 0;
	int r = file_read(path_state(PATH_STARTS), TEXT_MAX, &text, &len, NULL);

	if (quarantine_read(q, r == -ENOENT ? NULL : r < 0 ? "" : text))
		return;
	(void)rename(path_state(PATH_STARTS), copy);    /* only for analysis */
	log_err("%s is damaged, and was renamed to %s; earlier crashes of this node may not count towards its quarantine",
		path_state(PATH_STARTS), copy);
}

static int sync_dir(void)
{
	_cleanup_close_ int fd = open(path_state(STARTS_DIR), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return fd < 0 || fsync(fd) < 0 ? -errno : 0;
}

static int write_text(const char *text) { return file_write(path_state(PATH_STARTS), text, strlen(text), 0644, true, NULL); }

static int write_starts(const struct quarantine *q)
{
	_cleanup_free_ char *text = quarantine_text(q);

	return write_text(text);
}

static struct quarantine_rule rule_of(const struct node *node)
{
	return quarantine_rule_of(ccr_table(engine_ccr(node->engine), "infrastructure"));
}

void quarantine_file_begin(struct node *node)
{
	struct quarantine *q = &node->starts;
	_cleanup_free_ char *waiting = NULL;
	int r;

	read_starts(q);
	(void)quarantine_started(q, rule_of(node), node_now().wall_ms);
	r = write_starts(q);
	if (r < 0)
		log_warn("cannot record the start of this node in %s: %s", path_state(PATH_STARTS), strerror(-r));
	waiting = quarantine_file_waiting_for(node);
	if (waiting)
		log_err("%s", waiting);
}

struct writing {
	uv_work_t work;
	char *text;
	int result;
};

static void write_on_worker(uv_work_t *work)
{
	struct writing *w = work->data;

	w->result = write_text(w->text);
}

static void on_written(uv_work_t *work, int status)
{
	struct writing *w = work->data;

	if (status < 0 || w->result < 0)
		log_warn("cannot record in %s that this node came back: %s", path_state(PATH_STARTS), strerror(-MIN(status, w->result)));
	free(w->text);
	free(w);
}

void quarantine_file_returned(struct node *node)
{
	struct writing *w;

	if (!quarantine_returned(&node->starts))
		return;
	w = xcalloc(1, sizeof *w);
	w->work.data = w;
	w->text = quarantine_text(&node->starts);
	uv_queue_work(node->loop, &w->work, write_on_worker, on_written);
}

void quarantine_file_end(struct node *node)
{
	if (node->starts.on)            /* only an administrator ends a quarantine */
		return;
	(void)unlink(path_state(PATH_STARTS));
	(void)sync_dir();               /* if this fails, a power cut may restore the file, and one start too many is counted */
}

int quarantine_file_lift(struct node *node)
{
	quarantine_lift(&node->starts, node_now().wall_ms);
	return write_starts(&node->starts);
}

char *quarantine_file_waiting_for(const struct node *node)
{
	if (!node->starts.on)
		return NULL;
	return xasprintf("this node is quarantined and does not join: it crashed repeatedly while the other nodes kept running; find "
			 "out why (/var/cluster/logs/failfast.log, the system log), then run clnode unquarantine %s here",
			 rgm_node_name(engine_rgm(node->engine), node->self));
}
