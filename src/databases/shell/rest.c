/* The rest of an idle instance.  While the kernel reports no sign of work of the server, that would give the
 * same answers as before.  So the keeper asks it nothing, and wakes only for its chores. */
#include <sys/inotify.h>

#include "base/clock.h"
#include "base/portable.h"
#include "databases/backups/backup.h"
#include "databases/shell/shell.h"

#define QUIET_MS   2000	 /* without a sign, before a rest: the server tells of a write only after its sync */
#define LONGEST_MS 60000 /* then the server is asked anyway, for files that it includes from elsewhere */

#define CHANGES                                                                                    \
	(IN_MODIFY | IN_ATTRIB | IN_CREATE | IN_DELETE | IN_MOVE | IN_DELETE_SELF | IN_MOVE_SELF | \
	 IN_EXCL_UNLINK)

enum { FD_FILES, FD_PROCESSES };

/* The descriptor for the files stays, because closing it takes milliseconds. */
static void forget_signs(struct shell *s)
{
	for (; s->rest.fd_count > FD_PROCESSES; s->rest.fd_count--)
		close(s->rest.fds[s->rest.fd_count - 1].fd);
	s->rest.quiet_ms = 0;
}

/* Each file reports only once, so a busy server pays nothing. */
static bool watch_files(int fd, const struct strlist *paths, uint32_t events)
{
	FOR_ALL(path, *paths)
		if (inotify_add_watch(fd, path, events | IN_ONESHOT) < 0)
			return false;
	return true;
}

static bool watch_signs(struct shell *s)
{
	struct pollfd *files = &s->rest.fds[FD_FILES];
	struct signs signs = { 0 };
	bool watches;

	if (!s->rest.fd_count) {
		*files = (struct pollfd){ .fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC), .events = POLLIN };
		s->rest.fd_count = files->fd >= 0;
	}
	news_take(files->fd);
	watches = s->rest.fd_count && s->in->db->list_signs(s->in, &signs) &&
		  watch_files(files->fd, &signs.changed, CHANGES) &&
		  watch_files(files->fd, &signs.opened, IN_OPEN);
	for (size_t i = 0; watches && i < signs.process_count; i++) {
		int fd = pidfd_open(signs.processes[i], 0);

		watches = fd >= 0;
		if (watches)
			s->rest.fds[s->rest.fd_count++] = (struct pollfd){ .fd = fd, .events = POLLIN };
	}
	strlist_done(&signs.changed);
	strlist_done(&signs.opened);
	return watches;
}

void rest_end(struct shell *s)
{
	if (s->in->rest)
		s->rest.ended_ms = monotonic_ms();
	s->in->rest = 0;
	forget_signs(s);
}

void rest_notice_signs(struct shell *s)
{
	if (s->rest.quiet_ms && poll(s->rest.fds, s->rest.fd_count, 0) != 0)
		rest_end(s);
}

void rest_consider(struct shell *s)
{
	uint64_t position;
	bool is_idle =
		keeper_is_idle(s->keeper, &position) && s->in->db->list_signs && !peer_is_cluster(s->in);
	bool has_moved = position != s->rest.position;

	s->rest.position = position;
	if (has_moved || !is_idle) {
		rest_end(s);
	} else if (!s->rest.quiet_ms) {
		if (watch_signs(s))
			s->rest.quiet_ms = monotonic_ms();
		else
			forget_signs(s);
	} else if (monotonic_ms() - s->rest.quiet_ms >= (s->in->rest ? LONGEST_MS : QUIET_MS)) {
		s->in->rest = ++s->rest.count;
		s->rest.quiet_ms = monotonic_ms();
		s->rest.is_new = true;
	} else {
		s->rest.is_new = false;
	}
}

/* The archiver sends no news. */
bool rest_may_sleep(const struct shell *s)
{
	return s->in->rest && !s->rest.is_new && s->news_fd >= 0 && keeper_may_sleep_until(s->keeper) &&
	       !backup_is_active(s->in);
}
