/* New lines are appended.  The file is written anew when half of it is outdated, and after an error. */
#include "node/clusterd/disk/availability_file.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/file.h"
#include "base/log.h"
#include "base/paths.h"

#define RECORD_FILE	  "/var/cluster/availability"
#define KNOWN_FILE	  "/var/cluster/availability.until"
#define HEAD		  "parhelion availability 1\n"
#define KNOWN_BYTES	  16
#define SPARE_LINES	  1000
#define PENDING_BYTES_MAX (1u << 20) /* then the file is written anew, when the disk is back */
#define RETRY_MS	  30000
#define FILE_BYTES_MAX	  ((size_t)3 * TRANSITIONS_MAX * TRANSITION_LINE_BYTES)

/* The loop does not touch it while the worker runs. */
struct job {
	struct buf text;
	bool replaces;
	int64_t known_ms;
	struct err err;
};

struct availability_file {
	uv_loop_t *loop;
	struct transitions *record;
	char *path, *known_path;
	struct job next, running;
	uv_work_t work;
	bool is_busy, has_failed;
	size_t lines; /* in the file, with those of both jobs */
	uint64_t retry_ms;
};

/* ---- on the worker ---- */

static int write_synced(const char *path, int flags, const char *text, size_t len, struct err *err)
{
	_cleanup_close_ int fd = open(path, O_WRONLY | O_CLOEXEC | flags, 0640);
	int r = fd < 0 ? -errno : file_write_fd(fd, text, len);

	if (r == 0 && fdatasync(fd) < 0)
		r = -errno;
	return r < 0 ? err_set(err, r, "cannot write %s: %s", path, strerror(-r)) : 0;
}

/* The time comes last, because it vouches for the lines.  It has a fixed length, so it changes one sector. */
static void do_job(uv_work_t *work)
{
	struct availability_file *f = work->data;
	struct job *job = &f->running;
	char known[KNOWN_BYTES + 1];
	int r = 0;

	if (job->replaces)
		r = file_write(f->path, job->text.s, job->text.len, 0640, true, &job->err);
	else if (job->text.len)
		r = write_synced(f->path, O_APPEND, job->text.s, job->text.len, &job->err);
	text_printf(known, sizeof known, "%0*" PRId64 "\n", KNOWN_BYTES - 1, job->known_ms);
	if (r == 0 && job->known_ms)
		(void)write_synced(f->known_path, O_CREAT, known, KNOWN_BYTES, &job->err);
}

/* ---- in the loop ---- */

static void begin_job(struct availability_file *f);

static void on_done(uv_work_t *work, int status)
{
	struct availability_file *f = work->data;

	if (f->running.err.code && !f->has_failed)
		log_warn("the record of availability is not saved on this node: %s", f->running.err.text);
	f->has_failed = f->running.err.code;
	if (f->has_failed) {
		f->next.replaces = true;
		f->retry_ms = uv_now(f->loop) + RETRY_MS;
	}
	buf_done(&f->running.text);
	f->is_busy = false;
	begin_job(f);
}

static void begin_job(struct availability_file *f)
{
	if (f->is_busy || uv_now(f->loop) < f->retry_ms || (!f->next.text.len && !f->next.known_ms))
		return;
	if (f->next.replaces || f->lines > 2 * f->record->count + SPARE_LINES) {
		f->next.replaces = true;
		f->next.text.len = 0;
		buf_puts(&f->next.text, HEAD);
		transitions_write(f->record, NULL, &f->next.text);
		f->lines = f->record->count;
	}
	f->running = f->next;
	f->next = (struct job){ 0 };
	f->is_busy = true;
	(void)uv_queue_work(f->loop, &f->work, do_job, on_done); /* fails only without a function */
}

void availability_file_save(struct availability_file *f, int64_t known_ms)
{
	struct buf *added = &f->record->added;

	for (size_t i = 0; i < added->len; i++)
		f->lines += added->s[i] == '\n';
	if (f->next.text.len > PENDING_BYTES_MAX)
		f->next.replaces = true;
	else if (added->len)
		buf_add(&f->next.text, added->s, added->len);
	buf_done(added);
	f->next.known_ms = known_ms ?: f->next.known_ms;
	begin_job(f);
}

/* ---- before the loop ---- */

/* False: lines cannot be appended to the file as it is. */
static bool load_record(struct availability_file *f)
{
	_cleanup_free_ char *text = NULL, *aside = xasprintf("%s.damaged", f->path);
	struct err err = { 0 };
	size_t len = 0, damaged;
	int r = file_read(f->path, FILE_BYTES_MAX, &text, &len, &err);

	if (r == -ENOENT)
		return false;
	if (r < 0 || !text_after(text, HEAD)) {
		log_warn("%s cannot be used (%s), so this node takes the record of the other nodes%s",
			 f->path, r < 0 ? err.text : "it is damaged, or of a newer release",
			 rename(f->path, aside) == 0 ? "; the file now ends with .damaged" : "");
		return false;
	}
	damaged = transitions_add_lines(f->record, text + strlen(HEAD), len - strlen(HEAD));
	if (damaged)
		log_warn("%zu damaged lines of %s are left out; the other nodes may have them", damaged,
			 f->path);
	for (size_t i = 0; i < len; i++)
		f->lines += text[i] == '\n';
	buf_done(&f->record->added);
	return !damaged;
}

static int64_t load_known(const struct availability_file *f)
{
	_cleanup_free_ char *text = NULL;
	struct err err = { 0 };
	size_t len = 0;
	int r = file_read(f->known_path, KNOWN_BYTES, &text, &len, &err);

	if (r == 0 && len == KNOWN_BYTES && strspn(text, "0123456789") == KNOWN_BYTES - 1)
		return strtoll(text, NULL, 10);
	if (r != -ENOENT && unlink(f->known_path) == 0)
		log_warn("%s was damaged, so this node does not know when it last ran", f->known_path);
	return 0;
}

struct availability_file *availability_file_open(uv_loop_t *loop, struct transitions *record,
						 int64_t *ret_known_ms)
{
	struct availability_file *f = xcalloc(1, sizeof *f);

	*f = (struct availability_file){ loop, record, xstrdup(path_state(RECORD_FILE)),
					 xstrdup(path_state(KNOWN_FILE)), .work.data = f };
	f->next.replaces = !load_record(f);
	*ret_known_ms = load_known(f);
	return f;
}
