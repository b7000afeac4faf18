/* The segments in pg_wal that wait for the archive, whether a server runs or not. */
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/scan.h"
#include "databases/engines/postgresql/pgbackrest.h"

#define RESTART_LSN_OFFSET 96 /* in the file "state" of a slot, from PostgreSQL 9.4 to 18 */
#define TIMELINE_DIGITS	   8

static char *status_path(const struct instance *in, const char *segment, const char *state)
{
	return xasprintf("%s/pg_wal/archive_status/%s%s", in->data_dir, segment, state);
}

void pg_list_segments(const struct instance *in, const char *state, struct strlist *ret)
{
	AS_USER(in);

	FOR_NAMES(name, "%s/pg_wal/archive_status", in->data_dir)
		if (strlen(name) > SEGMENT_NAME_BYTES && streq(name + SEGMENT_NAME_BYTES - 1, state))
			strlist_take(ret, xstrndup(name, SEGMENT_NAME_BYTES - 1));
	strlist_sort(ret);
}

int64_t pg_segment_waited_s(const struct instance *in, const char *segment)
{
	_cleanup_free_ char *path = status_path(in, segment, ".ready");
	struct stat st;
	AS_USER(in);

	return stat(path, &st) == 0 ? realtime_ms() / 1000 - st.st_mtime : 0;
}

static void measure(const struct instance *in, struct backlog *b)
{
	_cleanup_(strlist_done) struct strlist waiting = { 0 };
	AS_USER(in);

	pg_list_segments(in, ".ready", &waiting);
	b->file_bytes = pg_segment_size(in);
	b->bytes = waiting.n * b->file_bytes;
	b->waited_s = waiting.n ? pg_segment_waited_s(in, waiting.v[0]) : 0;
	for (size_t i = waiting.n; i-- && pg_segment_waited_s(in, waiting.v[i]) < BACKLOG_RECENT_S;)
		b->recent_bytes += b->file_bytes;
}

static void drop(const struct instance *in)
{
	_cleanup_(strlist_done) struct strlist waiting = { 0 };
	AS_USER(in);

	pg_list_segments(in, ".ready", &waiting);
	FOR_ALL(segment, waiting) {
		_cleanup_free_ char *ready = status_path(in, segment, ".ready"),
				    *done = status_path(in, segment, ".done");

		(void)rename(ready, done); /* the server may have been faster */
	}
}

/* Where the WAL begins that a recovery or a slot needs; 0: unknown. */
static uint64_t first_needed(const struct instance *in)
{
	_cleanup_free_ char *label = instance_data_path(in, "backup_label");
	struct control control;

	if (access(label, F_OK) == 0 || control_read(in->data_dir, true, &control, NULL) < 0)
		return 0;
	FOR_NAMES(slot, "%s/pg_replslot", in->data_dir) {
		_cleanup_free_ char *path = xasprintf("%s/pg_replslot/%s/state", in->data_dir, slot);
		_cleanup_close_ int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
		uint64_t restart;

		if (pread(fd, &restart, sizeof restart, RESTART_LSN_OFFSET) != sizeof restart)
			return 0;
		control.redo = MIN(control.redo, restart ?: UINT64_MAX);
	}
	return control.redo;
}

/* As pg_archivecleanup would.  The server does it only at a checkpoint, for which it needs room. */
static void delete_archived(const struct instance *in, uint64_t bytes)
{
	_cleanup_(strlist_done) struct strlist archived = { 0 };
	AS_USER(in);
	_cleanup_free_ char *needed = pg_segment_of(in, first_needed(in));
	uint64_t deleted = 0, size = pg_segment_size(in);

	pg_list_segments(in, ".done", &archived);
	FOR_ALL(segment, archived) {
		_cleanup_free_ char *path = xasprintf("%s/pg_wal/%s", in->data_dir, segment),
				    *done = status_path(in, segment, ".done");

		if (deleted < bytes && strcmp(segment + TIMELINE_DIGITS, needed) < 0 && unlink(path) == 0) {
			(void)unlink(done);
			deleted += size;
		}
	}
	if (deleted)
		log_notice("the disk is almost full, so %" PRIu64 " MiB of old WAL are deleted",
			   deleted >> 20);
}

const struct log_keeper pg_log_keeper = { "pg_wal", measure, drop, delete_archived,
					  pg_archive_without_server };
