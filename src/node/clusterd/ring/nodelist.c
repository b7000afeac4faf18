/* Updates the nodes and timers in corosync.conf.  The cluster name stays as it was when corosync started; the next boot writes the whole file
 * again from the table.
 *
 * A worker writes the file and reloads it, one change at a time.  It retries while corosync is busy with the reload of another member. */
#include "node/clusterd/ring/nodelist.h"

#include <corosync/cfg.h>
#include <errno.h>
#include <stdio.h>

#include "base/file.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "core/cmm/corosync_conf.h"

#define COROSYNC_CONF "/etc/corosync/corosync.conf"
#define AUTHKEY_FILE  "/etc/corosync/authkey"
#define CONF_BYTES_MAX 65536    /* 64 nodes with 8 links need less; the rest of a longer file is not read */
#define AGAIN_MS      200
#define TRIES         50

struct nodelist {
	uv_loop_t *loop;
	uv_work_t  work;
	uv_timer_t again;
	char      *name;                /* cluster name that corosync was started with */
	char      *wanted, *done;       /* texts of corosync.conf */
	char      *text;                /* used by the worker */
	bool       busy, held;
	bool       must_reload, reloads;        /* although the text is the same; the worker does that */
	unsigned   tries;
	char       error[160];          /* of the worker; "": none */
	bool       retry;
};

int nodelist_read_table(json_t **ret_table, struct err *err)
{
	const char *path = path_state(COROSYNC_CONF);
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
	_cleanup_free_ char *text = xcalloc(1, CONF_BYTES_MAX + 1);
	ssize_t n = fd < 0 ? -1 : read(fd, text, CONF_BYTES_MAX);
	int r;

	if (n < 0)
		return err_set(err, -errno, "cannot read %s: %s", path, strerror(errno));
	r = corosync_conf_read(text, ret_table, err);
	return r < 0 ? err_prefix(err, r, "%s", path) : 0;
}

/* ---- on the worker ---- */

static void write_lists(uv_work_t *w)
{
	struct nodelist *l = w->data;
	corosync_cfg_handle_t handle;
	int r = file_write(path_state(COROSYNC_CONF), l->text, strlen(l->text), 0644, true, NULL);
	cs_error_t c;

	l->error[0] = '\0';
	l->retry = false;
	if (r < 0) {
		(void)snprintf(l->error, sizeof l->error, "cannot write %s: %s", COROSYNC_CONF, strerror(-r));
		return;
	}
	c = corosync_cfg_initialize(&handle, NULL);
	if (c == CS_OK) {
		c = corosync_cfg_reload_config(handle);
		(void)corosync_cfg_finalize(handle);
	}
	l->retry = c == CS_ERR_TRY_AGAIN || c == CS_ERR_BUSY;
	if (c != CS_OK)
		(void)snprintf(l->error, sizeof l->error, "corosync does not accept its new node list: %s", cs_strerror(c));
}

/* ---- on the loop ---- */

static void start_writing(struct nodelist *l);

static void on_again(uv_timer_t *timer) { start_writing(timer->data); }

static void worked(uv_work_t *w, int status)
{
	struct nodelist *l = w->data;

	(void)status;
	l->busy = false;
	if (l->retry && ++l->tries < TRIES) {
		l->must_reload |= l->reloads;
		uv_timer_start(&l->again, on_again, AGAIN_MS, 0);
		return;
	}
	l->tries = 0;
	if (l->error[0])
		log_err("%s; to repair this, run cluster corosync-conf -w, then corosync-cfgtool -R", l->error);
	else
		log_notice("corosync has the nodes and timers of the configuration");
	free(l->done);
	l->done = TAKE_PTR(l->text);
	start_writing(l);
}

static void start_writing(struct nodelist *l)
{
	if (l->busy || l->held || (streq(l->wanted, l->done) && !l->must_reload))
		return;
	l->reloads = l->must_reload;
	l->must_reload = false;
	free(l->text);
	l->text = corosync_conf_step(l->done, l->wanted);
	l->busy = true;
	(void)uv_queue_work(l->loop, &l->work, write_lists, worked);   /* fails only without a callback */
}

static char *conf_of(const struct nodelist *l, const json_t *table)
{
	json_t *copy = json_deep_copy(table);
	struct err err = { 0 };
	char *text = NULL;

	infra_set_cluster(copy, CLUSTER_NAME, l->name);
	if (corosync_conf(copy, path_state(AUTHKEY_FILE), &text, &err) < 0)
		log_err("the node list of corosync is not updated: %s", err.text);
	json_decref(copy);
	return text;
}

struct nodelist *nodelist_new(uv_loop_t *loop, const json_t *table)
{
	struct nodelist *l = xcalloc(1, sizeof *l);

	l->loop = loop;
	l->work.data = l->again.data = l;
	uv_timer_init(loop, &l->again);
	l->name = xstrdup(infra_cluster(table, CLUSTER_NAME));
	l->done = conf_of(l, table);
	if (!l->done)
		l->done = xstrdup("");
	l->wanted = xstrdup(l->done);
	return l;
}

void nodelist_update(struct nodelist *l, const json_t *table)
{
	char *text = table ? conf_of(l, table) : NULL;

	if (!text)
		return;
	free(l->wanted);
	l->wanted = text;
	start_writing(l);
}

void nodelist_reload(struct nodelist *l)
{
	l->must_reload = *l->wanted != '\0';
	start_writing(l);
}

void nodelist_hold(struct nodelist *l, bool held)
{
	bool was_held = l->held;

	l->held = held;
	if (was_held)
		start_writing(l);
}

bool nodelist_is_busy(const struct nodelist *l) { return l->busy || l->must_reload; }
