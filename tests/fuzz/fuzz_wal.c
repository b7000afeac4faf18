/* libFuzzer target: the data directory of a PostgreSQL.  The input is a struct plan, the text of a history
 * file, NUL, and records (wal_writer.h).  The reader must find exactly the end of the WAL that was written.
 * Then the files are damaged, and the reader must answer within bounds or give an error. */
#include <fcntl.h>

#include "base/buf.h"
#include "databases/engines/postgresql/wal.h"
#include "scratch.h"
#include "wal_writer.h"

enum { DAMAGE_NONE, DAMAGE_WRITE, DAMAGE_CUT, DAMAGE_RESIZE, DAMAGE_COUNT };

struct damage {
	uint8_t kind, file;
	uint16_t offset;
	uint32_t value;
};

struct plan {
	uint32_t segment;	   /* the number of the first one */
	uint16_t offset, timeline; /* of the checkpoint */
	uint32_t stray_timeline;   /* the damage gives it the history file of the input; 0: none */
	uint32_t lsn;		   /* the reader is asked about it after the damage */
	struct damage damages[4];
};

/* Takes the name, and adds it to `files`. */
static void write_file(struct strlist *files, char *name, const void *data, size_t size)
{
	scratch_write(name, data, size);
	strlist_take(files, name);
}

static void write_history(struct strlist *files, uint32_t timeline, const char *text)
{
	write_file(files, xasprintf("pg_wal/%08X.history", timeline), text, strlen(text));
}

static void write_segments(struct strlist *files, const struct wal *wal, uint32_t timeline, uint64_t from,
			   uint64_t to)
{
	to = MIN(to, wal->begin + sizeof wal->bytes);
	for (uint64_t lsn = from / WAL_SEGMENT * WAL_SEGMENT; lsn < to; lsn += WAL_SEGMENT)
		write_file(files,
			   xasprintf("pg_wal/%08X%08X%08X", timeline, (uint32_t)(lsn >> 32),
				     (uint32_t)lsn / WAL_SEGMENT),
			   wal->bytes + (lsn - wal->begin), WAL_SEGMENT);
}

static void write_directory(struct strlist *files, const struct wal *wal, uint32_t timeline)
{
	const struct control control = { .version = 1300,
					 .checkpoint = wal->checkpoint,
					 .timeline = timeline };
	_cleanup_free_ char *history = xasprintf("%u\t" LSN_FORMAT "\tpromoted\n", timeline, LSN(wal->fork));

	scratch_remove_files();
	write_file(files, xstrdup("PG_VERSION"), "15\n", 3);
	write_file(files, xstrdup("global/pg_control"), &control, sizeof control);
	write_segments(files, wal, timeline, wal->begin, wal->fork ?: UINT64_MAX);
	if (wal->fork) {
		write_history(files, timeline + 1, history);
		write_segments(files, wal, timeline + 1, wal->fork, UINT64_MAX);
	}
}

static void check_intact(const struct wal *wal, uint32_t timeline)
{
	bool has_forked = wal->fork && wal->fork < wal->end;
	struct wal_tail tail;
	struct wal_end end;

	assert(wal_find_end(scratch_folder(), wal->replayed, &end, NULL) == 0);
	assert(end.lsn == wal->end && end.timeline == timeline + has_forked);
	wal_drop_empty_timelines(scratch_folder());
	assert(wal_newest_timeline(scratch_folder()) == (has_forked ? end.timeline : 0));
	assert(wal_read_tail(scratch_folder(), end, end.lsn, &tail, NULL) == 0);
	assert(tail.len && tail.from >= wal->begin && tail.from + tail.len <= end.lsn);
	assert(tail.from + tail.len == end.lsn || end.lsn % WAL_SEGMENT == 0);
	assert(memcmp(tail.bytes, wal->bytes + (tail.from - wal->begin), tail.len) == 0);
}

static void damage_file(const struct strlist *files, const struct damage *damage)
{
	static const off_t sizes[] = { 0, 1, WAL_PAGE / 2, WAL_PAGE, 1 << 20, INT64_C(1) << 33 };
	_cleanup_free_ char *path = scratch_path(files->v[damage->file % files->n]);
	_cleanup_close_ int fd = open(path, O_WRONLY | O_CLOEXEC);
	int kind = damage->kind % DAMAGE_COUNT;

	if (fd < 0)
		return; /* the segment was removed with its empty timeline */
	if (kind == DAMAGE_WRITE)
		assert(pwrite(fd, &damage->value, sizeof damage->value, damage->offset % WAL_SEGMENT) > 0);
	else if (kind != DAMAGE_NONE)
		assert(ftruncate(fd, kind == DAMAGE_CUT ? damage->offset
							: sizes[damage->value % ARRAY_SIZE(sizes)]) == 0);
}

static void check_damaged(uint32_t timeline, uint64_t lsn)
{
	struct wal_end end = { timeline, lsn };
	struct err err = { 0 };
	struct control control;
	struct wal_tail tail;

	if (wal_read_tail(scratch_folder(), end, lsn, &tail, NULL) == 0)
		assert(tail.len <= sizeof tail.bytes && tail.from + tail.len <= lsn);
	if (wal_find_end(scratch_folder(), lsn, &end, &err) == 0) {
		assert(control_read(scratch_folder(), false, &control, NULL) == 0);
		assert(end.lsn > control.checkpoint && end.lsn >= lsn);
	} else {
		assert(*err.text);
	}
	wal_drop_empty_timelines(scratch_folder());
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	_cleanup_(strlist_done) struct strlist files = { 0 };
	_cleanup_free_ char *history = NULL;
	struct input in = { data, size };
	static struct wal wal;
	struct plan plan;

	(void)input_take(&in, &plan, sizeof plan);
	history = input_take_text(&in);
	plan.timeline = plan.timeline ?: 1;
	wal_write(&in, plan.segment ?: 1, plan.offset % WAL_SEGMENT, &wal);
	write_directory(&files, &wal, plan.timeline);
	check_intact(&wal, plan.timeline);
	if (plan.stray_timeline)
		write_history(&files, plan.stray_timeline, history);
	for (size_t i = 0; i < ARRAY_SIZE(plan.damages); i++)
		damage_file(&files, &plan.damages[i]);
	check_damaged(plan.timeline, plan.lsn);
	return 0;
}
