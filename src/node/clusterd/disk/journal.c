#include "node/clusterd/disk/journal.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"

#define LOOK_MAX 1000                   /* old entries that one call of journal_next() skips at most */
#define PAUSE_MS 5                      /* after a write, so that a burst of entries does not wake the worker for each */

struct line { struct line *next; int64_t wall_ms; size_t len; char text[]; };

struct journal_reader { struct journal_reader *next; struct journal *journal; const struct line *at; int64_t since_ms; };

struct journal {
	uv_loop_t *loop;
	struct line *first, **last;
	struct journal_reader *readers;
	size_t bytes;
	struct buf pending, writing;
	bool busy;
	uv_work_t work;
	uv_timer_t pause;
};

static char *file_name(unsigned n)
{
	return n ? xasprintf("%s/journal.%u", path_state(PATH_JOURNAL), n) : xasprintf("%s/journal", path_state(PATH_JOURNAL));
}

static void remember(struct journal *j, const char *text, size_t len, int64_t wall_ms)
{
	struct line *l = xcalloc(1, sizeof *l + len + 1);

	l->wall_ms = wall_ms;
	l->len = len;
	memcpy(l->text, text, len);
	*j->last = l;
	j->last = &l->next;
	j->bytes += len;
	while (j->bytes > JOURNAL_MEMORY && j->first != l) {
		struct line *old = j->first;

		for (struct journal_reader *r = j->readers; r; r = r->next)
			if (r->at == old)
				r->at = old->next;
		j->first = old->next;
		j->bytes -= old->len;
		free(old);
	}
}

static void rotate(void)
{
	for (unsigned n = JOURNAL_FILES - 1; n > 0; n--) {
		_cleanup_free_ char *from = file_name(n - 1), *to = file_name(n);

		(void)rename(from, to);         /* fails if the file does not exist, which is fine */
	}
}

/* On the worker.  Errors are ignored and the entries are lost: a journal that cannot be written must not stop the cluster. */
static void write_out(uv_work_t *work)
{
	struct journal *j = work->data;
	_cleanup_free_ char *name = file_name(0);
	struct stat st;

	if (stat(name, &st) == 0 && st.st_size > JOURNAL_FILE_MAX)
		rotate();
	_cleanup_close_ int fd = open(name, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0640);

	if (fd >= 0)
		(void)!write(fd, j->writing.s, j->writing.len);
}

static void flush(struct journal *j);

static void paused(uv_timer_t *timer)
{
	struct journal *j = timer->data;

	j->busy = false;
	flush(j);
}

static void written(uv_work_t *work, int status)
{
	struct journal *j = work->data;

	(void)status;
	j->writing.len = 0;
	(void)uv_timer_start(&j->pause, paused, PAUSE_MS, 0);   /* cannot fail */
}

static void flush(struct journal *j)
{
	struct buf swap = j->writing;

	if (j->busy || !j->pending.len)
		return;
	j->writing = j->pending;
	j->pending = swap;
	j->pending.len = 0;
	j->busy = true;
	uv_queue_work(j->loop, &j->work, write_out, written);
}

void journal_add(struct journal *j, json_t *entry)
{
	_cleanup_free_ char *text = ju_dump(entry);

	remember(j, text, strlen(text), ju_int(entry, "w", 0));
	json_decref(entry);
	if (j->pending.len < JOURNAL_MEMORY) {  /* limits the memory if the disk hangs */
		buf_puts(&j->pending, text);
		buf_puts(&j->pending, "\n");
	}
	flush(j);
}

struct journal_reader *journal_read(struct journal *j, int64_t since_ms)
{
	struct journal_reader *r = xcalloc(1, sizeof *r);

	*r = (struct journal_reader) { .next = j->readers, .journal = j, .at = j->first, .since_ms = since_ms };
	j->readers = r;
	return r;
}

bool journal_next(struct journal_reader *r, struct buf *out)
{
	for (unsigned i = 0; i < LOOK_MAX && r->at; i++) {
		const struct line *l = r->at;

		r->at = l->next;
		if (l->wall_ms < r->since_ms)
			continue;
		buf_add(out, l->text, l->len);
		break;
	}
	return r->at != NULL;
}

void journal_read_done(struct journal_reader *r)
{
	struct journal_reader **at = &r->journal->readers;

	while (*at != r)
		at = &(*at)->next;
	*at = r->next;
	free(r);
}

static void load_tail(struct journal *j)
{
	_cleanup_free_ char *name = file_name(0);
	FILE *f = fopen(name, "re");
	char *line = NULL;
	size_t cap = 0, damaged = 0;
	bool cut = false;
	ssize_t n;

	if (!f)
		return;
	(void)fseek(f, 0, SEEK_END);
	cut = ftell(f) > (long)JOURNAL_MEMORY;
	if (cut)
		(void)fseek(f, -(long)JOURNAL_MEMORY, SEEK_END);
	else
		rewind(f);
	while ((n = getline(&line, &cap, f)) > 0) {
		json_t *entry = json_loadb(line, (size_t)n, 0, NULL);

		if (entry)
			remember(j, line, (size_t)(line[n - 1] == '\n' ? n - 1 : n), ju_int(entry, "w", 0));
		damaged += !entry && !cut && line[n - 1] == '\n';       /* the first and the last one may be half a line */
		cut = false;
		json_decref(entry);
	}
	if (damaged)
		log_warn("%zu damaged lines of the journal in %s are left out of cluster timeline", damaged, path_state(PATH_JOURNAL));
	free(line);
	fclose(f);
}

struct journal *journal_new(uv_loop_t *loop)
{
	struct journal *j = xcalloc(1, sizeof *j);

	j->loop = loop;
	j->last = &j->first;
	j->work.data = j->pause.data = j;
	(void)uv_timer_init(loop, &j->pause);   /* cannot fail */
	(void)path_mkdirs(path_state(PATH_JOURNAL), 0755);
	load_tail(j);
	return j;
}
