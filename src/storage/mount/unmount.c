/* Each turn of the loop in fs_unmount():
 *
 *     unmount it here ── busy ─────────────┐
 *           │                              v
 *     disk free? ── no ──> unmount it in other namespaces ──> disk free? ── no ──> find the users, send signals, wait for their end
 *           │ yes                                                 │ yes
 *           v                                                     v
 *          done                                                  done
 *
 * A new process may use the file system at any time, so each turn looks at everything again. */
#include "storage/mount/unmount.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/portable.h"
#include "storage/mount/disk.h"
#include "storage/mount/namespaces.h"
#include "storage/mount/users.h"
#include "storage/mount/watch.h"

#define LOOK_AGAIN_MS 1000
#define NO_EVENT_MS   50        /* users inside the kernel do not report their end */

struct asked { pid_t pid; enum patience how; };

struct job {
	const char        *point, *device;
	bool               keep_disk;
	int                say;         /* for watch_say() */
	int64_t            began_ms, timeout_ms;
	char              *reported;    /* the users in the last report */
	bool               known;       /* disk and scope.device are valid */
	struct disk        disk;
	struct mount_scope scope;       /* the mounts that are still busy */
	struct asked      *asked;       /* processes that got a signal */
	size_t             asked_count;
};

enum patience patience_at(int64_t elapsed_ms, int64_t timeout_ms)
{
	if (elapsed_ms >= MIN(timeout_ms / 10 * 9, (int64_t)UNMOUNT_GIVE_UP_MS))       /* before the method is aborted: it can still say why */
		return PATIENCE_GIVE_UP;
	return elapsed_ms >= MIN(timeout_ms / 3, (int64_t)UNMOUNT_KILL_MS) ? PATIENCE_KILL : PATIENCE_ASK;
}

/* ---- mounts ---- */

/* If nothing is mounted, the disk may be in use all the same: a process keeps a file system alive that was unmounted with umount -l. */
static void learn_disk(struct job *job, const struct mountinfo *info)
{
	const struct mount_entry *entry = mountinfo_at(info, job->point), *root = mountinfo_at(info, "/");

	if (job->known)
		return;
	job->known = true;
	job->keep_disk |= entry && root && root->device == entry->device;       /* a directory of this node's own disk */
	if (job->keep_disk)
		return;
	disk_locate(entry ? entry->source : job->device, &job->disk);
	if (job->disk.node)
		job->scope.device = entry ? entry->device : job->disk.number;
	else
		job->keep_disk = true;          /* nfs: other mounts from the same server may be the same file system for the kernel */
}

static bool is_target(const struct job *job, const struct mountinfo *info, const struct mount_entry *entry, bool here)
{
	for (size_t i = 0; i < info->n; i++) {
		const struct mount_entry *other = &info->v[i];

		if (((here && streq(other->point, job->point)) || (job->scope.device && other->device == job->scope.device)) &&
		    (other == entry || mountinfo_is_below(info, entry, other)))
			return true;
	}
	return false;
}

static void add_busy(struct job *job, const struct mount_entry *entry)
{
	job->scope.ids = xrealloc(job->scope.ids, (job->scope.id_count + 1) * sizeof *job->scope.ids);
	job->scope.ids[job->scope.id_count++] = entry->id;
}

/* 0: it is unmounted, or busy; then it is in job->scope. */
static int unmount_here(struct job *job, struct err *err)
{
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };
	int r = mountinfo_load(0, &info);

	if (r < 0)
		return err_set(err, r, "cannot read the mounts of this node: %s", strerror(-r));
	learn_disk(job, &info);
	job->scope.id_count = 0;
	for (size_t i = info.n; i-- > 0;) {             /* the newest first, because it may be mounted inside an older one */
		const struct mount_entry *entry = &info.v[i];

		if (!is_target(job, &info, entry, true))
			continue;
		if (umount2(entry->point, UMOUNT_NOFOLLOW) == 0)
			log_info("%s is unmounted", entry->point);
		else if (errno == EBUSY)
			add_busy(job, entry);
		else if (errno != EINVAL)               /* EINVAL: it was unmounted meanwhile, together with another one */
			return err_set(err, -errno, "cannot unmount %s: %s", entry->point, strerror(errno));
	}
	return 0;
}

static void list_targets(const struct job *job, const struct mountinfo *info, struct strlist *ret)
{
	for (size_t i = info->n; i-- > 0;)
		if (is_target(job, info, &info->v[i], false))
			strlist_add(ret, info->v[i].point);
}

static void unmount_elsewhere(struct job *job)
{
	_cleanup_(namespaces_done) struct namespaces all = { 0 };

	namespaces_find(&all);
	for (size_t i = 0; i < all.n; i++) {
		_cleanup_(mountinfo_done) struct mountinfo before = { 0 }, after = { 0 };
		_cleanup_(strlist_done) struct strlist points = { 0 };

		if (mountinfo_load(all.v[i], &before) < 0)
			continue;
		list_targets(job, &before, &points);
		if (points.n == 0)
			continue;
		log_notice("%s is also mounted in the mount namespace of process %d, as %s: unmounting it there", job->point, (int)all.v[i],
			   points.v[points.n - 1]);
		namespace_unmount(all.v[i], &points);
		if (mountinfo_load(all.v[i], &after) < 0)
			continue;
		for (size_t k = 0; k < after.n; k++)
			if (is_target(job, &after, &after.v[k], false))
				add_busy(job, &after.v[k]);
	}
}

/* ---- processes ---- */

/* Notes that the process gets this signal.  false: it had it already. */
static bool is_next(struct job *job, pid_t pid, enum patience how)
{
	for (size_t i = 0; i < job->asked_count; i++)
		if (job->asked[i].pid == pid) {
			bool next = job->asked[i].how < how;

			job->asked[i].how = how;
			return next;
		}
	job->asked = xrealloc(job->asked, (job->asked_count + 1) * sizeof *job->asked);
	job->asked[job->asked_count++] = (struct asked) { pid, how };
	return true;
}

static void end_process(struct job *job, const struct mount_user *user, enum patience how)
{
	if (user->is_cluster || !is_next(job, user->pid, how))
		return;
	log_warn("process %d (%s) still uses %s: %s", (int)user->pid, user->name, job->point, how == PATIENCE_KILL ? "killing it" : "ending it");
	(void)pidfd_send_signal(user->fd, how == PATIENCE_KILL ? SIGKILL : SIGTERM, NULL, 0);
	if (how == PATIENCE_ASK && user->has_terminal)  /* an interactive shell ignores SIGTERM, but ends when its terminal is gone */
		(void)pidfd_send_signal(user->fd, SIGHUP, NULL, 0);
}

static void wait_for_end(const struct mount_users *users)
{
	int64_t until_ms = monotonic_ms() + LOOK_AGAIN_MS, left;

	for (size_t i = 0; i < users->n && (left = until_ms - monotonic_ms()) > 0; i++)
		(void)poll(&(struct pollfd) { .fd = users->v[i].fd, .events = POLLIN }, 1, (int)left);
	if (users->n == 0)
		(void)poll(NULL, 0, NO_EVENT_MS);
}

static int give_up(const struct job *job, const struct mount_users *users, struct err *err)
{
	_cleanup_free_ char *text = mount_users_text(users);
	const char *who = *text ? text : "no process was found that uses it";

	if (job->scope.id_count)
		return err_set(err, -EBUSY, "%s cannot be unmounted, because it is in use: %s", job->point, who);
	return err_set(err, -EBUSY, "%s is unmounted, but its disk %s is still in use on this node: %s", job->point, job->disk.node, who);
}

/* Each new set of users is reported once. */
static void report(struct job *job, const struct mount_users *users)
{
	_cleanup_free_ char *who = mount_users_text(users), *text = NULL;

	if (!*who || (job->reported && streq(who, job->reported)))
		return;
	text = xasprintf("%s is in use: %s", job->point, who);
	watch_say(job->say, text);
	free(job->reported);
	job->reported = TAKE_PTR(who);
}

/* 1: look again. */
static int end_users(struct job *job, struct err *err)
{
	enum patience how = patience_at(monotonic_ms() - job->began_ms, job->timeout_ms);
	struct mount_users users;
	int r = 1;

	mount_users_find(&job->scope, &users);
	if (how == PATIENCE_GIVE_UP)
		r = give_up(job, &users, err);
	for (size_t i = 0; i < users.n && r > 0; i++)
		end_process(job, &users.v[i], how);
	if (r > 0) {
		report(job, &users);
		wait_for_end(&users);
	}
	mount_users_done(&users);
	return r;
}

/* In a child process, because the disk may block it for ever. */
static int work(void *data, int say, struct err *err)
{
	struct job *job = data;
	int r;

	job->say = say;
	do {
		watch_say(say, NULL);
		r = unmount_here(job, err);
		if (r < 0 || (job->scope.id_count == 0 && disk_is_free(&job->disk)))
			break;
		if (!job->keep_disk)
			unmount_elsewhere(job);
		r = job->scope.id_count == 0 && disk_is_free(&job->disk) ? 0 : end_users(job, err);
	} while (r > 0);
	return r;
}

/* The disk of the file system that is mounted there; 0: none. */
static dev_t disk_at(const char *point)
{
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };
	const struct mount_entry *entry = mountinfo_load(0, &info) == 0 ? mountinfo_at(&info, point) : NULL;
	struct stat st;

	return entry && strncmp(entry->source, "/dev/", 5) == 0 && stat(entry->source, &st) == 0 && S_ISBLK(st.st_mode) ? st.st_rdev : 0;
}

int fs_unmount(const struct mount_line *line, bool keep_disk, const struct unmount_options *options, struct err *err)
{
	struct job job = { .point = line->point, .device = line->device, .keep_disk = keep_disk, .began_ms = monotonic_ms(),
			   .timeout_ms = options->timeout_ms, .scope = { .point = line->point } };
	const struct watch watch = { .disk = disk_at(line->point), .quiet_ms = UNMOUNT_QUIET_MS,
				     .limit_ms = MAX(options->timeout_ms / 100 * 95, (int64_t)LOOK_AGAIN_MS),
				     .report = options->report, .ctx = options->ctx };
	int r = watch_run(&watch, work, &job, err);

	return r == -ETIMEDOUT ? err_prefix(err, r, "%s cannot be unmounted", line->point) : r;
}

int fs_unmount_all(const struct mount_table *table, const struct mount_table *stay, const struct unmount_options *options, struct err *err)
{
	struct unmount_options rest = *options;
	int64_t end_ms = monotonic_ms() + options->timeout_ms;
	int r = 0;

	for (size_t i = table->n; i-- > 0;) {
		const struct mount_line *line = &table->v[i];
		bool stays = false, shares = mount_line_is_bind(line);
		int one;

		for (size_t k = 0; stay && k < stay->n; k++) {
			stays |= streq(stay->v[k].point, line->point);
			shares |= streq(stay->v[k].device, line->device);      /* subvolumes of btrfs */
		}
		rest.timeout_ms = end_ms - monotonic_ms();
		one = stays ? 0 : fs_unmount(line, shares, &rest, err);
		r = one < 0 ? one : r;
	}
	return r;
}
