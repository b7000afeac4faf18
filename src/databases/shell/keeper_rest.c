/* The rest of an idle instance.  While the kernel reports no sign of work of the server, that would give the
 * same answers as before.  So the keeper asks it nothing, and wakes only for its chores. */
#include <sys/inotify.h>
#include <sys/pidfd.h>

#include "base/clock.h"
#include "databases/backups/backup.h"
#include "databases/shell/keeper.h"

#define QUIET_MS   2000	 /* without a sign, before a rest: the server tells of a write only after its sync */
#define LONGEST_MS 60000 /* then the server is asked anyway, for files that it includes from elsewhere */

#define CHANGES                                                                                    \
	(IN_MODIFY | IN_ATTRIB | IN_CREATE | IN_DELETE | IN_MOVE | IN_DELETE_SELF | IN_MOVE_SELF | \
	 IN_EXCL_UNLINK)

enum { FD_FILES, FD_PROCESSES };

/* The descriptor for the files stays, because closing it takes milliseconds. */
static void forget_signs(struct keeper *k)
{
	for (; k->rest.fd_count > FD_PROCESSES; k->rest.fd_count--)
		close(k->rest.fds[k->rest.fd_count - 1].fd);
	k->rest.quiet_ms = 0;
}

/* Each file reports only once, so a busy server pays nothing. */
static bool watch_files(int fd, const struct strlist *paths, uint32_t events)
{
	FOR_ALL(path, *paths)
		if (inotify_add_watch(fd, path, events | IN_ONESHOT) < 0)
			return false;
	return true;
}

static bool watch_signs(struct keeper *k)
{
	struct pollfd *files = &k->rest.fds[FD_FILES];
	struct signs signs = { 0 };
	bool watches;

	if (!k->rest.fd_count) {
		*files = (struct pollfd){ .fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC), .events = POLLIN };
		k->rest.fd_count = files->fd >= 0;
	}
	news_take(files->fd);
	watches = k->rest.fd_count && k->in->db->list_signs(k->in, &signs) &&
		  watch_files(files->fd, &signs.changed, CHANGES) &&
		  watch_files(files->fd, &signs.opened, IN_OPEN);
	for (size_t i = 0; watches && i < signs.process_count; i++) {
		int fd = pidfd_open(signs.processes[i], 0);

		watches = fd >= 0;
		if (watches)
			k->rest.fds[k->rest.fd_count++] = (struct pollfd){ .fd = fd, .events = POLLIN };
	}
	strlist_done(&signs.changed);
	strlist_done(&signs.opened);
	return watches;
}

void rest_end(struct keeper *k)
{
	if (k->in->rest && k->primary.term)
		FOR_EACH_NODE(id, k->primary.look.streaming)
			k->primary.good_ms[id] = monotonic_ms(); /* each had all of the log until now */
	k->in->rest = 0;
	forget_signs(k);
}

void rest_notice_signs(struct keeper *k)
{
	if (k->rest.quiet_ms && poll(k->rest.fds, k->rest.fd_count, 0) != 0)
		rest_end(k);
}

static bool replica_is_idle(const struct keeper *k)
{
	const struct upstream *look = &k->replica.look;

	return k->replica.node && look->streaming && !look->lag && look->applied == look->received &&
	       !k->replica.recopy_ms;
}

/* A peer, slots and an upgrade change without a sign. */
static bool is_idle(const struct keeper *k)
{
	const struct instance *in = k->in;

	return in->db->list_signs && k->report.server && k->standing == STANDING_COMPLETE &&
	       !k->trouble.code && !k->maintained.err.code && k->now_ms >= k->hurry_until_ms &&
	       !in->peer.follows && !peer_is_cluster(in) && !in->streams.busy && !upgrade_read(in).phase &&
	       (k->primary.term ? primary_is_idle(k) : replica_is_idle(k));
}

void rest_consider(struct keeper *k)
{
	uint64_t position = k->primary.term ? k->primary.look.flushed : k->replica.look.flushed;
	bool has_moved = position != k->rest.position;

	k->rest.position = position;
	if (has_moved || !is_idle(k)) {
		rest_end(k);
	} else if (!k->rest.quiet_ms) {
		if (watch_signs(k))
			k->rest.quiet_ms = monotonic_ms();
		else
			forget_signs(k);
	} else if (k->now_ms - k->rest.quiet_ms >= (k->in->rest ? LONGEST_MS : QUIET_MS)) {
		k->in->rest = ++k->rest.count;
		k->rest.quiet_ms = k->now_ms;
		k->rest.is_new = true;
	} else {
		k->rest.is_new = false;
	}
}

/* A try of the probe that hangs sends no news, and neither does a probe that has ended, or the archiver. */
bool rest_may_sleep(const struct keeper *k)
{
	return k->in->rest && !k->rest.is_new && k->news_fd >= 0 && !k->told.differs_ms && !k->told.passing &&
	       !k->probe.disk.since_ms && !k->probe.server.since_ms &&
	       k->probe.passed_ms + HEALTH_FRESH_MS > k->chores_ms && !backup_is_active(k->in);
}
