#include "node/clusterd/disk/store.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/breaks.h"
#include "base/buf.h"
#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"
#include "core/ccr/bundle.h"
#include "core/ccr/ccr.h"
#include "node/clusterd/disk/bundles.h"
#include "node/clusterd/disk/epoch_file.h"

#define HISTORY_DIR  "/var/cluster/ccr"
#define HISTORY_FILE "/var/cluster/ccr/history"

/* ---- files ---- */

static int sync_dir(const char *dir)
{
	_cleanup_close_ int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd < 0 || fsync(fd) < 0)
		return -errno;
	return 0;
}

static int put_file(const char *dir, const char *name, const char *suffix, const char *text)
{
	_cleanup_close_ int fd = open(path_state(dir), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return fd < 0 ? -errno : file_put(&(struct file_put) { fd, name, .durable = true }, suffix, 0600, text);
}

static char *table_path(const char *table, const char *suffix)
{
	return xasprintf("%s/%s%s", path_state(PATH_CCR), table, suffix);
}

/* Not file_write(): after a crash, store_load() would take its temporary file for a table. */
static int put_table(const char *table, const char *text) { return put_file(PATH_CCR, table, ".tmp", text); }

static int put_intent(const char *table, const char *text)
{
	_cleanup_free_ char *name = xasprintf("%s.intent", table);

	return put_file(PATH_CCR, name, "", text);
}

/* A member has written the intent when it voted, so it only renames that file.  Other nodes write the whole table. */
static int commit_table(const char *table, const char *text, bool voted)
{
	_cleanup_free_ char *intent = table_path(table, ".intent"), *path = table_path(table, "");

	if (!voted)
		return put_table(table, text);
	if (rename(intent, path) == 0)
		return sync_dir(path_state(PATH_CCR));
	return errno == ENOENT ? put_table(table, text) : -errno;
}

static int remove_file(const char *table, const char *suffix)
{
	_cleanup_free_ char *path = table_path(table, suffix);

	if (unlink(path) < 0 && errno != ENOENT)
		return -errno;
	return 0;
}

/* ---- epoch ---- */

/* Tables of version 1 are converted on the disk only together with the record, so a node that could not join can still go back. */
static json_t *converted;       /* [name, text] */

void store_converted(const char *table, uint64_t gen, const json_t *data)
{
	_cleanup_free_ char *text = ccr_format(gen, data);

	core_push(&converted, ju_pack("[s,s]", table, text));
}

static int write_record(const struct epoch_record *record)
{
	json_t *v;
	size_t i;

	json_array_foreach(converted, i, v) {
		int r = put_table(json_string_value(json_array_get(v, 0)), json_string_value(json_array_get(v, 1)));

		if (r < 0)
			return r;
	}
	json_decref(TAKE_PTR(converted));
	return epoch_file_write(record);
}

/* ---- loading ---- */

int store_forget(void)
{
	struct epoch_record forgot = epoch_file_record();

	forgot.amnesia = true;
	return write_record(&forgot);
}

static void set_aside(const char *name, const char *why, void (*note)(const char *text, void *ctx), void *ctx)
{
	_cleanup_free_ char *from = table_path(name, ""), *to = table_path(name, ".damaged");

	/* Before the rename: if this node crashes in between, it must know at its next start that a table is missing. */
	if (store_forget() < 0)
		note("cannot record on disk that a table is damaged", ctx);
	_cleanup_free_ char *text = xasprintf("table %s is not used: %s; it was renamed to %s, and the copy of another member "
					      "takes its place", from, why, to);

	(void)rename(from, to);         /* kept for analysis; if this fails, the file is overwritten at the next join */
	note(text, ctx);
}

int store_load(void (*table)(const char *name, uint64_t gen, const json_t *data, void *ctx),
	       void (*note)(const char *text, void *ctx), void *ctx, struct err *err)
{
	const char *dir = path_state(PATH_CCR);
	struct dirent *d;
	int r = bundles_drop() ?: bundles_settle();
	DIR *dp;

	if (r < 0)
		return err_set(err, r, "cannot write the tables of the last change from %s: %s; make room on the disk, or, if a file there is "
			       "damaged, remove %s and add this node to the cluster again", path_state(PATH_BUNDLES), strerror(-r), dir);
	dp = opendir(dir);
	if (!dp)
		return err_set(err, -errno, "cannot read the configuration repository %s: %s", dir, strerror(errno));
	while ((d = readdir(dp))) {
		const char *name = d->d_name;
		struct err why = { 0 };
		json_t *data = NULL;
		uint64_t gen;

		if (name[0] == '.' || text_ends_with(name, ".damaged"))
			continue;
		if (text_ends_with(name, ".tmp") || text_ends_with(name, ".intent")) {
			(void)remove_file(name, "");    /* the write was interrupted before its success was reported, so undo it */
			continue;
		}
		_cleanup_free_ char *path = table_path(name, "");
		_cleanup_free_ char *text = NULL;
		size_t len;

		r = file_read(path, CCR_TABLE_BYTES_MAX, &text, &len, NULL);
		if (r < 0)
			(void)err_set(&why, r, "it cannot be read: %s", strerror(-r));
		if (r == 0 && ccr_table_name_ok(name) && ccr_parse(text, len, &gen, &data, &why) == 0)
			table(name, gen, data, ctx);
		else
			set_aside(name, why.text[0] ? why.text : "its name is not a valid table name", note, ctx);
		json_decref(data);
	}
	closedir(dp);
	return 0;
}

/* ---- history ---- */

/* One line an entry.  A power cut can leave half a line at the end; nothing else writes here. */
static int append_history(const char *text)
{
	_cleanup_close_ int fd = open(path_state(HISTORY_FILE), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	struct stat st;
	int r;

	if (fd < 0 || fstat(fd, &st) < 0)
		return -errno;
	if (st.st_size == 0)
		(void)sync_dir(path_state(HISTORY_DIR));        /* the file may be new: without this a power cut could remove its name */
	r = file_write_fd(fd, text, strlen(text));
	if (r == 0 && fdatasync(fd) < 0)
		r = -errno;
	if (r < 0)
		(void)!ftruncate(fd, st.st_size);       /* an incomplete line would damage the next one, too */
	return r;
}

static bool take_history_line(const char *line, size_t len, void (*entry)(const json_t *entry, size_t bytes, void *ctx),
			      void *ctx)
{
	json_t *e = line[len - 1] == '\n' ? json_loadb(line, len - 1, 0, NULL) : NULL;

	entry(e, len, ctx);
	json_decref(e);
	return e != NULL;
}

void store_history_load(void (*entry)(const json_t *entry, size_t bytes, void *ctx), void (*note)(const char *text, void *ctx),
			void *ctx)
{
	FILE *f = fopen(path_state(HISTORY_FILE), "re");
	size_t cap = 0, damaged = 0;
	char *line = NULL;
	ssize_t n;

	if (!f) {
		(void)path_mkdirs(path_state(HISTORY_DIR), 0700);       /* if this fails, writing the first entry fails and is reported */
		return;
	}
	while ((n = getline(&line, &cap, f)) > 0)
		damaged += !take_history_line(line, (size_t)n, entry, ctx);
	if (damaged) {
		_cleanup_free_ char *text = xasprintf("%s: %zu damaged lines were left out of the history of the configuration",
						      path_state(HISTORY_FILE), damaged);

		note(text, ctx);
	}
	free(line);
	fclose(f);
}

/* ---- queue ---- */

struct store_queue {
	uv_loop_t *loop;
	void (*done)(const struct store_request *request, const char *error, void *ctx);
	void *ctx;
	json_t *waiting;
	uv_work_t work;
	const struct store_request *request;    /* the first one of `waiting`, while the worker has it; else NULL */
	struct epoch_record record;
	int result;
	bool works, settles;                    /* the worker runs; it is to settle bundles while no request waits */
};

static int write_bundle(const struct store_request *request)
{
	if (streq(request->op, "intent"))
		return bundles_intend(request->text);
	return streq(request->op, "drop") ? bundles_drop() : bundles_commit(request->text, request->voted);
}

static void write_requests(uv_work_t *w)
{
	struct store_queue *q = w->data;
	const struct store_request *request = q->request;

	breaks_begin();
	if (!request)
		q->result = bundles_settle_some();
	else if (streq(request->table, BUNDLE))
		q->result = write_bundle(request);
	else if (streq(request->op, "epoch"))
		q->result = write_record(&q->record);
	else if (streq(request->op, "intent"))
		q->result = put_intent(request->table, request->text);
	else if (streq(request->op, "commit"))
		q->result = commit_table(request->table, request->text, request->voted);
	else if (streq(request->op, "drop"))
		q->result = remove_file(request->table, ".intent");
	else if (streq(request->op, "history"))
		q->result = request->whole ? put_file(HISTORY_DIR, "history", ".new", request->text) : append_history(request->text);
	else
		q->result = 0;          /* a mark */
	breaks_end();
}

static void start_writing(struct store_queue *q);

static void worked(uv_work_t *w, int status)
{
	struct store_queue *q = w->data;
	_cleanup_shape_ const struct store_request *request = TAKE_PTR(q->request);
	int r = status < 0 ? status : q->result;

	q->works = false;
	q->settles = request ? q->settles || streq(request->op, "commit") : r > 0;      /* after a failure: at the next commit */
	if (request)
		json_array_remove(q->waiting, 0);
	start_writing(q);
	if (request)
		q->done(request, r < 0 ? strerror(-r) : NULL, q->ctx);
}

static void start_writing(struct store_queue *q)
{
	const json_t *request = json_array_get(q->waiting, 0);

	if (q->works || (!request && !q->settles))
		return;
	_cleanup_shape_ const struct store_epoch *e = store_epoch_read(request);

	q->works = true;
	q->request = request ? store_request_read(request) : NULL;
	q->record = (struct epoch_record) {
		.epoch = (uint64_t)e->epoch, .keys = (uint64_t)e->keys, .synced = (uint64_t)e->synced, .amnesia = e->amnesia,
		.seen = (uint64_t)e->seen, .seen_stamp = (uint64_t)e->seen_stamp, .clean = (uint64_t)e->clean,
	};
	uv_queue_work(q->loop, &q->work, write_requests, worked);
}

struct store_queue *store_queue_new(uv_loop_t *loop, void (*done)(const struct store_request *request, const char *error, void *ctx),
				    void *ctx)
{
	struct store_queue *q = xcalloc(1, sizeof *q);

	q->loop = loop;
	q->done = done;
	q->ctx = ctx;
	q->waiting = json_array();
	q->work.data = q;
	return q;
}

void store_queue_add(struct store_queue *q, json_t *request)
{
	ju_push(q->waiting, request);
	start_writing(q);
}
