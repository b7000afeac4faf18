/* Keeps a disk that the backlog has filled from becoming a dead end.  The task of the reserve needs neither
 * the server nor the store.  Its report is backlog.report: {bytes, waited_s, seconds_left, is_full,
 * dropped_ms}. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "base/clock.h"
#include "base/log.h"
#include "databases/backups/backup.h"

#define LOOK_MS	     1000
#define AFTERMATH_MS 3600000 /* until a checkpoint, archived log still takes its room */

struct reserve {
	struct instance *in;
	const struct log_keeper *log;
	const json_t *request;
	char *dir;
	int fd; /* of a file without a name, so that no copy or backup has it; -1: none */
	uint64_t held;
	bool has_looked;
	int64_t pending_ms, dropped_ms; /* when there was last a backlog; when one was last given up */
	json_t *told;
};

static struct backlog look(const struct reserve *r)
{
	struct backlog b = { .limit_bytes = (uint64_t)ju_int(r->request, "limit_mib", 0) << 20 };
	struct statvfs space;

	if (statvfs(r->dir, &space) < 0 || !space.f_blocks)
		return b;
	b.disk_bytes = space.f_blocks * space.f_frsize;
	b.free_bytes = space.f_bavail * space.f_frsize;
	r->log->measure(r->in, &b);
	return b;
}

/* A file system that cannot do this goes without a reserve. */
static void hold(struct reserve *r, uint64_t bytes)
{
	struct stat st = { 0 };
	AS_USER(r->in);

	if (!bytes) {
		closep(&r->fd);
		r->fd = -1;
		r->held = 0;
	} else if (bytes > r->held) {
		r->fd = r->fd < 0 ? open(r->dir, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600) : r->fd;
		(void)fallocate(r->fd, 0, 0, (off_t)bytes);
		(void)fstat(r->fd, &st);
		r->held = (uint64_t)st.st_blocks * 512;
	}
}

static void tell(struct reserve *r, const struct backlog *b)
{
	_cleanup_json_ json_t *report = ju_pack(
		"{sI,sI,sI,sb,sI}", "bytes", (json_int_t)b->bytes, "waited_s", (json_int_t)b->waited_s,
		"seconds_left", (json_int_t)(b->bytes ? backlog_seconds_left(b) : 0), "is_full",
		backlog_fills_disk(b), "dropped_ms", (json_int_t)r->dropped_ms);

	if (!json_equal(report, r->told))
		run_file_write(r->in, "backlog", "report", report);
	json_decref(r->told);
	r->told = TAKE_PTR(report);
}

static void give_up(struct reserve *r, const struct backlog *b)
{
	log_err("%" PRIu64 " MiB of WAL are given up, because Backup_max_backlog is set; the archive has a "
		"gap until the next full backup",
		b->bytes >> 20);
	r->log->drop(r->in);
	r->dropped_ms = monotonic_ms();
}

static void run_round(struct reserve *r)
{
	const struct backlog b = look(r);
	bool archives = ju_bool(r->request, "archives", false);
	uint64_t full = backlog_full_reserve(&b);

	/* The reserve of the last task has ended with it. */
	hold(r, b.file_bytes && archives
			? backlog_reserve(&b, r->has_looked ? r->held : MIN(full, b.free_bytes))
			: 0);
	r->has_looked = true;
	r->pending_ms = backlog_is_pending(&b) ? monotonic_ms() : r->pending_ms;
	if (archives && backlog_must_be_dropped(&b))
		give_up(r, &b);
	if (r->pending_ms && monotonic_ms() - r->pending_ms < AFTERMATH_MS && b.free_bytes < full)
		r->log->delete_archived(r->in, 4 * full);
	tell(r, &b);
}

int reserve_run(struct instance *in, const json_t *request, struct err *err)
{
	const struct log_keeper *log = in->db->backups->log;
	_cleanup_free_ char *dir = instance_data_path(in, log->dir);
	struct reserve r = { in, log, request, dir, .fd = -1 };

	if (ju_bool(request, "was_turned_off", false)) {
		r.pending_ms = monotonic_ms();
		log->drop(in);
	}
	for (;; (void)poll(NULL, 0, LOOK_MS))
		run_round(&r);
}

/* Its report is rescue.report: {problem}. */
int rescue_run(struct instance *in, const json_t *request, struct err *err)
{
	for (;; (void)poll(NULL, 0, LOOK_MS)) {
		_cleanup_(repository_done) struct repository repo = { 0 };
		_cleanup_json_ json_t *report = NULL;
		struct err why = { 0 };
		int r = repository_init(&repo, in, "archive.conf", &why) ?: owner_check(&repo, &why);

		if (r == NOT_OWNER)
			in->db->backups->log->drop(in);
		r = r ?: in->db->backups->log->archive(&repo, (uint32_t)ju_int(request, "writer", 0), &why);
		report = ju_pack("{ss}", "problem", r < 0 ? why.text : "");
		run_file_write(in, "rescue", "report", report);
	}
}
